internal import ClusterTypes

/// The default ping interval for links that do not configure one.
enum DefaultPingInterval {
    /// libknet checks its links five times a second (KNET_THREADS_TIMERES), so it effectively rounds every interval up
    /// to a multiple of this.
    static let resolution: Duration = .milliseconds(200)

    /// Returns Corosync's default of token ÷ (2 × pong count), rounded down to libknet's resolution.
    ///
    /// It is rounded down because libknet rounds up: with a 1000 ms token timeout, Corosync's 250 ms would become 400
    /// ms, and a single lost ping would exceed the 500 ms ping timeout.
    static func interval(token: Duration, pongCount: UInt8) -> Duration {
        let wanted = token.milliseconds / (2 * max(1, Int64(pongCount)))
        let step = resolution.milliseconds
        return .milliseconds(max(step, wanted / step * step))
    }

    /// From this number of nodes, pinging every other node is most of an idle cluster's work.
    static let largeCluster = 17

    /// Doubles the interval in a large cluster with a single link. No other link is waiting to take over, and pings are
    /// still frequent enough to keep an idle node from appearing silent.
    static func relaxed(_ interval: Duration, token: Duration, nodeCount: Int) -> Duration {
        nodeCount >= largeCluster && interval * 4 <= token ? interval * 2 : interval
    }
}
