/// One entry of a `text/event-stream` response.
package struct ServerSentEvent: Sendable {
    /// A comment, which browsers ignore. Sending it reveals whether the client is still connected.
    package static let keepAlive = ServerSentEvent(text: ":\n\n")

    fileprivate let text: String

    private init(text: String) { self.text = text }

    /// Creates a named event. `data` must not contain line breaks.
    package init(_ name: String, data: String) { text = "event: \(name)\ndata: \(data)\n\n" }
}

/// The body of an event stream, which is read piece by piece. Confined to the thread of its connection.
final class EventStreamBody {
    private let isAllowed: () -> Bool
    private let nextEvents: () -> [ServerSentEvent]?
    /// The bytes that have not been sent yet. Initially, they set the browser's reconnection delay to 300 ms.
    private var unsent = Array("retry: 300\n\n".utf8)[...]

    /// Creates a body that sends the events from `nextEvents`.
    ///
    /// - Parameters:
    ///   - isAllowed: returns whether the client is still authorized.
    ///   - nextEvents: may block and may return no events. It returns `nil` at the end of the stream.
    init(isAllowed: @escaping () -> Bool, nextEvents: @escaping () -> [ServerSentEvent]?) {
        self.isAllowed = isAllowed
        self.nextEvents = nextEvents
    }

    /// Blocks until there is something to send. Returns `nil` when the stream has ended or the client is no longer authorized.
    func read(upTo limit: Int) -> ArraySlice<UInt8>? {
        while unsent.isEmpty {
            guard let events = nextEvents(), isAllowed() else { return nil }
            unsent = events.flatMap(\.text.utf8)[...]
        }
        defer { unsent = unsent.dropFirst(limit) }
        return unsent.prefix(limit)
    }
}
