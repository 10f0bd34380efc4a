internal import APIMessages
import CIB
import ClusterTypes
import XMLTree

// Node attributes that the document does not, or not yet, tell of.
extension ResourceManagerNode {
    /// Whether a change concerns such an attribute; any other goes into the document at once.
    func isHeld(_ change: NodeAttributeChange) -> Bool {
        guard change.lifetime == .reboot, !change.isUtilization else { return false }
        if heldAttributes.contains(change.name) { return true }
        let isSpecial = change.isPrivate || change.part == .delay || change.delay.map { $0 > .zero } ?? false
        // What the document tells of already goes on as it is, unless the delay itself is to change.
        return isSpecial && !(change.part == .value && isRecorded(change.name))
    }

    private func isRecorded(_ name: String) -> Bool {
        document.status.children("node_state").contains { state in
            state.children("transient_attributes").contains { sets in
                sets.children.contains { set in set.children.contains { $0["name"] == name } }
            }
        }
    }

    /// Whether somebody removes an attribute from the document, or what was never there: then all members remember its name.
    func isRemoval(_ change: NodeAttributeChange) -> Bool {
        change.value == nil && change.lifetime == .reboot && !change.isUtilization
    }

    /// Whether a change is for a node that nobody has seen, and may be.
    func isForStranger(_ change: NodeAttributeChange) -> Bool {
        guard change.mayBeForStranger, change.lifetime == .reboot, !change.name.isEmpty else { return false }
        return stateOwner(named: change.node).flatMap { document.nodeState(of: $0) } == nil
    }

    /// Applies a change at its place in the agreed order, or once the members know each other.
    mutating func take(_ order: AttributeOrder, from sender: GroupMember) {
        guard isSettled else {
            heldOrders.append((order, sender))
            return
        }
        let writing = heldAttributes.apply(
            order.change, node: order.node,
            recorded: (
                document.transientAttribute(order.change.name, of: order.node), isRecorded(order.change.name)
            ))
        switch writing {
        case .never: break
        case .now:
            emit(.cancel(.attribute(order.change.name)))
            recordAttributes()
        case .after(let delay): emit(.arm(.attribute(order.change.name), after: delay))
        }
        confirmMessage(order.number, from: sender)
    }

    /// The members know each other: what came before that counts now.
    mutating func settleAttributes() {
        let orders = heldOrders
        heldOrders = []
        for (order, sender) in orders { take(order, from: sender) }
    }

    /// Has the document say what is held here and no longer waits. All members know it; the designated controller does it.
    ///
    /// - Parameter renewed: nodes whose attributes the document is about to forget.
    mutating func recordAttributes(renewed: [NodeID] = []) {
        guard isSettledController, controller.isActive || !renewed.isEmpty else { return }
        var operations: [CIBOperation] = []
        for member in roster.members {
            for (name, value, set) in heldAttributes.recordedValues(of: member.node) {
                let isNew = renewed.contains(member.node)
                if !isNew, document.transientAttribute(name, of: member.node) == value.text { continue }
                if isNew, value == .removed { continue }
                operations += NodeAttributeEdits(document: document).transient(
                    name, value.text, of: member.node, inSet: set)
            }
        }
        for node in renewed {
            // Of a node that joins for the first time something may have been said before.
            for note in attributeNotes.of(name(of: node)) where note.value != nil {
                operations += NodeAttributeEdits(document: document).transient(
                    note.name, note.value, of: node, inSet: nil)
            }
        }
        guard !operations.isEmpty else { return }
        change(operations, for: .controller)
        control(.reconsider(reason: "node attributes have changed", isUrgent: true))
    }

    /// The attributes that nodes have until they leave, as `node_state` elements: the document's, those held here, and what is remembered.
    var attributeElements: [XMLElement] {
        let known = document.status.children("node_state")
        let strangers = Set(attributeNotes.all.map(\.node)).subtracting(known.compactMap(\.id)).sorted()
        return known.map { attributes(in: $0) }
            + strangers.map { name in
                let attributes = attributeNotes.of(name).map {
                    TransientAttributes.element($0.name, $0.value, ofNode: name)
                }
                return XMLElement("node_state", ["uname": name], children: attributes)
            }
    }

    private func attributes(in state: XMLElement) -> XMLElement {
        var result = XMLElement("node_state", ["id": state.id, "uname": state["uname"]])
        result.children = state.children("transient_attributes")
        let present = Set(result.children.flatMap(\.children).flatMap(\.children).compactMap { $0["name"] })
        for note in attributeNotes.of(state.id ?? "") where note.value == nil && !present.contains(note.name) {
            result.children.append(TransientAttributes.element(note.name, nil, ofNode: state.id ?? ""))
        }
        guard let id = state.id.flatMap({ UInt32($0) }) else { return result }
        for (name, value) in heldAttributes.values(of: NodeID(id)) {
            // How much a node can bear is never held here, and may have the name of something that was.
            let sets = result.children.flatMap(\.children).filter { $0.name == "utilization" }
            let isBorne = sets.contains { $0.children.contains { $0["name"] == name } }
            if isBorne, value == .removed { continue }
            for place in result.children.indices {
                for set in result.children[place].children.indices
                where result.children[place].children[set].name != "utilization" {
                    result.children[place].children[set].children.removeAll { $0["name"] == name }
                }
            }
            result.children.append(TransientAttributes.element(name, value.text, ofNode: String(id)))
        }
        return result
    }
}
