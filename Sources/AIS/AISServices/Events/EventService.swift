package import Basics
package import JSONText

/// The event service (EVT): publish and subscribe over named channels.
///
/// Events are sent to subscribers at once, as droppable callbacks. The backlog of a slow subscriber is therefore kept on
/// its own node and is not part of the replicated state.
///
/// - Source: SA Forum, "Event Service", SAI-AIS-EVT-B.03.01.
package struct EventService: ReplicatedService {
    package static let kind = ServiceKind.events

    private var table = ChannelTable()
    private var nextChannelID: UInt64 = 0
    private var nextEventID = Event.firstID

    package init() {}

    package mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws {
        guard let operation = EventOperation(rawValue: request.operation) else { throw AISError.notSupported }
        // An event must not be delivered after its retention time, even if `expire` has not been called yet.
        table.expire(at: context.now)
        var reader = request.reader
        let key = ClientKey(request.session, operation == .unlink ? 0 : try reader.read())
        switch operation {
        case .open:
            let flags = ChannelOpenFlags(rawValue: try reader.read())
            try open(reader.readLast(Self.readName), for: key, flags: flags)
        case .close:
            try reader.expectEnd()
            try table.close(key)
        case .unlink:
            try table.unlink(reader.readLast(Self.readName))
        case .publish:
            let id = try publish(reader.readLast(EventContent.init), through: key, in: &context)
            return context.reply(to: request.caller) { $0.write(id) }
        case .subscribe:
            let subscription = try reader.readLast(Subscription.init)
            try table.subscribe(key, subscription)
            table.channels[try table.channel(of: key)]?.deliverRetained(to: key, subscription, in: &context)
        case .unsubscribe:
            try table.unsubscribe(key, id: reader.readLast { try $0.read() })
        case .clearRetention:
            let id: UInt64 = try reader.readLast { try $0.read() }
            let channel = try table.channel(of: key)
            guard id >= Event.firstID else { throw AISError.invalidParameter }
            guard table.release(event: id, on: channel) else { throw AISError.notExist }
        }
        context.reply(to: request.caller)
    }

    private static func readName(from reader: inout ByteReader) throws -> AISName {
        let name = try AISName(from: &reader)
        guard !name.bytes.isEmpty else { throw AISError.invalidParameter }
        return name
    }

    private mutating func open(_ name: AISName, for key: ClientKey, flags: ChannelOpenFlags) throws(AISError) {
        guard !flags.isEmpty, ChannelOpenFlags.all.contains(flags) else { throw .badFlags }
        if let channel = table.channel(named: name) {
            return try table.open(key, ChannelTable.Handle(channel: channel, flags: flags))
        }
        guard flags.contains(.create) else { throw .notExist }
        try table.create(name, id: nextChannelID, for: key, flags: flags)
        nextChannelID &+= 1
    }

    /// Returns the ID of the new event.
    private mutating func publish(
        _ content: EventContent, through key: ClientKey, in context: inout ServiceContext
    ) throws(AISError) -> UInt64 {
        let channel = try table.channel(of: key, requiring: .publisher)
        let event = Event(id: nextEventID, publishTime: context.wallTime, content: content)
        if content.retentionTime > 0 {
            try table.retain(event, on: channel, until: context.deadline(after: content.retentionTime))
        }
        nextEventID &+= 1
        table.channels[channel]?.deliver(event, in: &context)
        return event.id
    }

    package mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext) {
        // The order does not matter: closing sends nothing, and the resulting state is the same.
        for session in sessions { table.closeAll(of: session) }
    }

    /// Does nothing, because no request ever waits and nothing is owned exclusively.
    package mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext) {}

    package var nextDeadline: Instant? { table.nextExpiry }

    package mutating func expire(in context: inout ServiceContext) { table.expire(at: context.now) }

    package func write(to writer: inout ByteWriter) {
        writer.write(nextChannelID)
        writer.write(nextEventID)
        table.write(to: &writer)
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        nextChannelID = try reader.read()
        nextEventID = try reader.read()
        do { table = try ChannelTable(from: &reader) } catch {
            throw error as? DecodingFailure ?? reader.failure("the event channels are invalid: \(error)")
        }
    }

    package func report(nodeName: (NodeID) -> String) -> JSON {
        var handles: [ChannelTable.ChannelID: [JSON]] = [:]
        for (key, handle) in table.handles {
            let subscriptions = table.channels[handle.channel]?.subscriptions(of: key) ?? []
            let description = JSON.object([
                "node": .string(nodeName(key.session.node)),
                "pid": .integer(Int64(key.session.processID)),
                "publisher": .bool(handle.flags.contains(.publisher)),
                "subscriber": .bool(handle.flags.contains(.subscriber)),
                "subscriptions": .integer(Int64(subscriptions.count)),
            ])
            handles[handle.channel, default: []].append(description)
        }
        let sorted = table.channels.sorted { ($0.value.name, $0.key) < ($1.value.name, $1.key) }
        let channels = sorted.map { id, channel in
            JSON.object([
                "name": .string(channel.name.description),
                "unlinked": .bool(table.channel(named: channel.name) != id),
                "subscriptions": .integer(Int64(channel.subscriptionCount)),
                "retained_events": .integer(Int64(channel.retained.count)),
                "handles": .array(handles[id] ?? []),
            ])
        }
        return .object([
            "channels": .array(channels),
            "retained_bytes": .integer(Int64(table.retainedMemory)),
            "subscription_bytes": .integer(Int64(table.subscriptionMemory)),
        ])
    }
}

extension ByteReader {
    /// Reads the last argument of a request, and checks that nothing follows it.
    fileprivate mutating func readLast<Value>(_ read: (inout ByteReader) throws -> Value) throws -> Value {
        let value = try read(&self)
        try expectEnd()
        return value
    }
}
