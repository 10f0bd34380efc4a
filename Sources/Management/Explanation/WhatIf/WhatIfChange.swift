import Basics
import CIBReading
import XMLTree

/// A small CIB change that an administrator could make. `lockstep explain` simulates it to report how it would affect a
/// resource.
struct WhatIfChange: Sendable {
    enum Edit: Sendable, Hashable {
        case removeConstraint(String)
        case setInfluence(String)
        /// Sets the score of the constraint with the given ID to a finite value.
        case setScore(String, Score)
        /// Sets a meta-attribute of a primitive, overriding any configured value. The values are the resource ID, the
        /// attribute name and the new value.
        case setMeta(String, String, String)
        case setOption(String, String)
        /// Removes node attributes, whether permanent or transient. The values are the node name and the attribute
        /// names.
        case removeNodeAttributes(String, [String])
        /// Turns the named node, which is offline or unclean, into a healthy member.
        case joinNode(String)
        /// Clears the failures of the resource with the given ID on all nodes.
        case clearFailures(String)
        case grantTicket(String)
        /// Removes the `migrate_to` and `migrate_from` entries from the history of the resource with the given ID.
        case forgetMigration(String)
        case prefer(String, String, Score)
        case removeUtilization(String)
        case regainQuorum
        case addFenceDevice
    }

    var edits: [Edit]
    /// The machine-readable kind of change, used in JSON output.
    var kind: String
    var object: String
    /// The change worded as the start of a sentence, such as "without colocation constraint with-db".
    var text: String
    var command: String?
    /// How invasive the change is. Lower weights are tried first.
    var weight: Int
    /// Whether the change is to a constraint that affected the scores of a resource being explained. Among changes of
    /// equal weight, these are tried first.
    var isRecorded = false

    init(_ edit: Edit, _ kind: String, _ object: String, _ text: String, command: String? = nil, weight: Int) {
        edits = [edit]
        self.kind = kind
        self.object = object
        self.text = text
        self.command = command
        self.weight = weight
    }

    func apply(to cib: inout XMLElement) {
        for edit in edits { edit.apply(to: &cib) }
    }
}

extension WhatIfChange.Edit {
    func apply(to cib: inout XMLElement) {
        switch self {
        case .removeConstraint(let id):
            cib.withChild("configuration") { $0.withChild("constraints") { $0.children.removeAll { $0.id == id } } }
        case .setInfluence(let id):
            cib.withChild("configuration") {
                $0.withChild("constraints") { constraints in
                    guard let position = constraints.children.firstIndex(where: { $0.id == id }) else { return }
                    constraints.children[position]["influence"] = "true"
                }
            }
        case .setScore(let id, let score):
            cib.withChild("configuration") { $0.withChild("constraints") { setScore(of: id, score, in: &$0) } }
        case .setMeta(let resource, let name, let value):
            cib.withChild("configuration") {
                $0.withChild("resources") { section in
                    _ = section.editDescendant(id: resource) { addMeta(&$0, resource, name, value) }
                }
            }
        case .setOption(let name, let value): setOption(name, value, &cib)
        case .removeNodeAttributes(let node, let names): removeAttributes(of: node, names, &cib)
        case .joinNode(let node): join(node, &cib)
        case .clearFailures(let resource): clearFailures(of: resource, &cib)
        case .grantTicket(let ticket): grant(ticket, &cib)
        case .forgetMigration(let resource):
            cib.editStatus { $0.editNodes { removeEntries(of: resource, from: &$0, where: \.isMigrationStep) } }
        case .prefer(let resource, let node, let score):
            let constraint = XMLElement(
                "rsc_location",
                [
                    "id": "explain-prefers-\(node)", "rsc": resource, "node": node, "score": score.description,
                ])
            cib.withChild("configuration") { $0.withChild("constraints") { $0.children.append(constraint) } }
        case .removeUtilization(let resource):
            cib.withChild("configuration") {
                $0.withChild("resources") { section in
                    _ = section.editDescendant(id: resource) { $0.children.removeAll { $0.name == "utilization" } }
                }
            }
        case .regainQuorum: cib["have-quorum"] = "1"
        case .addFenceDevice:
            let device = XMLElement("primitive", ["id": "explain-fence", "class": "stonith", "type": "fence_ipmilan"])
            cib.withChild("configuration") { $0.withChild("resources") { $0.children.append(device) } }
        }
    }

