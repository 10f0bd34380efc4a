internal import ClusterConfiguration
internal import ClusterTypes
internal import CorosyncMessaging
internal import EventLoop

/// Uses a local Corosync daemon as the messaging layer, on its own thread.
final class CorosyncDriver {
    enum Message: Sendable {
        case start
        case requests([MessagingRequest])
        /// A liveness check: the driver calls this closure to show that its thread is responsive.
        case livenessCheck(@Sendable () -> Void)
        case stop
    }

    struct Callbacks: Sendable {
        /// Delivers membership changes and messages to the resource manager, in the agreed order.
        var deliver: @Sendable (MessagingEvent) -> Void
        /// Called with the reason when Corosync is unreachable or has exited.
        var failed: @Sendable (String) -> Void
        /// Called when Corosync has reloaded its configuration.
        var reloaded: @Sendable () -> Void
        /// Called when the driver has stopped. No other callback follows.
        var stopped: @Sendable () -> Void
    }

    private let messaging: CorosyncMessaging
    private let reloads: CorosyncReloadMonitor
    private let loop: EventLoop
    private let outlets: Callbacks

    init(_ settings: NodeSettings, loop: EventLoop, log: Log, outlets: Callbacks) {
        let cluster = settings.cluster
        let votes = Dictionary(cluster.nodes.map { ($0.id, $0.votes) }) { first, _ in first }
        let table = VoteTable(votes: votes, expected: cluster.expectedVotes, isTwoNode: cluster.quorum.isTwoNode)
        self.loop = loop
        self.outlets = outlets
        reloads = CorosyncReloadMonitor(loop: loop, log: log, reloaded: outlets.reloaded)
        messaging = CorosyncMessaging(
            .init(localNode: settings.local.id, group: .resourceManager, votes: table), loop: loop,
            outlets: .init(
                deliver: { event in
                    if case .quorumChanged(let view) = event {
                        let state = view.isQuorate ? "has quorum" : "has no quorum"
                        log.notice("corosync: ring \(view.ring), members \(view.members); this partition \(state)")
                    }
                    outlets.deliver(event)
                },
                failed: { outlets.failed("messaging by corosync: \($0)") },
                connected: { log.notice("using corosync for messaging; the local node ID is \($0)") }))
    }

    func receive(_ message: Message) {
        switch message {
        case .start:
            messaging.start()
            reloads.start()
        case .requests(let requests): for request in requests { messaging.request(request) }
        case .livenessCheck(let answer): answer()
        case .stop:
            messaging.stop()
            reloads.stop()
            outlets.stopped()
            loop.stop()
        }
    }
}
