/// The reason why a request to the daemon failed.
package struct RequestFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Code: String, Sendable {
        /// No daemon is listening on the socket.
        case notRunning = "not-running"
        /// The calling user is not permitted to make the request.
        case forbidden
        /// The request is malformed, or its result would violate the schema.
        case invalid
        /// The object to create already exists.
        case exists
        /// The CIB is not at the expected version.
        case versionConflict = "version-conflict"
        /// The resource, node or element does not exist.
        case notFound = "not-found"
        /// The node has not joined the cluster yet, or is leaving it.
        case unavailable
        /// The change may be lost, and `NodeClient.requiresDurability` is set.
        case notDurable = "not-durable"
        /// The daemon attempted the request, but it failed.
        case failed
        /// The daemon did not respond in time.
        case timedOut = "timed-out"
        /// The response cannot be decoded.
        case badAnswer = "bad-answer"
    }

    package var code: Code
    /// A human-readable description, including the socket path or request URL where that helps.
    package var message: String

    package init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    package var description: String { message }
}
