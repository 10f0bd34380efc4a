import CIB
import ClusterTypes
import XMLTree

/// What this daemon has recorded of its node: operations, and the attributes that the node has until it leaves.
///
/// Where nodes meet that lived apart, each tells it (see `Hello`): the members may go on with a document that knows nothing of it. A service
/// that was removed from the configuration meanwhile would run on for ever, and what depends on an attribute would move.
struct OwnHistory: Sendable {
    /// What this daemon has operated. What a document says of others on this node was written in an earlier life.
    private var resources: Set<String> = []
    /// Whether a designated controller has taken this daemon in: until then the attributes are those of an earlier life, too.
    private var isMember = false
    /// Edits that are on their way into the document, in the order in which they were made.
    private var underWay: [(number: UInt64, edits: [CIBOperation])] = []
    private var lastNumber: UInt64 = 0
    /// What the node has said and no controller has written down yet; and the edits that this does not have, and that the document of the
    /// members may lack.
    private var unwritten: (told: [XMLElement], late: [CIBOperation])?

    /// Remembers an edit of the node's history; returns the number under which `settled(_:)` wants to hear of it.
    mutating func note(_ edits: [CIBOperation], of resource: String) -> UInt64 {
        resources.insert(resource)
        unwritten?.late.append(contentsOf: edits)
        lastNumber += 1
        underWay.append((lastNumber, edits))
        return lastNumber
    }

    /// An edit is in the document of the present members, or was refused.
    mutating func settled(_ number: UInt64) { underWay.removeAll { $0.number == number } }

    /// What the node says to others that it has not met: `lrm_resource` elements and `transient_attributes`.
    ///
    /// Until that is written down it says the same again: the document may be another side's by then.
    mutating func tell(from document: CIBDocument, node: NodeID) -> [XMLElement] {
        if let unwritten { return unwritten.told }
        let told = read(from: document, node: node)
        // What has not arrived yet comes before the designated controller writes down what is told here, and would be lost.
        unwritten = (told, underWay.flatMap(\.edits))
        return told
    }

    private func read(from document: CIBDocument, node: NodeID) -> [XMLElement] {
        let histories = document.histories(of: node)?.children.filter { resources.contains($0.id ?? "") } ?? []
        guard isMember, var attributes = document.nodeState(of: node)?.child("transient_attributes") else {
            return histories
        }
        for set in attributes.children.indices {
            // Who wanted to leave says so again.
            attributes.children[set].children.removeAll { $0["name"] == "shutdown" }
        }
        return histories + [attributes]
    }

    /// The designated controller has written down what the node said: what must be recorded again since then.
    mutating func wasWritten() -> [CIBOperation] {
        isMember = true
        defer { unwritten = nil }
        return unwritten?.late ?? []
    }
}
