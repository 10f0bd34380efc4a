internal import ClusterTypes
internal import XMLTree

extension CIBDocument {
    /// Makes all edits of a change, or none.
    ///
    /// A change of the configuration is checked against the schema and raises `epoch`; a change of the status section
    /// raises `num_updates`; a change without effect raises nothing. Every single edit checks before it writes, so one
    /// edit of the status section, by far the most frequent change, works in place; others work on a copy.
    ///
    /// The change of a client is held to `CIBLimits`, and to four times the work that `rehearse` allows: the document may have changed
    /// since the rehearsal.
    ///
    /// - Throws: `CIBFailure`; the document is then as before.
    @discardableResult
    package mutating func apply(_ change: CIBChange) throws(CIBFailure) -> CIBChangeSummary {
        if change.isFromClient || change.subject != nil { return try apply(change, workFactor: 4) }
        guard change.operations.count == 1, let operation = change.operations.first, operation.staysInStatus else {
            return try apply(change, workFactor: nil)
        }
        try checkVersion(for: change)
        let before = version
        var trace = EditTrace()
        // What is known of places is out of reach of the edits that forget it; the others keep it up to date.
        trace.places = places
        places = SiblingPlaces()
        defer { places = trace.places ?? SiblingPlaces() }
        try edit(operation, &trace)
        return finish(trace, before: before, origin: change.origin)
    }

    /// Tries a change that a client has caused on a copy, so that what is refused or too expensive stays on the node that was asked.
    ///
    /// - Returns: the copy, with the change applied.
    /// - Throws: as `apply`; `.malformed` when a limit is exceeded.
    @discardableResult
    package func rehearse(_ change: CIBChange) throws(CIBFailure) -> CIBDocument {
        var copy = self
        _ = try copy.apply(change, workFactor: 1)
        return copy
    }

    private func checkVersion(for change: CIBChange) throws(CIBFailure) {
        guard let expected = change.expectedVersion, expected != version else { return }
        throw CIBFailure(.versionConflict, "the CIB is at version \(version), the request expects \(expected)")
    }

    /// - Parameter workFactor: multiplies the work that a request may take; `nil` for no limits at all.
    private mutating func apply(_ change: CIBChange, workFactor: Int?) throws(CIBFailure) -> CIBChangeSummary {
        let rules = change.subject.flatMap { AccessRules(in: self, for: $0) }
        try rules?.require(.write)
        try checkVersion(for: change)
        // The edits of a cleanup are the daemon's, however many they are.
        let isRestricted = rules != nil && change.isFromClient
        var trace = EditTrace(
            budget: workFactor.map { WorkBudget(forRequestOn: root, isRestricted: isRestricted, factor: $0) })
        let access = try rules?.access(to: root)
        var draft = self
        let hidden = access.flatMap { HiddenContent(takenFrom: &draft.root, by: $0) }
        trace.hasHiddenContent = hidden != nil
        for operation in change.operations { try draft.edit(operation.withOwnSection, &trace) }
        if let rules { try hidden?.restore(in: &draft.root, by: rules) }
        if change.isFromClient { try ClusterFacts(self).restore(in: &draft, &trace) }
        if let rules, let access { try rules.judge(change, from: root, access, to: draft.root) }
        guard draft.version >= version else {
            throw CIBFailure(
                .olderVersion, "the change would take the CIB from version \(version) back to \(draft.version)")
        }
        if change.isFromClient { try StatusShape.check(draft.status, madeFrom: status) }
        if trace.isLimited { try DocumentExtent.check(draft.root, madeFrom: root) }
        if trace.changedConfiguration || change.isFromClient && draft.outline != outline {
            draft.root.completeSections()
            try draft.validate(changing: self) { (part) throws(CIBFailure) in
                if trace.isLimited { try CIBLimits.checkValidationWork(of: part, isRestricted: isRestricted) }
            }
        }
        let summary = draft.finish(trace, before: version, origin: change.origin)
        self = draft
        return summary
    }

    /// The root's attributes and the names of its children. They count as status, but the schema covers them.
    private var outline: XMLElement {
        var outline = root
        outline.children = root.children.map { XMLElement($0.name) }
        outline["num_updates"] = nil
        return outline
    }

