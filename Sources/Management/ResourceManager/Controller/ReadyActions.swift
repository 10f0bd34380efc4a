internal import DequeModule

/// The actions of a transition whose inputs have completed but which have not started yet. There is a separate queue
/// for each condition that can delay an action, such as one node's concurrency limit. When an action finishes on one
/// node, the actions queued for other nodes therefore need not be examined.
struct ReadyActions: Sendable {
    /// The condition that the actions of a queue wait for.
    enum Queue: Hashable, Sendable {
        case nothing
        /// Waits until the limits allow another action on the node.
        case operation(node: String)
        /// Waits until the limits allow both another action and another live migration on the node, and on
        /// the one at its other end.
        case migration(node: String, partner: String)
        /// The queue for starting recurring monitors on a node. They wait until the concurrency limits allow another
        /// action and no other operation is queued for the node, because recovering resources is more urgent.
        case monitor(node: String)
        /// The queue for shutting down a node. The shutdown waits until the node has no operations left.
        case departure(node: String)
        /// Waits until something outside the graph is out of the way.
        case behind(Obstacle)
    }

    /// What keeps an action from starting, although the graph and the limits allow it.
    enum Obstacle: Hashable, Sendable {
        /// The graph is out of date for a set of related resources (see `ResourceDependencies`).
        case staleComponent(Int)
        /// An action of an earlier transition is running (see `EarlierActions`).
        case earlierAction(transitionKey: String)
    }

    private struct Entry {
        /// A sequence number that records the order in which the actions became ready.
        var sequence: Int
        /// An index into the graph's actions.
        var action: Int
    }

    /// The waiting actions by condition, oldest first. Empty queues are removed.
    private var queues: [Queue: Deque<Entry>] = [:]
    private var lastTurn = 0

    /// Adds an action that has become ready.
    mutating func append(_ action: Int, to queue: Queue) {
        lastTurn += 1
        queues[queue, default: []].append(Entry(sequence: lastTurn, action: action))
    }

    /// Returns the queue from which to start the next action, or `nil` if no action can start. Of the eligible queues,
    /// it picks the one whose first action has waited longest.
    ///
    /// - Parameter isOpen: Returns whether an action from a queue may start now.
    func next(where isOpen: (Queue) -> Bool) -> Queue? {
        var next: (queue: Queue, sequence: Int)?
        for (queue, entries) in queues {
            guard let sequence = entries.first?.sequence, sequence < next?.sequence ?? .max, isOpen(queue) else {
                continue
            }
            next = (queue, sequence)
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
        let place = queues[other]?.firstIndex { $0.sequence > entry.sequence }
        queues[other, default: []].insert(entry, at: place ?? queues[other]?.endIndex ?? 0)
    }

    /// The obstacles behind which actions are queued.
    var obstacles: [Obstacle] {
        queues.keys.compactMap { if case .behind(let obstacle) = $0 { obstacle } else { nil } }
    }
}
