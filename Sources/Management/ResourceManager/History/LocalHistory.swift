import CIB
import ClusterTypes
import XMLTree

/// Tracks the operation history and transient attributes that this daemon has recorded for its own node.
///
/// When partitions merge, each node sends this state in its `Hello`, because the members may continue with a CIB that
/// lacks it. Otherwise a resource that was deleted from the configuration in the meantime would run forever, and
/// resources that depend on an attribute would move.
struct LocalHistory: Sendable {
    /// The resources that this daemon has run operations on. Any other history of this node is from an earlier
    /// incarnation.
    private var resources: Set<String> = []
    /// Whether a DC has recorded this incarnation as a member. Until then, the node's attributes are also from an
    /// earlier one.
    private var isMember = false
    /// The submitted edits that are not in the CIB yet, oldest first.
    private var underWay: [(number: UInt64, edits: [CIBOperation])] = []
    private var lastNumber: UInt64 = 0
    /// The state that this node has sent and that no DC has recorded yet. `late` has the edits that are not part of
    /// that state and may be missing from the members' CIB.
    private var unwritten: (told: [XMLElement], late: [CIBOperation])?

    /// Remembers an edit of the node's history, and returns the number to pass to `settled(_:)`.
    mutating func note(_ edits: [CIBOperation], of resource: String) -> UInt64 {
        resources.insert(resource)
        unwritten?.late.append(contentsOf: edits)
        lastNumber += 1
        underWay.append((lastNumber, edits))
        return lastNumber
    }

    /// Notes that an edit is in the CIB of the current members, or was rejected.
    mutating func settled(_ number: UInt64) { underWay.removeAll { $0.number == number } }

    /// Returns the `lrm_resource` and `transient_attributes` elements to send to new members.
    ///
    /// The result stays the same until a DC has recorded it, because by then the CIB may be another partition's.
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

    /// Notes that the DC has recorded the sent state, and returns the later edits that must be submitted again.
    mutating func markRecorded() -> [CIBOperation] {
        isMember = true
        defer { unwritten = nil }
        return unwritten?.late ?? []
    }
}
