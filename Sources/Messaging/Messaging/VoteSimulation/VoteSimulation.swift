package import Basics
package import CorosyncConf

/// Simulates a cluster's quorum without a network. Nodes use the daemon's real quorum logic, partitions can be split
/// and joined at will, and the clock advances only on request.
///
/// Every change to a partition forms a new ring, whose members exchange their votes immediately. Queries therefore
/// never see an intermediate state.
///
/// - Source: corosync-vqsim(8) for the operations, and for increasing a partition's ring sequence number by 4 each
///   time.
package struct VoteSimulation: Sendable {
    /// The number of network partitions available. They are numbered from 0, and always exist, even if empty.
    package static let partitionCount = 16
    package static let nodeLimit = 1024

    /// A node's quorum state.
    package struct State: Sendable, Equatable {
        package var partition: Int
        package var node: NodeID
        package var isQuorate: Bool
        package var ring: RingID
        /// The nodes in the partition, in the order in which they joined it.
        package var members: [NodeID]
    }

    /// An event in the simulation.
    package enum Occurrence: Sendable, Equatable {
        /// A node's quorum state, reported after every new ring and whenever it changes.
        case decided(State)
        /// A node logged a message about votes.
        case reported(NodeID, String)
    }

    private struct Partition {
        var ring: RingID
        var members: [NodeID] = []
    }

    private struct Node {
        var quorum: VoteQuorum
        /// The node's most recent ring.
        var ring: RingID
        var lastManStandingAt: Instant?
        /// Whether the quorum device grants this node its votes; `nil` if no device is registered on the node.
        var deviceCastsVote: Bool?
    }

    private struct Multicast {
        var message: VoteQuorumMessage
        var sender: NodeID
    }

    private let settings: ClusterSettings
    private var partitions: [Partition]
    private var nodes: [NodeID: Node] = [:]
    /// Each node's highest expected votes so far, as it would store them on disk.
    private var trackedExpectedVotes: [NodeID: UInt32] = [:]
    private var now = Instant.origin
    private var multicasts: [Multicast] = []
    private var occurrences: [Occurrence] = []

    /// Starts all configured nodes in partition 0, one at a time in file order.
    package init(_ settings: ClusterSettings) {
        self.settings = settings
        partitions = (0..<UInt32(Self.partitionCount)).map { number in
            Partition(ring: RingID(representative: NodeID(1000 + number), sequence: 0))
        }
        for node in settings.nodes.sorted(by: { $0.line < $1.line }) { try? start(node.id, in: 0) }
    }

    /// The states of all running nodes, sorted by partition.
    package var states: [State] { partitions.indices.flatMap { states(in: $0) } }

    /// Returns and clears the events since the last call.
    package mutating func takeOccurrences() -> [Occurrence] {
        defer { occurrences = [] }
        return occurrences
    }

    /// Returns a node's full quorum status, or `nil` if it is not running.
    package func status(of node: NodeID) -> QuorumStatus? { nodes[node]?.quorum.status }

    private func states(in number: Int) -> [State] {
        partitions[number].members.compactMap { id in nodes[id].map { state(of: id, $0, in: number) } }
    }

    private func state(of id: NodeID, _ node: Node, in number: Int) -> State {
        let view = node.quorum.view
        return State(
            partition: number, node: id, isQuorate: view.isQuorate, ring: view.ring,
            members: partitions[number].members)
    }

    private func partition(of node: NodeID) -> Int? { partitions.firstIndex { $0.members.contains(node) } }
}

// Operations on nodes.
extension VoteSimulation {
    /// Starts a node alone and then adds it to a partition. A node that is not configured gets the votes of the first
    /// configured node.
    ///
    /// - Parameter partition: less than `partitionCount`.
    package mutating func start(_ id: NodeID, in partition: Int) throws(VoteSimulationFailure) {
        if let present = self.partition(of: id) { throw .alreadyUp(id, partition: present) }
        guard nodes.count < Self.nodeLimit else { throw .tooManyNodes }
        var rules = VoteQuorumSettings(settings, localNode: id, trackedExpectedVotes: trackedExpectedVotes[id] ?? 0)
        if settings.node(id) == nil, let first = settings.nodes.min(by: { $0.line < $1.line }) {
            rules.votes = UInt32(clamping: first.votes)
        }
        let alone = RingID(representative: id, sequence: 1)
        nodes[id] = Node(quorum: VoteQuorum(localNode: id, rules: rules, ring: alone), ring: alone)
        synchronize([id], ring: alone)
        partitions[partition].members.append(id)
        formRing(in: partition)
    }

