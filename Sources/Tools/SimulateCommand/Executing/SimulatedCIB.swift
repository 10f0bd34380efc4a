internal import Basics
internal import CIBReading
internal import ToolSupport
internal import TransitionGraph
internal import XMLTree

/// A CIB that is edited as the cluster would edit it, so that every change increments its version.
struct SimulatedCIB: Sendable {
    /// The CIB with an empty status section, so that `status` is the only owner of its storage and is edited in place.
    private var root: XMLElement
    private var status: StatusSection
    /// Whether updating a node's status also adds the node to the configuration's `nodes` section, if it is missing
    /// there.
    var makesNodeEntries = false

    /// The reason why an edit cannot be made.
    enum Failure: Error, Equatable {
        /// Neither the configuration nor the status section has a node of this name.
        case unknownNode(String)
        /// The status section has several entries for a node of this name.
        case ambiguousNode(String)
    }

    init(_ document: XMLElement) {
        root = document
        status = StatusSection(inCIB: document)
        root.withChild("status") { $0 = XMLElement("status") }
    }

    var document: XMLElement {
        var document = root
        document.withChild("status") { $0 = status.element }
        return document
    }

    // MARK: - Edits

    /// Modifies the status section, and increments `num_updates` if anything changed.
    mutating func updateStatus(_ body: (inout XMLElement) -> Void) {
        var edited = status.element
        body(&edited)
        guard edited != status.element else { return }
        status = StatusSection(edited)
        count("num_updates")
    }

    /// Modifies the configuration section, and increments `epoch` if anything changed.
    mutating func updateConfiguration(_ body: (inout XMLElement) -> Void) {
        let before = root.child("configuration")
        root.withChild("configuration", body)
        if root.child("configuration") != before { beginEpoch() }
    }

    mutating func setQuorum(_ value: String) {
        guard root["have-quorum"] != value else { return }
        root["have-quorum"] = value
        count("num_updates")
    }

    private mutating func count(_ attribute: String) {
        let number = root[attribute].flatMap { Int64($0) } ?? 0
        guard number < .max else { return }
        root[attribute] = String(number + 1)
    }

    private mutating func beginEpoch() {
        count("epoch")
        root["num_updates"] = "0"
    }

    // MARK: - Nodes

    /// Modifies a node's `node_state`, if it has one, and increments `num_updates` if anything changed.
    private mutating func updateNode(_ name: String, _ body: (inout RecordedNode) -> Void) {
        let before = status.node(named: name)
        status.editNode(named: name, body)
        if status.node(named: name) != before { count("num_updates") }
    }

    /// Creates a node's `node_state` if it does not exist.
    ///
    /// - Parameter id: the ID for a new entry; defaults to the node's ID in the configuration.
    mutating func ensureNode(_ name: String, id: String? = nil) throws(Failure) {
        if makesNodeEntries { addNodeEntry(name) }
        switch status.nodes(named: name).count(where: { $0.name == name }) {
        case 1: return
        case 0: break
        default: throw .ambiguousNode(name)
        }
        guard let id = id ?? configuredID(of: name) else { throw .unknownNode(name) }
        if status.node(id: id) == nil {
            status.add(RecordedNode(id: id, name: name))
        } else {
            status.editNode(id: id) { $0.name = name }  // The entry exists but has no name yet.
        }
        count("num_updates")
    }

    func recordedNode(named name: String) -> RecordedNode? { status.nodes(named: name).first }

    private mutating func addNodeEntry(_ name: String) {
        let nodes = root.child("configuration")?.child("nodes")?.children ?? []
        guard !nodes.contains(where: { $0.name == "node" && NodeName(name).matches($0["uname"]) }) else { return }
        updateConfiguration { configuration in
            configuration.withChild("nodes") { $0.children.append(XMLElement("node", ["id": name, "uname": name])) }
        }
    }

    /// Returns the ID of the named node. Cluster nodes have a separate ID; remote and guest nodes use their name.
    private func configuredID(of name: String) -> String? {
        let configuration = root.child("configuration")
        for node in configuration?.child("nodes")?.children ?? []
        where NodeName(name).matches(node["uname"]) {
            return node.id
        }
        var isRemote = false
        configuration?.child("resources")?.forEachDescendant { element in
            switch element.name {
            case "primitive":
                let isConnection =
                    element["type"] == "remote" && element["provider"] == "pacemaker" && element["class"] == "ocf"
                if isConnection, element.id == name { isRemote = true }
            case "nvpair": if element["name"] == "remote-node", element["value"] == name { isRemote = true }
            default: break
            }
        }
        return isRemote ? name : nil
    }
}

// MARK: - History

/// The IDs and the agent that identify a resource's operation history (its `lrm_resource` element) in the status
/// section.
struct ResourceHistoryName: Sendable {
    /// The `lrm_resource` ID to look for first.
    var resource: String
    /// The ID to use if a new `lrm_resource` element has to be created.
    var preferred: String
    var standard: String
    var provider: String?
    var type: String

