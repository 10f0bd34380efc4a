internal import ClusterConfiguration
internal import ClusterTypes
internal import CorosyncIPC
internal import EventLoop
internal import Glibc
internal import KronosnetTransport
internal import LocalServices
internal import Messaging

/// Starts the threads of a node's messaging layer: either the built-in one with its disk and watchdog threads, or a
/// Corosync client.
final class MessagingThreads {
    private let settings: NodeSettings
    private let log: Log
    /// The threads started so far. The node stops and joins them.
    private(set) var threads: [EventLoopThread] = []

    init(_ settings: NodeSettings, log: Log) {
        self.settings = settings
        self.log = log
    }

    private func startRingDisk(
        _ files: RingStateStore, _ messaging: Mailbox<MessagingDriver.Message>
    ) throws -> Mailbox<RingStateStore.Request> {
        let station = try LoopWorker<RingStateStore.Request>()
        let mailbox = station.mailbox
        files.serve(station, log: log) { messaging.post(.ringSequenceStored($0)) }
        threads.append(try LoopWorker.start(station, name: "ring disk"))
        return mailbox
    }

    /// Starts the watchdog thread if a watchdog device is configured.
    private func startWatchdog(
        _ messaging: Mailbox<MessagingDriver.Message>
    ) throws -> (@Sendable (WatchdogRequest) -> Void)? {
        guard settings.cluster.resources.watchdogDevice != nil else { return nil }
        let station = try LoopWorker<WatchdogRequest>()
        let mailbox = station.mailbox
        let device = WatchdogDevice(marker: settings.armedWatchdogMarker, log: log) { messaging.post(.watchdog($0)) }
        station.settle { device.receive($0) }
        threads.append(try LoopWorker.start(station, name: "watchdog"))
        return { mailbox.post($0) }
    }

    /// Starts the built-in messaging layer.
    func startBuiltIn(
        _ transport: TransportSettings, _ own: Mailbox<Node.Message>,
        deliver: @escaping @Sendable (MessagingEvent) -> Void,
        ringFormed: @escaping @Sendable (String, Duration) -> Void
    ) throws -> MessagingHandle {
        let ringDiskFiles = RingStateStore(directory: settings.directory.ring)
        let stored = try ringDiskFiles.load(watchdogMarker: settings.armedWatchdogMarker) { log.warning($0) }
        let station = try LoopWorker<MessagingDriver.Message>()
        let messaging = station.mailbox
        let ringDisk = try startRingDisk(ringDiskFiles, messaging)
        try startMessaging(
            station, stored: stored,
            MessagingDriver.Callbacks(
                deliver: deliver, ringFormed: ringFormed, storeRingSequence: { ringDisk.post(.ringSequence($0)) },
                storeExpectedVotes: { ringDisk.post(.expectedVotes($0)) },
                failed: { own.post(.messagingFailed($0.description)) }, asked: { own.post(.asked($0)) },
                watchdog: try startWatchdog(messaging), stopped: { own.post(.messagingStopped) }))
        return MessagingHandle(
            start: { messaging.post(.start(transport)) }, send: { messaging.post(.requests($0)) },
            reloaded: { messaging.post(.reloaded($0, requester: $1)) }, tuned: { messaging.post(.tuned($0)) },
            call: { messaging.post(.called($0)) }, stop: { messaging.post(.stop(keepsWatchdog: $0)) })
    }

    /// Starts a thread that uses the local Corosync daemon for messaging.
    func startOnCorosync(
        _ manager: Mailbox<ManagerDriver.Message>, _ own: Mailbox<Node.Message>
    ) throws -> MessagingHandle {
        let station = try LoopWorker<CorosyncDriver.Message>()
        let mailbox = station.mailbox
        let driver = CorosyncDriver(
            settings, loop: station.loop, log: log,
            outlets: .init(
                deliver: { event in
                    manager.post(.messaging(event))
                    if case .quorumChanged(let view) = event { own.post(.ringFormed("corosync's ring \(view.ring)")) }
                }, failed: { own.post(.messagingFailed($0)) },
                reloaded: { own.post(.asked(.reload(requester: 0))) }, stopped: { own.post(.messagingStopped) }))
        station.settle { driver.receive($0) }
        threads.append(try LoopWorker.start(station, name: "messaging"))
        return MessagingHandle(
            start: { mailbox.post(.start) }, send: { mailbox.post(.requests($0)) }, reloaded: { _, _ in },
            tuned: { _ in }, call: { mailbox.post(.called($0)) }, stop: { _ in mailbox.post(.stop) })
    }

    private func startMessaging(
        _ station: sending LoopWorker<MessagingDriver.Message>, stored: RingStateStore.Stored,
        _ outlets: MessagingDriver.Callbacks
    ) throws {
        let log = log
        let system = settings.cluster.system
        let driver = MessagingDriver(
            settings.cluster, map: Node.map(settings, isInitial: true), localNode: settings.local.id, stored: stored,
            roles: MessagingDriver.Roles(
                processID: UInt32(getpid()), hasResourceManager: settings.cluster.lockstep.runsResourceManager,
                socketLocations: settings.socketLocations), loop: station.loop, log: log, outlets: outlets)
        station.settle { driver.receive($0) }
        let thread = try LoopWorker.start(station, name: "messaging") {
            switch Scheduling.raiseCallingThread(system) {
            case .realTime(let priority): log.info("the messaging thread runs at real-time priority \(priority)")
            case .preferred(let nice): log.info("the messaging thread runs at nice value \(nice)")
            case .ordinary: log.info("the messaging thread runs at normal priority: raising it is not permitted")
            }
        }
        threads.append(thread)
    }
}
