import Basics

// Unfencing: a fence device restores a node's access (to storage, for example) before resources that require it run
// there.

extension Planner {
    private func unfencingDevices(_ candidates: [ResourceIndex]) -> [ResourceIndex] {
        candidates.flatMap { index -> [ResourceIndex] in
            let resource = state.resources[index]
            if !children(of: index).isEmpty { return unfencingDevices(children(of: index)) }
            guard resource.flags.contains(.fenceDevice) else { return [] }
            return resource.flags.contains(.needsUnfencing) || resource.meta["provides"]?.lowercased() == "unfencing"
                ? [index] : []
        }
    }

    /// Adds the parameter digests of all fence devices that provide unfencing to a node's fencing action, as
    /// meta-attributes. Returns whether any device's parameters have changed since the node was last unfenced.
    mutating func addUnfencingDigests(_ action: ActionIndex, _ node: NodeIndex) -> Bool {
        var all = ""
        var secure = ""
        var changed = false
        for device in unfencingDevices(placement.topLevel).reversed() {
            let digests = unfencingDigests(of: device, on: node)
            if digests.comparison == .mismatch { changed = true }
            let prefix = "\(state.resources[device].id):\(state.resources[device].agent?.type ?? ""):"
            all += prefix + digests.all + ","
            secure += prefix + digests.secure + ","
        }
        plan.actions[action].setMeta("digests-all", all)
        plan.actions[action].setMeta("digests-secure", secure)
        return changed
    }

    func isUnfenced(_ node: NodeIndex) -> Bool {
        guard let value = state.nodes[node].attributes["#node-unfenced"] else { return false }
        return value != "0"
    }

    /// Schedules unfencing, if the cluster uses it. If `node` is given and is online, clean and not shutting down, that
    /// node is unfenced. Otherwise, every such node on which the fence device `resource` may run is unfenced. Nothing
    /// happens if `resource` is not a fence device.
    mutating func triggerUnfencing(_ resource: ResourceIndex?, on node: NodeIndex?, because reason: String) {
        guard state.options.needsUnfencing else { return }
        if let resource, !state.resources[resource].flags.contains(.fenceDevice) { return }
        if let node, isUsable(node) {
            _ = fencingAction(on: node, "on", optional: false, because: reason)
        } else if let resource {
            for other in state.nodeOrder where placement[resource, other].isCandidate && isUsable(other) {
                _ = fencingAction(on: other, "on", optional: false, because: reason)
            }
        }
    }

    private func isUsable(_ node: NodeIndex) -> Bool {
        let flags = placement[node].flags
        return flags.contains(.online) && flags.isDisjoint(with: [.unclean, .shutdown])
    }

    /// Orders a stop before the unfencing of its node, so that what has outlived a fencing never regains its storage.
    mutating func orderBeforeUnfencing(_ index: ResourceIndex, _ node: NodeIndex, _ stop: ActionIndex) {
        guard state.resources[index].flags.contains(.needsUnfencing) else { return }
        let unfencing = fencingAction(on: node, "on", optional: true, because: nil)
        plan.order(stop, unfencing, .thenImpliesFirst)
    }

    /// Orders an action after the unfencing of its node, if the resource `index` needs unfencing or is a fence device.
    /// If the node has never been unfenced, also schedules that unfencing.
    mutating func orderAfterUnfencing(
        _ index: ResourceIndex, _ node: NodeIndex, _ action: ActionIndex, _ relation: Relation
    ) {
        let flags = state.resources[index].flags
        guard (flags.contains(.fenceDevice) && state.options.needsUnfencing) || flags.contains(.needsUnfencing) else {
            return
        }
        let unfencing = fencingAction(on: node, "on", optional: true, because: nil)
        plan.order(unfencing, action, relation)
        if !isUnfenced(node) {
            triggerUnfencing(
                nil, on: node,
                because: "required by \(state.resources[index].id) \(shared.name(of: plan.actions[action].task))")
        }
    }

    mutating func unfencingDigests(of device: ResourceIndex, on node: NodeIndex) -> OperationDigests {
        let key = DigestKey(node: node, resource: device, task: "stonith-on", interval: 0)
        var digests =
            shared.digests[key]
            ?? calculateDigests(device, "stonith-on", 0, on: node, nil, withRestart: false, secure: true)
        shared.digests[key] = digests
        let prefix = "\(state.resources[device].id):\(state.resources[device].agent?.type ?? ""):"
        guard let recorded = state.nodes[node].attributes["#digests-all"] else {
            digests.comparison = .unknown
            return digests
        }
        let secure = state.nodes[node].attributes["#digests-secure"] ?? ""
        digests.comparison =
            contains(recorded, prefix + digests.all) || contains(secure, prefix + digests.secure) ? .matches : .mismatch
        return digests
    }

    fileprivate func contains(_ text: String, _ part: String) -> Bool {
        let (haystack, needle) = (Array(text.utf8), Array(part.utf8))
        guard haystack.count >= needle.count else { return false }
        return (0...(haystack.count - needle.count)).contains {
            haystack[$0..<($0 + needle.count)].elementsEqual(needle)
        }
    }
}
