internal import Basics
package import XMLTree

/// An action that a resource agent or fence agent is to perform. The daemon and every command run agents through it.
///
/// - Source: OCF Resource Agent API 1.1; LSB init script actions; ClusterLabs Fence Agent API.
package struct AgentCall: Sendable, Equatable {
    package var agent: AgentReference
    /// The action as the agent knows it, except that an init script's `status` is called `monitor`.
    package var action: String
    /// The resource's ID in the operation history, or `nil` if there is no resource, and so there are no secrets.
    package var resource: String?
    /// Parameters under their own names, and meta-attributes as `CRM_meta_*`. A secret is still a placeholder.
    package var attributes: [XMLElement.Attribute]
    package var timeout: Duration
    /// Additional environment variables for an OCF agent.
    package var variables: [AgentInvocation.Variable] = []

    package init(
        _ agent: AgentReference, _ action: String, of resource: String?, attributes: [XMLElement.Attribute],
        timeout: Duration
    ) {
        self.agent = agent
        self.action = action
        self.resource = resource
        self.attributes = attributes
        self.timeout = timeout
    }

    /// Creates the call that prints the metadata of an OCF agent or a fence agent.
    package init(metadataOf agent: AgentReference, timeout: Duration) {
        self.init(
            agent, agent.standard == .stonith ? "metadata" : "meta-data", of: agent.type, attributes: [],
            timeout: timeout)
    }

    /// Creates a call with parameters that belong to no configured resource.
    package init(_ agent: AgentReference, _ action: String, parameters: [(name: String, value: String)]) {
        self.init(agent, action, of: nil, attributes: parameters.map { .init($0.name, $0.value) }, timeout: .zero)
        setTimeout(.seconds(agent.standard == .stonith ? 60 : 20))
        self["CRM_meta_interval"] = "0"
    }

    package subscript(_ name: String) -> String? {
        get { attributes.last { $0.name == name }?.value }
        set {
            attributes.removeAll { $0.name == name }
            if let newValue { attributes.append(.init(name, newValue)) }
        }
    }

    /// Changes the timeout, and tells the agent of it.
    package mutating func setTimeout(_ timeout: Duration) {
        self.timeout = timeout
        self["CRM_meta_timeout"] = String(timeout.milliseconds)
    }

    /// Returns the program to run, with its environment and input, or `nil` for a systemd unit or an invalid agent name.
    /// The class `service` stands for its init script.
    ///
    /// The secrets must be filled in before it runs, with `AgentInvocation.reveal`.
    package func invocation(on host: AgentHost) -> AgentInvocation? {
        var invocation = AgentInvocation(executables: host.executables(of: agent), timeout: timeout)
        switch agent.standard {
        case .systemd: return nil
        case .lsb, .service:
            guard agent.isWellFormed else { return nil }
            invocation.arguments = [action == "monitor" ? "status" : action]
            invocation.environment = AgentEnvironment(on: host).all
            invocation.initScript = agent.type
            return invocation
        case .ocf:
            guard agent.isWellFormed else { return nil }
            var environment = AgentEnvironment(on: host)
            environment.addOCFVariables(of: self, on: host)
            for variable in variables { environment.set(variable.name, variable.value) }
            invocation.arguments = [action]
            invocation.environment = environment.all
        case .stonith:
            guard let program = agent.fenceProgram else { return nil }
            invocation.environment = AgentEnvironment(forFencingOn: host).all
            invocation.standardInput = fenceAgentInput(plugin: program.plugin)
        }
        if ["meta-data", "metadata"].contains(action) { invocation.outputLimit = 1 << 20 }
        if let resource, attributes.contains(where: { $0.value == Secret.placeholder }) {
            // All instances of a clone share the same secrets.
            invocation.secretsResource = baseName(resource)
        }
        return invocation
    }

    /// Returns one `name=value` per line. An option with a line end is left out, because the rest of it would be read as
    /// another option.
    private func fenceAgentInput(plugin: String?) -> [UInt8] {
        let lines =
            (plugin.map { ["plugin=" + $0] } ?? []) + ["action=" + action]
            + attributes.filter { !Self.isForFencer($0.name) }.map { "\($0.name)=\($0.value)" }
        return lines.filter { !$0.hasLineEnd && !$0.utf8.contains(0) }.flatMap { Array(($0 + "\n").utf8) }
    }

    /// Whether a fence device's parameter is meant for the cluster, and must not be passed to the agent.
    private static func isForFencer(_ name: String) -> Bool {
        name == "action" || name.hasPrefix("pcmk_") || name.hasPrefix("CRM_meta_")
            || ["crm_feature_set", "provides", "stonith-timeout"].contains(name)
    }
}
