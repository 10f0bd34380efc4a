internal import NIOHTTP1

/// The first line of a request, as in `GET /v1/status HTTP/1.1`.
package struct RequestLine: Sendable, Equatable {
    /// The method, in upper case.
    package let method: String
    /// The path and query as received: percent-encoded, visible ASCII only.
    package let target: String
    /// Whether the client uses HTTP/1.0, which has no chunked encoding and closes the connection after each response.
    package let isHTTP10: Bool

    /// - Throws: `HTTPFailure` for requests that the decoder accepts although the end of their body is ambiguous.
    init(_ head: HTTPRequestHead) throws(HTTPFailure) {
        (method, target, isHTTP10) = (head.method.rawValue, head.uri, head.version == .http1_0)
        // The decoder ignores the Content-Length of a CONNECT request, so its body would be read as the next request.
        guard head.method != .CONNECT else { throw HTTPFailure(501, "the CONNECT method is not supported") }
        guard !isHTTP10 || !head.headers.contains(name: "transfer-encoding") else {
            throw .malformed("chunked encoding requires HTTP/1.1")
        }
    }
}

/// The first line of a response, as in `HTTP/1.1 200 OK`.
package struct StatusLine: Sendable, Equatable {
    /// The HTTP status code, which has three digits.
    package let status: Int
}
