internal import Basics
internal import JSONText

/// Reads and writes the bodies of requests that change corosync.conf or the cluster key on every node.
enum ClusterFileBody {
    enum NodeChange: String { case add, remove, addresses }

    static func change(
        _ body: [UInt8], _ kind: NodeChange, node name: String
    ) throws(RouteFailure) -> ClusterFileChange {
        let json = try JSON(requestBody: body)
        guard case .integer(let number) = json["id"], let id = UInt32(exactly: number), id > 0 else {
            throw .invalid("\"id\": expected a number from 1 to \(UInt32.max)")
        }
        let node = NamedNode(id: NodeID(id), name: name)
        let basis = try basis(json)
        if kind == .remove { return ClusterFileChange(.remove(node), basis: basis) }
        let addresses = json["addresses"]?.array?.compactMap(\.string) ?? []
        guard !addresses.isEmpty, addresses.allSatisfy(isWord), isWord(name) else {
            throw .invalid("\"addresses\" must be a list of addresses, and the node name must not contain spaces")
        }
        return ClusterFileChange(
            kind == .add ? .add(node, addresses: addresses) : .setAddresses(node, addresses), basis: basis)
    }

    /// Parses the body of a request that changes the cluster's name, key or witness.
    ///
    /// - Parameter part: The setting to change: `name`, `key` or `witness`.
    static func change(_ body: [UInt8], ofCluster part: String) throws(RouteFailure) -> ClusterFileChange {
        let json = try JSON(requestBody: body)
        switch part {
        case "name":
            guard let name = json["name"]?.string, isWord(name) else {
                throw .invalid("\"name\": expected a name without spaces")
            }
            return ClusterFileChange(.setName(name), basis: try basis(json))
        case "key":
            guard let key = json["key"]?.string.flatMap(HexText.bytes), (128...4096).contains(key.count) else {
                throw .invalid("\"key\": expected 128 to 4096 bytes in hexadecimal")
            }
            return ClusterFileChange(.setKey(key), basis: try basis(json))
        case "witness": return ClusterFileChange(.setWitness(try witness(json["witness"])), basis: try basis(json))
        default: throw .invalid("unknown cluster setting \"\(part)\": expected name, key or witness")
        }
    }

    private static func witness(_ json: JSON?) throws(RouteFailure) -> ClusterFileChange.Witness? {
        if json?.bool == false { return nil }
        if let lines = json?["lines"]?.array, let key = json?["key"]?.string.flatMap(HexText.bytes) {
            let witness = ClusterFileChange.Witness(lines: lines.compactMap(\.string), key: key)
            if witness.isWellFormed, witness.lines.count == lines.count { return witness }
        }
        throw .invalid(
            "\"witness\": expected false, or the section's \"lines\" and a \"key\" of 0 or 32 bytes in hexadecimal")
    }

    private static func json(_ witness: ClusterFileChange.Witness) -> JSON {
        .object(["lines": .array(witness.lines.map(JSON.string)), "key": .string(HexText.text(witness.key))])
    }

    /// Encodes a change as an HTTP request. Returns the last segment of the request's path (`verb`) and its JSON body.
    static func request(for change: ClusterFileChange) -> (verb: String, body: JSON) {
        let (verb, name, value): (String, String, JSON?) =
            switch change.step {
            case .add(_, let addresses): ("add", "addresses", .array(addresses.map(JSON.string)))
            case .remove: ("remove", "", nil)
            case .setAddresses(_, let addresses): ("addresses", "addresses", .array(addresses.map(JSON.string)))
            case .setName(let name): ("name", "name", .string(name))
            case .setKey(let key): ("key", "key", .string(HexText.text(key)))
            case .setWitness(let witness): ("witness", "witness", witness.map(json) ?? .bool(false))
            }
        let id = change.node.map { JSON.integer(Int64($0.id.rawValue)) }
        return (verb, .object(["basis": .string(String(change.basis, radix: 16)), "id": id, name: value]))
    }

    private static func basis(_ json: JSON) throws(RouteFailure) -> UInt64 {
        guard let basis = json["basis"]?.string.flatMap({ UInt64($0, radix: 16) }) else {
            throw .invalid("\"basis\": expected the digest of the current node list")
        }
        return basis
    }

    /// Returns whether the text can be written to corosync.conf as a single value.
    private static func isWord(_ text: String) -> Bool {
        !text.isEmpty && !text.contains { $0.isWhitespace || $0 == "{" || $0 == "}" || $0 == "#" }
    }
}
