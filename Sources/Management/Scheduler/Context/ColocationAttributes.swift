import Basics

// A colocation treats nodes as the same location if they have the same value for its `node-attribute`, which defaults
// to the node name.

extension SchedulerContext {
    /// Returns the value on `node` of the node attribute that a colocation compares (its `node-attribute`). For a guest
    /// node, `resource` determines whether the value is read from the guest or from its host.
    func colocationAttributeValue(_ node: NodeIndex, _ attribute: String, _ resource: ResourceIndex?) -> String? {
        if attribute == "#uname", !state.nodes[node].isRemoteKind { return state.nodes[node].name }
        return attribute.isEmpty
            ? nil
            : self.attribute(attribute, of: node, target: attributeTargetForColocation(node, resource), assigned: true)
    }

    func isSameLocation(_ left: String?, _ right: String?) -> Bool {
        left == right || left?.lowercased() == right?.lowercased()
    }

    /// Returns the resource's effective `container-attribute-target`, which determines whether a colocation uses the
    /// attributes of a guest node or those of its host.
    func attributeTargetForColocation(_ node: NodeIndex, _ resource: ResourceIndex?) -> String? {
        guard let resource else { return nil }
        if state.isBundleNode(node), state.isBundled(resource) {
            let bundle = state.outermost(of: resource)
            // A bundled resource is considered to be on its container's host.
            if state.bundleTraits(bundle).child == state.resources[resource].root { return "host" }
        }
        return state.resources[resource].meta["container-attribute-target"]
    }

    /// Returns the value of a node attribute.
    ///
    /// - Parameters:
    ///   - target: A resource's `container-attribute-target`. If it is `host` and `node` is a guest node, the value is
    ///     read from the guest's host.
    ///   - assigned: Whether to use the host that the guest is assigned to, rather than its current host.
    func attribute(_ name: String, of node: NodeIndex, target: String? = nil, assigned: Bool = false) -> String? {
        guard target?.lowercased() == "host", let launcher = state.guestLauncher(of: node) else {
            return state.nodes[node].attributes[name]
        }
        let container = state.resources[launcher]
        let working = placement[launcher]
        guard let host = assigned ? working.assignedNode : container.activeNodes.first else { return nil }
        return state.nodes[host].attributes[name]
    }
}
