internal import ClusterTypes

/// The start line and header fields of an HTTP message.
package struct HTTPHead<Start: StartLine>: Sendable, Equatable {
    private struct Field: Sendable, Equatable {
        /// The field name, in lower case.
        var name: String
        var value: String
    }

    package let start: Start
    private var fields: [Field] = []

    init(_ start: Start) { self.start = start }

    /// Returns the values of all fields with a name, in order and without surrounding white space.
    ///
    /// - Parameter name: in lower case.
    package func values(_ name: String) -> [String] { fields.filter { $0.name == name }.map(\.value) }

    /// Returns whether a header field with a comma-separated value, such as `Connection`, contains a token.
    ///
    /// - Parameters:
    ///   - word: the token, in lower case. The comparison ignores case.
    ///   - name: the field name, in lower case.
    package func lists(_ word: String, in name: String) -> Bool {
        values(name).contains { value in
            value.utf8.split(separator: UInt8(ascii: ",")).contains { member in
                String(decoding: member.withoutBlanks, as: UTF8.self).lowercased() == word
            }
        }
    }

    /// Parses a `Name: value` line. Folded lines are rejected, as RFC 9112, 5.2 allows.
    mutating func add(_ line: ArraySlice<UInt8>) throws(HTTPFailure) {
        guard let colon = line.firstIndex(of: UInt8(ascii: ":")), colon > line.startIndex,
            line[..<colon].allSatisfy(\.isTokenCharacter)
        else { throw .malformed("malformed header field: expected \"Name: value\"") }
        let name = String(decoding: line[..<colon], as: UTF8.self).lowercased()
        let value = String(decoding: line[(colon + 1)...].withoutBlanks, as: UTF8.self)
        if CombiningMarks.areExcessive(in: value) { throw .malformed(CombiningMarks.complaint) }
        fields.append(Field(name: name, value: value))
    }

    /// Determines how the body is delimited. Ambiguous framing is rejected (RFC 9112, 6.3).
    func body() throws(HTTPFailure) -> HTTPBody {
        guard start.bodyWithoutLength != .none else { return .none }
        let (codings, lengths) = (values("transfer-encoding"), values("content-length"))
        if !codings.isEmpty {
            guard codings.count == 1, codings[0].lowercased() == "chunked" else {
                throw HTTPFailure(501, "only the \"chunked\" transfer encoding is supported")
            }
            guard lengths.isEmpty, start.allowsChunks else {
                throw .malformed("chunked encoding requires HTTP/1.1 and no Content-Length")
            }
            return .chunked
        }
        guard let length = lengths.first else { return start.bodyWithoutLength }
        guard lengths.count == 1, !length.isEmpty, length.utf8.allSatisfy(\.isDigit) else {
            throw .malformed("Content-Length must be a single number")
        }
        // If the digits do not parse, the number has overflowed.
        return .length(Int(length) ?? .max)
    }
}

extension BidirectionalCollection<UInt8> {
    /// The bytes without leading and trailing spaces and tabs.
    fileprivate var withoutBlanks: SubSequence {
        var rest = self[...]
        while let first = rest.first, first == 0x20 || first == 0x09 { rest.removeFirst() }
        while let last = rest.last, last == 0x20 || last == 0x09 { rest.removeLast() }
        return rest
    }
}
