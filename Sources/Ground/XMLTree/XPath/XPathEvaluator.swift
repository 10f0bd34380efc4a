/// Evaluates one XPath expression, and charges all work and memory to a budget.
struct XPathEvaluator {
    typealias Node = XPathDocument.Node

    enum Value {
        /// A node set, in document order and without duplicates.
        case nodes([Node])
        case string(String)
        case number(Double)
        case boolean(Bool)

        var isTrue: Bool {
            switch self {
            case .nodes(let nodes): !nodes.isEmpty
            case .string(let text): !text.isEmpty
            case .number(let number): number != 0 && !number.isNaN
            case .boolean(let value): value
            }
        }
    }

    struct Context {
        var node: Node
        var position = 1
        var size = 1
    }

    let entries: [XPathDocument.Entry]
    /// The text of the whole expression, for error messages.
    let text: String
    var budget: WorkBudget

    mutating func value(of expression: XPathExpression, _ context: Context) throws(XMLFailure) -> Value {
        try budget.spend(2)
        switch expression {
        case .literal(let text):
            try budget.spend(text.utf8.count / 8)
            return .string(text)
        case .number(let number): return .number(number)
        case .root: return .nodes([.document])
        case .context: return .nodes([context.node])
        case .call(let function, let arguments):
            var values: [Value] = []
            for argument in arguments { values.append(try value(of: argument, context)) }
            return try call(function, values, context)
        case .filter(let start, let predicates):
            return .nodes(try filter(try nodes(try value(of: start, context)), by: predicates))
        case .path(let start, let steps):
            var found = try nodes(try value(of: start, context))
            for step in steps where !found.isEmpty { found = try take(step, from: found) }
            try budget.spend(steps.count)
            return .nodes(found)
        case .operations(let first, let others):
            var result = try value(of: first, context)
            for (operation, operand) in others {
                if operation == .or && result.isTrue || operation == .and && !result.isTrue {
                    return .boolean(result.isTrue)
                }
                result = try apply(operation, result, try value(of: operand, context))
            }
            return result
        }
    }

    func nodes(_ value: Value) throws(XMLFailure) -> [Node] {
        if case .nodes(let nodes) = value { return nodes }
        throw XMLFailure(.expression, "\"\(text)\" is not an XPath expression that can be evaluated")
    }

    // MARK: - Operators

    private mutating func apply(
        _ operation: XPathExpression.Operator, _ left: Value, _ right: Value
    ) throws(XMLFailure) -> Value {
        switch operation {
        case .or, .and: .boolean(right.isTrue)
        case .union: .nodes(try ordered(try nodes(left) + nodes(right)))
        case .plus: .number(try number(left) + number(right))
        case .minus: .number(try number(left) - number(right))
        case .times: .number(try number(left) * number(right))
        case .div: .number(try number(left) / number(right))
        case .mod: .number(try number(left).truncatingRemainder(dividingBy: number(right)))
        case .equal, .unequal, .less, .lessOrEqual, .greater, .greaterOrEqual:
            .boolean(try compare(left, operation, right))
        }
    }

    private mutating func compare(
        _ left: Value, _ operation: XPathExpression.Operator, _ right: Value
    ) throws(XMLFailure) -> Bool {
        try budget.spend(1)
        let isEquality = operation == .equal || operation == .unequal
        switch (left, right) {
        case (.nodes, .boolean), (.boolean, .nodes):
            return try compare(.boolean(left.isTrue), operation, .boolean(right.isTrue))
        case (.nodes(let nodes), _):
            for node in nodes where try compare(.string(try string(of: node)), operation, right) { return true }
            return false
        case (_, .nodes(let nodes)):
            for node in nodes where try compare(left, operation, .string(try string(of: node))) { return true }
            return false
        case (.boolean, _) where isEquality, (_, .boolean) where isEquality:
            return (left.isTrue == right.isTrue) == (operation == .equal)
        case (.string(let one), .string(let other)) where isEquality:
            let isSame = Self.areSame(one, other)
            return isSame == (operation == .equal)
        default: break
        }
        let (one, other) = (try number(left), try number(right))
        return switch operation {
        case .less: one < other
        case .lessOrEqual: one <= other
        case .greater: one > other
        case .greaterOrEqual: one >= other
        default: (one == other) == (operation == .equal)
        }
    }

    // MARK: - Steps

    private mutating func take(_ step: XPathExpression.Step, from starts: [Node]) throws(XMLFailure) -> [Node] {
        var found: [Node] = []
        for start in starts {
            var (candidates, visited) = ([Node](), 1)
            walk(step.axis, from: start) { node in
                visited += 1
                if passes(node, step) { candidates.append(node) }
            }
            try budget.spend(visited + candidates.count * 3)
            found += try filter(candidates, by: step.predicates)
        }
        return try ordered(found)
    }

