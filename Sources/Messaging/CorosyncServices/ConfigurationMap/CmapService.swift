package import Basics
package import CorosyncConf
internal import DequeModule
package import Messaging

/// The cmap service: the configuration map and the statistics map for libcmap clients.
///
/// The map is local to this node. It reflects the ring (`runtime.members`), quorum (`runtime.votequorum`), the services
/// and corosync.conf. Statistics are gathered on demand and cached briefly.
///
/// - Source: cmap_overview(3), cmap_keys(8); cmap.c for the response to each request.
package struct CmapService: LocalService {
    /// Which of the two maps a client's requests refer to: the configuration or the statistics.
    enum Chosen: UInt32 { case configuration = 0, statistics = 1 }

    struct Session {
        var chosen = Chosen.configuration
        var iterators: [UInt64: [ConfigurationMap.Entry]] = [:]
        var trackers: [UInt64] = []
        /// The requests that are waiting for statistics to be gathered.
        var waiting: [CmapRequest] = []
    }

    struct Tracker: Hashable {
        var client: ClientID
        var number: UInt64
        var instance: UInt64
    }

    /// The maximum number of open key iterators and change subscriptions (trackers) per connection, combined.
    static let handleLimit = 1024
    /// How long gathered statistics are cached.
    static let statisticsAge: Duration = .milliseconds(100)
    /// How often statistics are gathered while any client is tracking statistics keys.
    static let trackingInterval: Duration = .seconds(1)

    package internal(set) var map: ConfigurationMap
    var sessions: [ClientID: Session] = [:]
    var tracking = MapTracking<Tracker>()
    var statisticsTracking = MapTracking<Tracker>()
    /// The cached statistics; `nil` if they must be gathered first.
    var statistics: ConfigurationMap?
    var isGathering = false
    /// The statistics as last reported to the clients that track them. New statistics are compared with these to find
    /// the changes.
    var trackedStatistics = ConfigurationMap()
    private var lastHandle: UInt64 = 0
    /// The settings that clients have changed since the configuration was last loaded.
    var runtimeOverrides = RuntimeOverrides()
    /// The queue of requested setting changes. The first one is being applied.
    var tunings = Deque<Tuning>()
    /// The changes to `resources.…` keys that have not been passed to the watchdog service and the system monitors yet.
    var selfMonitoringChanges: [MapChange] = []

    let localNode: NodeID

    /// Creates the service with `map`, built from corosync.conf, as its initial contents.
    package init(localNode: NodeID, map: ConfigurationMap) {
        self.localNode = localNode
        self.map = map
    }

    /// Returns whether a client with this UID and GID may use the services. It may if one of these cmap keys has the u8
    /// value 1: `uidgid.uid.UID`, `uidgid.gid.GID`, `uidgid.config.uid.UID` or `uidgid.config.gid.GID`.
    package func permits(user: UInt32, group: UInt32) -> Bool {
        ["uidgid.", "uidgid.config."].contains { prefix in
            map["\(prefix)uid.\(user)"] == .uint8(1) || map["\(prefix)gid.\(group)"] == .uint8(1)
        }
    }

    package mutating func connected(
        _ client: LocalClient, node: borrowing MessagingNode, into effects: inout [ServiceEffect]
    ) {
        sessions[client.id] = Session()
    }

    package mutating func disconnected(_ client: LocalClient, into effects: inout [ServiceEffect]) {
        sessions[client.id] = nil
        tracking.remove { $0.client == client.id }
        statisticsTracking.remove { $0.client == client.id }
        if statisticsTracking.isEmpty { effects.append(.cancel(.statisticsTracking)) }
    }

    package mutating func requested(
        _ request: LocalRequest, by client: LocalClient, node: borrowing MessagingNode,
        into effects: inout [ServiceEffect]
    ) {
        do {
            let decoded = try CmapRequest(request)
            answer(decoded, client.id, node: node, into: &effects)
        } catch {
            effects.append(.respond(ResponseHeader.status(request.function, .invalidParameter), to: client.id))
        }
    }

    private mutating func answer(
        _ request: CmapRequest, _ client: ClientID, node: borrowing MessagingNode, into effects: inout [ServiceEffect]
    ) {
        guard let session = sessions[client] else { return }
        if session.chosen == .statistics, request.needsEntries, statistics == nil {
            sessions[client]?.waiting.append(request)
            gatherStatistics(into: &effects)
            return
        }
        if session.chosen == .configuration, let tuning = Tuning(request, client, map) {
            return begin(tuning, into: &effects)
        }
        let response: [UInt8]
        switch (request, session.chosen) {
        case (.set(let key, let value), .configuration): response = set(key, value, into: &effects)
        case (.set(let key, _), .statistics): response = reset(key, into: &effects)
        case (.setInvalid, _): response = ResponseHeader.status(CmapRequest.Function.set, .invalidParameter)
        case (.delete(let key), .configuration): response = delete(key, into: &effects)
        case (.delete, .statistics): response = ResponseHeader.status(CmapRequest.Function.delete, .access)
        case (.adjust(let key, let step), .configuration): response = adjust(key, step, into: &effects)
        case (.adjust, .statistics): response = ResponseHeader.status(CmapRequest.Function.adjust, .access)
        case (.get(let key, let room), let chosen):
            if chosen == .configuration { updateTraffic(of: node, for: key) }
            let value = entries(of: chosen)[key]
            response =
                value.map { CmapResponse.get($0, room: room) }
                ?? ResponseHeader.status(CmapRequest.Function.get, .notExist)
        case (.iterate(let prefix), let chosen):
            if chosen == .configuration { updateTraffic(of: node, for: prefix) }
            response = iterate(prefix, chosen, client)
        case (.next(let iterator), _): response = next(iterator, client)
        case (.endIteration(let iterator), _):
            let isKnown = sessions[client]?.iterators.removeValue(forKey: iterator) != nil
            response = ResponseHeader.status(CmapRequest.Function.endIteration, isKnown ? .ok : .badHandle)
        case (.track(let key, let events, let instance), let chosen):
            response = track(key, events, instance, chosen, client, into: &effects)
        case (.endTracking(let number), _): response = endTracking(number, client)
        case (.chooseMap(let number), _): response = choose(number, client)
        }
        effects.append(.respond(response, to: client))
    }

    /// Answers the requests that were waiting for statistics.
    mutating func answerWaiting(node: borrowing MessagingNode, into effects: inout [ServiceEffect]) {
        for client in sessions.keys.sorted() {
            let waiting = sessions[client]?.waiting ?? []
            sessions[client]?.waiting = []
            for request in waiting { answer(request, client, node: node, into: &effects) }
        }
    }

    func entries(of chosen: Chosen) -> ConfigurationMap {
        switch chosen {
        case .configuration: map
        case .statistics: statistics ?? ConfigurationMap()
        }
    }

    /// Returns a new, unique handle for an iterator or tracker.
    mutating func makeHandle() -> UInt64 {
        lastHandle += 1
        return lastHandle
    }
}

