package import Basics
package import CorosyncConf
package import Totem

extension TotemTimeouts {
    /// Shortens the wait for unreachable members, so that the survivors form a new ring before their own watchdogs
    /// reset them. No safety argument depends on this wait.
    package mutating func fitWatchdog(hasWitness: Bool, fencesByWatchdog: Bool) {
        if hasWitness {
            // The watchdog's timeout follows `token` alone, and a node can ask the witness only once it is alone.
            unreachableWait = .zero
        } else if fencesByWatchdog {
            // The lease lasts for `token` plus `consensus`, and the new ring must be complete by then. Corosync loses
            // more time than this in bringing its links back up.
            unreachableWait = max(.zero, consensus - token / 4)
        }
    }
}

extension RingSettings {
    /// Corosync's default `netmtu` for udp and udpu, in bytes: the standard Ethernet MTU.
    private static let usualMTU = 1500
    /// The combined size of the IPv6 and UDP headers, in bytes. It is subtracted from `netmtu` to get the maximum
    /// packet size for udp and udpu.
    private static let datagramHeaders = 48

    /// Creates the ring settings for one node.
    ///
    /// - Parameters:
    ///   - storedRingSequence: the last ring sequence number that this node stored, or 0.
    ///   - packetSizeLimit: the transport's maximum packet size, in bytes. `netmtu` may lower it.
    package init(_ settings: ClusterSettings, localNode: NodeID, storedRingSequence: UInt64, packetSizeLimit: Int) {
        let totem = settings.totem
        let usesDatagrams = totem.transport != .knet
        let limit = usesDatagrams ? (totem.netMTU ?? Self.usualMTU) - Self.datagramHeaders : totem.netMTU
        self.init(
            node: localNode,
            peers: settings.nodes.map(\.id).filter { $0 != localNode },
            timeouts: .derived(
                token: settings.effectiveToken, retransmitsBeforeLoss: totem.tokenRetransmitsBeforeLoss,
                tokenRetransmit: totem.effectiveTokenRetransmit(nodeCount: settings.nodes.count), tokenHold: totem.hold,
                join: totem.join,
                consensus: totem.consensus, merge: totem.merge, downcheck: totem.downcheck),
            storedRingSequence: storedRingSequence, reportsReachability: !usesDatagrams, windowSize: totem.windowSize,
            messagesPerToken: totem.maxMessages,
            failToReceiveLimit: totem.failReceiveCount, idleRotationsBeforeHold: totem.sequenceUnchangedCount,
            missCountLimit: totem.missCount,
            packetSizeLimit: max(1000, min(packetSizeLimit, limit ?? packetSizeLimit, 65536)))
        cancelsHoldOnRetransmit = totem.cancelsTokenHoldOnRetransmit
        if totem.consensus == nil { timeouts.linkWait = settings.timerBase * 6 / 10 }
        timeouts.fitWatchdog(hasWitness: settings.witness != nil, fencesByWatchdog: settings.resources.fencesByWatchdog)
        timeouts.sendJoin = totem.sendJoin
        timeouts.tokenWarning =
            totem.tokenWarningPercent == 0 ? nil : timeouts.token * totem.tokenWarningPercent / 100
        if totem.heartbeatFailuresAllowed > 0 {
            timeouts.heartbeat = timeouts.tokenRetransmit * totem.heartbeatFailuresAllowed + totem.maxNetworkDelay
        }
    }
}
