package import Agents
package import XMLTree

extension AgentReference {
    /// Reads the agent of a `primitive`, `template` or `lrm_resource`. Returns `nil` if it has no valid class or no type.
    package init?(of entry: XMLElement) {
        guard let standard = entry["class"].flatMap({ AgentStandard(rawValue: $0) }), let type = entry["type"] else {
            return nil
        }
        self.init(standard, provider: entry["provider"], type)
    }
}

extension XMLElement {
    /// Returns the `lrm_resource` element of a resource with these `lrm_rsc_op` entries.
    package static func history(of resource: String, agent: AgentReference, entries: [XMLElement]) -> XMLElement {
        XMLElement(
            "lrm_resource",
            ["id": resource, "type": agent.type, "class": agent.standard.rawValue, "provider": agent.provider],
            children: entries)
    }
}

/// The `crm-debug-origin` of the history entries that Lockstep writes.
package let lockstepOrigin = "lockstep"

/// History from before a time in which the cluster was not looking: the node was away, or the resource in maintenance.
/// The scheduler confirms it with a probe before it acts on the resource, or on any that is related to it.
package enum UnverifiedHistory {
    /// The attribute of the `lrm_resource` element. It is `true` until that probe has run.
    package static let attribute = "unverified"
    /// The attribute of such a probe in the transition graph. Its value is a `Subject`.
    package static let probeAttribute = "CRM_meta_verifies"

    package enum Subject: String, Sendable {
        case configured
        /// The probe has no parameters of its own, because the resource is gone from the configuration.
        case deleted
    }
}
