internal import Basics
internal import NIOHTTP1

/// The start line and header fields of an HTTP message.
package struct HTTPHead<Start: Sendable & Equatable>: Sendable, Equatable {
    package let start: Start
    private let fields: HTTPHeaders

    /// - Throws: 400 if a field exceeds the `CombiningMarks` limit, and 501 for any transfer encoding but `chunked`.
    init(_ start: Start, fields: HTTPHeaders) throws(HTTPFailure) {
        (self.start, self.fields) = (start, fields)
        if fields.contains(where: { CombiningMarks.areExcessive(in: $0.value) }) {
            throw .malformed(CombiningMarks.complaint)
        }
        // The decoder accepts other encodings, but would pass the body on without undoing them.
        let encodings = values("transfer-encoding").map { $0.lowercased() }
        guard encodings.isEmpty || encodings == ["chunked"] else {
            throw HTTPFailure(501, "only the \"chunked\" transfer encoding is supported")
        }
    }

    /// Returns the values of all fields with a name, in order and without surrounding white space.
    ///
    /// - Parameter name: the field name, in any case.
    package func values(_ name: String) -> [String] {
        fields[name].map { value in
            // The decoder removes only leading white space.
            var bytes = value.utf8[...]
            while bytes.last == 0x20 || bytes.last == 0x09 { bytes.removeLast() }
            return String(decoding: bytes, as: UTF8.self)
        }
    }

    /// Returns whether a header field with a comma-separated value, such as `Connection`, contains a token.
    ///
    /// - Parameters:
    ///   - word: the token, in lower case. The comparison ignores case.
    ///   - name: the field name, in any case.
    package func lists(_ word: String, in name: String) -> Bool {
        fields[canonicalForm: name].contains { $0.lowercased() == word }
    }

    /// The size of the body that `Content-Length` announces, or `nil` if there is no such field.
    var contentLength: Int? {
        // The decoder has checked the digits, so they fail to parse only if the number overflows.
        values("content-length").first.map { Int($0) ?? .max }
    }
}
