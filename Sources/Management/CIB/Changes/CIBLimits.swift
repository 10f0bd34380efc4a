internal import RegularExpressions
package import XMLTree

/// The limits of what clients may put into the CIB.
///
/// They are well below those of every reader (the XML parser, the messages between nodes, the scheduler's worker process, Pacemaker's
/// libraries), so an accepted CIB can always be read again, also inside the envelope of a reply.
package enum CIBLimits {
    /// Elements within elements, the root included.
    package static let depth = 100
    /// Bytes of the CIB as indented text, without operation history and with every `id-ref` expanded. Escapes are not counted; they
    /// can make the text six times as long.
    package static let size = 32 << 20
    /// Bytes of the name of an element or attribute.
    static let nameLength = 255
    /// Bytes of an attribute's value, an element's text, or a comment.
    static let valueLength = 4 << 20
    /// Attributes of one element.
    static let attributeCount = XMLLimits.untrustedAttributes

    /// Checks an element that a client wants the cluster to keep, and everything below it.
    ///
    /// - Parameter ancestors: how many elements will be around it.
    /// - Throws: `.malformed` with the limit that is exceeded.
    package static func check(_ element: XMLElement, ancestors: Int, _ budget: inout WorkBudget) throws(CIBFailure) {
        do throws(CIBFailure) {
            guard ancestors < depth else { throw tooDeep }
            // This pays for validating it, too.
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
            return  // Matches nothing, as in Pacemaker.
        } catch { throw CIBFailure(.malformed, "\(name) \(error)") }
        try budget.charge(size)
    }

    static func check(attributeCount count: Int) throws(CIBFailure) {
        guard count > attributeCount else { return }
        throw CIBFailure(.malformed, "an element would have \(count) attributes, over the limit of \(attributeCount)")
    }

    static func check(text: String, _ budget: inout WorkBudget) throws(CIBFailure) {
        // Text outside ASCII is normalised whenever it is compared.
        try budget.charge(4 + (text.utf8Span.isKnownASCII ? 0 : 16 * text.utf8.count { $0 >= 0x80 }))
        guard text.utf8.count > valueLength else { return }
        throw CIBFailure(.malformed, "a value of \(text.utf8.count) bytes exceeds the limit of \(valueLength) bytes")
    }

    /// Names with a namespace or outside ASCII are not read back as they were written, or not at all.
    private static func check(name: String) throws(CIBFailure) {
        guard name.utf8.count <= nameLength else {
            throw CIBFailure(.malformed, "a name of \(name.utf8.count) bytes exceeds the limit of \(nameLength) bytes")
        }
        guard name.isXMLName, name != "xmlns", name.utf8.allSatisfy({ $0 < 0x80 && $0 != UInt8(ascii: ":") }) else {
            throw CIBFailure(
                .malformed, "\"\(name)\" cannot be a name in the CIB: use ASCII letters, digits, \"_\", \"-\" and \".\""
            )
        }
    }

    /// Checks how long libxml2 will take to validate a part of the CIB: quadratic in the number of an element's children.
    ///
    /// The limit does not grow with the CIB, or a user could raise it step by step.
    static func checkValidationWork(of element: XMLElement, isRestricted: Bool) throws(CIBFailure) {
        var work = 0
        var largest = element
        element.forEachDescendant { element in
            let count = element.children.count
            work += count * count / (XMLElement.listSections.contains(element.name) ? 16 : 2)
            if count > largest.children.count { largest = element }
        }
        guard work > (isRestricted ? 2_000_000 : 100_000_000) else { return }
        throw CIBFailure(
            .malformed,
            "the change exceeds the work limit for validation: \(largest.name) would have \(largest.children.count) child elements. "
                + "Split it into smaller parts", elementID: largest.id)
    }

    /// Checks the answer to a restricted user's query. Matches may contain each other, so it can be many times as large as the CIB.
    package static func checkAnswer(_ matches: [XMLElement], from root: XMLElement) throws(CIBFailure) {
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
                    .malformed, "the answer would exceed the limit of \(limit) bytes: select fewer elements")
            }
        }
    }

    static let tooDeep = CIBFailure(.malformed, "elements would be nested deeper than the CIB's limit of \(depth)")
}

extension WorkBudget {
    /// For one request of a client. It grows with the CIB, because most edits search it.
    ///
    /// - Parameters:
    ///   - isRestricted: whether access rules apply to the client.
    ///   - factor: multiplies the limit.
    package init(forRequestOn root: XMLElement, isRestricted: Bool, factor: Int = 1) {
        let elements = root.elementCount
        self.init(steps: factor * (isRestricted ? 2_000_000 + 200 * elements : 100_000_000 + 5000 * elements))
    }

    mutating func charge(_ steps: Int) throws(CIBFailure) {
        do { try spend(steps) } catch { throw CIBFailure(error) }
    }
}
