internal import Basics
internal import CorosyncConf
internal import CorosyncIPC
internal import ExternalCorosync
internal import Linux

/// Uses a local Corosync daemon as the messaging layer, on its own thread.
final class CorosyncDriver {
    enum Message: Sendable {
        case start
        case requests([MessagingRequest])
        case aisRequests([MessagingRequest])
        case checkAccess(user: UInt32, group: UInt32, @Sendable (Bool) -> Void)
        /// A liveness check: the driver calls this closure to show that its thread is responsive.
        case livenessCheck(@Sendable () -> Void)
        case stop
    }

    struct Callbacks: Sendable {
        /// Delivers membership changes and messages to the resource manager, in the agreed order.
        var deliver: @Sendable (MessagingEvent) -> Void
        /// The same for the AIS services.
        var deliverAIS: @Sendable (MessagingEvent) -> Void
        /// Called with the reason when Corosync is unreachable or has exited.
        var failed: @Sendable (String) -> Void
        /// Called when Corosync has reloaded its configuration.
        var reloaded: @Sendable () -> Void
        /// Called when the driver has stopped. No other callback follows.
        var stopped: @Sendable () -> Void
    }

    private let messaging: CorosyncMessaging
    /// The AIS services have their own connection, because a libcpg handle can join only one group.
    private let aisMessaging: CorosyncMessaging
    private let access: AccessList
    private let reloads: CorosyncReloadMonitor
    private let loop: EventLoop
    private let callbacks: Callbacks

    init(_ settings: NodeSettings, loop: EventLoop, log: Log, callbacks: Callbacks) {
        let cluster = settings.cluster
        let votes = Dictionary(cluster.nodes.map { ($0.id, $0.votes) }) { first, _ in first }
        let table = VoteTable(votes: votes, expected: cluster.expectedVotes, isTwoNode: cluster.quorum.isTwoNode)
        self.loop = loop
        self.callbacks = callbacks
        reloads = CorosyncReloadMonitor(loop: loop, log: log, reloaded: callbacks.reloaded)
        messaging = CorosyncMessaging(
            .init(localNode: settings.local.id, group: .resourceManager, votes: table), loop: loop,
            callbacks: .init(
                deliver: { event in
                    if case .quorumChanged(let view) = event {
                        let state = view.isQuorate ? "has quorum" : "has no quorum"
                        log.notice("corosync: ring \(view.ring), members \(view.members); this partition \(state)")
                    }
                    callbacks.deliver(event)
                },
                failed: { callbacks.failed("messaging by corosync: \($0)") },
                connected: { log.notice("using corosync for messaging; the local node ID is \($0)") }))
        aisMessaging = CorosyncMessaging(
            .init(localNode: settings.local.id, group: .ais, votes: table), loop: loop,
            callbacks: .init(
                deliver: callbacks.deliverAIS, failed: { callbacks.failed("messaging by corosync: \($0)") },
                connected: { _ in }))
        access = AccessList(users: cluster.lockstep.allowedUsers, groups: cluster.lockstep.allowedGroups)
    }

    func receive(_ message: Message) {
        switch message {
        case .start:
            messaging.start()
            aisMessaging.start()
            reloads.start()
        case .requests(let requests): for request in requests { messaging.request(request) }
        case .aisRequests(let requests): for request in requests { aisMessaging.request(request) }
        case .checkAccess(let user, let group, let answer): answer(access.contains(user: user, group: group))
        case .livenessCheck(let answer): answer()
        case .stop:
            messaging.stop()
            aisMessaging.stop()
            reloads.stop()
            callbacks.stopped()
            loop.stop()
        }
    }
}
