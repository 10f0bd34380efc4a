import CIB
import XMLTree

/// Preserves the transient attributes of the remote nodes that this node is connected to when partitions merge.
///
/// The cluster may keep another partition's CIB, which lacks the recent values. Members restore their own attributes
/// (`LocalHistory`), and the member that hosts a remote node's connection restores that node's.
struct RemoteAttributeBackup: Sendable {
    /// The `node_state` elements from before the membership change, without their operation history.
    private var states: [XMLElement] = []
    private var isCIBReplaced = false

    /// Saves the attributes at the start of a membership change. An earlier backup is kept if it still has to be
    /// restored.
    mutating func save(_ names: [String], from document: CIBDocument) {
        guard !isCIBReplaced else { return }
        states = names.compactMap { document.nodeState(of: NodeStateID($0)) }
        for index in states.indices { states[index].children.removeAll { $0.name != "transient_attributes" } }
    }

    mutating func cibWasReplaced() { isCIBReplaced = true }

    /// Ends the membership change, and returns the CIB operations that write the attributes back if the CIB was
    /// replaced. A node is skipped if the other partition has erased its attributes, for example by fencing it.
    ///
    /// - Parameter names: The remote nodes that are still connected.
    mutating func restore(_ names: [String], in document: CIBDocument) -> [CIBOperation] {
        defer { self = Self() }
        guard isCIBReplaced else { return [] }
        return states.compactMap { saved in
            guard let name = saved.id, names.contains(name) else { return nil }
            if let present = document.nodeState(of: NodeStateID(name)) {
                let isUnchanged =
                    present.attributeGeneration == saved.attributeGeneration
                    && present.children("transient_attributes") == saved.children
                if present.supersedes(saved) || isUnchanged { return nil }
            }
            return .modify(saved, in: .section(.status), allowsCreation: true)
        }
    }
}
