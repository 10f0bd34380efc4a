internal import Basics

/// Records the messages that CPG clients send and receive, and checks two guarantees:
///
/// - Agreed order: all clients receive messages in the same order.
/// - Virtual synchrony: clients that go through the same membership changes receive the same messages between them.
///
/// It is independent of the code under test: it sees only what clients see, and nothing of the ring protocol.
struct OrderChecker {
    /// Identifies one membership change of a CPG group, so that the same change can be recognized on different clients.
    private struct ViewKey: Hashable {
        var group: GroupName
        var ring: RingID
        var members: [GroupMember]
        var joined: [GroupMember]
        var left: [GroupMember]

        init(_ configuration: GroupConfiguration) {
            group = configuration.group
            ring = configuration.ring
            members = configuration.members
            joined = configuration.joined.map(\.member)
            left = configuration.left.map(\.member)
        }
    }

    /// Identifies the period between two membership changes, as one client saw it. Clients with equal `Step` values
    /// must have received the same messages in that period.
    ///
    /// The value includes how the period ended, because the guarantee covers only clients that move to the next ring
    /// together. A client that was cut off may have received messages that no other client did.
    private struct Step: Hashable {
        var view: ViewKey
        /// The ring in which the messages were delivered. One group membership (`view`) can span several rings.
        var ring: RingID?
        /// The group membership that ended the interval, or `nil` if it ended with a ring change or the end of the run.
        var nextView: ViewKey?
        /// The ring that the client moved to next, or `nil` if it stayed in this ring until the end of the run.
        var nextRing: RingID?
        /// The members that did not move to the next ring.
        var gone: [GroupMember] = []
    }

    private struct Client {
        var view: ViewKey?
        var ring: RingID?
        var sinceStep: [UInt64] = []
        /// The messages that this client has received but that have not been compared with other clients' yet, grouped
        /// by period. While `isMoving` is set, they were received in the previous ring; otherwise in `ring`.
        var undecided: [(step: Step, messages: [UInt64])] = []
        /// Whether the client has been notified of a new ring and has received no message since. Any group membership
        /// changes in this phase are the departures caused by the ring change.
        var isMoving = false
        var gone: [GroupMember] = []
        var lastFromSender: [GroupMember: UInt64] = [:]
        var awaited: [UInt64] = []

        mutating func endStep(nextView: ViewKey?) {
            guard let view else { return }
            undecided.append((Step(view: view, ring: ring, nextView: nextView), sinceStep))
            sinceStep.removeAll(keepingCapacity: true)
        }
    }

    private struct Sent {
        var sender: GroupMember
        var group: GroupName
    }

    private var clients: [GroupMember: Client] = [:]
    private var sent: [UInt64: Sent] = [:]
    /// For each run of a daemon (from start to exit), the IDs of the messages that it delivered, in order.
    private var incarnations: [[UInt64]] = []
    private var incarnationOfNode: [NodeID: Int] = [:]
    private var steps: [Step: (by: GroupMember, messages: [UInt64])] = [:]
    private(set) var violations: [Violation] = []
    private(set) var deliveredCount = 0

    mutating func nodeStarted(_ node: NodeID) {
        incarnations.append([])
        incarnationOfNode[node] = incarnations.count - 1
    }

    mutating func messageSent(_ id: UInt64, by sender: GroupMember, to group: GroupName) {
        sent[id] = Sent(sender: sender, group: group)
        clients[sender, default: Client()].awaited.append(id)
    }

    /// Records that the client disconnected or asked to leave, so it need not receive its outstanding messages.
    mutating func clientLeft(_ member: GroupMember) { clients[member]?.awaited = [] }

    mutating func delivered(_ id: UInt64?, _ message: GroupMessage, to member: GroupMember, at time: Instant) {
        deliveredCount += 1
        guard let id, let original = sent[id], original.sender == message.sender, original.group == message.group else {
            violations.append(
                .init(.integrity, at: time, "\(member) received a corrupted or forged message from \(message.sender)"))
            return
        }
        var client = clients[member] ?? Client()
        checkMove(of: &client, member, at: time)
        if client.view?.members.contains(message.sender) != true {
            violations.append(
                .init(.integrity, at: time, "\(member) received message \(id) from non-member \(message.sender)"))
        }
        if let last = client.lastFromSender[message.sender], last >= id {
            violations.append(
                .init(
                    .integrity, at: time,
                    "\(member) received message \(id) from \(message.sender) after message \(last)"))
        }
        client.lastFromSender[message.sender] = id
        client.sinceStep.append(id)
        if message.sender == member, let place = client.awaited.firstIndex(of: id) {
            if place > 0 {
                violations.append(
                    .init(
                        .selfDelivery, at: time,
                        "\(member) received its own message \(id), but not the earlier \(summary(Array(client.awaited[..<place])))"
                    ))
            }
            client.awaited.removeFirst(place + 1)
        }
        clients[member] = client
        if let incarnation = incarnationOfNode[member.node], incarnations[incarnation].last != id {
            incarnations[incarnation].append(id)
        }
    }

