/// Records which clients are tracking which cmap keys.
package struct MapTracking<Tracker: Sendable & Hashable>: Sendable {
    /// Flags that select which changes to a key are reported: deletions, modifications or additions. The `prefix` flag
    /// extends this to all keys that start with the given key. These are the `CMAP_TRACK_…` flags of cmap.h.
    package struct Events: OptionSet, Sendable, Hashable {
        package let rawValue: Int32
        package init(rawValue: Int32) { self.rawValue = rawValue }
        package static var delete: Events { Events(rawValue: 1) }
        package static var modify: Events { Events(rawValue: 2) }
        package static var add: Events { Events(rawValue: 4) }
        package static var prefix: Events { Events(rawValue: 8) }
        package static var all: Events { [.delete, .modify, .add, .prefix] }
    }

    private struct Subscription {
        var tracker: Tracker
        var key: String
        var events: Events
    }

    /// All subscriptions, oldest first.
    private var subscriptions: [Subscription] = []

    package init() {}

    package var isEmpty: Bool { subscriptions.isEmpty }

    /// All trackers, in order of subscription.
    package var all: [Tracker] { subscriptions.map(\.tracker) }

    /// Subscribes `tracker` to the changes in `events`.
    ///
    /// - Parameter key: an exact key, or a key prefix if `events` contains `.prefix`. An empty prefix matches all keys.
    package mutating func add(_ tracker: Tracker, key: String, events: Events) {
        subscriptions.append(Subscription(tracker: tracker, key: key, events: events))
    }

    package mutating func remove(where isGone: (Tracker) -> Bool) { subscriptions.removeAll { isGone($0.tracker) } }

    /// Returns the trackers to notify of a change, in order of subscription.
    package func trackers(of change: MapChange) -> [Tracker] {
        let event = change.event
        return subscriptions.compactMap { subscription in
            guard subscription.events.rawValue & event != 0 else { return nil }
            let isMeant =
                subscription.events.contains(.prefix)
                ? change.key.utf8.starts(with: subscription.key.utf8) : change.key == subscription.key
            return isMeant ? subscription.tracker : nil
        }
    }
}

extension MapChange {
    /// The event code that clients receive: 4 for added, 2 for modified, 1 for deleted.
    package var event: Int32 { old == nil ? 4 : new == nil ? 1 : 2 }
}
