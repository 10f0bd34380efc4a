import Agents
import Basics
import CIB
import CIBReading
import Executor

/// What a member writes to the CIB when it joins, for itself or for a remote node that it is connected to.
///
/// The operation history comes from the executor's inventory alone. Of the transient attributes, it restores those that
/// the other side has not changed in the meantime.
struct JoinReport {

    private struct Name: Hashable {
        var text: String
        var isUtilization = false
    }

    private let node: NodeStateID
    private let cluster: ClusterView
    /// The node's state in the winning CIB, in this node's previous CIB, and before the two diverged.
    private let present: RecordedNode?
    private let own: RecordedNode?
    private let common: RecordedNode?

    init(of node: some NodeStateOwner, _ memory: JoinMemory, in cluster: ClusterView) {
        self.node = NodeStateID(node.stateID)
        self.cluster = cluster
        present = cluster.document.nodeState(of: node)
        (own, common) = (memory.own[node.stateID], memory.common[node.stateID])
    }

    private var isRemote: Bool { node != NodeStateID(cluster.settings.node) }

    // MARK: - Operation history

    /// The resources whose failures the other side has cleaned up while this node was away, sorted.
    var cleanedResources: [String] {
        // A CIB that has never had this node's history has not cleaned it up.
        guard present?.hasHistory == true else { return [] }
        let (remaining, latest) = (Self.failures(in: present), Self.failures(in: own))
        return Self.failures(in: common).filter { remaining[$0.key] == nil && latest[$0.key] == $0.value }.keys.sorted()
    }

    /// The resources that still have a fail count on this node, by the name in its attribute.
    var resourcesWithFailCounts: Set<String> {
        Set(own?.attributes.compactMap { FailureAttribute.parse($0.name).map { String($0.resource) } } ?? [])
    }

    private static func failures(in state: RecordedNode?) -> [String: RecordedOperation] {
        histories(in: state).compactMapValues(\.lastFailure).filter(\.value.isFailure)
    }

    private static func histories(in state: RecordedNode?) -> [String: RecordedResource] {
        Dictionary(state?.resources.map { ($0.id ?? "", $0) } ?? []) { first, _ in first }
    }

    /// Returns the histories of the resources in an inventory.
    func history(from inventory: Inventory) -> [RecordedResource] {
        let recorded = Self.histories(in: own ?? present)
        // After a crash, no history tells which failures have expired. The fail counts have told that.
        return inventory.history(hasAllFailures: !isRemote && own?.hasHistory != true) { recorded[$0] }
    }

    /// Returns the CIB operations that replace the node's history with an inventory, and restore its attributes.
    func operations(from inventory: Inventory) -> [CIBOperation] {
        NodeStates.replaceHistory(of: node, with: history(from: inventory), reserved: cluster.lockedResources(of: node))
            + attributeChanges
    }

    // MARK: - Transient attributes

    private var attributeChanges: [CIBOperation] {
        let (mine, theirs, base) = (Self.attributes(in: own), Self.attributes(in: present), Self.attributes(in: common))
        let (edits, cleaned) = (NodeAttributeEdits(document: cluster.document), Set(cleanedResources))
        func isUntouched(_ name: Name) -> Bool {
            if let failure = FailureAttribute.parse(name.text), cleaned.contains(String(failure.resource)) {
                return false
            }
            // The DC erases the attributes of a lost member.
            guard theirs[name] == nil, !isRemote else { return theirs[name]?.value == base[name]?.value }
            return theirs[Name(text: ProvidedAttributes.deletionPrefix + name.text)] == nil
        }
        // A node that is shutting down sets `shutdown` again.
        let restored = Set(mine.keys).union(own == nil ? [] : Array(base.keys)).filter { name in
            mine[name]?.value != theirs[name]?.value && isUntouched(name)
                && (isRemote || name.text != "shutdown") && !name.text.hasPrefix(ProvidedAttributes.deletionPrefix)
        }
        let notes = theirs.keys.filter { $0.text.hasPrefix(ProvidedAttributes.deletionPrefix) }
        return restored.sorted { $0.text + "\($0.isUtilization)" < $1.text + "\($1.isUtilization)" }.flatMap { name in
            edits.transient(
                name.text, mine[name]?.value, of: node, inSet: mine[name]?.set, isUtilization: name.isUtilization)
        } + notes.map(\.text).sorted().map { NodeStates.removeAttribute($0, of: node) }
    }

    private static func attributes(in state: RecordedNode?) -> [Name: (value: String, set: String?)] {
        var attributes: [Name: (value: String, set: String?)] = [:]
        for each in state?.attributes ?? RecordedAttributes() {
            guard let value = each.value else { continue }
            attributes[Name(text: each.name, isUtilization: each.isUtilization)] = (value, each.set)
        }
        return attributes
    }

    // MARK: - Remote nodes

    /// Whether the other side has fenced this remote node, reset it, or connected to it, so that this node's connection
    /// is obsolete.
    var isSuperseded: Bool {
        guard let present else { return false }
        // A flag that was set before the two sides separated says nothing about the other side.
        let isFenced = present.isFencedRemote && common?.isFencedRemote != true
        let host = present.connectionHost
        let hasNewHost = host != cluster.settings.node && host != common?.connectionHost
        return isFenced || hasNewHost || present.attributeGeneration > own?.attributeGeneration ?? .max
            || RemoteNodeState(node.stateID, in: cluster).hasOtherHost
    }
}
