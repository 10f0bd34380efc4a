internal import APIMessages
import Basics
import CIB
import CIBReading
import ResourceManager
import XMLTree

/// Implements the protocol of Pacemaker's controller: node information, the DC, and resource cleanup.
enum ControllerCalls {
    static func serve(_ call: ClientCall) -> Step {
        let task = call["crm_task"]
        if task == "hello" { return .end }
        return .acknowledge(acknowledgement(), then: carryOut(task, call))
    }

    private static func carryOut(_ task: String?, _ call: ClientCall) -> Step {
        switch task {
        case "node-info": return nodeInfoReply(call)
        case "list-nodes": return listNodes(call)
        case "ping": return ping(call)
        case "lrm_delete": return forget(call)
        case "lrm_fail": return fail(call)
        case "probe_again":
            return .ask(.refresh(resource: nil, node: call["crm_host_to"])) { _ in
                .tell(agentReply(call, system: "\(call.ipcClient.processID)_lrmd", []))
            }
        // `rm_node_cache` and inter-daemon messages need no action. A node is dropped when it is removed from the CIB.
        default: return .end
        }
    }

    private static func reply(
        _ call: ClientCall, from system: String = "crmd", node: String? = nil, _ content: XMLElement
    )
        -> Step
    {
        .tell(
            ControllerMessage.reply(
                to: call, from: system, to: call.ipcClient.uuid, node: node ?? call.node, content))
    }

    // MARK: Nodes

    private static func nodeInfoReply(_ call: ClientCall) -> Step {
        .ask(.status) { response in
            let (id, name) = (call["id"], call["uname"])
            let isOwn = (id == nil || id == "0") && name == nil
            guard case .status(let status) = response else {
                // Agents on a remote node need the node name regardless of its ACLs.
                guard isOwn, let remote = call.ipcClient.remote else { return .end }
                let node = XMLElement(
                    "node",
                    ["crm_subsystem": "crmd", "id": remote, "uname": remote, "crmd": "member", "remote_node": "true"])
                return reply(call, node)
            }
            @Sendable func answer(_ id: String?, _ name: String?, isMember: Bool) -> Step {
                reply(
                    call,
                    XMLElement(
                        "node",
                        [
                            "crm_subsystem": "crmd", "have-quorum": status.isQuorate ? "true" : "false", "id": id,
                            "uname": name, "crmd": isMember ? "member" : "lost",
                            "remote_node": id == call.ipcClient.remote && id != nil ? "true" : "false",
                        ]))
            }
            if isOwn, let remote = call.ipcClient.remote { return answer(remote, remote, isMember: true) }
            if isOwn { return answer(status.localNode.id.description, status.node, isMember: status.phase != .joining) }
            if let member = status.memberNodes.first(where: {
                $0.id.description == id || NodeName($0.name).matches(name)
            }) {
                return answer(member.id.description, member.name, isMember: true)
            }
            return .ask(.queryCIB(xpath: nil)) { response in
                let node = knownNodes(response).first { $0.id == id || NodeName($0["uname"] ?? "").matches(name) }
                return answer(node?.id ?? id, node?["uname"] ?? name, isMember: false)
            }
        }
    }

    private static func listNodes(_ call: ClientCall) -> Step {
        .ask(.status) { response in
            guard case .status(let status) = response else { return .end }
            return .ask(.queryCIB(xpath: nil)) { response in
                var nodes = status.memberNodes.map { member in
                    XMLElement("node", ["id": member.id.description, "uname": member.name, "in_ccm": "member"])
                }
                for node in knownNodes(response) where node["type"] != "remote" {
                    if nodes.contains(where: { $0.id == node.id }) { continue }
                    nodes.append(XMLElement("node", ["id": node.id, "uname": node["uname"], "in_ccm": "lost"]))
                }
                return reply(call, XMLElement("nodes", children: nodes))
            }
        }
    }

