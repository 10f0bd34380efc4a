internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor
import TransitionGraph
import XMLTree

/// Determines which operation history and fail counts a cleanup or refresh deletes.
struct ResourceCleanup {
    struct Place: Equatable {
        var resource: String
        var node: NodeStateID
    }

    var document: CIBDocument
    /// Whether to clear only resources that failed on the node (cleanup) or all resources (refresh).
    var onlyFailed: Bool
    /// Whether the next transition probes the cleared resources (`enable-startup-probes`).
    var willReprobe = true

    /// Returns the combinations of resource and node that a cleanup or refresh applies to. They are in CIB order,
    /// grouped by node.
    ///
    /// - Parameters:
    ///   - resource: The resource to clear, or `nil` for all resources.
    ///   - node: The node to clear, or `nil` for all nodes. If it is `nil`, resources locked by `shutdown-lock` are
    ///     skipped.
    /// - Throws: `.notFound` if the resource is in neither the configuration nor the history, or the node has no
    ///   `node_state`.
    func places(resource: String?, node: String?) throws(ClientFailure) -> [Place] {
        let states = document.recordedNodes.filter { node == nil || $0.name == node }
        if let node, states.isEmpty { throw ClientFailure(.notFound, "the CIB has no state for node \"\(node)\"") }
        let wanted = try resource.map { (resource) throws(ClientFailure) in try members(of: resource) }
        var (places, configured) = ([Place](), Set<String>())
        if resource == nil, !onlyFailed {
            document.section(.resources)?.forEachDescendant { if let id = $0.id { configured.insert(id) } }
        }
        func isDeleted(_ name: String) -> Bool { !configured.contains(baseName(name)) && !isPartOfBundle(name) }
        for state in states {
            guard let id = state.id else { continue }
            let active = resource == nil && !onlyFailed ? Set(state.resourcesThatMayBeActive) : []
            for history in state.resources {
                guard let name = history.id, wanted?.contains(name) ?? true else { continue }
                // No probe would find a deleted resource again, so its history is cleared only by name.
                if active.contains(name), isDeleted(name), !hasFailed(history, on: state) { continue }
                if onlyFailed && !hasFailed(history, on: state) { continue }
                if node == nil, !state.isOnline, history.isShutdownLocked { continue }
                places.append(Place(resource: name, node: NodeStateID(id)))
            }
        }
        return places
    }

    /// Returns the CIB operations that clear a resource on a node, including its fail counts.
    func changes(for place: Place) -> [CIBOperation] {
        let failCounts = Self.clearFailCounts(of: place.resource, node: place.node, in: document)
        let history = document.history(of: place.resource, on: place.node)
        // A fail count without a recorded failure was set by hand, so no new probe is needed.
        if onlyFailed, history?.entries.contains(where: \.isFailure) != true { return failCounts }
        if Self.isReplacedByItsNode(place, in: document), !isConfigured(place.resource) { return failCounts }
        // Without probes, deleting the record of a running resource would make the cluster start it a second time.
        if !willReprobe, history?.operations.isValidWithoutFailures == true {
            return HistoryChanges.deleteEntries(of: place.resource, node: place.node, in: document, where: \.isFailure)
                + failCounts
        }
        return HistoryChanges.forget(resource: place.resource, node: place.node) + failCounts
    }

    /// Returns whether a node holds a resource, but its agent refuses to work. If the resource has been deleted, that node
    /// replaces its history in one change after a cleanup. Without any history, what it needs would be stopped under it.
    private static func isReplacedByItsNode(_ place: Place, in document: CIBDocument) -> Bool {
        let failure = document.history(of: place.resource, on: place.node)?.operations.unrecoveredFailure
        return failure?.hold?.isHeld == true && failure?.evaluation.isRefusal == true
    }

    /// Returns how a node replaces the history of a deleted resource after a cleanup, if it has to.
    static func replacement(at place: Place, _ inventory: Inventory, in document: CIBDocument) -> [ComponentEffect] {
        let held = inventory.history(of: { $0 == place.resource }, recorded: { _ in nil })
        guard !held.isEmpty || isReplacedByItsNode(place, in: document) else { return [] }
        let edits =
            HistoryChanges.forget(resource: place.resource, node: place.node)
            + held.map { HistoryChanges.record($0, node: place.node) }
        return [.change(edits, for: .ownHistory), .send(.reconsider(reason: "\(place.resource) was cleaned up"))]
    }

    private func isConfigured(_ resource: String) -> Bool {
        guard let resources = document.section(.resources) else { return false }
        return resources.firstDescendant(id: baseName(resource)) != nil || isPartOfBundle(resource)
    }

    /// The containers and addresses of a bundle have its ID as a prefix.
    private func isPartOfBundle(_ resource: String) -> Bool {
        document.section(.resources)?.children("bundle").contains { resource.hasPrefix("\($0.id ?? "")-") } ?? false
    }

    /// Returns the CIB operations that clear a resource's fail counts on a node. They also delete its `last_failure`
    /// history entry, because the scheduler would otherwise keep asking for the fail count to be cleared.
    static func clearFailCounts(
        of resource: String, node: some NodeStateOwner, in document: CIBDocument
    ) -> [CIBOperation] {
        guard let state = document.nodeState(of: node) else { return [] }
        return FailCountUpdates.attributeNames(of: resource, on: state).map { NodeStates.removeAttribute($0, of: node) }
            + HistoryChanges.deleteEntries(of: resource, node: node, in: document, where: \.isLastFailure)
    }

    /// Returns the CIB operations that clear a resource's fail counts on a node. This covers every name under which the
    /// resource appears in the node's history, such as `web` and `web:0` for a clone instance.
    static func clearFailCounts(
        ofInstancesOf resource: TransitionGraph.ResourceReference, node: NodeStateID, in document: CIBDocument
    ) -> [CIBOperation] {
        let recorded = document.histories(of: node).ids
        let names = Set([resource.id] + recorded.filter { resource.isRecorded(as: $0[...]) }).sorted()
        return names.flatMap { clearFailCounts(of: $0, node: node, in: document) }
    }

    /// Returns the primitives that a name refers to: the resource itself, or all members of a group, clone or bundle.
    private func members(of resource: String) throws(ClientFailure) -> Set<String> {
        let name = baseName(resource)
        var names: Set<String> = []
        if let element = document.section(.resources)?.firstDescendant(id: name) {
            element.forEachDescendant { if $0.name == "primitive", let id = $0.id { names.insert(id) } }
        }
        let recorded = document.recordedNodes.flatMap(\.resources.ids)
        if names.isEmpty {
            names = [resource, name]
            guard recorded.contains(where: names.contains) else {
                throw ClientFailure(.notFound, "there is no resource \"\(resource)\"")
            }
        }
        // Each instance of a globally unique clone has its own history.
        return names.union(recorded.filter { names.contains(baseName($0)) })
    }

    private func hasFailed(_ history: RecordedResource, on state: RecordedNode) -> Bool {
        history.entries.contains(where: \.isFailure)
            || !FailCountUpdates.attributeNames(of: history.id ?? "", on: state).isEmpty
    }
}
