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
