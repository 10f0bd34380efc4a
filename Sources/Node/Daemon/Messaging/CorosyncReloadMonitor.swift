internal import CorosyncConf
internal import CorosyncIPC
internal import Linux

/// Watches the local Corosync's configuration map (cmap) to detect a reload (`corosync-cfgtool -R`).
///
/// Corosync and Lockstep read the same corosync.conf. Without this monitor, Lockstep would have to be reloaded
/// separately, for example with SIGHUP. Calls block until Corosync replies.
///
/// - Source: `config.reload_in_progress` in cmap_keys(8), which is 1 during a reload and 0 afterwards.
final class CorosyncReloadMonitor {
    private static let key = "config.reload_in_progress"
    private static let retryInterval: Duration = .milliseconds(500)

    private let loop: EventLoop
    private let log: Log
    private let reloaded: () -> Void
    private var map: CmapClient?
    private var retryTimer: TimerID?
    private var hasComplained = false

    /// Creates a monitor that is not connected yet.
    ///
    /// - Parameter reloaded: called when Corosync has finished a reload, whether or not it succeeded.
    init(loop: EventLoop, log: Log, reloaded: @escaping () -> Void) {
        self.loop = loop
        self.log = log
        self.reloaded = reloaded
    }

    /// Connects, and keeps retrying, because Corosync may still be starting.
    func start() {
        retryTimer = nil
        do {
            let map = try CmapClient()
            try map.track(Self.key, isPrefix: false)
            try loop.watch(map.descriptor, for: .readable) { [unowned self] _ in take() }
            self.map = map
        } catch {
            if !hasComplained { log.debug("cannot track Corosync's configuration map yet (will retry): \(error)") }
            hasComplained = true
            retryTimer = loop.schedule(after: Self.retryInterval) { [unowned self] in start() }
        }
    }

    func stop() {
        if let retryTimer { loop.cancel(retryTimer) }
        if let map { loop.unwatch(map.descriptor) }
        map = nil
    }

    private func take() {
        guard let map else { return }
        do {
            while let change = try map.nextChange(milliseconds: 0) {
                if change.key == Self.key, change.new?.integer == 0 { reloaded() }
            }
        } catch {
            // Corosync has exited. The messaging layer detects and reports that too.
            stop()
        }
    }
}
