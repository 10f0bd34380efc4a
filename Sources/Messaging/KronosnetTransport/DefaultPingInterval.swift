internal import ClusterTypes

/// The default ping interval for links that do not configure one.
enum DefaultPingInterval {
    /// The granularity of libknet's link timers. It checks links five times a second (KNET_THREADS_TIMERES), which
    /// effectively rounds every ping interval up to a multiple of this.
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

    /// The number of nodes at which a cluster counts as large. At this size, pinging every other node is most of an
    /// idle node's work.
    static let largeCluster = 17

    /// Returns the ping interval for a cluster with a single link: twice `interval` if the cluster is large and the
    /// result is at most half the token timeout, and otherwise `interval`. Slower pings are safe because no other link
    /// is waiting to take over.
    static func relaxed(_ interval: Duration, token: Duration, nodeCount: Int) -> Duration {
        nodeCount >= largeCluster && interval * 4 <= token ? interval * 2 : interval
    }
}
