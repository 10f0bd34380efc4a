import Basics
import CIB

/// Tracks whether this node may act as part of a quorate partition. Normally this is the quorum state that the
/// messaging layer reports. The exception is a newly started node that has not compared its CIB with a peer's yet (see
/// `InitialSync`), which is treated as having no quorum.
struct QuorumTracker: Sendable {
    private(set) var view: QuorumView?
    private var ringView: QuorumView?
    private var initialSync = InitialSync()
    /// Whether the process group's changes for the current ring, which follow its quorum state, have all arrived.
    private(set) var isGroupCurrent = false
    private var hints = WitnessHints()
    /// Whether this node has had quorum at any time since it started.
    private(set) var hasHadQuorum = false

    var isQuorate: Bool { view?.isQuorate ?? false }

    /// How many votes this partition can lose and still have quorum. It is `nil` without quorum, and with a witness,
    /// where a node that shuts down hands over.
    var spareVotes: Int? { view.flatMap { $0.isQuorate && $0.witness == nil ? max($0.votes - $0.quorum, 0) : nil } }

    /// Whether the witness has not chosen this node. No cluster option lets it start resources or fence its peer then.
    var hasLostAtWitness: Bool { view?.witness == .lost }

    /// Why the controller must neither start resources nor fence, if so.
    var restraint: String? { hasLostAtWitness ? "the witness has not chosen this node" : nil }

    /// Whether this node is alone and must leave its resources as they are until the witness has answered.
    var awaitsWitness: Bool { view?.witness == .undecided }

    /// Whether the witness, if there is one, knows that this node may have the only current CIB. Until it does, the
    /// peer could later start alone without the changes that this node makes.
    var mayChangeCIBAlone: Bool { view?.witness?.hasWon ?? true }

    mutating func ringChanged(_ view: QuorumView) {
        if view.ring != ringView?.ring { isGroupCurrent = false }
        ringView = view
        if view.witness == nil { hints = WitnessHints() }
        if view.witness?.hasWon == true { initialSync.endWait() }
    }

    /// Call this for every group message. A ring's messages come after its group changes, of which there may be none.
    mutating func messageDelivered() { isGroupCurrent = true }

    /// Returns what the messaging layer does not know yet; see `WitnessHints.update`.
    mutating func witnessHints(stored: [NodeID], isIdle: Bool, in cluster: ClusterView) -> [WitnessHint] {
        view.map { hints.update($0, stored: stored, isIdle: isIdle, in: cluster) } ?? []
    }

    /// Ends the startup wait, during which this node is treated as having no quorum because its CIB may be outdated.
    /// Call this when the members have compared their CIBs, or when all absent nodes are known to be down.
    mutating func endInitialWait() { initialSync.endWait() }

    /// Recomputes this node's effective quorum state (`view`) from the ring's quorum and the members of the CPG group.
    mutating func update(in cluster: ClusterView) -> [ComponentEffect] {
        initialSync.observe(ringView, cluster.groupMembers)
        guard var current = ringView else { return [] }
        var effects: [ComponentEffect] = []
        if initialSync.mustWait(in: current, with: cluster.groupMembers) {
            current.isQuorate = false
            current.isWaitingForAll = true
            if view?.isQuorate != false || view?.ring != current.ring { effects = [Self.warnOfWait(cluster.settings)] }
        }
        view = current
        if current.isQuorate { hasHadQuorum = true }
        return effects
    }

    private static func warnOfWait(_ settings: ManagerSettings) -> ComponentEffect {
        let missing = settings.nodes.filter { $0.id != settings.node }.map(\.name)
        let names = missing.joined(separator: " and ")
        return .log(
            .warning,
            "\(names) left before the CIBs were compared and may have a newer CIB. Until that comparison, this "
                + "node will not start resources (wait_for_all). If you are sure that the absent nodes are powered "
                + "off, run: " + missing.map { "crm node clearstate \($0)" }.joined(separator: "; "))
    }

    /// Returns the effects of gaining or losing quorum: a cluster event and a log message. On the DC, they also update
    /// `have-quorum` and request a new transition.
    static func announce(_ view: QuorumView, in cluster: ClusterView) -> [ComponentEffect] {
        var effects: [ComponentEffect] = [
            .publish(.quorumChanged(isQuorate: view.isQuorate)),
            .log(view.isQuorate ? .info : .warning, "quorum was \(view.isQuorate ? "acquired" : "lost")"),
        ]
        guard cluster.isSettledDC, cluster.isControllerActive else { return effects }
        effects += DCOwnedFields.corrections(in: cluster)
        if view.isQuorate, !view.members.allSatisfy(cluster.isMember) {
            // The node that brought quorum is not a member yet, so a transition computed now would fence it. The next
            // transition replaces this timer.
            return effects + [.emit(.arm(.recheck, after: .seconds(1)))]
        }
        return effects + [.abortTransition("quorum changed")]
    }

    /// Adds the present quorum state, and what limits this partition beyond it.
    func addFacts(to facts: inout ControllerFacts, followsCrash: Bool) {
        facts.quorum = isQuorate ? .present : hasHadQuorum ? .lost : .awaited
        if followsCrash, view?.isOnlyWaitingForAll == true { facts.restraints.insert(.waitsAfterCrash) }
        if hasLostAtWitness { facts.restraints.insert(.lostAtWitness) }
    }
}
