internal import APIMessages
import Basics
import CIB
import CIBReading
import XMLTree

/// Manages the transient node attributes that are not in the CIB, or not yet: private and dampened attributes, deleted
/// ones, and attributes of unknown nodes. It does the job of Pacemaker's attribute daemon.
struct NodeAttributes: Sendable {
    private(set) var store = AttributeStore()
    private(set) var notes = AttributeNotes()
    /// The attribute updates that arrived during a membership change, in delivery order. They are applied once all
    /// members have the same CIB.
    private var deferred: [(order: AttributeUpdate, sender: GroupMember)] = []

    /// What the journal has, and the attributes in the CIB that it was last compared with.
    private var inheritance = (attributes: InheritedAttributes(), source: RecordedAttributes?.none)

    // MARK: - The journal

    mutating func inherit(_ attributes: InheritedAttributes, of node: NodeID) {
        inheritance.attributes = attributes
        store.announced(attributes.stored, remote: [], by: node)
        store.established()
    }

    /// Returns what the next daemon must inherit, unless the journal has that already.
    ///
    /// - Parameter state: The `node_state` of this node, which is `node`.
    mutating func inheritanceIfChanged(_ state: RecordedNode, of node: NodeID) -> InheritedAttributes? {
        let source = state.hasAttributes ? state.attributes : nil
        let stored = store.entries(of: node)
        if source == inheritance.source, stored.isEmpty, inheritance.attributes.stored.isEmpty { return nil }
        let (former, present) = (inheritance.attributes, InheritedAttributes(of: state, stored: stored))
        inheritance = (present, source)
        return present == former ? nil : present
    }

    // MARK: - Membership

    mutating func groupChanged() { store.groupChanged() }

    /// - Parameter hosted: The remote nodes that `node` is connected to.
    func addState(of node: NodeID, hosted: [String], to hello: inout Hello) {
        hello.remoteAttributes = store.remoteEntries(hosted: hosted)
        hello.attributes = store.entries(of: node)
        hello.notes = notes.all
    }

    mutating func merge(_ hello: Hello, from node: NodeID) {
        store.announced(hello.attributes, remote: hello.remoteAttributes, by: node)
        notes.merge(hello.notes)
    }

    mutating func membershipEstablished() { store.established() }

    mutating func membershipSettled(in cluster: ClusterView) {
        notes.removeObsolete(members: cluster.members.map { cluster.named($0.node) })
    }

    /// Frees the values of remote nodes whose attributes a CIB change has erased.
    mutating func nodeStatesChanged(_ ids: [String], in document: CIBDocument) {
        guard !ids.isEmpty else { return }
        store.removeValues { owner in
            guard case .remote(let name, _) = owner, ids.contains(name) else { return false }
            return owner.isObsolete(in: document)
        }
    }

    // MARK: - Updates

    /// Returns whether a change concerns a private or dampened attribute, and must therefore go through
    /// `AttributeStore`. Any other change is written to the CIB at once.
    func isStored(_ change: NodeAttributeChange, in document: CIBDocument) -> Bool {
        guard change.lifetime == .reboot, !change.isUtilization else { return false }
        if store.contains(change.name) { return true }
        let isSpecial = change.isPrivate || change.part == .delay || change.delay.map { $0 > .zero } ?? false
        // An attribute that is already in the CIB stays as it is, unless the change sets its dampening delay.
        return isSpecial && !(change.part == .value && Self.isInCIB(change.name, document))
    }

    private static func isInCIB(_ name: String, _ document: CIBDocument) -> Bool {
        document.recordedNodes.contains { $0.listedAttributes.contains(named: name) }
    }

    mutating func add(_ note: AttributeNotes.Note) { notes.remember(note) }

    mutating func deferUpdate(_ order: AttributeUpdate, from sender: GroupMember) { deferred.append((order, sender)) }

    mutating func removeDeferredUpdates() -> [(order: AttributeUpdate, sender: GroupMember)] {
        defer { deferred = [] }
        return deferred
    }

    mutating func update(_ order: AttributeUpdate, in cluster: ClusterView) -> [ComponentEffect] {
        let (name, document) = (order.change.name, cluster.document)
        guard let node = order.owner(in: document) else { return [] }
        let recorded = (document.transientAttribute(name, of: node), Self.isInCIB(name, document))
        if order.change.isRemoval, order.change.part != .refresh {
            store.forgetDeleted { $0 == name || Self.isInCIB($0, document) }
        }
        switch store.apply(order.change, node: node, recorded: recorded) {
        case .never: return []
        case .now: return [.emit(.cancel(.attribute(name)))] + write(in: cluster)
        case .after(let delay): return [.emit(.arm(.attribute(name), after: delay))]
        }
    }

