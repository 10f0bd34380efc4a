internal import ClusterTypes

/// A node's view of the membership while a new ring is forming: the known nodes, the failed nodes, and the nodes that
/// agree with both lists.
///
/// - Source: Amir et al. 1995, section 5.2, join algorithm. The leave message is Corosync's addition.
struct Gathering: Sendable, Equatable {
    enum JoinOutcome: Sendable, Equatable {
        /// The join message lists the same known and failed nodes as this node does.
        case agrees
        /// The join message changed nothing, for example because this node already knew its content or considers the
        /// sender failed.
        case nothingNew
        /// The join message changed this node's known or failed nodes, so this node must send a new join message.
        case changed
    }

    private(set) var processors: NodeSet
    private(set) var failed = NodeSet()
    /// The reason for each failed node, in the order in which the failures became known.
    private(set) var departures: [Departure] = []
    private var agreeing = NodeSet()
    /// The nodes that have sent a join message while this ring was forming.
    private(set) var heard = NodeSet()
    /// When the last packet from each node arrived while this ring was forming.
    private var heardAt: [NodeID: Instant] = [:]
    /// The nodes that each sender reported as failed in its last join message.
    private var accusations: [NodeID: NodeSet] = [:]
    /// The nodes that have left the installed ring at some point since it formed, such as a member whose daemon
    /// restarted.
    private var returned = NodeSet()
    /// Whether this node cannot receive the other nodes' messages and will therefore form a ring by itself.
    private(set) var hasFailedToReceive = false

    init(processors: NodeSet) { self.processors = processors }

    /// The proposed members of the new ring: the known nodes that have not failed.
    var candidates: NodeSet { processors.subtracting(failed) }

    /// Whether consensus has been reached: every proposed member has sent the same lists of known and failed nodes as
    /// this node.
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

    /// Marks this node as failed, so that the other nodes continue without it.
    mutating func failSelf(_ node: NodeID) {
        hasFailedToReceive = true
        failed.insert(node)
    }

    mutating func heard(_ node: NodeID, at now: Instant) { heardAt[node] = now }

    /// Records that a packet to a node was refused because its daemon was not running. Any later packet from that node
    /// comes from a new daemon.
    mutating func recordDaemonMissing(of node: NodeID) { returned.insert(node) }

    /// Merges the lists of a join message into this node's lists.
    ///
    /// - Parameters:
    ///   - members: The members of the installed ring. Their failure reports are trusted for all nodes; the reports of
    ///     an outsider are trusted only for other outsiders.
    ///   - silentSince: A node with no packet since this time counts as silent; `nil` until this node has listened for
    ///     long enough.
    mutating func apply(
        _ join: JoinMessage, node: NodeID, members: NodeSet, silentSince: Instant?
    ) -> JoinOutcome {
        heard.insert(join.sender)
        accusations[join.sender] = join.failed
        // A node that still belongs to the installed ring lists all of its members.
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
                evaluateReport(each, accusedBy: join.sender, members: members, silentSince: silentSince)
            }
        }
        // Two nodes that reject each other's reports must not keep replying forever; the consensus timeout decides.
        return before == (processors, failed) ? .nothingNew : .changed
    }

    /// Decides whether to accept a report that a node has failed.
    ///
    /// No report is accepted before this node has listened for itself; otherwise a member with a faulty receive path
    /// would take other nodes out of the ring with it. A node whose packets still arrive has not failed, unless a
    /// majority reports it. If two nodes report each other, they cannot communicate and no ring can contain both. The
    /// outsider is then excluded, or else the node with more reports against it. Every node that can reach both makes
    /// the same choice. If the first report won instead, each side would gain followers that report the other side, and
    /// in a large cluster every node would soon be reported as failed.
    private mutating func evaluateReport(
        _ accused: NodeID, accusedBy accuser: NodeID, members: NodeSet, silentSince: Instant?
    ) {
        if accused == accuser { return learn(NodeSet([accused]), .leftCleanly) }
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

    /// Returns the candidates to exclude after a consensus timeout: the silent ones among those that did not agree, or
    /// all that did not agree if none is silent. Each timeout thus removes a candidate, so gathering terminates.
    func unreliable(silentSince: Instant) -> NodeSet {
        let disagreeing = candidates.subtracting(agreeing)
        let quiet = disagreeing.filter { !isHeard($0, since: silentSince) }
        return quiet.isEmpty ? disagreeing : quiet
    }

    /// Counts the sender of a join message as agreeing if it lists the same known and failed nodes as this node.
    mutating func noteAgreement(of join: JoinMessage) {
        if !join.isLeave, matches(join) { agreeing.insert(join.sender) }
    }

    /// Returns whether a join message contains nothing that is new to this node.
    func knows(_ join: JoinMessage) -> Bool {
        join.processors.isSubset(of: processors) && join.failed.isSubset(of: failed)
    }

    private func matches(_ join: JoinMessage) -> Bool { join.processors == processors && join.failed == failed }
}
