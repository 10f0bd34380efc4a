package import Basics
package import JSONText
package import Scheduler

/// The assigned node of each resource and the resource's score on every node.
package struct PlacementTable: Sendable {
    package struct Node: Sendable, Equatable {
        package var name: String
        /// The state that prevents the node from running resources, such as `offline` or `standby`, if any.
        package var state: String?
    }

    package struct Row: Sendable, Equatable {
        package var resource: String
        /// The ID of the outermost group, clone or bundle that contains the resource, or `nil` for a standalone
        /// primitive.
        package var outermostParent: String?
        /// The index in `nodes` of the assigned node, or `nil` if the resource will not run. `active` holds the indices
        /// of the nodes where it is running now.
        package var chosen: Int?
        package var active: [Int]
        package var isPromoted: Bool
        package var outcome: Outcome
        /// The score on each node, or `nil` if the node was not a candidate.
        package var scores: [Score?]
    }

    package var nodes: [Node]
    package var rows: [Row]

    /// Runs the scheduler on `input` and builds the table from its result.
    ///
    /// - Parameter resource: Restricts the table to this resource and its members. Pass `nil` for all resources.
    package init(_ input: SchedulerInput, resource: String? = nil) throws(ExplanationFailure) {
        let cluster = ExplainedCluster(input)
        let ledger = cluster.ledger
        var roots = ledger.topLevel
        if let resource {
            roots = ledger.resources(named: resource)
            guard !roots.isEmpty else {
                throw ExplanationFailure("resource \"\(resource)\" does not exist", known: ledger.resources.map(\.id))
            }
        }
        let leaves = roots.flatMap { cluster.leaves(of: $0) }.filter { index in
            // Omit inactive, unassigned instances of anonymous clones.
            let entry = ledger.resources[index]
            let isSpare = entry.parent != nil && entry.assigned == nil && entry.activeNodes.isEmpty
            let isClone = cluster.selfAndAncestors(index).contains { ledger.resources[$0].kind == .clone }
            return !(isSpare && isClone && !entry.state.contains(.unique))
        }
        let shown = ledger.nodeOrder.filter { node in
            ledger.nodes[node].host == nil || leaves.contains { cluster.isOn($0, node) }
        }
        nodes = shown.map { node in
            let state = ledger.nodes[node].state
            let text =
                state.contains(.unclean)
                ? "unclean"
                : !state.contains(.online)
                    ? "offline"
                    : state.contains(.pending)
                        ? "pending"
                        : state.contains(.standby)
                            ? "standby"
                            : state.contains(.shutdown)
                                ? "shutting down" : state.contains(.maintenance) ? "maintenance" : nil
            return Node(name: ledger.nodes[node].name, state: text)
        }
        rows = leaves.map { index in
            let entry = ledger.resources[index]
            let reasoning = Reasoning(cluster, index)
            let outermostParent = cluster.selfAndAncestors(index).last.flatMap { $0 == index ? nil : cluster.name($0) }
            let outcome = reasoning.outcome
            // A resource that is stopping does not reach its assigned node.
            let goal = outcome == .stops ? nil : entry.assigned
            return Row(
                resource: entry.id, outermostParent: outermostParent, chosen: goal.flatMap { shown.firstIndex(of: $0) },
                active: entry.activeNodes.compactMap { shown.firstIndex(of: $0) },
                isPromoted: goal != nil && entry.nextRole == .promoted, outcome: outcome,
                scores: shown.map { reasoning.score($0) })
        }
    }

    package var json: JSON {
        .object([
            "nodes": .array(nodes.map { .object(["name": .string($0.name), "state": $0.state.map(JSON.string)]) }),
            "resources": .array(
                rows.map { row in
                    .object([
                        "resource": .string(row.resource), "in": row.outermostParent.map(JSON.string),
                        "node": row.chosen.map { .string(nodes[$0].name) } ?? .null,
                        "active": .array(row.active.map { .string(nodes[$0].name) }),
                        "promoted": row.isPromoted ? .bool(true) : nil, "outcome": .string(row.outcome.rawValue),
                        "scores": .object(
                            zip(nodes, row.scores).map { JSON.Member($0.name, $1.map(JSON.init) ?? .null) }),
                    ])
                }),
        ])
    }

    /// Formats a cell: the score, marked with → on the assigned node and · on the current node.
    func cell(_ row: Row, _ node: Int) -> String {
        let score = row.scores[node].map(Self.short) ?? "–"
        return row.chosen == node ? "→ " + score : row.active.contains(node) ? "· " + score : score
    }

    static func short(_ score: Score) -> String {
        score.isInfinite ? "∞" : score.isMinusInfinite ? "-∞" : score.description
    }
}
