/// The ready actions of a transition, queued by the condition that they wait for. When a slot becomes free on one node,
/// the actions that wait for other nodes do not have to be examined.
struct ReadyActions: Sendable {
    /// The condition that the actions of a queue wait for.
    enum Queue: Hashable, Sendable {
        case nothing
        /// A free action slot on the named node.
        case operation(node: String)
        /// A free action slot and a free live migration slot on the node.
        case migration(node: String)
        /// A free action slot that no other operation is waiting for. Monitoring a resource is less urgent than
        /// recovering the next one.
        case monitor(node: String)
        /// The node has no operations left, so it can shut down.
        case departure(node: String)
        /// No other transition has an action in flight for this component.
        case component(Int)
    }

    private struct Entry {
        /// The position in the order in which the actions became ready.
        var turn: Int
        /// An index into the graph's actions.
        var action: Int
    }

    /// Empty queues are removed.
    private var queues: [Queue: ArraySlice<Entry>] = [:]
    private var lastTurn = 0

    /// Adds an action that has become ready.
    mutating func append(_ action: Int, to queue: Queue) {
        lastTurn += 1
        queues[queue, default: []].append(Entry(turn: lastTurn, action: action))
    }

    /// Returns the open queue whose first action has waited longest.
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

    /// The components that actions are waiting for.
    var components: [Int] {
        queues.keys.compactMap { if case .component(let component) = $0 { component } else { nil } }
    }
}
