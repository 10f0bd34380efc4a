internal import Basics
internal import CorosyncConf
internal import CorosyncIPC
internal import CorosyncServices
internal import Glibc
internal import Linux
internal import Supervision

/// The supervisor's connection to the local daemon. It publishes the command's state in the cmap and tracks quorum.
///
/// It runs on its own thread because calls to the daemon block, and a hung daemon must not delay health checks. If the
/// daemon is not running, the link retries once a second and publishes all keys when it connects.
///
/// - Source: sam_overview(3), "Confdb integration"; the keys are those that libsam 3.1.7 writes.
final class SupervisorDaemonConnection {
    enum Message: Sendable {
        case publish(PublishedState)
        case publishHealth
        case withdraw
        /// Asks the connection's thread to disconnect. It replies with `ended` after processing all earlier messages.
        case end
    }

    enum Notice: Sendable {
        case quorum(isQuorate: Bool)
        /// The daemon has become unreachable.
        case unreachable(String)
        case ended
    }

    private static let timeLimit = Duration.seconds(1)

    private let place: ServiceSocketLocation
    private let settings: SupervisionSettings
    private let loop: EventLoop
    private let tell: @Sendable (Notice) -> Void
    private var map: CmapClient?
    private var quorum: QuorumClient?
    private var state: PublishedState?
    private var isRetrying = false
    private var hasComplained = false

    init(
        place: ServiceSocketLocation, settings: SupervisionSettings, loop: EventLoop,
        tell: @escaping @Sendable (Notice) -> Void
    ) {
        self.place = place
        self.settings = settings
        self.loop = loop
        self.tell = tell
    }

    func receive(_ message: Message) {
        switch message {
        case .publish(let state):
            self.state = state
            if map == nil { connect() } else { set("state", .string(state.rawValue)) }
        case .publishHealth: set("last_updated", .uint64(Self.now()))
        case .withdraw:
            state = nil
            write { map throws(ServiceError) in
                for entry in try map.entries(withPrefix: key("")) { try map.delete(entry.key) }
            }
        case .end: tell(.ended)
        }
    }

    private func key(_ name: String) -> String { "resources.process.\(getpid()).\(name)" }

    /// Returns a timestamp in libsam's format: nanoseconds of CLOCK_MONOTONIC.
    private static func now() -> UInt64 { UInt64(clamping: Instant.now().nanoseconds) }

    // MARK: - The connection

    /// Opens any missing connections, and retries later if the daemon is not running.
    func connect() {
        do throws(ServiceError) {
            if settings.followsQuorum, quorum == nil { try connectToQuorum() }
            if map == nil { try connectToMap() }
            hasComplained = false
        } catch {
            complain(error)
            retry()
        }
    }

    private func connectToMap() throws(ServiceError) {
        let client = try CmapClient(at: place)
        try client.set(key("recovery"), .string(settings.recovery.rawValue))
        try client.set(key("poll_period"), .uint64(pollPeriod))
        if let state { try client.set(key("state"), .string(state.rawValue)) }
        map = client
        // No keys are tracked, so the descriptor becomes readable only when the connection closes.
        watch(client.descriptor) { [unowned self] in dropMap() }
    }

    /// The health check interval in milliseconds, or 0 if there is no health check.
    private var pollPeriod: UInt64 {
        settings.healthCheck == .none ? 0 : UInt64(clamping: settings.interval.milliseconds)
    }

    private func connectToQuorum() throws(ServiceError) {
        let client = try QuorumClient(at: place)
        try client.startTracking(follows: true)
        quorum = client
        watch(client.descriptor) { [unowned self] in readQuorum() }
    }

    private func readQuorum() {
        guard let quorum else { return }
        do throws(ServiceError) {
            if let notice = try quorum.nextNotice(milliseconds: 0) { tell(.quorum(isQuorate: notice.isQuorate)) }
        } catch {
            loop.unwatch(quorum.descriptor)
            self.quorum = nil
            tell(.quorum(isQuorate: false))
            complain(error)
            retry()
        }
    }

    private func set(_ name: String, _ value: MapValue) {
        write { map throws(ServiceError) in try map.set(key(name), value) }
    }

    private func write(_ change: (CmapClient) throws(ServiceError) -> Void) {
        guard let map else { return }
        do throws(ServiceError) { try change(map) } catch {
            switch error {
            case .library: dropMap()
            // Reconnecting would not fix errors such as an already deleted key or a full map.
            default: break
            }
        }
    }

    private func dropMap() {
        guard let map else { return }
        loop.unwatch(map.descriptor)
        self.map = nil
        retry()
    }

    private func watch(_ descriptor: Int32, _ handler: @escaping () -> Void) {
        do { try loop.watch(descriptor, for: .readable) { _ in handler() } } catch { complain(.noResources) }
    }

    private func retry() {
        guard !isRetrying else { return }
        isRetrying = true
        loop.schedule(after: Self.timeLimit) { [weak self] in
            self?.isRetrying = false
            self?.connect()
        }
    }

    private func complain(_ error: ServiceError) {
        guard !hasComplained else { return }
        hasComplained = true
        switch error {
        case .library: tell(.unreachable("cannot connect to the cluster daemon on this node"))
        case .access:
            tell(.unreachable("the cluster daemon denied access; see 'uidgid' in corosync.conf"))
        default: tell(.unreachable("a request to the cluster daemon failed: \(error.name)"))
        }
    }
}
