internal import Basics
internal import CIB
internal import CIBReading
package import CRMSyntax
internal import CorosyncConf
internal import Fencing
internal import ToolSupport
internal import XMLTree

/// The parts of the configuration that describe the cluster as it is now, and that a saved configuration therefore must
/// not change: which nodes exist, and what the daemon records.
package struct ClusterOwnedSettings {
    /// The cluster options that the DC maintains.
    package static let options: Set<String> = ["cluster-infrastructure", "dc-version", "have-watchdog"]

    /// The nodes in corosync.conf. If there are none, because the file is unreadable, no node is added or removed.
    private let configuredNodes: [(id: String, name: NodeName)]
    private let clusterName: String?

    package init(_ session: Session) {
        let settings = try? LocalCorosyncConfiguration(session).settings
        configuredNodes = settings?.nodes.map { ($0.id.description, NodeName($0.name)) } ?? []
        clusterName = settings?.totem.clusterName
    }

    /// Reverts a draft's changes to these settings.
    ///
    /// - Parameter keepsName: Whether `cluster-name` also stays as it is, provided that it matches corosync.conf.
    /// - Returns: A message for each node that the draft would have added or removed.
    @discardableResult
    package func preserve(in draft: inout ConfigurationDraft, keepsName: Bool = true) -> [String] {
        let messages = preserveNodes(in: &draft)
        var names = Self.options.union([FencingTestRecord.attribute, LastRan.attribute])
        if keepsName, let clusterName, ConfigurationDraft(draft.base).clusterOption("cluster-name") == clusterName {
            names.insert("cluster-name")
        }
        Self.preserveValues(in: &draft, named: names.contains)
        ProtectedRecords(draft.base.configuration).restore(in: &draft.configuration)
        Self.preserveHolds(in: &draft)
        return messages
    }

    /// A saved configuration cannot know whether a node has its data now.
    static func preserveHolds(in draft: inout ConfigurationDraft) {
        let (old, new) = (DataHome.all(in: draft.base.configuration), DataHome.all(in: draft.configuration))
        for home in new {
            // Without an earlier state, as in a cluster that is being rebuilt, the saved one is all that is known.
            guard let former = old.first(where: { $0.id == home.id && $0.node == home.node }),
                (former.hold == nil) != (home.hold == nil)
            else { continue }
            draft.configuration.withChild("constraints") { constraints in
                constraints.removeChildren { $0 == home.hold }
                if former.hold != nil { constraints.children.append(home.newHold) }
            }
        }
    }

    /// Reverts a draft's changes to the values with which agents record which replica is up to date, because old
    /// ones could get an outdated replica promoted. A cluster that is being rebuilt gets the values that it lacks.
    package func preserveReplicationState(in draft: inout ConfigurationDraft) {
        let isRebuilt = ConfigurationDraft(draft.base).resourceIDs.isEmpty
        var existing: Set<String?> = []
        draft.base.configuration.forEachDescendant { existing.insert($0["name"]) }
        let loaded = draft.configuration
        Self.preserveValues(in: &draft) { name in
            Self.isReplicationState(name) && (!isRebuilt || existing.contains(name))
        }
        guard draft.configuration != loaded else { return }
        draft.notes.append(
            "promotion scores and replication states (master-*, *-data-status, *_REPL_INFO) keep their current "
                + "values. To change one, use crm_attribute")
    }

    static func isReplicationState(_ name: String) -> Bool {
        name.hasPrefix("master-") || name.hasSuffix("-data-status") || name.hasSuffix("_REPL_INFO")
    }

    /// The scheduler fences a node that is in the CIB but has never joined, even if the host now has another job.
    private func preserveNodes(in draft: inout ConfigurationDraft) -> [String] {
        let old = draft.base.configuration.child("nodes")?.children.filter(\.isClusterNode) ?? []
        guard var section = draft.configuration.child("nodes") else { return [] }
        var messages: [String] = []
        func isConfigured(_ node: XMLElement) -> Bool { configuredNodes.contains { $0.name.matches(node["uname"]) } }
        // A configuration from another cluster may have other IDs for the same names. Its entry is the later one.
        for index in section.children.indices.reversed() where section.children[index].isClusterNode {
            let node = section.children[index]
            if section.children[(index + 1)...].contains(where: { $0.isClusterNode && $0.isSameNode(as: node) }) {
                section.removeChild(at: index)
            } else if let id = old.first(where: node.isSameNode)?.id
                ?? configuredNodes.first(where: { $0.name.matches(node["uname"]) })?.id
            {
                section.children[index]["id"] = id
            } else {
                section.removeChild(at: index)
                messages.append(
                    "\(node.nodeName) is not in the cluster, so its node entry is skipped. To add the node, run: "
                        + "crm cluster invite")
            }
        }
        for (index, node) in old.enumerated()
        where !section.children.contains(where: node.isSameNode) && (configuredNodes.isEmpty || isConfigured(node)) {
            section.children.insert(node.withoutCommentsBefore, at: min(index, section.children.count))
            messages.append(
                "\(node.nodeName) is in the cluster, so its node entry is kept. To remove the node, run: "
                    + "crm cluster remove \(node.nodeName)")
        }
        draft.configuration.withChild("nodes") { $0 = section }
        return messages
    }

    /// Reverts a draft's changes to the cluster options and node attributes with the selected names.
    package static func preserveValues(in draft: inout ConfigurationDraft, named isSelected: (String) -> Bool) {
        let old = draft.base.configuration
        draft.configuration.withChild("crm_config") { $0.copyValues(from: old.child("crm_config"), named: isSelected) }
        draft.configuration.withChild("nodes") { nodes in
            for index in nodes.children.indices {
                let former = old.child("nodes")?.children.first(where: nodes.children[index].isSameNode)
                nodes.children[index].copyValues(from: former, named: isSelected)
            }
        }
    }
}

extension XMLElement {
    var isClusterNode: Bool { name == "node" && self["type"] != "remote" }
    var nodeName: String { self["uname"] ?? id ?? "" }

    func isSameNode(as other: XMLElement) -> Bool { NodeName(nodeName).matches(other.nodeName) }

    /// Makes the selected nvpairs in this element's attribute sets the same as in `source`.
    fileprivate mutating func copyValues(from source: XMLElement?, named isSelected: (String) -> Bool) {
        func isMeant(_ pair: XMLElement) -> Bool { pair.name == "nvpair" && isSelected(pair["name"] ?? "") }
        let sets = source?.children ?? []
        for index in children.indices.reversed() where children[index].children.contains(where: isMeant) {
            let former = sets.first { $0.id == children[index].id }
            children[index].removeChildren { pair in
                isMeant(pair) && former?.children.contains { $0["name"] == pair["name"] } != true
            }
            if former == nil, children[index].children.isEmpty { removeChild(at: index) }
        }
        for set in sets {
            for (position, pair) in set.children.enumerated() where isMeant(pair) {
                withChild(set.name, id: set.id) { set in
                    if let index = set.children.firstIndex(where: { $0["name"] == pair["name"] }) {
                        set.children[index].attributes = pair.attributes
                    } else {
                        set.children.insert(pair.withoutCommentsBefore, at: min(position, set.children.count))
                    }
                }
            }
        }
    }
}
