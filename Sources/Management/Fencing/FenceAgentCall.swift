internal import Agents
internal import XMLTree

/// Builds the fence agent invocation for an action on a device.
///
/// - Source: ClusterLabs Fence Agent API. Options are passed on standard input, one `name=value` per line.
struct FenceAgentCall {
    let settings: FencerSettings

    /// Returns the invocation that prints a fence agent's metadata.
    func metadata(_ agent: String) -> AgentInvocation? {
        invocation(agent, options: [("action", "metadata")], timeout: .seconds(10), outputLimit: 1 << 20)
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
        var device = options.device
        if planned.skipsDelay { device.parameters.removeAll { $0.name == "delay" } }
        if planned.outlet != nil { device.parameters.removeAll { DeviceOptions.plugParameters.contains($0.name) } }
        var lines: [(String, String)] = [("action", planned.command)]
        if let target {
            if device["nodename"] == nil, options.hostArgument != "nodename" { lines.append(("nodename", target)) }
            if options.metadata?.parameter("nodeid") != nil, device["nodeid"] == nil,
                let number = context.configuration.nodes.first(where: { $0.name == target })?.number
            {
                lines.append(("nodeid", String(number)))
            }
            if let outlet = planned.outlet {
                lines.append((options.hostArgument ?? "plug", outlet))
            } else if let argument = options.hostArgument, device[argument] == nil {
                lines.append((argument, options.port(of: target)))
            }
        }
        for parameter in device.parameters where !isFencerParameter(parameter.name) {
            lines.append((parameter.name, parameter.value))
        }
        var call = invocation(device.agent, options: lines, timeout: timeout, outputLimit: 64 << 10)
        if device.parameters.contains(where: { $0.value == Secret.placeholder }) { call?.secretsResource = device.id }
        return call
    }

    private func invocation(
        _ agent: String, options: [(String, String)], timeout: Duration, outputLimit: Int
    ) -> AgentInvocation? {
        guard let program = AgentReference(.stonith, agent).fenceProgram else { return nil }
        let options = (program.plugin.map { [("plugin", $0)] } ?? []) + options
        var environment: [AgentInvocation.Variable] = [
            .init("PATH", AgentInvocation.standardPath), .init("LC_ALL", "C"),
            // This makes the agents drop their own timeouts of a few seconds, and rely on ours.
            .init("PCMK_service", "pacemaker-fenced"),
        ]
        if let root = settings.root { environment.append(.init("LOCKSTEP_ROOT", root)) }
        for variable in settings.extraEnvironment {
            environment.removeAll { $0.name == variable.name }
            environment.append(variable)
        }
        return AgentInvocation(
            executables: settings.directories.fenceDirectories.map { "\($0)/\(program.name)" },
            environment: environment,
            standardInput: fenceAgentInput(options), timeout: timeout, outputLimit: outputLimit)
    }

    /// Whether a parameter is meant for the fencer and must not be passed to the agent.
    private func isFencerParameter(_ name: String) -> Bool {
        name == "action" || name.hasPrefix("pcmk_") || name.hasPrefix("CRM_meta_")
            || ["crm_feature_set", "provides", "stonith-timeout"].contains(name)
    }
}
