internal import Basics

/// A request that is still being received. Confined to the thread of its connection.
final class PendingRequest {
    fileprivate let target: String
    /// The request received so far, or `nil` until its header is complete.
    fileprivate var request: WebRequest?

    init(target: String) { self.target = target }
}

/// Collects requests from libmicrohttpd, enforces the limits on their size and duration, and sends the responses.
final class RequestHandler: Sendable {
    /// The time allowed for receiving a request, including any idle time and TLS handshake before it, and for sending a response.
    static let transferTimeout = Duration.seconds(30)
    /// The time allowed for sending one part of an event stream.
    private static let eventTimeout = Duration.seconds(10)
    private static let headerLimit = 16 << 10
    private static let bodyLimit = 64 << 10
    private static let bodyTooLarge = WebResponse.failure(413, "the request body is larger than \(bodyLimit) bytes")

    private let connections: OpenConnections
    private let renewals: CredentialStore?
    private let answer: @Sendable (WebRequest) -> WebResponse

    init(
        _ connections: OpenConnections, renewals: CredentialStore? = nil,
        answer: @escaping @Sendable (WebRequest) -> WebResponse
    ) {
        self.connections = connections
        self.renewals = renewals
        self.answer = answer
    }

    /// Gives a new connection the latest certificate.
    func prepareHandshake(of session: OpaquePointer) { renewals?.apply(to: session) }

    /// Handles the next part of a request. The library calls it after the header, for each part of the body, and with no bytes at the end.
    ///
    /// - Returns: false if the connection must be closed.
    func receive(
        _ bytes: UnsafeRawBufferPointer, of pending: PendingRequest, method: String, on client: HTTPClientConnection
    ) -> Bool {
        guard let origin = connections.address(of: client.socket) else { return false }
        guard let received = pending.request?.body.count else {
            let request = WebRequest(method: method, target: pending.target, fields: client.fields, origin: origin)
            pending.request = request
            // The library closes the connection after a response that precedes the body.
            return Self.rejection(of: request, headerSize: client.headerSize).map { client.send($0) } ?? true
        }
        guard bytes.isEmpty else {
            // The library cannot respond in the middle of a body, so the excess of a chunked body is discarded.
            if received <= Self.bodyLimit { pending.request?.body += bytes }
            return true
        }
        guard let request = pending.request, received <= Self.bodyLimit else { return client.send(Self.bodyTooLarge) }
        return respond(to: request, on: client)
    }

    func requestEnded(on socket: Int32) { connections.setTimeout(Self.transferTimeout, for: socket) }

    func connectionEnded(on socket: Int32) { connections.remove(socket) }

    private func respond(to request: WebRequest, on client: HTTPClientConnection) -> Bool {
        let socket = client.socket
        let response = connections.withoutDeadline(socket, then: Self.transferTimeout) { answer(request) }
        if response.isAuthenticated { connections.authenticate(socket) }
        guard var events = response.events?() else { return client.send(response) }
        let stream = EventStreamBody(isAllowed: response.isStreamAllowed) { [connections] in
            connections.withoutDeadline(socket, then: Self.eventTimeout) { events.next() }
        }
        return client.send(response, stream: stream)
    }

    /// Returns the error response for an unacceptable header, or `nil` if the header is acceptable.
    ///
    /// libmicrohttpd 0.9.75 accepts requests whose length is ambiguous (RFC 9112, 6.3), so they are rejected here.
    private static func rejection(of request: WebRequest, headerSize: Int) -> WebResponse? {
        let (encodings, lengths) = (request.values("transfer-encoding"), request.values("content-length"))
        if headerSize > headerLimit { return .failure(431, "the request header is larger than \(headerLimit) bytes") }
        if !request.target.utf8.allSatisfy({ 0x21...0x7E ~= $0 }) {
            return .failure(400, "the URL contains characters that must be percent-encoded")
        }
        if request.fields.contains(where: { $0.name.utf8.contains { !(0x21...0x7E ~= $0) } }) {
            return .failure(400, "a header name contains whitespace or a control character")
        }
        if request.fields.contains(where: { CombiningMarks.areExcessive(in: $0.value) }) {
            return .failure(400, CombiningMarks.complaint)
        }
        if encodings.contains(where: { $0.lowercased() != "chunked" }) {
            return .failure(501, "the only supported transfer encoding is \"chunked\"")
        }
        if encodings.count + lengths.count > 1 {
            return .failure(400, "the request has more than one Content-Length or Transfer-Encoding header")
        }
        return lengths.contains { (Int($0) ?? .max) > bodyLimit } ? bodyTooLarge : nil
    }
}
