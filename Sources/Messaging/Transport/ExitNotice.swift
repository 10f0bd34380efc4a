package import Basics
internal import Glibc

/// The packet that tells the other nodes that this node's daemon has exited, with the links to send it over.
///
/// The daemon prepares it while it runs, and another process sends it afterwards. That process needs no key, because
/// the packet is already encrypted. Unlike an ICMP error, the packet cannot come from a firewall.
package struct ExitNotice: Sendable, Equatable {
    struct Route: Sendable, Equatable {
        var local: SocketAddress
        var remote: SocketAddress
    }

    private let packet: [UInt8]
    private let routes: [Route]

    /// A notice without recipients.
    package static let empty = ExitNotice(packet: [], routes: [])

    init(packet: [UInt8], routes: [Route]) {
        self.packet = packet
        self.routes = routes
    }

    /// Reads a notice from the start of `bytes`.
    ///
    /// - Throws: if the notice is incomplete.
    package init(bytes: [UInt8]) throws(DecodingFailure) {
        var reader = ByteReader(bytes[...])
        func field() throws(DecodingFailure) -> [UInt8] {
            let count = Int(try reader.read(UInt16.self))
            guard let bytes = reader.take(count) else { throw reader.failure("the exit notice is incomplete") }
            return Array(bytes)
        }
        let count = try reader.read(UInt16.self)
        packet = try field()
        var routes: [Route] = []
        for _ in 0..<count {
            let (local, remote) = (try field(), try field())
            routes.append(
                Route(local: .init(bytes: local, description: ""), remote: .init(bytes: remote, description: "")))
        }
        self.routes = routes
    }

    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(UInt16(clamping: routes.count))
        for field in [packet] + routes.flatMap({ [$0.local.bytes, $0.remote.bytes] }) {
            writer.write(UInt16(clamping: field.count))
            writer.append(field)
        }
        return writer.bytes
    }

    /// Sends the packet over every link, and twice more in case it is lost or overtakes the daemon's last packets.
    /// Blocks for 0.1 s. Errors are ignored, because the other nodes still have their timeouts.
    package func send() {
        guard !routes.isEmpty else { return }
        var sockets: [SocketAddress: DatagramSocket] = [:]
        // The daemon's own port must stay free for the next daemon.
        for local in Set(routes.map(\.local)) { sockets[local] = try? DatagramSocket(local.withAnyPort) }
        for pause: UInt32 in [0, 20_000, 80_000] {
            usleep(pause)
            for route in routes {
                _ = packet.withUnsafeBytes { sockets[route.local]?.send($0, segment: $0.count, to: route.remote) }
            }
        }
    }
}
