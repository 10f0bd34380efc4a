internal import APIMessages
internal import AccessControl
internal import Basics
internal import CIB
internal import CLinux
internal import Glibc
internal import HTTPMessages
internal import Linux
internal import LocalIPC
internal import ResourceManager

/// A client connection. It handles one request at a time, and can become a subscriber of the event stream.
///
/// A slow or misbehaving client only loses its own connection. A request must be complete within a minute, and its
/// response must be read within a minute. Bodies are limited in size, and a subscriber that stops reading is dropped.
final class Connection {
    /// How long a client may take to send a request or to read a response.
    private static let clientTimeout = Duration.seconds(60)

    /// A request that is being received and is valid so far.
    private struct Request {
        var head: HTTPHead<RequestLine>
        var identity: ClientIdentity
        var body: [UInt8] = []
        /// The body size, in bytes, that the user's ACLs have been checked for so far. A larger body needs another
        /// check.
        var permittedSize = 0
    }

    private enum State {
        /// Between requests.
        case idle
        case receiving
        /// The resource manager is checking whether the user may send a body of this size. Reading is paused.
        case checkingSize
        /// Waiting for the resource manager's response.
        case waiting
        case sending
        case streaming
        /// The last response has been sent. Further input is discarded until the client closes the connection.
        case leaving
        case closed
    }

    let descriptor: Int32
    private let table: ConnectionTable
    private let loop: EventLoop
    let peer: PeerCredentials
    private var state = State.idle
    private let reader: HTTPReader<RequestLine>
    private var request: Request?
    private(set) var outgoing = OutgoingBytes()
    private var watched: Readiness?
    private var deadline: TimerID?

    // How to send the response to the current request.
    private var keepsAlive = true
    private var wantsHeadOnly = false
    private var isHTTP10 = false

    /// The client's identity if it has subscribed to the event stream and ACLs apply to it, and otherwise `nil`. It is
    /// kept so that the client's access can be checked again when the configuration changes.
    private var restrictedSubscriber: ClientIdentity?
    /// Whether the events that this client receives may quote agents.
    private(set) var seesOutput = true
    /// The ID of the request that is waiting for the resource manager's response, or `nil` if there is none.
    private(set) var pendingRequest: RequestID?
    /// Cancels the work of the extension that is serving the current request, if one is.
    private var cancelExtension: (() -> Void)?

    /// Creates a connection for an accepted client.
    ///
    /// - Parameter descriptor: A connected, non-blocking socket. The connection takes ownership of it.
    init(_ descriptor: Int32, peer: PeerCredentials, table: ConnectionTable, loop: EventLoop) {
        self.descriptor = descriptor
        self.peer = peer
        self.table = table
        self.loop = loop
        reader = HTTPReader(bodyLimit: table.settings.bodyLimit)
    }

    /// Starts reading from the client.
    func begin() {
        armDeadline()
        watch()
    }

    func close() {
        guard state != .closed else { return }
        state = .closed
        cancelExtension.take()?()
        if let deadline { loop.cancel(deadline) }
        loop.unwatch(descriptor)
        Glibc.close(descriptor)
        table.remove(self)
    }

    private func armDeadline() {
        if let deadline { loop.cancel(deadline) }
        deadline = loop.schedule(after: Self.clientTimeout) { [unowned self] in close() }
    }
}

// MARK: - Traffic

extension Connection {
    private var listens: Bool { state == .idle || state == .receiving || state == .leaving }

    /// Updates the readiness events that the loop watches for. Input stays in the socket while a response is pending.
    private func watch() {
        guard state != .closed else { return }
        var wanted: Readiness = listens ? .readable : []
        if !outgoing.isEmpty { wanted.insert(.writable) }
        guard wanted != watched else { return }
        watched = wanted
        do throws(SystemCallFailure) {
            try loop.watch(descriptor, for: wanted) { [unowned self] in ready($0) }
        } catch { close() }
    }

    private func ready(_ readiness: Readiness) {
        if readiness.contains(.writable) { flush() }
        if listens {
            receive()
        } else if readiness.contains(.hangup) {
            close()
        }
        proceed()
    }

    private func receive() {
        let count = table.receive(from: descriptor) { if state != .leaving { reader.append($0) } }
        if count == 0 || count < 0 && errno != EAGAIN && errno != EINTR { close() }
    }

