package import Agents
internal import Linux

/// A start, stop or monitor of a resource whose agent adds an IP address to this host.
package struct AddressAgentCall: Sendable {
    enum Action: String { case start, stop, monitor }

    /// The parameter that holds the address, for each agent of resource-agents that adds one. Other agents, such as
    /// portblock, have the same parameters but only use an address.
    private static let addressParameters = [
        "IPaddr": "ip", "IPaddr2": "ip", "IPv6addr": "ipv6addr", "VIPArip": "ip", "aliyun-vpc-move-ip": "address",
        "aws-vpc-move-ip": "ip", "gcp-vpc-move-ip": "ip", "ocivip": "secondary_private_ip",
    ]

    let resource: String
    let action: Action
    /// The address in its canonical form, without a prefix length.
    let address: String
    /// The interface that the resource is configured for, if it names one.
    let link: String?
    /// The name of the network namespace, or `nil` for the daemon's own.
    let namespace: String?

    /// Returns `nil` for any other agent run, and for an address that several instances on one node share.
    package init?(_ invocation: AgentInvocation) {
        func variable(_ name: String) -> String? {
            invocation.environment.first { $0.name == name && !$0.value.isEmpty }?.value
        }
        func parameter(_ name: String) -> String? { variable("OCF_RESKEY_" + name) }
        func isTrue(_ name: String) -> Bool {
            ["yes", "true", "1", "on", "ja"].contains(parameter(name)?.lowercased())
        }
        guard let type = variable("OCF_RESOURCE_TYPE"), var text = Self.addressParameters[type].flatMap(parameter),
            let action = invocation.arguments.first.flatMap(Action.init),
            let resource = variable("OCF_RESOURCE_INSTANCE")
        else { return nil }
        if isTrue("unique_clone_address") {
            var octets = text.split(separator: ".").compactMap { UInt8($0).map(Int.init) }
            guard octets.count == 4, let instance = UInt8(parameter("CRM_meta_clone") ?? "0") else { return nil }
            octets[3] += Int(instance)
            text = octets.map(String.init).joined(separator: ".")
        } else if isTrue("CRM_meta_globally_unique"), parameter("CRM_meta_clone_max") ?? "1" != "1" {
            // With CLUSTERIP, the address rightly stays until the node's last instance stops.
            return nil
        }
        guard let address = Self.canonical(text) else { return nil }
        self.resource = resource
        self.action = action
        self.address = address
        link = (parameter("nic") ?? parameter("interface")).map { String($0.prefix { $0 != ":" }) }
        namespace = parameter("network_namespace")
    }

    /// Returns an address as the kernel's list spells it, or `nil` if the text is not a numeric address.
    static func canonical(_ text: String) -> String? {
        try? HostAddress.all(of: String(text.prefix { $0 != "/" }), isNumber: true).first?.text
    }
}
