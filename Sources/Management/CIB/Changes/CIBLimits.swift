internal import Basics
package import XMLTree

/// The limits on what clients may store in the CIB.
///
/// They are well below the limits of every reader (the XML parser, inter-node messages, the scheduler worker and
/// Pacemaker's libraries), so an accepted CIB can always be read back, even when wrapped in a reply.
package enum CIBLimits {
    /// The maximum nesting depth of elements, including the root.
    package static let depth = 100
    /// The maximum size in bytes of the CIB as indented text, without operation history and with every `id-ref`
    /// expanded. Escaping is not counted and can make the text up to six times longer.
    package static let size = 32 << 20
    /// The maximum length in bytes of an element or attribute name.
    static let nameLength = 255
    /// The maximum length in bytes of an attribute value, element text or comment.
    static let valueLength = 4 << 20
    /// The maximum number of attributes per element.
    static let attributeCount = XMLLimits.attributes
    /// The most `validationWork` that one change may cause, unless ACLs restrict the client.
    static let validationLimit = 100_000_000

    /// Checks an element from a client, including its descendants, against the limits.
    ///
    /// - Parameter ancestors: The number of ancestors that the element will have.
    /// - Throws: `.malformed`, naming the limit that is exceeded.
    package static func check(_ element: XMLElement, ancestors: Int, _ budget: inout WorkBudget) throws(CIBFailure) {
        do throws(CIBFailure) {
            guard ancestors < depth else { throw tooDeep }
            // This charge also covers schema validation.
            try budget.charge(200)
            try check(name: element.name)
            try check(attributeCount: element.attributes.count)
            for attribute in element.attributes { try check(attribute.name, attribute.value, &budget) }
            for text in [element.text] + element.comments { try check(text: text, &budget) }
        } catch {
            throw CIBFailure(error.code, error.message, line: Int(element.line))
        }
        for child in element.children { try check(child, ancestors: ancestors + 1, &budget) }
    }

    static func check(_ name: String, _ value: String, _ budget: inout WorkBudget) throws(CIBFailure) {
        try check(name: name)
        try check(text: value, &budget)
        guard name == "rsc-pattern" || name == "target-pattern" else { return }
        try budget.charge(value.utf8.count * 16)
        let size: Int
        do { size = try BoundedPattern(value).size } catch .invalid {
            return  // An invalid pattern matches nothing, as in Pacemaker.
        } catch { throw CIBFailure(.malformed, "\(name) \(error)") }
        try budget.charge(size)
    }

    static func check(attributeCount count: Int) throws(CIBFailure) {
        guard count > attributeCount else { return }
        throw CIBFailure(.malformed, "an element would have \(count) attributes, over the limit of \(attributeCount)")
    }

    static func check(text: String, _ budget: inout WorkBudget) throws(CIBFailure) {
        // Non-ASCII text is expensive, because it is normalized on every comparison.
        try budget.charge(4 + (text.utf8Span.isKnownASCII ? 0 : 16 * text.utf8.count { $0 >= 0x80 }))
        guard text.utf8.count > valueLength else { return }
        throw CIBFailure(.malformed, "a value of \(text.utf8.count) bytes exceeds the limit of \(valueLength) bytes")
    }

    /// Rejects names that are too long, have a namespace or are not ASCII. Such names might not be read back unchanged.
    private static func check(name: String) throws(CIBFailure) {
        guard name.utf8.count <= nameLength else {
            throw CIBFailure(.malformed, "a name of \(name.utf8.count) bytes exceeds the limit of \(nameLength) bytes")
        }
        guard name.isXMLName, name != "xmlns", name.utf8.allSatisfy({ $0 < 0x80 && $0 != UInt8(ascii: ":") }) else {
            throw CIBFailure(
                .malformed,
                "\"\(name)\" is not a valid name in the CIB: use only ASCII letters, digits, \"_\", \"-\" and \".\""
            )
        }
    }

    /// Rejects XML that would take libxml2 too long to validate. Validation time is quadratic in an element's number of
    /// children.
    ///
    /// This limit is fixed. If it grew with the CIB, as `WorkBudget` does, a user could raise it step by step.
    ///
    /// - Parameter isRestricted: Whether ACLs apply to the client.
    static func checkValidationWork(of element: XMLElement, isRestricted: Bool) throws(CIBFailure) {
        var work = 0
        var largest = element
        element.forEachDescendant { element in
            work += validationWork(of: element)
            if element.children.count > largest.children.count { largest = element }
        }
        guard work > (isRestricted ? 2_000_000 : validationLimit) else { return }
        throw tooWide(largest)
    }

    /// Returns the steps that validating the sequence of an element's children takes.
    static func validationWork(of element: XMLElement) -> Int {
        element.children.count * element.children.count / (XMLElement.listSections.contains(element.name) ? 16 : 2)
    }

    static func tooWide(_ largest: XMLElement) -> CIBFailure {
        CIBFailure(
            .malformed,
            "the change exceeds the work limit for validation: \(largest.name) would have \(largest.children.count) child elements. "
                + "Split that element into smaller ones", line: Int(largest.line), elementID: largest.id)
    }

    /// Rejects a query result that is much larger than the CIB itself, which can happen because matches may contain one
    /// another. Used for users who are subject to ACLs.
    package static func checkQueryResultSize(_ matches: [XMLElement], from root: XMLElement) throws(CIBFailure) {
        func size(of element: XMLElement) -> Int {
            element.attributes.reduce(16 + element.text.utf8.count) { $0 + 16 + $1.value.utf8.count }
                + element.children.reduce(0) { $0 + size(of: $1) }
        }
        guard matches.count > 1 else { return }
        let limit = size(of: root) + valueLength
        var total = 0
        for match in matches {
            total += size(of: match)
            if total > limit {
                throw CIBFailure(
                    .malformed, "the query result would exceed the limit of \(limit) bytes: select fewer elements")
            }
        }
    }

    static let tooDeep = CIBFailure(.malformed, "elements would be nested deeper than the CIB's limit of \(depth)")
}

extension WorkBudget {
    /// Creates the limit on how much work one client request may cause. The limit grows with the size of the CIB
    /// `root`, because most edits search the CIB.
    ///
    /// - Parameters:
    ///   - isRestricted: Whether ACLs apply to the client.
    ///   - factor: A multiplier for the limit.
    package init(forRequestOn root: XMLElement, isRestricted: Bool, factor: Int = 1) {
        let elements = root.elementCount
        self.init(steps: factor * (isRestricted ? 2_000_000 + 200 * elements : 100_000_000 + 5000 * elements))
    }

    mutating func charge(_ steps: Int) throws(CIBFailure) {
        do { try spend(steps) } catch { throw CIBFailure(error) }
    }
}
