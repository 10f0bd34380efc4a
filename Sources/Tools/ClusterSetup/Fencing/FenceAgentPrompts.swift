internal import Agents

/// The parameters that `fencing setup` must ask for to use a fence agent, either per node or once for all nodes.
///
/// - Source: the metadata of fence-agents 4.12. `port_as_ip` marks agents for BMCs, each of which controls only its own
///   host.
struct FenceAgentPrompts: Sendable {
    struct Question: Sendable, Equatable {
        var parameter: String
        var isForOneNode: Bool
        /// Whether the answer may be empty.
        var isOptional: Bool
        var isSecret: Bool
        /// The parameter's description from the agent metadata.
        var text: String
    }

    /// The agent name, such as `fence_ipmilan`.
    let agent: String
    let questions: [Question]
    /// Recommended parameter values, used unless the user overrides them.
    let usual: [String: String]

    init(agent: String, _ metadata: AgentMetadata) {
        self.agent = agent
        let plug = ["plug", "port"].first { metadata.parameter($0)?.isDeprecated == false }
        let isPerNodeBMC = metadata.parameter("port_as_ip") != nil
        var wanted = metadata.parameters.filter {
            $0.isRequired && ($0.defaultValue ?? "").isEmpty && !$0.isDeprecated && $0.name != "action"
        }.map(\.name)
        // Most agents need login credentials even when their metadata marks them as optional.
        let known = Self.agentOverrides[agent]
        for name in known?.asks ?? ["ip", "username", "password"]
        where metadata.parameter(name) != nil && !wanted.contains(name) {
            wanted.append(name)
        }
        if !isPerNodeBMC, let plug, !wanted.contains(plug) { wanted.append(plug) }
        if isPerNodeBMC { wanted.removeAll { $0 == plug } }
        let secrets = metadata.parameters.filter(\.isPrivate).map(\.name) + ["password"]
        let order = ["ip", "username", "password"]
        questions =
            (order.filter(wanted.contains) + wanted.filter { !order.contains($0) }).map { name in
                Question(
                    parameter: name, isForOneNode: isPerNodeBMC ? name == "ip" : name == plug,
                    isOptional: metadata.parameter(name)?.isRequired != true && name != "ip" && name != plug,
                    isSecret: secrets.contains(name), text: metadata.parameter(name)?.shortDescription ?? "")
            }
        usual = (known?.usual ?? [:]).filter { metadata.parameter($0.key) != nil }
    }

    /// The most common fence agents, each with the kind of device that it controls.
    static let commonFenceAgents = [
        ("fence_ipmilan", "BMC: IPMI, iDRAC, iLO, XClarity"), ("fence_virsh", "KVM host, over SSH"),
        ("fence_vmware_rest", "VMware vCenter"), ("fence_pve", "Proxmox"), ("fence_apc_snmp", "APC PDU"),
        ("fence_aws", "Amazon EC2"), ("fence_gce", "Google Compute Engine"), ("fence_azure_arm", "Microsoft Azure"),
    ]

    /// Overrides for fence agents whose metadata does not show which parameters users need, by agent name. `asks` lists
    /// the parameters to prompt for, and `usual` holds recommended parameter values.
    private static let agentOverrides: [String: (asks: [String], usual: [String: String])] = [
        "fence_ipmilan": (["ip", "username", "password"], ["lanplus": "1"]),
        "fence_vmware_rest": (["ip", "username", "password"], ["ssl": "1"]),
        "fence_aws": (["region"], [:]), "fence_gce": (["zone", "project"], [:]),
        "fence_azure_arm": (["subscriptionId", "resourceGroup"], ["msi": "1"]), "fence_sbd": (["devices"], [:]),
    ]

    /// Whether the device knows its targets only by node name, as an SBD disk does, so that there is no plug to ask for.
    var usesNodeNames: Bool { agent == "fence_sbd" }

    /// Returns the default answer to a prompt, or `nil` if there is none. A per-node parameter other than `ip`
    /// identifies the node on the fence device, so it defaults to the node name.
    func guess(_ question: Question, for node: String) -> String? {
        question.isForOneNode && question.parameter != "ip" ? node : nil
    }
}
