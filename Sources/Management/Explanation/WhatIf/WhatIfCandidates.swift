import Basics
import Scheduler
import XMLTree

/// Lists the changes to the configuration or cluster state that `lockstep explain` simulates, to find out what would
/// alter the placement of the resources being explained.
struct WhatIfCandidates {
    private let cluster: ExplainedCluster
    private let leaves: [Int]
    /// The configuration IDs of the resources being explained and of related resources. A resource is related if it can
    /// be reached through at most three constraints, or is a parent or member of such a resource.
    private let names: Set<String>
    private let recorded: Set<String>
    private let causes: Set<String>

    init(_ cluster: ExplainedCluster, _ leaves: [Int]) {
        self.cluster = cluster
        self.leaves = leaves
        var own: Set<String> = []
        for leaf in leaves {
            for member in cluster.selfAndAncestors(leaf) {
                own.insert(cluster.ledger.resources[member].configurationID)
            }
        }
        var reach = own
        for _ in 0..<3 {
            reach = cluster.configuration.neighbors(of: reach)
            reach.formUnion(Self.relatives(reach, cluster))
        }
        names = reach
        var recorded: Set<String> = []
        var sources: Set<Int> = []
        for member in Set(leaves.flatMap(cluster.selfAndAncestors)) {
            for contribution in cluster.contributions(to: member) {
                if let id = cluster.constraint(of: contribution.cause) { recorded.insert(id) }
                if case .dependent(_, let source, _) = contribution.cause, sources.insert(source).inserted {
                    recorded.formUnion(
                        cluster.contributions(to: source).compactMap { cluster.constraint(of: $0.cause) })
                }
            }
        }
        self.recorded = recorded
        causes = Self.causes(of: leaves, cluster)
    }

    /// Returns the IDs of the resources whose actions, directly or not, require or block those of `leaves`.
    private static func causes(of leaves: [Int], _ cluster: ExplainedCluster) -> Set<String> {
        let actions = cluster.ledger.actions
        var pending = leaves.flatMap { cluster.actions(of: $0) }
        var seen = Set(pending)
        var causes: Set<String> = []
        while let next = pending.popLast() {
            for cause in [actions[next].requiredBy, actions[next].blockedBy].compactMap(\.self)
            where seen.insert(cause).inserted {
                pending.append(cause)
                if let owner = actions[cause].resource {
                    causes.insert(cluster.ledger.resources[owner].configurationID)
                }
            }
        }
        return causes
    }

    /// Returns the named resources together with their parents and members.
    private static func relatives(_ names: Set<String>, _ cluster: ExplainedCluster) -> Set<String> {
        var result: Set<String> = []
        for index in cluster.ledger.resources.indices
        where names.contains(cluster.ledger.resources[index].configurationID) {
            for member in cluster.selfAndAncestors(index) + cluster.leaves(of: index) {
                result.insert(cluster.ledger.resources[member].configurationID)
            }
        }
        return result
    }

    /// Returns all candidate changes, least invasive first.
    func all() -> [WhatIfChange] {
        var result = constraintAlterations() + resourceAlterations() + nodeAlterations() + clusterAlterations()
        for position in result.indices where recorded.contains(result[position].object) {
            result[position].isRecorded = true
        }
        return result.enumerated().sorted {
            let (a, b) = ($0.element, $1.element)
            if a.weight != b.weight { return a.weight < b.weight }
            if a.isRecorded != b.isRecorded { return a.isRecorded }
            return $0.offset < $1.offset
        }.map(\.element)
    }

    // MARK: - Constraints

