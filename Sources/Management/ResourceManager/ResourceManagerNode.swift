package import CIB
package import ClusterTypes
import Executor
import Fencing
import RemoteExecution
import Replication
import TransitionGraph
import XMLTree

/// The resource manager of one node: replicated document, controller, executor and fencing as one value.
///
/// Pure logic: no clock, no I/O, no randomness but the seed in its settings. The daemon and the simulator drive the same
/// value: they hand in events and perform the effects in the order given.
package struct ResourceManagerNode: Sendable {
    /// Where this node stands between start and end.
    enum Phase: Sendable, Equatable {
        case unstarted
        /// In the group or on the way there.
        case running
        /// Asked to stop; the cluster moves its resources away.
        case leaving
        /// Let go: only the confirmation that it left the group is missing.
        case departing
        /// The daemon must end; nothing is done any more.
        case ended
    }

    /// Whether a designated controller may act without configured nodes that are not there.
    enum StartWait: Sendable { case pending, armed, over }

    var settings: ManagerSettings
    var phase = Phase.unstarted
    /// While it is leaving: whether the document said so after the last change.
    var isMarkedForShutdown = false
    var replica: CIBReplica
    var roster: Roster
    var executor: OperationExecutor
    /// By name, the remote nodes that this member is, was or tries to be connected to.
    var remotes: [String: RemoteNode] = [:]
    var fencer: Fencer
    var controller: Controller
    var channel: GroupChannel<ClusterMessage>
    var inFlight = InFlightActions()
    var pacemaker = PacemakerPresence()
    var nodesKnownOff = NodesKnownOff()
    /// Who left the group since the members last knew each other, also when it is back by then.
    var parted: [NodeID] = []
    /// Which nodes must be put into standby, or out of it, when they are taken in.
    var startStates: [NodeID: Bool] = [:]
    var requests = OpenRequests()
    var alerts = Alerts()
    /// What programs were told of node attributes, or found when they began to want to know; `nil` while none does.
    var toldAttributes: AttributeValues?
    var heldAttributes = HeldAttributes()
    var attributeNotes = AttributeNotes()
    var registeredFencing = RegisteredFencing()
    var ownHistory = OwnHistory()
    /// Changes of those that came before the members knew each other, in the agreed order.
    var heldOrders: [(order: AttributeOrder, sender: GroupMember)] = []
    /// The configuration as it is read here.
    var configuration = RunningConfiguration(CIBDocument())
    var options = ClusterOptions()
    /// Whether rules have a say in what this node's own parts read of the configuration.
    var hasRules = false
    var dependencies = ResourceDependencies()
    var remarks = ConfigurationRemarks()
    var loads = MachineLoads()
    var clocks = MemberClocks()
    /// What counts for this node, and what the ring says: see `Acquaintance`.
    var quorum: QuorumView?
    var ringQuorum: QuorumView?
    var acquaintance = Acquaintance()
    /// When nodes were last heard that have another key.
    var unreadable: [NodeID: Instant] = [:]
    /// Whether this node has been in a partition with quorum since it started.
    var hasHadQuorum = false
    var startWait = StartWait.pending
    /// What changed in the membership since it was last published.
    var unsettled = UnsettledMembership()
    /// The same since this node, as designated controller, last wrote it into the document.
    var unwritten = UnsettledMembership()
    /// What the designated controller last said it does.
    var announcement: ActivityAnnouncement?
    /// How many `reconsider` came in the present group configuration: at one place of the agreed order all members, whatever
    /// they lived through before, have counted the same.
    var reconsiderCount: UInt64 = 0
    var lastFencingRequest: UInt64 = 0
    var clusterFileVote: ClusterFileVote?
    /// Who was taken in last, and when.
    var newcomer: (node: NodeID, since: Instant)?
    var lastClusterFileVote: UInt64 = 0
    var unsettledFencing = UnsettledFencing()
    /// The cluster has let this node go, which still has a device at work.
    var isLetGo = false
    var incarnation: UInt64 = 0
    /// The clocks of the event in hand.
    var now = Instant.origin
    var wallTime = WallTime(seconds: 0)
    /// What the event in hand has led to so far.
    private var pending: [Effect] = []

    package init(settings: ManagerSettings) {
        self.settings = settings
        replica = CIBReplica(member: settings.member, document: CIBDocument(), storedVersion: nil)
        channel = GroupChannel(member: settings.member, settings: settings.replication)
        roster = Roster(own: settings.member, incarnation: 0)
        executor = OperationExecutor(settings: settings.executor)
        controller = Controller(lastSchedule: settings.lastSchedule)
        fencer = Fencer(settings: settings.fencer, generator: SeededGenerator(seed: settings.seed))
    }

    /// Applies one event and appends what the driver must do, in order.
    ///
    /// - Parameter now: the monotonic clock. Must not decrease from call to call.
    /// - Parameter wallTime: the civil clock, for records that people read.
    package mutating func receive(
        _ event: Event, at now: Instant, wallTime: WallTime, into effects: inout [Effect]
    ) {
        if phase == .ended { return }
        self.now = now
        self.wallTime = wallTime
        handle(event)
        if requests.hasWatches { answerWatches() }
        effects.append(contentsOf: pending)
        pending.removeAll(keepingCapacity: true)
    }

    /// Seconds east of UTC: the zone in which rules name hours and days, and alerts tell the time.
    package var utcOffset: Int64 {
        get { settings.utcOffset }
        set { settings.utcOffset = newValue }
    }

    /// The present document of this node.
    package var document: CIBDocument { replica.document }

    /// The members of the current view, whether or not they have exchanged their state yet.
    var groupMembers: [GroupMember] { channel.view?.members ?? [] }

    mutating func emit(_ effect: Effect) {
        if phase != .ended { pending.append(effect) }
    }

    mutating func report(_ level: LogLevel, _ text: String) { emit(.report(level, text)) }

    mutating func publish(_ kind: ClusterEvent.Kind) { emit(.publish(ClusterEvent(time: wallTime, kind: kind))) }

    /// Ends this node: nothing follows.
    mutating func exit(_ reason: ExitReason) {
        emit(.exit(reason))
        phase = .ended
    }

    private mutating func handle(_ event: Event) {
        switch event {
        case .started(let document, let lineage, let incarnation): start(document, lineage, incarnation: incarnation)
        case .messaging(let event): handle(event)
        case .timerFired(let timer): handle(timer)
        case .documentStored(let id):
            emit(.cancel(.store))
            perform(replica.receive(.stored(id)))
        case .storeFailed(let id, let reason):
            emit(.arm(.store, after: CIBReplica.storeTimeout))
            perform(replica.receive(.storeFailed(id, reason)))
        case .agentFinished(.executor(let run), let outcome):
            perform(executor.receive(.agentFinished(run, outcome), at: now, wallTime: wallTime))
        case .agentFinished(.fencer(let run), let outcome):
            tellFencer(.agentFinished(run, outcome))
        case .agentFinished(.alert(let run), let outcome): alertEnded(run, outcome)
        case .scheduleComputed(let id, let outcome): control(.computed(id, outcome))
        case .remoteLineChanged(let change): tellConnection(to: change.line.node, .lineChanged(change))
        case .remoteProgramTold(let message, let name): tellConnection(to: name, .answered(message))
        case .secretsRead(let secrets):
            if channel.view != nil { for secret in secrets { send(.secret(secret, number: 0)) } }
        case .filesChanged(let order, let refusal):
            if channel.view != nil { send(.changedFiles(order, refusal: refusal)) }
        case .clientRequested(let id, let request, let client): serve(request, id: id, for: client)
        case .nodesConfigured(let nodes): take(nodes)
        case .watchdogConfigured(let limits): take(limits)
        case .loadMeasured(let average):
            let level = options.loadThreshold.map {
                LoadLevel(average: average, processors: settings.processors, threshold: $0)
            }
            guard channel.view != nil else { break }
            if let news = loads.measured(level ?? .negligible) { send(.load(news)) }
            // An idle node has no other occasion to notice that its clock was set.
            if clocks.read(wallTime, at: now) { send(.clock(wallTime)) }
        case .shutdownRequested: beginShutdown()
        }
    }

    private mutating func start(_ document: CIBDocument?, _ lineage: CIBLineage, incarnation: UInt64) {
        guard phase == .unstarted else { return }
        phase = .running
        self.incarnation = incarnation
        // A file that somebody put in place may tell of other times.
        replica = CIBReplica(
            member: settings.member, document: document?.withoutStatus ?? CIBDocument(),
            storedVersion: document?.version,
            lineage: lineage)
        // The messaging may have been quicker.
        if let quorum { perform(replica.receive(.quorumChanged(quorum))) }
        roster = Roster(own: settings.member, incarnation: incarnation)
        refreshConfiguration()
        emit(.messaging(.join(.resourceManager)))
    }

    private mutating func handle(_ timer: Timer) {
        switch timer {
        case .startWait:
            startWait = .over
            report(.info, "not all configured nodes are there; acting without them")
            act()
        case .recheck, .retry, .pause, .transitionDelay: control(.timerFired(timer))
        case .action(let key): giveUp(actionWith: key)
        case .attribute(let name):
            heldAttributes.elapsed(name)
            recordAttributes()
        case .heartbeat: perform(channel.heartbeatDue())
        case .pacemakerGrace: changePacemakerPresence { $0.graceEnded() }
        case .store: perform(replica.receive(.storeTimedOut))
        case .departure: exit(.shutDown)
        case .shutdownEscalation:
            report(
                .error, "the clean shutdown did not end in \(options.shutdownEscalation); leaving with resources active"
            )
            exit(.failed("clean shutdown took longer than shutdown-escalation"))
        case .executor(let timer, let remote): tellExecutor(of: remote, .timerFired(timer))
        case .remote(let name, let timer): tellConnection(to: name, .timerFired(timer))
        case .fencer(let timer): tellFencer(.timerFired(timer))
        }
    }
}
