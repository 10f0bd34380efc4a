internal import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Fencing
import XMLTree

/// Applies the record of what nodes may still hold to the CIB, the scheduler and the requests of clients, so that none
/// of them can release a node's work without proof. See docs/development/holdings.md.
struct HoldingRules {
    private let cluster: ClusterView
    private var holdings: Holdings { cluster.holdings }

    init(_ cluster: ClusterView) { self.cluster = cluster }

    /// The cluster nodes in corosync.conf or the CIB that are not members.
    private var absentNodes: [NamedNode] {
        let listed = cluster.document.section(.nodes)?.children.compactMap { $0.id.flatMap { UInt32($0) } } ?? []
        return Set(cluster.settings.nodes.map(\.id) + listed.map { NodeID($0) }).filter { !cluster.isMember($0) }
            .sorted()
            .map(cluster.named)
    }

    // MARK: - What is missing

    /// Returns what an absent node may still hold, or `nil` if it holds nothing that matters. With fencing disabled,
    /// the administrator has chosen to take a lost node for a dead one.
    func unreleasedWork(of name: String) -> NodeStatus.UnreleasedWork? {
        let record = holdings[name]
        if let left = record?.leftRunning, !left.isEmpty {
            return .init(node: name, kind: .leftRunning, resources: left)
        }
        guard cluster.options.isFencingEnabled else { return nil }
        if holdings.mayHoldResources(name) { return .init(node: name, kind: .notFenced) }
        return cluster.hasApplications && holdings.mayHoldLocks(name) ? .init(node: name, kind: .lockHolders) : nil
    }

    var unreleasedWork: [NodeStatus.UnreleasedWork] { absentNodes.compactMap { unreleasedWork(of: $0.name) } }

    /// Returns which nodes are members, and which are known to hold no locks.
    func fencingState(in view: QuorumView) -> FencingState {
        var state = FencingState(
            ring: view.ring, isQuorate: view.isQuorate, isFencingEnabled: cluster.options.isFencingEnabled,
            members: [], down: [])
        for recorded in cluster.document.recordedNodes where !recorded.isRemote {
            guard let node = recorded.nodeID else { continue }
            state.recorded.insert(node)
            if recorded.isMember {
                if cluster.isMember(node) { state.members.insert(node) }
            } else if !holdings.mayHoldLocks(cluster.settings.name(of: node) ?? recorded.name ?? "") {
                state.down.insert(node)
            }
        }
        return state
    }

    // MARK: - Clients

    /// Throws if the cluster would forget a node that may still hold something.
    func checkRemoval(of node: NamedNode, verb: String = "remove") throws(ClientFailure) {
        guard !cluster.isMember(node.id), let work = unreleasedWork(of: node.name) else { return }
        throw ClientFailure(
            .unavailable, "cannot \(verb) \(node.name): \(work.problem). \(work.remedy(programName: "crm"))")
    }

    /// Checks a client's change of the CIB, given the CIB that results from it.
    ///
    /// - Returns: The operations to add to the change, so that it keeps every `LeftRunningNote`.
    /// - Throws: if it deletes or renames a node that may still hold something, or brings back a deleted resource that
    ///   an absent node may still be running.
    func check(_ changed: CIBDocument) throws(ClientFailure) -> [CIBOperation] {
        try checkDeletedResources(in: changed)
        guard changed.section(.nodes) != cluster.document.section(.nodes) else { return [] }
        var operations: [CIBOperation] = []
        for node in absentNodes where cluster.document.nodeEntry(of: node.id) != nil {
            if changed.nodeEntry(of: node.id) == nil {
                try checkRemoval(of: node)
                continue
            }
            // The scheduler would fence it under its new name, of which the record knows nothing.
            let name = changed.nodeEntry(of: node.id)?["uname"]
            if name != cluster.document.nodeEntry(of: node.id)?["uname"], name != node.name {
                try checkRemoval(of: node, verb: "rename")
            }
            if let note = LeftRunningNote(of: node.id, in: cluster.document),
                LeftRunningNote(of: node.id, in: changed) != note
            {
                operations.append(note.operation(for: node, in: changed))
            }
        }
        return operations
    }

