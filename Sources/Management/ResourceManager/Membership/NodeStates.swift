import Basics
import CIB
import XMLTree

/// Builds the CIB operations that write `node_state` elements, in the format of Pacemaker 2.1.5.
enum NodeStates {
    /// Returns the CIB operations that record a node as a pending member, in place of all that the CIB has about it.
    ///
    /// - Parameter reserved: The `lrm_resource` elements that `shutdown-lock` kept for the node while it was down.
    static func invited(_ node: NamedNode, incarnation: UInt64, reserved: [XMLElement]) -> [CIBOperation] {
        var state = onlineElement(node, join: "pending")
        state[Joining.incarnationAttribute] = String(incarnation)
        state.children = [
            history(of: node.id, [], reserved: reserved),
            TransientAttributes.element("#feature-set", CIBDocument.featureSet, ofNode: node.id.stateID),
        ]
        return [.replace(state, in: .section(.status), allowsCreation: true)]
    }

    /// Records that a daemon which the CIB already describes is back, and must report its state.
    static func returned(_ node: NamedNode) -> [CIBOperation] {
        [
            .modify(onlineElement(node, join: "pending"), in: .section(.status)),
            setAttribute("#feature-set", to: CIBDocument.featureSet, of: node.id),
        ]
    }

    /// Records that a member has reported its state.
    static func joined(_ node: NodeID) -> [CIBOperation] {
        [.modify(XMLElement("node_state", ["id": node.stateID, "join": "member"]), in: .section(.status))]
    }

    /// Replaces the operation history of a node that has a `node_state`. The parameters are those of `member`.
    static func replaceHistory(
        of node: some NodeStateOwner, with reported: [XMLElement], reserved: [XMLElement]
    ) -> [CIBOperation] {
        let state = XMLElement(
            "node_state", ["id": node.stateID], children: [history(of: node, reported, reserved: reserved)])
        return [
            .delete(XMLElement("lrm", ["id": node.stateID]), in: .section(.status)),
            .modify(state, in: .section(.status)),
        ]
    }

    private static func history(
        of node: some NodeStateOwner, _ reported: [XMLElement], reserved: [XMLElement]
    ) -> XMLElement {
        let resources = reported + reserved.filter { entry in !reported.contains { $0.id == entry.id } }
        return XMLElement("lrm", ["id": node.stateID], children: [XMLElement("lrm_resources", children: resources)])
    }

    private static func onlineElement(_ node: NamedNode, join: String) -> XMLElement {
        element(node, inMembership: true, isOnline: true, join: join, expected: "member", origin: "member_joined")
    }

    /// Deletes the states that a member's name has under other IDs. For example, a host that is fenced before it is
    /// added to the cluster is recorded as a remote node. The scheduler would read such a state instead of the member's.
    static func deleteFormerStates(of node: NamedNode, in document: CIBDocument) -> [CIBOperation] {
        document.status.children("node_state").filter {
            NodeName(node.name).matches($0["uname"]) && $0.id != node.id.description && $0["in_ccm"] != "true"
        }.map { .delete(XMLElement("node_state", ["id": $0.id]), in: .section(.status)) }
    }

    /// Returns the CIB operations that record a node as unclean. This applies to a node that left without the DC's
    /// permission or with unfinished actions.
    ///
    /// The node keeps `expected="member"`. Its transient attributes are deleted, because a leftover `shutdown`
    /// attribute would make the loss look like a clean shutdown.
    static func lost(_ node: NamedNode) -> [CIBOperation] {
        [
            .modify(lostElement(node), in: .section(.status), allowsCreation: true),
            .delete(XMLElement("transient_attributes", ["id": node.id.description]), in: .section(.status)),
        ]
    }

    static func lostElement(_ node: NamedNode) -> XMLElement {
        element(node, inMembership: false, isOnline: false, join: "down", expected: "member", origin: "node_lost")
    }

    /// Records a node that shut down cleanly after stopping its resources.
    static func departed(_ node: NamedNode) -> [CIBOperation] {
        let id = String(node.id.rawValue)
        let state = element(
            node, inMembership: false, isOnline: false, join: "down", expected: "down", origin: "node_left")
        return [
            .modify(state, in: .section(.status), allowsCreation: true),
            .delete(XMLElement("transient_attributes", ["id": id]), in: .section(.status)),
        ]
    }

    /// Records a node that is confirmed to be down, and erases its history and attributes.
    static func fenced(_ node: NamedNode) -> [CIBOperation] {
        let state = element(
            node, inMembership: false, isOnline: false, join: "down", expected: "down", origin: "fencing_confirmed")
        return [.replace(state, in: .section(.status), allowsCreation: true)]
    }

    /// Returns whether a `node_state` is one that `fenced` has written.
    static func isFenced(_ state: XMLElement?) -> Bool { state?["crm-debug-origin"] == "fencing_confirmed" }

    private static func element(
        _ node: NamedNode, inMembership: Bool, isOnline: Bool, join: String, expected: String,
        origin: String
    ) -> XMLElement {
        XMLElement(
            "node_state",
            [
                "id": String(node.id.rawValue), "uname": node.name, "in_ccm": inMembership ? "true" : "false",
                "crmd": isOnline ? "online" : "offline", "crm-debug-origin": origin, "join": join,
                "expected": expected,
            ])
    }
}

// MARK: - Transient attributes

extension NodeStates {
    static func setAttribute(_ name: String, to value: String, of node: some NodeStateOwner) -> CIBOperation {
        .transientAttribute(name, value, ofNode: node.stateID)
    }

    static func removeAttribute(_ name: String, of node: some NodeStateOwner) -> CIBOperation {
        .transientAttribute(name, nil, ofNode: node.stateID)
    }
}

// MARK: - Reading

extension CIBDocument {
    /// Returns a cluster node's entry in the `nodes` section.
    func nodeEntry(of node: NodeID) -> XMLElement? { section(.nodes)?.children.first { $0.id == node.description } }

    /// Returns a node's `node_state` from the status section.
    func nodeState(of node: some NodeStateOwner) -> XMLElement? {
        let id = node.stateID
        guard let status = root.child("status") else { return nil }
        for state in status.children where state.name == "node_state" && state.id == id { return state }
        return nil
    }

    /// Returns a node's operation history: its `lrm_resources` element.
    func histories(of node: some NodeStateOwner) -> XMLElement? {
        nodeState(of: node)?.child("lrm")?.child("lrm_resources")
    }

    /// Returns one resource's history on a node: its `lrm_resource` element.
    func history(of resource: String, on node: some NodeStateOwner) -> XMLElement? {
        element(along: [
            ("status", nil), ("node_state", node.stateID), ("lrm", nil), ("lrm_resources", nil),
            ("lrm_resource", resource),
        ])
    }

    /// Returns the `lrm_resource` elements that `shutdown-lock` keeps for a node, without their history entries.
    func shutdownLockedResources(of node: some NodeStateOwner) -> [XMLElement] {
        let reserved = histories(of: node)?.children.filter { $0["shutdown-lock"] ?? "0" != "0" } ?? []
        return reserved.map { resource in
            var resource = resource
            resource.children = []
            return resource
        }
    }

    func transientAttribute(_ name: String, of node: some NodeStateOwner) -> String? {
        for set in nodeState(of: node)?.child("transient_attributes")?.children ?? [] {
            for pair in set.children where pair["name"] == name { return pair["value"] }
        }
        return nil
    }
}