    /// Records that the client was notified of a new ring. This precedes the resulting changes to its group.
    mutating func ringChanged(_ ring: RingID, for member: GroupMember, at time: Instant) {
        var client = clients[member] ?? Client()
        guard client.ring != ring else { return }
        checkMove(of: &client, member, at: time)
        client.endStep(nextView: nil)
        client.ring = ring
        client.isMoving = true
        clients[member] = client
    }

    mutating func changed(_ configuration: GroupConfiguration, for member: GroupMember, at time: Instant) {
        let key = ViewKey(configuration)
        var client = clients[member] ?? Client()
        if client.isMoving {
            client.gone += configuration.left.filter { $0.reason == .nodeDown }.map(\.member)
        } else {
            client.endStep(nextView: key)
        }
        client.view = key
        clients[member] = client
    }

    /// Returns the members of a client's last configuration, for comparison once the cluster is stable.
    func members(seenBy member: GroupMember) -> [GroupMember]? { clients[member]?.view?.members }

    /// Once the client has arrived in its new ring, compares its deliveries in the previous ring with those of other
    /// clients.
    private mutating func checkMove(of client: inout Client, _ member: GroupMember, at time: Instant) {
        guard client.isMoving else { return }
        check(&client, nextRing: client.ring, by: member, at: time)
        client.isMoving = false
        client.gone = []
    }

    private mutating func check(_ client: inout Client, nextRing: RingID?, by member: GroupMember, at time: Instant) {
        for (undecided, messages) in client.undecided {
            var step = undecided
            step.nextRing = nextRing
            step.gone = client.gone
            guard let other = steps[step] else {
                steps[step] = (member, messages)
                continue
            }
            guard other.messages != messages else { continue }
            violations.append(
                .init(
                    .virtualSynchrony, at: time,
                    "between the same configurations, \(other.by) received \(summary(other.messages)) but "
                        + "\(member) received \(summary(messages))"))
        }
        client.undecided = []
    }

    private func summary(_ messages: [UInt64]) -> String {
        messages.count > 12 ? "\(messages.prefix(12))… (\(messages.count))" : "\(messages)"
    }

    /// Runs the final checks at the end of a simulation, when no more messages are in transit.
    ///
    /// - Parameter present: the clients that are still connected. They must all have received the same messages since
    ///   their last membership change.
    mutating func finish(at time: Instant, present: [GroupMember]) {
        for member in present {
            guard var client = clients[member], client.view != nil else { continue }
            checkMove(of: &client, member, at: time)
            client.endStep(nextView: nil)
            check(&client, nextRing: nil, by: member, at: time)
        }
        for (member, client) in clients.sorted(by: { $0.key < $1.key }) where !client.awaited.isEmpty {
            violations.append(
                .init(.selfDelivery, at: time, "\(member) never received its own messages \(summary(client.awaited))"))
        }
        if let cycle = findCycle() {
            violations.append(
                .init(.agreedOrder, at: time, "there is no common order of the messages \(summary(cycle))"))
        }
    }

    /// Checks whether one total order of messages agrees with the delivery order on every node, using a topological
    /// sort (Kahn's algorithm). Returns the messages that could not be sorted, or `nil` if there is such an order.
    private func findCycle() -> [UInt64]? {
        var successors: [UInt64: [UInt64]] = [:]
        var predecessorCount: [UInt64: Int] = [:]
        for incarnation in incarnations {
            for (first, second) in zip(incarnation, incarnation.dropFirst()) {
                successors[first, default: []].append(second)
                predecessorCount[second, default: 0] += 1
                predecessorCount[first, default: 0] += 0
            }
        }
        var ready = predecessorCount.filter { $0.value == 0 }.map(\.key)
        while let message = ready.popLast() {
            predecessorCount[message] = nil
            for successor in successors[message] ?? [] {
                guard let count = predecessorCount[successor] else { continue }
                predecessorCount[successor] = count - 1
                if count == 1 { ready.append(successor) }
            }
        }
        return predecessorCount.isEmpty ? nil : predecessorCount.keys.sorted()
    }
}
