internal import Agents
internal import Basics
internal import XMLTree

/// Builds commands for a remote node's daemon, using Pacemaker's executor protocol 1.1.
///
/// - Source: The messages sent by Pacemaker 2.1.5.
struct RemoteCommand {
    /// The client ID that the daemon assigned to this connection, or an empty string before registration.
    var client = ""
    /// The message ID, which the reply repeats.
    var number: Int

    /// The call option that sends an operation's result only to the client that requested it.
    private static let notifyRequesterOnly = "2"

    /// Returns the first command, which identifies this client and offers to proxy IPC for the remote node.
    func register(as name: String) -> XMLElement {
        var command = command("register")
        command["lrmd_clientname"] = name
        command["lrmd_protocol_version"] = "1.1"
        command["lrmd_is_ipc_provider"] = "true"
        return command
    }

    /// Returns the command that checks whether the remote daemon is still responding.
    func poke() -> XMLElement { command("lrmd_rsc_poke", resource: XMLElement("lrmd_rsc")) }

    /// Returns the command that registers a resource. It must precede the resource's first operation.
    func register(_ request: OperationRequest) -> XMLElement {
        command(
            "lrmd_rsc_register",
            resource: XMLElement(
                "lrmd_rsc",
                [
                    "lrmd_rsc_id": request.resource, "lrmd_class": request.agent.standard.rawValue,
                    "lrmd_provider": request.agent.provider, "lrmd_type": request.agent.type,
                ]))
    }

    /// Returns the command that makes the remote daemon forget a resource.
    func unregister(_ resource: String) -> XMLElement {
        command("lrmd_rsc_unregister", resource: XMLElement("lrmd_rsc", ["lrmd_rsc_id": resource]))
    }

    /// Returns the command that runs an operation once. Recurrence is handled on this node.
    ///
    /// - Parameter label: Client data that is returned with the result.
    func execute(_ request: OperationRequest, label: String) -> XMLElement {
        var attributes = XMLElement("attributes")
        for attribute in request.attributes {
            if attribute.name.isXMLName {
                attributes[attribute.name] = attribute.value
            } else {
                attributes.children.append(
                    XMLElement("param", ["name": attribute.name, "value": attribute.value]))
            }
        }
        let timeout = String(request.timeout.milliseconds)
        var command = command(
            "lrmd_rsc_exec",
            resource: XMLElement(
                "lrmd_rsc",
                [
                    "lrmd_rsc_id": request.resource, "lrmd_rsc_action": request.operation,
                    "lrmd_rsc_userdata_str": label, "lrmd_rsc_interval": "0", "lrmd_timeout": timeout,
                    "lrmd_rsc_start_delay": "0",
                ], children: [attributes]))
        command["lrmd_timeout"] = timeout
        return command
    }

    private func command(_ operation: String, resource: XMLElement? = nil) -> XMLElement {
        XMLElement(
            "lrmd_command",
            [
                "t": "lrmd", "lrmd_async_id": client.isEmpty ? nil : client, "lrmd_op": operation,
                "lrmd_timeout": "0", "lrmd_callopt": Self.notifyRequesterOnly, "lrmd_remote_msg_id": String(number),
                "lrmd_remote_msg_type": "request",
            ], children: resource.map { [XMLElement("lrmd_calldata", children: [$0])] } ?? [])
    }
}
