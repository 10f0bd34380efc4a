import Basics
import Replication
import Testing
import XMLTree

@testable import CIB

/// CIB replicas on an ideal process group with agreed order and virtual synchrony. Disk writes take time, and completed
/// writes survive a crash.
struct ReplicaHarness {
    struct Node {
        var replica: CIBReplica
        var channel: GroupChannel<ReplicaMessage>
        var isUp = true
        var processID: UInt32 = 1
        var disk: CIBDocument?
        var lineage = CIBLineage.none
        var writing: [(CIBStoreID, CIBDocument?, CIBLineage)] = []
        var diskIsFull = false
    }

    private(set) var nodes: [NodeID: Node] = [:]
    /// Multicasts that are not delivered yet, in their agreed order, by partition.
    private var underway: [(sender: GroupMember, payload: [UInt8])] = []
    private var ringSequence: UInt64 = 0
    /// One of two is quorate, as `two_node` has it.
    var isPair = false
    /// The node whose disk ends no write.
    var hangingDisk: NodeID?
    private(set) var outcomes: [CIBRequestID: CIBOutcome] = [:]
    private(set) var reports: [CIBReport] = []
    private(set) var adoptions = 0

    init(_ count: UInt32, disk: CIBDocument? = nil) {
        for id in 1...count {
            let member = GroupMember(node: NodeID(id), processID: 1)
            let replica = CIBReplica(member: member, document: disk ?? CIBDocument(), storedVersion: disk?.version)
            nodes[NodeID(id)] = Node(replica: replica, channel: Self.channel(of: member), disk: disk)
        }
    }

    private static func channel(of member: GroupMember) -> GroupChannel<ReplicaMessage> {
        GroupChannel(member: member, settings: ReplicationSettings(versions: 1...1))
    }

    var up: [NodeID] { nodes.filter(\.value.isUp).map(\.key).sorted() }
    var underwayCount: Int { underway.count }
    func document(_ id: UInt32) -> CIBDocument? { nodes[NodeID(id)]?.replica.document }

    private func member(_ id: NodeID) -> GroupMember { GroupMember(node: id, processID: nodes[id]?.processID ?? 0) }

    /// Installs the ring and the group of all nodes that are up; more than half of the nodes are quorate.
    mutating func installGroup() {
        ringSequence += 4
        let members = up.map(member)
        guard let first = up.first else { return }
        let ring = RingID(representative: first, sequence: ringSequence)
        let quorum = isPair ? 1 : nodes.count / 2 + 1
        let view = QuorumView(
            isQuorate: up.count >= quorum, ring: ring, members: up, votes: up.count, expectedVotes: nodes.count,
            quorum: quorum)
        for id in up { give(.quorumChanged(view), to: id) }
        let configuration = GroupConfiguration(
            group: .resourceManager, ring: ring, members: members, joined: [], left: [])
        for id in up { changeGroup(configuration, othersAreDown: false, at: id) }
    }

    /// A node stops cleanly: it leaves the group while the ring stays, and then the ring without another change of the group.
    mutating func stop(_ id: NodeID) {
        let ring = RingID(representative: up[0], sequence: ringSequence)
        let leaving = member(id)
        crash(id, losing: false)
        let configuration = GroupConfiguration(
            group: .resourceManager, ring: ring, members: up.map(member), joined: [],
            left: [GroupMembershipChange(leaving, .left)])
        for other in up { changeGroup(configuration, othersAreDown: isPair, at: other) }
        settle()
        ringSequence += 4
        let view = QuorumView(
            isQuorate: true, ring: RingID(representative: up[0], sequence: ringSequence), members: up, votes: up.count,
            expectedVotes: nodes.count, quorum: isPair ? 1 : nodes.count / 2 + 1)
        for other in up { give(.quorumChanged(view), to: other) }
    }

    /// The node loses everything but its disk. With `losing`, messages that it sent but no node received are lost too.
    mutating func crash(_ id: NodeID, losing: Bool) {
        let member = member(id)
        nodes[id]?.isUp = false
        nodes[id]?.writing = []
        if losing { underway.removeAll { $0.sender == member } }
    }

