import CIB
import ClusterTypes
import XMLTree

/// Tracks the operation history and transient attributes that this daemon has written to the CIB for its own node.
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
    /// The changes to this node's operation history that have been submitted but are not in the CIB yet, oldest first.
    private var pendingEdits: [(number: UInt64, edits: [CIBOperation])] = []
    private var lastNumber: UInt64 = 0
    /// The data that this node is waiting for the DC to write to the CIB after a membership change. `nil` if there is
    /// none.
    ///
    /// - `document`: the local CIB at the time of the first `Hello` message.
    /// - `late`: history changes that `document` lacks. They may be missing from the cluster's CIB, so they are
    ///   submitted again afterwards.
    private var unwritten: (document: CIBDocument, late: [CIBOperation])?

    /// Records a pending change to this node's operation history. Returns a number for the change, which must be passed
    /// to `acknowledged(_:)` once the change has been applied or rejected.
    mutating func note(_ edits: [CIBOperation], of resource: String) -> UInt64 {
        resources.insert(resource)
        unwritten?.late.append(contentsOf: edits)
        lastNumber += 1
        pendingEdits.append((lastNumber, edits))
        return lastNumber
    }

    /// Marks a pending change to this node's operation history as finished, whether it was applied to the CIB or
    /// rejected.
    mutating func acknowledged(_ number: UInt64) { pendingEdits.removeAll { $0.number == number } }

    /// Returns this node's `lrm_resource` and `transient_attributes` elements, to be sent to the other members when a
    /// node joins.
    ///
    /// The first call's `document` is used until the DC has written the result to the CIB. Reading the local CIB
    /// again would be wrong, because it may have been replaced by another partition's CIB in the meantime.
    mutating func tell(from document: CIBDocument, node: NodeID) -> [XMLElement] {
        // Pending edits are applied before the DC records this state, which would overwrite them.
        let state = unwritten ?? (document: document, late: pendingEdits.flatMap(\.edits))
        unwritten = state
        return read(from: state.document, with: state.late, node: node)
    }

    private func read(from document: CIBDocument, with late: [CIBOperation], node: NodeID) -> [XMLElement] {
        // The DC may run the scheduler before the late changes arrive, and must not miss a start that has begun.
        var current = document
        let origin = CIBOrigin(node: "", client: "", user: "", seconds: 0)
        for edit in late { _ = try? current.apply(CIBChange([edit], origin: origin)) }
        let histories = current.histories(of: node)?.children.filter { resources.contains($0.id ?? "") } ?? []
        // The attributes omit those changes, because submitting them again would count a failure twice.
        guard isMember, var attributes = document.nodeState(of: node)?.child("transient_attributes") else {
            return histories
        }
        for set in attributes.children.indices {
            // A node that is shutting down sets the attribute again.
            attributes.children[set].children.removeAll { $0["name"] == "shutdown" }
        }
        return histories + [attributes]
    }

    /// Records that the DC has written this node's operation history to the CIB after a membership change. Returns the
    /// history changes that were too recent to be included. The caller must submit them again.
    mutating func markRecorded() -> [CIBOperation] {
        isMember = true
        defer { unwritten = nil }
        return unwritten?.late ?? []
    }
}
