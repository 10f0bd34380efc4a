internal import APIClient
internal import Basics
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

func loadConfiguration(_ session: Session, _ arguments: Arguments) throws {
    var words = arguments.words
    if words.first == "xml" { words.removeFirst() }
    guard words.count == 2, ["update", "replace", "push"].contains(words[0]) else {
        throw CommandFailure.usage("configure load: expected [xml] {update|replace|push} FILE")
    }
    let source = inputName(words[1])
    let content = try decodeConfiguration(try readFile(words[1]), from: source)
    // A CIB file belongs to no cluster, so it may get any nodes.
    let owned: ClusterOwnedSettings? = if case .file = session.place { nil } else { ClusterOwnedSettings(session) }
    try session.editor.edit(consequences: .confirm) { draft throws(CommandFailure) in
        let original = draft.base.configuration
        if words[0] == "replace" { draft.erase() }
        let present = orderedObjects(of: draft.configuration).filter { $0.section != "nodes" }
        let named = try draft.load(content, from: source, session)
        // A pipe from a command that has failed looks like this.
        guard words[0] == "update" || !named.isEmpty || content.isXML || session.options.forces else {
            throw CommandFailure(
                .dataError, "\(source) contains no statements, so everything would be deleted",
                advice: "If that is intended, use --force.")
        }
        if words[0] == "replace" { draft.restoreOrder() }
        if words[0] == "push" {
            try draft.delete(all: present.filter { !named.contains($0.name) && !named.contains($0.element.name) })
        }
        if let owned {
            let skipped = owned.preserve(in: &draft, keepsName: words[0] != "update")
            draft.notes += skipped
        } else if words[0] != "update", draft.clusterOption("have-watchdog") == nil {
            // Without this option, the checks would report that fencing is missing.
            ClusterOwnedSettings.preserveValues(in: &draft) { $0 == "have-watchdog" }
        }
        if words[0] != "update" {
            draft.replaysSavedState = true
            owned?.preserveReplicationState(in: &draft)
            draft.notes += changedModes(in: draft).map { "\(source) \($0)" }
        }
        guard case .text(let text) = content else { return }
        let choosesIDs = ["$", "id="].contains(where: ArraySlice(text.utf8).contains(text:))
        if isEquivalent(draft.configuration, to: original, comparesIDs: choosesIDs) { draft.configuration = original }
    }
}

func decodeConfiguration(_ bytes: [UInt8], from source: String) throws(CommandFailure) -> TextOrXML {
    do { return try TextOrXML(bytes) } catch { throw CommandFailure(error, in: source) }
}

/// Returns whether two configurations differ only in what the shell's syntax does not show, such as the order of XML
/// attributes. Other tools write those differently, and loading unchanged text must not rewrite them.
///
/// - Parameter comparesIDs: Whether a new ID of an inner element is a difference, because the text may have chosen it.
private func isEquivalent(_ new: XMLElement, to old: XMLElement, comparesIDs: Bool) -> Bool {
    func lines(_ configuration: XMLElement) -> [String] {
        let text = ConfigurationText(of: configuration)
        return orderedObjects(of: configuration).map { text.render($0) }
    }
    func ids(_ configuration: XMLElement) -> Set<String?> {
        var ids: Set<String?> = []
        configuration.forEachDescendant { ids.insert($0.id) }
        return ids
    }
    return lines(new) == lines(old) && (!comparesIDs || ids(new).isSubset(of: ids(old)))
}

/// Describes the changes to standby and maintenance mode, which are easy to overlook in a whole configuration.
private func changedModes(in draft: ConfigurationDraft) -> [String] {
    func modes(_ draft: ConfigurationDraft) -> [String] {
        func isOn(_ value: String?) -> Bool { Bool(flagText: value ?? "") == true }
        let nodes = draft.configuration.child("nodes")?.children ?? []
        return (isOn(draft.clusterOption("maintenance-mode")) ? ["maintenance mode for the cluster"] : [])
            + nodes.flatMap { node in
                node.values(in: "instance_attributes")
                    .filter { ["standby", "maintenance"].contains($0.name) && isOn($0.value) }
                    .map { "\($0.name) mode for \(node["uname"] ?? "")" }
            }
    }
    let (old, new) = (modes(ConfigurationDraft(draft.base)), modes(draft))
    return old.filter { !new.contains($0) }.map { "ends \($0)" }
        + new.filter { !old.contains($0) }.map { "starts \($0)" }
}

extension ConfigurationDraft {
    /// Adds the objects in a file of crmsh statements or XML, replacing objects with the same ID.
    ///
    /// - Returns: The IDs in the file, and the element names of objects that have no ID.
    @discardableResult
    mutating func load(
        _ content: TextOrXML, from source: String, _ session: Session
    ) throws(CommandFailure) -> Set<String> {
        let named =
            switch content {
            case .xml(let bytes): try loadXML(bytes, from: source)
            case .text(let text): try loadLines(text, from: source, session)
            }
        MissingSecret.warn(in: self, session)
        return named
    }

