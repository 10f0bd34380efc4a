internal import TransitionGraph
internal import XMLTree

/// A known reason why a cluster never becomes idle even though all its actions succeed.
enum NonConvergence: String {
    /// Ordering constraints contradict each other. Some actions can therefore never run, and every scheduler run plans
    /// them again.
    case contradiction
    /// No node is online to request a scheduler run.
    case nobody = "no-controller"
    /// A guest or remote node has the same name or ID as another node, so results cannot be attributed to one node.
    case namesake
    /// A resource keeps moving, because its scores depend on where it is running: after each move or start, it prefers
    /// another node.
    case changingMind = "changing-mind"
    /// A clone action is blocked and never runs, but every transition sends the notifications for it again.
    case blockedNotification = "blocked-notification"
    /// A recurring operation has failed and the failure is never removed from the history, so every transition restarts
    /// that operation. This happens for unmanaged resources, and for expired failures that are not cleared.
    case keptFailure = "kept-failure"
    /// The cluster node that hosts a remote connection is unclean and cannot be fenced, so every transition fences the
    /// remote node again.
    case lostHost = "lost-host"
    /// A resource in a container failed to stop and the failure is never cleared, so every run stops the container.
    case failedInside = "failed-inside"

    /// The result of one scheduler run.
    struct Run {
        var graph: TransitionGraph
        /// The lines of the transition summary.
        var summary: [String]
        var hasStalled: Bool
    }

    /// Determines why a cluster does not converge. Returns `nil` if no known reason applies.
    ///
    /// - Parameters:
    ///   - cib: the CIB that does not converge.
    ///   - runs: the last scheduler runs, each of which scheduled actions.
    ///   - managed: returns the names of the managed resources.
    init?(_ cib: XMLElement, runs: [Run], managed: () -> Set<String>) {
        if runs.contains(where: \.hasStalled) {
            self = .contradiction
        } else if !Self.hasController(cib) {
            self = .nobody
        } else if Self.hasDuplicateNodeNames(cib) {
            self = .namesake
        } else if runs.allSatisfy({ $0.graph.onlyNotifies }) {
            self = .blockedNotification
        } else if runs.allSatisfy({ $0.graph.onlyStartsRecurring }), let last = runs.last?.graph,
            Self.hasFailures(cib, of: last) || managed().isDisjoint(with: last.resources)
        {
            self = .keptFailure
        } else if runs.allSatisfy({ $0.graph.onlyFences }), Self.hasLostNode(cib) {
            self = .lostHost
        } else if Self.stopContainers(runs, cib) {
            self = .failedInside
        } else if Self.oscillates(runs) {
            self = .changingMind
        } else {
            return nil
        }
    }

    private static func hasController(_ cib: XMLElement) -> Bool {
        let nodes = cib.child("configuration")?.child("nodes")?.children ?? []
        return cib.child("status")?.children("node_state").contains { state in
            state["remote_node"] == nil && state["crmd"] != nil && state["crmd"] != "offline"
                && state["in_ccm"] != "false" && nodes.contains { $0["uname"] == state["uname"] }
        } ?? false
    }

    private static func hasLostNode(_ cib: XMLElement) -> Bool {
        cib.child("status")?.children("node_state").contains {
            $0["remote_node"] == nil && $0["in_ccm"] == "false" && $0["expected"] == "member"
        } ?? false
    }

    private static func hasDuplicateNodeNames(_ cib: XMLElement) -> Bool {
        let configuration = cib.child("configuration")
        var names: [String] = []
        for node in configuration?.child("nodes")?.children("node") ?? []
        where node["type"] != "remote" || node.id != node["uname"] {
            names += Set([node["uname"], node.id].compactMap { $0 })
        }
        configuration?.child("resources")?.forEachDescendant { element in
            switch element.name {
            case "primitive" where element["type"] == "remote": if let id = element.id { names.append(id) }
            case "nvpair" where element["name"] == "remote-node": if let name = element["value"] { names.append(name) }
            default: break
            }
        }
        return Set(names).count < names.count
    }

    /// Returns whether every recurring operation in the graph has a recorded failure on its node.
    private static func hasFailures(_ cib: XMLElement, of graph: TransitionGraph) -> Bool {
        graph.actions.filter { $0.kind == .resource }.allSatisfy { action in
            let histories = cib.nodeState(named: action.node)?.histories ?? []
            return histories.contains { history in
                action.resource?.isRecorded(as: (history.id ?? "")[...]) == true
                    && history.children.contains {
                        $0.id?.hasSuffix("_last_failure_0") == true && $0["operation"] == action.operation
                            && $0["interval"] == action["CRM_meta_interval"]
                    }
            }
        }
    }

