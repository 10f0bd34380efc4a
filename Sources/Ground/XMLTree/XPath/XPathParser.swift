/// Parses XPath 1.0 without variables and namespace prefixes, which no CIB defines.
struct XPathParser {
    private typealias Step = XPathExpression.Step

    private struct Invalid: Error {}

    /// The maximum nesting depth of brackets.
    private static let depthLimit = 24
    /// The binary operators, grouped by precedence from lowest to highest. Within a group, a longer operator comes
    /// before its prefix (`<=` before `<`), so that the longest match is found first.
    private static let operators: [[XPathExpression.Operator]] = [
        [.or], [.and], [.equal, .unequal], [.lessOrEqual, .less, .greaterOrEqual, .greater], [.plus, .minus],
        [.times, .div, .mod], [.union],
    ]
    private static let nodeTypes: [String: XPathExpression.NodeTest] = [
        "node": .node, "text": .text, "comment": .nothing, "processing-instruction": .nothing,
    ]

    private var rest: ArraySlice<UInt8>
    private var depth = 0

    /// Parses an XPath expression.
    ///
    /// - Throws: `XMLFailure` `.expression` if the expression is invalid or nested too deeply.
    static func parse(_ text: String) throws(XMLFailure) -> XPathExpression {
        var parser = XPathParser(rest: Array(text.utf8)[...])
        if let expression = try? parser.expression(), parser.next == nil { return expression }
        guard parser.depth <= depthLimit else {
            throw XMLFailure(.expression, "an XPath expression has brackets nested deeper than \(depthLimit)")
        }
        throw XMLFailure(.expression, "\"\(text)\" is not an XPath expression that can be evaluated")
    }

    // MARK: - Tokens

    /// The next byte after any white space.
    private var next: UInt8? {
        mutating get {
            rest = rest.drop(while: \.isXMLSpace)
            return rest.first
        }
    }

    private mutating func takes(_ token: String) -> Bool {
        guard next != nil, rest.starts(with: token.utf8) else { return false }
        rest = rest.dropFirst(token.utf8.count)
        return true
    }

    private mutating func expect(_ token: String) throws(Invalid) {
        guard takes(token) else { throw Invalid() }
    }

    private mutating func name() -> String? {
        guard next?.startsName == true else { return nil }
        let name = rest.prefix {
            $0.startsName || $0.isDecimalDigit || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".")
        }
        rest = rest[name.endIndex...]
        return String(decoding: name, as: UTF8.self)
    }

    private mutating func literal() throws(Invalid) -> String? {
        guard let quote = next, quote == UInt8(ascii: "'") || quote == UInt8(ascii: "\"") else { return nil }
        guard let end = rest.dropFirst().firstIndex(of: quote) else { throw Invalid() }
        defer { rest = rest[(end + 1)...] }
        return String(decoding: rest[..<end].dropFirst(), as: UTF8.self)
    }

    private mutating func number() -> Double? {
        guard next != nil else { return nil }
        let digits = rest.prefix { $0.isDecimalDigit || $0 == UInt8(ascii: ".") }
        guard digits.contains(where: \.isDecimalDigit), let value = Double(String(decoding: digits, as: UTF8.self))
        else { return nil }
        rest = rest[digits.endIndex...]
        return value
    }

    // MARK: - Expressions

    private mutating func expression() throws(Invalid) -> XPathExpression {
        depth += 1
        guard depth <= Self.depthLimit else { throw Invalid() }
        let result = try operations(level: 0)
        depth -= 1
        return result
    }

    private mutating func operations(level: Int) throws(Invalid) -> XPathExpression {
        guard level < Self.operators.count else { return try path() }
        var signs: [(XPathExpression.Operator, XPathExpression)] = []
        while level == Self.operators.count - 1, takes("-") { signs.append((.times, .number(-1))) }
        let first = try operations(level: level + 1)
        var others: [(XPathExpression.Operator, XPathExpression)] = []
        while let found = takeOperator(level: level) { others.append((found, try operations(level: level + 1))) }
        let result = others.isEmpty ? first : .operations(first, others)
        return signs.isEmpty ? result : .operations(result, signs)
    }

    private mutating func takeOperator(level: Int) -> XPathExpression.Operator? {
        for candidate in Self.operators[level] where takes(candidate.rawValue) { return candidate }
        return nil
    }

    private mutating func primary() throws(Invalid) -> XPathExpression? {
        if let text = try literal() { return .literal(text) }
        if let value = number() { return .number(value) }
        if takes("(") {
            let inner = try expression()
            try expect(")")
            return inner
        }
        let start = rest
        guard let function = name().flatMap(XPathFunction.init), takes("(") else {
            rest = start
            return nil
        }
        var arguments: [XPathExpression] = []
        if !takes(")") {
            repeat { arguments.append(try expression()) } while takes(",")
            try expect(")")
        }
        guard function.argumentCounts.contains(arguments.count) else { throw Invalid() }
        return .call(function, arguments)
    }

    private mutating func predicates() throws(Invalid) -> [XPathExpression] {
        var predicates: [XPathExpression] = []
        while takes("[") {
            predicates.append(try expression())
            try expect("]")
        }
        return predicates
    }

    // MARK: - Paths

    private mutating func path() throws(Invalid) -> XPathExpression {
        var start = XPathExpression.root
        var steps: [Step] = []
        if let primary = try primary() {
            let predicates = try predicates()
            start = predicates.isEmpty ? primary : .filter(primary, predicates: predicates)
        } else if next != UInt8(ascii: "/") {
            (start, steps) = (.context, [try step()])
        } else if takesLoneSlash() {
            return .root
        }
        while takes("/") {
            let isDeep = rest.first == UInt8(ascii: "/") && takes("/")
            var step = try step()
            if isDeep, step.axis == .child, !step.predicates.contains(where: \.isPositional) {
                // This is equivalent, but needs only one pass.
                step.axis = .descendant
            } else if isDeep {
                steps.append(Step(axis: .descendantOrSelf, test: .node))
            }
            steps.append(step)
        }
        return steps.isEmpty ? start : .path(start, steps)
    }

    private mutating func takesLoneSlash() -> Bool {
        let following = rest.dropFirst().first { !$0.isXMLSpace }
        if let following, following.startsName || "/*@.".utf8.contains(following) { return false }
        return takes("/")
    }

    private mutating func step() throws(Invalid) -> Step {
        if takes("..") { return Step(axis: .parent, test: .node) }
        if takes(".") { return Step(axis: .current, test: .node) }
        var axis = XPathExpression.Axis.child
        let start = rest
        if takes("@") {
            axis = .attribute
        } else if let named = name().flatMap(XPathExpression.Axis.init), takes("::") {
            axis = named
        } else {
            rest = start
        }
        return Step(axis: axis, test: try nodeTest(), predicates: try predicates())
    }

    private mutating func nodeTest() throws(Invalid) -> XPathExpression.NodeTest {
        if takes("*") { return .anyName }
        guard let name = name() else { throw Invalid() }
        guard takes("(") else { return .name(name) }
        guard let test = Self.nodeTypes[name] else { throw Invalid() }
        if name == "processing-instruction" { _ = try literal() }
        try expect(")")
        return test
    }
}

extension UInt8 {
    var isDecimalDigit: Bool { self >= 0x30 && self <= 0x39 }
    fileprivate var startsName: Bool { (self | 0x20) >= 0x61 && (self | 0x20) <= 0x7A || self == 0x5F || self >= 0x80 }
}
