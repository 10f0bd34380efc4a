internal import Basics

/// The decoded path segments and query parameters of a request URL.
struct RequestTarget: Equatable {
    var path: [String] = []
    var query: [String: String] = [:]

    /// Parses the percent-encoded path and query of a request.
    ///
    /// - Throws: `RouteFailure` 400 if the text does not begin with `/` or has an invalid percent escape.
    init(_ text: String) throws(RouteFailure) {
        guard let parts = URLParts(text) else { throw .malformedURL }
        path = try parts.path.map(Self.text)
        for (name, value) in parts.query { query[try Self.text(name)] = try Self.text(value) }
    }

    private static func text(_ bytes: [UInt8]) throws(RouteFailure) -> String {
        guard !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self),
            !CombiningMarks.areExcessive(in: text)
        else { throw .malformedURL }
        return text
    }
}
