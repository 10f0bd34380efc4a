import CIB
import ClusterTypes
import XMLTree

/// Tracks the operation history and transient attributes that this daemon has written to the CIB for its own node, and
/// the operation history of the remote nodes that it is connected to.
///
/// When partitions merge, the cluster may keep another partition's CIB, which lacks this data. Each node therefore
/// sends its own data to the other members (in its `Hello` message), and the DC writes it back. Otherwise a resource
/// that was deleted from the configuration in the meantime would run forever, and resources that depend on a node
/// attribute would move.
struct LocalHistory: Sendable {
    /// The resources on which this daemon has run operations since it started. If the CIB has history for other
    /// resources on this node, that history is left over from an earlier run of the daemon.
    private var resources: Set<String> = []
    /// Whether a DC has recorded this node as a member since the daemon started. Until then, any transient attributes
    /// of this node in the CIB are left over from an earlier run of the daemon.
    private var isMember = false
    /// The history changes that have been submitted but are not in the CIB yet, oldest first.
    private var pending: [(number: UInt64, change: Change)] = []
    private var lastNumber: UInt64 = 0
    /// The report that this node is waiting for the DC to write to the CIB after a membership change, if any.
    private var unwritten: Report?

    /// A change to the operation history of one node.
    struct Change: Sendable {
        var edits: [CIBOperation]
        /// The name of the remote node, or `nil` for this node.
        var remote: String?
    }

    /// Records a pending change to this node's operation history. Returns a number for the change, which must be passed
    /// to `acknowledged(_:)` once the change has been applied or rejected.
    mutating func note(_ edits: [CIBOperation], of resource: String) -> UInt64 {
        resources.insert(resource)
        return note(Change(edits: edits))
    }

    /// Like `note(_:of:)`, for the operation history of a remote node.
    mutating func note(_ edits: [CIBOperation], onRemote name: String) -> UInt64 {
        note(Change(edits: edits, remote: name))
    }

    private mutating func note(_ change: Change) -> UInt64 {
        unwritten?.add([change])
        lastNumber += 1
        pending.append((lastNumber, change))
        return lastNumber
    }

    /// Marks a pending change as finished, whether it was applied to the CIB or rejected.
    mutating func acknowledged(_ number: UInt64) { pending.removeAll { $0.number == number } }

    /// Returns this node's `lrm_resource` and `transient_attributes` elements, and a `node_state` for each remote node,
    /// to be sent to the other members when a node joins.
    ///
    /// The first call's `document` is used until the DC has written the result to the CIB. Reading the local CIB
    /// again would be wrong, because it may have been replaced by another partition's CIB in the meantime.
    ///
    /// - Parameters:
    ///   - remotes: The remote nodes that this node is connected to.
    ///   - unrecorded: Entries for the running actions that have `record-pending=false`. A node that joins has not seen
    ///     their requests, and a DC forgets the actions of a node that leaves, so the history must show them.
    mutating func tell(
        from document: CIBDocument, node: NodeID, remotes: [String] = [], unrecorded: [Change] = []
    ) -> [XMLElement] {
        let attributes = attributes(in: document, node: node, withFailures: true)
        var report = unwritten ?? Report(from: document, node: node, resources: resources, attributes: attributes)
        // Pending changes are applied before the DC records this state, which would overwrite them.
        if unwritten == nil { report.add(pending.map(\.change)) }
        report.add(unrecorded)
        unwritten = report
        return report.ownElements + remotes.compactMap(report.state(ofRemote:))
    }

    /// Returns this node's `transient_attributes` element, unless it is left over from an earlier run of the daemon.
    ///
    /// - Parameter withFailures: Whether to include fail counts, which belong with the operation history.
    func attributes(in document: CIBDocument, node: NodeID, withFailures: Bool) -> [XMLElement] {
        guard isMember, var element = document.nodeState(of: node)?.child("transient_attributes") else { return [] }
        for set in element.children.indices {
            // A node that is shutting down sets `shutdown` again.
            element.children[set].children.removeAll {
                $0["name"] == "shutdown" || !withFailures && FailureAttribute.parse($0["name"] ?? "") != nil
            }
        }
        return [element]
    }

    /// Records that the DC has written this node's operation history to the CIB after a membership change. Returns the
    /// history changes that were too recent to be included. The caller must submit them again.
    ///
    /// - Parameter remotes: The remote nodes that are still connected. Any other may have been fenced since.
    mutating func markRecorded(remotes: [String] = []) -> [CIBOperation] {
        isMember = true
        defer { unwritten = nil }
        return unwritten?.late.filter { $0.remote.map(remotes.contains) ?? true }.flatMap(\.edits) ?? []
    }
}

/// The local CIB at the time of a node's first `Hello` message, and the node's history changes since then.
private struct Report: Sendable {
    private let node: NodeID
    /// This includes the late changes. The DC may run the scheduler before they have been submitted again, and must not
    /// miss a start that has begun.
    private var document: CIBDocument
    /// These omit the late changes, because submitting them again would count a failure twice.
    private let attributes: [XMLElement]
    /// The changes that the cluster's CIB may lack, oldest first.
    private(set) var late: [LocalHistory.Change] = []

    /// Keeps the node's own history only for `resources`.
    init(from document: CIBDocument, node: NodeID, resources: Set<String>, attributes: [XMLElement]) {
        self.node = node
        self.document = document
        self.attributes = attributes
        let histories = document.histories(of: node)?.children.filter { resources.contains($0.id ?? "") } ?? []
        apply(NodeStates.member(NamedNode(id: node, name: node.description), reported: histories, origin: ""))
    }

    var ownElements: [XMLElement] { (document.histories(of: node)?.children ?? []) + attributes }

    func state(ofRemote name: String) -> XMLElement? {
        var state = document.nodeState(of: NodeStateID(name))
        // `RemoteAttributeBackup` restores the attributes.
        state?.children.removeAll { $0.name != "lrm" }
        return state
    }

    mutating func add(_ changes: [LocalHistory.Change]) {
        late += changes
        apply(changes.flatMap(\.edits))
    }

    private mutating func apply(_ edits: [CIBOperation]) {
        let origin = CIBOrigin(node: "", client: "", user: "", seconds: 0)
        // An edit that fails here is still submitted to the cluster, whose rejection is logged.
        for edit in edits { _ = try? document.apply(CIBChange([edit], origin: origin)) }
    }
}
