import Basics
import CIBReading
import XMLTree

extension ClusterReader {
    mutating func readClone(_ index: ResourceIndex) -> Bool {
        let resource = state.resources[index]
        let meta = resource.meta
        func number(_ name: String, _ former: String?, _ fallback: Int) -> Int {
            TextValue.integer(meta[name] ?? former.flatMap { meta[$0] }, default: fallback)
        }
        var traits = CloneTraits()
        if resource.flags.contains(.promotable) {
            traits.promotedMaximum = number("promoted-max", "master-max", 1)
            traits.promotedMaximumPerNode = number("promoted-node-max", "master-node-max", 1)
        }
        traits.maximumPerNode = number("clone-node-max", nil, 1)
        traits.maximum = number("clone-max", nil, max(1, state.nodes.count))
        traits.isOrdered = TextValue.isTrue(meta["ordered"])
        if !resource.flags.contains(.unique), traits.maximumPerNode > 1 { traits.maximumPerNode = 1 }
        guard let child = resource.element.children.first(where: { $0.name == "primitive" || $0.name == "group" })
        else {
            shared.complain("\(resource.id) has nothing to clone")
            return false
        }
        traits.childElement = child
        traits.childID = child.id ?? ""
        if meta["resource-stickiness"] == nil { state.resources[index].meta["resource-stickiness"] = "1" }
        state.resources[index].meta["globally-unique"] = String(resource.flags.contains(.unique))
        // An unrealistic instance count would only waste memory.
        traits.maximum = min(traits.maximum, Self.instanceLimit)
        state.resources[index].variant = .clone(traits)
        for _ in 0..<max(1, traits.maximum) where addInstance(to: index) == nil { return false }
        return true
    }

    private static let instanceLimit = 1000

    mutating func updateClone(_ index: ResourceIndex, _ body: (inout CloneTraits) -> Void) {
        guard case .clone(var traits) = state.resources[index].variant else { return }
        body(&traits)
        state.resources[index].variant = .clone(traits)
    }

    /// Adds another instance to a clone. An instance beyond `clone-max` is marked as an orphan (the `removed` flag).
    @discardableResult
    mutating func addInstance(to clone: ResourceIndex) -> ResourceIndex? {
        let traits = state.cloneTraits(clone)
        var element = traits.childElement
        element["clone"] = String(traits.total)
        guard let instance = addResource(element, parent: clone) else { return nil }
        updateClone(clone) { $0.total += 1 }
        state.resources[clone].children.append(instance)
        if traits.total >= traits.maximum { markRemoved(instance) }
        state.resources[instance].meta["clone-max"] = String(traits.maximum)
        return instance
    }

    private mutating func markRemoved(_ index: ResourceIndex) {
        state.resources[index].flags.insert(.removed)
        for child in state.resources[index].children { markRemoved(child) }
    }

    /// Limits a clone to one instance per node, because its agent does not support unique instances.
    mutating func forceAnonymous(_ clone: ResourceIndex) {
        let nodeCount = state.nodes.count
        updateClone(clone) {
            $0.maximumPerNode = 1
            $0.maximum = min($0.maximum, nodeCount)
        }
    }

    // MARK: - History of anonymous instances

    /// Chooses the instance of an anonymous clone that the `lrm_resource` entry `id` on `node` describes. The status
    /// section does not record instance numbers for anonymous clones. If no existing instance fits, a new one is added.
    mutating func anonymousInstance(of clone: ResourceIndex, named id: String, on node: NodeIndex) -> ResourceIndex? {
        var found: ResourceIndex?
        var inactive: ResourceIndex?
        var skipInactive = false
        for child in state.resources[clone].children {
            let locations = locations(of: child, .currentOrPending)
            if let location = locations.first {
                guard location == node, let member = state.member(of: child, named: id) else { continue }
                if state.resources[member].activeNodes.isEmpty {
                    found = member
                    break
                }
                // The clone is already active on this node, so this history belongs to a surplus instance.
                skipInactive = true
            } else if !skipInactive, inactive == nil, !placement[child].flags.contains(.blocked) {
                inactive = state.member(of: child, named: id)
                if let candidate = inactive, let pending = state.resources[candidate].pendingNode, pending != node {
                    inactive = nil
                }
            }
        }
        if found == nil, !skipInactive { found = inactive }
        let flags = placement[node].flags
        if let candidate = found, !state.resources[candidate].flags.contains(.needsFencing),
            !flags.contains(.online) || flags.contains(.unclean), !state.isGuest(node),
            state.cloneTraits(clone).maximum != state.nodes.count
        {
            found = nil
        }
        if found == nil, let instance = addInstance(to: clone) { found = state.member(of: instance, named: id) }
        return found
    }
}
