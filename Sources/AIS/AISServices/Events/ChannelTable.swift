internal import Basics

/// All channels, the handles that refer to them, and the memory that they use. Every method enforces the limits, and
/// changes nothing if it throws.
struct ChannelTable {
    /// Identifies a channel. Names cannot, because an unlinked channel lives on while a new one takes its name.
    typealias ChannelID = UInt64

    struct Handle {
        let channel: ChannelID
        let flags: ChannelOpenFlags
    }

    private struct Client {
        var handles: [UInt64: Handle] = [:]
        var subscriptionMemory = 0
    }

    private struct RetainedKey: Hashable, Comparable {
        let channel: ChannelID
        let event: UInt64

        static func < (left: Self, right: Self) -> Bool { (left.event, left.channel) < (right.event, right.channel) }
    }

    private(set) var channels: [ChannelID: Channel] = [:]
    private(set) var subscriptionMemory = 0
    private(set) var retainedMemory = 0
    private var names: [AISName: ChannelID] = [:]
    private var clients: [SessionID: Client] = [:]
    private var handleCount = 0
    private var expiries = Deadlines<RetainedKey>()

    // MARK: - Channels

    func channel(named name: AISName) -> ChannelID? { names[name] }

    /// Creates a channel and opens its first handle.
    mutating func create(_ name: AISName, id: ChannelID, for key: ClientKey, flags: ChannelOpenFlags) throws(AISError) {
        try checkNewHandle(key)
        try insert(name, id: id, isLinked: true)
        try open(key, Handle(channel: id, flags: flags))
    }

    mutating func unlink(_ name: AISName) throws(AISError) {
        guard let id = names.removeValue(forKey: name) else { throw .notExist }
        deleteIfUnused(id)
    }

    private mutating func insert(_ name: AISName, id: ChannelID, isLinked: Bool) throws(AISError) {
        guard channels[id] == nil, !isLinked || names[name] == nil else { throw .exist }
        guard channels.count < EventLimits.channels else { throw .noResources }
        channels[id] = Channel(name: name)
        if isLinked { names[name] = id }
    }

    private mutating func deleteIfUnused(_ id: ChannelID) {
        guard let channel = channels[id], channel.handleCount == 0, names[channel.name] != id else { return }
        for event in channel.retained.keys { expiries[RetainedKey(channel: id, event: event)] = nil }
        retainedMemory -= channel.retainedMemory
        channels[id] = nil
    }

    // MARK: - Handles

    /// All open handles, in ascending order.
    var handles: [(key: ClientKey, handle: Handle)] {
        var all: [(key: ClientKey, handle: Handle)] = []
        for (session, client) in clients {
            for (id, handle) in client.handles { all.append((ClientKey(session, id), handle)) }
        }
        return all.sorted { $0.key < $1.key }
    }

    /// Returns the channel of a handle, provided that the handle was opened with the given flags.
    func channel(of key: ClientKey, requiring flags: ChannelOpenFlags = []) throws(AISError) -> ChannelID {
        guard let handle = clients[key.session]?.handles[key.id] else { throw .badHandle }
        guard handle.flags.contains(flags) else { throw .access }
        return handle.channel
    }

    mutating func open(_ key: ClientKey, _ handle: Handle) throws(AISError) {
        try checkNewHandle(key)
        guard channels[handle.channel] != nil else { throw .notExist }
        channels[handle.channel]?.handleCount += 1
        clients[key.session, default: Client()].handles[key.id] = handle
        handleCount += 1
    }

    mutating func close(_ key: ClientKey) throws(AISError) { close(key, on: try channel(of: key)) }

    mutating func closeAll(of session: SessionID) {
        for (id, handle) in clients[session]?.handles ?? [:] { close(ClientKey(session, id), on: handle.channel) }
    }

    private mutating func close(_ key: ClientKey, on id: ChannelID) {
        removeSubscriptions(of: key, on: id, id: nil)
        clients[key.session]?.handles[key.id] = nil
        if clients[key.session]?.handles.isEmpty == true { clients[key.session] = nil }
        handleCount -= 1
        channels[id]?.handleCount -= 1
        deleteIfUnused(id)
    }

