internal import AISNode
internal import AISServices
internal import Basics
internal import Messaging
internal import Replication
internal import ResourceManager

/// Runs the AIS services and their clients on the nodes of a simulated cluster, as `AISDriver` does in the daemon.
final class AISSimulation {
    /// The AIS thread of one run of a daemon.
    private final class Daemon {
        let member: GroupMember
        /// How far the node's wall clock is ahead, in seconds.
        var clockError: Int64 = 0
        var activation = Activation()
        var core: AISNode?
        var group: [GroupMember] = []
        var fencing: FencingState?
        /// The events that the thread has not handled yet.
        var inbox: [AISNode.Event] = []
        var wakeUp: Instant?

        init(member: GroupMember) { self.member = member }
    }

    var checker = AISChecker()
    var generator: SeededGenerator
    /// Whether the applications keep starting new tasks.
    private(set) var isBusy = true
    private unowned let cluster: SimulatedCluster
    private var daemons: [Daemon?]
    /// The token reservation on each node's disk.
    private var reservations: [UInt64]
    /// The applications that have not closed their sockets.
    private var applications: [SimulatedApplication] = []
    private var hasAlteredWrite = false

    init(_ cluster: SimulatedCluster) {
        self.cluster = cluster
        generator = SeededGenerator(seed: cluster.options.seed ^ 0x61_6973)
        daemons = cluster.nodes.map { _ in nil }
        reservations = cluster.nodes.map { _ in 0 }
    }

    var now: Instant { cluster.now }

    // MARK: - Daemons

    func daemonStarted(_ node: Int) {
        let daemon = Daemon(
            member: GroupMember(node: cluster.nodes[node].id, processID: cluster.nextProcessID + 1_000_000))
        daemons[node] = daemon
        if cluster.nodes[node].hasNewDisk || cluster.options.selfTest == .forgetTokens { reservations[node] = 0 }
        // Tokens do not need the wall clock if every two quorums have a disk in common.
        if cluster.options.isMild, cluster.nodes.count > 2, cluster.qnetd == nil {
            daemon.clockError = -Int64(generator.below(3600))
        }
        nodesConfigured(on: node)
        cluster.feedManager(node, .applicationsConnected)
        cluster.feed(node, .clientConnected(processID: daemon.member.processID))
        cluster.request([.join(.ais)], by: daemon.member, on: node)
        for _ in 0..<2 { connectLater(node) }
    }

    func nodesConfigured(on node: Int) {
        let nodes = cluster.nodeList(of: node).map { NodeList.Node(id: $0.id, name: $0.name) }
        post(.nodesConfigured(clusterName: "simulated", nodes), to: node)
    }

    func daemonStopped(_ node: Int) {
        guard let daemon = daemons[node].take() else { return }
        for application in applications where application.node == node { connectionLost(application) }
        guard checker.daemonStopped(daemon.member) else { return }
        cluster.traceCluster("no daemon has the AIS state any more")
        // The cluster can no longer know of these holders.
        for application in applications where !application.isConnected { checker.released(by: application.session) }
    }

    func poweredOff(_ node: Int) {
        for application in applications where application.node == node { close(application) }
    }

    /// Stops the applications, as a step of a clean shutdown.
    func shutDown(_ node: Int) {
        post(.shutdownRequested, to: node)
        poweredOff(node)
    }

    func leave(_ node: Int) {
        poweredOff(node)
        daemons[node]?.inbox.append(.leaveRequested)
        run(node)
    }

    func managerChanged(_ node: Int) {
        guard let daemon = daemons[node], daemon.core != nil,
            let state = cluster.nodes[node].manager?.core.fencingState,
            state != daemon.fencing
        else { return }
        daemon.fencing = state
        post(.fencingChanged(state), to: node)
    }