    init(_ resource: String, _ reference: TransitionGraph.ResourceReference) {
        self.resource = resource
        preferred = reference.id
        standard = reference.standard
        provider = reference.provider
        type = reference.type
    }

    init(_ resource: String, standard: String, provider: String?, type: String) {
        self.resource = resource
        preferred = resource
        self.standard = standard
        self.provider = provider
        self.type = type
    }
}

/// An operation failure that is to be recorded in a node's `fail-count-…` and `last-failure-…` attributes.
struct FailureCounter: Sendable {
    var resource: String
    var task: String
    /// The interval of the failed operation, in milliseconds.
    var interval: UInt32
    var status: Int32
    /// The time of the failure, in seconds since the epoch.
    var time: Int64
    /// Whether this failure sets the fail count to INFINITY.
    var isFatal: Bool

    var isFailure: Bool { status != 0 && !(status == 7 && interval == 0) }

    /// Returns the node attributes to set, in order. The result is empty if the status is not a failure.
    func attributes(_ node: RecordedNode?) -> [(name: String, value: String)] {
        guard isFailure else { return [] }
        let name = FailureAttribute.count.name(resource: resource, operation: task, milliseconds: interval)
        let timeName = FailureAttribute.lastFailure.name(resource: resource, operation: task, milliseconds: interval)
        let count = isFatal ? "INFINITY" : String(Int64(Self.recorded(name, in: node)) + 1)
        return [(name, count), (timeName, String(time))]
    }

    /// Returns the current fail count, or 0 if it is not a number or is recorded more than once.
    private static func recorded(_ name: String, in node: RecordedNode?) -> Int32 {
        let found = node?.listedAttributes.filter { $0.name == name }.map { $0.value ?? "" } ?? []
        return found.count == 1 ? Int32(found[0]) ?? 0 : 0
    }
}

extension SimulatedCIB {
    enum Membership { case up, failed, down }

    /// Records that a node is online, has failed, or is offline.
    mutating func setMembership(
        of node: String, _ membership: Membership, id: String? = nil, origin: String = "crm_simulate"
    ) throws(Failure) {
        try ensureNode(node, id: id)
        updateNode(node) { state in
            let isUp = membership != .down
            state.isMember = membership == .up
            state.isOnline = isUp
            state.join = isUp ? .member : .down
            state.expected = isUp ? .member : .down
            state.writer = origin
        }
    }

    /// Clears a node's resource history and transient attributes.
    mutating func clearNode(_ node: String) {
        updateNode(node) { $0.eraseHistory() }
        updateNode(node) { $0.eraseAttributes() }
    }

    /// Adds a result to a resource's history and, for a failure, updates the fail count. Both count as one CIB update.
    mutating func add(
        _ record: HistoryRecord, to name: ResourceHistoryName, on node: String, counting counter: FailureCounter?
    ) throws(Failure) {
        try ensureNode(node)
        if let counter, counter.isFailure { status.editNode(named: node) { Self.count(counter, in: &$0) } }
        status.editHistory(
            among: [name.resource, name.preferred], onNodeNamed: node,
            orAdd: RecordedResource(
                id: name.preferred, standard: name.standard, provider: name.provider, type: name.type)
        ) { record.record(in: &$0) }
        count("num_updates")
    }

    /// Reports the fail count attributes that are being injected.
    mutating func announce(
        _ counter: FailureCounter, on node: String, to output: inout ToolOutput
    ) throws(Failure) {
        try ensureNode(node)
        let state = recordedNode(named: node)
        let id = state?.id ?? node
        for (name, value) in counter.attributes(state) where !output.isQuiet {
            output.item(
                "Injecting attribute \(name)=\(value) into /node_state '\(id)'",
                XMLElement(
                    "inject_attr", ["name": name, "value": value, "node_path": "/node_state", "cib_node": id]))
        }
    }

    private static func count(_ counter: FailureCounter, in state: inout RecordedNode) {
        let attributes = counter.attributes(state)
        guard !attributes.isEmpty else { return }
        var holder = state.attributes.element()
        holder.withChild("instance_attributes") { set in
            if set.id == nil { set["id"] = state.id }
            for (name, value) in attributes { apply(name, value, to: &set) }
        }
        state.attributes = RecordedAttributes(sets: holder.children)
    }

    /// Sets an attribute in `set`, finding its nvpair by a generated ID instead of by name. If a user or an agent has
    /// set the same attribute under another ID, that nvpair is left unchanged.
    private static func apply(_ name: String, _ value: String, to set: inout XMLElement) {
        let id = (set.id.map { "\($0)-" } ?? "") + RecordedAttribute.identifier(name)
        set.withChild("nvpair", id: id) { pair in
            pair["name"] = name
            pair["value"] = value
        }
    }
}
