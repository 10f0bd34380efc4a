import Basics
import CIB

/// Remembers transient node attributes that have no place in the CIB or in `AttributeStore`. Each entry is called a
/// note. There are two kinds:
///
/// - Deleted attributes, because queries still list their names.
/// - Attributes that were set for a node that has never joined the cluster.
///
/// Every member has the same entries. Changes are delivered to all members in the same order, and a joining node
/// receives the existing entries in the other members' `Hello` messages.
///
/// - Source: behavior of Pacemaker 2.1.5's attribute daemon.
struct AttributeNotes: Sendable, Equatable {
    struct Note: Sendable, Equatable {
        /// The node's ID in the CIB, or its name if it is not in the CIB.
        var node: String
        var name: String
        /// The attribute's value, or `nil` if the attribute was deleted.
        var value: String?

        fileprivate var size: Int { node.utf8.count + RequestLimits.size(ofAttribute: name, value) }
    }

    private(set) var all: [Note] = []

    private static let countLimit = 1000
    /// The maximum total size, in bytes, of the remembered attributes (deleted ones, and those of nodes that have never
    /// joined).
    private static let sizeLimit = 1 << 20
    /// A phrase for error messages that states the maximum number and total size of the remembered attributes.
    static let limits = "the limit of \(countLimit) attributes or \(sizeLimit) bytes"

    func hasRoom(for note: Note) -> Bool {
        let others = all.lazy.filter { $0.node != note.node || $0.name != note.name }
        return others.count < Self.countLimit && others.reduce(note.size) { $0 + $1.size } <= Self.sizeLimit
    }

    /// Remembers a deleted attribute, or an attribute of a node that has never joined. An existing entry for the same
    /// node and attribute name is replaced. Does nothing if the count or size limit would be exceeded.
    mutating func remember(_ note: Note) {
        guard hasRoom(for: note) else { return }
        let former = index(of: note)
        var note = note
        let present = former.flatMap { all[$0].value }
        note.value = note.value.map { ValueIncrement.value($0, of: "value", from: present) }
        if let former {
            all[former] = note
        } else {
            all.append(note)
        }
    }

    /// Adds the attributes that another member remembers (deleted ones, and those of nodes that have never joined). If
    /// this node already has an entry for the same node and attribute name, it keeps its own.
    mutating func merge(_ others: [Note]) { for note in others where index(of: note) == nil { remember(note) } }

    func of(_ node: String) -> [Note] { all.filter { $0.node == node } }

    /// Removes the entries that are obsolete after a membership change:
    ///
    /// - The names of deleted attributes are forgotten once their node has left the cluster.
    /// - Attributes that were set before their node first joined are forgotten once it has joined, because the DC then
    ///   writes them to the CIB.
    mutating func removeObsolete(members: [NamedNode]) {
        all.removeAll { note in
            if let id = UInt32(note.node) { return !members.contains { $0.id.rawValue == id } }
            return members.contains { $0.name == note.node }
        }
    }

    private func index(of note: Note) -> Int? { all.firstIndex { $0.node == note.node && $0.name == note.name } }
}
