package import XMLTree

/// Validates a CIB against a schema version.
package struct SchemaCheck {
    private static let library = RelaxNGLibrary<SchemaVersion> { CIBGrammar($0).text }
    /// Schemas for a single configuration section. Validating against the full schema is slower, because the cost
    /// depends on what all sections may contain.
    private static let sections = RelaxNGLibrary<SchemaVersion> { CIBGrammar($0).textOfSections }

    private let root: XMLElement
    /// The XML that is actually validated: the CIB without its status, its text content and any unchanged parts.
    fileprivate let checked: XMLElement
    /// The configuration sections that a change affected, or `nil` if the whole CIB must be validated.
    private let changedSections: [XMLElement]?

    /// Prepares a CIB for validation.
    ///
    /// - Parameter before: The CIB before a change, if any. Parts that have not changed since are not validated again.
    package init(_ root: XMLElement, changing before: XMLElement? = nil) {
        self.root = root
        var checked = root
        if let index = checked.childIndex("status") { checked.children[index] = XMLElement("status") }
        if let before = before?.child("configuration") {
            checked.withChild("configuration") { $0.omitUnchanged(in: before) }
        }
        // Text content has no meaning in a CIB. Pacemaker drops it on reading.
        if checked.hasText { checked.removeText() }
        if checked.hasDeepRules { checked.flattenRules() }
        self.checked = checked
        changedSections = before.flatMap { checked.sectionsChanged(since: $0) }
    }

    /// Whether the CIB is valid for a schema version and all its references resolve.
    ///
    /// - Complexity: Linear in the size of the configuration.
    package func conforms(to version: SchemaVersion) -> Bool {
        do {
            guard try Self.library.schema(version).violation(in: checked) == nil else { return false }
        } catch {
            return false
        }
        return danglingReference(version) == nil
    }

    /// Returns the first violation of a schema version, with its line and element ID, or `nil` if there is none.
    /// References are not checked.
    package func violation(of version: SchemaVersion) -> CIBFailure? {
        if let changedSections, let schema = try? Self.sections.schema(version),
            changedSections.allSatisfy({ (try? schema.violation(in: $0)) == .some(nil) })
        {
            return nil
        }
        let violation: RelaxNGSchema.Violation?
        do { violation = try Self.library.schema(version).violation(in: checked) } catch { return CIBFailure(error) }
        guard let violation else { return nil }
        if let duplicate = ConfigurationIndex(configuration).duplicates.first {
            return CIBFailure(
                .schemaViolation, duplicate.message, line: duplicate.line, elementID: duplicate.elementID)
        }
        return SchemaExplanation(version)?.firstViolation(in: checked) ?? CIBFailure(violation.failure)
    }

    /// Returns the first reference to an ID that does not exist in the configuration.
    package func danglingReference(_ version: SchemaVersion) -> CIBFailure? {
        danglingReference(version, ConfigurationIndex(configuration))
    }

    func danglingReference(_ version: SchemaVersion, _ index: ConfigurationIndex) -> CIBFailure? {
        let check = ReferenceCheck(index, allowsUnknownTagMembers: version >= SchemaVersion(3, 3))
        guard let dangling = check.firstDangling(in: configuration) else { return nil }
        return CIBFailure(.schemaViolation, dangling.message, line: dangling.line, elementID: dangling.elementID)
    }

    private var configuration: XMLElement { root.child("configuration") ?? XMLElement("configuration") }

    /// Returns the oldest schema version, starting at `first`, for which the CIB is valid.
    package func oldestConforming(from first: SchemaVersion? = nil) -> SchemaVersion? {
        SchemaVersion.all.first { $0 >= first ?? $0 && conforms(to: $0) }
    }
}

extension XMLElement {
    /// The sections whose elements can be validated independently of their siblings.
    static let listSections: Set<String> = [
        "nodes", "resources", "constraints", "tags", "alerts", "fencing-topology",
    ]

    /// Removes from this configuration everything that is the same in `other`, so that only the changes are validated.
    /// Changed sections are kept. In a section that is a list of independent elements (`listSections`), only the
    /// changed elements are kept.
    ///
    /// - Complexity: Linear in the number of direct children of the changed sections.
    mutating func omitUnchanged(in other: XMLElement) {
        // Comparing unmodified sections is fast, because they share storage.
        for index in children.indices {
            guard let former = other.child(children[index].name) else { continue }
            if former == children[index] {
                children[index] = XMLElement(children[index].name)
            } else if Self.listSections.contains(former.name) {
                children[index].omitEnds(sharedWith: former)
            }
        }
    }

    /// Returns the configuration sections that have new content. Returns `nil` if the change also affects something
    /// outside the sections, such as an attribute of the `cib` element.
    ///
    /// - Parameter before: The CIB before the change.
    /// - Precondition: The unchanged parts have been removed from this CIB with `omitUnchanged(in:)`.
    fileprivate func sectionsChanged(since before: XMLElement) -> [XMLElement]? {
        guard attributes == before.attributes, children.map(\.name) == before.children.map(\.name),
            let new = child("configuration"), let old = before.child("configuration"),
            new.attributes == old.attributes, new.children.map(\.name) == old.children.map(\.name)
        else { return nil }
        return new.children.filter { !$0.children.isEmpty || !$0.attributes.isEmpty }
    }

