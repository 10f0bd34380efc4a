package import Agents
internal import Basics
internal import XMLTree

/// Builds the fence agent invocation for an action on a device.
struct FenceAgentCall {
    let settings: FencerSettings

    private var host: AgentHost {
        AgentHost(directories: settings.directories, root: settings.root, extraEnvironment: settings.extraEnvironment)
    }

    /// Returns the invocation that prints a fence agent's metadata.
    func metadata(_ agent: String) -> AgentInvocation? {
        AgentCall(metadataOf: AgentReference(.stonith, agent), timeout: .seconds(10)).invocation(on: host)
    }

    /// One run of an agent.
    struct Call: Sendable {
        /// The action as the agent knows it.
        var command: String
        /// The one outlet to use in place of all those of the target.
        var outlet: String?
        /// Whether the task succeeds even if this call fails, as it does if a node cannot be powered on again.
        var mayFail = false
        /// Whether to withhold the agent's own `delay`.
        var skipsDelay = false
        /// What it asks, if it is only to find out whether the device answers; see `DeviceAnswers`.
        var query: DeviceAnswers.Subject?
    }

    /// Returns the invocation for a call, optionally on a target node, or `nil` if the agent name is invalid.
    func invocation(
        _ options: DeviceOptions, _ planned: Call, target: String?, timeout: Duration, _ context: FencerContext
    ) -> AgentInvocation? {
        let number = context.configuration.nodes.first { $0.name == target }?.number
        return options.call(planned, target: target, nodeID: number, timeout: timeout).invocation(on: host)
    }
}

extension DeviceOptions {
    /// Returns the call with the device's parameters, and those that name the target.
    fileprivate func call(_ planned: FenceAgentCall.Call, target: String?, nodeID: UInt32?, timeout: Duration)
        -> AgentCall
    {
        var device = device
        if planned.skipsDelay { device.parameters.removeAll { $0.name == "delay" } }
        if planned.outlet != nil { device.parameters.removeAll { Self.plugParameters.contains($0.name) } }
        var naming: [XMLElement.Attribute] = []
        if let target {
            if device["nodename"] == nil, hostArgument != "nodename" { naming.append(.init("nodename", target)) }
            if metadata?.parameter("nodeid") != nil, device["nodeid"] == nil, let nodeID {
                naming.append(.init("nodeid", String(nodeID)))
            }
            if let outlet = planned.outlet {
                naming.append(.init(hostArgument ?? "plug", outlet))
            } else if let hostArgument, device[hostArgument] == nil {
                naming.append(.init(hostArgument, port(of: target)))
            }
        }
        return AgentCall(
            AgentReference(.stonith, device.agent), planned.command, of: device.id,
            attributes: naming + device.parameters, timeout: timeout)
    }
}

extension FencingDevice {
    /// Returns the call with which the fencer asks for a target's `status` or, without a target, monitors the device.
    package func query(about target: String?, metadata: AgentMetadata?) -> AgentCall {
        let options = DeviceOptions(device: self, metadata: metadata)
        let action = target == nil ? "monitor" : "status"
        return options.call(
            .init(command: options.command(action)), target: target, nodeID: nil,
            timeout: options.timeout(action) ?? .seconds(60))
    }
}