    mutating func dampeningElapsed(_ name: String, in cluster: ClusterView) -> [ComponentEffect] {
        store.elapsed(name)
        return write(in: cluster)
    }

    /// Returns the effects that write dampened attributes to the CIB once their delay has elapsed. The result is empty
    /// unless this node is the DC.
    ///
    /// - Parameter renewed: The nodes whose transient attributes are about to be erased from the CIB, for example
    ///   because they have just joined. Their values are written even if the CIB already has them.
    func write(renewed: [NodeID] = [], in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettledDC, cluster.isControllerActive || !renewed.isEmpty else { return [] }
        let edits = NodeAttributeEdits(document: cluster.document)
        var operations: [CIBOperation] = []
        let remotes = cluster.document.remoteNodes.compactMap {
            AttributeOwner(remote: $0.stateID, in: cluster.document)
        }
        for node in cluster.members.map({ AttributeOwner.member($0.node) }) + remotes {
            let isRenewed = renewed.contains { node == .member($0) }
            for (name, value, set) in store.recordedValues(of: node) {
                let current = isRenewed ? nil : cluster.document.transientAttribute(name, of: node)
                if current != value.text { operations += edits.transient(name, value.text, of: node, inSet: set) }
            }
        }
        for node in renewed {
            // Attributes may have been set for a node before it first joined.
            for note in notes.of(cluster.name(of: node)) where note.value != nil {
                operations += edits.transient(note.name, note.value, of: node, inSet: nil)
            }
        }
        guard !operations.isEmpty else { return [] }
        return [.change(operations, for: .controller), .abortTransition("node attributes have changed")]
    }

    // MARK: - Queries

    /// Returns all transient attributes as `node_state` elements, including the private, dampened and deleted ones and
    /// those of unknown nodes.
    func elements(in document: CIBDocument) -> [XMLElement] {
        let known = document.recordedNodes
        let unknown = Set(notes.all.map(\.node)).subtracting(known.compactMap(\.id)).sorted()
        return known.map { listing(of: $0).element }
            + unknown.map { name in
                var listing = RecordedNode(id: nil, name: name)
                for note in notes.of(name) { listing.list(note.name, note.value, ofNode: name) }
                return listing.element
            }
    }

    private func listing(of state: RecordedNode) -> RecordedNode {
        var listing = state.attributeListing
        let present = Set(listing.listedAttributes.map(\.name))
        for note in notes.of(state.id ?? "") where note.value == nil && !present.contains(note.name) {
            listing.list(note.name, nil, ofNode: state.id ?? "")
        }
        guard let node = AttributeOwner(state: state) else { return listing }
        // Utilization attributes are never in the store, but may have the name of an attribute that was.
        let utilization = Set(listing.listedAttributes.filter(\.isUtilization).map(\.name))
        let stored = store.values(of: node).filter { name, value in value != .removed || !utilization.contains(name) }
        let replaced = Set(stored.map { name, _ in name })
        listing.removeListedAttributes { !$0.isUtilization && replaced.contains($0.name) }
        for (name, value) in stored { listing.list(name, value.text, ofNode: node.stateID) }
        return listing
    }
}

extension AttributeUpdate {
    /// Returns the node whose attribute changes, or `nil` for a remote node that has no `node_state`.
    func owner(in document: CIBDocument) -> AttributeOwner? {
        node.map { .member($0) } ?? AttributeOwner(remote: change.node, in: document)
    }
}

extension NodeAttributeChange {
    /// Whether the change deletes a transient attribute. Queries keep listing the name of a deleted attribute, so all
    /// members must remember the name, even if the attribute never existed.
    var isRemoval: Bool { value == nil && lifetime == .reboot && !isUtilization }

    /// Returns whether the change is for a node that has never joined, and the client has allowed such nodes
    /// (`allowsUnknownNode`).
    func isForUnknownNode(in cluster: ClusterView) -> Bool {
        guard allowsUnknownNode, lifetime == .reboot, !name.isEmpty else { return false }
        return cluster.stateOwner(named: node).flatMap { cluster.document.nodeState(of: $0) } == nil
    }
}
