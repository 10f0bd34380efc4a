package import HTTPMessages
package import JSONText

/// A request of a browser, or of whoever else speaks HTTP.
package struct WebRequest: Sendable {
    package let head: HTTPHead<RequestLine>
    package let body: [UInt8]
    /// The address of the machine that asks.
    package let origin: String

    package init(head: HTTPHead<RequestLine>, body: [UInt8] = [], origin: String) {
        self.head = head
        self.body = body
        self.origin = origin
    }

    package var method: String { head.start.method == "HEAD" ? "GET" : head.start.method }

    /// Without the query; as it came, so nothing here is in need of an escape.
    package var path: String {
        String(head.start.target.prefix { $0 != "?" })
    }

    /// The value of a cookie, `nil` without it.
    func cookie(_ name: String) -> String? {
        for line in head.values("cookie") {
            for pair in line.split(separator: ";") {
                let parts = pair.drop { $0 == " " }.split(separator: "=", maxSplits: 1)
                if parts.count == 2, parts[0] == name { return String(parts[1]) }
            }
        }
        return nil
    }

    /// Whether a page of another site cannot have sent it: such a page may not send JSON without being asked about it first, which nobody
    /// answers here, and browsers say where a request comes from.
    var isFromOwnPage: Bool {
        guard head.values("content-type").first?.lowercased().hasPrefix("application/json") == true else {
            return false
        }
        guard let source = head.values("origin").first else { return true }
        return head.values("host").first.map { source == "https://" + $0 } ?? false
    }

    /// The body as JSON, `nil` when it is none.
    package var json: JSON? { try? JSON(parsingUntrusted: body, valueLimit: 100_000) }
}
