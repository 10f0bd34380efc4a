import Agents
import Basics
import CIB
import CIBReading
import Executor
import Incidents

/// The state of each resource on each node, according to the CIB's status section. It is an index: an operation's result
/// costs the same however many resources there are.
struct ServiceStates: Sendable {
    struct Node: Equatable {
        let name: String
        let isRemote: Bool
        /// Whether the DC has recorded it as a member, or as connected.
        let isRecordedUp: Bool
        let hasLeftCleanly: Bool
        let maintenance: String?
        /// The leased addresses for which it stands in, each with the time for which its owner had been silent.
        let standIns: [String: Duration]
    }

    struct Record: Equatable {
        let state: ServiceReading.State
        /// The state before a failure, which still holds if failures of `failedOperation` are ignored.
        var beforeFailure: ServiceReading.State?
        var failedOperation: String?
        /// The seconds from when it was last known to work until a monitor reported its failure.
        var unnoticedSeconds = 0.0
        /// Whether a probe has found the failure, so that it may be much older.
        var isFoundByProbe = false
        /// Whether a recurring monitor has found it working.
        var isMonitored = false
        /// The live migration by which it has left, if it has not been stopped here since.
        var departure: String?
        /// The live migration by which it has come or is expected, unless it has failed or been stopped since.
        var arrival: String?
    }

    struct Place: Hashable {
        /// The ID of the `node_state`.
        let node: String
        /// The ID of the `lrm_resource`.
        let instance: String
    }

    /// By the ID of the `node_state`.
    private(set) var nodes: [String: Node] = [:]
    /// By the resource's name without an instance number.
    private(set) var records: [String: [Place: Record]] = [:]
    /// For each node, where each `lrm_resource` was last found among its siblings.
    private var positions: [String: [String: Int]] = [:]

    /// Returns the IDs in a node's history.
    func instances(on node: String) -> [String] { positions[node].map { Array($0.keys) } ?? [] }

    /// Reads what a change has touched, or everything if `change` is `nil`.
    ///
    /// - Returns: The history IDs whose record has changed, and whether any of `nodes` has.
    mutating func read(_ document: CIBDocument, after change: CIBChangeSummary?) -> (ids: [String], hasNodes: Bool) {
        let states = document.recordedNodes
        var (changed, hasNodes) = ([String](), false)
        for state in states {
            guard let id = state.id, change?.nodeStates.contains(id) ?? true || nodes[id] == nil else { continue }
            let node = Node(
                name: state.name ?? id, isRemote: state.isRemote,
                isRecordedUp: state.isMember && state.join != .pending,
                hasLeftCleanly: state.expected == .down, maintenance: state.attributes["maintenance"],
                standIns: Self.standIns(on: state))
            changed += Set(node.standIns.keys).symmetricDifference((nodes[id]?.standIns ?? [:]).keys)
            if nodes.updateValue(node, forKey: id) != node { hasNodes = true }
            let entries = state.resources
            if !readSome(change?.resources, in: entries, of: id, &changed) { readAll(entries, of: id, &changed) }
        }
        if nodes.count != states.count {
            for id in Set(nodes.keys).subtracting(states.compactMap(\.id)) {
                readAll(RecordedResources(), of: id, &changed)
                (nodes[id], positions[id], hasNodes) = (nil, nil, true)
            }
        }
        return (changed, hasNodes)
    }

    private static func standIns(on node: RecordedNode) -> [String: Duration] {
        var silences: [String: Duration] = [:]
        for attribute in node.attributes where LeaseState.isStandingIn(attribute.value) {
            guard attribute.name.hasPrefix(LeaseState.attributePrefix),
                case .standingIn(let silence)? = attribute.value.map(LeaseState.init(text:))
            else { continue }
            silences[String(attribute.name.dropFirst(LeaseState.attributePrefix.count))] = silence
        }
        return silences
    }

    /// Returns `false` if the node's whole history must be read, because entries were deleted or many have changed.
    private mutating func readSome(
        _ ids: [String]?, in entries: RecordedResources, of node: String, _ changed: inout [String]
    )
        -> Bool
    {
        guard let ids, ids.count <= 8 else { return false }
        for id in ids {
            let known = positions[node]?[id]
            // A new entry is the last one.
            let index = known.flatMap { $0 < entries.count && entries[$0].id == id ? $0 : nil }
            guard let index = index ?? entries.lastIndex(where: { $0.id == id }) else {
                if known == nil { continue } else { return false }
            }
            positions[node, default: [:]][id] = index
            set(Self.record(entries[index]), of: id, on: node, &changed)
        }
        return positions[node]?.count ?? 0 == entries.count
    }

    private mutating func readAll(_ entries: RecordedResources, of node: String, _ changed: inout [String]) {
        var found: [String: Int] = [:]
        for (index, entry) in entries.enumerated() {
            guard let id = entry.id else { continue }
            found[id] = index
            set(Self.record(entry), of: id, on: node, &changed)
        }
        for id in instances(on: node) where found[id] == nil { set(nil, of: id, on: node, &changed) }
        positions[node] = found
    }

    private mutating func set(_ record: Record?, of id: String, on node: String, _ changed: inout [String]) {
        let (name, place) = (baseName(id), Place(node: node, instance: id))
        guard records[name]?[place] != record else { return }
        records[name, default: [:]][place] = record
        if records[name]?.isEmpty == true { records[name] = nil }
        changed.append(id)
    }

    /// Returns what the newest conclusive operation in a history says.
    private static func record(_ resource: RecordedResource) -> Record {
        // A monitor that could not be launched says nothing about a service that has been running.
        func isUnlaunched(_ entry: RecordedOperation) -> Bool {
            entry.status == .notInstalled && entry.name == "monitor" && entry.isKnownToRun
        }
        let all = resource.operations
        let history = all.ignoring(where: isUnlaunched)
        let states = history.reversed().lazy.compactMap { entry in entry.outcome.map { (entry, Self.state($0)) } }
        guard let (last, state) = states.first else {
            // Such a probe has replaced the entry of the start.
            if let probe = all.last(where: isUnlaunched) {
                return Record(state: probe.hold == .promoted ? .promoted : .started)
            }
            return Record(state: .unprobed, arrival: history.lastAction?.migration)
        }
        guard let failure = state == .failed ? last : history.unrecoveredFailure else {
            var record = Record(state: state, isMonitored: last.isRecurring && state >= .started)
            if last.name == "migrate_to" {
                record.departure = last.migration
            } else if state != .stopped {
                record.arrival = history.lastAction?.migration
            }
            return record
        }
        return Record(
            state: .failed, beforeFailure: states.first { $0.1 != .failed }?.1, failedOperation: failure.name,
            unnoticedSeconds: Double(failure.sinceLastWorked ?? 0) / 1000, isFoundByProbe: failure.isProbe)
    }

    private static func state(_ outcome: RecordedOperation.Outcome) -> ServiceReading.State {
        switch outcome {
        case .absent: .absent
        case .stopped: .stopped
        case .starting: .starting
        case .started: .started
        case .demoted: .demoted
        case .promoted: .promoted
        case .failed: .failed
        }
    }
}
