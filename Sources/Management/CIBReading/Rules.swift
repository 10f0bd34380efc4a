package import Basics
package import XMLTree

/// The inputs to rule evaluation, other than the time.
package struct RuleContext {
    package var nodeAttributes: [String: String]?
    package var parameters: [String: String]?
    package var meta: [String: String]?
    package var agent: (standard: String, provider: String?, type: String)?
    package var operationName: String?
    package var operationInterval: UInt32 = 0
    /// The submatches `%0` to `%9` of the `rsc-pattern` that matched the resource.
    package var captures: [String] = []

    package init(nodeAttributes: [String: String]? = nil) { self.nodeAttributes = nodeAttributes }
}

/// Evaluates rules at a fixed time, and tracks when a result will next change.
package struct RuleEvaluator {
    /// References can make a rule contain itself, or another rule many times. Conditions beyond these limits are false.
    private static let depthLimit = 64
    private static let conditionLimit = 10_000

    private let clock: CivilClock?
    let references: References
    /// The earliest time at which an evaluated rule will change its result, in seconds since the epoch.
    package private(set) var nextChange: Int64?
    private var conditionsLeft = 0

    /// - Parameter clock: The time. Without one, every condition on the date is false.
    package init(clock: CivilClock?, references: References) {
        self.clock = clock
        self.references = references
    }

    private mutating func noteChange(at epoch: Int64) {
        if let nextChange, nextChange <= epoch { return }
        nextChange = epoch
    }

    /// Returns whether the rule is satisfied. Malformed conditions are false.
    package mutating func passes(_ element: XMLElement, _ context: RuleContext) -> Bool {
        conditionsLeft = Self.conditionLimit
        return passes(element, context, depth: 0)
    }

    private mutating func passes(_ element: XMLElement, _ context: RuleContext, depth: Int) -> Bool {
        let rule = references.resolve(element)
        guard rule.id != nil, depth < Self.depthLimit else { return false }
        let isAny: Bool
        switch rule["boolean-op"]?.lowercased() {
        case nil, "and": isAny = false
        case "or": isAny = true
        default: return false
        }
        let conditions = rule.children
        if conditions.isEmpty { return true }
        for condition in conditions {
            guard conditionsLeft > 0 else { return false }
            conditionsLeft -= 1
            let passed = passesCondition(condition, context, depth: depth)
            if passed && isAny { return true }
            if !passed && !isAny { return false }
        }
        return !isAny
    }

    private mutating func passesCondition(_ condition: XMLElement, _ context: RuleContext, depth: Int) -> Bool {
        guard condition.id != nil || condition.name == "rule" else { return false }
        return switch condition.name {
        case "rule": passes(condition, context, depth: depth + 1)
        case "expression": passesComparison(condition, context)
        case "date_expression": passesDate(condition)
        case "rsc_expression": passesAgent(condition, context)
        case "op_expression": passesOperation(condition, context)
        default: false
        }
    }

    // MARK: - Agents and operations

    private func passesAgent(_ expression: XMLElement, _ context: RuleContext) -> Bool {
        func matches(_ wanted: String?, _ actual: String?) -> Bool { wanted == nil || wanted == actual }
        return matches(expression["class"], context.agent?.standard)
            && matches(expression["provider"], context.agent?.provider)
            && matches(expression["type"], context.agent?.type)
    }

    private func passesOperation(_ expression: XMLElement, _ context: RuleContext) -> Bool {
        guard expression["name"] == context.operationName else { return false }
        guard let interval = expression["interval"] else { return true }
        return TextValue.interval(interval) == context.operationInterval
    }

    // MARK: - Attributes

    private func passesComparison(_ expression: XMLElement, _ context: RuleContext) -> Bool {
        guard let pattern = expression["attribute"], let operation = expression["operation"]?.lowercased() else {
            return false
        }
        let actual = context.nodeAttributes?[expandCaptures(pattern, context.captures)]
        switch operation {
        case "defined": return expression["value"] == nil && actual != nil
        case "not_defined": return expression["value"] == nil && actual == nil
        default: break
        }
        guard let value = expression["value"] else { return false }
        let reference: String?
        switch expression["value-source"]?.lowercased() {
        case nil, "literal": reference = value
        case "param": reference = context.parameters?[value]
        case "meta": reference = context.meta?[value]
        default: return false
        }
        guard let kind = ComparisonKind(expression["type"], operation, actual, reference) else { return false }
        let order = kind.compare(actual, reference)
        switch operation {
        case "eq": return order == 0
        case "ne": return order != 0
        case "lt": return actual != nil && reference != nil && order < 0
        case "lte": return actual != nil && reference != nil && order <= 0
        case "gt": return actual != nil && reference != nil && order > 0
        case "gte": return actual != nil && reference != nil && order >= 0
        default: return false
        }
    }

    // MARK: - Dates

    private mutating func passesDate(_ expression: XMLElement) -> Bool {
        guard let clock else { return false }
        let (judgement, nextChange) = DateExpression(expression, clock: clock).evaluate()
        if let nextChange { noteChange(at: nextChange) }
        return judgement == .within
    }
}

