internal import XMLTree

/// An index of the `node_state` entries and resource histories in the status section.
///
/// A transition records many results, and without the index each would search all histories of its node. The positions
/// are valid until entries are added or removed by other code.
struct HistoryIndex: Sendable {
    /// The position of the history with a given ID, unless the node has several.
    private enum Place {
        case single(Int)
        case several
    }

    /// The positions of the `node_state` entries, by node name.
    private var states: [String: [Int]] = [:]
    /// The positions of the resource histories, keyed by the position of their `node_state` entry and then by history
    /// ID.
    private var histories: [Int: [String: Place]] = [:]

    init(_ status: XMLElement?) {
        guard let status else { return }
        for (position, state) in status.children.enumerated() where state.name == "node_state" {
            if let name = state["uname"] { states[name, default: []].append(position) }
        }
    }

    /// Returns the positions of a node's `node_state` entries.
    func states(of node: String) -> [Int] { states[node] ?? [] }

    /// Returns the position of a resource's history in a node's list, trying `name.resource` and then `name.preferred`.
    ///
    /// As in Pacemaker, a duplicated history is not reused; a new one is started instead.
    mutating func history(of name: ResourceHistoryName, state: Int, in list: XMLElement) -> Int? {
        if histories[state] == nil {
            histories[state] = [:]
            for (position, history) in list.children.enumerated() where history.name == "lrm_resource" {
                if let id = history.id { add(id, at: position, state: state) }
            }
        }
        for id in [name.resource, name.preferred] {
            if case .single(let position) = histories[state]?[id] { return position }
        }
        return nil
    }

    mutating func add(_ id: String, at position: Int, state: Int) {
        let place: Place = histories[state]?[id] == nil ? .single(position) : .several
        histories[state, default: [:]][id] = place
    }
}
