internal import APIMessages

/// The status line and header fields of an HTTP response.
struct ResponseHead {
    private var status: Int
    private var fields: [(name: String, value: String)]

    /// Creates the status line and headers for a response.
    ///
    /// - Parameter isHTTP10: Whether the client uses HTTP/1.0, where keep-alive must be confirmed explicitly.
    init(_ answer: EncodedResponse, keepsAlive: Bool, isHTTP10: Bool) {
        status = answer.status
        fields = [("Content-Type", answer.contentType), ("Content-Length", String(answer.body.count))]
        if !keepsAlive {
            fields.append(("Connection", "close"))
        } else if isHTTP10 {
            fields.append(("Connection", "keep-alive"))
        }
    }

    /// Creates the status line and headers for the event stream. Its length is unknown, so the body is chunked or, for
    /// HTTP/1.0, ends when the connection closes.
    init(streamTo isHTTP10: Bool) {
        status = 200
        fields = [("Content-Type", "application/x-ndjson")]
        fields.append(isHTTP10 ? ("Connection", "close") : ("Transfer-Encoding", "chunked"))
    }

    var bytes: [UInt8] {
        var text = "HTTP/1.1 \(status) \(Self.phrase(status))\r\n"
        for field in fields { text += "\(field.name): \(field.value)\r\n" }
        return Array((text + "\r\n").utf8)
    }

    /// Returns the reason phrase for a status code.
    private static func phrase(_ status: Int) -> String {
        switch status {
        case 200: "OK"
        case 400: "Bad Request"
        case 403: "Forbidden"
        case 404: "Not Found"
        case 405: "Method Not Allowed"
        case 409: "Conflict"
        case 413: "Content Too Large"
        case 417: "Expectation Failed"
        case 422: "Unprocessable Content"
        case 431: "Request Header Fields Too Large"
        case 500: "Internal Server Error"
        case 501: "Not Implemented"
        case 503: "Service Unavailable"
        case 504: "Gateway Timeout"
        case 505: "HTTP Version Not Supported"
        default: ""
        }
    }
}
