import CIB
import ClusterTypes

/// What is remembered of node attributes beside the document and `HeldAttributes`: names of those that somebody removed, so that who
/// asks for one learns that it is known, and what was said of nodes that nobody knows yet.
///
/// The same on every member: notes come in the agreed order, and a node that joins learns those of the others from their `Hello`.
///
/// - Source: behaviour of Pacemaker 2.1.5's attribute daemon.
struct AttributeNotes: Sendable, Equatable {
    struct Note: Sendable, Equatable {
        /// The node's id in the document; of a node that is not in it, its name.
        var node: String
        var name: String
        /// `nil` when it was removed.
        var value: String?

        fileprivate var size: Int { node.utf8.count + RequestLimits.size(ofAttribute: name, value) }
    }

    private(set) var all: [Note] = []

    private static let countLimit = 1000
    /// In bytes.
    private static let sizeLimit = 1 << 20
    /// For messages.
    static let limits = "the limit of \(countLimit) attributes or \(sizeLimit) bytes"

    func hasRoom(for note: Note) -> Bool {
        let others = all.lazy.filter { $0.node != note.node || $0.name != note.name }
        return others.count < Self.countLimit && others.reduce(note.size) { $0 + $1.size } <= Self.sizeLimit
    }

    /// A note for which there is no room is dropped.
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

    /// What another member remembers; where both know something, the first to speak is right.
    mutating func learn(_ others: [Note]) { for note in others where index(of: note) == nil { take(note) } }

    func of(_ node: String) -> [Note] { all.filter { $0.node == node } }

    /// The members know each other: nothing remains of those that are gone, and who has come is known now, and has what was said.
    mutating func settle(members: [NamedNode]) {
        all.removeAll { note in
            if let id = UInt32(note.node) { return !members.contains { $0.id.rawValue == id } }
            return members.contains { $0.name == note.node }
        }
    }

    private func index(of note: Note) -> Int? { all.firstIndex { $0.node == note.node && $0.name == note.name } }
}
