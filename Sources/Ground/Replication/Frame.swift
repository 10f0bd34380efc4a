import Basics

/// The payload of one multicast that a ``GroupChannel`` sends to its process group. docs/development/protocol.md
/// specifies the encoding.
///
/// Members read frames before they have agreed on a protocol version, so the format must never change. A later release
/// may append fields to any frame except a fragment; older releases ignore the extra bytes.
struct Frame: Equatable {
    enum Content: Equatable {
        case greeting(Greeting)
        case heartbeat
        /// Asks all members to exclude a member from replication. The cause is never `.incompatible`: no frame is
        /// needed for that, because every member detects incompatible members itself during version negotiation.
        case exclusion(Exclusion)
        case fragment(Fragment)
    }

    /// A part of an encoded message.
    struct Fragment: Equatable {
        /// The size of the headers that precede a fragment's data in a frame, in bytes.
        static let headerSize = 19

        var version: ProtocolVersion
        /// The offset of this fragment in the encoded message, in bytes.
        var offset: UInt32
        /// The size of the whole message, in bytes.
        var messageSize: UInt32
        var bytes: ArraySlice<UInt8>

        var isLast: Bool { Int(offset) + bytes.count == messageSize }
    }

    private enum Kind: UInt8 {
        case fragment = 0x46
        case greeting = 0x47
        case heartbeat = 0x48
        case exclusion = 0x58
    }

    private static let releaseLimit = 32
    /// Precedes the public key of a greeting, and stands for the algorithms.
    private static let keyMark: UInt8 = 1

    /// The membership view in which the frame was sent. A receiver that is in a different view ignores the frame.
    var view: GroupView.ID
    var content: Content

    var encoded: [UInt8] {
        var writer = ByteWriter()
        func begin(_ kind: Kind) {
            writer.write(kind.rawValue)
            writer.write(view.rawValue)
        }
        switch content {
        case .greeting(let greeting):
            begin(.greeting)
            writer.write(greeting.versions.lowerBound)
            writer.write(greeting.versions.upperBound)
            writer.write(greeting.seniority)
            writer.write(Self.printable(greeting.release))
            if let key = greeting.publicKey { return writer.bytes + [Self.keyMark] + key }
        case .heartbeat: begin(.heartbeat)
        case .exclusion(let exclusion):
            begin(.exclusion)
            writer.write(exclusion.member.node.rawValue)
            writer.write(exclusion.member.processID)
            writer.write(UInt8(exclusion.cause == .silent ? 1 : exclusion.cause == .cannotRead ? 3 : 2))
        case .fragment(let fragment):
            begin(.fragment)
            writer.write(fragment.version)
            writer.write(fragment.offset)
            writer.write(fragment.messageSize)
            return writer.bytes + fragment.bytes
        }
        return writer.bytes
    }

    private static func printable(_ release: String) -> String {
        String(decoding: release.utf8.filter { (0x20..<0x7f).contains($0) }.prefix(releaseLimit), as: UTF8.self)
    }
}

extension Frame {
    init(decoding payload: [UInt8]) throws(DecodingFailure) {
        var reader = ByteReader(payload[...])
        let number = try reader.read(UInt8.self)
        guard let kind = Kind(rawValue: number) else { throw reader.failure("unknown frame type \(number)") }
        view = GroupView.ID(try reader.read())
        switch kind {
        case .greeting:
            let (lowest, highest) = (try reader.read(ProtocolVersion.self), try reader.read(ProtocolVersion.self))
            guard lowest <= highest else { throw reader.failure("the version range \(lowest) to \(highest) is empty") }
            let seniority = try reader.read(UInt64.self)
            let release = Self.printable(try reader.readText())
            let key = reader.take(1)?.first == Self.keyMark ? reader.take(ViewEncryption.keySize) : nil
            content = .greeting(
                Greeting(
                    versions: lowest...highest, seniority: seniority, release: release, publicKey: key.map { Array($0) }
                ))
        case .heartbeat: content = .heartbeat
        case .exclusion:
            let member = GroupMember(node: NodeID(try reader.read()), processID: try reader.read())
            let cause = try reader.read(UInt8.self)
            content = .exclusion(Exclusion(member, cause == 1 ? .silent : cause == 3 ? .cannotRead : .unreadable))
        case .fragment:
            content = .fragment(
                Fragment(
                    version: try reader.read(), offset: try reader.read(), messageSize: try reader.read(),
                    bytes: reader.remaining))
        }
    }
}
