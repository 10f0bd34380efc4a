package import Basics

extension HostIdentity {
    fileprivate static func write(_ host: HostIdentity?, to writer: inout ByteWriter) {
        writer.write(host != nil)
        guard let host else { return }
        writer.write(host.machine)
        writer.write(host.boot)
    }

    fileprivate static func read(from reader: inout ByteReader) throws(DecodingFailure) -> HostIdentity? {
        guard try reader.readFlag() else { return nil }
        let machine = try reader.read(UInt64.self)
        return HostIdentity(machine: machine, boot: try reader.read())
    }
}

extension FencingMember.Details {
    package func write(to writer: inout ByteWriter) {
        HostIdentity.write(host, to: &writer)
        writer.write(hasWatchdog)
        writer.write(isDeparting)
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let (host, hasWatchdog) = (try HostIdentity.read(from: &reader), try reader.readFlag())
        self.init(host: host, hasWatchdog: hasWatchdog, isDeparting: try reader.readFlag())
    }
}

extension Holding {
    /// The position is the number on the wire: add new states at the end.
    private static let states: [State] = [
        .unknown, .member, .lost, .down(.stopped), .down(.storageFenced), .down(.watchdog), .down(.poweredOff),
        .down(.confirmed),
    ]

    package func write(to writer: inout ByteWriter) {
        writer.write(node)
        writer.write(incarnation != nil)
        if let incarnation { writer.write(incarnation) }
        writer.write(ring)
        writer.write(UInt8(Self.states.firstIndex(of: state) ?? 0))
        HostIdentity.write(host, to: &writer)
        for flag in [announcesDeparture, mayHaveWatchdog, mayHoldLocks] { writer.write(flag) }
        writer.writeList(leftRunning) { $0.write($1) }
        writer.writeList(deleted) { $0.write($1) }
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        let node = try reader.readText()
        self.init(node, incarnation: try reader.readFlag() ? try reader.read(UInt64.self) : nil)
        ring = try reader.read()
        let number = Int(try reader.read(UInt8.self))
        guard number < Self.states.count else { throw reader.failure("unknown state \(number) of node \(node)") }
        state = Self.states[number]
        host = try HostIdentity.read(from: &reader)
        announcesDeparture = try reader.readFlag()
        mayHaveWatchdog = try reader.readFlag()
        mayHoldLocks = try reader.readFlag()
        leftRunning = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
        deleted = try reader.readList { (reader) throws(DecodingFailure) in try reader.readText() }
    }
}
