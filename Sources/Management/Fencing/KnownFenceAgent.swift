/// What a fence agent does that its metadata does not tell. Setup, verification and the fencer all ask this table.
///
/// - Source: fence-agents 4.12.1 and 4.17.0, unless a property names a version. docs/development/workarounds.md has
///   the evidence, and docs/reference/fence-agents.md the table for users.
package struct KnownFenceAgent: Sendable {
    /// Given `1,3`, it looks at and switches only outlet 1. It is therefore called once for each outlet.
    package var switchesOneOutlet = false
    /// It reports "off" for an outlet number that does not exist, so the number is looked up in its `list` first.
    package var takesUnknownOutletForOff = false
    /// The parameter that selects one of several hosts at an address. Without it, the agent picks the last one.
    package var hostSelector: String?
    /// Its `reboot` is not `off` followed by `on`, although its metadata suggests that.
    package var hasOwnReboot = false
    /// Its `status` may say "off" for a node that is running or can resume, so it is no evidence of a failure.
    package var hasUnreliableStatus = false
    /// Its `off` succeeds without a command to the device whenever that status is "off", and its `on` can put that to the test.
    var mayOnlyAssumeOff = false
    /// A parameter that makes it do something else than switch the power, such as cutting the network.
    package var otherModeParameters: [String] = []
    /// It only decides whether the next device of its level may run.
    package var isPrecondition = false
    /// It does nothing to the node, and only waits for a message from its crash kernel.
    package var listensForCrash = false
    /// It only cuts a node off from storage or the network.
    package var leavesNodeRunning = false
    /// It leaves a message for the node, and counts on the node's watchdog if that is not read.
    package var reliesOnWatchdog = false
    /// What to do if fencing fails with this text in the agent's error message.
    package var remedy: (symptom: String, advice: String)?

    /// The parameters that setup asks for besides the required ones, if not an address, a user name and a password.
    package var questions: [String]?
    /// The parameters that setup adds, each unless the user gives it or the parameter in `unless`.
    package var defaults: [(name: String, value: String, unless: String?)] = []
    /// Whether a node's name is a plausible value for `plug`.
    package var plug = Plug.mayBeNodeName
    /// How long the device may take to stop a node, if that is longer than a slow BMC takes.
    package var stopTime: Duration?
    /// Whether it switches one power supply, of which a node may have several.
    package var isPDU = false

    /// What becomes of the device when its node loses power.
    package var power = Power.unknown

    package enum Power: Sendable {
        /// It is the node's BMC, or needs the node to answer.
        case sharedWithNode
        /// It needs the hypervisor that runs the node.
        case sharedWithHost
        case independent
        case unknown
    }

    package enum Plug: Sendable { case isNodeName, mayBeNodeName, isNeverNodeName }

    package init(_ agent: String) {
        let name = String(agent.trimmingPrefix("fence_"))
        switchesOneOutlet = Self.singleOutletAgents.contains(name)
        takesUnknownOutletForOff = Self.agentsThatInventOutlets.contains(name)
        hasUnreliableStatus = Self.agentsWithUnreliableStatus.contains(name)
        // These cannot power a node on.
        mayOnlyAssumeOff = hasUnreliableStatus && !Self.agentsWithOwnReboot.contains(name) && name != "compute"
        hasOwnReboot = Self.agentsWithOwnReboot.contains(name)
        isPDU = Self.pduAgents.contains(name)
        leavesNodeRunning = Self.fabricAgents.contains(name)
        reliesOnWatchdog = name == "sbd" || name == "external/sbd"
        if isPDU { plug = .isNeverNodeName }
        if isPDU || Self.independentAgents.contains(name) { power = .independent }
        if Self.bmcAgents.contains(name) { power = .sharedWithNode }
        if Self.hypervisorAgents.contains(name) { power = .sharedWithHost }
        switch name {
        case "ipmilan": defaults = [("lanplus", "1", nil)]
        // Under a cluster, these take the timeout that is turned off for one that has expired.
        case "ldom", "raritan_px3": defaults = [("disable_timeout", "false", nil)]
        case "redfish": hostSelector = "systems_uri"
        case "vmware_rest": defaults = [("ssl", "1", nil)]
        case "pve": (defaults, plug) = ([("pve_node_auto", "1", "pve_node")], .isNeverNodeName)
        case "aws": (questions, plug, stopTime) = (["region"], .isNeverNodeName, .seconds(60))
        case "gce":
            (questions, stopTime, otherModeParameters) = (["zone", "project"], .seconds(30), ["baremetalsolution"])
        case "azure_arm":
            (questions, stopTime) = (["subscriptionId", "resourceGroup"], .seconds(60))
            (defaults, otherModeParameters) = ([("msi", "1", "username")], ["network_fencing", "network-fencing"])
        case "heuristics_ping": (isPrecondition, questions) = (true, [])
        case "scsi": (questions, plug) = (["devices"], .isNodeName)
        case "mpath": (questions, plug) = (["devices"], .isNeverNodeName)
        case "kdump":
            (listensForCrash, questions) = (true, [])
            defaults = [("pcmk_monitor_action", "metadata", nil), ("pcmk_reboot_action", "off", nil)]
        case "sbd":
            (questions, plug) = (["devices"], .isNodeName)
            // In 4.12.1, a slot with an unread test message is neither on nor off.
            remedy = (
                "Unable to obtain correct plug status",
                "If \"sbd -d DEVICE list\" shows a test message for the node, run: sbd -d DEVICE message NODE clear"
            )
        default: break
        }
    }

    /// Returns whether a parameter of a fence agent holds a credential, rather than the path to one.
    package static func isCredential(_ parameter: String) -> Bool {
        let name = String(parameter.lowercased().map { $0 == "-" ? "_" : $0 })
        if ["script", "file", "path", "prot", "url"].contains(where: name.hasSuffix) { return false }
        return ["passw", "secret", "token", "community", "apikey", "api_key", "access_key", "hexadecimal_kg"].contains {
            name.contains($0)
        }
    }

    private static let singleOutletAgents: Set = ["apc_snmp", "eaton_snmp", "ifmib", "ipdu", "tripplite_snmp"]
    private static let agentsThatInventOutlets: Set = [
        "apc_snmp", "ibmblade", "intelmodular", "ipdu", "tripplite_snmp",
    ]
    private static let agentsWithOwnReboot: Set = [
        "aws_vpc_net", "crosslink", "evacuate", "heuristics_ping", "ovh", "sbd",
    ]
    private static let agentsWithUnreliableStatus: Set = [
        "aws_vpc_net", "cisco_ucs", "compute", "crosslink", "evacuate", "sbd", "skalar", "virsh",
        // A state that is missing, or that they do not know, is "off".
        "amt", "apc_snmp", "emerson", "ibmblade", "ibmz", "ilo3_ssh", "ilo4_ssh", "ilo5_ssh", "ilo_mp", "ilo_ssh",
        "intelmodular",
        "ipdu", "lpar", "rhevm", "tripplite_snmp", "wti",
        // So is a virtual machine that is suspended or paused.
        "nutanix_ahv", "ovm", "vbox", "vmware", "vmware_rest", "vmware_soap", "vmware_vcloud",
    ]
    private static let fabricAgents: Set = ["brocade", "cisco_mds", "ifmib", "mpath", "sanbox2", "scsi"]
    private static let bmcAgents: Set = [
        "alom", "amt", "amt_ws", "crosslink", "drac", "drac5", "idrac", "ilo", "ilo2", "ilo3", "ilo3_ssh", "ilo4",
        "ilo4_ssh", "ilo5", "ilo5_ssh", "ilo_mp", "ilo_ssh", "imm", "ipmilan", "ipmilanplus", "ironic", "kdump",
        "redfish",
        "rsa", "rsb",
    ]
    private static let hypervisorAgents: Set = [
        "docker", "ibmz", "kubevirt", "ldom", "lpar", "nutanix_ahv", "openstack", "ovm", "pve", "rhevm", "skalar",
        "vbox", "virsh", "virt", "vmware", "vmware_rest", "vmware_soap", "vmware_vcloud", "xenapi", "xvm", "zvm",
        "zvmip",
    ]
    /// Clouds, blade enclosures, switches and shared storage.
    private static let independentAgents: Set = [
        "aliyun", "aws", "aws_vpc_net", "azure_arm", "bladecenter", "brocade", "cisco_mds", "cisco_ucs", "ecloud",
        "gce", "hds_cb", "hetzner_cloud", "heuristics_ping", "hpblade", "ibm_powervs", "ibm_vpc", "ibmblade", "ifmib",
        "ilo_moonshot", "intelmodular", "mpath", "ovh", "sanbox2", "sbd", "scsi", "watchdog",
    ]
    private static let pduAgents: Set = [
        "apc", "apc_snmp", "cdu", "cyberpower_ssh", "eaton_snmp", "eaton_ssh", "emerson", "eps", "epsr2", "ipdu",
        "lindypdu", "netio", "powerman", "raritan", "raritan_px3", "shelly_gen2", "tripplite_snmp", "wti",
    ]
}
