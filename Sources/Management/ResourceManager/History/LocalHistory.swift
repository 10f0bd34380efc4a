import CIB
import ClusterTypes
import XMLTree

/// Tracks the operation history and transient attributes that this daemon has recorded for its own node.
///
/// When partitions merge, the cluster may continue with a CIB that lacks this state, so each node sends its own in its
/// `Hello` message. Without it, a resource that was deleted from the configuration in the meantime would run forever,
/// and resources that depend on an attribute would move.
struct LocalHistory: Sendable {
    /// The resources that this daemon has run operations on. Any other history of this node in the CIB predates the
    /// daemon's start.
    private var resources: Set<String> = []
    /// Whether a DC has recorded this node as a member since the daemon started. Until then, the node's transient
    /// attributes in the CIB predate that start.
    private var isMember = false
    /// The submitted edits that are not in the CIB yet, oldest first.
    private var underWay: [(number: UInt64, edits: [CIBOperation])] = []
    private var lastNumber: UInt64 = 0
    /// The state that this node sent in its `Hello` (`told`), and the history edits that are not part of it and may be
    /// missing from the cluster's CIB (`late`). `nil` once a DC has recorded that state, or if none was sent.
    private var unwritten: (told: [XMLElement], late: [CIBOperation])?

    /// Remembers an edit of the node's history, and returns the number to pass to `settled(_:)`.
    mutating func note(_ edits: [CIBOperation], of resource: String) -> UInt64 {
        resources.insert(resource)
        unwritten?.late.append(contentsOf: edits)
        lastNumber += 1
        underWay.append((lastNumber, edits))
        return lastNumber
    }

    /// Notes that the history edit with this number has been applied to the CIB or rejected.
    mutating func settled(_ number: UInt64) { underWay.removeAll { $0.number == number } }

    /// Returns this node's `lrm_resource` and `transient_attributes` elements, to send to new members.
    ///
    /// Repeated calls return the same elements until a DC has recorded them, because in the meantime the local CIB may
    /// have been replaced by another partition's.
    mutating func tell(from document: CIBDocument, node: NodeID) -> [XMLElement] {
        if let unwritten { return unwritten.told }
        let told = read(from: document, node: node)
        // Pending edits are applied before the DC records this state, which would overwrite them.
        unwritten = (told, underWay.flatMap(\.edits))
        return told
    }

    private func read(from document: CIBDocument, node: NodeID) -> [XMLElement] {
        let histories = document.histories(of: node)?.children.filter { resources.contains($0.id ?? "") } ?? []
        guard isMember, var attributes = document.nodeState(of: node)?.child("transient_attributes") else {
            return histories
        }
        for set in attributes.children.indices {
            // A node that is shutting down sets the attribute again.
            attributes.children[set].children.removeAll { $0["name"] == "shutdown" }
        }
        return histories + [attributes]
    }

    /// Notes that the DC has recorded the history that this node sent, and returns the later edits, which must be
    /// submitted again.
    mutating func markRecorded() -> [CIBOperation] {
        isMember = true
        defer { unwritten = nil }
        return unwritten?.late ?? []
    }
}
