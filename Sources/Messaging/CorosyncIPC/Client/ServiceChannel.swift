package import CorosyncServices

/// A client's channel to a service: a ``ServiceConnection``, or a fake daemon in tests.
package protocol ServiceChannel: AnyObject {
    /// A file descriptor that becomes readable when an event arrives or the daemon disconnects.
    var descriptor: Int32 { get }

    /// Sends a request and waits for the response. An error code in the response is returned, not thrown.
    func ask(_ request: ServiceRequest) throws(ServiceError) -> ServiceResponse

    /// Returns the next event, or `nil` on timeout. A timeout of -1 waits indefinitely.
    func nextEvent(milliseconds: Int32) throws(ServiceError) -> ServiceResponse?
}

extension ServiceChannel {
    /// Sends a request and waits for the response, throwing any error code that it contains.
    package func askOrThrow(_ request: ServiceRequest) throws(ServiceError) -> ServiceResponse {
        let answer = try ask(request)
        if answer.error != .ok { throw answer.error }
        return answer
    }
}

/// Sanity limits on a daemon's responses.
enum ResponseLimit {
    /// The maximum number of entries to read from a cmap or CPG iterator. In practice, an iterator returns a few
    /// hundred.
    static let steps = 1_000_000
}
