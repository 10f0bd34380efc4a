import AISServices
import Basics

// The binary form of the log. Changing it requires a new protocol version; see docs/development/protocol.md.

extension NodeID {
    init(from reader: inout ByteReader) throws(DecodingFailure) { self.init(try reader.read(UInt32.self)) }
}

extension ByteWriter {
    mutating func writeNodes(_ nodes: [NodeID]) { writeList(nodes) { $0.write($1.rawValue) } }
}

extension Participant {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        try self.init(node: NodeID(from: &reader), incarnation: reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(node.rawValue)
        writer.write(incarnation)
    }
}

extension Epoch {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        try self.init(ring: reader.read(), number: reader.read())
    }

    func write(to writer: inout ByteWriter) {
        writer.write(ring)
        writer.write(number)
    }
}

extension Configuration {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        try self.init(
            epoch: Epoch(from: &reader), members: reader.readList(Participant.init),
            unreachable: reader.readList(NodeID.init), mayGrant: reader.readFlag(), lowestToken: reader.read())
    }

    func write(to writer: inout ByteWriter) {
        epoch.write(to: &writer)
        writer.writeList(members) { $1.write(to: &$0) }
        writer.writeNodes(unreachable)
        writer.write(mayGrant)
        writer.write(lowestToken)
    }
}

extension LogPosition {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        try self.init(
            index: reader.read(), digest: reader.read(), token: reader.read(), time: Instant(nanoseconds: reader.read())
        )
    }

    func write(to writer: inout ByteWriter) {
        for number in [index, digest, token] { writer.write(number) }
        writer.write(time.nanoseconds)
    }
}

extension LogOutline {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        try self.init(
            epoch: Epoch(from: &reader), applied: reader.read(),
            digests: reader.readList { reader throws(DecodingFailure) in try reader.read() },
            voters: reader.readList { reader throws(DecodingFailure) in try reader.readList(Participant.init) })
        if digests.isEmpty || voters.isEmpty { throw reader.failure("a log outline is empty") }
    }

    func write(to writer: inout ByteWriter) {
        epoch.write(to: &writer)
        writer.write(applied)
        writer.writeList(digests) { $0.write($1) }
        writer.writeList(voters) { writer, group in writer.writeList(group) { $1.write(to: &$0) } }
    }
}

extension LogEntry {
    init(from reader: inout ByteReader) throws(DecodingFailure) {
        id = try reader.read()
        time = Instant(nanoseconds: try reader.read())
        wallTime = try reader.read()
        switch try reader.read(UInt8.self) {
        case 1: content = try .request(SessionID(from: &reader), ClientFrame(from: &reader))
        case 2: content = .sessionsEnded(try reader.readList(SessionID.init))
        case 3: content = .tick
        case 4: content = .leave(try NodeID(from: &reader))
        case 5: content = .configuration(try Configuration(from: &reader))
        case let other: throw reader.failure("unknown log entry type \(other)")
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(time.nanoseconds)
        writer.write(wallTime)
        switch content {
        case .request(let session, let frame):
            writer.write(UInt8(1))
            session.write(to: &writer)
            frame.write(to: &writer)
        case .sessionsEnded(let sessions):
            writer.write(UInt8(2))
            writer.writeList(sessions) { $1.write(to: &$0) }
        case .tick: writer.write(UInt8(3))
        case .leave(let node):
            writer.write(UInt8(4))
            writer.write(node.rawValue)
        case .configuration(let configuration):
            writer.write(UInt8(5))
            configuration.write(to: &writer)
        }
    }
}
