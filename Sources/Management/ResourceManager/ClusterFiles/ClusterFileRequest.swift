package import Basics

/// A request to all members to change corosync.conf or the authentication key. It is sent twice: first as a dry run,
/// then for real.
package struct ClusterFileRequest: Sendable, Equatable {
    package var change: ClusterFileChange
    /// The member that received the client's request. `number` identifies the request on that member.
    package var asker: NodeID
    package var number: UInt64
    /// Whether the members should only check that they can make the change, without writing any file.
    package var isDryRun: Bool
}

extension ClusterFileRequest {
    private enum StepKind: UInt8 { case remove, add, setAddresses, setName, setKey, setWitness, removeWitness }

    func write(to writer: inout ByteWriter) {
        writer.write(change.basis)
        switch change.step {
        case .add(let node, let addresses): Self.write(.add, node, addresses, to: &writer)
        case .remove(let node): Self.write(.remove, node, [], to: &writer)
        case .setAddresses(let node, let addresses): Self.write(.setAddresses, node, addresses, to: &writer)
        case .setName(let name):
            writer.write(StepKind.setName.rawValue)
            writer.write(name)
        case .setKey(let key):
            writer.write(StepKind.setKey.rawValue)
            writer.writeList(key) { $0.write($1) }
        case .setWitness(let witness?):
            writer.write(StepKind.setWitness.rawValue)
            writer.writeList(witness.lines) { $0.write($1) }
            writer.writeList(witness.key) { $0.write($1) }
        case .setWitness(nil): writer.write(StepKind.removeWitness.rawValue)
        }
        writer.write(asker.rawValue)
        writer.write(number)
        writer.write(isDryRun)
    }

    private static func write(_ kind: StepKind, _ node: NamedNode, _ addresses: [String], to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(node.id.rawValue)
        writer.write(node.name)
        writer.writeList(addresses) { $0.write($1) }
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
        let basis = try reader.read(UInt64.self)
        guard let kind = StepKind(rawValue: try reader.read()) else {
            throw reader.failure("unknown type of file change")
        }
        change = ClusterFileChange(try Self.readStep(kind, from: &reader), basis: basis)
        asker = NodeID(try reader.read(UInt32.self))
        number = try reader.read()
        isDryRun = try reader.readFlag()
    }

    private static func readStep(
        _ kind: StepKind, from reader: inout ByteReader
    ) throws(DecodingFailure) -> ClusterFileChange.Step {
        switch kind {
        case .setName: return .setName(try reader.readText())
        case .setKey: return .setKey(try reader.readList { (reader) throws(DecodingFailure) in try reader.read() })
        case .removeWitness: return .setWitness(nil)
        case .setWitness:
            let lines = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
            let key = try reader.readList { (reader) throws(DecodingFailure) in try reader.read(UInt8.self) }
            return .setWitness(.init(lines: lines, key: key))
        case .add, .remove, .setAddresses:
            let id = NodeID(try reader.read(UInt32.self))
            let node = NamedNode(id: id, name: try reader.readText())
            let addresses = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
            if kind == .remove { return .remove(node) }
            return kind == .add ? .add(node, addresses: addresses) : .setAddresses(node, addresses)
        }
    }
}
