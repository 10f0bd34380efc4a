internal import Basics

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

    /// When this node first entered the gather phase after its last ring. Failed attempts to commit do not change it.
    var startedAt: Instant?
    /// When the first join message that reports a failed node arrived.
    var firstReportAt: Instant?
    private(set) var processors: NodeSet
    private(set) var failed = NodeSet()
    /// The nodes that are considered failed, each with the reason, in the order in which this node learned of the
    /// failures.
    private(set) var departures: [Departure] = []
    private var agreeing = NodeSet()
    /// The nodes that have sent a join message while this ring was forming.
    private(set) var joinSenders = NodeSet()
    /// When the last packet from each node arrived while this ring was forming.
    private var lastPacketAt: [NodeID: Instant] = [:]
    /// When the first packet from each node arrived while this ring was forming.
    private(set) var firstPacketAt: [NodeID: Instant] = [:]
    /// The nodes that answered only after this ring had been forming for a while, with how long each was silent.
    private(set) var silences: [NodePause] = []
    /// The nodes that each sender reported as failed in its last join message.
    private var accusations: [NodeID: NodeSet] = [:]
    /// The nodes that are known to have left the current ring since it formed, for example because their daemon
    /// restarted. When two nodes report each other as failed, such a node is treated as a non-member.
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

    /// Records a packet from a node.
    ///
    /// - Parameter silence: How long the node was silent if this is its first packet; `nil` if it has answered promptly.
    mutating func recordPacket(_ node: NodeID, at now: Instant, silence: Duration? = nil) {
        guard lastPacketAt.updateValue(now, forKey: node) == nil else { return }
        firstPacketAt[node] = now
        if let silence { silences.append(NodePause(node, .silence, silence)) }
    }

    /// Merges the known and failed nodes that a join message lists into this node's own lists.
    ///
    /// - Parameters:
    ///   - node: The ID of this node.
    ///   - members: The members of the current ring. A member may report any node as failed, but a non-member may
    ///     report only other non-members.
    ///   - silentSince: A node counts as silent if no packet from it has arrived since this time. It is `nil` if the
    ///     gather phase began too recently to tell.
    ///   - avoided: The nodes that the link matrix says should not be in a ring with this node.
    mutating func apply(
        _ join: JoinMessage, node: NodeID, members: NodeSet, silentSince: Instant?, avoided: NodeSet = NodeSet()
    ) -> JoinOutcome {
        joinSenders.insert(join.sender)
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
                evaluateReport(
                    each, accusedBy: join.sender, members: members, silentSince: silentSince, avoided: avoided)
            }
        }
        // Two nodes that reject each other's reports must not keep replying forever; the consensus timeout decides.
        return before == (processors, failed) ? .nothingNew : .changed
    }

    /// Decides whether to accept the claim, in a join message from `accuser`, that the node `accused` has failed.
    ///
    /// - Early in the gather phase (`silentSince` is `nil`), the claim is ignored, because this node cannot verify it
    ///   yet. Otherwise a member that cannot receive packets would get healthy nodes excluded.
    /// - If `accused` is silent here too, the claim is accepted, unless a non-member makes it about a member.
    /// - If packets from `accused` still arrive here, the claim is accepted if a majority of the nodes makes it.
    /// - If the two nodes accuse each other, they cannot communicate, so one of them is excluded. This is the one that
    ///   is `avoided`, or else the one that is not a member of the current ring, or else the one with more accusers.
    ///
    /// The last rule makes every node that can reach both choose the same one. If the first claim to arrive won
    /// instead, the nodes would split into two camps that accuse each other, and in a large cluster every node would
    /// soon be accused.
    private mutating func evaluateReport(
        _ accused: NodeID, accusedBy accuser: NodeID, members: NodeSet, silentSince: Instant?, avoided: NodeSet
    ) {
        if accused == accuser { return learn(NodeSet([accused]), .leftCleanly) }
        guard let silentSince else { return }
        if !hasPacket(accused, since: silentSince) {
            guard members.contains(accuser) || !members.contains(accused) else { return }
            learn(NodeSet([accused]), .reported(by: accuser))
        } else if accuserCount(of: accused) * 2 > processors.count {
            learn(NodeSet([accused]), .reported(by: accuser))
        } else if accusations[accused]?.contains(accuser) == true {
            func rank(_ node: NodeID) -> (Int, Int, Int, NodeID) {
                let isMember = members.contains(node) && !returned.contains(node)
                return (avoided.contains(node) ? 1 : 0, isMember ? 0 : 1, accuserCount(of: node), node)
            }
            let isWorse = rank(accuser) < rank(accused)
            learn(NodeSet([isWorse ? accused : accuser]), .reported(by: isWorse ? accuser : accused))
        }
    }

    private func accuserCount(of node: NodeID) -> Int { accusations.values.count { $0.contains(node) } }

    private func hasPacket(_ node: NodeID, since moment: Instant) -> Bool {
        lastPacketAt[node].map { moment <= $0 } ?? false
    }

    /// Returns the proposed members to mark as failed after a consensus timeout.
    ///
    /// Only nodes that have not agreed on the membership are returned. If some of them have sent no packet since
    /// `silentSince`, only those are returned. Each timeout thus removes at least one node, so the gather phase always
    /// ends.
    func unreliable(silentSince: Instant) -> NodeSet {
        let disagreeing = candidates.subtracting(agreeing)
        let quiet = disagreeing.filter { !hasPacket($0, since: silentSince) }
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
