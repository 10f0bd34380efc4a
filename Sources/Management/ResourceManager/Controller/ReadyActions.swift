/// The ready actions of a transition, queued by the condition that they wait for. When a slot becomes free on one node,
/// the actions that wait for other nodes do not have to be examined.
struct ReadyActions: Sendable {
    /// The condition that the actions of a queue wait for.
    enum Queue: Hashable, Sendable {
        case nothing
        /// Waits until the limits allow another action on the node.
        case operation(node: String)
        /// Waits until the limits allow both another action and another live migration on the node.
        case migration(node: String)
        /// Waits until the limits allow another action on the node and no other operation is queued there. Starting a
        /// recurring monitor is less urgent than recovering the next resource.
        case monitor(node: String)
        /// Waits until the node has no operations left, so that it can shut down.
        case departure(node: String)
        /// Waits until this set of related resources (a component of `ResourceDependencies`) is no longer held back,
        /// for example by a running action of an earlier transition.
        case component(Int)
    }

    private struct Entry {
        /// A sequence number that records the order in which the actions became ready.
        var turn: Int
        /// An index into the graph's actions.
        var action: Int
    }

    /// The waiting actions by condition, oldest first. Empty queues are removed.
    private var queues: [Queue: ArraySlice<Entry>] = [:]
    private var lastTurn = 0

    /// Adds an action that has become ready.
    mutating func append(_ action: Int, to queue: Queue) {
        lastTurn += 1
        queues[queue, default: []].append(Entry(turn: lastTurn, action: action))
    }

    /// Among the queues for which `isOpen` is true, returns the one whose first action has waited longest, or `nil` if
    /// there is none.
    func next(where isOpen: (Queue) -> Bool) -> Queue? {
        var next: (queue: Queue, turn: Int)?
        for (queue, entries) in queues {
            guard let turn = entries.first?.turn, turn < next?.turn ?? .max, isOpen(queue) else { continue }
            next = (queue, turn)
        }
        return next?.queue
    }

    func first(of queue: Queue) -> Int? { queues[queue]?.first?.action }

    mutating func removeFirst(of queue: Queue) {
        _ = takeFirst(of: queue)
    }

    private mutating func takeFirst(of queue: Queue) -> Entry? {
        let entry = queues[queue]?.popFirst()
        if queues[queue]?.isEmpty == true { queues[queue] = nil }
        return entry
    }

    /// Moves the first action of a queue to another queue. The action keeps its position in the overall order.
    mutating func moveFirst(of queue: Queue, to other: Queue) {
        guard let entry = takeFirst(of: queue) else { return }
        let place = queues[other]?.firstIndex { $0.turn > entry.turn }
        queues[other, default: []].insert(entry, at: place ?? queues[other]?.endIndex ?? 0)
    }

    /// The sets of related resources (components of `ResourceDependencies`) that have queued actions waiting for them.
    var components: [Int] {
        queues.keys.compactMap { if case .component(let component) = $0 { component } else { nil } }
    }
}
