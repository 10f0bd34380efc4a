import Basics
import CIBReading
import XMLTree

extension ClusterReader {
    /// Determines a resource's effective meta-attributes.
    mutating func readMeta(of index: ResourceIndex) {
        let (resource, defaults) = (state.resources[index], state.resourceDefaults)
        var meta = resource.meta
        var ancestors: [XMLElement] = []
        var ancestor = resource.parent
        while let parent = ancestor {
            ancestors.append(state.resources[parent].element)
            ancestor = state.resources[parent].parent
        }
        let parentMeta = resource.parent.map { state.resources[$0].meta } ?? [:]
        withEvaluator {
            $0.collectMeta(
                of: resource.element, ancestors: ancestors, defaults: defaults, parentMeta: parentMeta, into: &meta)
        }
        state.resources[index].meta = meta
    }

    /// Sets a resource's flags and numeric options from its meta-attributes.
    mutating func applyMeta(of index: ResourceIndex) {
        let meta = state.resources[index].meta
        let agent = state.resources[index].agent
        let options = state.options
        var flags: Resource.Flags = []
        var isManaged = !options.maintenanceMode
        func isTrue(_ name: String) -> Bool { TextValue.isTrue(meta[name]) }

        if meta["critical"] == nil || isTrue("critical") { flags.insert(.critical) }
        if isTrue("notify") { flags.insert(.notify) }
        if isTrue("internal_rsc") { flags.insert(.internalResource) }
        let isConnection = agent?.isRemoteConnection == true
        let isPlainRemote = isConnection && meta["container"] == nil
        if isConnection { flags.insert(.remoteConnection) }
        if isTrue("allow-migrate") || (meta["allow-migrate"] == nil && isPlainRemote) { flags.insert(.migratable) }
        if let managed = meta["is-managed"], managed.lowercased() != "default" {
            isManaged = TextValue.isTrue(managed)
        }
        if isTrue("maintenance") || options.maintenanceMode {
            isManaged = false
            flags.insert(.maintenance)
        }
        if state.resources[state.resources[index].root].isClone {
            if isUnique(meta) { flags.insert(.unique) }
            if isTrue("promotable") { flags.insert(.promotable) }
        } else {
            flags.insert(.unique)
        }
        let parent = state.resources[index].parent.map { state.resources[$0].flags } ?? []
        if parent.contains(.ruleBasedParameters)
            || state.references.usesRules(state.resources[index].element, in: "instance_attributes")
        {
            flags.insert(.ruleBasedParameters)
        }
        if agent?.isFencing == true {
            state.options.hasFencing = true
            flags.insert(.fenceDevice)
        }
        state.resources[index].flags = flags
        placement[index].flags = isManaged ? [.unassigned, .managed] : .unassigned
        readNumbers(of: index)
        applyRequirement(of: index, meta["requires"])
        if isPlainRemote, let interval = parameters(of: index, on: nil)["reconnect_interval"] {
            state.resources[index].remoteReconnect = TextValue.interval(interval)
            placement[index].failureExpiration = state.resources[index].remoteReconnect
        }
        if let role = state.targetRole(of: index) { placement[index].nextRole = role }
    }

    private func isUnique(_ meta: [String: String]) -> Bool {
        if let value = meta["globally-unique"] { return TextValue.isTrue(value) }
        return TextValue.integer(meta["clone-node-max"], default: 1) > 1
    }

    private mutating func readNumbers(of index: ResourceIndex) {
        let meta = state.resources[index].meta
        let health = state.options.health
        placement[index].priority = TextValue.score(meta["priority"], health: health) ?? .zero
        if meta["resource-stickiness"]?.lowercased() != "default" {
            state.resources[index].stickiness = TextValue.score(meta["resource-stickiness"], health: health) ?? .zero
        }
        if let threshold = TextValue.score(meta["migration-threshold"], health: health), threshold >= .zero {
            state.resources[index].banAfterFailures = threshold
        }
        placement[index].failureExpiration = TextValue.interval(meta["failure-timeout"])
        switch meta["multiple-active"]?.lowercased() {
        case "stop_only": state.resources[index].multipleActive = .stopOnly
        case "block": state.resources[index].multipleActive = .block
        case "stop_unexpected": state.resources[index].multipleActive = .stopUnexpected
        default: state.resources[index].multipleActive = .stopStart
        }
    }

    /// Applies the `requires` meta-attribute, which sets the conditions for starting the resource.
    private mutating func applyRequirement(of index: ResourceIndex, _ text: String?) {
        let options = state.options
        let isDevice = state.resources[index].flags.contains(.fenceDevice)
        switch text?.lowercased() {
        case "nothing": return
        case "quorum": state.resources[index].flags.insert(.needsQuorum)
        case "fencing": state.resources[index].flags.insert(.needsFencing)
        case "unfencing":
            if isDevice || !options.isFencingEnabled {
                state.resources[index].flags.insert(.needsQuorum)
            } else {
                state.resources[index].flags.formUnion([.needsFencing, .needsUnfencing])
            }
        default:
            let isConnection =
                state.resources[index].isPrimitive && state.resources[index].agent?.isRemoteConnection == true
            if isDevice || isConnection {
                applyRequirement(of: index, "quorum")
            } else if options.needsUnfencing {
                applyRequirement(of: index, "unfencing")
            } else if options.isFencingEnabled {
                applyRequirement(of: index, "fencing")
            } else {
                applyRequirement(of: index, options.quorumPolicy == .ignore ? "nothing" : "quorum")
            }
        }
    }
}