    private func constraintAlterations() -> [WhatIfChange] {
        // Constraints on unrelated resources matter too, because they affect each node's free capacity and resource
        // count.
        let all = cluster.configuration.constraints
        let tied = cluster.configuration.constraints(naming: names)
        let related = Set(tied.compactMap(\.id))
        var uninfluential: Set<String> = []
        for contribution in cluster.ledger.contributions {
            if case .colocation(let cause) = contribution.cause, !cause.hasInfluence { uninfluential.insert(cause.id) }
        }
        return (all.count <= 100 ? all : tied).flatMap { constraint -> [WhatIfChange] in
            guard let id = constraint.id else { return [] }
            let kind: String
            switch constraint.name {
            case "rsc_location": kind = "location constraint"
            case "rsc_colocation": kind = "colocation constraint"
            case "rsc_order": kind = "ordering constraint"
            case "rsc_ticket": kind = "ticket constraint"
            default: return []
            }
            var result = [
                WhatIfChange(
                    .removeConstraint(id), "remove-constraint", id, "without \(kind) \(id)",
                    command: "crm configure delete \(id)",
                    weight: recorded.contains(id) ? 0 : related.contains(id) ? 3 : 5)
            ]
            if uninfluential.contains(id) {
                result.append(
                    WhatIfChange(
                        .setInfluence(id), "influence", id, "if colocation constraint \(id) had influence=true",
                        weight: 2))
            }
            return result
        }
    }

    // MARK: - Resources

    private var subjects: [String] { unique(leaves.map { cluster.ledger.resources[$0].configurationID }) }

    /// The IDs of the resources whose settings are worth changing in a simulation: the resources being explained, those
    /// that compete with them for node capacity, and those related to them by constraints. There are up to 30 of each kind.
    private var involved: [String] {
        let others = cluster.ledger.resources.filter {
            $0.kind == .primitive && names.contains($0.configurationID) && !$0.state.contains(.internal)
        }
        return unique(subjects.prefix(30) + competitors + others.prefix(30).map(\.configurationID))
    }

    /// The IDs of up to 30 assigned primitives that have utilization attributes. The list is empty unless a resource
    /// being explained was banned from a node for lack of capacity.
    private var competitors: [String] {
        let isShort = leaves.flatMap { cluster.contributions(to: $0) }.contains {
            if case .utilization = $0.cause { true } else { false }
        }
        guard isShort else { return [] }
        return cluster.ledger.resources.filter {
            $0.kind == .primitive && $0.assigned != nil && !$0.utilization.isEmpty
        }
        .prefix(30).map(\.configurationID)
    }

    private func unique(_ list: [String]) -> [String] {
        var seen: Set<String> = []
        return list.filter { seen.insert($0).inserted }
    }

    private func resourceAlterations() -> [WhatIfChange] {
        var result: [WhatIfChange] = []
        let own = Set(subjects)
        for name in involved {
            guard
                let index = cluster.ledger.resources.firstIndex(where: {
                    $0.configurationID == name && $0.kind == .primitive
                })
            else { continue }
            let resource = cluster.ledger.resources[index]
            let far = own.contains(name) ? 0 : 2
            let hasFailures =
                cluster.history.failures.contains { FailureHistory.isSame($0.resource, name) }
                || cluster.ledger.nodes.contains { cluster.history.failCount(of: name, on: $0.name) != nil }
            if hasFailures {
                result.append(
                    WhatIfChange(
                        .clearFailures(name), "cleanup", name, "if the failures of \(name) were cleaned up",
                        command: "crm resource cleanup \(name)", weight: causes.contains(name) ? 0 : far))
            }
            if cluster.hasMigrationHistory(name) || resource.migrationSource != nil {
                result.append(
                    WhatIfChange(
                        .forgetMigration(name), "migration", name, "without the migration of \(name) in its history",
                        weight: far + 2))
            }
            result += metaAlterations(name, resource, far)
            if cluster.ledger.cluster.usesUtilization, !resource.utilization.isEmpty {
                result.append(
                    WhatIfChange(
                        .removeUtilization(name), "utilization", name, "if \(name) had no utilization attributes",
                        weight: 2 + far))
            }
        }
        return result
    }

