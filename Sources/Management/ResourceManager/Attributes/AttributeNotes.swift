import CIB
import ClusterTypes

/// Remembers two kinds of transient node attributes that are in neither the CIB nor `AttributeStore`: deleted
/// attributes, which queries still list by name, and attributes that were set for nodes that have never joined.
///
/// Every member has the same notes. Changes are delivered to all members in the same order, and a joining node receives
/// the existing notes in the other members' `Hello` messages.
///
/// - Source: behaviour of Pacemaker 2.1.5's attribute daemon.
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
    /// The maximum total size of all notes, in bytes.
    private static let sizeLimit = 1 << 20
    /// The limits as they appear in error messages.
    static let limits = "the limit of \(countLimit) attributes or \(sizeLimit) bytes"

    func hasRoom(for note: Note) -> Bool {
        let others = all.lazy.filter { $0.node != note.node || $0.name != note.name }
        return others.count < Self.countLimit && others.reduce(note.size) { $0 + $1.size } <= Self.sizeLimit
    }

    /// Adds or replaces a note. The note is dropped if there is no room for it.
    mutating func take(_ note: Note) {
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

    /// Adds another member's notes, except those for which this node already has a note with the same node and name.
    mutating func learn(_ others: [Note]) { for note in others where index(of: note) == nil { take(note) } }

    func of(_ node: String) -> [Note] { all.filter { $0.node == node } }

    /// Drops the notes of nodes that have left, and those of previously unknown nodes that have now joined and received
    /// their attributes.
    mutating func settle(members: [NamedNode]) {
        all.removeAll { note in
            if let id = UInt32(note.node) { return !members.contains { $0.id.rawValue == id } }
            return members.contains { $0.name == note.node }
        }
    }

    private func index(of note: Note) -> Int? { all.firstIndex { $0.node == note.node && $0.name == note.name } }
}
