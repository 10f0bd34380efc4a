package import JSONText

typealias HeaderField = (name: String, value: String)

/// An HTTP request.
package struct WebRequest: Sendable {
    /// The request method. `HEAD` is reported as `GET`; the server omits the body of the response.
    package let method: String
    /// The path and the query, still percent-encoded.
    let target: String
    /// The header fields, with their names in lower case.
    let fields: [HeaderField]
    var body: [UInt8] = []
    /// The IP address of the client.
    package let origin: String

    init(method: String, target: String, fields: [HeaderField], origin: String) {
        self.method = method == "HEAD" ? "GET" : method
        self.target = target
        self.fields = fields.map { ($0.name.lowercased(), $0.value) }
        self.origin = origin
    }

    /// The target without the query. It is still percent-encoded, so it contains only visible ASCII characters.
    package var path: String { String(target.prefix { $0 != "?" }) }

    /// Returns the values of all header fields with the given lower-case name.
    package func values(_ name: String) -> [String] { fields.filter { $0.name == name }.map(\.value) }

    /// Returns the value of a cookie, or `nil` if the request has no such cookie.
    func cookie(_ name: String) -> String? {
        for line in values("cookie") {
            for pair in line.split(separator: ";") {
                let parts = pair.drop { $0 == " " }.split(separator: "=", maxSplits: 1)
                if parts.count == 2, parts[0] == name { return String(parts[1]) }
            }
        }
        return nil
    }

    /// Whether cross-site request forgery is ruled out. Another site cannot send JSON without a CORS preflight, which this server
    /// never approves, and browsers report the source of a request in the `Origin` header.
    var isSameOrigin: Bool {
        guard values("content-type").first?.lowercased().hasPrefix("application/json") == true else { return false }
        guard let source = values("origin").first else { return true }
        return values("host").first.map { source == "https://" + $0 } ?? false
    }

    /// The body parsed as JSON, or `nil` if it is not valid JSON.
    package var json: JSON? { try? JSON(parsingUntrusted: body, valueLimit: 100_000) }
}
