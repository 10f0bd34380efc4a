package import XMLTree

/// Whether a document is in the language that it states.
package struct SchemaCheck {
    private static let library = RelaxNGLibrary<SchemaVersion> { CIBGrammar($0).text }
    /// Of one section of the configuration by itself: a validation costs what all its neighbours may contain.
    private static let sections = RelaxNGLibrary<SchemaVersion> { CIBGrammar($0).textOfSections }

    private let root: XMLElement
    /// The document without what is not checked.
    fileprivate let checked: XMLElement
    /// The sections to which a change came down; `nil` when the whole is to be judged.
    private let changedSections: [XMLElement]?

    /// - Parameter before: what the document was made from by a change: what is as it was is not judged again.
    package init(_ root: XMLElement, changing before: XMLElement? = nil) {
        self.root = root
        var checked = root
        if let index = checked.childIndex("status") { checked.children[index] = XMLElement("status") }
        if let before = before?.child("configuration") {
            checked.withChild("configuration") { $0.omitWhatStands(in: before) }
        }
        // Text means nothing in a CIB; the incumbents drop it when they read one.
        if checked.hasText { checked.removeText() }
        if checked.hasDeepRules { checked.flattenRules() }
        self.checked = checked
        changedSections = before.flatMap { checked.sectionsChanged(since: $0) }
    }

    /// Whether the document conforms to a version, references included.
    ///
    /// - Complexity: linear in the size of the configuration.
    package func conforms(to version: SchemaVersion) -> Bool {
        do {
            guard try Self.library.schema(version).violation(in: checked) == nil else { return false }
        } catch {
            return false
        }
        return danglingReference(version) == nil
    }

    /// How the document breaks a version: in words, with line and id; `nil` when it conforms, apart from references.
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

    /// The first reference to an id that nothing in the configuration has.
    package func danglingReference(_ version: SchemaVersion) -> CIBFailure? {
        danglingReference(version, ConfigurationIndex(configuration))
    }

    func danglingReference(_ version: SchemaVersion, _ index: ConfigurationIndex) -> CIBFailure? {
        let check = ReferenceCheck(index, allowsUnknownTagMembers: version >= SchemaVersion(3, 3))
        guard let dangling = check.firstDangling(in: configuration) else { return nil }
        return CIBFailure(.schemaViolation, dangling.message, line: dangling.line, elementID: dangling.elementID)
    }

    private var configuration: XMLElement { root.child("configuration") ?? XMLElement("configuration") }

    /// The oldest version that the document conforms to, from `first` on.
    package func oldestConforming(from first: SchemaVersion? = nil) -> SchemaVersion? {
        SchemaVersion.all.first { $0 >= first ?? $0 && conforms(to: $0) }
    }
}

extension XMLElement {
    /// Sections whose elements stand each for itself: what is said of one does not depend on its neighbours.
    static let listSections: Set<String> = [
        "nodes", "resources", "constraints", "tags", "alerts", "fencing-topology",
    ]

    /// Leaves of a configuration only what differs from another one: the sections that changed, and in long lists the elements.
    ///
    /// - Complexity: linear in the number of elements directly below the changed sections.
    mutating func omitWhatStands(in other: XMLElement) {
        // Comparing is quick where nothing was written: both then share their memory.
        for index in children.indices {
            guard let former = other.child(children[index].name) else { continue }
            if former == children[index] {
                children[index] = XMLElement(children[index].name)
            } else if Self.listSections.contains(former.name) {
                children[index].omitEnds(sharedWith: former)
            }
        }
    }

    /// The sections with anything in them that was not there before, provided that nothing but the insides of sections changed.
    ///
    /// - Parameter before: the same document before the change; of this one `omitWhatStands(in:)` has left the difference.
    fileprivate func sectionsChanged(since before: XMLElement) -> [XMLElement]? {
        guard attributes == before.attributes, children.map(\.name) == before.children.map(\.name),
            let new = child("configuration"), let old = before.child("configuration"),
            new.attributes == old.attributes, new.children.map(\.name) == old.children.map(\.name)
        else { return nil }
        return new.children.filter { !$0.children.isEmpty || !$0.attributes.isEmpty }
    }

    /// Omits the first and the last children, as far as another element has the same.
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
    /// Checks what a change made of a document: as `validate()`, but what the change left as it was does not stand in its way.
    ///
    /// - Complexity: the schema is asked about the changed elements only.
    ///
    /// - Parameter admit: gets what the validator is about to be given, and may refuse it.
    func validate(changing before: CIBDocument, admit: (XMLElement) throws(CIBFailure) -> Void) throws(CIBFailure) {
        if case .unknown(let name) = StatedSchema(root), before.schemaName != schemaName {
            throw CIBFailure(.unknownSchema, "the schema \"\(name)\" is not known here")
        }
        guard case .version(let version) = StatedSchema(root), before.schemaName == schemaName else {
            try admit(SchemaCheck(root).checked)
            try validate()
            return
        }
        let index = ConfigurationIndex(configuration)
        // Whether an id may stand twice, the schema says: of the whole.
        let check = SchemaCheck(root, changing: index.duplicates.isEmpty ? before.root : nil)
        try admit(check.checked)
        if let violation = check.violation(of: version) { throw violation }
        if let dangling = check.danglingReference(version, index) { throw dangling }
    }

    /// Checks the document against the schema that it states, and that every reference names an id of the configuration (in
    /// Pacemaker's schemas a matter of data types).
    ///
    /// What states no version, or one of before 1.0, must conform to some version. What states a version that is not known
    /// here is checked against the newest known.
    ///
    /// - Returns: warnings: a `validate-with` that is not known here.
    /// - Throws: `CIBFailure` `.schemaViolation` with the violation: message, line, id.
    @discardableResult
    package func validate() throws(CIBFailure) -> [CIBProblem] { try Self.validate(root) }

    /// As `validate()`, for a root that may lack sections.
    @discardableResult
    package static func validate(_ root: XMLElement) throws(CIBFailure) -> [CIBProblem] {
        let (version, warnings) = try checkSchema(root)
        guard let version else { return warnings }
        if let dangling = SchemaCheck(root).danglingReference(version) { throw dangling }
        return warnings
    }

    /// The part of `validate` that the schema says.
    ///
    /// - Returns: the version that the document was checked against, `nil` when it wants no check; and warnings.
    static func checkSchema(_ root: XMLElement) throws(CIBFailure) -> (SchemaVersion?, [CIBProblem]) {
        let check = SchemaCheck(root)
        switch StatedSchema(root) {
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
                "validate-with=\"\(name)\" is not known here: checked as \(SchemaVersion.newest), the newest known",
                line: Int(root.line))
            if let violation = check.violation(of: .newest) { throw violation }
            return (.newest, [warning])
        }
    }
}

/// What `validate-with` says.
package enum StatedSchema: Equatable {
    case version(SchemaVersion)
    /// Nothing, or the name of a forerunner.
    case vague
    case unknown(String)
    /// `none`: the document wants no check.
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
            self = SchemaVersion.vagueNames.contains(name.lowercased()) ? .vague : .unknown(name)
        }
    }
}

extension XMLElement {
    /// Whether this element or one below it has text.
    fileprivate var hasText: Bool { !text.isEmpty || children.contains(where: \.hasText) }

    fileprivate mutating func removeText() {
        text = ""
        for position in children.indices { children[position].removeText() }
    }
}