    /// Raises the version as the edits demand and writes who made them.
    private mutating func finish(_ trace: EditTrace, before: CIBVersion, origin: CIBOrigin) -> CIBChangeSummary {
        if trace.changedConfiguration {
            version = version.afterConfigurationChange
            root["cib-last-written"] = CivilTime(epoch: origin.seconds).asctime
            root["update-origin"] = origin.node
            root["update-client"] = origin.client
            root["update-user"] = origin.user
        } else if trace.changedStatus {
            version = version.afterStatusChange
        }
        return trace.summary(version: version)
    }

    mutating func edit(_ operation: CIBOperation, _ trace: inout EditTrace) throws(CIBFailure) {
        try trace.budget.charge(64)
        switch operation {
        case .create(let element, let scope): try create(element, in: scope, &trace)
        case .modify(let element, let scope, let allowsCreation):
            try modify(element, in: scope, allowsCreation: allowsCreation, &trace)
        case .replace(let element, let scope, let allowsCreation):
            try replace(element, in: scope, allowsCreation: allowsCreation, &trace)
        case .delete(let element, let scope): try delete(element, in: scope, &trace)
        case .deleteMatching(let xpath, let all): try deleteMatching(xpath, all: all, &trace)
        case .erase: erase(&trace)
        case .bump: trace.noteReplacement(configuration: true, status: false)
        case .upgrade(let name): try upgrade(to: name, &trace)
        case .patch(let patch): try apply(patch, &trace)
        }
    }
}

extension CIBOperation {
    /// Whether the edit certainly reaches nothing outside the status section.
    fileprivate var staysInStatus: Bool {
        switch self {
        case .create(let element, let scope), .modify(let element, let scope, _), .replace(let element, let scope, _),
            .delete(let element, let scope):
            scope == .section(.status) && element.name != "cib" && CIBSection(rawValue: element.name) == nil
        case .deleteMatching(let xpath, _): PatchPath(xpath: xpath)?.leadsInto(.status) ?? false
        case .erase, .bump, .upgrade, .patch: false
        }
    }
}

extension CIBOperation {
    /// The same with the section alone, where somebody gives a whole CIB for one section of it: what `cibadmin --query` has printed, say.
    fileprivate var withOwnSection: CIBOperation {
        func part(_ element: XMLElement, _ scope: CIBScope) -> XMLElement {
            guard element.name == "cib", case .section(let section) = scope else { return element }
            var part = element
            for name in section.path {
                guard let next = part.child(name) else { return XMLElement(section.rawValue) }
                part = next
            }
            return part
        }
        return switch self {
        case .create(let element, let scope): .create(part(element, scope), in: scope)
        case .modify(let element, let scope, let creates):
            .modify(part(element, scope), in: scope, allowsCreation: creates)
        case .replace(let element, let scope, let creates):
            .replace(part(element, scope), in: scope, allowsCreation: creates)
        case .delete, .deleteMatching, .erase, .bump, .upgrade, .patch: self
        }
    }
}

// MARK: - Edits of the whole

extension CIBDocument {
    private mutating func erase(_ trace: inout EditTrace) {
        let old = version
        var empty = CIBDocument()
        empty.root.attributes = root.attributes
        root = empty.root
        trace.noteNewDocument()
        version = CIBVersion(
            adminEpoch: old.adminEpoch < .max ? old.adminEpoch + 1 : .max, epoch: old.epoch, updates: 0)
        trace.noteReplacement(configuration: true, status: true)
    }

    private mutating func upgrade(to name: String?, _ trace: inout EditTrace) throws(CIBFailure) {
        let target = name ?? Self.defaultSchema
        guard let version = SchemaVersion(named: target) else {
            throw CIBFailure(.unknownSchema, "the schema \"\(target)\" is not known here")
        }
        if case .version(let stated) = StatedSchema(root), stated >= version { return }
        if trace.hasHiddenContent { throw .hiddenElement }
        // An upgrade expands all references, and rewrites the document many times.
        if trace.isLimited { try trace.budget.charge(try DocumentExtent.size(of: root) / 2) }
        let upgrade = try SchemaUpgrade(root, to: version)
        guard upgrade.version.name != schemaName else { return }
        root = upgrade.root
        trace.noteReplacement(configuration: true, status: false)
    }
}