    /// The node would otherwise be fenced, although it has shut down cleanly.
    private func checkDeletedResources(in changed: CIBDocument) throws(ClientFailure) {
        for record in holdings.all where record.proof == .stopped && cluster.options.isFencingEnabled {
            for id in record.deleted.map(baseName) where changed.section(.resources)?.firstDescendant(id: id) != nil {
                throw ClientFailure(
                    .unavailable,
                    "cannot add \(id): a resource with that name was running on \(record.node) when it was deleted, and "
                        + "may still be. Start lockstepd on \(record.node). Or, if you have confirmed that it has stopped, "
                        + "run: crm node clearstate \(record.node)")
            }
        }
    }

    /// Whether a cleanup must leave a resource's history on a node alone, because no probe could restore it.
    func isLeftRunning(_ resource: String, on node: NodeStateID) -> Bool {
        let name = cluster.name(of: node)
        return holdings[name]?.leftRunning.contains(resource) == true && !cluster.isMember(named: name)
    }

    // MARK: - The DC

    /// Returns the CIB operations that record as down the nodes which a reload has added to the `previous` ones.
    ///
    /// pcs reloads the members before it starts a new node, which would meanwhile be fenced for never having been seen.
    /// A node that a quorate partition knows nothing about cannot have been given any resource.
    func statesOfNewNodes(previous: [NamedNode]) -> [CIBOperation] {
        guard cluster.isQuorate else { return [] }
        let entries = cluster.document.section(.nodes)?.children("node") ?? []
        return absentNodes.filter { node in
            !previous.contains { $0.id == node.id } && cluster.document.nodeState(of: node.id) == nil
                && !entries.contains { $0.id == node.id.description || NodeName(node.name).matches($0["uname"]) }
                && (holdings[node.name] == nil || unreleasedWork(of: node.name) == nil)
        }.flatMap(NodeStates.departed)
    }

    /// Returns the CIB operations that make each node's `LeftRunningNote` agree with the record.
    var noteCorrections: [CIBOperation] {
        guard cluster.isQuorate, cluster.witness != .undecided else { return [] }
        return cluster.settings.nodes.compactMap { node in
            guard let record = holdings[node.name], cluster.document.nodeEntry(of: node.id) != nil else { return nil }
            let note = LeftRunningNote(of: node.id, in: cluster.document)
            if record.leftRunning.isEmpty {
                // A member writes its note before it leaves. It counts for as long as it is not known how the node left.
                let isPending = record.proof == nil && note?.incarnation == record.incarnation
                return note == nil || isPending ? nil : LeftRunningNote.removal(for: node, in: cluster.document)
            }
            guard note == nil, cluster.settings.watchdog != nil, let incarnation = record.incarnation else {
                return nil
            }
            return LeftRunningNote(incarnation: incarnation, ring: record.ring, resources: record.leftRunning)
                .operation(for: node, in: cluster.document)
        }
    }

    /// Returns the CIB operations that put the nodes which have left resources running into maintenance mode, if only a
    /// watchdog could fence them. The scheduler then keeps those resources where they are. It would otherwise wait for
    /// fencing that cannot succeed, and recover no other resource either. Rejoining or a confirmation clears the mode.
    func maintenanceCorrections(hasDevice: (String) -> Bool) -> [CIBOperation] {
        guard cluster.settings.watchdog != nil else { return [] }
        return absentNodes.filter { node in
            holdings[node.name].map { $0.proof == .stopped && !$0.leftRunning.isEmpty } == true && !hasDevice(node.name)
                && cluster.document.nodeState(of: node.id) != nil
        }.map { NodeStates.setAttribute("maintenance", to: "true", of: $0.id) }
    }

    /// The absent nodes that the scheduler must fence if the CIB no longer shows what they may hold.
    var holders: [ControllerFacts.Holder] {
        absentNodes.compactMap { node in
            guard let record = holdings[node.name] else { return nil }
            if record.state == .lost { return .init(node, leftRunning: nil) }
            return record.leftRunning.isEmpty ? nil : .init(node, leftRunning: record.leftRunning)
        }
    }
}
