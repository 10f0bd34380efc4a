internal import Agents
internal import Basics

/// The effect that a simulated agent has on its own node or another node when it completes.
enum AgentTask {
    case metadata(String)
    /// `action` is its ID in `RunningActions`, if it changes the state of the resource.
    case operation(resource: String, name: String, parameter: String, action: Int? = nil)
    /// A fencing action (`reboot`, `off` or `on`) on the node `target`. `targetView` is what the node that ran the
    /// fence agent knew about the target at that time.
    case power(action: String, target: String, targetView: TargetView = TargetView())
    /// A query of a node's power status.
    case powerStatus(target: String)
    /// A call that succeeds and has no effect.
    case query

    /// What a node that runs a fence agent knows about the target: whether the target is a member, and which run of the
    /// target's daemon it saw last.
    struct TargetView {
        var isMember = false
        /// The node ID and process ID of the target's daemon when the fencing node last saw it, or `nil` if it never
        /// has.
        var incarnation: GroupMember?
        /// When the fence agent was started.
        var time: Instant?
    }

    static let resourceMetadata = """
        <resource-agent name="Dummy" version="1.1"><version>1.1</version><shortdesc lang="en">simulated</shortdesc>\
        <parameters><parameter name="state" unique="1"><content type="string" default=""/></parameter></parameters>\
        <actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>\
        <action name="monitor" timeout="20s" interval="10s" depth="0"/><action name="meta-data" timeout="5s"/>\
        </actions></resource-agent>
        """

    static let fenceMetadata = """
        <resource-agent name="fence_sim" shortdesc="simulated"><parameters><parameter name="port"><content type="string"/>\
        </parameter><parameter name="power_wait"/></parameters><actions><action name="on"/><action name="off"/><action name="reboot"/>\
        <action name="status"/><action name="monitor"/><action name="list"/><action name="metadata"/></actions>\
        </resource-agent>
        """

    /// An agent like `fence_scsi`, whose `on` action runs on the target and restores its access to shared storage.
    static let storageAgent = "fence_storage"

    static let storageMetadata = """
        <resource-agent name="\(storageAgent)" shortdesc="simulated"><parameters><parameter name="port">\
        <content type="string"/></parameter></parameters><actions><action name="on" on_target="1" automatic="1"/>\
        <action name="off"/><action name="status"/><action name="monitor"/><action name="metadata"/></actions>\
        </resource-agent>
        """

    /// Determines the task from a resource agent invocation.
    init(operation invocation: AgentInvocation) {
        let name = invocation.arguments.first ?? ""
        if name == "meta-data" {
            self = .metadata(Self.resourceMetadata)
        } else {
            let resource = invocation.variable("OCF_RESOURCE_INSTANCE")
            self = .operation(resource: resource, name: name, parameter: invocation.stateParameter)
        }
    }

    /// Determines the task from the options passed to a fence agent.
    init(fencing invocation: AgentInvocation) {
        var options: [Substring: Substring] = [:]
        for line in String(decoding: invocation.standardInput, as: UTF8.self).split(separator: "\n") {
            let parts = line.split(separator: "=", maxSplits: 1)
            if parts.count == 2 { options[parts[0]] = parts[1] }
        }
        let action = String(options["action"] ?? "reboot")
        switch (action, options["port"] ?? options["plug"] ?? options["nodename"]) {
        case ("metadata", _):
            let isForStorage = invocation.executables.contains { $0.hasSuffix(Self.storageAgent) }
            self = .metadata(isForStorage ? Self.storageMetadata : Self.fenceMetadata)
        case ("reboot", let target?), ("off", let target?), ("on", let target?):
            self = .power(action: action, target: String(target))
        case ("status", let target?): self = .powerStatus(target: String(target))
        default: self = .query
        }
    }
}

extension AgentInvocation {
    /// The value of the simulated agent's only parameter.
    var stateParameter: String { variable("OCF_RESKEY_state") }

    /// Returns the value of an environment variable, which is empty if it is not set.
    func variable(_ name: String) -> String { environment.first { $0.name == name }?.value ?? "" }
}
