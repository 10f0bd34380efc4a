internal import AISClient
internal import AISServices
internal import APIMessages
internal import Basics
internal import JSONText
internal import LocalServers

/// Translates one HTTP request into an AIS session, and the session's frames into the response. It performs no I/O.
struct Conversation {
    enum Effect: Equatable {
        case request(ClientFrame)
        case output(APIExtension.Output)
        /// Call `timedOut` after this time, or never if it is `nil`. It replaces the previous timeout.
        case setTimeout(Duration?)
    }

    /// The requests of the session. The raw value is the request's ID.
    private enum Step: UInt64 { case hello = 1, nodeNames, route }

    /// How long the cluster may take to answer, in addition to the time that a lock request may wait.
    private static let answerTimeout = Duration.seconds(30)
    /// How long a client has to stop using a revoked lock.
    private static let gracePeriod = Duration.seconds(10)

    private let route: AISRoute
    private var members = JSON.null
    private var isStreaming = false
    /// The holders that a watcher has last been told about.
    private var holders: [LockSummary.Entry]?

    init(_ route: AISRoute) { self.route = route }

    /// Starts the session. Nothing else is sent until it has been admitted.
    func begin() -> [Effect] {
        let handlesRevocation =
            switch route {
            case .acquire, .watch: true
            case .list, .query, .checkpoint: false
            }
        let body = AISClient.helloBody(handlesRevocation: handlesRevocation)
        return [request(.hello, .session, SessionOperation.hello.rawValue, body), .setTimeout(Self.answerTimeout)]
    }

    mutating func receive(_ frame: ServerFrame) -> [Effect] {
        if isStreaming, frame.kind == .revocation, case .acquire = route {
            // The session stays open, so that no other client gets the lock until this one has stopped.
            let notice = JSON.object(["state": .string("revoked"), "reason": frame.reason.map(JSON.string)])
            return [line(notice), .setTimeout(Self.gracePeriod)]
        }
        if let failure = frame.failure { return failed(failure) }
        do throws(AISClientFailure) {
            switch Step(rawValue: frame.id) {
            case .hello: return requests()
            case .nodeNames:
                members = try JSON(report: frame.body)
                return []
            case .route, nil: return try answer(frame.body)
            }
        } catch { return failed(error) }
    }

    func timedOut() -> [Effect] { failed(.timedOut) }

    /// Completes the response after a failure.
    func failed(_ failure: AISClientFailure) -> [Effect] {
        guard isStreaming else { return [.output(.response(EncodedResponse(routeFailure(failure))))] }
        var last = JSON.object(["state": .string("lost")])
        if case .watch(let name) = route { last = .unknownHolders(of: name, because: failure) }
        return [line(last), .output(.endOfStream)]
    }

    private func requests() -> [Effect] {
        switch route {
        case .list(let listing): return [report(.route, of: listing.service)]
        case .checkpoint(let section): return [request(.route, .checkpoints, section.operation, section.body)]
        case .query(let name):
            return [report(.nodeNames, of: .membership), lockRequest(.query, ByteWriter.bytes(name.write))]
        case .watch(let name):
            return [report(.nodeNames, of: .membership), lockRequest(.watch, ByteWriter.bytes(name.write))]
        case .acquire(let lock):
            let timeout = lock.timeout == .max ? nil : Duration.nanoseconds(lock.timeout) + Self.answerTimeout
            return [lockRequest(.acquire, ByteWriter.bytes(lock.write)), .setTimeout(timeout)]
        }
    }

    private mutating func answer(_ body: [UInt8]) throws(AISClientFailure) -> [Effect] {
        switch route {
        case .list: return [respond(try decodeBytes(body) + [UInt8(ascii: "\n")], as: "application/json")]
        case .checkpoint(let request): return [try answer(request.action, body)]
        case .query: return [respond(try decode(body, LockSummary.init(from:)).json(members: members))]
        case .watch:
            let summary = try decode(body, LockSummary.init(from:))
            guard summary.holders != holders else { return [] }
            (holders, isStreaming) = (summary.holders, true)
            return [.setTimeout(nil), line(summary.json(members: members))]
        case .acquire:
            let result = try decode(body, LockResult.init(from:))
            guard result.status == .granted else { throw .refused(result.status == .noMore ? .noResources : .timeout) }
            isStreaming = true
            let token = JSON.integer(Int64(clamping: result.token))
            return [.setTimeout(nil), line(.object(["state": .string("granted"), "token": token]))]
        }
    }

    private func answer(_ action: SectionRequest.Action, _ body: [UInt8]) throws(AISClientFailure) -> Effect {
        switch action {
        case .get: return respond(try decodeBytes(body), as: "application/octet-stream")
        case .put, .delete, .unlink: return respond(.object([:]))
        case .list:
            let page = try decode(body, SectionPage.init(from:))
            return respond(.object(["sections": .array(page.sections.map(\.json)), "more": .bool(page.hasMore)]))
        }
    }

    private func routeFailure(_ failure: AISClientFailure) -> RouteFailure {
        switch (failure, route) {
        case (.refused(.access), _):
            return RouteFailure(
                403, "forbidden", "permission denied: add this user or group to the uidgid section of corosync.conf")
        case (.refused(.timeout), .acquire(let lock)):
            return RouteFailure(409, "conflict", "lock \(lock.name) is not available")
        case (.refused(let error), .checkpoint(let request)):
            let message = request.explanation(of: error) ?? failure.description
            if error == .notExist { return RouteFailure(404, "not-found", message) }
            return error == .failedOperation ? RouteFailure(409, "conflict", message) : .invalid(message)
        case (.malformedReply, _): return RouteFailure(500, "failed", failure.description)
        case (.timedOut, _), (.disconnected, _):
            return RouteFailure(504, "timeout", AISClientFailure.timedOut.description)
        default: return RouteFailure(503, "unavailable", failure.description)
        }
    }

    private func request(_ step: Step, _ service: ServiceKind, _ operation: UInt16, _ body: [UInt8]) -> Effect {
        .request(ClientFrame(id: step.rawValue, service: service, operation: operation, body: body))
    }

    private func report(_ step: Step, of service: ServiceKind) -> Effect {
        request(step, .session, SessionOperation.report.rawValue, [service.rawValue])
    }

    private func lockRequest(_ operation: LockOperation, _ body: [UInt8]) -> Effect {
        request(.route, .locks, operation.rawValue, body)
    }

    private func respond(_ json: JSON) -> Effect { .output(.response(EncodedResponse(200, json: json))) }

    private func respond(_ body: [UInt8], as contentType: String) -> Effect {
        .output(.response(EncodedResponse(body, contentType: contentType)))
    }

    private func line(_ json: JSON) -> Effect { .output(.line(Array((json.text + "\n").utf8))) }
}
