internal import APIMessages
import Agents
import CIB
import ClusterTypes
import Executor
import Scheduler
import XMLTree

/// Finds what a cleanup or refresh has to forget.
struct ForgettingHistory {
    struct Place: Equatable {
        var resource: String
        var node: NodeStateID
    }

    var document: CIBDocument
    /// Only resources that failed on the node (cleanup), or all (refresh).
    var onlyFailed: Bool
    /// Whether the next schedule looks for what is forgotten.
    var isLookedFor = true

    /// Where something is to be forgotten, by node, then resource, in document order. What is kept for a node that was shut down stays
    /// kept for it unless that node is named.
    ///
    /// - Throws: `.notFound` for a resource that neither configuration nor history knows, or a node without state.
    func places(resource: String?, node: String?) throws(ClientFailure) -> [Place] {
        let states = document.status.children("node_state").filter { node == nil || $0["uname"] == node }
        if let node, states.isEmpty { throw ClientFailure(.notFound, "nothing is known about a node \"\(node)\"") }
        let wanted = try resource.map { (resource) throws(ClientFailure) in try members(of: resource) }
        var places: [Place] = []
        for state in states {
            guard let id = state.id else { continue }
            for name in resources(of: state) where wanted?.contains(name) ?? true {
                if onlyFailed && !hasFailed(name, on: state) { continue }
                if node == nil, isReserved(name, on: state) { continue }
                places.append(Place(resource: name, node: NodeStateID(id)))
            }
        }
        return places
    }

    /// The edits that forget a resource on a node, fail counts included.
    func changes(for place: Place) -> [CIBOperation] {
        let failCounts = Self.clearFailCounts(of: place.resource, node: place.node, in: document)
        // Where nothing has failed but the count, somebody set it: nobody needs to look again.
        if onlyFailed, let state = document.nodeState(of: place.node), !hasFailureRecord(place.resource, on: state) {
            return failCounts
        }
        // A service that nobody looks for would be started a second time, if nothing said any more that it runs.
        if !isLookedFor, let state = document.nodeState(of: place.node), isTakenToRun(place.resource, on: state) {
            return HistoryChanges.forgetFailures(of: place.resource, node: place.node, in: state) + failCounts
        }
        return HistoryChanges.forget(resource: place.resource, node: place.node) + failCounts
    }

    /// Forgets that a resource ever failed on a node: its fail counts, and the recorded failure, for which the scheduler
    /// would otherwise ask for the same again and again.
    static func clearFailCounts(
        of resource: String, node: some NodeStateOwner, in document: CIBDocument
    ) -> [CIBOperation] {
        guard let state = document.nodeState(of: node) else { return [] }
        return FailCounts.attributeNames(of: resource, on: state).map { NodeStates.removeAttribute($0, of: node) }
            + HistoryChanges.forgetLastFailure(of: resource, node: node, in: state)
    }

    private func resources(of state: XMLElement) -> [String] {
        state.child("lrm")?.child("lrm_resources")?.children.compactMap(\.id) ?? []
    }

    /// The primitives that a name stands for: itself, or everything in the group, clone or bundle.
    private func members(of resource: String) throws(ClientFailure) -> [String] {
        let name = baseName(resource)
        var names: [String] = []
        if let element = document.section(.resources)?.firstDescendant(id: name) {
            element.forEachDescendant { if $0.name == "primitive", let id = $0.id { names.append(id) } }
        }
        if names.isEmpty {
            let isRecorded = document.status.children("node_state").contains {
                resources(of: $0).contains { $0 == resource || $0 == name }
            }
            guard isRecorded else { throw ClientFailure(.notFound, "there is no resource \"\(resource)\"") }
            names = [resource, name]
        }
        // Instances of unique clones have histories of their own.
        let recorded = document.status.children("node_state").flatMap { resources(of: $0) }
        return names + recorded.filter { entry in names.contains { entry.hasPrefix($0 + ":") } }
    }

    private func isReserved(_ resource: String, on state: XMLElement) -> Bool {
        guard state["crmd"] != "online" else { return false }
        let entry = state.child("lrm")?.child("lrm_resources")?.children.first { $0.id == resource }
        return entry?["shutdown-lock"] ?? "0" != "0"
    }

    private func hasFailed(_ resource: String, on state: XMLElement) -> Bool {
        !FailCounts.attributeNames(of: resource, on: state).isEmpty || hasFailureRecord(resource, on: state)
    }

    private func hasFailureRecord(_ resource: String, on state: XMLElement) -> Bool {
        HistoryChanges.entries(of: resource, in: state).contains { OperationJudgement(recorded: $0).isFailure }
    }

    /// Whether something else than a failure tells if the resource runs, and it was not found missing since (`on-fail=block`).
    private func isTakenToRun(_ resource: String, on state: XMLElement) -> Bool {
        let entries = HistoryChanges.entries(of: resource, in: state)
        func lastCall(_ isMeant: (XMLElement) -> Bool) -> Int32? {
            entries.filter(isMeant).compactMap { $0["call-id"].flatMap { Int32($0) } }.max()
        }
        guard let told = lastCall({ $0["interval"] == "0" && !OperationJudgement(recorded: $0).isFailure }) else {
            return false
        }
        let missing = lastCall { $0["rc-code"] == "7" && OperationJudgement(recorded: $0).isFailure }
        return missing.map { $0 < told } ?? true
    }
}
