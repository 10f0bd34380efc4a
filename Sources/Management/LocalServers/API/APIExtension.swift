package import APIMessages
package import Linux

/// Serves a part of the local API that the resource manager does not know about.
package struct APIExtension: Sendable {
    /// A complete request from a user who may use the API. ACLs have not been applied, because they concern only the CIB.
    package struct Request {
        package let method: String
        /// The path and query, percent-encoded.
        package let target: String
        package let body: [UInt8]
        package let peer: PeerCredentials
        /// The loop of the server's thread. It must never be blocked.
        package let loop: EventLoop
    }

    /// What an extension sends to its client.
    package enum Output: Sendable, Equatable {
        /// The whole response. Nothing may follow it.
        case response(EncodedResponse)
        /// A line of a streaming response, with its newline. The first one starts the response.
        case line([UInt8])
        case endOfStream
    }

    /// Starts work on a request, on the server's thread. `send` must be called on that thread, and only after this
    /// function has returned. The result is called if the client disconnects before the response is complete.
    package typealias Handler =
        @Sendable (Request, _ send: @escaping (Output) -> Void) throws(RouteFailure) -> () -> Void

    /// The path that the extension serves, together with everything below it.
    let path: String
    let handler: Handler

    package init(path: String, handler: @escaping Handler) {
        self.path = path
        self.handler = handler
    }

    func serves(_ target: String) -> Bool {
        target == path || target.hasPrefix(path + "/") || target.hasPrefix(path + "?")
    }
}
