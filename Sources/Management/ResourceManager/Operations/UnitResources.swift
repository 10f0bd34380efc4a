internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Executor
import XMLTree

/// Follows this node's systemd resources, including those that should be stopped here.
///
/// It decides which drop-in each unit needs, and what to do about a unit that is active although the cluster has not
/// started it. It also has the gates updated when the node takes charge of a unit.
///
/// - Source: docs/reference/systemd-resources.md.
struct UnitResources: Sendable {
    private struct Entry {
        var unit: String
        /// The last request that does not recur.
        var request: OperationRequest
        /// Whether `request` is still waiting for its result.
        var isBusy = true
        /// Whether the last result has shown the unit to be stopped, or `nil` before the first result.
        var isStopped: Bool?
    }

    /// By the resource's ID in the operation history.
    private var entries: [String: Entry] = [:]
    /// The IDs of all primitives, or none if no resource is a unit.
    private var configured: Set<String> = []
    private var unmanaged: Set<String> = []
    private var controls: [String: UnitControl] = [:]
    /// The units of all primitives of the classes `systemd` and `service`.
    private(set) var configuredUnits: Set<String> = []

    // MARK: - Drop-ins

    mutating func configurationChanged(_ maintenance: EndedMaintenance, in cluster: ClusterView) -> [ComponentEffect] {
        var (ids, units) = (Set<String>(), Set<String>())
        let configuration = cluster.configuration.plain.configuration
        configuration.child("resources")?.forEachDescendant { element in
            if element.name == "primitive", let id = element.id { ids.insert(id) }
            if element["class"] == "systemd" || element["class"] == "service" {
                units.insert(AgentReference(.systemd, element["type"] ?? "").unitName)
            }
        }
        let hasUnits = !units.isEmpty
        configured = hasUnits ? ids : []
        configuredUnits = units
        let formerlyUnmanaged = unmanaged
        unmanaged =
            hasUnits && cluster.reader.isInMaintenance(node: cluster.settings.nodeName) ? ids : maintenance.unmanaged
        entries = entries.filter { configured.contains(baseName($0.key)) }
        return updateControls() + (formerlyUnmanaged.isSubset(of: unmanaged) ? [] : [Self.gateUpdate])
    }

    /// One update serves all units that are probed together.
    private static var gateUpdate: ComponentEffect { .emit(.arm(.gates, after: .milliseconds(200))) }

    private mutating func updateControls() -> [ComponentEffect] {
        var wanted: [String: UnitControl] = [:]
        for (resource, entry) in entries {
            guard let isStopped = entry.isStopped, wanted[entry.unit] != .managed else { continue }
            if isStopped {
                wanted[entry.unit] = wanted[entry.unit] ?? .released
            } else {
                wanted[entry.unit] = unmanaged.contains(baseName(resource)) ? .ordered : .managed
            }
        }
        defer { controls = wanted }
        let changed = Set(wanted.keys).union(controls.keys).filter { wanted[$0] != controls[$0] }
        let hasOtherUnits = changed.contains { wanted[$0] == nil || controls[$0] == nil }
        return changed.sorted().map { .emit(.configureUnit($0, wanted[$0])) } + (hasOtherUnits ? [Self.gateUpdate] : [])
    }

    // MARK: - Operations

    /// Notes a request. `unit` is `nil` if the resource is not a unit on this node.
    mutating func operationRequested(_ request: OperationRequest, unit: String?) {
        guard request.interval == .zero else { return }
        guard let unit, configured.contains(baseName(request.resource)) else {
            entries[request.resource] = nil
            return
        }
        let known = entries[request.resource].flatMap { $0.unit == unit ? $0.isStopped : nil }
        entries[request.resource] = Entry(unit: unit, request: request, isStopped: known)
    }