    /// Returns whether every run stops a container (see the `container` meta-attribute) in which a resource failed to
    /// stop.
    private static func stopContainers(_ runs: [Run], _ cib: XMLElement) -> Bool {
        var contents: [String: [String]] = [:]
        for resource in cib.child("configuration")?.child("resources")?.children ?? [] {
            for pair in resource.children("meta_attributes").flatMap(\.children) where pair["name"] == "container" {
                contents[pair["value"] ?? "", default: []].append(resource.id ?? "")
            }
        }
        if contents.isEmpty { return false }
        return runs.allSatisfy { run in
            run.graph.actions.contains { action in
                guard action.operation == "stop", let inside = action.resource.flatMap({ contents[$0.id] }) else {
                    return false
                }
                let histories = cib.nodeState(named: action.node)?.histories ?? []
                return histories.contains { history in
                    history.id.map(inside.contains) == true && history.children.contains(where: \.isFailedStop)
                }
            }
        }
    }

    // MARK: - Oscillation

    private static func oscillates(_ runs: [Run]) -> Bool {
        guard runs.count > 1, !runs.contains(where: { $0.summary.contains { $0.contains("definition change") } }) else {
            return false
        }
        let steps = runs.map { PlacementSteps($0.graph) }
        return zip(steps, steps.dropFirst()).allSatisfy { before, after in
            // Each action must have taken effect: a start is not repeated without a stop in between, and vice versa.
            guard before.begun.intersection(after.begun).isSubset(of: after.ended),
                before.ended.intersection(after.ended).isSubset(of: before.begun)
            else { return false }
            return after.moves || !before.begun.isDisjoint(with: after.ended)
                || !before.ended.isDisjoint(with: after.begun)
        }
    }
}

/// The starts, stops, promotions and demotions of one scheduler run, with their nodes.
private struct PlacementSteps {
    struct Step: Hashable {
        var resource: String
        var node: String
        var isPromotion: Bool
    }

    var begun: Set<Step> = []
    var ended: Set<Step> = []
    /// Whether an instance stops on one node and starts on another.
    var moves: Bool

    init(_ graph: TransitionGraph) {
        var left: [String: Set<String>] = [:]
        var reached: [String: Set<String>] = [:]
        for action in graph.actions {
            guard let resource = action.resource, let node = action.node else { continue }
            let instance = resource.longID ?? resource.id
            switch action.operation {
            case "start", "promote", "migrate_from":
                begun.insert(Step(resource: resource.id, node: node, isPromotion: action.operation == "promote"))
                reached[instance, default: []].insert(node)
            case "stop", "demote", "migrate_to":
                ended.insert(Step(resource: resource.id, node: node, isPromotion: action.operation == "demote"))
                left[instance, default: []].insert(node)
            default: break
            }
        }
        moves = left.contains { instance, nodes in reached[instance].map { !$0.isSubset(of: nodes) } ?? false }
    }
}

extension XMLElement {
    fileprivate var isFailedStop: Bool {
        self["operation"] == "stop" && id?.hasSuffix("_last_failure_0") == true
    }
}

extension TransitionGraph {
    /// Whether all actions in the graph, apart from pseudo-actions, are clone notifications.
    fileprivate var onlyNotifies: Bool { actions.allSatisfy { $0.kind == .pseudo || $0.operation == "notify" } }

    /// Whether all actions in the graph, apart from pseudo-actions, are fencing actions.
    fileprivate var onlyFences: Bool { actions.allSatisfy { $0.kind == .pseudo || $0.operation == "stonith" } }

    /// Whether all actions in the graph, apart from pseudo-actions, start recurring operations.
    fileprivate var onlyStartsRecurring: Bool {
        actions.allSatisfy { $0.kind == .pseudo || ($0["CRM_meta_interval"] ?? "0") != "0" && $0.operation != "cancel" }
    }

    /// The IDs of the resources that have actions in the graph.
    fileprivate var resources: Set<String> {
        Set(actions.filter { $0.kind == .resource }.compactMap { $0.resource?.id })
    }
}
