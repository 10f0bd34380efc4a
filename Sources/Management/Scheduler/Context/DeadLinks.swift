import Agents
import Basics

/// A node on which the interface of a virtual IP address is dead, or has only just changed.
struct DeadLink: Sendable {
    var address: ResourceIndex
    var node: NodeIndex
    /// Whether it has been dead for longer than `link_delay`.
    var isConfirmed: Bool
}

extension SchedulerContext {
    /// Returns the dead links of a top-level primitive, or of the members of a top-level group. Others have none.
    func deadLinks(of index: ResourceIndex) -> [DeadLink] {
        let resource = state.resources[index]
        let members = resource.isPrimitive ? [index] : resource.isGroup ? children(of: index) : []
        return state.nodeOrder.flatMap { node in
            members.compactMap { member in
                state.nodes[node].attributes[ServiceAddress.deadLinkPrefix + state.resources[member].id].map {
                    DeadLink(address: member, node: node, isConfirmed: $0 != ServiceAddress.pendingLoss)
                }
            }
        }
    }
}