    private func checkNewHandle(_ key: ClientKey) throws(AISError) {
        let held = clients[key.session]?.handles ?? [:]
        guard held[key.id] == nil else { throw .badHandle }
        guard held.count < EventLimits.handlesPerSession, handleCount < EventLimits.handles else { throw .noResources }
    }

    // MARK: - Subscriptions

    mutating func subscribe(_ key: ClientKey, _ subscription: Subscription) throws(AISError) {
        let id = try channel(of: key, requiring: .subscriber)
        let memory = subscription.memory
        let used = clients[key.session]?.subscriptionMemory ?? 0
        guard used + memory <= EventLimits.subscriptionMemoryPerSession,
            subscriptionMemory + memory <= EventLimits.subscriptionMemory
        else { throw .noResources }
        try channels[id]?.subscribe(key, subscription)
        clients[key.session]?.subscriptionMemory += memory
        subscriptionMemory += memory
    }

    mutating func unsubscribe(_ key: ClientKey, id: UInt32) throws(AISError) {
        guard removeSubscriptions(of: key, on: try channel(of: key), id: id) else { throw .notExist }
    }

    /// Returns whether there was anything to remove.
    @discardableResult
    private mutating func removeSubscriptions(of key: ClientKey, on channel: ChannelID, id: UInt32?) -> Bool {
        let removed = channels[channel]?.unsubscribe(key, id: id) ?? []
        let memory = removed.reduce(0) { $0 + $1.memory }
        clients[key.session]?.subscriptionMemory -= memory
        subscriptionMemory -= memory
        return !removed.isEmpty
    }

    // MARK: - Retained events

    var nextExpiry: Instant? { expiries.earliest }

    /// Keeps an event until `expiry`, or until it is cleared if that is `nil`.
    mutating func retain(_ event: Event, on channel: ChannelID, until expiry: Instant?) throws(AISError) {
        guard retainedMemory + event.content.memory <= EventLimits.retainedMemory else { throw .noResources }
        try channels[channel]?.retain(event)
        retainedMemory += event.content.memory
        expiries[RetainedKey(channel: channel, event: event.id)] = expiry
    }

    /// Deletes a retained event. Returns whether it existed.
    @discardableResult
    mutating func release(event id: UInt64, on channel: ChannelID) -> Bool {
        guard let event = channels[channel]?.release(event: id) else { return false }
        retainedMemory -= event.content.memory
        expiries[RetainedKey(channel: channel, event: id)] = nil
        return true
    }

    mutating func expire(at now: Instant) {
        while let key = expiries.takeDue(at: now) { release(event: key.event, on: key.channel) }
    }
}

// MARK: - State transfer

extension ChannelTable {
    func write(to writer: inout ByteWriter) {
        writer.writeList(channels.sorted { $0.key < $1.key }) { writer, entry in
            writer.write(entry.key)
            entry.value.name.write(to: &writer)
            writer.write(names[entry.value.name] == entry.key)
            writer.writeList(entry.value.retainedInOrder) { writer, event in
                event.write(to: &writer)
                writer.writeDeadline(expiries[RetainedKey(channel: entry.key, event: event.id)])
            }
        }
        writer.writeList(handles) { writer, entry in
            entry.key.write(to: &writer)
            writer.write(entry.handle.channel)
            writer.write(entry.handle.flags.rawValue)
            let subscriptions = channels[entry.handle.channel]?.subscriptions(of: entry.key) ?? []
            writer.writeList(subscriptions) { $1.write(to: &$0) }
        }
    }

    /// Rebuilds the table with the methods that requests use, so that the same limits and invariants hold.
    ///
    /// - Throws: `AISError` or `DecodingFailure`.
    init(from reader: inout ByteReader) throws {
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let id: ChannelID = try reader.read()
            try insert(AISName(from: &reader), id: id, isLinked: reader.readFlag())
            for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
                try retain(Event(from: &reader), on: id, until: reader.readDeadline())
            }
        }
        for _ in 0..<(try reader.readCount(eachAtLeast: 1)) {
            let key = try ClientKey(from: &reader)
            try open(key, Handle(channel: reader.read(), flags: ChannelOpenFlags(rawValue: reader.read())))
            for _ in 0..<(try reader.readCount(eachAtLeast: 1)) { try subscribe(key, Subscription(from: &reader)) }
        }
    }
}
