package import JSONText

/// What a request is answered with.
package struct WebAnswer: Sendable {
    package var status = 200
    package var type: String
    package var body: [UInt8] = []
    /// Other fields of the head.
    var fields: [(name: String, value: String)] = []
    /// Sends events until it returns; the body is not used then.
    var stream: (@Sendable (WebStream) -> Void)?
    /// Asked before each event of the stream, which ends when it says no.
    var isStreamAllowed: @Sendable () -> Bool = { true }
    /// Whether the request had a valid login or token.
    var isAuthenticated = false

    package init(status: Int = 200, type: String, body: [UInt8]) {
        self.status = status
        self.type = type
        self.body = body
    }

    package init(status: Int = 200, _ json: JSON) {
        self.init(status: status, type: "application/json", body: Array(json.text.utf8))
    }

    /// An answer that goes on as long as something happens: `text/event-stream`.
    package init(stream: @escaping @Sendable (WebStream) -> Void) {
        type = "text/event-stream"
        self.stream = stream
    }

    /// An error in words that the page shows as they are.
    package static func failure(_ status: Int, _ message: String, advice: String? = nil) -> WebAnswer {
        WebAnswer(status: status, .object(["error": .string(message), "advice": advice.map(JSON.string)]))
    }

    /// The head as it is sent.
    ///
    /// - Parameter keepsAlive: whether another request may follow on the connection.
    func head(keepsAlive: Bool) -> [UInt8] {
        var lines = ["HTTP/1.1 \(status) \(Self.reasons[status] ?? "Answer")", "Content-Type: \(type)"]
        if stream == nil { lines.append("Content-Length: \(body.count)") }
        lines.append("Connection: \(keepsAlive && stream == nil ? "keep-alive" : "close")")
        // The page loads nothing from elsewhere, runs nothing but its own file, and stands in nobody's frame.
        lines += [
            "Cache-Control: no-store", "X-Content-Type-Options: nosniff", "Referrer-Policy: no-referrer",
            "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
                + "connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
        ]
        lines += fields.map { "\($0.name): \($0.value)" }
        return Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8)
    }

    private static let reasons = [
        200: "OK", 301: "Moved Permanently", 400: "Bad Request", 401: "Unauthorized", 403: "Forbidden",
        404: "Not Found",
        405: "Method Not Allowed",
        409: "Conflict", 413: "Content Too Large", 422: "Unprocessable Content", 429: "Too Many Requests",
        431: "Request Header Fields Too Large", 500: "Internal Server Error", 501: "Not Implemented",
        503: "Service Unavailable", 505: "HTTP Version Not Supported",
    ]
}
