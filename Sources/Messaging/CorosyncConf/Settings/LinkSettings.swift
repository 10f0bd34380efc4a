/// An `interface` section of corosync.conf(5), which configures one knet link.
package struct LinkSettings: Sendable, Equatable {
    /// The maximum number of links between two nodes.
    package static let countLimit = 8
    /// The UDP port of link 0. Link N uses this port plus N.
    package static let defaultPort = 5405

    /// The link number, from 0 to 7.
    package var number: Int
    /// The UDP port, 1 to 65535. Default 5405 plus the link's number.
    package var port: UInt16
    /// The link's priority, from 0 to 255. In passive mode, the link with the highest priority is used. Default 1.
    package var priority: UInt8 = 1
    /// The time between pings; derived from the token timeout if `nil`.
    package var pingInterval: Duration?
    /// The time without a pong after which the link is down; derived from the token timeout if `nil`.
    package var pingTimeout: Duration?
    /// The number of pings over which the link's latency is averaged (`knet_ping_precision`). Default 2048.
    package var pingPrecision: UInt32 = 2048
    /// The number of ping replies (pongs) required before the link is considered up. Default 2.
    package var pongCount: UInt8 = 2
    package var protocolName = TransportProtocol.udp

    package enum TransportProtocol: String, Sendable, CaseIterable { case udp, sctp }

    /// Creates link `number` (0 to 7) with default settings.
    package init(number: Int) {
        self.number = number
        self.port = UInt16(clamping: Self.defaultPort + number)
    }

    /// Returns the time between pings: `pingInterval` if it is set, or else `token` ÷ (2 × `pongCount`).
    package func effectivePingInterval(token: Duration) -> Duration {
        pingInterval ?? token / (2 * max(1, Int(pongCount)))
    }

    /// Returns the time without a pong after which the link is down: `pingTimeout` if it is set, or else `token` ÷
    /// `pongCount`.
    package func effectivePingTimeout(token: Duration) -> Duration {
        pingTimeout ?? token / max(1, Int(pongCount))
    }
}
