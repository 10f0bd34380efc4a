internal import Basics

/// The default ping interval for links that do not configure one.
enum DefaultPingInterval {
    /// The granularity of libknet's link timers. libknet checks its links five times a second (KNET_THREADS_TIMERES),
    /// so it effectively rounds every ping interval up to a multiple of 200 ms.
    static let resolution: Duration = .milliseconds(200)

    /// Returns the default ping interval: Corosync's formula, token timeout ÷ (2 × `pongCount`), rounded down to a
    /// multiple of 200 ms. The result is at least 200 ms.
    ///
    /// libknet would otherwise round the interval up. With a 1000 ms token timeout, Corosync's 250 ms would become 400
    /// ms, and a single lost ping would exceed the 500 ms ping timeout.
    static func interval(token: Duration, pongCount: UInt8) -> Duration {
        let wanted = token.milliseconds / (2 * max(1, Int64(pongCount)))
        let step = resolution.milliseconds
        return .milliseconds(max(step, wanted / step * step))
    }

    /// The number of nodes from which a cluster counts as large, so that it may ping less often. At this size, pinging
    /// all peers is most of an idle node's work.
    static let largeCluster = 17

    /// Returns the ping interval for a cluster that has only one link. In a large cluster, `interval` is doubled,
    /// unless the result would exceed half the token timeout. Slower pings are safe here, because there is no second
    /// link to fail over to.
    static func relaxed(_ interval: Duration, token: Duration, nodeCount: Int) -> Duration {
        nodeCount >= largeCluster && interval * 4 <= token ? interval * 2 : interval
    }
}
