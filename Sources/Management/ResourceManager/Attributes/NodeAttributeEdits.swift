internal import APIMessages
import Basics
import CIB
import CIBReading
import XMLTree

/// Translates a change of a node attribute into CIB operations.
struct NodeAttributeEdits {
    var document: CIBDocument

    /// Returns the CIB operations that set or delete a transient or permanent attribute of a node.
    ///
    /// - Throws: `.invalid` for an empty name, an invalid set ID or an exceeded size limit; `.notFound` for a transient
    ///   attribute of a node that has no `node_state`.
    func operations(
        for change: NodeAttributeChange, node: some NodeStateOwner
    ) throws(ClientFailure) -> [CIBOperation] {
        try check(change, node: node)
        switch change.lifetime {
        case .reboot:
            return transient(
                change.name, change.value, of: node, inSet: change.set, isUtilization: change.isUtilization)
        case .forever: return [permanent(change, id: node.stateID)]
        }
    }

    /// Returns the CIB operations that keep a deleted attribute from coming back with a node that is lost or joining.
    ///
    /// - Throws: `.invalid` for an exceeded size limit.
    func noteOfDeletion(
        _ change: NodeAttributeChange, node: some NodeStateOwner
    ) throws(ClientFailure) -> [CIBOperation] {
        guard change.isRemoval, let state = document.nodeState(of: node), state.join != .member,
            state.expected == .member || !state.resourcesThatMayBeActive.isEmpty
        else { return [] }
        let note = NodeAttributeChange(
            node: change.node, name: ProvidedAttributes.deletionPrefix + change.name, value: "true", lifetime: .reboot)
        return try operations(for: note, node: node)
    }

    func check(_ change: NodeAttributeChange, node: some NodeStateOwner) throws(ClientFailure) {
        guard !change.name.isEmpty else { throw ClientFailure(.invalid, "the name of a node attribute is empty") }
        if let set = change.set, set.isEmpty || RecordedAttribute.identifier(set) != set {
            throw ClientFailure(.invalid, "\"\(set)\" is not a valid ID for an attribute set")
        }
        guard change.lifetime == .forever || document.nodeState(of: node) != nil else {
            throw ClientFailure(
                .notFound,
                "cannot set a transient attribute on node \"\(change.node)\": it has never joined the cluster")
        }
        guard change.lifetime == .reboot, change.value != nil else { return }
        var bytes = RequestLimits.size(ofAttribute: change.name, change.value)
        for other in document.attributes(of: node) where other.name != change.name {
            bytes += RequestLimits.size(ofAttribute: other.name, other.value)
        }
        try RequestLimits.check(
            "the transient attributes of \(change.node)", bytes: bytes, limit: RequestLimits.attributes)
    }

    /// Returns the CIB operations that set a transient attribute, or delete it if `value` is `nil`.
    ///
    /// - Parameter wanted: The ID of the attribute set for a new attribute, or `nil` for the default set. An existing
    ///   attribute stays in the set that it is in.
    func transient(
        _ name: String, _ value: String?, of node: some NodeStateOwner, inSet wanted: String?,
        isUtilization: Bool = false
    ) -> [CIBOperation] {
        let present = document.attributes(of: node).first { $0.name == name && $0.isUtilization == isUtilization }
        let id = node.stateID
        let defaultSet = RecordedAttribute.defaultSet(ofNode: id)
        let usual = isUtilization ? defaultSet + "-utilization" : nil
        guard let set = present?.set ?? wanted ?? usual, set != defaultSet else {
            return [.transientAttribute(name, value, ofNode: id)]
        }
        let attribute = RecordedAttribute(name, value, inSet: set, id: present?.id, isUtilization: isUtilization)
        if value != nil { return [.set(attribute, ofNode: id)] }
        return CIBOperation.deleting(StatusPath.attribute(attribute, ofNode: id))
    }

    /// Returns the CIB operation that sets a permanent attribute of the node with this ID, or deletes it if the change
    /// has no value.
    func permanent(_ change: NodeAttributeChange, id: String) -> CIBOperation {
        let set = attributeSet(of: id)
        let existing = set?.children.first { $0["name"] == change.name }
        let pairID = existing?.id ?? "nodes-\(id)-\(RecordedAttribute.identifier(change.name))"
        guard let value = change.value else {
            return .delete(XMLElement("nvpair", ["id": pairID]), in: .section(.nodes))
        }
        let pair = XMLElement("nvpair", ["id": pairID, "name": change.name, "value": value])
        let attributes = XMLElement("instance_attributes", ["id": set?.id ?? "nodes-\(id)"], children: [pair])
        // A remote node appears in the `nodes` section only once it has attributes.
        let isNew = document.section(.nodes)?.childIndex("node", id: id) == nil && UInt32(id) == nil
        return .modify(
            XMLElement(
                "node", ["id": id, "type": isNew ? "remote" : nil, "uname": isNew ? id : nil], children: [attributes]),
            in: .section(.nodes), allowsCreation: true)
    }

    /// Sets a permanent attribute that the daemon keeps for itself, or deletes it if `value` is `nil`.
    func ownRecord(_ name: String, _ value: String?, of node: NamedNode) -> CIBOperation {
        guard value == nil, attributeSet(of: node.id.description)?.children.count == 1 else {
            let change = NodeAttributeChange(node: node.name, name: name, value: value, lifetime: .forever)
            return permanent(change, id: node.id.description)
        }
        // An empty set would show in `crm configure show`. The path leaves the set alone if it has gained an attribute.
        let set = "/cib/configuration/nodes/node[@id='\(node.id)']/instance_attributes"
        return .deleteMatching(xpath: "\(set)[count(*)=1][nvpair/@name='\(name)']")
    }

    private func attributeSet(of id: String) -> XMLElement? {
        document.section(.nodes)?.children.first { $0.id == id }?.child("instance_attributes")
    }
}
