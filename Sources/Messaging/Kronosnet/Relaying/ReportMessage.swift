internal import Basics
internal import CorosyncConf

/// A node's link report as it is sent to the others. It is the payload of a data packet on
/// ``WireFormat/reportChannel``, and so is authenticated, fragmented and protected against replay like Totem's packets.
///
/// Numbers are little-endian. Bytes after the last path are ignored, so that a later release can add fields.
struct ReportMessage: Equatable {
    /// The node that measured the links. It is not the sender if the report has been passed on.
    var origin: NodeID
    /// A random number that identifies the run of the origin's daemon.
    var run: UInt16
    /// The number of the report within that run.
    var number: UInt32
    var report: LinkReport
}

extension ReportMessage {
    init(decoding bytes: [UInt8]) throws(DecodingFailure) {
        var reader = ByteReader(bytes[...])
        origin = NodeID(UInt32(try reader.read(UInt16.self)))
        (run, number) = (try reader.read(), try reader.read())
        let (isQuorate, resourceCount) = (try reader.readFlag(), Int(try reader.read(UInt16.self)))
        let paths = try reader.readList(eachAtLeast: 6, Self.readPath)
        // This bounds the work that one report causes.
        guard paths.count <= ConfiguredNode.countLimit else {
            throw reader.failure("a report has \(paths.count) paths")
        }
        report = LinkReport(paths: paths, isQuorate: isQuorate, resourceCount: resourceCount)
    }

    private static func readPath(_ reader: inout ByteReader) throws(DecodingFailure) -> PathReading {
        let (peer, relay) = (try reader.read(UInt16.self), try reader.read(UInt16.self))
        let (flags, count) = (try reader.read(UInt8.self), try reader.read(UInt8.self))
        guard count <= LinkSettings.countLimit else { throw reader.failure("a path has \(count) links") }
        var links: [LinkReading] = []
        for _ in 0..<count { links.append(try readLink(&reader)) }
        return PathReading(
            peer: NodeID(UInt32(peer)), links: links, relay: relay == 0 ? nil : NodeID(UInt32(relay)),
            peerCanRelay: flags & 1 != 0, isSteady: flags & 2 != 0)
    }

    private static func readLink(_ reader: inout ByteReader) throws(DecodingFailure) -> LinkReading {
        let (number, flags) = (try reader.read(UInt8.self), try reader.read(UInt8.self))
        guard number < LinkSettings.countLimit, let state = LinkReading.State(rawValue: flags & 3) else {
            throw reader.failure("a link has an invalid number or state")
        }
        var link = LinkReading(number: number, state: state)
        (link.isInUse, link.hearsPeer, link.isLossy) = (flags & 4 != 0, flags & 8 != 0, flags & 16 != 0)
        (link.lossPercent, link.recentFailures) = (min(100, try reader.read()), try reader.read())
        link.roundTrip = .microseconds(try reader.read(UInt32.self))
        (link.mtu, link.interfaceMTU) = (Int(try reader.read(UInt16.self)), Int(try reader.read(UInt16.self)))
        return link
    }

    var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(UInt16(clamping: origin.rawValue))
        writer.write(run)
        writer.write(number)
        writer.write(report.isQuorate)
        writer.write(UInt16(clamping: report.resourceCount))
        writer.writeList(report.paths) { writer, path in
            writer.write(UInt16(clamping: path.peer.rawValue))
            writer.write(UInt16(clamping: path.relay?.rawValue ?? 0))
            writer.write(Self.flags(path.peerCanRelay, path.isSteady))
            writer.write(UInt8(clamping: path.links.count))
            for link in path.links { Self.write(link, to: &writer) }
        }
        return writer.bytes
    }

    private static func write(_ link: LinkReading, to writer: inout ByteWriter) {
        writer.write(link.number)
        writer.write(link.state.rawValue | flags(link.isInUse, link.hearsPeer, link.isLossy) << 2)
        writer.write(link.lossPercent)
        writer.write(link.recentFailures)
        writer.write(UInt32(clamping: link.roundTrip.nanoseconds / 1000))
        writer.write(UInt16(clamping: link.mtu))
        writer.write(UInt16(clamping: link.interfaceMTU))
    }

    /// Returns a byte whose lowest bit is the first flag.
    private static func flags(_ flags: Bool...) -> UInt8 { flags.reversed().reduce(0) { $0 << 1 | ($1 ? 1 : 0) } }
}
