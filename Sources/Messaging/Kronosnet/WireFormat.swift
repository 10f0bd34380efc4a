internal import Basics

/// The lengths and constants of knet's wire format, version 1.
///
/// - Source: the packed structures in onwire.h of kronosnet 1.25. Node and sequence numbers are in network byte order.
///   Fields that the peer only echoes (a ping's timestamp and a probe's size) are in the sender's byte order.
/// - Deviation: data packets and pongs carry the sender's lap (see ``ReplayFilter``) in bytes that libknet does not
///   read. Relayed packets, link reports and padded pings are sent only to peers whose pongs carry `arrivalMarker`;
///   see docs/development/protocol.md.
package enum WireFormat {
    static let version: UInt8 = 1
    /// The length of the header that starts every packet: version, type, node and two unused bytes.
    static let commonLength = 6
    /// The total length of a data packet's headers.
    package static let dataHeaderLength = 14
    package static let pingLength = 26
    static let probeHeaderLength = 9
    /// The length of the header that precedes a relayed packet. Together with a data header, it fits in `longestHeader`,
    /// so relaying does not change the fragment size.
    static let relayHeaderLength = 11
    /// The length of the longest header, which libknet subtracts when it computes the payload size.
    static let longestHeader = 26
    /// The maximum payload of a reassembled packet, in bytes: KNET_MAX_PACKET_SIZE.
    package static let contentLimit = 65536
    /// The maximum number of fragments, which are numbered from 1 in a single byte.
    static let fragmentLimit = 255
    /// The smallest fragment payload, in bytes, with which the largest packet can still be sent.
    static let shortestFragment = (contentLimit + fragmentLimit - 1) / fragmentLimit

    /// Marks a pong that carries the sender's anti-replay counter (the lap; see ``ReplayFilter``). Such a pong has this
    /// value in place of knet's `timed` flag (0 or 1), and the counter in its sequence number field.
    static let lapMarker: UInt8 = 0x4C
    /// Set in byte 5 of a pong if its sender can relay packets and report its links. The other bits of that byte count
    /// the pings that the sender has received on the link, modulo `arrivalModulus`.
    static let arrivalMarker: UInt8 = 0x80
    static let arrivalModulus: UInt8 = 128

    /// The knet channel of Totem's packets.
    static let totemChannel: UInt8 = 0
    /// The knet channel of link reports (``ReportMessage``).
    static let reportChannel: UInt8 = 1

    enum Kind: UInt8 {
        case data = 0
        case ping = 0x81
        case pong = 0x82
        case pathProbe = 0x83
        case pathReply = 0x84
        case relayed = 0xCD
    }
}

/// The header of a data packet, which carries one fragment of a Totem packet.
package struct DataHeader: Equatable {
    var node: UInt16
    var sequence: UInt16
    /// The ID of the compression model; 0 means uncompressed.
    var compression: UInt8 = 0
    var isBroadcast: Bool
    package var fragmentCount: Int
    /// The one-based fragment number; 0 if the packet is not fragmented.
    package var fragment: Int
    /// The knet channel number. Corosync uses only channel 0.
    var channel = WireFormat.totemChannel
    /// The sender's anti-replay counter, which counts how often its 16-bit sequence number has wrapped. It is stored in
    /// two of knet's padding bytes, so it is meaningless in packets from libknet.
    var lap: UInt16 = 0

    /// Writes the header. `bytes` must have room for ``WireFormat/dataHeaderLength`` bytes.
    package func write(to bytes: UnsafeMutableRawBufferPointer) {
        guard bytes.count >= WireFormat.dataHeaderLength else { return }
        bytes[0] = WireFormat.version
        bytes[1] = WireFormat.Kind.data.rawValue
        bytes.storeBytes(of: node.bigEndian, toByteOffset: 2, as: UInt16.self)
        bytes[4] = 0
        bytes[5] = UInt8(lap >> 8)
        bytes.storeBytes(of: sequence.bigEndian, toByteOffset: 6, as: UInt16.self)
        bytes[8] = compression
        bytes[9] = UInt8(lap & 0xFF)
        bytes[10] = isBroadcast ? 1 : 0
        bytes[11] = UInt8(clamping: fragmentCount)
        bytes[12] = UInt8(clamping: fragment)
        bytes[13] = channel
    }
}

