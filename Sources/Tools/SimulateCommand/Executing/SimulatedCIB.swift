internal import Basics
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
    mutating func updateNode(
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
    mutating func editHistories(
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
