import CIB
import TransitionGraph
import XMLTree

// Builds the `node_state` of remote nodes, in the format of Pacemaker 2.1.5.
extension NodeStates {
    /// Records a remote node as connected. It has no history, so all resources will be probed there.
    ///
    /// - Parameter reserved: The `lrm_resource` elements that `shutdown-lock` kept for the node while it was down.
    static func remoteJoined(_ name: String, reserved: [XMLElement]) -> [CIBOperation] {
        var state = remote(name, isConnected: true, isFenced: false, origin: "remote_node_up")
        state.children = [XMLElement("lrm", ["id": name], children: [XMLElement("lrm_resources", children: reserved)])]
        return [.replace(state, in: .section(.status), allowsCreation: true)]
    }

    /// Returns the CIB operations that record a remote node as offline after its connection resource was stopped
    /// cleanly. The node's resources were stopped first, so their operation history is kept.
    static func remoteLeft(_ name: String) -> [CIBOperation] {
        [
            .modify(remote(name, isConnected: false, origin: "remote_node_down"), in: .section(.status)),
            .delete(XMLElement("transient_attributes", ["id": name]), in: .section(.status)),
        ]
    }

    /// Records a remote node that is confirmed to be down, and erases its history and attributes.
    static func remoteFenced(_ name: String) -> [CIBOperation] {
        let state = remote(name, isConnected: false, isFenced: true, origin: "fencing_confirmed")
        return [.replace(state, in: .section(.status), allowsCreation: true)]
    }

    private static func remote(
        _ name: String, isConnected: Bool, isFenced: Bool? = nil, origin: String
    ) -> XMLElement {
        XMLElement(
            "node_state",
            [
                "remote_node": "true", "id": name, "uname": name, "in_ccm": isConnected ? "true" : "false",
                "crm-debug-origin": origin, "node_fenced": isFenced.map { $0 ? "1" : "0" },
            ])
    }
}

extension CIBDocument {
    /// Whether the status section has a remote node with this name.
    func knowsRemoteNode(_ name: String) -> Bool { nodeState(of: NodeStateID(name))?["remote_node"] == "true" }
}

extension TransitionGraph.Action {
    /// The IDs of the nodes that are down once this action has completed, from its `downed` element in the transition
    /// graph.
    var downedNodes: [String] { extra.filter { $0.name == "downed" }.flatMap(\.children).compactMap(\.id) }
}
