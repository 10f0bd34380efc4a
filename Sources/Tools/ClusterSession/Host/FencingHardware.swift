internal import CommandLineSupport

/// What a machine tells of how it can be switched off from outside.
package struct FencingHardware: Sendable, Equatable {
    /// Whoever made the machine, or runs it, and what it is called there: of DMI.
    package var vendor = ""
    package var product = ""
    package var assetTag = ""
    /// Whether it has a board that can be asked by IPMI, and the address at which others reach that.
    package var hasBMC = false
    package var bmcAddress: String?
    /// Disks through which sbd passes messages.
    package var sbdDevices: [String] = []
    /// The kind of the first watchdog.
    package var watchdog: String?

    package init() {}

    /// A way to switch this machine off.
    package struct Way: Sendable, Equatable {
        /// `fence_ipmilan`
        package var agent: String
        /// What was found, as a sentence without full stop.
        package var finding: String
        /// What is known without asking.
        package var answers: [String: String] = [:]
    }

    /// The ways, surest first. What a cloud or hypervisor offers counts more than an emulated board in its guests.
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
        /// Any of these in vendor and product.
        var signs: [String]
        var assetTag: String?
    }

    /// - Source: the strings that these hosts write into their guests' DMI tables.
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
