/// An XML tree that is indexed for evaluating XPath 1.0 expressions. Reuse it for several expressions, because indexing
/// takes longer than most evaluations.
///
/// Expressions come from clients, so every evaluation step is charged to a `WorkBudget`. Comments are not visible to
/// them.
package struct XPathDocument: Sendable {
    /// An XPath node: the root node, an element, an attribute or an element's text. Nodes sort in document order.
    struct Node: Comparable {
        static let document = Node(element: -1)
        static let textPart = Int32.max

        /// The document-order index of the element that this node is or belongs to.
        var element: Int32
        /// Which part of the element this node is: 0 for the element itself, 1 and up for its attributes, or `textPart`
        /// for its text.
        var part: Int32 = 0

        static func < (left: Node, right: Node) -> Bool {
            left.element != right.element ? left.element < right.element : left.part < right.part
        }
    }

    struct Entry {
        let element: XMLElement
        let parent: Int32
        /// The element's index among its parent's children, including those that are hidden from XPath.
        let index: Int32
        /// The document-order index of the first element that follows this one and its descendants.
        var end: Int32
    }

    /// The maximum length of an expression in a request, in bytes.
    private static let lengthLimit = 4096
    /// The maximum number of steps per expression, regardless of the request's budget. This also bounds its memory.
    private static let stepLimit = 50_000_000

    /// The document element.
    package let root: XMLElement
    /// The indexed elements, in document order.
    private(set) var entries: [Entry] = []

    /// Indexes a tree.
    ///
    /// - Parameter isOmitted: selects elements below the root that are hidden from expressions, along with their
    ///   descendants.
    /// - Complexity: linear in the number of elements.
    package init(_ root: XMLElement, omitting isOmitted: (XMLElement) -> Bool = { _ in false }) {
        self.root = root
        add(root, parent: -1, index: 0, isOmitted)
    }

    private mutating func add(_ element: XMLElement, parent: Int32, index: Int, _ isOmitted: (XMLElement) -> Bool) {
        let number = entries.count
        entries.append(Entry(element: element, parent: parent, index: Int32(index), end: 0))
        for (index, child) in element.children.enumerated() where !isOmitted(child) {
            add(child, parent: Int32(number), index: index, isOmitted)
        }
        entries[number].end = Int32(entries.count)
    }

    /// The cost of building the index, in `WorkBudget` steps.
    package var indexingSteps: Int { entries.count * 4 }

    /// Returns the elements that an expression selects, in document order. A selected attribute or text node yields its
    /// element, and XPath's root node yields the document element.
    ///
    /// - Throws: `XMLFailure` `.expression` if the expression is invalid or does not yield a node set, or
    ///   `.limitExceeded` if it takes too many steps.
    package func select(xpath: String, budget: inout WorkBudget) throws(XMLFailure) -> [XMLIndexPath] {
        guard (1...Self.lengthLimit).contains(xpath.utf8.count) else {
            throw XMLFailure(
                .expression,
                "an XPath expression must have 1 to \(Self.lengthLimit) bytes, but this one has \(xpath.utf8.count)")
        }
        guard let numbers = try numbers(selectedBy: xpath, &budget) else {
            throw XMLFailure(.expression, "\"\(xpath)\" does not select elements")
        }
        try budget.spend(numbers.count * 8)
        return numbers.map { number in
            let lineage = sequence(first: entries[number]) { $0.parent < 0 ? nil : entries[Int($0.parent)] }
            return lineage.map { Int($0.index) }.dropLast().reversed()
        }
    }

    /// Evaluates an XPath expression, and returns the document-order indices of the selected elements in ascending
    /// order. Returns `nil` if the expression does not yield a node set.
    fileprivate func numbers(selectedBy xpath: String, _ budget: inout WorkBudget) throws(XMLFailure) -> [Int]? {
        try budget.spend(xpath.utf8.count * 16)
        let expression = try XPathParser.parse(xpath)
        let value = try budget.lend(atMost: Self.stepLimit) { (budget) throws(XMLFailure) in
            var evaluator = XPathEvaluator(entries: entries, text: xpath, budget: budget)
            defer { budget = evaluator.budget }
            return try evaluator.value(of: expression, XPathEvaluator.Context(node: .document))
        }
        guard case .nodes(let nodes) = value else { return nil }
        var numbers: [Int] = []
        for number in nodes.map({ max(0, Int($0.element)) }) where number != numbers.last { numbers.append(number) }
        return numbers
    }
}

extension XMLElement {
    /// Returns the elements that an XPath expression selects, with this element as the root. There is no `WorkBudget`;
    /// only the step limit per expression applies.
    package func select(xpath: String) throws(XMLFailure) -> [XMLIndexPath] {
        var budget = WorkBudget.unlimited
        return try XPathDocument(self).select(xpath: xpath, budget: &budget)
    }

    /// Evaluates several XPath expressions, and returns one result for each. A result lists the selected elements by
    /// their index in document order, where this element has index 0.
    ///
    /// A result is `nil` if the expression cannot be evaluated. It is empty if the expression does not yield a node
    /// set; for example, a sum yields a number.
    package func numbers(selectedBy expressions: [String]) -> [[Int]?] {
        if expressions.isEmpty { return [] }
        let document = XPathDocument(self)
        return expressions.map { expression in
            var budget = WorkBudget.unlimited
            do { return try document.numbers(selectedBy: expression, &budget) ?? [] } catch { return nil }
        }
    }
}
