import CIB
import ClusterTypes
import XMLTree

/// Writes `node_state`: what the cluster believes about each node, in the form of Pacemaker 2.1.5.
enum NodeStates {
    /// A node that is a member. Whatever nothing is known of there will be probed.
    ///
    /// - Parameters:
    ///   - told: what it says that it has done (see `OwnHistory`).
    ///   - reserved: the `lrm_resource` elements of what was kept for it while it was away.
    static func member(
        _ node: NamedNode, told: [XMLElement] = [], reserved: [XMLElement] = [], origin: String
    ) -> [CIBOperation] {
        let attributes = told.filter { $0.name == "transient_attributes" }
        var history = told.filter { $0.name == "lrm_resource" }
        history += reserved.filter { entry in !history.contains { $0.id == entry.id } }
        var state = element(
            node, inMembership: true, isOnline: true, join: "member", expected: "member", origin: origin)
        let id = String(node.id.rawValue)
        state.children = [XMLElement("lrm", ["id": id], children: [XMLElement("lrm_resources", children: history)])]
        state.children.append(
            TransientAttributes.element("#feature-set", CIBDocument.featureSet, ofNode: id))
        return [.replace(state, in: .section(.status), allowsCreation: true)]
            + attributes.map {
                .modify(XMLElement("node_state", ["id": id], children: [$0]), in: .section(.status))
            }
    }

    /// A node that left without being let go, or with something half done: it is expected to be a member, and so counts as unclean.
    /// Its transient attributes go: one that wanted to shut down when it was lost has not done so.
    static func lost(_ node: NamedNode) -> [CIBOperation] {
        let state = element(
            node, inMembership: false, isOnline: false, join: "down", expected: "member", origin: "node_lost")
        let id = String(node.id.rawValue)
        return [
            .modify(state, in: .section(.status), allowsCreation: true),
            .delete(XMLElement("transient_attributes", ["id": id]), in: .section(.status)),
        ]
    }

    /// A node that was let go: it stopped its resources before.
    static func departed(_ node: NamedNode) -> [CIBOperation] {
        let id = String(node.id.rawValue)
        let state = element(
            node, inMembership: false, isOnline: false, join: "down", expected: "down", origin: "node_left")
        return [
            .modify(state, in: .section(.status), allowsCreation: true),
            .delete(XMLElement("transient_attributes", ["id": id]), in: .section(.status)),
        ]
    }

    /// A node that is confirmed to be down: all that was known about it is void.
    static func fenced(_ node: NamedNode) -> [CIBOperation] {
        let state = element(
            node, inMembership: false, isOnline: false, join: "down", expected: "down", origin: "fencing_confirmed")
        return [.replace(state, in: .section(.status), allowsCreation: true)]
    }

    /// A node is about to be let go: its disappearance will be no failure.
    static func expectedDown(_ node: NamedNode) -> [CIBOperation] {
        let state = XMLElement(
            "node_state", ["id": String(node.id.rawValue), "crm-debug-origin": "do_shutdown", "expected": "down"])
        return [.modify(state, in: .section(.status))]
    }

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
    /// Sets an attribute that lasts until the node leaves.
    static func setAttribute(_ name: String, to value: String, of node: some NodeStateOwner) -> CIBOperation {
        .transientAttribute(name, value, ofNode: node.stateID)
    }

    static func removeAttribute(_ name: String, of node: some NodeStateOwner) -> CIBOperation {
        .transientAttribute(name, nil, ofNode: node.stateID)
    }
}

// MARK: - Reading

extension CIBDocument {
    /// What the status section says about a node.
    func nodeState(of node: some NodeStateOwner) -> XMLElement? {
        let id = node.stateID
        guard let status = root.child("status") else { return nil }
        for state in status.children where state.name == "node_state" && state.id == id { return state }
        return nil
    }

    /// What is recorded of the operations on a node: its `lrm_resources`.
    func histories(of node: some NodeStateOwner) -> XMLElement? {
        nodeState(of: node)?.child("lrm")?.child("lrm_resources")
    }

    /// What is recorded of one resource on a node: its `lrm_resource`.
    func history(of resource: String, on node: some NodeStateOwner) -> XMLElement? {
        element(along: [
            ("status", nil), ("node_state", node.stateID), ("lrm", nil), ("lrm_resources", nil),
            ("lrm_resource", resource),
        ])
    }

    /// What is kept for a node that was shut down: its `lrm_resource` elements, without their histories.
    func reservedResources(of node: some NodeStateOwner) -> [XMLElement] {
        let reserved = histories(of: node)?.children.filter { $0["shutdown-lock"] ?? "0" != "0" } ?? []
        return reserved.map { resource in
            var resource = resource
            resource.children = []
            return resource
        }
    }

    /// The value of a transient attribute of a node.
    func transientAttribute(_ name: String, of node: some NodeStateOwner) -> String? {
        for set in nodeState(of: node)?.child("transient_attributes")?.children ?? [] {
            for pair in set.children where pair["name"] == name { return pair["value"] }
        }
        return nil
    }
}
