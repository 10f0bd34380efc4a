internal import XMLTree

/// An index of the `node_state` and `lrm_resource` (resource history) elements in the status section.
///
/// A transition records many results. Without the index, recording each one would search all `lrm_resource` elements of
/// its node. The index becomes invalid when other code adds or removes elements.
struct HistoryIndex: Sendable {
    /// The position of the `lrm_resource` element with a given ID, or `several` if a node has more than one with that
    /// ID.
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

    /// Returns the position of a resource's `lrm_resource` element in `list`. It looks for the ID `name.resource`
    /// first, and then for `name.preferred`.
    ///
    /// As in Pacemaker, an ID that occurs more than once counts as not found, so the caller starts a new history.
    ///
    /// - Parameter state: The position of the `node_state` element that contains `list`.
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
