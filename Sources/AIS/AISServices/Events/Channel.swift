internal import Basics

/// An event channel, with its subscriptions and retained events.
struct Channel {
    /// A channel handle that has at least one subscription.
    private struct Subscriber {
        let handle: ClientKey
        /// Oldest first.
        var subscriptions: [Subscription]
    }

    let name: AISName
    /// The number of open handles.
    var handleCount = 0
    private(set) var subscriptionCount = 0
    private(set) var retained: [UInt64: Event] = [:]
    private(set) var retainedMemory = 0
    /// Sorted by handle, so that all nodes deliver an event in the same order.
    private var subscribers: [Subscriber] = []

    init(name: AISName) { self.name = name }

    /// The retained events, oldest first.
    var retainedInOrder: [Event] { retained.values.sorted { $0.id < $1.id } }

    /// Returns a handle's subscriptions, oldest first.
    func subscriptions(of handle: ClientKey) -> [Subscription] {
        subscribers.first { $0.handle == handle }?.subscriptions ?? []
    }

    mutating func subscribe(_ handle: ClientKey, _ subscription: Subscription) throws(AISError) {
        guard !subscriptions(of: handle).contains(where: { $0.id == subscription.id }) else { throw .exist }
        guard subscriptionCount < EventLimits.subscriptionsPerChannel else { throw .noResources }
        subscriptionCount += 1
        let index = subscribers.firstIndex { $0.handle >= handle } ?? subscribers.count
        if index < subscribers.count, subscribers[index].handle == handle {
            subscribers[index].subscriptions.append(subscription)
        } else {
            subscribers.insert(Subscriber(handle: handle, subscriptions: [subscription]), at: index)
        }
    }

    /// Removes and returns one subscription of a handle, or all of them if `id` is `nil`.
    mutating func unsubscribe(_ handle: ClientKey, id: UInt32?) -> [Subscription] {
        guard let index = subscribers.firstIndex(where: { $0.handle == handle }) else { return [] }
        let isSelected = { (subscription: Subscription) in id == nil || subscription.id == id }
        let removed = subscribers[index].subscriptions.filter(isSelected)
        subscribers[index].subscriptions.removeAll(where: isSelected)
        if subscribers[index].subscriptions.isEmpty { subscribers.remove(at: index) }
        subscriptionCount -= removed.count
        return removed
    }

    mutating func retain(_ event: Event) throws(AISError) {
        guard retained[event.id] == nil else { throw .exist }
        guard retainedMemory + event.content.memory <= EventLimits.retainedMemoryPerChannel else { throw .noResources }
        retained[event.id] = event
        retainedMemory += event.content.memory
    }

    /// Removes and returns a retained event.
    mutating func release(event id: UInt64) -> Event? {
        let event = retained.removeValue(forKey: id)
        retainedMemory -= event?.content.memory ?? 0
        return event
    }

    /// Sends a new event once to each handle that has a matching subscription.
    func deliver(_ event: Event, in context: inout ServiceContext) {
        for subscriber in subscribers {
            let matching = subscriber.subscriptions.filter { $0.matches(event) }.map(\.id)
            if !matching.isEmpty { Self.send(event, to: subscriber.handle, subscriptions: matching, in: &context) }
        }
    }

    /// Sends the retained events that match a new subscription.
    func deliverRetained(to handle: ClientKey, _ subscription: Subscription, in context: inout ServiceContext) {
        // The library also sorts by priority, but an application may start dispatching before all events have arrived.
        let matching = retained.values.filter(subscription.matches)
        for event in matching.sorted(by: { ($0.content.priority, $0.id) < ($1.content.priority, $1.id) }) {
            Self.send(event, to: handle, subscriptions: [subscription.id], in: &context)
        }
    }

    private static func send(
        _ event: Event, to handle: ClientKey, subscriptions: [UInt32], in context: inout ServiceContext
    ) {
        context.notify(handle.session, code: EventCallback.deliver.rawValue, isDroppable: true) { writer in
            writer.write(handle.id)
            writer.writeList(subscriptions) { $0.write($1) }
            event.write(to: &writer)
        }
    }
}
