internal import CIBReading
internal import XMLTree

/// Records which parts of the CIB the edits of one change have touched, and enforces the size and work limits on those
/// edits.
struct EditTrace {
    /// Whether `CIBLimits` apply. They apply to client edits but not to the daemon's own updates.
    let isLimited: Bool
    var budget: WorkBudget
    /// Whether content that the user may not read has been removed from the CIB for these edits (see `HiddenContent`).
    var hasHiddenContent = false
    private(set) var changedConfiguration = false
    private(set) var changedStatus = false
    /// Whether the whole status section was replaced or deleted.
    private(set) var replacedStatus = false
    /// The cache of element positions while the CIB is edited in place, or `nil` while a copy is edited.
    var places: SiblingIndex?
    private var resources: Set<String> = []
    private(set) var nodeStates: Set<String> = []

    /// Creates an empty trace for one change.
    ///
    /// - Parameter budget: The work budget, or `nil` to disable all limits.
    init(budget: WorkBudget? = nil) {
        isLimited = budget != nil
        self.budget = budget ?? .unlimited
    }

    /// Checks an element against `CIBLimits` before it is inserted, so that the edited CIB never becomes too deep to
    /// traverse.
    ///
    /// - Parameter ancestors: The number of ancestors that the element will have.
    mutating func admit(_ element: XMLElement, ancestors: Int) throws(CIBFailure) {
        if isLimited { try CIBLimits.check(element, ancestors: ancestors, &budget) }
    }

    /// Records which sections, resources and node states an edit affected.
    ///
    /// - Parameters:
    ///   - path: The position of the edited element below `root`.
    ///   - edited: The XML that was added, changed or removed there.
    mutating func note(_ root: XMLElement, _ path: XMLIndexPath, _ edited: XMLElement) {
        var current = root
        for (depth, index) in path.enumerated() {
            guard index < current.children.count else { break }  // The last element of the path was just deleted.
            current = current.children[index]
            if depth == 0 { noteSection(current.name) }
            noteID(current)
        }
        if path.isEmpty { noteRoot(edited) }
        edited.forEachDescendant { noteID($0) }
    }

    /// Records an edit of the `cib` element's own attributes. It counts as a configuration change only if it affects
    /// the schema name or the feature set.
    private mutating func noteRoot(_ edited: XMLElement) {
        if edited["validate-with"] != nil || edited["crm_feature_set"] != nil { changedConfiguration = true }
        changedStatus = true
        for child in edited.children { noteSection(child.name) }
    }

    private mutating func noteSection(_ name: String) {
        if name == "status" { changedStatus = true } else { changedConfiguration = true }
    }

    private mutating func noteID(_ element: XMLElement) {
        switch element.name {
        case "primitive", "group", "clone", "master", "bundle", "template", StatusElement.resource.rawValue:
            if let id = element.id { resources.insert(id) }
        case StatusElement.node.rawValue:
            if let id = element.id { nodeStates.insert(id) }
        default: break
        }
    }

    /// Records that an element was replaced, inserted or deleted.
    mutating func noteReplacement(_ root: XMLElement, _ path: XMLIndexPath, _ element: XMLElement) {
        if path.count == 1, element.name == "status" { replacedStatus = true }
        note(root, path, element)
    }

    /// Records that the whole CIB was replaced, even if its content is unchanged.
    mutating func noteNewDocument() { replacedStatus = true }

    /// Records that the configuration or status changed as a whole.
    mutating func noteReplacement(configuration: Bool, status: Bool) {
        changedConfiguration = changedConfiguration || configuration
        changedStatus = changedStatus || status
    }

    func summary(version: CIBVersion) -> CIBChangeSummary {
        var summary = CIBChangeSummary(version: version)
        summary.changedConfiguration = changedConfiguration
        summary.changedStatus = changedStatus
        summary.resources = resources.sorted()
        summary.nodeStates = nodeStates.sorted()
        return summary
    }
}