// Changes.
extension CmapService {
    mutating func set(_ key: String, _ value: MapValue, into effects: inout [ServiceEffect]) -> [UInt8] {
        let function = CmapRequest.Function.set
        if map.isReadOnly(key) { return ResponseHeader.status(function, .access) }
        do {
            let change = try map.set(key, to: value)
            if let change { publish(change, into: &effects) }
            return ResponseHeader.status(function, .ok)
        } catch {
            switch error {
            case .invalidKey: return ResponseHeader.status(function, .nameTooLong)
            case .tooManyKeys: return ResponseHeader.status(function, .noMemory)
            }
        }
    }

    mutating func delete(_ key: String, into effects: inout [ServiceEffect]) -> [UInt8] {
        if map.isReadOnly(key) { return ResponseHeader.status(CmapRequest.Function.delete, .access) }
        guard let change = map.remove(key) else { return ResponseHeader.status(CmapRequest.Function.delete, .notExist) }
        publish(change, into: &effects)
        return ResponseHeader.status(CmapRequest.Function.delete, .ok)
    }

    private mutating func adjust(_ key: String, _ step: Int32, into effects: inout [ServiceEffect]) -> [UInt8] {
        let function = CmapRequest.Function.adjust
        if map.isReadOnly(key) { return ResponseHeader.status(function, .access) }
        guard let value = map[key] else { return ResponseHeader.status(function, .notExist) }
        guard let adjusted = value.adjusted(by: step) else { return ResponseHeader.status(function, .invalidParameter) }
        update(key, adjusted, into: &effects)
        return ResponseHeader.status(function, .ok)
    }

    /// Sets a cmap key, even if it is read-only for clients, and notifies the clients that track it.
    mutating func update(_ key: String, _ value: MapValue, into effects: inout [ServiceEffect]) {
        if let change = try? map.set(key, to: value) { publish(change, into: &effects) }
    }