    /// Takes an event from the messaging layer, and returns whether it was for the AIS services.
    func deliver(_ event: MessagingEvent, to processID: UInt32, on node: Int) -> Bool {
        guard daemons[node]?.member.processID == processID else { return false }
        var event = event
        if cluster.options.selfTest == .alterWrite, !isBusy, !hasAlteredWrite,
            case .messageDelivered(var message) = event,
            message.sender.node != cluster.nodes[node].id,
            let name = message.payload.firstRange(of: Array("counter".utf8)),
            name.upperBound < message.payload.count
        {
            hasAlteredWrite = true
            message.payload[name.lowerBound] += 1
            event = .messageDelivered(message)
        }
        post(.messaging(event), to: node)
        return true
    }

    func deliveriesSafe(on node: Int) { post(.deliveriesSafe, to: node) }

    private func post(_ event: AISNode.Event, to node: Int) {
        guard let daemon = daemons[node] else { return }
        daemon.inbox.append(event)
        guard daemon.inbox.count == 1 else { return }
        // The thread is sometimes slow, so that it sees events later than the resource manager does.
        let delay = generator.duration(in: .zero...(generator.chance(0.02) ? .milliseconds(200) : .microseconds(500)))
        schedule(on: node, after: delay) { [unowned self] in run(node) }
    }

    private func schedule(on node: Int, after delay: Duration, _ step: @escaping () -> Void) {
        cluster.schedule(.daemonStep(node: node, incarnation: cluster.nodes[node].incarnation, step), after: delay)
    }

    private func run(_ node: Int) {
        guard let daemon = daemons[node] else { return }
        let time = cluster.nodes[node].localTime(now)
        let wallTime = WallTime(
            seconds: cluster.wallTime.seconds + daemon.clockError, nanoseconds: cluster.wallTime.nanoseconds)
        let inbox = daemon.inbox
        daemon.inbox = []
        for event in inbox {
            if case .messaging(.groupChanged(let change)) = event { daemon.group = change.members }
            guard let events = daemon.core == nil ? daemon.activation.receive(event) : [event] else { continue }
            if daemon.core == nil {
                var settings = AISNode.Settings(
                    member: daemon.member, incarnation: generator.next(),
                    services: [CheckpointService.self, LockService.self, QueueService.self])
                settings.storedReservation = reservations[node]
                // Some daemons stand for one that uses Corosync for messaging.
                settings.hasSafeDelivery = generator.chance(0.95)
                daemon.core = AISNode(settings)
                managerChanged(node)
            }
            for event in events { daemon.core?.receive(event, at: time, wallTime: wallTime) }
        }
        for effect in daemon.core?.flush(at: time, wallTime: wallTime) ?? [] { perform(effect, of: daemon, on: node) }
        guard let next = daemon.core?.nextWakeUp, daemon.wakeUp.map({ next < $0 }) ?? true else { return }
        daemon.wakeUp = next
        schedule(on: node, after: cluster.nodes[node].simulatedDuration(max(next - time, .zero))) { [unowned self] in
            guard daemon.wakeUp == next else { return }
            daemon.wakeUp = nil
            run(node)
        }
    }

    private func perform(_ effect: AISNode.Effect, of daemon: Daemon, on node: Int) {
        switch effect {
        case .multicast(let payload, let isSafe):
            cluster.request([.multicast(.ais, payload)], by: daemon.member, on: node, isSafe: isSafe)
        case .send(let frame, let session):
            guard let application = application(session) else { return }
            if frame.kind == .reply { application.receive(frame) }
            if frame.kind == .revocation { connectionLost(application) }
        case .disconnect(let session): application(session).map(connectionLost)
        case .awaitClose(let session): if application(session) == nil { post(.disconnected(session), to: node) }
        case .setReading: break  // The applications have one request at a time.
        case .storeReservation(let ceiling):
            schedule(on: node, after: generator.duration(in: .microseconds(200)...(.milliseconds(20)))) {
                [unowned self] in
                reservations[node] = max(reservations[node], ceiling)
                post(.reservationStored(ceiling), to: node)
            }
        case .log(_, let text): cluster.trace(node, text)
        case .exit(let reason): checker.report(.noEndByItself, at: now, reason)
        }
    }

    // MARK: - Applications