    /// Processes buffered input until it runs out or a response is pending.
    private func proceed() {
        do throws(HTTPFailure) {
            while state == .idle || state == .receiving, let part = try reader.next() {
                switch part {
                case .head(let head): begin(head)
                case .body(let bytes):
                    request?.body.append(contentsOf: bytes)
                    checkSize()
                case .end: process()
                }
            }
        } catch { refuse(RouteFailure(error.status, "invalid", error.description)) }
        watch()
    }

    private func flush() {
        guard outgoing.flush(to: descriptor) else { return close() }
        guard outgoing.isEmpty, state == .sending else { return }
        armDeadline()
        if keepsAlive { return state = .idle }
        // Closing the socket at once could discard the response if the client is still sending.
        shutdown(descriptor, Int32(SHUT_WR))
        state = .leaving
    }
}

// MARK: - Requests

extension Connection {
    private func begin(_ head: HTTPHead<RequestLine>) {
        state = .receiving
        isHTTP10 = head.start.isHTTP10
        wantsHeadOnly = head.start.method == "HEAD"
        keepsAlive = isHTTP10 ? head.lists("keep-alive", in: "connection") : !head.lists("close", in: "connection")
        guard head.values("host").count == 1 || isHTTP10 else {
            return refuse(RouteFailure(400, "invalid", "an HTTP/1.1 request must have exactly one Host header"))
        }
        guard let identity = identity(head) else {
            return refuse(
                RouteFailure(
                    403, "forbidden",
                    "permission denied: only root, the daemon's user and members of group \(table.settings.group) may use the cluster"
                ))
        }
        request = Request(head: head, identity: identity)
        guard let expectation = head.values("expect").first, !isHTTP10 else { return }
        guard expectation.lowercased() == "100-continue" else {
            return refuse(RouteFailure(417, "invalid", "unsupported Expect header \"\(expectation)\""))
        }
        outgoing.append(Array("HTTP/1.1 100 Continue\r\n\r\n".utf8))
        flush()
    }

    /// Checks the ACLs before more of a restricted user's request body is read, and before any of it is parsed.
    private func checkSize() {
        guard let request, !request.identity.isPrivileged, request.body.count > request.permittedSize else { return }
        // A chunked body does not announce its size, so the size is checked in increments.
        let step = RequestLimits.smallRequest
        let announced = request.head.values("content-length").first.flatMap { Int($0) }
        let size = announced ?? (request.body.count + step - 1) / step * step
        self.request?.permittedSize = size
        state = .checkingSize
        pendingRequest = table.ask(.checkSize(bytes: size), by: request.identity, for: self)
    }

    /// Handles the result of the ACL check on the body size: continues reading, or rejects the request.
    func sizeChecked(_ response: ClientResponse) {
        pendingRequest = nil
        if case .refused(let failure) = response {
            refuse(failure.code == .invalid ? RouteFailure(413, "invalid", failure.message) : RouteFailure(failure))
        } else {
            state = .receiving
        }
        proceed()
    }

    private func identity(_ head: HTTPHead<RequestLine>) -> ClientIdentity? {
        let peerUser = table.admit(peer)
        guard peerUser.isAllowed else { return nil }
        var identity = ClientIdentity(user: peerUser.name, client: Self.clientName(head), subject: peerUser.subject)
        identity.requiresDurability = head.values("lockstep-durability").first == "required"
        return identity.acting(as: head.values("lockstep-user").first)
    }

    /// Returns the client's name: the first word of `User-Agent`, up to 64 printable characters.
    private static func clientName(_ head: HTTPHead<RequestLine>) -> String {
        let agent = head.values("user-agent").first ?? ""
        return String(decoding: agent.utf8.prefix { $0 > 0x20 && $0 < 0x7F }.prefix(64), as: UTF8.self)
    }

    private func process() {
        guard let request else { return close() }
        self.request = nil
        if let deadline { loop.cancel(deadline) }
        state = .waiting
        do throws(RouteFailure) {
            let line = request.head.start
            if let apiExtension = table.settings.extensions.first(where: { $0.serves(line.target) }) {
                return try delegate(request, to: apiExtension)
            }
            let method = wantsHeadOnly ? "GET" : line.method
            switch try Route(method: method, target: line.target, body: request.body) {
            case .request(let pendingRequest):
                self.pendingRequest = table.ask(pendingRequest, by: request.identity, for: self)
            case .events:
                guard !request.identity.isPrivileged else { return beginStream() }
                restrictedSubscriber = request.identity
                checkEventStreamAccess()
            }
        } catch { send(EncodedResponse(error)) }
    }

