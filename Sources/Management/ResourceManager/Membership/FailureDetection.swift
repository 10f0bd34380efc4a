internal import APIMessages
import Basics
internal import CIB
internal import CIBReading
import Fencing
import NetworkConditions

/// Connects the messaging layer's failure detection to the fencer, and keeps its results: why nodes left, the
/// longest pauses that nodes have survived, their problems with the witness, and the link matrix.
struct FailureDetection: Sendable {
    /// A fence device's evidence that a node is down, in words. The node that obtained it tells the other members.
    struct Proof: Sendable, Equatable {
        var node: NodeID
        var text: String
    }

    /// How long a pause is remembered.
    private static let pauseRetention: Duration = .seconds(24 * 3600)
    /// A shorter pause within this time of a longer one is not recorded, which limits the list and the messages.
    private static let pauseResolution: Duration = .seconds(3600)

    private var tokenTimeout: Duration?
    /// Why each node left the ring, until its loss has been published.
    private var causes: [NodeID: String] = [:]
    /// The evidence that this node has obtained since the membership last settled.
    private var proofs: [Proof] = []
    /// The recent pauses, oldest first. A pause is dropped once its node has had a longer one of the same kind.
    private var pauses: [(pause: NodePause, at: Instant)] = []
    private var ownWitnessProblem: String?
    /// The ring in which this node has announced `ownWitnessProblem`.
    private var announcedRing: RingID?
    /// Why each node cannot rely on the witness, as it last reported.
    private var witnessProblems: [NodeID: String] = [:]
    private(set) var network = NetworkDiagnosis()
    /// What the messaging layer has last been told.
    private var resourceCount = 0

    /// Handles a report from the messaging layer.
    mutating func handle(_ event: FailureDetectionEvent, in cluster: ClusterView) -> [ComponentEffect] {
        switch event {
        case .watching(let successor, let timeout):
            tokenTimeout = timeout
            return [.fencer(.successorChanged(successor.map { cluster.name(of: $0) }))]
        case .suspicionChanged(let suspicion): return [.fencer(.suspicionChanged(suspicion))]
        case .paused(let pause):
            let isNews = record(pause, at: cluster.now)
            let isOutage = pause.kind == .silence && tokenTimeout.map { pause.duration > $0 } == true
            return (isNews ? [.send(.paused(pause))] : []) + (isOutage ? [.networkReturned] : [])
        case .witnessProblem(let problem):
            ownWitnessProblem = problem
            announcedRing = nil
            return []
        case .linksMeasured(let matrix):
            network.update(matrix, on: cluster.settings.node, now: cluster.now, name: cluster.name(of:))
            return []
        case .departed(let node, let cause):
            causes[node] = cause
            proofs.removeAll { $0.node == node && $0.text != cause }
            return []
        }
    }

    /// Passes evidence from the fencer to the messaging layer.
    mutating func proved(_ suspicion: Suspicion, by evidence: FailureEvidence) -> [ComponentEffect] {
        proofs.removeAll { $0.node == suspicion.node }
        proofs.append(Proof(node: suspicion.node, text: evidence.description))
        return [.emit(.messaging(.reportFailure(suspicion, evidence)))]
    }

    /// Tells the messaging layer if the cost of removing a node has changed.
    mutating func updateResourceCount(in cluster: ClusterView) -> [ComponentEffect] {
        let active = cluster.document.activeResources(on: cluster.settings.node).filter { !$0.isFenceDevice }
        // All nodes may run a clone, but the promoted role would have to move.
        let current = active.count + active.count(where: \.mayBePromoted)
        guard current != resourceCount else { return [] }
        resourceCount = current
        return [.emit(.messaging(.resourceCount(current)))]
    }

    // MARK: - Why nodes left

    /// Adds the evidence that the messaging layer has accepted.
    func addState(to hello: inout Hello) {
        hello.proofs = proofs.filter { causes[$0.node] == $0.text }
        hello.witnessProblem = ownWitnessProblem
    }

    mutating func merge(_ hello: Hello, from sender: NodeID) {
        witnessProblems[sender] = hello.witnessProblem
        for proof in hello.proofs where causes[proof.node] != nil { causes[proof.node] = proof.text }
    }

    /// Returns why nodes have left the ring since the last call. Call it when the membership has settled.
    mutating func takeCauses() -> [NodeID: String] {
        defer { (causes, proofs) = ([:], []) }
        return causes
    }

    // MARK: - The witness

    /// Tells the members this node's problem, or that it has none, once in every ring and after every change.
    mutating func announceWitnessProblem(in ring: RingID, _ cluster: ClusterView) -> [ComponentEffect] {
        guard announcedRing != ring, cluster.isSettled else { return [] }
        announcedRing = ring
        return [.send(.witnessProblem(ownWitnessProblem))]
    }

    mutating func setWitnessProblem(_ problem: String?, of node: NodeID) { witnessProblems[node] = problem }

    /// Returns why members cannot rely on the witness, by node name.
    func witnessProblems(in cluster: ClusterView) -> [String: String] {
        var problems: [String: String] = [:]
        for member in cluster.members { problems[cluster.name(of: member.node)] = witnessProblems[member.node] }
        problems[cluster.settings.nodeName] = ownWitnessProblem
        return problems
    }

    // MARK: - Pauses

    /// Records a pause. Returns `false` if the node has just had a longer one of the same kind.
    @discardableResult mutating func record(_ pause: NodePause, at now: Instant) -> Bool {
        func isComparable(_ other: NodePause) -> Bool { other.node == pause.node && other.kind == pause.kind }
        pauses.removeAll { now - $0.at > Self.pauseRetention }
        pauses.removeAll { isComparable($0.pause) && $0.pause.duration < pause.duration }
        if pauses.contains(where: { isComparable($0.pause) && now - $0.at < Self.pauseResolution }) { return false }
        pauses.append((pause, now))
        return true
    }

    func addState(to status: inout NodeStatus, in cluster: ClusterView) {
        status.tokenTimeout = tokenTimeout
        status.network = network.condition(at: cluster.now)
        for (pause, time) in pauses where cluster.now - time <= Self.pauseRetention {
            let node = cluster.name(of: pause.node)
            if status.pauses.contains(where: { $0.node == node && $0.kind == pause.kind }) { continue }
            status.pauses.append(.init(node: node, kind: pause.kind, duration: pause.duration, age: cluster.now - time))
        }
    }
}
