internal import Basics
internal import ToolSupport
internal import TransitionGraph
internal import XMLTree

/// A CIB that is edited as the cluster would edit it, so that every change increments its version.
struct SimulatedCIB: Sendable {
    private(set) var document: XMLElement
    /// Whether updating a node's status also adds the node to the configuration's `nodes` section, if it is missing
    /// there.
    var makesNodeEntries = false
    /// The index of the status section. It is built on demand, and discarded whenever the entries may have changed.
    private var places: HistoryIndex?

    /// The reason why an edit cannot be made.
    enum Failure: Error, Equatable {
        /// Neither the configuration nor the status section has a node of this name.
        case unknownNode(String)
        /// The status section has several entries for a node of this name.
        case ambiguousNode(String)
    }

    init(_ document: XMLElement) { self.document = document }

    // MARK: - Edits

    /// Modifies the status section, and increments `num_updates` if anything changed.
    mutating func updateStatus(_ body: (inout XMLElement) -> Void) {
        places = nil
        let before = document.child("status")
        document.withChild("status", body)
        if document.child("status") != before { count("num_updates") }
    }

    /// Modifies the configuration section, and increments `epoch` if anything changed.
    mutating func updateConfiguration(_ body: (inout XMLElement) -> Void) {
        let before = document.child("configuration")
        document.withChild("configuration", body)
        if document.child("configuration") != before { beginEpoch() }
    }

    mutating func setQuorum(_ value: String) {
        guard document["have-quorum"] != value else { return }
        document["have-quorum"] = value
        count("num_updates")
    }

    private mutating func count(_ attribute: String) {
        let number = document[attribute].flatMap { Int64($0) } ?? 0
        guard number < .max else { return }
        document[attribute] = String(number + 1)
    }

    private mutating func beginEpoch() {
        count("epoch")
        document["num_updates"] = "0"
    }

    // MARK: - Nodes

    /// Modifies a node's `node_state`, creating it if necessary.
    ///
    /// - Parameter id: the ID for a new entry; defaults to the node's ID in the configuration.
    private mutating func updateNode(
        _ name: String, id: String? = nil, _ body: (inout XMLElement) -> Void
    ) throws(Failure) {
        try ensureNode(name, id: id)
        updateStatus { status in
            guard let index = status.children.firstIndex(where: { Self.isState($0, of: name) }) else { return }
            body(&status.children[index])
        }
    }

    /// Creates a node's `node_state` if it does not exist.
    mutating func ensureNode(_ name: String, id: String? = nil) throws(Failure) {
        if makesNodeEntries { addNodeEntry(name) }
        switch indexed().states(of: name).count {
        case 1: return
        case 0: break
        default: throw .ambiguousNode(name)
        }
        guard let id = id ?? configuredID(of: name) else { throw .unknownNode(name) }
        updateStatus { status in
            if let index = status.childIndex("node_state", id: id) {
                status.children[index]["uname"] = name  // The entry exists but has no name yet.
            } else {
                status.children.append(XMLElement("node_state", ["id": id, "uname": name]))
            }
        }
    }

    /// Lets `body` modify the operation histories in a node's `node_state`, and counts that as one CIB update. Does
    /// nothing if the node has no `node_state`. Histories must be added only through this method.
    ///
    /// Unlike `updateStatus`, it does not check whether anything changed. Recording a result always changes the CIB,
    /// and a transition can record 100,000 results.
    private mutating func editHistories(
        of node: String, _ body: (inout HistoryIndex, _ position: Int, inout XMLElement) -> Void
    ) {
        var places = indexed()
        guard let position = places.states(of: node).first else { return }
        self.places = nil  // Keep a single reference, so that it is mutated in place.
        document.withChild("status") { body(&places, position, &$0.children[position]) }
        self.places = places
        count("num_updates")
    }

    private mutating func indexed() -> HistoryIndex {
        if let places { return places }
        let found = HistoryIndex(document.child("status"))
        places = found
        return found
    }

    /// Returns a node's `node_state` entries.
    func nodeStates(_ name: String) -> [XMLElement] {
        document.child("status")?.children.filter { Self.isState($0, of: name) } ?? []
    }

    private static func isState(_ element: XMLElement, of name: String) -> Bool {
        element.name == "node_state" && NodeName(name).matches(element["uname"])
    }

    private mutating func addNodeEntry(_ name: String) {
        let nodes = document.child("configuration")?.child("nodes")?.children ?? []
        guard !nodes.contains(where: { $0.name == "node" && NodeName(name).matches($0["uname"]) }) else { return }
        updateConfiguration { configuration in
            configuration.withChild("nodes") { $0.children.append(XMLElement("node", ["id": name, "uname": name])) }
        }
    }