    /// Notes a result, and returns whether to record it in the history and report it.
    mutating func operationFinished(
        _ result: OperationResult, in cluster: ClusterView
    ) -> (effects: [ComponentEffect], isReported: Bool) {
        var request = result.request
        let isStopped = result.status == .done && result.code == (request.operation == "stop" ? .ok : .notRunning)
        let isReported = request.transitionKey != OperationRequest.ownProbeKey || result.status == .done && !isStopped
        guard let entry = entries[request.resource] else { return ([], isReported) }
        let isLatest = request.interval == .zero && request.transitionKey == entry.request.transitionKey
        if isLatest, result.judgement.isProbe, result.status == .done, !isStopped, !request.stopsUnit,
            request.transitionKey != OperationRequest.ownProbeKey, mayRunElsewhere(request, in: cluster),
            response(to: request.resource, isProbed: true, in: cluster) == .stop
        {
            request.stopsUnit = true
            return ([.executor(.executionRequested(request))], false)
        }
        if isLatest { entries[request.resource]?.isBusy = false }
        if isReported || isStopped { entries[request.resource]?.isStopped = isStopped }
        var effects = entries[request.resource]?.isStopped == entry.isStopped ? [] : updateControls()
        if request.stopsUnit, !result.output.isEmpty {
            let text =
                "stopped \(entry.unit), which was started outside the cluster while \(request.resource) runs on "
                + "another node. To work on it by hand, first run: crm maintenance on \(request.resource)"
            effects.append(.log(.warning, text))
        }
        return (effects, isReported)
    }

    // MARK: - Units that should be stopped

    /// Probes the units that are active although their resource is stopped on this node.
    func conditionsRead(_ conditions: [String: UnitCondition], _ maintenance: EndedMaintenance, in cluster: ClusterView)
        -> [ComponentEffect]
    {
        guard cluster.isSettled, cluster.phase == .running else { return [] }
        let strays = entries.filter { $1.isStopped == true && !$1.isBusy && conditions[$1.unit]?.isActive == true }
        return strays.sorted { $0.key < $1.key }.compactMap { resource, entry in
            guard !maintenance.awaitsProbe(of: resource),
                let response = response(to: resource, isProbed: false, in: cluster)
            else { return nil }
            var probe = OperationRequest(
                unitProbeLike: entry.request, transitionKey: OperationRequest.ownProbeKey)
            probe.stopsUnit = response == .stop
            return .executor(.executionRequested(probe))
        }
    }

    /// Returns the problems of this node's units, sorted by resource.
    func problems(_ conditions: [String: UnitCondition]) -> [NodeFinding] {
        var found: [String: NodeFinding] = [:]
        for (resource, entry) in entries {
            guard let problem = conditions[entry.unit]?.problem else { continue }
            let kind: NodeFinding.Kind =
                switch problem {
                case .missing: .unitMissing
                case .enabled: .unitEnabled
                case .generatedForBoot: .unitGeneratedForBoot
                }
            let id = baseName(resource)
            found[id] = NodeFinding(subject: id, kind: kind, detail: entry.unit)
        }
        return found.sorted { $0.key < $1.key }.map(\.value)
    }

    /// A cheap test that spares most probes the evaluation of the whole CIB.
    private func mayRunElsewhere(_ request: OperationRequest, in cluster: ClusterView) -> Bool {
        request["CRM_meta_clone"] == nil
            && cluster.members.contains { member in
                member.node != cluster.settings.node
                    && cluster.document.history(of: request.resource, on: member.node).map {
                        !$0.isFenceDevice && !$0.isConnection && $0.operations.mayBeActive
                    } == true
            }
    }

    /// Returns what to do about an active unit that the history does not account for, or `nil` for nothing.
    ///
    /// - Parameter isProbed: Whether a probe has found it, rather than an event.
    private func response(to resource: String, isProbed: Bool, in cluster: ClusterView) -> SecondCopyResponse? {
        let unit = entries[resource]?.unit
        let users = cluster.reader.primitives {
            ["systemd", "service"].contains($0["class"]) && AgentReference(.systemd, $0["type"] ?? "").unitName == unit
        }
        // The unit may be running for another resource, or another instance of a globally unique clone.
        guard users.count == 1, let primitive = users.first, primitive.id == resource else { return nil }
        let places = SecondCopyResponse.places(in: cluster)[resource] ?? []
        return SecondCopyResponse(to: primitive, at: places, isProbed: isProbed, in: cluster)
    }
}
