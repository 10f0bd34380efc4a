internal import XMLTree

/// Collects what the edits of a change touched, and holds them to their limits.
struct EditTrace {
    /// Whether `CIBLimits` apply: to the edits of clients, not to what the daemon records.
    let isLimited: Bool
    var budget: WorkBudget
    /// Whether `HiddenContent` was taken from the document.
    var hasHiddenContent = false
    private(set) var changedConfiguration = false
    private(set) var changedStatus = false
    /// Whether the status section was put in place, or deleted, as a whole.
    private(set) var replacedStatus = false
    /// Where elements are, while one edit works on the document itself; `nil` for edits of a draft.
    var places: SiblingPlaces?
    private var resources: Set<String> = []
    private(set) var nodeStates: Set<String> = []

    /// - Parameter budget: `nil` for edits without any limits.
    init(budget: WorkBudget? = nil) {
        isLimited = budget != nil
        self.budget = budget ?? .unlimited
    }

    /// Checks an element before it enters the document below that many others, so that no draft is ever too deep to be walked.
    mutating func admit(_ element: XMLElement, ancestors: Int) throws(CIBFailure) {
        if isLimited { try CIBLimits.check(element, ancestors: ancestors, &budget) }
    }

    /// Notes an edit of the element at the end of `path`, and of what is below it in `edited`.
    mutating func note(_ root: XMLElement, _ path: XMLIndexPath, _ edited: XMLElement) {
        var current = root
        for (depth, index) in path.enumerated() {
            guard index < current.children.count else { break }  // The end of the path, just deleted.
            current = current.children[index]
            if depth == 0 { noteSection(current.name) }
            noteID(current)
        }
        if path.isEmpty { noteRoot(edited) }
        edited.forEachDescendant { noteID($0) }
    }

    /// The root carries versions and facts about the cluster; only its language belongs to the configuration.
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
        case "primitive", "group", "clone", "master", "bundle", "template", "lrm_resource":
            if let id = element.id { resources.insert(id) }
        case "node_state":
            if let id = element.id { nodeStates.insert(id) }
        default: break
        }
    }

    /// Notes that an element took the place of another, or of none, or went away.
    mutating func noteReplacement(_ root: XMLElement, _ path: XMLIndexPath, _ element: XMLElement) {
        if path.count == 1, element.name == "status" { replacedStatus = true }
        note(root, path, element)
    }

    /// Notes that the whole document was replaced, whatever that changed.
    mutating func noteNewDocument() { replacedStatus = true }

    /// Notes that configuration or status changed as a whole.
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
