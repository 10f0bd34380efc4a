/// The requests of the event service. Libraries/evt/evt.h is the C counterpart.
///
/// A handle is 8 bytes, chosen by the client. Replies are empty unless a case says otherwise.
///
/// - Source: SA Forum, "Event Service", SAI-AIS-EVT-B.03.01.
package enum EventOperation: UInt16, Sendable, CaseIterable {
    /// Opens a channel. The body is a new handle, ``ChannelOpenFlags`` (1 byte) and the channel's name.
    case open = 1
    /// Closes a handle and ends its subscriptions. The body is the handle.
    case close
    /// Frees a channel's name. The channel is deleted when its last handle is closed. The body is the name.
    case unlink
    /// Publishes an event. The body is a handle and an `EventContent`. The reply is the event's ID (8 bytes).
    case publish
    /// Adds a subscription, and delivers the retained events that match it. The body is a handle and a `Subscription`.
    case subscribe
    /// Removes a subscription. The body is a handle and the subscription's ID (4 bytes).
    case unsubscribe
    /// Deletes a retained event. The body is a handle and the event's ID (8 bytes).
    case clearRetention
}

/// The callbacks of the event service.
package enum EventCallback: UInt16, Sendable {
    /// Delivers an event, and is droppable. The body is the handle, the list of its subscriptions that match (4 bytes
    /// each, oldest first), and an `Event`. The library needs the whole list to decide whether an event that is still
    /// waiting outlives an `unsubscribe`.
    case deliver = 1
}

/// The flags of `SaEvtChannelOpenFlagsT`.
struct ChannelOpenFlags: OptionSet {
    let rawValue: UInt8

    static let publisher = ChannelOpenFlags(rawValue: 1)
    static let subscriber = ChannelOpenFlags(rawValue: 2)
    static let create = ChannelOpenFlags(rawValue: 4)
    static let all: ChannelOpenFlags = [.publisher, .subscriber, .create]
}

/// The limits of the event service. Sizes are in bytes. Libraries/evt/evt.h repeats those that `saEvtLimitGet` reports.
enum EventLimits {
    static let channels = 1024
    static let dataSize = 64 << 10
    /// The most patterns in an event, and the most filters in a subscription.
    static let patterns = 32
    static let patternSize = 256

    static let handlesPerSession = 1024
    static let handles = 16384
    /// This bounds the work and the output of one `publish`.
    static let subscriptionsPerChannel = 512
    static let subscriptionMemoryPerSession = 2 << 20
    static let subscriptionMemory = 16 << 20
    /// This bounds the work and the output of one `subscribe`.
    static let retainedMemoryPerChannel = 2 << 20
    static let retainedMemory = 32 << 20

    /// The memory that is charged for each event and subscription, in addition to its contents.
    static let recordOverhead = 512
    /// The memory that is charged for each pattern and filter, in addition to its bytes.
    static let patternOverhead = 64
}
