import AISServices
import Basics

/// Takes the requests of this node's clients and queues them for the log. It also ends their sessions.
struct ClientGateway: Sendable {
    typealias Effect = AISNode.Effect

    /// The most bytes that all clients together may have pending. Beyond the first limit, only requests of up to
    /// `smallRequest` bytes are accepted, and beyond the second only one from each session, so that greedy clients do not
    /// lock out the others. The last limit is needed because the requests of a closed connection stay pending.
    private static let pendingLimit = (large: 64 << 20, pipelined: 96 << 20, all: 128 << 20)
    private static let smallRequest = 4 << 10

    private let node: NodeID
    private(set) var sessions = LocalSessions()
    private var submissions: Submissions
    private var isShuttingDown = false
    private var isLeaving = false

    init(node: NodeID, incarnation: UInt64) {
        self.node = node
        submissions = Submissions(incarnation: incarnation)
    }

    var isWaiting: Bool { submissions.isWaiting }
    var hasTick: Bool { submissions.hasTick }

    // MARK: - Sessions

    mutating func connected(_ id: SessionID) { sessions[id] = LocalSessions.Session() }

    mutating func hello(_ frame: ClientFrame, from id: SessionID, nodeName: String) -> [Effect] {
        var reader = ByteReader(frame.body[...])
        guard frame.service == .session, frame.operation == SessionOperation.hello.rawValue,
            let version = try? reader.read(UInt16.self), let handlesRevocation = try? reader.readFlag()
        else { return [.disconnect(id)] }
        if version != SessionOperation.clientProtocolVersion { return frame.refusal(.version, to: id) }
        if isShuttingDown && handlesRevocation { return frame.refusal(.tryAgain, "this node is shutting down", to: id) }
        sessions[id]?.phase = .open
        sessions[id]?.handlesRevocation = handlesRevocation
        return frame.reply(to: id) { writer in
            writer.write(node.rawValue)
            writer.write(nodeName)
            writer.write(id.marker)
        }
    }

    /// Ends a session at its client's request. If the services are available, the reply waits until all nodes have
    /// released what the session holds.
    mutating func finalize(_ frame: ClientFrame, from id: SessionID, isAvailable: Bool) -> [Effect] {
        let isNeeded = submitEnd(of: id)
        sessions[id]?.phase = .finalizing(isNeeded && isAvailable ? frame.id : 0)
        return isNeeded && isAvailable ? [] : frame.reply(to: id)
    }

    mutating func disconnected(_ id: SessionID) {
        // The end of a finalizing session has been submitted already.
        if case .finalizing = sessions[id]?.phase {} else { submitEnd(of: id) }
        sessions[id] = nil
    }

    @discardableResult
    private mutating func submitEnd(of id: SessionID) -> Bool {
        guard let session = sessions[id], session.isInLog || session.pendingRequests > 0 else { return false }
        submissions.append(.sessionsEnded([id]))
        return true
    }

    /// Tells the commands that may hold a lock to stop.
    mutating func revoke(reason: String) -> [Effect] { sessions.revoke(sessions.all(where: \.isInLog), reason: reason) }

    mutating func shutDown() -> [Effect] {
        isShuttingDown = true
        return sessions.revoke(sessions.all(), reason: "this node is shutting down")
    }

    mutating func leave() {
        isLeaving = true
        submissions.append(.leave(node))
    }

    // MARK: - Requests

    /// Queues a request for a replicated service.
    ///
    /// - Parameter refusal: Why the services are unavailable; `nil` if they are available or soon will be.
    mutating func submit(_ frame: ClientFrame, from id: SessionID, refusal: String?) -> [Effect] {
        if let refusal, !frame.waitsForService { return frame.refusal(.tryAgain, refusal, to: id) }
        var limit = sessions[id]?.pendingRequests == 0 ? Self.pendingLimit.all : Self.pendingLimit.pipelined
        if frame.body.count > Self.smallRequest { limit = Self.pendingLimit.large }
        guard submissions.memory <= limit else {
            let reason = "this node's clients have more than \(limit >> 20) MiB of requests pending"
            guard frame.id == 0 else { return frame.refusal(.tryAgain, reason, to: id) }
            // The client cannot be told that this request was lost, so its later ones must not take effect either.
            sessions[id]?.phase = .abandoned
            return [.disconnect(id)]
        }
        submissions.append(.request(id, frame))
        return sessions.count(frame, of: id, step: 1)
    }

