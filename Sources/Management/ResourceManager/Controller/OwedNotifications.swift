import CIB
import CIBReading
import TransitionGraph
import XMLTree

/// The clone notifications that say that an instance has ended with its node, and that no transition has sent yet.
///
/// Fencing erases the node's history, so a later scheduler run knows nothing of the instance, and cannot plan them
/// again. Whether they are due depends only on what the CIB says about the node when the next transition begins. It
/// does not matter who has fenced the node, or which transition has learned of that.
struct OwedNotifications: Sendable {
    private struct Entry: Sendable {
        let action: TransitionGraph.Action
        /// The nodes that must have been fenced for the notification to be true.
        let nodes: [String]
    }

    /// The operations that end an instance or its promoted role, in the order in which they are announced.
    private static let endings = ["demote", "stop"]

    private var entries: [Entry] = []

    /// Takes over what a transition has left unsent. Call this when the transition ends or is replaced.
    mutating func collect(from run: TransitionRun) {
        var performed: Set<[String?]> = []
        var unsent: [TransitionGraph.Action] = []
        for (action, state) in zip(run.graph.actions, run.states) where action.kind == .resource {
            if state == .done, Self.endings.contains(action.operation) {
                performed.insert([action.operation, action.resource?.id, action.node])
            } else if state == .waiting || state == .ready, action.announcedOperation != nil {
                unsent.append(action)
            }
        }
        for action in unsent {
            guard let operation = action.announcedOperation, Self.endings.contains(operation) else { continue }
            let named = (action["CRM_meta_notify_\(operation)_uname"] ?? "").split(separator: " ").map(String.init)
            let nodes = named.filter { !performed.contains([operation, action.resource?.id, $0]) }
            if !nodes.isEmpty { entries.append(Entry(action: action, nodes: nodes)) }
        }
    }

    /// Puts the notifications that have become true into a new graph, before all operations on related resources.
    ///
    /// The others are forgotten. Their nodes still have a history, from which the scheduler has planned again.
    mutating func add(to graph: inout TransitionGraph, in context: Controller.Context) {
        let due = entries.filter { $0.nodes.allSatisfy(context.isFenced) && context.canReceive($0.action) }
        entries = []
        func component(of action: TransitionGraph.Action) -> Int {
            context.dependencies.component(of: action.resource?.id ?? "")
        }
        for operation in Self.endings.reversed() where !due.isEmpty {
            let later = graph.actions.filter { $0.kind == .resource }
            var number = graph.actions.map(\.id.rawValue).max() ?? 0
            var added: [Int: [TransitionGraph.ActionID]] = [:]
            for var action in due.map(\.action) where action.announcedOperation == operation {
                number += 1
                action.id = TransitionGraph.ActionID(number)
                graph.actions.append(action)
                graph.synapses.append(.init(id: graph.synapses.count, actions: [action.id], inputs: []))
                added[component(of: action), default: []].append(action.id)
            }
            graph.addInputs(Dictionary(later.map { ($0.id, added[component(of: $0)] ?? []) }) { first, _ in first })
        }
    }
}

extension TransitionGraph.Action {
    /// For a post-notification, the operation that it reports; otherwise `nil`.
    fileprivate var announcedOperation: String? {
        operation == "notify" && self["CRM_meta_notify_type"] == "post" ? self["CRM_meta_notify_operation"] : nil
    }
}

extension Controller.Context {
    private func stateID(of node: String) -> NodeStateID {
        settings.node(named: node).map { NodeStateID($0) } ?? NodeStateID(node)
    }

    private func isPresent(_ node: String) -> Bool { document.nodeState(of: stateID(of: node))?.isMember == true }

    private func hasHistory(_ node: String) -> Bool {
        !document.histories(of: stateID(of: node)).isEmpty
    }

    fileprivate func isFenced(_ node: String) -> Bool { !isPresent(node) && !hasHistory(node) }

    fileprivate func canReceive(_ action: TransitionGraph.Action) -> Bool {
        [action.node, action.routerNode].compactMap { $0 }.allSatisfy { isPresent($0) && hasHistory($0) }
    }
}