    /// Notifies the clients that track the changed key, and performs any action that the change triggers.
    mutating func publish(_ change: MapChange, into effects: inout [ServiceEffect]) {
        for tracker in tracking.trackers(of: change) {
            effects.append(.sendEvent(CmapResponse.changed(change, instance: tracker.instance), to: tracker.client))
        }
        react(change, into: &effects)
    }
}

// Iterators and trackers.
extension CmapService {
    private func handles(of client: ClientID) -> Int {
        (sessions[client]?.iterators.count ?? 0) + (sessions[client]?.trackers.count ?? 0)
    }

    private mutating func iterate(_ prefix: String, _ chosen: Chosen, _ client: ClientID) -> [UInt8] {
        let function = CmapRequest.Function.iterate
        guard handles(of: client) < Self.handleLimit else { return CmapResponse.handle(function, 0, .noResources) }
        let found = entries(of: chosen).entries(withPrefix: prefix)
        let handle = makeHandle()
        // Store the entries in reverse, because they are popped from the end.
        sessions[client]?.iterators[handle] = found.reversed()
        return CmapResponse.handle(function, handle)
    }

    private mutating func next(_ iterator: UInt64, _ client: ClientID) -> [UInt8] {
        guard sessions[client]?.iterators[iterator] != nil else { return CmapResponse.next(nil, .badHandle) }
        let entry = sessions[client]?.iterators[iterator]?.popLast()
        return CmapResponse.next(entry, entry == nil ? .noSections : .ok)
    }

    private mutating func track(
        _ key: String, _ events: Int32, _ instance: UInt64, _ chosen: Chosen, _ client: ClientID,
        into effects: inout [ServiceEffect]
    ) -> [UInt8] {
        let function = CmapRequest.Function.track
        typealias Events = MapTracking<Tracker>.Events
        guard events & ~Events.all.rawValue == 0 else { return CmapResponse.handle(function, 0, .invalidParameter) }
        guard handles(of: client) < Self.handleLimit else { return CmapResponse.handle(function, 0, .noResources) }
        let tracker = Tracker(client: client, number: makeHandle(), instance: instance)
        switch chosen {
        case .configuration: tracking.add(tracker, key: key, events: Events(rawValue: events))
        case .statistics:
            // For a prefix, only additions and deletions can be tracked.
            let isPrefix = events & Events.prefix.rawValue != 0
            if isPrefix, events & Events.add.rawValue == 0 || events & Events.delete.rawValue == 0 {
                return CmapResponse.handle(function, 0, .notSupported)
            }
            if statisticsTracking.isEmpty {
                trackedStatistics = statistics ?? ConfigurationMap()
                effects.append(.arm(.statisticsTracking, after: Self.trackingInterval))
            }
            let meant = isPrefix ? events & ~Events.modify.rawValue : events
            statisticsTracking.add(tracker, key: key, events: Events(rawValue: meant))
        }
        sessions[client]?.trackers.append(tracker.number)
        return CmapResponse.handle(function, tracker.number)
    }

    private mutating func endTracking(_ number: UInt64, _ client: ClientID) -> [UInt8] {
        let function = CmapRequest.Function.endTracking
        guard let place = sessions[client]?.trackers.firstIndex(of: number) else {
            return CmapResponse.handle(function, 0, .badHandle)
        }
        sessions[client]?.trackers.remove(at: place)
        var instance: UInt64 = 0
        let isMeant = { (tracker: Tracker) in tracker.client == client && tracker.number == number }
        for tracker in tracking.all + statisticsTracking.all where isMeant(tracker) { instance = tracker.instance }
        tracking.remove(where: isMeant)
        statisticsTracking.remove(where: isMeant)
        return CmapResponse.handle(function, instance)
    }

    private mutating func choose(_ number: UInt32, _ client: ClientID) -> [UInt8] {
        let function = CmapRequest.Function.answerToChooseMap
        guard handles(of: client) == 0 else { return ResponseHeader.status(function, .busy) }
        guard let chosen = Chosen(rawValue: number) else { return ResponseHeader.status(function, .notExist) }
        sessions[client]?.chosen = chosen
        return ResponseHeader.status(function, .ok)
    }
}

extension CmapRequest {
    /// Whether answering this request requires the map's contents.
    fileprivate var needsEntries: Bool {
        switch self {
        case .get, .iterate, .track: true
        case .set, .setInvalid, .delete, .adjust, .next, .endIteration, .endTracking, .chooseMap: false
        }
    }
}
