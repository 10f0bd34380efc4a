internal import Agents

/// What has to be known to switch nodes off with an agent: which answers are for one node, and which for all.
///
/// - Source: the meta-data of fence-agents 4.12; `port_as_ip` marks agents of boards that each switch their own machine.
struct FenceAgentPrompts: Sendable {
    struct Question: Sendable, Equatable {
        var parameter: String
        var isForOneNode: Bool
        /// Whether nothing is an answer, too.
        var isOptional: Bool
        var isSecret: Bool
        /// In the words of the agent.
        var text: String
    }

    /// `fence_ipmilan`
    let agent: String
    let questions: [Question]
    /// What is good for everybody who has not said otherwise.
    let usual: [String: String]

    init(agent: String, _ metadata: AgentMetadata) {
        self.agent = agent
        let plug = ["plug", "port"].first { metadata.parameter($0)?.isDeprecated == false }
        let isPerNodeBMC = metadata.parameter("port_as_ip") != nil
        var wanted = metadata.parameters.filter {
            $0.isRequired && ($0.defaultValue ?? "").isEmpty && !$0.isDeprecated && $0.name != "action"
        }.map(\.name)
        // Agents that can do without a login take one mostly all the same.
        let known = Self.particular[agent]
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

    /// What switches most machines off, and its agent.
    static let usualAgents = [
        ("fence_ipmilan", "BMC: IPMI, iDRAC, iLO, XClarity"), ("fence_virsh", "KVM host, over SSH"),
        ("fence_vmware_rest", "VMware vCenter"), ("fence_pve", "Proxmox"), ("fence_apc_snmp", "APC PDU"),
        ("fence_aws", "Amazon EC2"), ("fence_gce", "Google Compute Engine"), ("fence_azure_arm", "Microsoft Azure"),
    ]

    /// Agents whose meta-data does not tell what people need.
    private static let particular: [String: (asks: [String], usual: [String: String])] = [
        "fence_ipmilan": (["ip", "username", "password"], ["lanplus": "1"]),
        "fence_vmware_rest": (["ip", "username", "password"], ["ssl": "1"]),
        "fence_aws": (["region"], [:]), "fence_gce": (["zone", "project"], [:]),
        "fence_azure_arm": (["subscriptionId", "resourceGroup"], ["msi": "1"]), "fence_sbd": (["devices"], [:]),
    ]

    /// What a node is called by the device when nobody says it: as in the cluster.
    func guess(_ question: Question, for node: String) -> String? {
        question.isForOneNode && question.parameter != "ip" ? node : nil
    }
}
