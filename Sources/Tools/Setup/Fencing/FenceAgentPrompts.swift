internal import Agents
internal import Basics
internal import Fencing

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
    let known: KnownFenceAgent
    private let metadata: AgentMetadata

    init(agent: String, _ metadata: AgentMetadata) {
        (self.agent, self.metadata, known) = (agent, metadata, KnownFenceAgent(agent))
        let plug = ["plug", "port"].first { metadata.parameter($0)?.isDeprecated == false }
        let isPerNodeBMC = metadata.parameter("port_as_ip") != nil
        var wanted = metadata.parameters.filter {
            $0.isRequired && ($0.defaultValue ?? "").isEmpty && !$0.isDeprecated && $0.name != "action"
        }.map(\.name)
        // Most agents need login credentials even when their metadata marks them as optional.
        for name in known.questions ?? ["ip", "username", "password"]
        where metadata.parameter(name) != nil && !wanted.contains(name) {
            wanted.append(name)
        }
        if !isPerNodeBMC, let plug, !wanted.contains(plug) { wanted.append(plug) }
        if isPerNodeBMC { wanted.removeAll { $0 == plug } }
        let order = ["ip", "username", "password"]
        questions =
            (order.filter(wanted.contains) + wanted.filter { !order.contains($0) }).map { name in
                Question(
                    parameter: name, isForOneNode: isPerNodeBMC ? name == "ip" : name == plug,
                    isOptional: metadata.parameter(name)?.isRequired != true && name != "ip" && name != plug,
                    isSecret: Self.isSecret(name, metadata), text: metadata.parameter(name)?.shortDescription ?? "")
            }
    }

    var hasStatus: Bool { metadata.supports("status") }

    /// Whether the agent cuts a node off from storage or the network, so that the node must be unfenced when it joins.
    var unfences: Bool { metadata.unfences }

    func isSecret(_ parameter: String) -> Bool { Self.isSecret(parameter, metadata) }

    private static func isSecret(_ parameter: String, _ metadata: AgentMetadata) -> Bool {
        metadata.parameter(parameter)?.isPrivate == true || KnownFenceAgent.isCredential(parameter)
    }

    /// Whether to leave a parameter out. Agents take most flags for set whatever their value is.
    func isOmitted(_ name: String, _ value: String) -> Bool {
        guard let parameter = metadata.parameter(name) else { return !name.hasPrefix("pcmk_") }
        return parameter.type == "boolean" && Bool(flagText: value) == false
            && parameter.defaultValue.flatMap { Bool(flagText: $0) } != true
    }

    /// The most common fence agents, each with the kind of device that it controls.
    static let commonFenceAgents = [
        ("fence_ipmilan", "BMC: IPMI, iDRAC, iLO, XClarity"), ("fence_virsh", "KVM host, over SSH"),
        ("fence_vmware_rest", "VMware vCenter"), ("fence_pve", "Proxmox"), ("fence_apc_snmp", "APC PDU"),
        ("fence_aws", "Amazon EC2"), ("fence_gce", "Google Compute Engine"), ("fence_azure_arm", "Microsoft Azure"),
    ]

    /// Returns the default answer to a prompt, or `nil` if there is none. A per-node parameter other than `ip`
    /// identifies the node on the fence device, so it defaults to the node name, unless it is a number or an ID.
    func guess(_ question: Question, for node: String) -> String? {
        question.isForOneNode && question.parameter != "ip" && known.plug != .isNeverNodeName ? node : nil
    }
}