    mutating func restart(_ id: NodeID, diskIsLost: Bool = false) {
        guard var node = nodes[id], !node.isUp else { return }
        if diskIsLost {
            node.disk = nil
            node.lineage = .none
        }
        node.processID += 1
        node.isUp = true
        node.replica = CIBReplica(
            // What a disk says of the status is of former times.
            member: GroupMember(node: id, processID: node.processID),
            document: node.disk?.withoutStatus ?? CIBDocument(), storedVersion: node.disk?.version,
            lineage: node.lineage)
        node.channel = Self.channel(of: GroupMember(node: id, processID: node.processID))
        nodes[id] = node
    }

    mutating func fillDisk(_ id: UInt32, _ isFull: Bool) { nodes[NodeID(id)]?.diskIsFull = isFull }

    mutating func request(_ id: CIBRequestID, _ change: CIBChange, at node: NodeID) {
        give(.changeRequested(id, change), to: node)
    }

    mutating func deliverNext() {
        guard !underway.isEmpty else { return }
        let message = underway.removeFirst()
        for id in up { perform(nodes[id]?.channel.receive(message.payload, from: message.sender, at: .origin), at: id) }
    }

    mutating func finishWrite(_ id: NodeID) {
        guard let (store, document, lineage) = nodes[id]?.writing.first else { return }
        nodes[id]?.writing.removeFirst()
        if nodes[id]?.diskIsFull == true {
            give(.storeFailed(store, "No space left on device"), to: id)
        } else {
            if let document { nodes[id]?.disk = document }
            nodes[id]?.lineage = lineage
            give(.stored(store), to: id)
        }
    }

    /// Delivers and writes until nothing is left to do, but for what a disk that hangs has to do.
    mutating func settle() {
        while true {
            if !underway.isEmpty {
                deliverNext()
            } else if let busy = up.first(where: { $0 != hangingDisk && !(nodes[$0]?.writing.isEmpty ?? true) }) {
                finishWrite(busy)
            } else {
                return
            }
        }
    }

    private mutating func changeGroup(_ configuration: GroupConfiguration, othersAreDown: Bool, at id: NodeID) {
        perform(nodes[id]?.channel.groupChanged(configuration, at: .origin), othersAreDown: othersAreDown, at: id)
    }

    private mutating func perform(
        _ effects: [GroupChannel<ReplicaMessage>.Effect]?, othersAreDown: Bool = false, at id: NodeID
    ) {
        for effect in effects ?? [] {
            switch effect {
            case .multicast(let payload):
                #expect(payload.count < MessageLimits.payload)
                underway.append((member(id), payload))
            case .viewChanged(let view): give(.viewChanged(view, othersAreDown: othersAreDown), to: id)
            case .delivered(let message, let sender): give(.messageDelivered(from: sender, message), to: id)
            case .undelivered(let message, let failure): give(.undelivered(message, failure), to: id)
            case .unreadable, .excluded: Issue.record("\(effect)")
            case .armHeartbeat: break
            }
        }
    }

    mutating func give(_ event: CIBReplica.Event, to id: NodeID) {
        guard let effects = nodes[id]?.replica.receive(event) else { return }
        for effect in effects {
            switch effect {
            case .send(let message): perform(nodes[id]?.channel.send(message), at: id)
            case .resend(let messages): nodes[id]?.channel.resend(messages)
            case .reject(_, let failure): Issue.record(failure)
            case .store(let store, let document, let lineage):
                #expect(nodes[id]?.writing.isEmpty == true, "one write at a time")
                nodes[id]?.writing.append((store, document, lineage))
            case .acknowledge(let request, let outcome):
                #expect(outcomes[request] == nil, "one answer to a request")
                outcomes[request] = outcome
            case .adopted: adoptions += 1
            case .report(let report): reports.append(report)
            case .applied, .synchronized, .awaitingDisks: break
            }
        }
    }
}

func creation(_ id: String) -> CIBChange { CIBChange([.create(dummy(id))], origin: testOrigin) }

func statusUpdate(_ node: UInt32, _ value: String) -> CIBChange {
    CIBChange(
        [
            .modify(
                XMLElement("node_state", ["id": "\(node)", "crmd": value]), in: .section(.status), allowsCreation: true)
        ],
        origin: testOrigin)
}

extension CIBDocument {
    var resourceIDs: Set<String> { Set(section(.resources)?.children.compactMap(\.id) ?? []) }
}
