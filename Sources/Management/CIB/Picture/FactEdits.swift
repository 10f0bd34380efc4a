internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

// How the facts that need more than an attribute are written into the scheduler's copy of the CIB.

extension ControllerFacts {
    func applyQuorum(to cib: inout XMLElement, isIgnored: () -> Bool) {
        guard let quorum else { return }
        cib["have-quorum"] = quorum == .present ? "1" : "0"
        if restraints.contains(.pacemakerRuns) {
            // The scheduler can then still stop resources and shut down nodes. The controller blocks the few starts that remain.
            WithheldQuorum.apply(to: &cib)
            cib["no-quorum-panic"] = nil
            return Self.setQuorumPolicy("freeze", in: &cib)
        }
        // A node fences itself only if it has lost quorum, not if it has just started.
        if quorum == .lost { cib["no-quorum-panic"] = "1" }
        if restraints.contains(.waitsAfterCrash), !isIgnored() {
            Self.setQuorumPolicy("freeze", in: &cib)
        } else if restraints.contains(.lostAtWitness), isIgnored() {
            Self.setQuorumPolicy("stop", in: &cib)
        }
    }

    private static func setQuorumPolicy(_ value: String, in cib: inout XMLElement) {
        let policy = XMLElement("nvpair", ["id": "lockstep-quorum-policy", "name": "no-quorum-policy", "value": value])
        cib.withChild("configuration") { configuration in
            configuration.withChild("crm_config") { options in
                for set in options.children.indices {
                    options.children[set].children.removeAll { $0["name"] == "no-quorum-policy" }
                }
                options.children.append(
                    XMLElement("cluster_property_set", ["id": "lockstep-overrides"], children: [policy]))
            }
        }
    }

    func markUnverified(in cib: inout XMLElement) {
        guard !unverified.isEmpty else { return }
        cib.withChild("status") { status in
            for index in status.children.indices where status.children[index].child("lrm") != nil {
                let node = status.children[index]["uname"] ?? ""
                status.children[index].withChild("lrm") { $0.withChild("lrm_resources") { mark(on: node, in: &$0) } }
            }
        }
    }

    private func mark(on node: String, in list: inout XMLElement) {
        for index in list.children.indices where unverified.contains(Place(list.children[index].id ?? "", on: node)) {
            // The monitor of an unmanaged resource keeps running, and notices when it is stopped by hand.
            let history = sortedHistory(of: list.children[index]).filter {
                !$0.isRecurringOperation || recordedResult($0) != .notRunning
            }
            if mayBeVerified(history) { list.children[index][UnverifiedHistory.attribute] = "true" }
        }
    }
}

extension ControllerFacts.Holder {
    /// Whether the CIB does not show what the node may hold. That happens when a client has deleted its state or its history,
    /// or has set its `shutdown` attribute.
    func isHidden(in cib: XMLElement) -> Bool {
        let id = node.id.description
        let state = cib.child("status")?.children.first { $0.name == "node_state" && $0.id == id }
        guard let leftRunning else {
            let attributes = state?.child("transient_attributes")?.children.flatMap(\.children) ?? []
            return state?["expected"] != "member" || attributes.contains { $0["name"] == "shutdown" }
                || cib.child("configuration")?.child("nodes")?.childIndex("node", id: id) == nil
        }
        let histories = state?.child("lrm")?.child("lrm_resources")?.children ?? []
        return !Set(histories.filter { !$0.children.isEmpty }.compactMap(\.id)).isSuperset(of: leftRunning)
    }

    func markUnclean(in cib: inout XMLElement) {
        let id = node.id.description
        cib.withChild("status") { status in
            let history = status.children.first { $0.name == "node_state" && $0.id == id }?.children("lrm") ?? []
            status.children.removeAll { $0.name == "node_state" && $0.id == id }
            status.children.append(
                XMLElement(
                    "node_state",
                    [
                        "id": id, "uname": node.name, "in_ccm": "false", "crmd": "offline",
                        "crm-debug-origin": "node_lost", "join": "down", "expected": "member",
                    ], children: history))
        }
        cib.withChild("configuration") { configuration in
            configuration.withChild("nodes") { nodes in
                guard nodes.childIndex("node", id: id) == nil else { return }
                nodes.children.append(XMLElement("node", ["id": id, "uname": node.name]))
            }
        }
    }
}