    /// Stops a node abruptly, as in a power failure.
    ///
    /// - Returns: the partition that it was in.
    @discardableResult
    package mutating func stop(_ id: NodeID) throws(VoteSimulationFailure) -> Int {
        guard let number = partition(of: id) else { throw .notUp(id) }
        partitions[number].members.removeAll { $0 == id }
        nodes[id] = nil
        formRing(in: number)
        return number
    }

    /// Shuts a node down cleanly, notifying the other nodes first.
    package mutating func leave(_ id: NodeID) throws(VoteSimulationFailure) -> Int {
        guard let number = partition(of: id) else { throw .notUp(id) }
        perform(nodes[id]?.quorum.leave() ?? [], of: id)
        deliver(to: partitions[number].members)
        return try stop(id)
    }

    /// Moves a node to another partition. Call `formRings` afterwards.
    package mutating func move(_ id: NodeID, to partition: Int) throws(VoteSimulationFailure) {
        guard let present = self.partition(of: id) else { throw .unknown(id) }
        partitions[present].members.removeAll { $0 == id }
        partitions[partition].members.append(id)
    }

    /// Moves all nodes of `other` into `partition`. Call `formRings` afterwards.
    package mutating func join(_ partition: Int, with other: Int) {
        guard partition != other else { return }
        partitions[partition].members += partitions[other].members
        partitions[other].members = []
    }

    /// Forms a new ring in every partition.
    package mutating func formRings() { for number in partitions.indices { formRing(in: number) } }

    /// Advances the clock and fires any timers that are due.
    package mutating func advance(by duration: Duration) {
        let end = now + max(.zero, duration)
        while let (id, moment) = nextTimer, moment <= end {
            now = max(now, moment)
            nodes[id]?.lastManStandingAt = nil
            perform(nodes[id]?.quorum.lastManStandingTimerFired() ?? [], of: id)
            if let number = partition(of: id) { deliver(to: partitions[number].members) }
        }
        now = end
    }

    private var nextTimer: (NodeID, Instant)? {
        nodes.compactMap { id, node in node.lastManStandingAt.map { (id, $0) } }.min { ($0.1, $0.0) < ($1.1, $1.0) }
    }

    /// Applies an administrator's vote change on a node.
    package mutating func change(_ change: QuorumChange, on id: NodeID) throws(VoteSimulationFailure) {
        guard let node = nodes[id], let number = partition(of: id) else { throw .notUp(id) }
        if let refusal = node.quorum.refusal(of: change) { throw .refused(refusal) }
        perform(node.quorum.request(change), of: id)
        deliver(to: partitions[number].members)
    }

    /// Sets whether the quorum device grants a node its votes from now on. The simulated device never times out.
    package mutating func setDevice(castsVote: Bool, on id: NodeID) throws(VoteSimulationFailure) {
        guard let node = nodes[id], let number = partition(of: id) else { throw .notUp(id) }
        if node.deviceCastsVote == nil {
            let registration = QuorumDeviceRequest.register(name: Self.deviceName)
            if let refusal = node.quorum.refusal(of: registration) { throw .deviceRefused(id, refusal) }
            perform(nodes[id]?.quorum.deviceRequested(registration) ?? [], of: id)
        }
        nodes[id]?.deviceCastsVote = castsVote
        askDevice(of: id)
        deliver(to: partitions[number].members)
    }

    /// The device name that corosync-vqsim uses.
    private static let deviceName = "VQsim_qdevice"