/// A received packet, already authenticated if there is a key.
enum Packet: Equatable {
    /// A data packet. Its payload follows the first ``WireFormat/dataHeaderLength`` bytes.
    case data(DataHeader)
    case ping(Ping)
    /// The reply to a ping. `lap` is the responder's anti-replay counter (see ``ReplayFilter``); `nil` if it uses
    /// libknet.
    case pong(Ping, lap: UInt16? = nil)
    /// A path MTU probe, which the receiver acknowledges with `pathReply`.
    case pathProbe(node: UInt16, link: UInt8, size: UInt16)
    case pathReply(node: UInt16, link: UInt8, size: UInt16)
    /// A data packet, ping or pong from `origin` to `destination`, which follows the first
    /// ``WireFormat/relayHeaderLength`` bytes. Only `via` forwards it, and only directly, so it cannot loop.
    case relayed(origin: UInt16, via: UInt16, destination: UInt16)

    /// The fields of a ping, which the pong echoes.
    struct Ping: Equatable {
        var node: UInt16
        /// The sender's link number, which the pong preserves.
        var link: UInt8
        /// The seconds part of the time at which the ping was sent. Only the node that sent the ping interprets it.
        var seconds: UInt64
        var nanoseconds: UInt64
        /// The sequence number of the last data packet; 0 if the sender has just started.
        var sequence: UInt16
        /// knet's `timed` flag. It is true for a regular ping, and false for an extra ping that only announces the
        /// sender's sequence number.
        var isTimed: Bool
        /// In a pong, the number of pings that the responder has received, modulo ``WireFormat/arrivalModulus``; `nil` if
        /// it runs Corosync.
        var arrivals: UInt8?
    }

    enum Malformation: Error, Equatable { case tooShort, otherVersion(UInt8), unknownKind(UInt8) }