    private func application(_ session: SessionID) -> SimulatedApplication? {
        applications.first { $0.session == session }
    }

    func wait(upTo limit: Duration, _ step: @escaping () -> Void) {
        cluster.schedule(.application(step), after: generator.duration(in: .zero...limit))
    }

    private func connectLater(_ node: Int) {
        schedule(on: node, after: generator.duration(in: .zero...(.seconds(1)))) { [unowned self] in
            guard !cluster.nodes[node].isAskedToStop,
                applications.count(where: { $0.node == node && $0.isConnected }) < 2
            else { return }
            let application = SimulatedApplication(
                node: node, session: SessionID(node: cluster.nodes[node].id, number: generator.next()),
                handlesRevocation: generator.chance(0.5), world: self)
            applications.append(application)
            post(.connected(application.session), to: node)
            application.start()
            // Some applications crash, whatever they hold.
            if generator.chance(0.3) { wait(upTo: .seconds(8)) { [unowned self] in if isBusy { close(application) } } }
        }
    }

    func submit(_ frame: ClientFrame, from application: SimulatedApplication) {
        let isSend = frame.service == .queues && frame.operation == QueueOperation.send.rawValue
        let isPut = frame.service == .checkpoints && frame.operation == CheckpointOperation.put.rawValue
        if cluster.options.selfTest == .dropWrites, isSend || isPut, generator.chance(0.5) {
            return application.receive(ServerFrame(.reply, id: frame.id, code: AISError.successCode))
        }
        post(.requested(frame, by: application.session), to: application.node)
        if cluster.options.selfTest == .repeatMessages, isSend {
            var copy = frame
            copy.id = 0
            post(.requested(copy, by: application.session), to: application.node)
        }
    }

    func acknowledged(on node: Int) {
        guard let daemon = daemons[node], let index = daemon.core?.appliedCount else { return }
        checker.acknowledged(at: index, in: daemon.group.filter { member in daemons.contains { $0?.member == member } })
    }

    func granted(_ name: String, to application: SimulatedApplication, token: UInt64?) {
        cluster.trace(application.node, "AIS: an application gets \(name), token \(token ?? 0)")
        checker.granted(name, to: application.session, token: token, at: now)
    }

    /// The application keeps relying on its lock until it has noticed.
    private func connectionLost(_ application: SimulatedApplication) {
        guard application.isConnected else { return }
        application.disconnect()
        wait(upTo: application.handlesRevocation ? .milliseconds(50) : .seconds(3)) { [unowned self] in
            close(application)
        }
    }

    func close(_ application: SimulatedApplication) {
        guard self.application(application.session) != nil else { return }
        applications.removeAll { $0 === application }
        application.disconnect()
        checker.released(by: application.session)
        post(.disconnected(application.session), to: application.node)
        if daemons[application.node] != nil { connectLater(application.node) }
    }

    // MARK: - The end

    /// Lets the applications finish, has each do every task once more, and compares the replicas.
    func finish() {
        isBusy = false
        func settle() -> Bool {
            cluster.advance(by: .milliseconds(50), atMost: .seconds(30)) {
                applications.count == daemons.count * 2 && applications.allSatisfy { $0.isConnected && $0.isIdle }
                    && daemons.allSatisfy { $0?.core?.isAvailable == true }
            }
        }
        guard settle() else { return checker.report(.equalAISState, at: now, "the services did not recover") }
        for task in SimulatedApplication.Task.allCases {
            let successCount = checker.successCount
            applications[generator.below(applications.count)].perform(task)
            guard settle(), checker.successCount > successCount || task == .send else {
                return checker.report(
                    .equalAISState, at: now, "the task \"\(task)\" failed after all faults were repaired")
            }
        }
        checker.checkMessages(at: now)
        cluster.advance(to: now + .seconds(1))
        if Set(daemons.map { $0?.core?.snapshot }).count > 1 {
            checker.report(
                .equalAISState, at: now,
                "the states differ after \(daemons.map { $0?.core?.appliedCount ?? 0 }) entries")
        }
    }
}
