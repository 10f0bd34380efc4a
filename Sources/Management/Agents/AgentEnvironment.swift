internal import XMLTree

/// The environment of an agent. It contains only the variables that shell agents expect and, for a resource operation,
/// those that the OCF API specifies.
///
/// - Source: OCF Resource Agent API 1.1, "Parameters"; ocf-shellfuncs and ocf-directories in resource-agents.
package struct AgentEnvironment {
    private var variables: [AgentInvocation.Variable] = []
    private var positions: [String: Int] = [:]

    /// Creates the environment that resource agents and alert agents on a node share.
    package init(on host: AgentHost) {
        set("PATH", AgentInvocation.standardPath)
        // Messages and number formats must not depend on the administrator's locale.
        set("LC_ALL", "C")
        set("HA_RSCTMP", host.stateDirectory)
        // HA_LOGTAG stays unset, so that shell agents tag their messages with the agent and resource name.
        set("HA_LOGFACILITY", "daemon")
        set("HA_debug", "0")
        for (name, value) in [("cluster_type", "corosync"), ("quorum_type", "corosync"), ("mcp", "true")] {
            set("HA_" + name, value)
            set("PCMK_" + name, value)
        }
        addOwnVariables(of: host)
    }

    /// Creates the environment of a fence agent.
    init(forFencingOn host: AgentHost) {
        set("PATH", AgentInvocation.standardPath)
        set("LC_ALL", "C")
        // This makes the agents drop their own timeouts of a few seconds, and rely on ours.
        set("PCMK_service", "pacemaker-fenced")
        addOwnVariables(of: host)
    }

    private mutating func addOwnVariables(of host: AgentHost) {
        if let root = host.root { set("LOCKSTEP_ROOT", root) }
        for variable in host.extraEnvironment { set(variable.name, variable.value) }
    }

    /// Adds the OCF variables for one call.
    mutating func addOCFVariables(of call: AgentCall, on host: AgentHost) {
        set("OCF_RA_VERSION_MAJOR", "1")
        set("OCF_RA_VERSION_MINOR", "1")
        set("OCF_ROOT", host.directories.ocfRoot)
        set("OCF_EXIT_REASON_PREFIX", "ocf-exit-reason:")
        set("OCF_OUTPUT_FORMAT", "text")
        // Agents require a name, even if no resource exists yet.
        set("OCF_RESOURCE_INSTANCE", call.resource ?? "test")
        set("OCF_RESOURCE_TYPE", call.agent.type)
        if let provider = call.agent.provider { set("OCF_RESOURCE_PROVIDER", provider) }
        // Agents read the cluster node name from this variable. It may differ from the host name.
        if let name = host.nodeName { set("OCF_RESKEY_CRM_meta_on_node", name) }
        // The expected result is internal to the cluster.
        for attribute in call.attributes where attribute.name != "CRM_meta_op_target_rc" {
            set(attribute.name == "OCF_CHECK_LEVEL" ? attribute.name : "OCF_RESKEY_" + attribute.name, attribute.value)
        }
    }

    /// The variables, without duplicates, in the order they were first set.
    package var all: [AgentInvocation.Variable] { variables }

    /// Sets a variable, replacing any existing value.
    package mutating func set(_ name: String, _ value: String) {
        // A CIB can contain names and values that are not valid in an environment.
        if name.isEmpty || name.utf8.contains(where: { $0 == UInt8(ascii: "=") || $0 == 0 }) { return }
        if value.utf8.contains(0) { return }
        if let position = positions[name] {
            variables[position].value = value
        } else {
            positions[name] = variables.count
            variables.append(AgentInvocation.Variable(name, value))
        }
    }
}
