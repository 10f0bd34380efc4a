import Basics
import Testing

@testable import Replication

/// A text message. From version 2 on it is followed by a marker byte. The text "poison" cannot be decoded.
struct Note: ReplicatedMessage, Equatable {
    var text: String
    var lifetime = MessageLifetime.untilDelivered

    init(_ text: String, _ lifetime: MessageLifetime = .untilDelivered) {
        (self.text, self.lifetime) = (text, lifetime)
    }

    func write(to writer: inout ByteWriter, version: ProtocolVersion) {
        writer.write(text)
        writer.write(lifetime == .untilDelivered)
        if version >= 2 { writer.write(UInt8(2)) }
    }

    init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
        text = try reader.readText()
        lifetime = try reader.readFlag() ? .untilDelivered : .view
        if version >= 2 { _ = try reader.read(UInt8.self) }
        if text == "poison" { throw reader.failure("poison") }
    }
}

/// Group channels on an ideal process group. Nodes are identified by number.
struct TestGroup {
    struct Node {
        var channel: GroupChannel<Note>
        var delivered: [String] = []
        var failures: [SendFailure] = []
        var excluded: [Exclusion] = []
        var isArmed = false
        var isHung = false
        var members: [UInt32] { channel.view?.members.map(\.node.rawValue) ?? [] }
    }

    static let payloadLimit = ReplicationSettings.smallestPayloadLimit

    var nodes: [UInt32: Node] = [:]
    var queue: [(sender: UInt32, payload: [UInt8])] = []
    var now = Instant.origin + .seconds(60)
    private var ring: UInt64 = 0

    subscript(_ node: UInt32) -> Node {
        guard let found = nodes[node] else { preconditionFailure("node \(node) has not joined") }
        return found
    }

    static func member(_ node: UInt32) -> GroupMember { GroupMember(node: NodeID(node), processID: 1) }

    /// A group of nodes that speak version 1 and have been serving for a while.
    init(serving count: UInt32 = 0, versions: ClosedRange<ProtocolVersion> = 1...1) {
        for node in 0..<count {
            join(node + 1, versions: versions)
            nodes[node + 1]?.channel.beginServing(at: .origin)
        }
        settle()
    }

    mutating func join(_ node: UInt32, versions: ClosedRange<ProtocolVersion> = 1...1) {
        var settings = ReplicationSettings(versions: versions)
        settings.payloadLimit = Self.payloadLimit
        settings.messageLimit = 10_000
        settings.release = String(repeating: "9.", count: 40)
        nodes[node] = Node(channel: GroupChannel(member: Self.member(node), settings: settings))
        changeGroup()
    }

    mutating func remove(_ node: UInt32) {
        nodes[node] = nil
        queue.removeAll { $0.sender == node }
        changeGroup()
    }

    mutating func changeGroup() {
        ring += 4
        let configuration = GroupConfiguration(
            group: .resourceManager, ring: RingID(representative: NodeID(1), sequence: ring),
            members: nodes.keys.sorted().map(Self.member), joined: [], left: [])
        everywhere { [now] in $0.channel.groupChanged(configuration, at: now) }
    }

    mutating func send(_ note: Note, from node: UInt32) { perform(nodes[node]?.channel.send(note) ?? [], at: node) }

    mutating func sendHeartbeat(from node: UInt32) { perform(nodes[node]?.channel.heartbeatDue() ?? [], at: node) }

    mutating func deliverNext() {
        guard !queue.isEmpty else { return }
        let (sender, payload) = queue.removeFirst()
        everywhere { [now] in $0.channel.receive(payload, from: Self.member(sender), at: now) }
    }

    mutating func settle() { while !queue.isEmpty { deliverNext() } }

    /// Lets heartbeat intervals pass, during which the group delivers messages or does not.
    mutating func wait(intervals: Int, delivering: Bool = true) {
        for _ in 0..<intervals {
            everywhere { node in
                guard node.isArmed else { return [] }
                node.isArmed = false
                return node.channel.heartbeatDue()
            }
            if delivering { settle() }
        }
    }

    private mutating func everywhere(_ body: (inout Node) -> [GroupChannel<Note>.Effect]) {
        for number in nodes.keys.sorted() where !self[number].isHung {
            var node = self[number]
            let effects = body(&node)
            nodes[number] = node
            perform(effects, at: number)
        }
    }

    private mutating func perform(_ effects: [GroupChannel<Note>.Effect], at node: UInt32) {
        for effect in effects {
            switch effect {
            case .multicast(let payload):
                #expect(payload.count <= Self.payloadLimit)
                queue.append((node, payload))
            case .armHeartbeat: nodes[node]?.isArmed = true
            case .delivered(let note, _): nodes[node]?.delivered.append(note.text)
            case .undelivered(_, let failure): nodes[node]?.failures.append(failure)
            case .excluded(let exclusion): nodes[node]?.excluded.append(exclusion)
            case .viewChanged, .unreadable: break
            }
        }
    }
}
