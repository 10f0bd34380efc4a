internal import Basics
internal import CIBReading
package import XMLTree

/// Finds the problems that Pacemaker's scheduler reports for a schema-valid configuration, with the same wording and
/// order.
///
/// - Source: The behavior of `crm_verify` 2.1.5.
package struct ConfigurationReview {
    let configuration: XMLElement
    let status: XMLElement?
    let hasQuorum: Bool
    let nodeCount: Int
    let index: ConfigurationIndex
    let options: [String: XMLElement]
    /// The IDs of the resources inside clones and bundles that have no operation history yet. A constraint that names
    /// such a resource has no effect until the resource has a history.
    let membersWithoutHistory: Set<String>
    let reader: ConfigurationReader
    private(set) var problems: [CIBProblem] = []
    private var said: Set<String> = []

    /// Prepares the review of a CIB. If it has no status section, the checks that need one are skipped.
    package init(_ root: XMLElement) {
        configuration = root.child("configuration") ?? XMLElement("configuration")
        status = root.child("status")
        hasQuorum = root["have-quorum"].flatMap { Bool(flagText: $0) } ?? false
        nodeCount = configuration.child("nodes")?.children("node").count ?? 0
        index = ConfigurationIndex(configuration)
        let recorded = RecordedNode.all(inCIB: root).flatMap(\.resources.ids)
        membersWithoutHistory = status == nil ? [] : Self.members(in: configuration).subtracting(recorded)
        reader = ConfigurationReader(configuration)
        options = reader.pairs(of: configuration.child("crm_config"), in: "cluster_property_set")
    }

    private static func members(in configuration: XMLElement) -> Set<String> {
        var members: Set<String> = []
        for resource in configuration.child("resources")?.children ?? []
        where ["clone", "master", "bundle"].contains(resource.name) {
            for member in resource.children where ["primitive", "group"].contains(member.name) {
                members.formUnion([member.id ?? ""] + member.children("primitive").compactMap(\.id))
            }
        }
        return members
    }

    /// Runs all checks and returns the problems found.
    package consuming func run() -> [CIBProblem] {
        reviewOptions()
        reviewNodes()
        reviewResources()
        if let status { reviewStates(status) }
        reviewConstraints()
        if status != nil { reviewOperations() }
        return problems
    }

    var isFencingEnabled: Bool { flag("fencing-enabled") ?? flag("stonith-enabled") ?? true }

    func flag(_ name: String) -> Bool? { options[name]?["value"].flatMap { Bool(flagText: $0) } }

    // MARK: - Reporting

    mutating func error(_ origin: String, _ message: String, _ element: XMLElement? = nil, isFault: Bool = true) {
        add(.error, origin, message, element, isFault: isFault)
    }

    mutating func warn(_ origin: String, _ message: String, _ element: XMLElement? = nil, isFault: Bool = true) {
        add(.warning, origin, message, element, isFault: isFault)
    }

    /// Adds a warning, unless one with the same `kind` has already been added.
    ///
    /// - Parameter origin: The name of the C function in Pacemaker that logs the same warning.
    mutating func warnOnce(_ kind: String, _ origin: String, _ message: String, _ element: XMLElement? = nil) {
        if said.insert(kind).inserted { warn(origin, message, element) }
    }

    private mutating func add(
        _ severity: CIBProblem.Severity, _ origin: String, _ message: String, _ element: XMLElement?,
        isFault: Bool
    ) {
        var problem = CIBProblem(severity, message, line: Int(element?.line ?? 0), elementID: element?.id)
        problem.origin = origin
        problem.isFault = isFault
        problems.append(problem)
    }
}

extension ConfigurationReader {
    /// Returns the `nvpair` elements that are in effect in an element's attribute sets, by name.
    func pairs(of element: XMLElement?, in kind: String = "meta_attributes") -> [String: XMLElement] {
        var (evaluator, pairs) = (evaluator, [String: XMLElement]())
        evaluator.collect(element, kind, into: &pairs) { pair, _ in pair }
        return pairs
    }
}
