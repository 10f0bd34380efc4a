package import Basics

/// Detects links that are losing packets, so that their ping timeout can be raised and a few lost pings do not take
/// them down.
///
/// knet drops all traffic for a node whose last link is down, and needs three pongs to bring the link back up. On a
/// lossy network, that outage is what causes membership changes. The timeout is raised only for a node with a single
/// link, where it merely delays an early sign of node failure. With multiple links, it must stay short so that the next
/// link takes over in time.
package struct LinkLossDetector {
    /// The input to a packet loss check: a link's total pings sent, pongs received and failures, and whether it is up.
    package struct Count: Equatable {
        package var sent: UInt64
        package var answered: UInt64
        /// The number of times that the link went down.
        var downs: UInt64
        package var isConnected: Bool

        package init(sent: UInt64, answered: UInt64, downs: UInt64, isConnected: Bool) {
            self.sent = sent
            self.answered = answered
            self.downs = downs
            self.isConnected = isConnected
        }
    }

    private struct Entry {
        let node: NodeID
        var downs: UInt64
        /// The number of unanswered pings at each of the most recent packet loss checks. An unanswered ping may be lost
        /// or still in flight. The list is cleared when the link goes down.
        var recent: [Int64] = []
        /// The number of pings known to be lost.
        var lost: Int64?
        var longTimeoutUntil: Instant?
    }

    /// The number of recent packet loss checks whose counts of unanswered pings are compared. The lowest count is taken
    /// as the number of lost pings, which excludes pings that were merely in flight. This works because the checks are
    /// out of step with the pings.
    private static let recentCheckCount = 5
    static let memory: Duration = .seconds(1800)
    private var entries: [Entry] = []

    package init() {}

    /// Returns the log message for a change in the ping timeout of link number `link` to `node`. `isLossy` is true if
    /// the link started losing packets and its timeout was raised, and false if the timeout is back to normal.
    package static func report(_ isLossy: Bool, _ link: Int, _ node: NodeID, _ timeout: Duration) -> String {
        "link \(link) to node \(node) is \(isLossy ? "losing" : "no longer losing") packets; "
            + "its ping timeout is now \(timeout.milliseconds) ms"
    }

    /// Checks the link to `node` for packet loss, given its current counters. Call this several times within the link's
    /// ping timeout.
    ///
    /// - Returns: true to switch to the longer ping timeout, false to switch back, or `nil` if nothing changes.
    package mutating func checkForLoss(at node: NodeID, _ count: Count, now: Instant) -> Bool? {
        let index = entries.firstIndex { $0.node == node } ?? entries.count
        if index == entries.count { entries.append(Entry(node: node, downs: count.downs)) }
        var entry = entries[index]
        defer { entries[index] = entry }
        guard count.isConnected, count.downs == entry.downs else {
            // Do not count the last pings to a failed node as packet loss.
            (entry.downs, entry.recent, entry.lost) = (count.downs, [], nil)
            return nil
        }
        entry.recent.append(Int64(clamping: count.sent) - Int64(clamping: count.answered))
        if entry.recent.count > Self.recentCheckCount { entry.recent.removeFirst() }
        guard entry.recent.count == Self.recentCheckCount, let unanswered = entry.recent.min() else { return nil }
        let wasLossy = entry.longTimeoutUntil != nil
        if let lost = entry.lost, lost < unanswered { entry.longTimeoutUntil = now + Self.memory }
        entry.lost = unanswered
        if let end = entry.longTimeoutUntil, end <= now { entry.longTimeoutUntil = nil }
        let isLossy = entry.longTimeoutUntil != nil
        return isLossy == wasLossy ? nil : isLossy
    }

    /// Discards the packet loss history of the link to `node`, so that the link uses the normal ping timeout. Call this
    /// when the link is reconfigured.
    package mutating func forget(_ node: NodeID) { entries.removeAll { $0.node == node } }
}
