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
        try budget.charge(4)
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
