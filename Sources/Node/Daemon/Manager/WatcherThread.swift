internal import APIMessages
internal import Agents
internal import Basics
internal import CorosyncConf
internal import Linux
internal import ResourceHost

/// The thread that watches this node's resources for signs of failure. Recovery does not depend on it, because the
/// recurring monitors run in any case.
struct WatcherThread {
    enum Message: Sendable {
        case watch(ResourceWatch)
        case monitorSucceeded(String)
        case unwatch(String)
        case configureUnit(String, UnitControl?)
        case watchLinks([ServiceAddress])
        /// This node's addresses on the cluster links.
        case linksConfigured([String])
        /// Asks for a `.carrierRead` message.
        case readCarrier
    }

    let mailbox: Mailbox<Message>
    let thread: EventLoopThread

    /// Starts the thread.
    init(directory: NodeDirectory, ledger: ProcessLedger, log: Log, manager: Mailbox<ManagerDriver.Message>) throws {
        let worker = try LoopWorker<Message>()
        mailbox = worker.mailbox
        let upgrades = PackageUpgradeWatcher(loop: worker.loop) { manager.post(.resourceChanged($0)) }
        let watcher = ResourceWatcher(
            loop: worker.loop, ledger: ledger, warn: { log.warning($0) }, trigger: upgrades.pass)
        watcher.reportUnits = { manager.post(.unitsRead($0)) }
        let serviceLinks = ServiceLinkWatcher(loop: worker.loop, directory: directory.state + "/networks") {
            manager.post(.linksRead(dead: $0))
        }
        var links: [String] = []
        worker.setReceiver { message in
            switch message {
            case .monitorSucceeded(let resource): watcher.monitorSucceeded(resource)
            case .watch(let watch): watcher.watch(watch)
            case .configureUnit(let unit, let control): watcher.configureUnit(unit, control)
            case .watchLinks(let addresses): serviceLinks.watch(addresses)
            case .linksConfigured(let addresses):
                links = InterfaceAddress.ofLocalHost().filter { addresses.contains($0.address) }.map(\.link)
            case .readCarrier:
                let states = InterfaceAddress.carrierStates()
                manager.post(.carrierRead(links.isEmpty || links.contains { states[$0] != false }))
            case .unwatch(let resource): watcher.unwatch(resource)
            }
        }
        // Only a node that uses the system paths can be `lockstepd.service`.
        if directory.root == nil, Directory.exists("/run/systemd/system") {
            Self.watchBootSetting(worker.loop, manager)
        }
        Self.watchDefects(in: directory, after: .zero, worker.loop, manager)
        thread = try LoopWorker.start(worker, name: "resource watch")
    }

    /// Reports regularly which crash reports exist, and how many invariants were violated.
    private static func watchDefects(
        in directory: NodeDirectory, after delay: Duration, _ loop: EventLoop, _ manager: Mailbox<ManagerDriver.Message>
    ) {
        _ = loop.schedule(after: delay) { [unowned loop] in
            func time(of report: String) -> Int64? { File.modificationTime(of: report).map { Int64($0) } }
            let defects = NodeDefects(
                invariantViolations: InvariantViolations.count, daemonCrashTime: time(of: directory.daemonCrashReport),
                schedulerCrashTime: time(of: directory.schedulerCrashReport))
            manager.post(.defectsRead(defects))
            watchDefects(in: directory, after: .seconds(5), loop, manager)
        }
    }

    /// Reports regularly whether the daemon is enabled at boot. This reads the disk, which the manager must not wait for.
    private static func watchBootSetting(_ loop: EventLoop, _ manager: Mailbox<ManagerDriver.Message>) {
        _ = loop.schedule(after: .seconds(5)) { [unowned loop] in
            let units = "/etc/systemd/system"
            let isEnabled = Directory.names(in: units).contains { name in
                name.contains(".target.") && File.isRegular("\(units)/\(name)/lockstepd.service")
            }
            manager.post(.bootSettingRead(isEnabled: isEnabled))
            watchBootSetting(loop, manager)
        }
    }
}
