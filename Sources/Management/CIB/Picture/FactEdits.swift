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
        cib.editStatus { status in
            status.editNodes { node in
                let name = node.name ?? ""
                node.editResources { resource in
                    guard unverified.contains(Place(resource.id ?? "", on: name)) else { return }
                    // The monitor of an unmanaged resource keeps running, and notices when it is stopped by hand.
                    let history = resource.operations.ignoring { $0.isRecurring && $0.code == .notRunning }
                    if history.mayBeVerified { resource.isUnverified = true }
                }
            }
        }
    }
}

extension ControllerFacts.Holder {
    /// Whether the CIB does not show what the node may hold. That happens when a client has deleted its state or its history,
    /// or has set its `shutdown` attribute.
    func isHidden(in cib: XMLElement) -> Bool {
        let id = node.id.description
        let state = RecordedNode.all(inCIB: cib).first { $0.id == id }
        guard let leftRunning else {
            return state?.expected != .member || state?.attributes["shutdown"] != nil
                || cib.child("configuration")?.child("nodes")?.childIndex("node", id: id) == nil
        }
        return !Set(state?.resources.filter(\.hasEntries).compactMap(\.id) ?? []).isSuperset(of: leftRunning)
    }

    func markUnclean(in cib: inout XMLElement) {
        let id = node.id.description
        cib.editStatus { status in
            var lost = RecordedNode(lost: node)
            guard let former = status.node(id: id) else { return status.add(lost) }
            if former.hasHistory { lost.setResources(Array(former.resources)) }
            status.editNode(id: id) { $0 = lost }
        }
        cib.withChild("configuration") { configuration in
            configuration.withChild("nodes") { nodes in
                guard nodes.childIndex("node", id: id) == nil else { return }
                nodes.children.append(XMLElement("node", ["id": id, "uname": node.name]))
            }
        }
    }
}