    private func setScore(of id: String, _ score: Score, in constraints: inout XMLElement) {
        guard let position = constraints.children.firstIndex(where: { $0.id == id }) else { return }
        if constraints.children[position]["score"] != nil {
            constraints.children[position]["score"] = score.description
        } else if let rule = constraints.children[position].children.firstIndex(where: { $0["score"] != nil }) {
            constraints.children[position].children[rule]["score"] = score.description
        }
    }

    private func addMeta(_ element: inout XMLElement, _ resource: String, _ name: String, _ value: String) {
        let set = XMLElement(
            "meta_attributes", ["id": "explain-\(resource)-\(name)", "score": "INFINITY"],
            children: [
                XMLElement("nvpair", ["id": "explain-\(resource)-\(name)-value", "name": name, "value": value])
            ])
        element.children.insert(set, at: 0)
    }

    private func setOption(_ name: String, _ value: String, _ cib: inout XMLElement) {
        cib.withChild("configuration") {
            $0.withChild("crm_config") {
                $0.withChild("cluster_property_set", id: "cib-bootstrap-options") { set in
                    set.children.removeAll { $0["name"] == name }
                    set.children.append(XMLElement("nvpair", ["id": "explain-\(name)", "name": name, "value": value]))
                }
            }
        }
    }

    private func removeAttributes(of node: String, _ names: [String], _ cib: inout XMLElement) {
        func remove(_ element: inout XMLElement) {
            for set in element.children.indices where element.children[set].name == "instance_attributes" {
                element.children[set].children.removeAll { names.contains($0["name"] ?? "") }
            }
        }
        cib.withChild("configuration") {
            $0.withChild("nodes") { nodes in
                for position in nodes.children.indices where nodes.children[position]["uname"] == node {
                    remove(&nodes.children[position])
                }
            }
        }
        cib.editStatus { status in
            status.editNode(named: node) { recorded in
                recorded.attributes.removeAll { !$0.isUtilization && names.contains($0.name) }
            }
        }
    }

    private func join(_ node: String, _ cib: inout XMLElement) {
        removeAttributes(of: node, ["shutdown", "terminate", "standby"], &cib)
        let id = cib.child("configuration")?.child("nodes")?.children.first { $0["uname"] == node }?.id
        cib.editStatus { status in
            if status.node(named: node) == nil { status.add(RecordedNode(id: id ?? node, name: node)) }
            status.editNode(named: node) { recorded in
                // The history of a node that was offline is out of date.
                if !recorded.isOnline { recorded.eraseHistory() }
                recorded.isMember = true
                recorded.isOnline = true
                recorded.join = .member
                recorded.expected = .member
            }
        }
    }

    private func grant(_ ticket: String, _ cib: inout XMLElement) {
        cib.withChild("status") {
            $0.withChild("tickets") {
                $0.withChild("ticket_state", id: ticket) { state in
                    state["granted"] = "true"
                    state["standby"] = "false"
                }
            }
        }
    }

    private func clearFailures(of resource: String, _ cib: inout XMLElement) {
        cib.editStatus { status in
            status.editNodes { node in
                removeEntries(of: resource, from: &node, where: FailureHistory.isFailure)
                node.attributes.removeAll { attribute in
                    guard let recorded = FailureAttribute.parse(attribute.name)?.resource else { return false }
                    return FailureHistory.isSame(String(recorded), resource)
                }
            }
        }
    }

    private func removeEntries(
        of resource: String, from node: inout RecordedNode, where isGone: (RecordedOperation) -> Bool
    ) {
        node.editResources { history in
            if FailureHistory.isSame(history.id ?? "", resource) { history.entries.removeAll(where: isGone) }
        }
    }
}

extension XMLElement {
    /// Edits the first element with the given ID, searching this element and its descendants. Returns whether one was
    /// found.
    fileprivate mutating func editDescendant(id: String, _ edit: (inout XMLElement) -> Void) -> Bool {
        if self.id == id {
            edit(&self)
            return true
        }
        for position in children.indices where children[position].editDescendant(id: id, edit) { return true }
        return false
    }
}