    /// Returns the ID of the named node. Cluster nodes have a separate ID; remote and guest nodes use their name.
    private func configuredID(of name: String) -> String? {
        let configuration = document.child("configuration")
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

    /// Returns the node attributes to set, in order. The result is empty if the status is not a failure.
    func attributes(_ node: XMLElement?) -> [(name: String, value: String)] {
        if status == 0 || (status == 7 && interval == 0) { return [] }
        let name = FailureAttribute.count.name(resource: resource, operation: task, milliseconds: interval)
        let timeName = FailureAttribute.lastFailure.name(resource: resource, operation: task, milliseconds: interval)
        let count = isFatal ? "INFINITY" : String(Int64(Self.recorded(name, in: node)) + 1)
        return [(name, count), (timeName, String(time))]
    }

    /// Returns the current fail count, or 0 if it is not a number or is recorded more than once.
    private static func recorded(_ name: String, in node: XMLElement?) -> Int32 {
        func values(_ element: XMLElement) -> [String] {
            element.children.flatMap { child in
                child.name == "nvpair" && child["name"] == name ? [child["value"] ?? ""] : values(child)
            }
        }
        let found = node?.children("transient_attributes").flatMap(values) ?? []
        return found.count == 1 ? Int32(found[0]) ?? 0 : 0
    }
}

extension SimulatedCIB {
    enum Membership { case up, failed, down }

    /// Records that a node is online, has failed, or is offline.
    mutating func setMembership(
        of node: String, _ membership: Membership, id: String? = nil, origin: String = "crm_simulate"
    ) throws(Failure) {
        try updateNode(node, id: id) { state in
            let isUp = membership != .down
            state["in_ccm"] = membership == .up ? "true" : "false"
            state["crmd"] = isUp ? "online" : "offline"
            state["join"] = isUp ? "member" : "down"
            state["expected"] = isUp ? "member" : "down"
            state["crm-debug-origin"] = origin
        }
    }

    /// Clears a node's resource history and transient attributes.
    mutating func clearNode(_ node: String) {
        for section in ["lrm", "transient_attributes"] {
            updateStatus { status in
                for index in status.children.indices
                where status.children[index].name == "node_state" && status.children[index]["uname"] == node {
                    status.children[index].children.removeAll { $0.name == section }
                }
            }
        }
    }

    /// Adds a result to a resource's history and, for a failure, updates the fail count. Both count as one CIB update.
    mutating func add(
        _ record: HistoryRecord, to name: ResourceHistoryName, on node: String, counting counter: FailureCounter?
    ) throws(Failure) {
        try ensureNode(node)
        editHistories(of: node) { (places, position, state) in
            if let counter { Self.count(counter, in: &state) }
            let id = state.id
            state.withChild("lrm") { lrm in
                if lrm.id == nil { lrm["id"] = id }
                lrm.withChild("lrm_resources") { list in
                    if let known = places.history(of: name, state: position, in: list) {
                        record.record(in: &list.children[known])
                        return
                    }
                    var history = XMLElement(
                        "lrm_resource",
                        [
                            "id": name.preferred, "class": name.standard, "provider": name.provider,
                            "type": name.type,
                        ])
                    record.record(in: &history)
                    places.add(name.preferred, at: list.children.count, state: position)
                    list.children.append(history)
                }
            }
        }
    }

    /// Reports the fail count attributes that are being injected.
    mutating func announce(
        _ counter: FailureCounter, on node: String, to output: inout ToolOutput
    ) throws(Failure) {
        try ensureNode(node)
        let state = nodeStates(node).first
        let id = state?.id ?? node
        for (name, value) in counter.attributes(state) where !output.isQuiet {
            output.item(
                "Injecting attribute \(name)=\(value) into /node_state '\(id)'",
                XMLElement(
                    "inject_attr", ["name": name, "value": value, "node_path": "/node_state", "cib_node": id]))
        }
    }

    private static func count(_ counter: FailureCounter, in state: inout XMLElement) {
        let attributes = counter.attributes(state)
        guard !attributes.isEmpty else { return }
        let id = state.id
        state.withChild("transient_attributes") { section in
            if section.id == nil { section["id"] = id }
            section.withChild("instance_attributes") { set in
                if set.id == nil { set["id"] = id }
                for (name, value) in attributes { apply(name, value, to: &set) }
            }
        }
    }

    /// Sets an attribute in `set`, finding its nvpair by a generated ID instead of by name. If a user or an agent has
    /// set the same attribute under another ID, that nvpair is left unchanged.
    private static func apply(_ name: String, _ value: String, to set: inout XMLElement) {
        let id = (set.id.map { "\($0)-" } ?? "") + name.map { allowedInID($0) ? String($0) : "." }.joined()
        set.withChild("nvpair", id: id) { pair in
            pair["name"] = name
            pair["value"] = value
        }
    }

    private static func allowedInID(_ character: Character) -> Bool {
        character.isASCII && (character.isLetter || character.isNumber || "-_.".contains(character))
    }
}