    mutating func submitTick() { submissions.append(.tick) }

    /// Refuses the unsent requests, except those that have asked to wait.
    mutating func refuseWaiting(reason: String) -> [Effect] {
        var effects: [Effect] = []
        for (id, frame) in submissions.removeWaiting(where: { !$1.waitsForService }) {
            effects += frame.refusal(.tryAgain, reason, to: id) + sessions.count(frame, of: id, step: -1)
        }
        return effects
    }

    // MARK: - The log

    mutating func nextEntry(time: Instant, wallTime: Int64) -> LogEntry? {
        let entry = submissions.next(time: time, wallTime: wallTime)
        if case .request(let id, _) = entry?.content { sessions[id]?.isInLog = true }
        return entry
    }

    func entries(missingFrom log: ReplicatedLog) -> [LogEntry] { submissions.missing(from: log.unapplied) }

    /// Passes the results of an entry on to the clients.
    mutating func applied(_ entry: LogEntry, _ context: ServiceContext) -> [Effect] {
        var effects = deliver(context)
        // A node that returns quickly catches up without a snapshot, and so applies a configuration that it is not part
        // of. The services have then dropped its waiting requests.
        if let members = entry.configuration?.members, !members.contains(where: { $0.node == node }) {
            effects += abandon(sessions.all { $0.hasAppliedRequest && $0.phase != .abandoned })
        }
        guard submissions.applied(entry) else { return effects }
        switch entry.content {
        case .request(let id, let frame):
            sessions[id]?.hasAppliedRequest = true
            effects += sessions.count(frame, of: id, step: -1)
        case .sessionsEnded(let ended):
            for id in ended {
                guard case .finalizing(let request) = sessions[id]?.phase, request != 0 else { continue }
                effects.append(.send(ServerFrame(.reply, id: request, code: AISError.successCode), to: id))
            }
        case .tick, .leave, .configuration: break
        }
        return effects
    }

    func deliver(_ context: ServiceContext) -> [Effect] {
        var effects = context.logLines.map { Effect.log($0.level, $0.text) }
        for output in context.outputs where (sessions[output.session]?.phase ?? .abandoned) != .abandoned {
            effects.append(.send(output.frame, to: output.session))
        }
        return effects
    }

    /// Takes over the sessions that the log has for this node although they have no connection. They are left over from
    /// an earlier run of the daemon, or from before the state was replaced. Their clients may still be running.
    mutating func adoptSessions(in state: ReplicatedState) -> [Effect] {
        state.sessions.filter { $0.node == node && sessions[$0] == nil }.sorted().map { id in
            sessions[id] = LocalSessions.Session(phase: .abandoned, isInLog: true)
            return .awaitClose(id)
        }
    }

    /// Gives up all sessions that have used the log, because they may have missed replies and callbacks.
    mutating func stateReplaced() -> [Effect] {
        let affected = sessions.all(where: \.isInLog)
        submissions.forgetSent()
        _ = submissions.removeWaiting { id, _ in sessions[id]?.isInLog != false }
        if isLeaving { submissions.append(.leave(node)) }
        return abandon(affected)
    }

    private mutating func abandon(_ affected: [SessionID]) -> [Effect] {
        var effects = sessions.revoke(affected, reason: "the other nodes continued while this node was unreachable")
        for id in affected {
            sessions[id]?.phase = .abandoned
            effects.append(sessions[id]?.handlesRevocation == true ? .setReading(id, true) : .disconnect(id))
        }
        return effects
    }
}

extension ClientFrame {
    func reply(to session: SessionID, _ body: (inout ByteWriter) -> Void = { _ in }) -> [AISNode.Effect] {
        answer(body: ByteWriter.bytes(body), to: session)
    }

    func refusal(_ error: AISError, _ reason: String? = nil, to session: SessionID) -> [AISNode.Effect] {
        answer(
            code: error.rawValue, body: reason.map { text in ByteWriter.bytes { $0.write(text) } } ?? [], to: session)
    }

    func answer(code: UInt16 = AISError.successCode, body: [UInt8], to session: SessionID) -> [AISNode.Effect] {
        id == 0 ? [] : [.send(ServerFrame(.reply, id: id, code: code, body: body), to: session)]
    }
}
