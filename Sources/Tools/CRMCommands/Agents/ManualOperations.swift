package import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
package import CommandSession
internal import CorosyncConf
internal import StateStorage
package import ToolSupport
package import XMLTree

/// Returns a primitive's agent and its parameters, with this node's secrets substituted.
package func agentWithParameters(
    of primitive: XMLElement, _ session: Session
) throws(CommandFailure) -> (AgentReference, [(name: String, value: String)]) {
    let draft = ConfigurationDraft(try session.connection().document())
    let sources = [primitive] + [primitive["template"].flatMap { draft.resource($0) }].compactMap(\.self)
    let id = primitive.id ?? ""
    guard let agent = sources.lazy.compactMap(AgentReference.init(of:)).first else {
        throw CommandFailure(.configuration, "resource \(id) has no agent")
    }
    let secrets = SecretDirectory(path: NodeDirectory(root: session.root).secrets)
    var known: Set<String> = []
    var parameters: [(name: String, value: String)] = []
    for value in sources.flatMap({ $0.values(in: "instance_attributes") }) where known.insert(value.name).inserted {
        let isSecret = value.value == Secret.placeholder
        parameters.append(
            (value.name, isSecret ? secrets.value(of: value.name, ofResource: id) ?? "" : value.value))
    }
    return (agent, parameters)
}

/// Returns the `OCF_…` environment variables that pass a resource's name, parameters, timeout and interval to an agent
/// that is run outside the cluster.
package func operationVariables(
    of resource: String, _ parameters: [(name: String, value: String)], timeout: Duration = .seconds(20),
    interval: Duration = .zero
) -> [(name: String, value: String)] {
    [
        ("OCF_RESOURCE_INSTANCE", resource), ("OCF_RESKEY_CRM_meta_timeout", String(timeout.milliseconds)),
        ("OCF_RESKEY_CRM_meta_interval", String(interval.milliseconds)),
    ] + parameters.map { ("OCF_RESKEY_" + $0.name, $0.value) }
}
