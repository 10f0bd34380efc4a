package import Basics
package import CorosyncConf
internal import DequeModule
package import Messaging
internal import Totem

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
    private static let handleLimit = 1024
    /// How long gathered statistics are cached.
    static let statisticsAge: Duration = .milliseconds(100)
    /// How often statistics are gathered while any client is tracking statistics keys.
    private static let trackingInterval: Duration = .seconds(1)

    package internal(set) var map: ConfigurationMap
    private var sessions: [ClientID: Session] = [:]
    private var tracking = MapTracking<Tracker>()
    var statisticsTracking = MapTracking<Tracker>()
    /// The cached statistics; `nil` if they must be gathered first.
    var statistics: ConfigurationMap?
    private var isGathering = false
    /// The statistics as last reported to the clients that track them. New statistics are compared with these to find
    /// the changes.
    private var trackedStatistics = ConfigurationMap()
    private var lastHandle: UInt64 = 0
    /// The settings that clients have changed since the configuration was last loaded.
    private var runtimeOverrides = RuntimeOverrides()
    /// The queue of requested setting changes. The first one is being applied.
    private var tunings = Deque<Tuning>()
    /// The changes to `resources.…` keys that have not been passed to the watchdog service and the system monitors yet.
    private var selfMonitoringChanges: [MapChange] = []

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
    private mutating func answerWaiting(node: borrowing MessagingNode, into effects: inout [ServiceEffect]) {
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
    private mutating func makeHandle() -> UInt64 {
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
    private mutating func publish(_ change: MapChange, into effects: inout [ServiceEffect]) {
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

// MARK: - Notices

// Changes that the daemon itself makes to the map.
extension CmapService {
    package mutating func received(
        _ notice: ServiceNotice, node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        switch notice {
        case .synchronized(let membership):
            follow(membership, into: &effects)
            follow(node.quorumStatus, into: &effects)
        case .quorumChanged: follow(node.quorumStatus, into: &effects)
        case .configurationVersion(let version, let sender):
            update("runtime.members.\(sender).config_version", .uint64(version), into: &effects)
        case .statisticsGathered(let transport, let clients):
            // Another service may have requested these statistics.
            guard isGathering || !statisticsTracking.isEmpty else { break }
            gathered(StatisticsKeys.gather(transport, clients, node, at: now), into: &effects)
            answerWaiting(node: node, into: &effects)
        case .timerFired(.statisticsAge): statistics = nil
        case .timerFired(.statisticsTracking):
            if statisticsTracking.isEmpty { break }
            gatherStatistics(into: &effects)
            effects.append(.arm(.statisticsTracking, after: Self.trackingInterval))
        case .votingBegan, .flowControlChanged, .groupEvent, .groupMessages, .groupFragment, .bufferRead,
            .administration,
            .timerFired:
            break
        }
    }

    /// Updates `runtime.members`, which lists the current and past members.
    private mutating func follow(_ membership: NodeMembership, into effects: inout [ServiceEffect]) {
        for node in membership.left where !membership.members.contains(node) {
            update("runtime.members.\(node).status", .string("left"), into: &effects)
        }
        for node in membership.joined {
            let base = "runtime.members.\(node)"
            if let count = map["\(base).join_count"]?.adjusted(by: 1) {
                update("\(base).join_count", count, into: &effects)
            } else {
                update("\(base).ip", .string(addresses(of: node)), into: &effects)
                update("\(base).join_count", .uint32(1), into: &effects)
            }
            update("\(base).status", .string("joined"), into: &effects)
        }
    }

    /// Updates `runtime.votequorum` with this partition's quorum state.
    private mutating func follow(_ quorum: QuorumStatus, into effects: inout [ServiceEffect]) {
        guard map["internal_configuration.service.5.name"] != nil else { return }
        let base = "runtime.votequorum."
        update("\(base)this_node_id", .uint32(localNode.rawValue), into: &effects)
        update("\(base)two_node", .uint8(quorum.isTwoNode ? 1 : 0), into: &effects)
        update("\(base)ev_barrier", .uint32(quorum.expectedVotesBarrier), into: &effects)
        if quorum.waitsForAll {
            update("\(base)wait_for_all_status", .uint8(quorum.isWaitingForAll ? 1 : 0), into: &effects)
        }
        if let lowest = quorum.lowestNode { update("\(base)lowest_node_id", .uint32(lowest.rawValue), into: &effects) }
        if let highest = quorum.highestNode {
            update("\(base)highest_node_id", .uint32(highest.rawValue), into: &effects)
        }
        if quorum.trackedExpectedVotes > 0 {
            update("\(base)ev_tracking_barrier", .uint32(quorum.trackedExpectedVotes), into: &effects)
        }
        if map["quorum.device.model"] != nil {
            update("\(base)qdevice_can_operate", .uint8(quorum.allowsDevice ? 1 : 0), into: &effects)
        }
        if let own = quorum.nodes.first(where: { $0.id == localNode }), own.device.contains(.isRegistered) {
            update("\(base)qdevice_master_wins", .uint8(own.device.contains(.wins) ? 1 : 0), into: &effects)
        }
        switch quorum.tieBreaker {
        case .none: break
        case .lowestNode: update("\(base)atb_type", .uint32(1), into: &effects)
        case .highestNode: update("\(base)atb_type", .uint32(2), into: &effects)
        case .listed: update("\(base)atb_type", .uint32(3), into: &effects)
        }
    }

    /// Returns a node's addresses in Corosync's format: `r(0) ip(10.0.0.1) r(1) ip(10.1.0.1) `.
    private func addresses(of node: NodeID) -> String {
        let nodes = map.entries(withPrefix: "nodelist.node.")
        guard
            let found = nodes.first(where: { $0.key.hasSuffix(".nodeid") && $0.value == .uint32(node.rawValue) })
        else { return "" }
        let base = found.key.dropLast("nodeid".count)
        return (0..<LinkSettings.countLimit).reduce(into: "") { text, link in
            if let address = map["\(base)ring\(link)_addr"]?.text { text += "r(\(link)) ip(\(address)) " }
        }
    }

    /// Refreshes the message counters under `runtime.services.` before a client reads keys that start with `prefix`.
    /// Does nothing if no counter can have that prefix. The counters change with every message, so they are updated
    /// only on demand.
    private mutating func updateTraffic(of node: borrowing MessagingNode, for prefix: String) {
        let place = "runtime.services."
        guard place.utf8.starts(with: prefix.utf8) || prefix.utf8.starts(with: place.utf8) else { return }
        let services: [(name: String, id: UInt16, functions: Int)] = [
            ("cmap", ServiceID.configurationMap, 1), ("cfg", ServiceID.administration, 5),
            ("cpg", ServiceID.processGroups, 7), ("votequorum", ServiceID.voteQuorum, 4),
        ]
        for service in services {
            for function in 0..<service.functions {
                let base = "\(place)\(service.name).\(function)"
                guard map["\(base).rx"] != nil else { break }
                let count = node.traffic[service.id, function]
                map.put("\(base).rx", .uint64(count.received))
                map.put("\(base).tx", .uint64(count.sent))
            }
        }
    }

    /// Updates the map after a reload and notifies the clients that track the changed keys.
    ///
    /// - Parameter kept: the keys that require a restart. They keep their values, so that the map shows the settings in
    ///   effect.
    package mutating func reload(
        _ configured: ConfigurationMap, keeping kept: Set<String>, into effects: inout [ServiceEffect]
    ) {
        runtimeOverrides = RuntimeOverrides()
        for change in map.replace(prefixes: ConfigurationMap.configuredPrefixes, with: configured, keeping: kept) {
            publish(change, into: &effects)
        }
    }

    /// Stores the error message of a reload (`complaint`) in the key `config.reload_error_message`, or removes that key
    /// if there was no error. corosync-cfgtool reads the key since version 3.1.8.
    mutating func storeReloadError(complaint: String?, into effects: inout [ServiceEffect]) {
        let key = "config.reload_error_message"
        if let complaint {
            update(key, .string(complaint), into: &effects)
        } else if let change = map.remove(key) {
            publish(change, into: &effects)
        }
    }

    /// How long clients have to respond to a shutdown request.
    var shutdownTimeout: Duration { map["cfg.shutdown_timeout"]?.integer.map { .milliseconds($0) } ?? .seconds(5) }

    /// Sets a cmap key for the daemon itself, so even a key that is read-only for clients can be set.
    package mutating func put(_ key: String, _ value: MapValue, into effects: inout [ServiceEffect]) {
        update(key, value, into: &effects)
    }
}

// Statistics.
extension CmapService {
    /// Requests statistics unless a request is already pending.
    private mutating func gatherStatistics(into effects: inout [ServiceEffect]) {
        if isGathering { return }
        isGathering = true
        effects.append(.daemon(.observeTransport))
    }

    /// Handles a link going up or down. If clients are tracking statistics keys, statistics are gathered immediately,
    /// so that those clients see even a link failure that ends before the next regular update.
    mutating func linkChanged(into effects: inout [ServiceEffect]) {
        if !statisticsTracking.isEmpty { gatherStatistics(into: &effects) }
    }

    /// Handles a new client connection. Clients that are tracking statistics keys are notified of its `stats.ipcs.`
    /// keys immediately, because the connection may close before the next regular update.
    mutating func opened(_ connection: ClientStatistics.Connection, into effects: inout [ServiceEffect]) {
        if statisticsTracking.isEmpty { return }
        for (key, value) in StatisticsKeys.entries(connection) {
            if let change = try? trackedStatistics.set(key, to: value) { notify(change, into: &effects) }
        }
    }

    mutating func closed(_ client: LocalClient, into effects: inout [ServiceEffect]) {
        if statisticsTracking.isEmpty { return }
        for entry in trackedStatistics.entries(withPrefix: StatisticsKeys.place(of: client)) {
            if let change = trackedStatistics.remove(entry.key) { notify(change, into: &effects) }
        }
    }

    private func notify(_ change: MapChange, into effects: inout [ServiceEffect]) {
        for tracker in statisticsTracking.trackers(of: change) {
            effects.append(.sendEvent(CmapResponse.changed(change, instance: tracker.instance), to: tracker.client))
        }
    }

    private mutating func gathered(_ fresh: ConfigurationMap, into effects: inout [ServiceEffect]) {
        isGathering = false
        statistics = fresh
        effects.append(.arm(.statisticsAge, after: Self.statisticsAge))
        if statisticsTracking.isEmpty { return }
        for change in trackedStatistics.replace(prefixes: [""], with: fresh) { notify(change, into: &effects) }
    }

    /// Handles a write to a `stats.clear.` key, which resets statistics.
    mutating func reset(_ key: String, into effects: inout [ServiceEffect]) -> [UInt8] {
        let function = CmapRequest.Function.set
        let prefix = "stats.clear."
        guard key.utf8.starts(with: prefix.utf8) else { return ResponseHeader.status(function, .access) }
        let names: [(String, StatisticsPart)] = [
            ("knet", .transport), ("ipc", .clients), ("totem", .ring), ("schedmiss", .scheduling), ("all", .all),
        ]
        guard let part = names.first(where: { key.utf8.dropFirst(prefix.utf8.count).starts(with: $0.0.utf8) })?.1 else {
            return ResponseHeader.status(function, .notSupported)
        }
        statistics = nil
        effects.append(.daemon(.resetStatistics(part)))
        return ResponseHeader.status(function, .ok)
    }

    /// Performs the action that a cmap change triggers, if any. For example, setting `runtime.force_gather` forms a new
    /// ring.
    private mutating func react(_ change: MapChange, into effects: inout [ServiceEffect]) {
        switch change.key {
        case "runtime.force_gather":
            if let new = change.new, new != .string("no") {
                effects.append(.messaging(.newRingRequested))
                update(change.key, .string("no"), into: &effects)
            }
        case "quorum.cancel_wait_for_all":
            if change.new?.integer == 1 {
                effects.append(.messaging(.quorumChangeRequested(.cancelWaitForAll)))
                update(change.key, .uint8(0), into: &effects)
            }
        default:
            if change.key.utf8.starts(with: "resources.".utf8) { selfMonitoringChanges.append(change) }
        }
    }

    /// Returns the changes to `resources.…` keys (watchdog and system monitors) since the last call, and clears them.
    mutating func takeSelfMonitoringChanges() -> [MapChange] {
        if selfMonitoringChanges.isEmpty { return [] }
        defer { selfMonitoringChanges = [] }
        return selfMonitoringChanges
    }
}

// MARK: - Tuning

// Runtime setting changes that clients make through the map. Each change is applied first, and stored only if it
// succeeds.
extension CmapService {
    /// A client's request to change, through the cmap, a setting that takes effect at runtime, such as `totem.token`.
    struct Tuning: Sendable {
        var client: ClientID
        var key: String
        /// The new value; `nil` deletes the key.
        var value: MapValue?

        /// Extracts the setting change from a cmap request. Returns `nil` if the request does not change a runtime
        /// setting, or will be rejected for another reason.
        init?(_ request: CmapRequest, _ client: ClientID, _ map: ConfigurationMap) {
            switch request {
            case .set(let key, let value): (self.key, self.value) = (key, value)
            case .delete(let key) where map[key] != nil: self.key = key
            case .adjust(let key, let step):
                guard let value = map[key]?.adjusted(by: step) else { return nil }
                (self.key, self.value) = (key, value)
            case .setInvalid, .delete, .get, .iterate, .next, .endIteration, .track, .endTracking, .chooseMap:
                return nil
            }
            guard RuntimeOverrides.isRuntimeSetting(key), !map.isReadOnly(key) else { return nil }
            self.client = client
        }

        var function: UInt32 { value == nil ? CmapRequest.Function.delete : CmapRequest.Function.set }
    }

    mutating func begin(_ tuning: Tuning, into effects: inout [ServiceEffect]) {
        tunings.append(tuning)
        if tunings.count == 1 { tryNext(into: &effects) }
    }

    private func tryNext(into effects: inout [ServiceEffect]) {
        guard let tuning = tunings.first else { return }
        var changes = runtimeOverrides
        changes.set(tuning.key, to: tuning.value?.rendered)
        effects.append(.daemon(.tune(changes)))
    }

    /// Finishes the oldest queued setting change after the daemon has tried to apply it. Stores the new value if it was
    /// accepted, responds to the client, and starts the next change.
    ///
    /// - Parameter configured: the map for the new settings; `nil` if they were rejected.
    package mutating func tuned(_ configured: ConfigurationMap?, into effects: inout [ServiceEffect]) {
        guard !tunings.isEmpty else { return }
        let tuning = tunings.removeFirst()
        if let configured {
            runtimeOverrides.set(tuning.key, to: tuning.value?.rendered)
            let response =
                tuning.value.map { set(tuning.key, $0, into: &effects) } ?? delete(tuning.key, into: &effects)
            for change in map.replace(prefixes: ["runtime.config."], with: configured) {
                publish(change, into: &effects)
            }
            effects.append(.respond(response, to: tuning.client))
        } else {
            effects.append(.respond(ResponseHeader.status(tuning.function, .invalidParameter), to: tuning.client))
        }
        tryNext(into: &effects)
    }
}
