/// The actions of a graph that are ready, in queues by what they may have to wait for: when a place becomes free on one node, nobody looks
/// at what waits for the others.
struct ReadyActions: Sendable {
    /// What the actions of a queue need before they may begin.
    enum Queue: Hashable, Sendable {
        case nothing
        /// A free place among the operations on a node, by its name.
        case operation(node: String)
        /// The same, and one among its live migrations.
        case migration(node: String)
        /// A free place on a node that no other operation waits for: to watch a service is less urgent than to bring the next one back.
        case monitor(node: String)
        /// That a node has nothing left to do.
        case departure(node: String)
        /// That no other graph operates on resources of this component.
        case component(Int)
    }

    private struct Entry {
        /// The place in the order in which the actions became ready.
        var turn: Int
        /// By index into the graph's actions.
        var action: Int
    }

    /// None is empty.
    private var queues: [Queue: ArraySlice<Entry>] = [:]
    private var lastTurn = 0

    /// An action has become ready.
    mutating func append(_ action: Int, to queue: Queue) {
        lastTurn += 1
        queues[queue, default: []].append(Entry(turn: lastTurn, action: action))
    }

    /// Of the queues that are open, the one whose first action has waited longest.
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

    /// Has the first action of a queue wait for something else; it keeps its turn.
    mutating func moveFirst(of queue: Queue, to other: Queue) {
        guard let entry = takeFirst(of: queue) else { return }
        let place = queues[other]?.firstIndex { $0.turn > entry.turn }
        queues[other, default: []].insert(entry, at: place ?? queues[other]?.endIndex ?? 0)
    }

    /// The components that actions wait for.
    var components: [Int] {
        queues.keys.compactMap { if case .component(let component) = $0 { component } else { nil } }
    }
}