    private func metaAlterations(_ name: String, _ resource: Ledger.Resource, _ far: Int) -> [WhatIfChange] {
        var result: [WhatIfChange] = []
        func add(_ meta: String, _ value: String, _ text: String, _ weight: Int, command: String? = nil) {
            result.append(
                WhatIfChange(
                    .setMeta(name, meta, value), meta, name, text,
                    command: command ?? "crm resource meta \(name) set \(meta) \(value)", weight: weight + far))
        }
        if resource.stickiness > .zero {
            add("resource-stickiness", "0", "if \(name) had resource-stickiness=0", 0)
        }
        if resource.stickiness < .infinity, !resource.activeNodes.isEmpty {
            add("resource-stickiness", "INFINITY", "if \(name) had resource-stickiness=INFINITY", 2)
        }
        if resource.nextRole == .stopped || resource.nextRole == .unpromoted {
            add(
                "target-role", "Started", "if \(name) had target-role=Started", 1,
                command: "crm resource start \(name)")
        }
        if !resource.state.contains(.managed) {
            result.append(
                WhatIfChange(
                    .setMeta(name, "is-managed", "true"), "is-managed", name, "if \(name) were managed",
                    command: "crm resource manage \(name)", weight: far))
            result.append(
                WhatIfChange(
                    .setMeta(name, "maintenance", "false"), "maintenance", name,
                    "if \(name) were not in maintenance mode",
                    command: "crm resource maintenance \(name) off", weight: far))
        }
        if resource.threshold < .infinity, resource.threshold > .zero {
            add("migration-threshold", "INFINITY", "if \(name) had no migration-threshold", 1)
        }
        return result
    }

    // MARK: - Nodes, tickets, options

    private func nodeAlterations() -> [WhatIfChange] {
        var result: [WhatIfChange] = []
        for node in cluster.ledger.nodes where node.host == nil {
            let state = node.state
            if state.contains(.standby) {
                result.append(
                    WhatIfChange(
                        .removeNodeAttributes(node.name, ["standby"]), "standby", node.name,
                        "if \(node.name) were not in standby", command: "crm node online \(node.name)", weight: 0))
            }
            if state.contains(.maintenance) {
                result.append(
                    WhatIfChange(
                        .removeNodeAttributes(node.name, ["maintenance"]), "maintenance", node.name,
                        "if \(node.name) were not in maintenance mode", command: "crm node ready \(node.name)",
                        weight: 0))
            }
            if !node.isRemote, !state.isDisjoint(with: [.unclean, .pending, .shutdown]) || !state.contains(.online) {
                result.append(
                    WhatIfChange(
                        .joinNode(node.name), "node", node.name, "if \(node.name) were online and healthy", weight: 1))
            }
        }
        for element in cluster.input.cib.child("status")?.child("tickets")?.children ?? [] {
            guard let id = element.id else { continue }
            result.append(WhatIfChange(.grantTicket(id), "ticket", id, "if ticket \(id) were granted", weight: 1))
        }
        for element in cluster.configuration.constraints where element.name == "rsc_ticket" {
            guard let id = element["ticket"], !result.contains(where: { $0.kind == "ticket" && $0.object == id }) else {
                continue
            }
            result.append(WhatIfChange(.grantTicket(id), "ticket", id, "if ticket \(id) were granted", weight: 1))
        }
        return result
    }

    private func clusterAlterations() -> [WhatIfChange] {
        let options = cluster.ledger.cluster
        var result: [WhatIfChange] = []
        func add(_ name: String, _ value: String, _ weight: Int) {
            result.append(
                WhatIfChange(
                    .setOption(name, value), "option", name, "with \(name)=\(value)",
                    command: "crm configure property \(name)=\(value)", weight: weight))
        }
        if options.isInMaintenance { add("maintenance-mode", "false", 0) }
        if options.stopsAll { add("stop-all-resources", "false", 0) }
        if !options.isQuorate {
            // Never suggest ignoring quorum: this partition would then fence the nodes that have it.
            result.append(WhatIfChange(.regainQuorum, "quorum", "quorum", "if this partition had quorum", weight: 0))
        }
        if !options.isSymmetric { add("symmetric-cluster", "true", 3) }
        if options.isFencingEnabled, !options.hasFencing {
            result.append(
                WhatIfChange(
                    .addFenceDevice, "fencing", "fencing", "with a fence device", command: "crm fencing setup",
                    weight: 0))
            add(options.fencingOption, "false", 1)
        }
        if options.usesUtilization { add("placement-strategy", "default", 3) }
        if cluster.ledger.contributions.contains(where: { $0.cause == .nodeHealth }) {
            add("node-health-strategy", "none", 2)
        }
        return result
    }
}
