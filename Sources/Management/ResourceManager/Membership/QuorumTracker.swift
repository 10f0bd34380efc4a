import Basics
import XMLTree

/// Tracks whether this node may act as part of a quorate partition. Normally this is the quorum state that the
/// messaging layer reports. The exception is a newly started node that has not compared its CIB with a peer's yet (see
/// `InitialSyncGate`), which is treated as having no quorum.
struct QuorumTracker: Sendable {
    private(set) var view: QuorumView?
    private var ringView: QuorumView?
    private var initialSync = InitialSyncGate()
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

    /// Sets `have-quorum` and `no-quorum-panic` in the scheduler's input from the current quorum state. The values in
    /// the CIB may be outdated, because a change delayed by a network partition can overwrite them.
    func annotate(_ snapshot: inout XMLElement, options: ClusterOptions, followsCrash: Bool) {
        // The previous daemon would have kept quorum with these votes, and its resources with it.
        if followsCrash, view?.isOnlyWaitingForAll == true, !options.ignoresQuorum {
            snapshot.overrideQuorumPolicy(with: "freeze")
        }
        if hasLostAtWitness, options.ignoresQuorum { snapshot.overrideQuorumPolicy(with: "stop") }
        snapshot["have-quorum"] = isQuorate ? "1" : "0"
        // A node fences itself only if it has lost quorum, not if it has just started and never had it.
        if hasHadQuorum, view?.isQuorate == false { snapshot["no-quorum-panic"] = "1" }
    }
}

extension XMLElement {
    /// Replaces `no-quorum-policy` in the scheduler's copy of the CIB.
    mutating func overrideQuorumPolicy(with value: String) {
        let policy = XMLElement("nvpair", ["id": "lockstep-quorum-policy", "name": "no-quorum-policy", "value": value])
        withChild("configuration") { configuration in
            configuration.withChild("crm_config") { options in
                for set in options.children.indices {
                    options.children[set].children.removeAll { $0["name"] == "no-quorum-policy" }
                }
                options.children.append(
                    XMLElement("cluster_property_set", ["id": "lockstep-overrides"], children: [policy]))
            }
        }
    }
}