    /// Returns the configured nodes.
    private static func knownNodes(_ response: ClientResponse) -> [XMLElement] {
        guard case .elements(let found) = response else { return [] }
        return found.first?.child("configuration")?.child("nodes")?.children ?? []
    }

    /// Reports the controller state of the DC or of a given node. There is no reply for a node that is not a member.
    private static func ping(_ call: ClientCall) -> Step {
        .ask(.status) { response in
            guard case .status(let status) = response else { return .end }
            let isForDesignated = call["crm_sys_to"] == "dc"
            let asked = isForDesignated ? status.controller : call["crm_host_to"] ?? status.node
            guard let asked, status.memberNodes.contains(where: { NodeName(asked).matches($0.name) }) else {
                return .end
            }
            let system = isForDesignated ? "dc" : "crmd"
            return reply(
                call, from: system, node: asked,
                XMLElement(
                    "ping_response",
                    ["crm_subsystem": system, "crmd_state": state(of: asked, status), "result": "ok"]))
        }
    }

    /// Returns a node's controller state, using the state names of Pacemaker's controller.
    private static func state(of node: String, _ status: NodeStatus) -> String {
        guard status.controller == node else { return "S_NOT_DC" }
        return switch status.activity {
        case .idle: "S_IDLE"
        case .computing: "S_POLICY_ENGINE"
        case .transition: "S_TRANSITION_ENGINE"
        }
    }

    // MARK: Resources

    private static func resource(_ call: ClientCall) -> (id: String, node: String)? {
        let order = call.content.child("crm_xml")?.child("rsc_op")
        guard let id = order?.children.first(where: { $0.name != "attributes" })?.id else { return nil }
        return (id, order?["on_node"] ?? call["crm_host_to"] ?? call.node)
    }

    /// Deletes a resource's history on a node, so that it is probed again.
    private static func forget(_ call: ClientCall) -> Step {
        guard let (id, node) = resource(call) else { return .end }
        return .ask(.refresh(resource: id, node: node)) { .tell(result(of: "delete", call, id, node, $0)) }
    }

    /// Injects a failure of a resource on a node.
    private static func fail(_ call: ClientCall) -> Step {
        guard let (id, node) = resource(call) else { return .end }
        return .ask(.reportFailure(resource: id, node: node)) { .tell(result(of: "asyncmon", call, id, node, $0)) }
    }

    private static func result(
        of operation: String, _ call: ClientCall, _ resource: String, _ node: String, _ response: ClientResponse
    ) -> XMLElement {
        var code = "0"
        if case .refused(let failure) = response, failure.code != .notFound {
            code = failure.code == .forbidden ? "4" : "1"
        }
        let entry = RecordedOperation(
            attributes: [
                "id": "\(resource)_last_0", "operation_key": "\(resource)_\(operation)_0", "operation": operation,
                "crm_feature_set": CIBDocument.featureSet, "on_node": node, "call-id": "0", "rc-code": code,
                "op-status": code == "0" ? "0" : "4", "interval": "0",
            ])
        var state = RecordedNode(id: nil, name: node)
        state.setResources([RecordedResource(id: resource, agent: nil, entries: [entry])])
        return agentReply(call, system: "lrmd", [state.element])
    }

    /// Wraps content in the envelope that Pacemaker uses for executor results.
    private static func agentReply(_ call: ClientCall, system: String, _ content: [XMLElement]) -> XMLElement {
        XMLElement(
            "create_request_adv",
            [
                "origin": "lockstep", "t": "crmd", "version": call["version"], "subt": "request",
                "reference": call["reference"], "crm_task": "lrm_invoke", "crm_sys_to": call.ipcClient.uuid,
                "crm_sys_from": system, "crm_host_to": call.node, "src": call["crm_host_to"] ?? call.node,
            ], children: content.isEmpty ? [] : [XMLElement("crm_xml", children: content)])
    }
}
