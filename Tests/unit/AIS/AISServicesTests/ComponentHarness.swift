import AISServices
import Basics
import Testing

/// Plays the resource agents and the components of one node.
final class ComponentHarness {
    static let agent = SessionID(node: NodeID(1), number: 0)

    var service = ComponentService()
    private(set) var now = Instant(nanoseconds: 0)
    /// The replies so far, by request ID.
    private(set) var replies: [UInt64: ServerFrame] = [:]
    /// The callbacks that have not been answered.
    private(set) var pending: [(invocation: UInt64, text: String)] = []
    /// The session that received each callback.
    private var recipients: [UInt64: SessionID] = [:]
    private var lastID: UInt64 = 0
    private var sessions: [String: SessionID] = [:]

    /// Sends a request, and returns its ID.
    @discardableResult
    func send(_ operation: UInt16, from session: SessionID = agent, _ body: (inout ByteWriter) -> Void) -> UInt64 {
        lastID += 1
        let request = ServiceRequest(
            caller: ClientKey(session, lastID), operation: operation, body: ByteWriter.bytes(body))
        run { $0.answer(request, in: &$1) }
        return lastID
    }

    /// Sends a request from a component about itself.
    @discardableResult
    func call(_ operation: ComponentOperation, _ name: String, _ body: (inout ByteWriter) -> Void = { _ in })
        -> ServerFrame?
    {
        let id = send(operation.rawValue, from: sessions[name] ?? Self.agent) { writer in
            AISName(name).write(to: &writer)
            body(&writer)
        }
        return replies[id]
    }

    /// Starts or restarts a component. The first letter of its name is its service unit.
    func start(_ name: String, registers: Bool = true, _ configure: (inout ComponentDefinition) -> Void = { _ in }) {
        var definition = ComponentDefinition(name: AISName(name), unit: AISName(String(name.prefix(1))))
        definition.healthChecks = [.init(key: AISName("key"), period: .seconds(1), maximumDuration: .seconds(2))]
        configure(&definition)
        call(.forget, name)
        send(ComponentOperation.instantiate.rawValue, definition.write)
        sessions[name] = SessionID(node: NodeID(1), number: lastID, processID: 7)
        if registers { call(.register, name) }
    }

    /// Assigns a workload that has one CSI for each of the components, and returns the ID of the request.
    @discardableResult
    func assign(_ resource: String, _ state: HAState?, to components: [String]) -> UInt64 {
        let csis = components.map { Workload.CSI(name: AISName(resource + "." + $0), component: AISName($0)) }
        let workload = Workload(resource: resource, unit: AISName(String(components[0].prefix(1))), rank: 1, csis: csis)
        return send(ComponentOperation.assign.rawValue) { writer in
            workload.write(to: &writer)
            writer.write(state?.rawValue ?? 0)
        }
    }

    /// Answers callbacks until there are no more, and returns their descriptions.
    @discardableResult
    func respond(succeeded: Bool = true) -> [String] {
        var seen: [String] = []
        while !pending.isEmpty, seen.count < 1000 {
            let callback = pending.removeFirst()
            seen.append(callback.text)
            send(ComponentOperation.respond.rawValue, from: recipients[callback.invocation] ?? Self.agent) { writer in
                writer.write(callback.invocation)
                writer.write(succeeded)
            }
        }
        return seen
    }

    func crash(_ name: String) { run { $0.sessionsEnded([sessions[name] ?? Self.agent], in: &$1) } }

    func advance(_ time: Duration) {
        now = now + time
        run { $0.expire(in: &$1) }
    }

    func status(_ name: String) throws -> ComponentStatus {
        let reply = call(.wait, name) { writer in
            writer.write(ComponentPhase.registered.rawValue)
            writer.write(Duration.zero)
        }
        var reader = ByteReader(try #require(reply).body[...])
        return try ComponentStatus(from: &reader)
    }

    func mustFailOver(_ resource: String) throws -> Bool {
        var reader = ByteReader(
            try #require(replies[send(ComponentOperation.getWorkload.rawValue) { $0.write(resource) }]).body[1...])
        return try !reader.readText().isEmpty
    }

    private func run(_ action: (inout ComponentService, inout ServiceContext) -> Void) {
        var context = ServiceContext(localNode: nil, now: now)
        action(&service, &context)
        for output in context.outputs {
            let frame = output.frame
            guard frame.kind == .callback else {
                #expect(replies.updateValue(frame, forKey: frame.id) == nil, "a request was answered twice")
                continue
            }
            #expect(throws: Never.self) { try record(frame, to: output.session) }
        }
    }

    private func record(_ callback: ServerFrame, to session: SessionID) throws {
        var reader = ByteReader(callback.body[...])
        let (invocation, component) = (try reader.read(UInt64.self), try reader.readText())
        recipients[invocation] = session
        switch ComponentCallback(rawValue: callback.code) {
        case .setCSI: pending.append((invocation, "\(try reader.readText()) \(try reader.readCase() as HAState)"))
        case .removeCSI: pending.append((invocation, "\(try reader.readText()) removed"))
        case let other: pending.append((invocation, "\(component) \(try #require(other))"))
        }
    }
}
