import Basics
import Executor

/// The actions that have been requested and whose results have not been reported yet.
///
/// Requests and results are delivered to all nodes in the same order, so every node has the same table, and a new DC
/// knows which actions are still running. After a membership change, each member tells the others which of them are its
/// own. Only the DC knows about its requests before they are delivered.
struct InFlightActions: Sendable {
    struct Entry: Equatable, Sendable {
        var node: NodeID
        /// The remote node on which the action runs, through the connection hosted by `node`; `nil` if it runs on
        /// `node` itself.
        var remote: String?
        /// The DC that requested the action.
        var controller: NodeID
        var transition: Int64
        var action: Int64
        var request: OperationRequest
        /// The resource, name and interval of the operation. For a cancellation, they are those of the operation being
        /// cancelled.
        var key: OperationKey
        /// Whether the request has been delivered to the members. It is `false` only on the DC, between sending the
        /// request and receiving it back.
        var isDelivered: Bool

        var place: OperationTarget { OperationTarget(member: node, remote: remote) }
        var transitionKey: String { request.transitionKey }
        var resource: String { request.resource }
        var timeout: Duration { request.longestTimeout + request.startDelay }
        var recurs: Bool { request.interval > .zero }
        /// Whether the action is a probe (a one-time monitor).
        var isProbe: Bool { key.operation == "monitor" && !recurs }
    }

    private struct Key: Hashable {
        var node: NodeID
        var transitionKey: String
    }

    private struct Graph: Hashable {
        var controller: NodeID
        var transition: Int64
    }

    private var table: [Key: (sequence: Int, entry: Entry)] = [:]
    private var lastTurn = 0
    /// The number of entries for each transition.
    private var counts: [Graph: Int] = [:]

    /// All entries, in the order in which they were requested.
    var entries: [Entry] { table.values.sorted { $0.sequence < $1.sequence }.map(\.entry) }

    /// Returns the in-flight actions that do not belong to a given transition. The transition is identified by its
    /// number and by the DC that runs it. Takes constant time if the result is empty.
    func entries(exceptOf transition: Int, from controller: NodeID) -> [Entry] {
        let graph = Graph(controller: controller, transition: Int64(transition))
        if counts[graph, default: 0] == table.count { return [] }
        return entries.filter { Self.graph(of: $0) != graph }
    }

    func contains(transition: Int, from controller: NodeID) -> Bool {
        counts[Graph(controller: controller, transition: Int64(transition))] != nil
    }

    /// Whether a node has received an action whose result is outstanding.
    func hasDelivered(on node: NodeID) -> Bool {
        table.values.contains { $0.entry.node == node && $0.entry.isDelivered }
    }

    func first(transitionKey: String) -> Entry? { entries.first { $0.transitionKey == transitionKey } }

    /// Returns the start of a resource that is running in a place, if it ends with a health check.
    func checkedStart(of resource: String, at place: OperationTarget) -> OperationRequest? {
        table.values.first {
            $0.entry.resource == resource && $0.entry.node == place.member && $0.entry.remote == place.remote
                && $0.entry.request.isCheckedStart
        }?.entry.request
    }

    mutating func add(_ order: ActionRequest, from controller: NodeID, isDelivered: Bool = true) {
        add(Entry(order, from: controller, isDelivered: isDelivered))
    }

    mutating func replaceAll(on node: NodeID, with entries: [Entry]) {
        removeAll(on: node)
        for entry in entries where entry.node == node { add(entry) }
    }

    private mutating func add(_ entry: Entry) {
        let key = Key(node: entry.node, transitionKey: entry.transitionKey)
        remove(key)
        lastTurn += 1
        table[key] = (lastTurn, entry)
        counts[Self.graph(of: entry), default: 0] += 1
    }

    /// Removes and returns the entry that a result belongs to; `nil` if no such action was in flight.
    mutating func remove(node: NodeID, transitionKey: String) -> Entry? {
        remove(Key(node: node, transitionKey: transitionKey))
    }

    /// Removes the action requests that this node sent as DC but that have not reached the members yet. Call this after
    /// a membership change, which discards such messages.
    mutating func removeUndelivered() { removeAll { !$0.isDelivered } }

    /// Removes the actions of a node that has left the cluster.
    mutating func removeAll(on node: NodeID) { removeAll { $0.node == node } }

    private mutating func removeAll(where isMeant: (Entry) -> Bool) {
        for (key, value) in table where isMeant(value.entry) { remove(key) }
    }

    @discardableResult
    private mutating func remove(_ key: Key) -> Entry? {
        guard let entry = table.removeValue(forKey: key)?.entry else { return nil }
        let graph = Self.graph(of: entry)
        let rest = counts[graph, default: 1] - 1
        counts[graph] = rest == 0 ? nil : rest
        return entry
    }

    private static func graph(of entry: Entry) -> Graph {
        Graph(controller: entry.controller, transition: entry.transition)
    }
}

extension InFlightActions.Entry {
    init(_ order: ActionRequest, from controller: NodeID, isDelivered: Bool = true) {
        self.init(
            node: order.node, remote: order.remote, controller: controller, transition: order.transition,
            action: order.action, request: order.request, key: order.cancels ?? order.request.key,
            isDelivered: isDelivered)
    }

    /// The request from which the entry was made.
    var order: ActionRequest {
        ActionRequest(
            node: node, remote: remote, transition: transition, action: action, request: request,
            cancels: key == request.key ? nil : key)
    }
}
