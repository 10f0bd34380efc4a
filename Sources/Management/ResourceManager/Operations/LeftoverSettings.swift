import Agents
import CIB
import CIBReading
import XMLTree

/// The meta-attribute `leftover-processes` of this node's resources. The transition graph does not carry it.
struct LeftoverSettings: Sendable {
    private var configured: [String: String] = [:]
    /// The values for primitives that have been deleted from the configuration, which are stopped only afterwards.
    private var deleted: [String: String] = [:]

    mutating func configurationChanged(in cluster: ClusterView) {
        // One that was deleted earlier has been stopped since, unless it still has a history.
        if !deleted.isEmpty, let state = cluster.document.nodeState(of: cluster.settings.node), state.hasHistory {
            let recorded = Set(state.resources.ids.map(baseName))
            deleted = deleted.filter { recorded.contains($0.key) }
        }
        deleted.merge(configured) { $1 }
        configured = cluster.values(ofMetaAttribute: "leftover-processes")
        guard !deleted.isEmpty else { return }
        cluster.configuration.plain.configuration.child("resources")?.forEachDescendant {
            if $0.name == "primitive", let id = $0["id"] { deleted[id] = nil }
        }
    }

    func applied(to invocation: AgentInvocation) -> AgentInvocation {
        func setting(_ resource: String) -> String? { deleted[baseName(resource)] ?? configured[baseName(resource)] }
        var invocation = invocation
        if let containment = invocation.containment, containment.step == .stop {
            invocation.containment?.leftovers = KnownAgent(containment.agent).leftovers(
                setting: setting(containment.resource))
        }
        if let choice = invocation.unitOperation?.resource.flatMap(setting)?.lowercased(),
            ["terminate", "keep"].contains(choice)
        {
            invocation.unitOperation?.endsLeftovers = choice == "terminate"
        }
        return invocation
    }
}

extension ClusterView {
    /// Returns all primitives, or none if no resource or default has a setting with this name. Evaluating inherited
    /// meta-attributes is expensive, so it is skipped in the usual case.
    func primitives(ifAnyUses name: String) -> [ConfiguredPrimitive] {
        var isUsed = false
        for section in ["resources", "rsc_defaults"] {
            configuration.plain.configuration.child(section)?.forEachDescendant {
                if $0["name"] == name { isUsed = true }
            }
        }
        return isUsed ? reader.primitives() : []
    }

    /// Returns the value of a meta-attribute for each primitive that sets or inherits it, by the primitive's ID.
    func values(ofMetaAttribute name: String) -> [String: String] {
        Dictionary(primitives(ifAnyUses: name).compactMap { each in each.meta[name].map { (each.id, $0) } }) { $1 }
    }
}
