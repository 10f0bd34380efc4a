package import Basics
internal import DequeModule
package import Linux

/// The messaging layer for running on an existing Corosync. Membership, quorum and ordered messages come from a
/// `corosync` daemon on this node, through libcpg and libquorum.
///
/// It has its own event loop, because calls to corosync block.
package final class CorosyncMessaging {
    package struct Settings: Sendable {
        /// The local node ID from the configuration. corosync must report the same ID.
        package var localNode: NodeID
        package var group: GroupName
        package var votes: VoteTable
        /// How long to keep trying to connect at startup. Default 30 s.
        package var connectLimit: Duration = .seconds(30)

        package init(localNode: NodeID, group: GroupName, votes: VoteTable) {
            self.localNode = localNode
            self.group = group
            self.votes = votes
        }
    }

    package struct Callbacks: Sendable {
        /// Called with each messaging event, in the order that all nodes agree on.
        package var deliver: @Sendable (MessagingEvent) -> Void
        /// Called when corosync cannot be reached or the connection is lost. No events follow.
        package var failed: @Sendable (CorosyncFailure) -> Void
        package var connected: @Sendable (NodeID) -> Void

        package init(
            deliver: @escaping @Sendable (MessagingEvent) -> Void,
            failed: @escaping @Sendable (CorosyncFailure) -> Void, connected: @escaping @Sendable (NodeID) -> Void
        ) {
            self.deliver = deliver
            self.failed = failed
            self.connected = connected
        }
    }

    /// When more requests than this are waiting for corosync, `flowControlChanged` tells the client to stop sending.
    private static let queueLimit = 64
    private static let retryInterval: Duration = .milliseconds(2)
    private static let connectInterval: Duration = .milliseconds(250)

    /// How often to check which nodes run Pacemaker. This polls the members of Pacemaker's process groups, because
    /// libcpg reports changes only for groups that this process has joined.
    private static let pacemakerInterval: Duration = .seconds(1)

    private let settings: Settings
    private let loop: EventLoop
    private let callbacks: Callbacks
    private var connection: CorosyncConnection?
    private var alignment: CorosyncEventOrdering?
    /// The requests that corosync has not accepted yet, in order.
    private var requests = Deque<MessagingRequest>()
    private var watched: [Int32] = []
    private var pacemakerNodes: [NodeID] = []
    private var isRetrying = false
    private var isBlocked = false
    private var hasEnded = false

    package init(_ settings: Settings, loop: EventLoop, callbacks: Callbacks) {
        self.settings = settings
        self.loop = loop
        self.callbacks = callbacks
    }

    /// Connects to corosync, which may still be starting, and retries for up to `connectLimit`.
    package func start() { connect(until: .now() + settings.connectLimit) }

    package func request(_ request: MessagingRequest) {
        requests.append(request)
        sendRequests()
    }

    /// Closes the connections to corosync, which also removes this process from its process group. No events follow.
    package func stop() {
        hasEnded = true
        guard let connection else { return }
        for descriptor in watched { loop.unwatch(descriptor) }
        watched = []
        connection.close()
        self.connection = nil
    }

    private func connect(until deadline: Instant) {
        if hasEnded { return }
        do throws(CorosyncFailure) {
            let connection = try CorosyncConnection()
            self.connection = connection
            alignment = CorosyncEventOrdering(
                group: settings.group, votes: settings.votes, hasQuorum: connection.hasQuorum)
            try begin(connection)
            pollPacemaker()
            sendRequests()
        } catch {
            // Retrying cannot fix a node ID mismatch or a missing library.
            if connection != nil || areLibrariesMissing || .now() >= deadline { return fail(error) }
            loop.schedule(after: Self.connectInterval) { [unowned self] in connect(until: deadline) }
        }
    }

    private func begin(_ connection: CorosyncConnection) throws(CorosyncFailure) {
        let descriptors = try connection.begin()
        guard descriptors.localNode == settings.localNode else {
            throw CorosyncFailure(
                "corosync reports local node ID \(descriptors.localNode), but corosync.conf gives this node nodeid "
                    + "\(settings.localNode)")
        }
        callbacks.connected(descriptors.localNode)
        for descriptor in [descriptors.groups, descriptors.quorum] {
            do { try loop.watch(descriptor, for: .readable) { [unowned self] _ in dispatch() } } catch {
                throw CorosyncFailure(error.description)
            }
            watched.append(descriptor)
        }
    }

    /// Whether libcpg or libquorum could not be loaded, in which case it is pointless to retry connecting.
    private var areLibrariesMissing: Bool { CorosyncConnection.loadFailure != nil }

    private func dispatch() {
        guard let connection else { return }
        do throws(CorosyncFailure) {
            for notice in try connection.dispatch() {
                for event in alignment?.receive(notice) ?? [] {
                    if case .quorumChanged = event { try findPacemaker(connection) }
                    callbacks.deliver(event)
                }
            }
        } catch { fail(error) }
    }

    private func pollPacemaker() {
        guard let connection, settings.group == .resourceManager else { return }
        do throws(CorosyncFailure) { try findPacemaker(connection) } catch { return fail(error) }
        loop.schedule(after: Self.pacemakerInterval) { [unowned self] in pollPacemaker() }
    }

    private func findPacemaker(_ connection: CorosyncConnection) throws(CorosyncFailure) {
        var found: Set<NodeID> = []
        for group in GroupName.pacemaker {
            guard let nodes = try connection.nodes(in: group) else { return }
            found.formUnion(nodes)
        }
        guard found != Set(pacemakerNodes) else { return }
        pacemakerNodes = found.sorted()
        callbacks.deliver(.pacemakerNodesChanged(pacemakerNodes))
    }

    private func sendRequests() {
        guard let connection, !isRetrying else { return }
        var done = 0
        do throws(CorosyncFailure) {
            while done < requests.count, try send(requests[done], connection) == .done { done += 1 }
        } catch { return fail(error) }
        requests.removeFirst(done)
        if !requests.isEmpty {
            isRetrying = true
            loop.schedule(after: Self.retryInterval) { [unowned self] in
                isRetrying = false
                sendRequests()
            }
        }
        let isBlocked = requests.count > Self.queueLimit
        if isBlocked != self.isBlocked, isBlocked || requests.isEmpty {
            self.isBlocked = isBlocked
            callbacks.deliver(.flowControlChanged(isBlocked: isBlocked))
        }
    }

    private func send(
        _ request: MessagingRequest, _ connection: CorosyncConnection
    ) throws(CorosyncFailure) -> CorosyncConnection.Answer {
        switch request {
        case .join(let group): return try connection.join(group)
        case .leave(let group): return try connection.leave(group)
        case .multicast(_, var payload): return try connection.multicast(&payload)
        case .reportFailure, .witness, .resourceCount, .cancelWaitForAll:
            return .done  // Corosync has no use for these.
        }
    }

    private func fail(_ failure: CorosyncFailure) {
        if hasEnded { return }
        stop()
        callbacks.failed(failure)
    }
}
