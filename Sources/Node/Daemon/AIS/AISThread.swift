internal import AISNode
internal import AISServices
internal import Basics
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import LocalIPC
internal import Replication

/// The main thread's handle on the thread that runs the AIS services.
final class AISThread {
    /// How long the commands that run under a lock may take to stop before the log says that a shutdown waits for them.
    private static let revocationPatience = Duration.seconds(10)
    /// How long a shutdown waits for the other nodes to release what this node's clients held.
    private static let leaveTimeout = Duration.seconds(1)

    private let mailbox: Mailbox<AISDriver.Message>
    private let loop: EventLoop
    private let log: Log
    private var hangDetector: HangDetector?

    /// Creates the handle. `loop` is the main thread's.
    init(mailbox: Mailbox<AISDriver.Message>, loop: EventLoop, log: Log) {
        self.mailbox = mailbox
        self.loop = loop
        self.log = log
    }

    var hasHung: Bool { hangDetector?.hasHung == true }

    /// Creates the socket and starts the thread. The messaging layer must have been started.
    func start(
        _ loopWorker: sending LoopWorker<AISDriver.Message>, settings: NodeSettings, messaging: MessagingHandle,
        manager: Mailbox<ManagerDriver.Message>?, exit: @escaping @Sendable (String) -> Void
    ) throws -> EventLoopThread {
        let file = StoredNumber(
            path: settings.directory.state + "/fencing-token", meaning: "the highest fencing token in use",
            remedy: "delete the file to continue from the other nodes' tokens")
        let reservations = TokenStore(file: file, loop: loop, log: log) { [mailbox] in
            mailbox.post(.event(.reservationStored($0)))
        }
        let requests = loop.makeMailbox { reservations.store($0) }
        let activation = loop.makeMailbox {
            [unowned self, timeout = settings.cluster.lockstep.memberTimeout] (_: Void) in
            hangDetector = HangDetector(
                loop: loop, timeout: timeout, probe: { [mailbox] in mailbox.post(.probed($0)) },
                hung: { exit("the AIS thread has not responded for \($0.timeText)") })
        }
        var callbacks = AISDriver.Callbacks()
        callbacks.send = messaging.sendAIS
        callbacks.authorize = { [mailbox, clusterUser = Account.clusterUser] user, group in
            messaging.checkAccess(user, group) { isAllowed in
                let rank: ConnectionQuota.Rank = user == clusterUser ? .cluster : .member
                mailbox.post(.authorized(isAllowed || group == 0 ? rank : .unauthorized))
            }
        }
        callbacks.activated = { [mailbox] in
            manager?.post(.followFencing { mailbox.post(.event(.fencingChanged($0))) })
            activation.post(())
        }
        callbacks.storeReservation = { requests.post($0) }
        callbacks.log = { [log] in log.write($0, $1) }
        callbacks.exit = exit
        let driver = try AISDriver(
            Self.nodeSettings(settings, storedReservation: file.load()), path: settings.directory.aisSocket,
            loop: loopWorker.loop, callbacks: callbacks)
        driver.receive(Self.configuration(settings))
        loopWorker.setReceiver { driver.receive($0) }
        messaging.sendAIS([.join(.ais)], false)
        return try LoopWorker.start(loopWorker, name: "AIS")
    }

    func reloaded(_ settings: NodeSettings) { mailbox.post(Self.configuration(settings)) }

    /// Stops the commands that run under a lock, and calls `completion` on the main thread once they have exited. There
    /// is no time limit: their locks would pass on to other nodes.
    func revokeLocks(completion: @escaping () -> Void) {
        let reminder = loop.schedule(after: Self.revocationPatience) { [log] in
            log.warning(
                "the shutdown is waiting for a command under \"lockstep lock\" to exit. To find it, run: lockstep ais locks"
            )
        }
        let answer = loop.makeMailbox { [loop] (_: Void) in
            loop.cancel(reminder)
            completion()
        }
        mailbox.post(.shutDown { answer.post(()) })
    }

    /// Disconnects all clients and tells the other nodes, and then calls `completion` on the main thread.
    func leave(completion: @escaping () -> Void) {
        var pending: (() -> Void)? = completion
        let answer = loop.makeMailbox { (_: Void) in pending.take()?() }
        loop.schedule(after: Self.leaveTimeout) { answer.post(()) }
        mailbox.post(.leave { answer.post(()) })
    }

    private static func nodeSettings(_ settings: NodeSettings, storedReservation: UInt64) -> AISNode.Settings {
        var result = AISNode.Settings(
            member: GroupMember(node: settings.local.id, processID: UInt32(getpid())),
            incarnation: .random(in: .min ... .max),
            services: [
                MembershipService.self, CheckpointService.self, EventService.self, LockService.self, QueueService.self,
                ComponentService.self, ProtectionGroupService.self,
            ])
        result.hasResourceManager = settings.cluster.lockstep.runsResourceManager
        result.hasSafeDelivery = settings.transport != nil
        result.storedReservation = storedReservation
        result.replication.release = lockstepVersion
        result.replication.memberTimeout = settings.cluster.lockstep.memberTimeout
        return result
    }

    private static func configuration(_ settings: NodeSettings) -> AISDriver.Message {
        let nodes = settings.cluster.nodes.sorted { $0.id < $1.id }.map {
            NodeList.Node(id: $0.id, name: $0.name, address: $0.addresses.first?.address ?? "")
        }
        return .event(.nodesConfigured(clusterName: settings.cluster.totem.clusterName ?? "", nodes))
    }
}
