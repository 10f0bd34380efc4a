package import Basics
package import XMLTree

/// What the status section says about one node: its membership, its transient attributes and its history.
///
/// Like its parts, this is a view that reads and writes its element when it is asked. Creating one costs nothing, and
/// whatever it does not know is kept.
///
/// - Source: the status section as Pacemaker 2.1.5 writes it.
package struct RecordedNode: Sendable, Equatable {
    /// How far a node has come in joining the cluster. Files from elsewhere may have other values.
    package struct Phase: RawRepresentable, Sendable, Equatable {
        package let rawValue: String

        package init(rawValue: String) { self.rawValue = rawValue }

        package static let down = Phase(rawValue: "down")
        package static let pending = Phase(rawValue: "pending")
        package static let member = Phase(rawValue: "member")
        package static let banned = Phase(rawValue: "banned")

        package var ignoringCase: Phase { Phase(rawValue: rawValue.lowercased()) }
    }

    /// The event that has last written the node's membership.
    package enum Origin: String, Sendable {
        case joined = "member_joined"
        case lost = "node_lost"
        case left = "node_left"
        case fenced = "fencing_confirmed"
        case connected = "remote_node_up"
        case disconnected = "remote_node_down"
    }

    package internal(set) var element: XMLElement

    /// Returns `nil` for any other element of the status section.
    package init?(_ element: XMLElement) {
        guard element.isKind(.node) else { return nil }
        self.element = element
    }

    package init(id: String?, name: String? = nil) { element = XMLElement(kind: .node, ["id": id, "uname": name]) }

    package init(remote name: String) {
        element = XMLElement(kind: .node, ["remote_node": "true", "id": name, "uname": name])
    }

    /// Creates the membership of a cluster node.
    package init(_ node: NamedNode, _ origin: Origin, join: Phase, expected: Phase) {
        self.init(id: node.id.description, name: node.name)
        isMember = join != .down
        isOnline = join != .down
        self.origin = origin
        self.join = join
        self.expected = expected
    }

    /// Creates the membership of a cluster node that has left uncleanly.
    package init(lost node: NamedNode) { self.init(node, .lost, join: .down, expected: .member) }

    /// Returns the nodes of a `cib` element in document order. To look them up, use `StatusSection`.
    package static func all(inCIB root: XMLElement) -> [RecordedNode] {
        root.child("status")?.children.compactMap(RecordedNode.init) ?? []
    }

    // MARK: - Identity

    /// The node ID of a cluster node, or the name of a remote node.
    package var id: String? { element.id }

    /// The ID, if it is a number.
    package var nodeID: NodeID? { id.flatMap { UInt32($0) }.map { NodeID($0) } }

    package var name: String? {
        get { element["uname"] }
        set { element["uname"] = newValue }
    }

    /// Whether it is a remote, guest or bundle node.
    package var isRemote: Bool { element["remote_node"] == "true" }

    /// Which run of the node's daemon this describes. Pacemaker does not record it.
    package var incarnation: UInt64? {
        get { element["incarnation"].flatMap { UInt64($0) } }
        set { element["incarnation"] = newValue.map { String($0) } }
    }

    // MARK: - Membership

    /// Whether a cluster node is in the membership, or a remote node is connected.
    package var isMember: Bool {
        get { element["in_ccm"] == "true" }
        set { element["in_ccm"] = String(newValue) }
    }

    /// Returns when the node became a member, in seconds since the epoch, or `now` if no time is recorded. The result is
    /// 0 if it is not a member, and `nil` if it has never been seen.
    package func memberSince(now: Int64) -> Int64? {
        guard let text = element["in_ccm"] else { return nil }
        if let isMember = TextValue.boolean(text) { return isMember ? now : 0 }
        return TextValue.time(text).flatMap { $0 >= 0 ? $0 : nil }
    }

    /// Whether its daemon is in the resource managers' group. Newer versions of Pacemaker record since when.
    package var isOnline: Bool {
        get { element["crmd"].map { $0.lowercased() == "online" || TextValue.time($0) ?? 0 > 0 } ?? false }
        set { element["crmd"] = newValue ? "online" : "offline" }
    }

    package var join: Phase? {
        get { element["join"].map(Phase.init) }
        set { element["join"] = newValue?.rawValue }
    }

    /// The phase that the node should be in. One that is absent has left cleanly, or been fenced, only if this is `down`.
    package var expected: Phase? {
        get { element["expected"].map(Phase.init) }
        set { element["expected"] = newValue?.rawValue }
    }

    package var origin: Origin? {
        get { writer.flatMap(Origin.init) }
        set { writer = newValue?.rawValue }
    }

    /// The `origin` as text, which other programs choose freely.
    package var writer: String? {
        get { element["crm-debug-origin"] }
        set { element["crm-debug-origin"] = newValue }
    }

    /// The node without its attributes and its history.
    package var membership: RecordedNode {
        var node = self
        node.element.children = []
        return node
    }

    // MARK: - Remote nodes

    /// Whether a remote node has been fenced since it was last connected.
    package var isFencedRemote: Bool {
        get { TextValue.leadingInteger(element["node_fenced"]) ?? 0 > 0 }
        set { element["node_fenced"] = newValue ? "1" : "0" }
    }

    /// Whether the connection to a remote node has been told that the node is in maintenance mode.
    package var isRemoteInMaintenance: Bool { TextValue.leadingInteger(element["node_in_maintenance"]) ?? 0 > 0 }

    /// The member that has connected to a remote node last, and so records its results. Pacemaker does not record it.
    package var connectionHost: NodeID? {
        get { element["connection_host"].flatMap { UInt32($0) }.map { NodeID($0) } }
        set { element["connection_host"] = newValue?.description }
    }

    /// How often the transient attributes of a remote node have been erased.
    package var attributeGeneration: UInt64 {
        get { element["attribute_generation"].flatMap { UInt64($0) } ?? 0 }
        set { element["attribute_generation"] = String(newValue) }
    }

    // MARK: - Attributes

    /// The transient attributes in effect.
    package var attributes: RecordedAttributes {
        get { RecordedAttributes(in: element) }
        set {
            guard hasAttributes || !newValue.sets.isEmpty else { return }
            let id = id
            element.withChild(StatusElement.attributes.rawValue) { holder in
                if holder.id == nil { holder["id"] = id }
                holder.children = newValue.sets
            }
        }
    }

    /// Whether it has attributes, or has had some since they were last erased.
    package var hasAttributes: Bool { element.childIndex(StatusElement.attributes.rawValue) != nil }

    /// The `attributes`, followed by those from `list(_:ofNode:)`.
    package var listedAttributes: RecordedAttributes {
        RecordedAttributes(sets: element.children(kind: .attributes).flatMap(\.children))
    }

    /// The node with only its ID, its name and its `listedAttributes`, as in the answer to a query for attributes.
    package var attributeListing: RecordedNode {
        var node = RecordedNode(id: id, name: name)
        node.element.children = element.children(kind: .attributes)
        return node
    }

    /// Adds an attribute that is not in the CIB to an `attributeListing`.
    package mutating func list(_ name: String, _ value: String?, ofNode id: String) {
        element.children.append(RecordedAttributes(RecordedAttribute(name, value, ofNode: id)).element(ofNode: id))
    }

    package mutating func removeListedAttributes(where isGone: (RecordedAttribute) -> Bool) {
        for index in element.children.indices where element.children[index].isKind(.attributes) {
            var attributes = RecordedAttributes(sets: element.children[index].children)
            attributes.removeAll(where: isGone)
            element.children[index].children = attributes.sets
        }
    }

    package mutating func eraseAttributes() { element.children.removeAll { $0.isKind(.attributes) } }

    // MARK: - History

    /// Whether it has reported its history, which may be empty, since that was last erased.
    package var hasHistory: Bool { element.childIndex(StatusElement.history.rawValue) != nil }

    /// The history of each resource, in document order.
    package var resources: RecordedResources {
        RecordedResources(elements: element.child(kind: .history)?.child(kind: .resourceList)?.children ?? [])
    }

    /// The resources that may be active here, including failed ones, based only on the history.
    package var activeResources: [ActiveResource] { resources.compactMap(ActiveResource.init) }

    /// The IDs of the `activeResources`, without fence devices and connections to remote nodes, which end with the daemon.
    package var resourcesThatMayBeActive: [String] {
        activeResources.filter { !$0.isFenceDevice && !$0.isConnection }.map(\.id)
    }

    /// Replaces the history. With no resources, the node still `hasHistory`.
    package mutating func setResources(_ resources: [RecordedResource]) {
        editResourceList { $0 = resources.map(\.element) }
    }

    package mutating func editResources(_ edit: (inout RecordedResource) -> Void) {
        guard !resources.isEmpty else { return }
        editResourceList { list in
            for index in list.indices { RecordedResource.edit(&list[index], edit) }
        }
    }

    package mutating func removeResources(where isGone: (RecordedResource) -> Bool) {
        guard !resources.isEmpty else { return }
        editResourceList { $0.removeAll { isGone(RecordedResource($0)) } }
    }

    package mutating func eraseHistory() { element.children.removeAll { $0.isKind(.history) } }

    mutating func editResourceList(_ edit: (inout [XMLElement]) -> Void) {
        let id = id
        element.withChild(StatusElement.history.rawValue) { history in
            if history.id == nil { history["id"] = id }
            history.withChild(StatusElement.resourceList.rawValue) { edit(&$0.children) }
        }
    }
}
