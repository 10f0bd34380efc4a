/// The configuration of one link.
package struct LinkParameters: Sendable, Equatable {
    /// The link number, from 0 to 7.
    package var number: UInt8
    /// The local endpoint; `nil` if it does not matter because there is only one link to the peer.
    package var local: Endpoint?
    package var remote: Endpoint
    /// The link's priority. Passive mode uses the working link with the highest value.
    package var priority: UInt8 = 1
    package var pingInterval: Duration
    package var pingTimeout: Duration
    /// The longer timeout to use while the link is losing packets; `nil` if the timeout is fixed.
    package var lossyPingTimeout: Duration?
    /// The ping interval for a peer that can relay, whose links are also pinged whenever a packet seems to be lost; `nil`
    /// if `pingInterval` always applies. The ping timeout is then twice this interval.
    package var idlePingInterval: Duration?
    /// The number of pings over which the latency is averaged.
    package var pingPrecision: UInt32 = 2048
    /// `knet_pong_count`: a link that is down comes up after this many pongs plus one.
    package var pongCount: UInt8 = 2
    /// Whether the link has been removed from the configuration. Such a link carries data only while no configured link
    /// to the node works.
    package var isUnconfigured = false

    /// Whether the link is currently losing packets, so that the longer `lossyPingTimeout` applies.
    var isLossy = false
    /// Whether the peer can relay, so that `idlePingInterval` applies.
    var isCheckedOnDemand = false

    var relaxedInterval: Duration? { isCheckedOnDemand ? idlePingInterval : nil }
    var effectiveInterval: Duration { relaxedInterval ?? pingInterval }
    var effectiveTimeout: Duration {
        let usual = relaxedInterval.map { $0 + $0 } ?? pingTimeout
        return isLossy ? max(usual, lossyPingTimeout ?? usual) : usual
    }

    /// The minimum time to wait for an answer before pinging again. It is longer in large clusters, where a busy moment
    /// would otherwise cause a flood of pings.
    var shortestWait: Duration { max(.milliseconds(50), (idlePingInterval ?? .zero) / 40) }

    package init(
        number: UInt8, local: Endpoint? = nil, remote: Endpoint, pingInterval: Duration, pingTimeout: Duration
    ) {
        self.number = number
        self.local = local
        self.remote = remote
        self.pingInterval = pingInterval
        self.pingTimeout = pingTimeout
    }

    /// Returns the default `idlePingInterval` for a cluster of this size. It keeps the number of pings per node about
    /// constant, but stays short enough for a broken link to be reported within 15 s.
    package static func idlePingInterval(nodeCount: Int) -> Duration? {
        nodeCount <= 3 ? nil : min(.milliseconds(400) * (nodeCount - 1), .seconds(8))
    }

    /// Returns whether a packet arrived over this link, given its `source` and the local endpoint that received it
    /// (`place`).
    func carries(from source: Endpoint, at place: Endpoint?) -> Bool {
        remote == source && (place == nil || local == nil || place == local)
    }

    /// The size of the IP and UDP headers, in bytes.
    var networkOverhead: Int { (remote.isIPv6 ? 40 : 20) + 8 }
}