    /// Parses the headers, checking every length.
    init(_ bytes: UnsafeRawBufferPointer) throws(Malformation) {
        guard bytes.count > WireFormat.commonLength else { throw .tooShort }
        guard bytes[0] == WireFormat.version else { throw .otherVersion(bytes[0]) }
        guard let kind = WireFormat.Kind(rawValue: bytes[1]) else { throw .unknownKind(bytes[1]) }
        let node = UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: 2, as: UInt16.self))
        switch kind {
        case .data:
            guard bytes.count >= WireFormat.dataHeaderLength else { throw .tooShort }
            self = .data(
                DataHeader(
                    node: node, sequence: UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: 6, as: UInt16.self)),
                    compression: bytes[8], isBroadcast: bytes[10] != 0, fragmentCount: Int(bytes[11]),
                    fragment: Int(bytes[12]), channel: bytes[13], lap: UInt16(bytes[5]) << 8 | UInt16(bytes[9])))
        case .ping, .pong:
            guard bytes.count >= WireFormat.pingLength else { throw .tooShort }
            var ping = Ping(
                node: node, link: bytes[6], seconds: bytes.loadUnaligned(fromByteOffset: 7, as: UInt64.self),
                nanoseconds: bytes.loadUnaligned(fromByteOffset: 15, as: UInt64.self),
                sequence: UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: 23, as: UInt16.self)),
                isTimed: bytes[25] != 0)
            let lap = kind == .pong && bytes[25] == WireFormat.lapMarker ? ping.sequence : nil
            if lap != nil, bytes[5] & WireFormat.arrivalMarker != 0 {
                ping.arrivals = bytes[5] % WireFormat.arrivalModulus
            }
            self = kind == .ping ? .ping(ping) : .pong(ping, lap: lap)
        case .pathProbe, .pathReply:
            guard bytes.count >= WireFormat.probeHeaderLength else { throw .tooShort }
            let size = bytes.loadUnaligned(fromByteOffset: 7, as: UInt16.self)
            self =
                kind == .pathProbe
                ? .pathProbe(node: node, link: bytes[6], size: size)
                : .pathReply(node: node, link: bytes[6], size: size)
        case .relayed:
            guard bytes.count > WireFormat.relayHeaderLength else { throw .tooShort }
            self = .relayed(
                origin: node, via: UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: 7, as: UInt16.self)),
                destination: UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: 9, as: UInt16.self)))
        }
    }

    /// Encodes a control packet.
    ///
    /// - Parameter length: for a ping or probe, the length to which it is padded with zeros.
    func bytes(length: Int = 0) -> [UInt8] {
        switch self {
        case .data(let header):
            var bytes = [UInt8](repeating: 0, count: WireFormat.dataHeaderLength)
            bytes.withUnsafeMutableBytes { header.write(to: $0) }
            return bytes
        case .ping(let ping):
            return Self.bytes(of: ping, .ping) + repeatElement(0, count: max(0, length - WireFormat.pingLength))
        case .pong(let ping, nil): return Self.bytes(of: ping, .pong)
        case .pong(var ping, let lap?):
            ping.sequence = lap
            var bytes = Self.bytes(of: ping, .pong)
            bytes[25] = WireFormat.lapMarker
            bytes[5] = ping.arrivals.map { WireFormat.arrivalMarker | $0 } ?? 0
            return bytes
        case .pathProbe(let node, let link, let size):
            return Self.bytes(node, link, size, .pathProbe, length: max(length, WireFormat.probeHeaderLength))
        case .pathReply(let node, let link, let size):
            return Self.bytes(node, link, size, .pathReply, length: WireFormat.probeHeaderLength)
        case .relayed(let origin, let via, let destination):
            // Byte 6 stays zero, because libknet reads it as a link number before it looks at the type.
            var bytes = Self.start(.relayed, origin, length: WireFormat.relayHeaderLength)
            bytes.withUnsafeMutableBytes {
                $0.storeBytes(of: via.bigEndian, toByteOffset: 7, as: UInt16.self)
                $0.storeBytes(of: destination.bigEndian, toByteOffset: 9, as: UInt16.self)
            }
            return bytes
        }
    }

    private static func bytes(of ping: Ping, _ kind: WireFormat.Kind) -> [UInt8] {
        var bytes = start(kind, ping.node, length: WireFormat.pingLength)
        bytes[6] = ping.link
        bytes.withUnsafeMutableBytes {
            $0.storeBytes(of: ping.seconds, toByteOffset: 7, as: UInt64.self)
            $0.storeBytes(of: ping.nanoseconds, toByteOffset: 15, as: UInt64.self)
            $0.storeBytes(of: ping.sequence.bigEndian, toByteOffset: 23, as: UInt16.self)
        }
        bytes[25] = ping.isTimed ? 1 : 0
        return bytes
    }

    private static func bytes(
        _ node: UInt16, _ link: UInt8, _ size: UInt16, _ kind: WireFormat.Kind, length: Int
    ) -> [UInt8] {
        var bytes = start(kind, node, length: length)
        bytes[6] = link
        bytes.withUnsafeMutableBytes { $0.storeBytes(of: size, toByteOffset: 7, as: UInt16.self) }
        return bytes
    }

    private static func start(_ kind: WireFormat.Kind, _ node: UInt16, length: Int) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: length)
        bytes[0] = WireFormat.version
        bytes[1] = kind.rawValue
        bytes.withUnsafeMutableBytes { $0.storeBytes(of: node.bigEndian, toByteOffset: 2, as: UInt16.self) }
        return bytes
    }
}
