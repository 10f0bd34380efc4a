// Conversions between the four types of XPath, and its core functions.
extension XPathEvaluator {
    /// Returns a node's string-value as XPath defines it. For an element, that is its own text and that of all its
    /// descendants.
    mutating func string(of node: Node) throws(XMLFailure) -> String {
        var text = ""
        if node.part == 0 {
            let elements = max(0, node.element)..<end(of: node.element)
            try budget.spend(elements.count)
            for number in elements { text += entries[Int(number)].element.text }
        } else {
            let element = entries[Int(node.element)].element
            text = node.part == Node.textPart ? element.text : element.attributes[Int(node.part) - 1].value
        }
        try budget.spend(1 + text.utf8.count / 8)
        return text
    }

    private mutating func string(_ value: Value) throws(XMLFailure) -> String {
        switch value {
        case .string(let text): return text
        case .nodes(let nodes): return nodes.isEmpty ? "" : try string(of: nodes[0])
        case .boolean(let value): return value ? "true" : "false"
        case .number(let number):
            if let whole = Int(exactly: number) { return String(whole) }
            if number.isNaN { return "NaN" }
            return number.isFinite ? String(number) : number < 0 ? "-Infinity" : "Infinity"
        }
    }

    mutating func number(_ value: Value) throws(XMLFailure) -> Double {
        switch value {
        case .number(let number): return number
        case .boolean(let value): return value ? 1 : 0
        case .string, .nodes:
            let text = try string(value)
            try budget.spend(8 + text.utf8.count)
            let words = text.utf8.split(whereSeparator: \.isXMLSpace)
            guard words.count == 1, words[0].allSatisfy({ $0.isDecimalDigit || "-.".utf8.contains($0) }) else {
                return .nan
            }
            return Double(Substring(words[0])) ?? .nan
        }
    }

    /// Evaluates a call to one of XPath's core functions.
    ///
    /// - Precondition: `values` has a number of arguments that the function accepts.
    mutating func call(_ function: XPathFunction, _ values: [Value], _ context: Context) throws(XMLFailure) -> Value {
        try budget.spend(4)
        let first = values.first ?? .nodes([context.node])
        switch function {
        case .last: return .number(Double(context.size))
        case .position: return .number(Double(context.position))
        case .count: return .number(Double(try nodes(first).count))
        // Without a DTD, no attribute has the type ID.
        case .id: return .nodes([])
        case .name, .localName: return .string(try nodes(first).first.map { name(of: $0) } ?? "")
        case .namespaceURI: return .string("")
        case .boolean: return .boolean(first.isTrue)
        case .not: return .boolean(!first.isTrue)
        case .isTrue: return .boolean(true)
        case .isFalse, .lang: return .boolean(false)
        case .number: return .number(try number(first))
        case .floor: return .number(try number(first).rounded(.down))
        case .ceiling: return .number(try number(first).rounded(.up))
        case .round: return .number(try rounded(first))
        case .sum:
            var sum = 0.0
            for node in try nodes(first) { sum += try number(.nodes([node])) }
            return .number(sum)
        case .string: return .string(try string(first))
        case .stringLength: return .number(Double(try scalars(first).count))
        case .concat:
            var joined: [Unicode.Scalar] = []
            for value in values { joined += try scalars(value) }
            return Self.string(joined)
        case .normalizeSpace:
            let words = try scalars(first).split { $0.isASCII && UInt8($0.value).isXMLSpace }
            return Self.string(words.joined(separator: [" "]))
        case .startsWith: return .boolean(try scalars(first).starts(with: scalars(values[1])))
        case .contains, .substringBefore, .substringAfter:
            let (whole, part) = (try scalars(first), try scalars(values[1]))
            let place = try find(part, in: whole)
            if function == .contains { return .boolean(place != nil) }
            guard let place else { return .string("") }
            return Self.string(function == .substringBefore ? whole[..<place] : whole[(place + part.count)...])
        case .substring:
            let start = try rounded(values[1])
            let end = values.count > 2 ? start + (try rounded(values[2])) : .infinity
            let kept = try scalars(first).enumerated().filter {
                Double($0.offset + 1) >= start && Double($0.offset + 1) < end
            }
            return Self.string(kept.map(\.element))
        case .translate:
            let (whole, old, new) = (try scalars(first), try scalars(values[1]), try scalars(values[2]))
            try budget.spend(whole.count * old.count / 8)
            return Self.string(
                whole.compactMap { scalar -> Unicode.Scalar? in
                    guard let index = old.firstIndex(of: scalar) else { return scalar }
                    return index < new.count ? new[index] : nil
                })
        }
    }

    private mutating func rounded(_ value: Value) throws(XMLFailure) -> Double {
        (try number(value) + 0.5).rounded(.down)
    }

    private mutating func scalars(_ value: Value) throws(XMLFailure) -> [Unicode.Scalar] {
        let text = try string(value)
        try budget.spend(4 + text.utf8.count)
        return Array(text.unicodeScalars)
    }

    private static func string(_ scalars: some Sequence<Unicode.Scalar>) -> Value {
        .string(String(String.UnicodeScalarView(scalars)))
    }

    private mutating func find(_ part: [Unicode.Scalar], in whole: [Unicode.Scalar]) throws(XMLFailure) -> Int? {
        if part.isEmpty { return 0 }
        for start in whole.indices where whole[start] == part[0] {
            try budget.spend(1 + part.count / 8)
            if whole[start...].starts(with: part) { return start }
        }
        return nil
    }
}