    /// Removes the children at the start and at the end of this element that equal those at the start and end of
    /// `other`.
    private mutating func omitEnds(sharedWith other: XMLElement) {
        let shorter = min(children.count, other.children.count)
        var (first, last) = (0, 0)
        while first < shorter, children[first] == other.children[first] { first += 1 }
        while last < shorter - first,
            children[children.count - 1 - last] == other.children[other.children.count - 1 - last]
        { last += 1 }
        children = Array(children[first..<(children.count - last)])
    }
}

extension CIBDocument {
    /// Validates the CIB after a change. Unlike `validate()`, it ignores violations in the parts that did not change.
    ///
    /// - Complexity: Only the changed elements are validated against the schema.
    ///
    /// - Parameter admit: Receives the XML that is about to be validated, and may reject it.
    func validate(changing before: CIBDocument, admit: (XMLElement) throws(CIBFailure) -> Void) throws(CIBFailure) {
        if case .unknown(let name) = DeclaredSchema(root), before.schemaName != schemaName {
            throw CIBFailure(.unknownSchema, "unknown schema \"\(name)\"")
        }
        guard case .version(let version) = DeclaredSchema(root), before.schemaName == schemaName else {
            try admit(SchemaCheck(root).checked)
            try validate()
            return
        }
        let index = ConfigurationIndex(configuration)
        // Only the schema can decide whether a duplicate ID is allowed, and it needs the whole CIB for that.
        let check = SchemaCheck(root, changing: index.duplicates.isEmpty ? before.root : nil)
        try admit(check.checked)
        if let violation = check.violation(of: version) { throw violation }
        if let dangling = check.danglingReference(version, index) { throw dangling }
    }

    /// Validates the CIB against the schema in its `validate-with` attribute, and checks that every ID reference
    /// resolves.
    ///
    /// If `validate-with` is missing or names a draft or pre-1.0 schema, the CIB must be valid for at least one known
    /// schema. If it names an unknown schema, the CIB is validated against the newest known one.
    ///
    /// - Returns: A warning if `validate-with` is unknown.
    /// - Throws: `.schemaViolation` with the message, line and element ID.
    @discardableResult
    package func validate() throws(CIBFailure) -> [CIBProblem] { try Self.validate(root) }

    /// Like `validate()`, but for a root element that may lack required sections.
    @discardableResult
    package static func validate(_ root: XMLElement) throws(CIBFailure) -> [CIBProblem] {
        let (version, warnings) = try checkSchema(root)
        guard let version else { return warnings }
        if let dangling = SchemaCheck(root).danglingReference(version) { throw dangling }
        return warnings
    }

    /// Validates a CIB against its schema, without checking ID references.
    ///
    /// - Returns: The version that was used, or `nil` if validation is disabled, and any warnings.
    static func checkSchema(_ root: XMLElement) throws(CIBFailure) -> (SchemaVersion?, [CIBProblem]) {
        let check = SchemaCheck(root)
        switch DeclaredSchema(root) {
        case .unchecked: return (nil, [])
        case .version(let version):
            if let violation = check.violation(of: version) { throw violation }
            return (version, [])
        case .vague:
            let usual = SchemaVersion(named: defaultSchema) ?? .newest
            if check.conforms(to: usual) { return (usual, []) }
            if let version = check.oldestConforming() { return (version, []) }
            if let violation = check.violation(of: usual) { throw violation }
            return (usual, [])
        case .unknown(let name):
            let warning = CIBProblem(
                .warning,
                "validate-with=\"\(name)\" is an unknown schema, so the CIB was validated against \(SchemaVersion.newest), the newest known one",
                line: Int(root.line))
            if let violation = check.violation(of: .newest) { throw violation }
            return (.newest, [warning])
        }
    }
}

/// The meaning of a CIB's `validate-with` attribute.
package enum DeclaredSchema: Equatable {
    case version(SchemaVersion)
    /// The attribute is missing or names a draft or pre-1.0 schema.
    case vague
    case unknown(String)
    /// The value is `none`, which disables validation.
    case unchecked

    package init(_ root: XMLElement) {
        guard let name = root["validate-with"] else {
            self = .vague
            return
        }
        if name.lowercased() == SchemaVersion.unchecked {
            self = .unchecked
        } else if let version = SchemaVersion(named: name) {
            self = .version(version)
        } else {
            self = SchemaVersion.ambiguousSchemaNames.contains(name.lowercased()) ? .vague : .unknown(name)
        }
    }
}

extension XMLElement {
    /// Whether this element or a descendant has text content.
    fileprivate var hasText: Bool { !text.isEmpty || children.contains(where: \.hasText) }

    fileprivate mutating func removeText() {
        text = ""
        for position in children.indices { children[position].removeText() }
    }
}
