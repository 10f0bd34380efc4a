import AISServices
import Basics

/// The result of applying the log up to some position.
struct ReplicatedState: Sendable {
    private(set) var position = LogPosition()
    private(set) var configuration = Configuration()
    /// The sessions that have sent a request and have not ended.
    private(set) var sessions: Set<SessionID> = []
    private(set) var services: ServiceSet

    init(services: [any ReplicatedService.Type]) { self.services = ServiceSet(services.map { $0.init() }) }

    /// Applies the next entry, and returns the frames that result for the clients of `localNode`.
    mutating func apply(_ entry: LogEntry, localNode: NodeID) -> ServiceContext {
        position = position.advanced(by: entry)
        configuration = entry.configuration ?? configuration
        var context = ServiceContext(
            localNode: localNode, now: position.time, wallTime: entry.wallTime, token: position.token,
            mayGrant: configuration.mayGrant)
        // A new configuration comes first, so that an expiring timeout hands nothing to a node that has just left.
        if entry.configuration != nil { reconfigure(in: &context) }
        services.expire(in: &context)
        switch entry.content {
        case .request(let session, let frame):
            sessions.insert(session)
            services.answer(frame, from: session, in: &context)
        case .sessionsEnded(let ended): end(sessions.intersection(ended), in: &context)
        case .leave(let node):
            configuration.members.removeAll { $0.node == node }
            end(sessions.filter { $0.node == node }, in: &context)
        case .tick, .configuration: break
        }
        return context
    }

    private mutating func reconfigure(in context: inout ServiceContext) {
        let members = Set(configuration.members.map(\.node))
        let absent = Set(sessions.map(\.node)).subtracting(members).union(configuration.unreachable)
        services.clusterChanged(unreachable: absent, in: &context)
        let down = absent.subtracting(configuration.unreachable)
        end(sessions.filter { down.contains($0.node) }, in: &context)
    }

    private mutating func end(_ ended: Set<SessionID>, in context: inout ServiceContext) {
        sessions.subtract(ended)
        services.end(ended, in: &context)
    }

    // MARK: - Snapshots

    /// The whole state, encoded for a node that joins. Equal states have equal snapshots.
    var snapshot: [UInt8] {
        ByteWriter.bytes { writer in
            position.write(to: &writer)
            configuration.write(to: &writer)
            writer.writeList(sessions.sorted()) { $1.write(to: &$0) }
            for case let service as any ReplicatedService in services.all { service.write(to: &writer) }
        }
    }

    /// Replaces the state with a snapshot from a node that has the same services.
    mutating func restore(_ snapshot: [UInt8]) throws(DecodingFailure) {
        var reader = ByteReader(snapshot[...])
        var restored = self
        restored.position = try LogPosition(from: &reader)
        restored.configuration = try Configuration(from: &reader)
        restored.sessions = Set(try reader.readList(SessionID.init))
        var decoded: [any Service] = []
        for case let service as any ReplicatedService in services.all {
            decoded.append(try type(of: service).init(from: &reader))
        }
        try reader.expectEnd()
        restored.services = ServiceSet(decoded)
        self = restored
    }
}
