internal import ToolSupport

/// The detected hardware and platform features that indicate how this host can be fenced.
package struct FencingHardware: Sendable, Equatable {
    /// The system vendor, product name and asset tag from DMI.
    package var vendor = ""
    package var product = ""
    package var assetTag = ""
    /// Whether the host has a BMC that supports IPMI.
    package var hasBMC = false
    package var bmcAddress: String?
    /// The shared disks that SBD is configured to use.
    package var sbdDevices: [String] = []
    /// The identity of the first watchdog device.
    package var watchdog: String?

    package init() {}

    /// A possible fencing method for this host.
    package struct Way: Sendable, Equatable {
        /// The agent name, such as `fence_ipmilan`.
        package var agent: String
        /// A description of what was detected, without a final period.
        package var finding: String
        /// The agent parameters that are already known.
        package var answers: [String: String] = [:]
    }

    /// The possible methods, most reliable first. A cloud or hypervisor agent is preferred to a virtual machine's
    /// emulated BMC.
    package var ways: [Way] {
        var ways: [Way] = []
        if !sbdDevices.isEmpty {
            ways.append(
                Way(
                    agent: "fence_sbd", finding: "SBD is configured with \(list(sbdDevices, last: "and"))",
                    answers: ["devices": sbdDevices.joined(separator: ",")]))
        }
        let text = "\(vendor) \(product)".lowercased()
        if let host = Self.hosts.first(where: { host in
            host.signs.contains { text.contains($0) } && (host.assetTag == nil || host.assetTag == assetTag)
        }) {
            ways.append(Way(agent: host.agent, finding: "this node is a virtual machine on \(host.name)"))
        }
        if hasBMC {
            ways.append(
                Way(agent: "fence_ipmilan", finding: "this node has a BMC that supports IPMI"))
        }
        return ways
    }

    private struct Host {
        var name: String
        var agent: String
        /// Substrings of the DMI vendor and product that identify the platform.
        var signs: [String]
        var assetTag: String?
    }

    /// The virtualization and cloud platforms that can be detected, each with its fence agent.
    ///
    /// - Source: the strings that these platforms write to their guests' DMI tables.
    private static let hosts = [
        Host(name: "Amazon EC2", agent: "fence_aws", signs: ["amazon ec2"]),
        Host(name: "Google Compute Engine", agent: "fence_gce", signs: ["google compute engine"]),
        Host(
            name: "Microsoft Azure", agent: "fence_azure_arm", signs: ["microsoft corporation virtual machine"],
            assetTag: "7783-7084-3265-9085-8269-3286-77"),
        Host(name: "Alibaba Cloud", agent: "fence_aliyun", signs: ["alibaba cloud"]),
        Host(name: "OpenStack", agent: "fence_openstack", signs: ["openstack"]),
        Host(name: "Nutanix AHV", agent: "fence_nutanix_ahv", signs: ["nutanix"]),
        Host(name: "VMware", agent: "fence_vmware_rest", signs: ["vmware"]),
        Host(name: "VirtualBox", agent: "fence_vbox", signs: ["innotek", "virtualbox"]),
        Host(name: "KVM", agent: "fence_virsh", signs: ["qemu", "kvm", "red hat", "rhev", "ovirt"]),
    ]
}