/// Replaces `%1` to `%9` with the submatches of the resource pattern.
package func expandCaptures(_ text: String, _ captures: [String]) -> String {
    guard !captures.isEmpty, text.contains("%") else { return text }
    var result = ""
    var characters = Array(text)[...]
    while let first = characters.popFirst() {
        if first == "%", let digit = characters.first?.wholeNumberValue {
            characters = characters.dropFirst()
            if digit >= 0, digit < captures.count { result += captures[digit] }
        } else {
            result.append(first)
        }
    }
    return result
}

/// The `type` of an attribute expression, which determines how its operands are compared.
enum ComparisonKind {
    case string, integer, number, version

    init?(_ type: String?, _ operation: String, _ left: String?, _ right: String?) {
        switch type?.lowercased() {
        case "string": self = .string
        case "integer": self = .integer
        case "number": self = .number
        case "version": self = .version
        case nil:
            if operation == "eq" || operation == "ne" {
                self = .string
            } else {
                self = left?.contains(".") == true || right?.contains(".") == true ? .number : .integer
            }
        default: return nil
        }
    }

    /// Compares two values as this type. The result is negative if `left` is less, 0 if they are equal, and positive if
    /// it is greater. A missing value is less than any other.
    func compare(_ left: String?, _ right: String?) -> Int {
        guard let right else { return left == nil ? 0 : 1 }
        guard let left else { return -1 }
        switch self {
        case .string: return compareStrings(left, right)
        case .integer:
            guard let a = TextValue.leadingInteger(left), let b = TextValue.leadingInteger(right) else {
                return compareStrings(left, right)
            }
            return a < b ? -1 : a > b ? 1 : 0
        case .number:
            guard let a = leadingNumber(left), let b = leadingNumber(right) else { return compareStrings(left, right) }
            return a < b ? -1 : a > b ? 1 : 0
        case .version: return compareVersions(left, right)
        }
    }

    private func compareStrings(_ left: String, _ right: String) -> Int {
        let (a, b) = (Array(left.lowercased().utf8), Array(right.lowercased().utf8))
        return a == b ? 0 : a.lexicographicallyPrecedes(b) ? -1 : 1
    }

    private func leadingNumber(_ text: String) -> Double? {
        let allowed = text.drop { $0 == " " }.prefix { $0.isASCII && ($0.isNumber || "+-.eE".contains($0)) }
        var candidate = String(allowed)
        while !candidate.isEmpty {
            if let value = Double(candidate) { return value }
            candidate.removeLast()
        }
        return nil
    }
}

/// Compares dotted versions number by number; missing parts count as 0.
package func compareVersions(_ left: String, _ right: String) -> Int {
    func parts(_ text: String) -> [Int64] {
        text.split(separator: ".", omittingEmptySubsequences: false).map { TextValue.leadingInteger(String($0)) ?? 0 }
    }
    let (a, b) = (parts(left), parts(right))
    for position in 0..<max(a.count, b.count) {
        let (x, y) = (position < a.count ? a[position] : 0, position < b.count ? b[position] : 0)
        if x != y { return x < y ? -1 : 1 }
    }
    return 0
}
