/// A parsed XPath 1.0 expression.
///
/// Operators of the same precedence form a list, so the depth of this tree is limited by the nesting of brackets alone.
///
/// - Source: W3C, XML Path Language 1.0.
indirect enum XPathExpression {
    enum Operator: String {
        case or, and, div, mod
        case equal = "="
        case unequal = "!="
        case less = "<"
        case lessOrEqual = "<="
        case greater = ">"
        case greaterOrEqual = ">="
        case plus = "+"
        case minus = "-"
        case times = "*"
        case union = "|"
    }

    enum Axis: String {
        case child, descendant, parent, ancestor, following, preceding, attribute, namespace
        case current = "self"
        case descendantOrSelf = "descendant-or-self"
        case ancestorOrSelf = "ancestor-or-self"
        case followingSibling = "following-sibling"
        case precedingSibling = "preceding-sibling"
    }

    enum NodeTest: Equatable {
        case name(String)
        case anyName
        case node
        case text
        /// A test for comments or processing instructions. It never matches, because they are hidden from expressions.
        case nothing
    }

    struct Step {
        var axis: Axis
        var test: NodeTest
        var predicates: [XPathExpression] = []
    }

    case literal(String)
    case number(Double)
    /// XPath's root node, the parent of the document element.
    case root
    /// The context node.
    case context
    case operations(XPathExpression, [(Operator, XPathExpression)])
    case call(XPathFunction, [XPathExpression])
    case filter(XPathExpression, predicates: [XPathExpression])
    case path(XPathExpression, [Step])

    /// Whether this expression, used as a predicate, may depend on the position of the context node.
    var isPositional: Bool {
        switch self {
        case .number: true
        case .operations(_, let rest):
            rest.contains { [.plus, .minus, .times, .div, .mod].contains($0.0) } || usesPosition
        case .call(let function, _): function.returnsNumber || usesPosition
        case .literal, .root, .context, .filter, .path: usesPosition
        }
    }

    private var usesPosition: Bool {
        switch self {
        case .literal, .number, .root, .context: false
        case .operations(let first, let rest): first.usesPosition || rest.contains { $0.1.usesPosition }
        case .call(let function, let arguments):
            function == .position || function == .last || arguments.contains(where: \.usesPosition)
        case .filter(let start, _), .path(let start, _): start.usesPosition
        }
    }
}

/// The functions of XPath 1.0's core library.
enum XPathFunction: String {
    case last, position, count, id, name, string, concat, contains, substring, translate
    case boolean, not, lang, number, sum, floor, ceiling, round
    case isTrue = "true"
    case isFalse = "false"
    case localName = "local-name"
    case namespaceURI = "namespace-uri"
    case startsWith = "starts-with"
    case substringBefore = "substring-before"
    case substringAfter = "substring-after"
    case stringLength = "string-length"
    case normalizeSpace = "normalize-space"

    var argumentCounts: ClosedRange<Int> {
        switch self {
        case .last, .position, .isTrue, .isFalse: 0...0
        case .name, .localName, .namespaceURI, .string, .stringLength, .normalizeSpace, .number: 0...1
        case .count, .id, .boolean, .not, .lang, .sum, .floor, .ceiling, .round: 1...1
        case .contains, .startsWith, .substringBefore, .substringAfter: 2...2
        case .substring: 2...3
        case .translate: 3...3
        case .concat: 2...Int.max
        }
    }

    var returnsNumber: Bool {
        [.last, .position, .count, .stringLength, .number, .sum, .floor, .ceiling, .round].contains(self)
    }
}