    private mutating func askDevice(of id: NodeID) {
        guard let node = nodes[id], let castsVote = node.deviceCastsVote else { return }
        let word = QuorumDeviceRequest.poll(name: Self.deviceName, castsVote: castsVote, ring: node.quorum.ring)
        perform(nodes[id]?.quorum.deviceRequested(word) ?? [], of: id)
    }
}

// Rings.
extension VoteSimulation {
    private mutating func formRing(in number: Int) {
        let sequence = partitions[number].ring.sequence &+ 4
        let representative = partitions[number].members.first ?? partitions[number].ring.representative
        partitions[number].ring = RingID(representative: representative, sequence: sequence)
        synchronize(partitions[number].members, ring: partitions[number].ring)
        for state in states(in: number) { occurrences.append(.decided(state)) }
    }

    /// Exchanges votes among all members, and then lets each member decide quorum.
    private mutating func synchronize(_ members: [NodeID], ring: RingID) {
        let sorted = members.sorted()
        let previous = Dictionary(grouping: sorted) { nodes[$0]?.ring }
        for id in members {
            let together = previous[nodes[id]?.ring] ?? [id]
            perform(
                nodes[id]?.quorum.synchronizationBegan(ring: ring, members: sorted, together: together) ?? [], of: id)
        }
        for id in members { perform(nodes[id]?.quorum.sendState() ?? [], of: id) }
        for id in members { askDevice(of: id) }
        deliver(to: members)
        for id in members {
            perform(nodes[id]?.quorum.activate() ?? [], of: id)
            nodes[id]?.ring = ring
        }
        deliver(to: members)
    }

    /// Delivers all pending multicasts to all members, in the order in which they were sent.
    private mutating func deliver(to members: [NodeID]) {
        var next = 0
        while next < multicasts.count {
            let (message, sender) = (multicasts[next].message, multicasts[next].sender)
            next += 1
            for id in members { perform(nodes[id]?.quorum.delivered(message, sender: sender) ?? [], of: id) }
        }
        multicasts.removeAll(keepingCapacity: true)
    }

    private mutating func perform(_ effects: [VoteQuorum.Effect], of id: NodeID) {
        for effect in effects {
            switch effect {
            case .multicast(let message): multicasts.append(Multicast(message: message, sender: id))
            case .changed:
                guard let node = nodes[id], let number = partition(of: id) else { break }
                occurrences.append(.decided(state(of: id, node, in: number)))
            case .armLastManStanding(let delay): nodes[id]?.lastManStandingAt = now + delay
            case .cancelLastManStanding: nodes[id]?.lastManStandingAt = nil
            case .storeExpectedVotes(let votes): trackedExpectedVotes[id] = votes
            case .leavingAnnounced, .armDeviceTimeout, .cancelDeviceTimeout, .deviceAnswered: break
            case .report(let report): occurrences.append(.reported(id, report.text))
            }
        }
    }
}

/// The reason why an operation on a node failed.
package enum VoteSimulationFailure: Error, Sendable, Equatable {
    case alreadyUp(NodeID, partition: Int)
    case notUp(NodeID)
    /// The node to be moved does not exist.
    case unknown(NodeID)
    case tooManyNodes
    case refused(QuorumRefusal)
    case deviceRefused(NodeID, QuorumDeviceRefusal)
}

extension VoteSimulationFailure: CustomStringConvertible {
    /// The error message. Errors that corosync-vqsim also has use its wording.
    package var description: String {
        switch self {
        case .alreadyUp(let node, let partition): "ERR: nodeid \(node) already exists in partition \(partition)"
        case .notUp(let node): "ERR: nodeid \(node) is not up"
        case .unknown(let node): "ERR: node \(node) does not exist"
        case .tooManyNodes: "ERR: cannot simulate more than \(VoteSimulation.nodeLimit) nodes"
        case .refused(let refusal): "ERR: \(refusal)"
        case .deviceRefused(let node, .otherDevice(let name)):
            "ERR: nodeid \(node) already has a different quorum device, '\(name)'"
        case .deviceRefused(let node, _):
            "ERR: nodeid \(node) cannot use a quorum device with two_node, last_man_standing, auto_tie_breaker or allow_downscale"
        }
    }
}
