import AISNode
import AISServices
import Basics

/// AIS nodes with the lock service, connected by an ideal messaging layer. The simulator covers random faults.
struct TestCluster {
    private(set) var nodes: [AISNode]
    /// All effects other than multicasts, in order.
    var effects: [AISNode.Effect] = []
    var isFencingEnabled = true
    var isDiskWorking = true
    var wallTime = WallTime(seconds: 1)
    /// Whether safe multicasts are reported as such. Those that are delivered because their ring ends are not.
    var reportsSafety = true
    /// The nodes whose AIS thread receives events, but does nothing.
    var stalled: Set<Int> = []
    private(set) var multicastCount = 0
    private var partitions: [[Int]] = []
    private var ring: UInt64 = 0
    private var now = Instant.origin
    private var lastNumber: UInt64 = 0

    init(nodeCount: Int, adjust: (_ node: Int, inout AISNode.Settings) -> Void = { _, _ in }) {
        nodes = (0..<nodeCount).map { node in
            var settings = AISNode.Settings(
                member: Self.member(node), incarnation: UInt64(node + 1) << 32, services: [LockService.self])
            settings.hasSafeDelivery = true
            adjust(node, &settings)
            return AISNode(settings)
        }
        let list = nodes.indices.map { NodeList.Node(id: Self.member($0).node, name: "n\($0 + 1)") }
        for node in nodes.indices { post(.nodesConfigured(clusterName: "test", list), to: node) }
    }

    private static func member(_ node: Int) -> GroupMember { GroupMember(node: NodeID(UInt32(node + 1)), processID: 1) }

    /// Forms new rings. Each is quorate if it has at least half of the nodes, as with `two_node`.
    mutating func split(_ partitions: [[Int]], down: [Int] = [], rounds: Int = .max) {
        self.partitions = partitions
        ring += 4
        for partition in partitions {
            let members = partition.map(Self.member)
            let view = QuorumView(
                isQuorate: partition.count * 2 >= nodes.count,
                ring: RingID(representative: members[0].node, sequence: ring),
                members: members.map(\.node), votes: partition.count, expectedVotes: nodes.count, quorum: 1)
            let group = GroupConfiguration(group: .ais, ring: view.ring, members: members, joined: [], left: [])
            var fencing = FencingState(
                ring: view.ring, isQuorate: view.isQuorate, isFencingEnabled: isFencingEnabled,
                members: Set(view.members),
                down: Set(down.map { Self.member($0).node }))
            fencing.recorded = Set(nodes.indices.map { Self.member($0).node })
            for node in partition {
                post(.messaging(.quorumChanged(view)), to: node)
                post(.messaging(.groupChanged(group)), to: node)
                post(.fencingChanged(fencing), to: node)
            }
        }
        settle(rounds: rounds)
    }

    /// Forms a new ring of all nodes, which leaves the process group unchanged.
    mutating func renewRing() {
        ring += 4
        let members = nodes.indices.map { Self.member($0).node }
        let view = QuorumView(
            isQuorate: true, ring: RingID(representative: members[0], sequence: ring), members: members,
            votes: nodes.count, expectedVotes: nodes.count, quorum: 1)
        for node in nodes.indices { post(.messaging(.quorumChanged(view)), to: node) }
        settle()
    }

    mutating func post(_ event: AISNode.Event, to node: Int) {
        nodes[node].receive(event, at: now, wallTime: wallTime)
    }

    /// Runs the nodes until they have nothing more to do, or until each has been flushed `rounds` times.
    mutating func settle(after delay: Duration = .zero, rounds: Int = .max) {
        now = now + delay
        var isActive = true
        for _ in 0..<rounds {
            guard isActive else { return }
            isActive = false
            for partition in partitions {
                for node in partition where !stalled.contains(node) {
                    for effect in nodes[node].flush(at: now, wallTime: wallTime) {
                        isActive = true
                        perform(effect, on: node, in: partition)
                    }
                }
            }
        }
    }

    private mutating func perform(_ effect: AISNode.Effect, on node: Int, in partition: [Int]) {
        guard case .multicast(let payload, let isSafe) = effect else {
            if case .storeReservation(let ceiling) = effect, isDiskWorking {
                post(.reservationStored(ceiling), to: node)
            }
            return effects.append(effect)
        }
        let message = GroupMessage(group: .ais, sender: Self.member(node), payload: payload)
        multicastCount += 1
        for receiver in partition {
            post(.messaging(.messageDelivered(message)), to: receiver)
            if isSafe, reportsSafety { post(.deliveriesSafe, to: receiver) }
        }
    }

    /// Connects a client that requests the lock `name` with request ID 2.
    mutating func lock(_ name: String, on node: Int, handlesRevocation: Bool = false) -> SessionID {
        lastNumber += 1
        let session = SessionID(node: Self.member(node).node, number: lastNumber)
        let hello = ByteWriter.bytes {
            $0.write(SessionOperation.clientProtocolVersion)
            $0.write(handlesRevocation)
        }
        post(.connected(session), to: node)
        post(
            .requested(
                ClientFrame(id: 1, service: .session, operation: SessionOperation.hello.rawValue, body: hello),
                by: session), to: node)
        post(.requested(Self.acquire(name, id: 2), by: session), to: node)
        settle()
        return session
    }

    static func acquire(_ name: String, id: UInt64) -> ClientFrame {
        let body = ByteWriter.bytes(NamedLockRequest(name: AISName(name), lockID: id).write)
        return ClientFrame(id: id, service: .locks, operation: LockOperation.acquire.rawValue, body: body)
    }

    mutating func close(_ session: SessionID) {
        post(.disconnected(session), to: Int(session.node.rawValue) - 1)
        settle()
    }

    func frames(to session: SessionID) -> [ServerFrame] {
        effects.compactMap { if case .send(let frame, session) = $0 { frame } else { nil } }
    }

    /// The reply to the session's lock request, if it has arrived.
    func reply(to session: SessionID) -> ServerFrame? { frames(to: session).first { $0.id == 2 } }

    func holds(_ session: SessionID) -> Bool { reply(to: session).map { $0.error == nil } ?? false }

    /// The explanation that came with `AISError.tryAgain`.
    func refusal(of session: SessionID) -> String? {
        guard let reply = reply(to: session), reply.error == .tryAgain else { return nil }
        var reader = ByteReader(reply.body[...])
        return (try? reader.readText()) ?? ""
    }
}
