internal import ClusterTypes

/// What a node believes while a new ring is being formed: who takes part, who failed, and who is known to believe the same.
///
/// - Source: Amir et al. 1995, section 5.2, figure "join"; a join message of a leaving node is Corosync's addition.
struct Gathering: Sendable, Equatable {
    enum JoinOutcome: Sendable, Equatable {
        /// The sender believes what this node believes.
        case agrees
        /// The sender knows less than this node, or counts as failed.
        case nothingNew
        /// This node learned something, and must say so.
        case changed
    }

    private(set) var processors: NodeSet
    private(set) var failed = NodeSet()
    /// Why they count as failed, in the order in which it was learned.
    private(set) var departures: [Departure] = []
    private var agreeing = NodeSet()
    /// Those whose joins arrived while this ring was being formed.
    private(set) var heard = NodeSet()
    /// When something of a node arrived last while this ring was being formed.
    private var heardAt: [NodeID: Instant] = [:]
    /// Whom each node called failed last.
    private var accusations: [NodeID: NodeSet] = [:]
    /// Who has been out of the installed ring since it was formed, such as a member whose daemon has ended and begun again.
    private var returned = NodeSet()
    /// Set when this node cannot receive what the others send: it will go on alone.
    private(set) var isOnlyForItself = false

    init(processors: NodeSet) { self.processors = processors }

    /// The members of the new ring, as far as this node knows.
    var candidates: NodeSet { processors.subtracting(failed) }

    /// Every candidate is known to have the same lists.
    var isAgreed: Bool { candidates.isSubset(of: agreeing) }

    mutating func restartAgreement(of node: NodeID) {
        agreeing = NodeSet([node])
    }

    mutating func add(_ node: NodeID) { processors.insert(node) }

    mutating func fail(_ nodes: NodeSet, _ cause: DepartureCause) {
        learn(nodes.intersection(processors), cause)
    }

    private mutating func learn(_ nodes: NodeSet, _ cause: DepartureCause) {
        let news = nodes.subtracting(failed)
        failed = failed.union(news)
        departures += news.nodes.map { Departure($0, cause) }
    }

    /// This node gives itself up: the others go on without it.
    mutating func failSelf(_ node: NodeID) {
        isOnlyForItself = true
        failed.insert(node)
    }

    mutating func heard(_ node: NodeID, at now: Instant) { heardAt[node] = now }

    /// The node's machine has said that no daemon runs there: whatever speaks in its name from now on comes from elsewhere.
    mutating func missDaemon(of node: NodeID) { returned.insert(node) }

    /// Merges what a join message says.
    ///
    /// - Parameters:
    ///   - members: the installed ring; its nodes are believed about others' failures. Who comes from another ring is believed only about
    ///     those who come from elsewhere too.
    ///   - silentSince: who has not been heard since then says nothing; `nil` while this node has not listened for long enough.
    mutating func apply(
        _ join: JoinMessage, node: NodeID, members: NodeSet, silentSince: Instant?
    ) -> JoinOutcome {
        heard.insert(join.sender)
        accusations[join.sender] = join.failed
        // Who is still of the ring names all its members.
        if !members.isSubset(of: join.processors) { returned.insert(join.sender) }
        if matches(join) {
            if !join.isLeave { agreeing.insert(join.sender) }
            return .agrees
        }
        if knows(join) { return .nothingNew }
        if failed.contains(join.sender) { return .nothingNew }
        let before = (processors, failed)
        processors = processors.union(join.processors)
        if join.failed.contains(node) {
            learn(NodeSet([join.sender]), .rejectsThisNode)
        } else {
            for each in join.failed.nodes where !failed.contains(each) && !failed.contains(join.sender) {
                judge(each, accusedBy: join.sender, members: members, silentSince: silentSince)
            }
        }
        // Two nodes that cannot believe each other must not answer each other for ever: the consensus timeout decides.
        return before == (processors, failed) ? .nothingNew : .changed
    }

    /// Whether to believe that a node failed.
    ///
    /// Nobody is believed before this node has listened for itself: a member that hears badly would take its followers out of the ring with it.
    /// One that is heard has not failed, unless most do without it. If it calls its accuser failed in turn, the two don't hear each other, and no
    /// ring can have both: out stays who comes from elsewhere, or else the one that more nodes do without. All who hear both decide alike then;
    /// were the first word believed, each side would find followers, who call the other side failed, and so on: of many nodes all would soon
    /// have somebody against them.
    private mutating func judge(
        _ accused: NodeID, accusedBy accuser: NodeID, members: NodeSet, silentSince: Instant?
    ) {
        if accused == accuser { return learn(NodeSet([accused]), .leftItself) }
        guard let silentSince else { return }
        if !isHeard(accused, since: silentSince) {
            guard members.contains(accuser) || !members.contains(accused) else { return }
            learn(NodeSet([accused]), .reported(by: accuser))
        } else if accuserCount(of: accused) * 2 > processors.count {
            learn(NodeSet([accused]), .reported(by: accuser))
        } else if accusations[accused]?.contains(accuser) == true {
            func rank(_ node: NodeID) -> (Int, Int, NodeID) {
                (members.contains(node) && !returned.contains(node) ? 0 : 1, accuserCount(of: node), node)
            }
            let isWorse = rank(accuser) < rank(accused)
            learn(NodeSet([isWorse ? accused : accuser]), .reported(by: isWorse ? accuser : accused))
        }
    }

    private func accuserCount(of node: NodeID) -> Int { accusations.values.count { $0.contains(node) } }

    private func isHeard(_ node: NodeID, since moment: Instant) -> Bool { heardAt[node].map { moment <= $0 } ?? false }

    /// Of the candidates who did not agree in time the ones that say nothing; where all say something, all of them. So every consensus
    /// timeout without agreement leaves fewer candidates, and the forming of a ring comes to an end.
    func unreliable(silentSince: Instant) -> NodeSet {
        let disagreeing = candidates.subtracting(agreeing)
        let quiet = disagreeing.filter { !isHeard($0, since: silentSince) }
        return quiet.isEmpty ? disagreeing : quiet
    }

    /// Counts the sender as agreeing when its message says exactly what this node now believes.
    mutating func noteAgreement(of join: JoinMessage) {
        if !join.isLeave, matches(join) { agreeing.insert(join.sender) }
    }

    /// The message says nothing that this node does not believe already.
    func knows(_ join: JoinMessage) -> Bool {
        join.processors.isSubset(of: processors) && join.failed.isSubset(of: failed)
    }

    private func matches(_ join: JoinMessage) -> Bool { join.processors == processors && join.failed == failed }
}
