package import APIMessages
internal import JSONText

/// A client for the local API of a node's daemon.
///
/// Each call opens a connection, sends one request and blocks until the response arrives. The client starts no threads
/// and keeps nothing open, so it adds little to the run time of the tools that agents call frequently.
package struct NodeClient: Sendable {
    /// The path of the daemon's socket, at most 107 bytes.
    package let socketPath: String
    /// The name of the calling program, as it should appear in the CIB (`update-client`) and in the log.
    package let clientName: String
    /// How long to wait for a response. The default is one minute, because a change waits for every member's disk.
    package var timeout: Duration
    /// The user to act as, with only that user's permissions; `nil` for the calling user. Only root and `hacluster` may
    /// act as another user.
    package let user: String?
    /// Whether a configuration change that may be lost fails with `.notDurable`, instead of succeeding with a warning.
    package var requiresDurability = false

    package init(socketPath: String, clientName: String, timeout: Duration = .seconds(60), user: String? = nil) {
        self.socketPath = socketPath
        self.clientName = clientName
        self.timeout = timeout
        self.user = user
    }
}

extension NodeClient {
    /// Sends a request and returns the decoded response. Use `xml(_:)` for requests that are answered with XML.
    @discardableResult
    package func send(_ request: ClientRequest) throws(RequestFailure) -> ClientResponse {
        var connection = try open(request)
        let body = try connection.readBody()
        guard let json = try? JSON(parsing: body), let response = ClientResponse(json, to: request) else {
            throw RequestFailure(.badAnswer, "the daemon at \(socketPath) sent a response that cannot be decoded")
        }
        return response
    }

    /// Sends a query and returns the XML text of the response. The default query returns the whole CIB; any other
    /// returns its matches wrapped in an `elements` element.
    package func xml(_ request: ClientRequest = .queryCIB(xpath: nil)) throws(RequestFailure) -> [UInt8] {
        var connection = try open(request)
        return try connection.readBody()
    }

    /// Returns the live cluster status as the node sees it.
    package func status() throws(RequestFailure) -> NodeStatus {
        guard case .status(let status) = try send(.status) else {
            throw RequestFailure(.badAnswer, "the response has no status")
        }
        return status
    }

    /// Subscribes to the cluster events that occur from now on.
    package func events() throws(RequestFailure) -> EventStream { EventStream(connection: try open(.followEvents)) }

    /// Sends a request and reads the HTTP status and headers. Returns the connection, ready to read the body, or throws
    /// the error that the daemon reported.
    private func open(_ request: ClientRequest) throws(RequestFailure) -> HTTPConnection {
        guard let encoded = EncodedRequest(request) else {
            throw RequestFailure(.invalid, "this request is not part of the local API")
        }
        var timeout = timeout
        // Fence devices can be slow, and the daemon enforces the real timeout.
        if case .fence(_, _, _, let limit, let delay) = request {
            timeout = .seconds(600) + (limit ?? .zero) + (delay ?? .zero)
        }
        var connection = try HTTPConnection(socketPath: socketPath)
        try connection.send(
            encoded.method, encoded.target, client: clientName, user: user, requiresDurability: requiresDurability,
            body: encoded.body, timeout: timeout)
        let status = try connection.readStatus()
        guard (200..<300).contains(status) else { throw Self.failure(status, try connection.readBody()) }
        return connection
    }

    /// Returns the failure that the response body describes, or else one derived from the HTTP status.
    private static func failure(_ status: Int, _ body: [UInt8]) -> RequestFailure {
        let error = (try? JSON(parsing: body))?["error"]
        let code: RequestFailure.Code =
            error?["code"]?.string.flatMap(RequestFailure.Code.init(rawValue:))
            ?? {
                switch status {
                case 401, 403: .forbidden
                case 404: .notFound
                case 409: .versionConflict
                case 400, 405, 413, 422: .invalid
                case 503: .unavailable
                default: .failed
                }
            }()
        return RequestFailure(code, error?["message"]?.string ?? "the daemon responded with HTTP status \(status)")
    }
}
