internal import Basics
internal import CIBReading
internal import TransitionGraph
internal import XMLTree

extension TransitionGraph {
    /// Marks the fencing of a lost node with a resource that it may still be serving, and that no other node would take over.
    /// In the race of a partitioned pair, the lost node then gets to go first.
    ///
    /// If that node has hung instead, the wait delays all that can be taken over. So there is a mark only if what would stay
    /// down weighs more, or is a promoted role, for which the lost node may have the only current data.
    mutating func markResourcesLeftDown(_ state: ClusterState, _ plan: ActionPlan) {
        for index in actions.indices where actions[index].operation == "stonith" {
            guard let node = plan.actions[ActionIndex(actions[index].id)].node, state.nodes[node].kind == .cluster,
                !state.present[node].flags.contains(.online),
                let name = Takeover(from: node, state, plan.outcome).reasonToWait
            else { continue }
            actions[index].attributes.append(.init(Self.leftDownAttribute, name))
        }
    }
}

/// What would become of the resources of a lost node.
private struct Takeover {
    private struct Service {
        let name: String
        let role: Role
        let priority: Score
    }

    private var leftDown: [Service] = []
    private var takenOver: [Service] = []
    private let configuration: XMLElement

    init(from lost: NodeIndex, _ state: ClusterState, _ outcome: Placement) {
        configuration = state.input.cib.child("configuration") ?? XMLElement("configuration")
        var needed: [Service] = []
        // The highest role of each resource on the other nodes, now and after the takeover.
        var present: [String: Role] = [:]
        var planned: [String: Role] = [:]
        for index in state.resources.indices {
            let resource = state.resources[index]
            guard resource.isPrimitive, !resource.flags.contains(.fenceDevice), !resource.flags.contains(.removed)
            else { continue }
            // The instances of a clone or a bundle stand in for each other.
            let name =
                state.resources[resource.root].isBundle ? state.resources[resource.root].id : resource.configurationID
            let target = resource.meta["target-role"]?.lowercased()
            let role = state.present[index].currentRole
            if !resource.activeNodes.contains(lost) {
                present[name] = max(present[name] ?? .stopped, role)
            } else if target != "stopped" {
                let isPromoted = role == .promoted && !["unpromoted", "slave"].contains(target)
                needed.append(
                    Service(
                        name: name, role: isPromoted ? .promoted : .started, priority: state.present[index].priority)
                )
            }
            if let node = outcome[index].assignedNode, node != lost {
                planned[name] = max(planned[name] ?? .stopped, outcome[index].nextRole)
            }
        }
        for service in needed {
            if planned[service.name] ?? .stopped < service.role {
                leftDown.append(service)
            } else if present[service.name] ?? .stopped < service.role {
                takenOver.append(service)
            }
        }
    }

    /// The resource for whose sake the lost node should win the race, if any.
    var reasonToWait: String? {
        if let promoted = leftDown.first(where: { $0.role == .promoted }) { return promoted.name }
        guard let lost = leftDown.map(\.priority).max() else { return nil }
        let name = leftDown.first { $0.priority == lost }?.name
        guard let saved = takenOver.map(\.priority).max() else { return name }
        if lost != saved { return lost > saved ? name : nil }
        // An application counts once, with its addresses and file systems.
        let related = ResourceDependencies(configuration: configuration)
        func count(_ services: [Service]) -> Int {
            Set(services.filter { $0.priority == lost }.map { related.component(of: $0.name) }).count
        }
        return count(leftDown) > count(takenOver) ? name : nil
    }
}