    private mutating func filter(_ nodes: [Node], by predicates: [XPathExpression]) throws(XMLFailure) -> [Node] {
        var nodes = nodes
        for predicate in predicates {
            if nodes.isEmpty { break }
            var kept: [Node] = []
            for (index, node) in nodes.enumerated() {
                let result = try value(of: predicate, Context(node: node, position: index + 1, size: nodes.count))
                let holds = if case .number(let number) = result { number == Double(index + 1) } else { result.isTrue }
                if holds { kept.append(node) }
            }
            nodes = kept
        }
        return nodes
    }

    private mutating func ordered(_ nodes: [Node]) throws(XMLFailure) -> [Node] {
        try budget.spend(nodes.count / 4)
        if nodes.count < 2 || zip(nodes, nodes.dropFirst()).allSatisfy({ $0 < $1 }) { return nodes }
        try budget.spend(nodes.count * 4)
        var result: [Node] = []
        for node in nodes.sorted() where node != result.last { result.append(node) }
        return result
    }

    private func passes(_ node: Node, _ step: XPathExpression.Step) -> Bool {
        let isPrincipal = step.axis == .attribute || node.part == 0 && node.element >= 0
        return switch step.test {
        case .name(let wanted): isPrincipal && Self.areSame(name(of: node), wanted)
        case .anyName: isPrincipal
        case .node: true
        case .text: node.part == Node.textPart
        case .nothing: false
        }
    }

    /// Returns the node's name, which is empty for the root node and for text nodes.
    func name(of node: Node) -> String {
        if node.element < 0 || node.part == Node.textPart { return "" }
        let number = Int(node.element)
        return node.part == 0
            ? entries[number].element.name : entries[number].element.attributes[Int(node.part) - 1].name
    }

    // MARK: - Axes

    /// Visits the nodes on an XPath axis, in reverse document order for reverse axes. An element's text comes before
    /// its children.
    private func walk(_ axis: XPathExpression.Axis, from node: Node, _ visit: (Node) -> Void) {
        switch axis {
        case .current: visit(node)
        case .namespace: break
        case .attribute:
            guard node.part == 0, node.element >= 0 else { return }
            for index in entries[Int(node.element)].element.attributes.indices {
                visit(Node(element: node.element, part: Int32(index + 1)))
            }
        case .child:
            guard node.part == 0 else { return }
            visitText(of: node.element, visit)
            visitSiblings(from: node.element + 1, to: end(of: node.element), visit)
        case .descendant, .descendantOrSelf:
            if axis == .descendantOrSelf { visit(node) }
            guard node.part == 0 else { return }
            visitText(of: node.element, visit)
            visitAll(node.element + 1..<end(of: node.element), visit)
        case .parent: parent(of: node).map(visit)
        case .ancestor, .ancestorOrSelf:
            var next = axis == .ancestor ? parent(of: node) : node
            while let current = next {
                visit(current)
                next = parent(of: current)
            }
        case .following: visitAll((node.part == 0 ? end(of: node.element) : node.element + 1)..<end(of: -1), visit)
        case .followingSibling:
            guard node.part == 0 || node.part == Node.textPart, let parent = parent(of: node) else { return }
            let first = node.part == 0 ? end(of: node.element) : node.element + 1
            visitSiblings(from: first, to: end(of: parent.element), visit)
        case .preceding:
            for number in (0..<max(0, node.element)).reversed() {
                visitText(of: number, visit)
                if end(of: number) <= node.element { visit(Node(element: number)) }
            }
        case .precedingSibling:
            guard node.part == 0, let parent = parent(of: node) else { return }
            var earlier: [Node] = []
            visitSiblings(from: parent.element + 1, to: node.element) { earlier.append($0) }
            for sibling in earlier.reversed() { visit(sibling) }
            visitText(of: parent.element, visit)
        }
    }

    /// Returns the document-order index just past the last descendant of `element`. A negative `element` stands for
    /// XPath's root node.
    func end(of element: Int32) -> Int32 { element < 0 ? Int32(entries.count) : entries[Int(element)].end }

    private func parent(of node: Node) -> Node? {
        if node.element < 0 { return nil }
        return Node(element: node.part == 0 ? entries[Int(node.element)].parent : node.element)
    }

    private func visitText(of element: Int32, _ visit: (Node) -> Void) {
        if element >= 0, !entries[Int(element)].element.text.isEmpty {
            visit(Node(element: element, part: Node.textPart))
        }
    }

    private func visitAll(_ elements: Range<Int32>, _ visit: (Node) -> Void) {
        for number in elements {
            visit(Node(element: number))
            visitText(of: number, visit)
        }
    }

    private func visitSiblings(from first: Int32, to limit: Int32, _ visit: (Node) -> Void) {
        var number = first
        while number < limit {
            visit(Node(element: number))
            number = end(of: number)
        }
    }
}

extension XPathEvaluator {
    /// Returns whether two strings have the same code points, as XPath requires. `==` would normalize them, at a cost
    /// that the budget does not count.
    fileprivate static func areSame(_ one: String, _ other: String) -> Bool {
        one.utf8.count == other.utf8.count && one.utf8.elementsEqual(other.utf8)
    }
}

// MARK: - Functions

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
