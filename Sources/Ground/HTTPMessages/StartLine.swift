/// The first line of an HTTP request or response.
package protocol StartLine: Sendable, Equatable {
    /// Parses a start line.
    ///
    /// - Parameter line: the line without its CR LF. It contains no control characters except tabs.
    init(_ line: ArraySlice<UInt8>) throws(HTTPFailure)

    /// How the body is delimited if no header field specifies that.
    var bodyWithoutLength: HTTPBody { get }
    /// Whether chunked encoding is allowed.
    var allowsChunks: Bool { get }
}

/// How a message body is delimited.
package enum HTTPBody: Sendable, Equatable {
    /// There is no body, regardless of the header fields.
    case none
    /// The body has this many bytes, possibly 0.
    case length(Int)
    case chunked
    /// The body ends when the connection closes.
    case untilClosed
}

/// The first line of a request, as in `GET /v1/status HTTP/1.1`.
package struct RequestLine: StartLine {
    /// The method as received. Methods are case-sensitive.
    package let method: String
    /// The path and query as received: percent-encoded, visible ASCII only.
    package let target: String
    /// Whether the client uses HTTP/1.0, which has no chunked encoding and closes the connection after each response.
    package let isHTTP10: Bool

    package var bodyWithoutLength: HTTPBody { .length(0) }
    package var allowsChunks: Bool { !isHTTP10 }

    package init(_ line: ArraySlice<UInt8>) throws(HTTPFailure) {
        let words = line.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
        guard words.count == 3, !words[0].isEmpty, words[0].allSatisfy(\.isTokenCharacter), !words[1].isEmpty,
            words[1].allSatisfy({ 0x21...0x7E ~= $0 })
        else { throw .malformed("malformed request line: expected \"GET /path HTTP/1.1\"") }
        isHTTP10 = try Self.isOld(version: words[2])
        method = String(decoding: words[0], as: UTF8.self)
        target = String(decoding: words[1], as: UTF8.self)
    }

    private static func isOld(version: ArraySlice<UInt8>) throws(HTTPFailure) -> Bool {
        guard version.starts(with: "HTTP/".utf8), let major = version.dropFirst(5).first, major.isDigit else {
            throw .malformed("the request line does not end with an HTTP version")
        }
        let rest = Array(version.dropFirst(6))
        guard major == UInt8(ascii: "1"), rest.count == 2, rest[0] == UInt8(ascii: "."), rest[1].isDigit else {
            throw HTTPFailure(505, "only HTTP/1.0 and HTTP/1.1 are supported")
        }
        return rest[1] == UInt8(ascii: "0")
    }
}

/// The first line of a response, as in `HTTP/1.1 200 OK`.
package struct StatusLine: StartLine {
    /// The HTTP status code, from 100 to 599.
    package let status: Int

    package var allowsChunks: Bool { true }
    package var bodyWithoutLength: HTTPBody {
        status < 200 || status == 204 || status == 304 ? .none : .untilClosed
    }

    package init(_ line: ArraySlice<UInt8>) throws(HTTPFailure) {
        let words = line.split(separator: UInt8(ascii: " "), maxSplits: 2, omittingEmptySubsequences: false)
        guard words.count >= 2, words[0].starts(with: "HTTP/1.".utf8), words[1].count == 3,
            let status = Int(String(decoding: words[1], as: UTF8.self)), 100..<600 ~= status
        else { throw .malformed("malformed status line: expected \"HTTP/1.1 200 OK\"") }
        self.status = status
    }
}

extension UInt8 {
    var isDigit: Bool { UInt8(ascii: "0")...UInt8(ascii: "9") ~= self }

    /// Whether the byte is valid in a method or field name: `tchar` in RFC 9110, 5.6.2.
    var isTokenCharacter: Bool {
        switch self {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"):
            true
        default: "!#$%&'*+-.^_`|~".utf8.contains(self)
        }
    }
}
