package import JSONText

/// An HTTP response.
package struct WebResponse: Sendable {
    package var status = 200
    /// The value of the `Content-Type` header.
    package var type: String
    package var body: [UInt8] = []
    /// Additional header fields.
    var fields: [HeaderField] = []
    /// Creates the source of an event stream, which replaces the body.
    var events: (@Sendable () -> any IteratorProtocol<[ServerSentEvent]>)?
    /// Returns whether the client may still receive events. The stream ends when it returns false.
    var isStreamAllowed: @Sendable () -> Bool = { true }
    /// Whether the request had a valid session or token.
    var isAuthenticated = false

    package init(status: Int = 200, type: String, body: [UInt8]) {
        self.status = status
        self.type = type
        self.body = body
    }

    package init(status: Int = 200, _ json: JSON) {
        self.init(status: status, type: "application/json", body: Array(json.text.utf8))
    }

    /// Creates an event stream. The iterator runs on the thread of the connection and may block.
    package init(events: @escaping @Sendable () -> any IteratorProtocol<[ServerSentEvent]>) {
        type = "text/event-stream"
        self.events = events
    }

    /// Returns an error response. The web UI displays the message and the advice verbatim.
    package static func failure(_ status: Int, _ message: String, advice: String? = nil) -> WebResponse {
        WebResponse(status: status, .object(["error": .string(message), "advice": advice.map(JSON.string)]))
    }

    /// The header fields to send. The security policy forbids external content, inline scripts and embedding in a frame.
    var allFields: [HeaderField] {
        let policy =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
            + "connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
        return [
            ("Content-Type", type), ("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff"),
            ("Referrer-Policy", "no-referrer"), ("Content-Security-Policy", policy),
        ] + fields
    }
}
