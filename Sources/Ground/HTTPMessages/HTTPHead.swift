internal import ClusterTypes

/// What a message of HTTP says before its body.
package struct HTTPHead<Start: StartLine>: Sendable, Equatable {
    private struct Field: Sendable, Equatable {
        /// In lower case.
        var name: String
        var value: String
    }

    package let start: Start
    private var fields: [Field] = []

    init(_ start: Start) { self.start = start }

    /// The values of all fields of a name, in their order, without blanks around them.
    ///
    /// - Parameter name: in lower case.
    package func values(_ name: String) -> [String] { fields.filter { $0.name == name }.map(\.value) }

    /// Whether a field that is a list, such as `Connection`, has a word.
    ///
    /// - Parameters:
    ///   - name: in lower case.
    ///   - word: in lower case; its case in the message does not matter.
    package func lists(_ word: String, in name: String) -> Bool {
        values(name).contains { value in
            value.utf8.split(separator: UInt8(ascii: ",")).contains { member in
                String(decoding: member.withoutBlanks, as: UTF8.self).lowercased() == word
            }
        }
    }

    /// Reads a line: `Name: value`. A line that goes on with the next one is refused, as RFC 9112, 5.2 has it.
    mutating func add(_ line: ArraySlice<UInt8>) throws(HTTPFailure) {
        guard let colon = line.firstIndex(of: UInt8(ascii: ":")), colon > line.startIndex,
            line[..<colon].allSatisfy(\.isTokenCharacter)
        else { throw .malformed("a field of the head is not like \"Name: value\"") }
        let name = String(decoding: line[..<colon], as: UTF8.self).lowercased()
        let value = String(decoding: line[(colon + 1)...].withoutBlanks, as: UTF8.self)
        if CombiningMarks.areExcessive(in: value) { throw .malformed(CombiningMarks.complaint) }
        fields.append(Field(name: name, value: value))
    }

    /// How the body's end is found. Whatever two readers could understand in two ways is refused: RFC 9112, 6.3.
    func body() throws(HTTPFailure) -> HTTPBody {
        guard start.bodyWithoutLength != .none else { return .none }
        let (codings, lengths) = (values("transfer-encoding"), values("content-length"))
        if !codings.isEmpty {
            guard codings.count == 1, codings[0].lowercased() == "chunked" else {
                throw HTTPFailure(501, "the only transfer encoding that is understood is \"chunked\"")
            }
            guard lengths.isEmpty, start.allowsChunks else {
                throw .malformed("a body has either a length or, since HTTP/1.1, chunks")
            }
            return .chunked
        }
        guard let length = lengths.first else { return start.bodyWithoutLength }
        guard lengths.count == 1, !length.isEmpty, length.utf8.allSatisfy(\.isDigit) else {
            throw .malformed("the length of the body is not one number")
        }
        // Digits that make no number are too many.
        return .length(Int(length) ?? .max)
    }
}

extension BidirectionalCollection<UInt8> {
    /// Without spaces and tabs at both ends.
    fileprivate var withoutBlanks: SubSequence {
        var rest = self[...]
        while let first = rest.first, first == 0x20 || first == 0x09 { rest.removeFirst() }
        while let last = rest.last, last == 0x20 || last == 0x09 { rest.removeLast() }
        return rest
    }
}