    /// Sends an error response before the request is complete, and ends the connection.
    private func refuse(_ failure: RouteFailure) {
        request = nil
        keepsAlive = false
        send(EncodedResponse(failure))
    }
}

// MARK: - Answers

extension Connection {
    private func send(_ answer: EncodedResponse) {
        state = .sending
        armDeadline()
        let head = ResponseHead(answer, keepsAlive: keepsAlive, isHTTP10: isHTTP10).bytes
        let body = wantsHeadOnly ? [] : answer.body
        // A small body is sent together with the head. A large one is queued separately, to avoid copying it.
        if body.count <= 65536 {
            outgoing.append(head + body)
        } else {
            outgoing.append(head)
            outgoing.append(body)
        }
        flush()
    }

    /// Sends the resource manager's response to the client.
    func answer(_ answer: EncodedResponse) {
        pendingRequest = nil
        let text =
            "this user has more than \(ConnectionTable.unreadLimit) bytes of unread responses; read them or close those connections"
        send(
            table.mayQueue(answer.body.count, for: peer)
                ? answer : EncodedResponse(RouteFailure(503, "unavailable", text)))
        proceed()
    }

    private func beginStream() {
        keepsAlive = keepsAlive && !isHTTP10
        outgoing.append(ResponseHead(streamTo: isHTTP10).bytes)
        state = wantsHeadOnly ? .sending : .streaming
        if !wantsHeadOnly { table.addReader(self) }
        flush()
    }

    /// Checks whether the ACLs let the client read the event stream. This is repeated after each configuration change.
    func checkEventStreamAccess() {
        guard let restrictedSubscriber, pendingRequest == nil else { return }
        seesOutput = false
        pendingRequest = table.ask(.followEvents, by: restrictedSubscriber, for: self)
    }

    /// Resubmits a request because the resource manager needs the user's groups.
    func ask(again request: ClientRequest, by identity: ClientIdentity) {
        pendingRequest = table.ask(request, by: identity, for: self)
    }

    /// Handles the result of the ACL check for the event stream: starts or continues the stream, or denies it.
    func decide(_ response: ClientResponse) {
        pendingRequest = nil
        seesOutput = response == .done
        switch (state, response) {
        case (.waiting, .done), (.waiting, .eventsWithoutOutput): beginStream()
        case (.streaming, .done), (.streaming, .eventsWithoutOutput): break
        case (.streaming, _): return close()
        default: send(EncodedResponse(response, to: .followEvents))
        }
        proceed()
    }

    func sendEvent(_ line: [UInt8]) {
        guard state == .streaming else { return }
        guard outgoing.count < table.settings.eventBacklogLimit else { return close() }
        sendLine(line)
    }

    private func sendLine(_ line: [UInt8]) {
        let size = String(line.count, radix: 16)
        outgoing.append(isHTTP10 ? line : Array("\(size)\r\n".utf8) + line + Array("\r\n".utf8))
        flush()
        watch()
    }
}

// MARK: - Extensions

extension Connection {
    /// How many bytes of an extension's stream a client may leave unread before it is disconnected.
    private static let streamBacklogLimit = 1 << 20

    private func delegate(_ request: Request, to apiExtension: APIExtension) throws(RouteFailure) {
        guard request.head.values("lockstep-user").isEmpty else {
            throw .invalid("the Lockstep-User header is not supported for \(apiExtension.path)")
        }
        let line = request.head.start
        let given = APIExtension.Request(
            method: line.method, target: line.target, body: request.body, peer: peer, loop: loop)
        cancelExtension = try apiExtension.handler(given) { [weak self] in self?.relay($0) }
    }

    private func relay(_ output: APIExtension.Output) {
        guard cancelExtension != nil else { return }
        switch output {
        case .response(let response):
            cancelExtension = nil
            answer(response)
        case .line(let line):
            guard outgoing.size < Self.streamBacklogLimit else { return close() }
            if state == .waiting { outgoing.append(ResponseHead(streamTo: isHTTP10).bytes) }
            state = .streaming
            sendLine(line)
        case .endOfStream:
            (cancelExtension, keepsAlive, state) = (nil, false, .sending)
            armDeadline()
            sendLine([])
        }
    }
}