    private mutating func loadLines(
        _ text: String, from source: String, _ session: Session
    ) throws(CommandFailure) -> Set<String> {
        func naming<Value>(_ line: Int, _ body: () throws(CommandFailure) -> Value) throws(CommandFailure) -> Value {
            do { return try body() } catch {
                throw CommandFailure(error.code, "\(source), line \(line): \(error.message)", advice: error.advice)
            }
        }
        let file = StatementFile(text, resolve: AgentChecks(session).resolveAgent)
        if let (line, _, failure) = file.failures.first {
            try naming(line) { () throws(CommandFailure) in throw failure }
        }
        let statements = file.statements
        var index = ObjectIndex(self, expecting: statements)
        defer { closeGaps() }
        for loaded in LoadedStatement.inOrder(statements) {
            try naming(loaded.line) { () throws(CommandFailure) in try add(loaded.statement, .replace, using: &index) }
        }
        return Set(statements.map { $0.statement.element.objectName ?? $0.statement.element.name })
    }

    private mutating func loadXML(_ bytes: [UInt8], from source: String) throws(CommandFailure) -> Set<String> {
        let root: XMLElement
        do {
            root = try XMLElement(parsing: bytes)
            try CIBLimits.checkSize(of: root, madeFrom: base.root)
        } catch { throw CommandFailure(.dataError, "\(source): \(error)") }
        var given = root
        if root.name == "cib", !isLegacySchema(base.root), isLegacySchema(root) {
            // Convert first, because settings may have a different meaning in an older schema.
            do throws(CIBFailure) {
                let (readable, warnings) = try CIBDocument.readableForm(of: root)
                given = readable
                notes += warnings
            } catch {
                throw CommandFailure(.dataError, "\(source): \(error)")
            }
        }
        if let configuration = given.child("configuration") { given = configuration }
        if given.name != "configuration" { given = XMLElement("configuration", children: [given]) }
        for section in given.children {
            guard CIBSection(rawValue: section.name) != nil else {
                throw CommandFailure(
                    .dataError,
                    "\(source): element \(section.name) is outside a CIB section; enclose it in a section such as <resources>"
                )
            }
            mergeSection(section, into: &configuration)
        }
        var ids: Set<String> = []
        given.forEachDescendant { ids.formUnion([$0.objectName ?? $0.name]) }
        return ids
    }
}

/// Merges one section from an XML file into a configuration. Each object replaces the existing object with
/// the same ID, or is added if there is none. The IDs in the file are used unchanged.
private func mergeSection(_ section: XMLElement, into configuration: inout XMLElement) {
    if !section.commentsAtEnd.isEmpty {
        configuration.withChild(section.name) { $0.commentsAtEnd = section.commentsAtEnd }
    }
    guard section.name != "fencing-topology" else {
        configuration.withChild(section.name) { $0.children = section.children }
        return
    }
    guard !section.children.isEmpty else { return }
    configuration.withChild(section.name) { present in
        var positions = present.positionsOfObjects
        for child in section.children {
            let position = child.id.flatMap { positions[$0] }
            let former = position.map { present.children[$0] }
            // The section is searched only if the file moves a resource, so that the time is proportional to its size.
            guard child.id != nil, former == nil || former?.name == child.name && former?.id == child.id,
                child.objectIDs.allSatisfy({ positions[$0] == nil || positions[$0] == position })
            else {
                present.mergeBySearching(child)
                positions = present.positionsOfObjects
                continue
            }
            if let position { present.children[position] = child } else { present.children.append(child) }
            for id in child.objectIDs { positions[id] = position ?? present.children.count - 1 }
        }
    }
}

extension XMLElement {
    /// The IDs of this object and of the resources in it.
    fileprivate var objectIDs: [String] { [id].compactMap { $0 } + children.filter(isResource).flatMap(\.objectIDs) }

    /// For each object in this section, the position of the child that is or contains it.
    fileprivate var positionsOfObjects: [String: Int] {
        let pairs = children.enumerated().flatMap { position, child in child.objectIDs.map { ($0, position) } }
        return Dictionary(pairs, uniquingKeysWith: { first, _ in first })
    }

    fileprivate mutating func mergeBySearching(_ child: XMLElement) {
        if isResource(child) {
            // The file may put a resource in a different group than its current one.
            for id in child.objectIDs where id != child.id { _ = removeResource(id) }
            if editResource(child.id ?? "", { $0 = child }) { return }
        } else if let index = childIndex(child.name, id: child.id) {
            children[index] = child
            return
        }
        children.append(child)
    }
}
