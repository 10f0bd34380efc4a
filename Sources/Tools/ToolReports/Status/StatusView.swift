import Agents
import ClusterTypes
import Scheduler

/// The parts of a status that can be shown and left out one by one.
///
/// - Source: crm_mon(8), "Output Control".
package struct StatusSections: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    package static let stack = StatusSections(rawValue: 1 << 0)
    package static let controller = StatusSections(rawValue: 1 << 1)
    package static let times = StatusSections(rawValue: 1 << 2)
    package static let counts = StatusSections(rawValue: 1 << 3)
    package static let maintenanceMode = StatusSections(rawValue: 1 << 4)
    package static let options = StatusSections(rawValue: 1 << 5)
    package static let nodes = StatusSections(rawValue: 1 << 6)
    package static let resources = StatusSections(rawValue: 1 << 7)
    package static let attributes = StatusSections(rawValue: 1 << 8)
    package static let failCounts = StatusSections(rawValue: 1 << 9)
    package static let operations = StatusSections(rawValue: 1 << 10)
    package static let failures = StatusSections(rawValue: 1 << 11)
    package static let fencingFailed = StatusSections(rawValue: 1 << 12)
    package static let fencingPending = StatusSections(rawValue: 1 << 13)
    package static let fencingSucceeded = StatusSections(rawValue: 1 << 14)
    package static let tickets = StatusSections(rawValue: 1 << 15)
    package static let bans = StatusSections(rawValue: 1 << 16)

    package static let summary: StatusSections = [.stack, .controller, .times, .counts, .maintenanceMode]
    package static let fencing: StatusSections = [.fencingFailed, .fencingPending, .fencingSucceeded]
    package static let all = StatusSections(rawValue: 1 << 17 - 1)
    /// What people see who ask for nothing special.
    package static let usual: StatusSections = summary.union([.nodes, .resources, .failures])

    /// The names under which `--include` and `--exclude` know them.
    package static let names: KeyValuePairs<String, StatusSections> = [
        "attributes": .attributes, "bans": .bans, "counts": .counts, "dc": .controller, "failcounts": .failCounts,
        "failures": .failures, "fencing": .fencing, "fencing-failed": .fencingFailed,
        "fencing-pending": .fencingPending, "fencing-succeeded": .fencingSucceeded, "maint-mode": .maintenanceMode,
        "nodes": .nodes, "operations": .operations, "options": .options, "resources": .resources, "stack": .stack,
        "summary": .summary, "tickets": .tickets, "times": .times,
    ]

    /// Whether a status has to be read with its details to show them.
    package var needsDetails: Bool {
        !isDisjoint(with: [.attributes, .failCounts, .operations, .tickets, .bans])
    }
}

/// What is shown of a status, and how.
package struct StatusView: Sendable {
    /// In whose words.
    package enum Wording: Sendable {
        /// As the release that distributions have, and `ToolVersion` names: what scripts expect.
        case packaged
        /// The same, and more exact where people profit: a resource in maintenance is not only called unmanaged.
        case exact
        /// As the newest release.
        case newest
    }

    package var sections = StatusSections.usual
    package var wording = Wording.packaged
    /// Resources that run nowhere, too.
    package var showsInactive = false
    /// Resources under the node they run on.
    package var groupsByNode = false
    /// Counts of resources instead of their names.
    package var isBrief = false
    /// When operations ran, and how long.
    package var showsTiming = false
    /// Operations in flight.
    package var showsPending = true
    /// Ids of nodes, instances one by one, what the cluster made itself, and failures in technical terms.
    package var showsDetails = false
    /// Where a primitive runs.
    package var namesPlaces = true
    /// Only these nodes, by name, when given; and only these resources, and what has them in it.
    package var nodes: [String]?
    package var resources: [String]?
    /// Only bans whose ids begin so.
    package var banPrefix = ""
    /// Makes parts of the text stand out, where that can be seen.
    package var emphasis: @Sendable (String, Emphasis) -> String = { text, _ in text }

    package enum Emphasis: Sendable { case title, good, doubtful, bad, busy }

    package init() {}
}

extension StatusView {
    func shows(node name: String) -> Bool {
        nodes.map { $0.contains(where: NodeName(name).matches) } ?? true
    }

    /// Whether it is active where somebody looks.
    func showsPlaces(of resource: ResourceCondition) -> Bool { resource.places.contains { shows(node: $0.node) } }

    /// Whether a resource is asked for by its own name.
    func names(_ resource: ResourceCondition) -> Bool {
        resources.map { [resource.name, resource.id, resource.configuredID].contains(where: $0.contains) } ?? true
    }

    /// Whether it, what is cloned, or anything in it or around it is asked for.
    func shows(_ resource: ResourceCondition) -> Bool {
        if names(resource) || resource.owners.contains(where: { resources?.contains($0) == true }) { return true }
        if case .clone(let clone) = resource.kind, resources?.contains(clone.child) == true { return true }
        return resource.parts.contains { shows($0) }
    }

    func shows(resourceNamed names: Set<String>) -> Bool { resources.map { !names.isDisjoint(with: $0) } ?? true }

    /// The same without restriction to some resources: for what is in one that was chosen.
    var ofAllResources: StatusView {
        var view = self
        view.resources = nil
        return view
    }

    func words(_ code: ResultCode) -> String {
        switch wording {
        case .newest: code.sentence
        case .exact: code.description
        case .packaged: code == .timedOut ? "unknown" : code.description
        }
    }
}
