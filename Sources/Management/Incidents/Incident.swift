/// What a message says about an incident.
package enum IncidentState: String, Sendable {
    /// A resource has not come back, or quorum is missing. Another message will follow.
    case down
    /// Everything runs, but the same thing keeps failing. Further failures will be summarized.
    case unstable
    case over
}

/// The sum of some outages of one service.
struct Downtime: Sendable {
    /// For how long the service is known to have been down.
    var seconds = 0.0
    var certainty = Outage.Certainty.exact
    /// For how long it may have been down in its unconfirmed outages.
    private var unseenSeconds = 0.0
    /// The times of the outages whose length is known. Only the first two are kept.
    private var periods: [ClosedRange<Double>] = []

    init() {}

    /// Returns the time for which an application with these parts was down: from the first part's outage to the end of the last.
    init(ofParts parts: [Downtime]) {
        let (periods, isOnce) = (parts.flatMap(\.periods), parts.allSatisfy { $0.periods.count <= 1 })
        let span = (periods.map(\.upperBound).max() ?? 0) - (periods.map(\.lowerBound).min() ?? 0)
        seconds = max(parts.map(\.seconds).max() ?? 0, isOnce && parts.count > 1 ? span : 0)
        unseenSeconds = parts.map(\.unseenSeconds).max() ?? 0
        certainty =
            parts.contains { $0.certainty == .partial }
            ? .partial : parts.contains { $0.certainty == .exact } ? .exact : .unconfirmed
    }

    /// Whether the service may have been down for longer than this.
    func mayExceed(_ limit: Double) -> Bool { certainty == .partial || seconds + unseenSeconds > limit }

    mutating func add(_ outage: Outage, lasting length: Double, until now: Double) {
        if outage.certainty == .exact, periods.count < 2 { periods.append(min(now - length, now)...now) }
        if outage.certainty == .unconfirmed { unseenSeconds += outage.cause.isDiscovery ? .infinity : length }
        if outage.certainty != .unconfirmed { seconds += outage.certainty == .exact ? length : outage.confirmedSeconds }
        if outage.certainty == .partial || certainty == .exact { certainty = outage.certainty }
        if certainty == .unconfirmed, seconds > 0 { certainty = .partial }
    }
}

/// Everything from a failure until the cluster has recovered from it. Times are seconds on a monotonic clock.
struct Incident: Sendable {
    /// How long resources may stay down before a message says so.
    static let patience = 30.0
    /// How long nothing may change before the incident is over. The application's output arrives in this time.
    static let quietTime = 1.5
    /// The same for a node that has only found services not running when it started. Other members may know more, and
    /// their message should come first.
    static let quietTimeAfterStart = 4.0
    /// The same for something that keeps failing.
    static let quietTimeIfUnstable = 300.0
    private static let failureLimit = 50

    let begin: Double
    /// The ID of the first message, or `nil` before it.
    private(set) var id: String?
    private(set) var failures: [Failure] = []
    /// The affected services, each with what its outages that have ended add up to.
    private(set) var downtimes: [String: Downtime] = [:]
    /// The affected services whose outage is not over.
    private(set) var down: Set<String> = []
    private(set) var reported: IncidentState?
    /// Whether the same thing has caused several messages shortly before.
    var isRepetition = false
    /// The resources that the last message called down.
    private var awaited: Set<String> = []
    private var hasUnreportedFailures = false
    /// Whether `unstable` has followed `down`. Allowing that only once limits the number of messages.
    private var hasReportedReturn = false
    private var lacksQuorum = false
    /// Whether the cluster has not been idle since it was without quorum, or since a cold start. Whatever happens
    /// meanwhile belongs to this incident.
    private var isSweeping = false
    /// The families (see `IncidentContext.family`) in which further outages have the same cause.
    private var families: Set<Int> = []
    private var lastChange: Double
    private var downSince: Double?
    /// Outages that began earlier have another cause.
    private var earliestOutage: Double

    init(at now: Double) { (begin, lastChange, earliestOutage) = (now, now, now - 1) }

    var isDown: Bool { !down.isEmpty || lacksQuorum }

    /// Names the incident in proposals. Members that have seen different failures still agree on what was down.
    var subject: String? { downtimes.keys.min().map(Failure.subject) ?? failures.first?.subject }

    func concerns(_ subject: String) -> Bool {
        failures.contains { $0.subject == subject } || downtimes.keys.contains { Failure.subject(of: $0) == subject }
    }

    /// Whether the failure only continues what has been reported, such as another attempt to start a resource.
    func isContinued(by failure: Failure) -> Bool {
        if case .resourceFailed(let resource, _) = failure.kind, awaited.contains(resource) { return true }
        let isKnown = failures.contains { $0.subject == failure.subject }
        let isSequel = failure.kind == .nodeFenced || failure.kind == .fencingFailed
        return isKnown && (isRepetition || isSequel) || isSweeping && (isSequel || failure.kind == .nodeReturned)
    }

    mutating func add(_ failure: Failure, affecting resources: [String], in context: IncidentContext) {
        // The CIB shows an outage a moment before the report of the failure arrives.
        if reported == nil { failures.removeAll { $0.resource.map(resources.contains) == true && $0.isUnexplained } }
        if let index = failures.firstIndex(where: { $0.kind == failure.kind && $0.node == failure.node }) {
            failures[index].count += 1
            failures[index].reason = failure.reason
        } else if failures.count < Self.failureLimit {
            failures.append(failure)
        }
        for resource in resources {
            downtimes[resource] = downtimes[resource] ?? Downtime()
            families.insert(context.family(resource))
        }
        // Whatever depends on an address is stopped before the address is.
        if case .linkDown = failure.kind { earliestOutage = min(earliestOutage, context.now - 60) }
        if failure.kind == .coldStart { isSweeping = true }
        hasUnreportedFailures = true
        lastChange = context.now
    }

    /// Whether an outage that no incident has yet is a consequence of this one.
    func explains(_ ongoing: OutageRecorder.Ongoing, in context: IncidentContext) -> Bool {
        let resource = ongoing.outage.resource
        // A lasting incident must not hide a new outage.
        let isOpen = reported != .down || isRepetition
        if downtimes[resource] != nil, isOpen || awaited.contains(resource) { return true }
        guard !ongoing.outage.isFenceDevice else { return false }
        if !context.isQuorate || isSweeping && ongoing.outage.cause == .unobserved { return true }
        return isOpen && ongoing.start >= earliestOutage && families.contains(context.family(resource))
    }

    mutating func add(_ ongoing: OutageRecorder.Ongoing, in context: IncidentContext) {
        let resource = ongoing.outage.resource
        down.insert(resource)
        downtimes[resource] = downtimes[resource] ?? Downtime()
        families.insert(context.family(resource))
        (lastChange, downSince) = (context.now, downSince ?? context.now)
    }

    mutating func end(_ outage: Outage, at now: Double) {
        guard down.remove(outage.resource) != nil else { return }
        downtimes[outage.resource]?.add(outage, lasting: outage.seconds, until: now)
        lastChange = now
        if reported != .down { downSince = nil }
    }

    /// Brings what is down up to date, in case the end of an outage was not announced.
    mutating func update(in context: IncidentContext) {
        let missing = down.filter { context.outages.ongoing[$0] != nil }
        for resource in down.subtracting(missing) { downtimes[resource]?.certainty = .partial }
        if missing != down || lacksQuorum == context.isQuorate { lastChange = context.now }
        (down, lacksQuorum) = (missing, !context.isQuorate)
        isSweeping = lacksQuorum || isSweeping && !context.isIdle
        families = Set(downtimes.keys.map(context.family))
        downSince = isDown ? downSince ?? context.now : nil
    }

    /// Returns what should be reported now, if anything.
    func dueState(in context: IncidentContext) -> IncidentState? {
        let quiet = context.now - lastChange
        guard reported != nil else {
            let isNewcomer = failures.first?.kind == .coldStart
            let isSettled =
                !isDown && context.isIdle && quiet >= (isNewcomer ? Self.quietTimeAfterStart : Self.quietTime)
            guard isSettled || context.now - begin >= Self.patience else { return nil }
            return isDown ? .down : isRepetition ? .unstable : .over
        }
        let isQuiet = quiet >= (isRepetition ? Self.quietTimeIfUnstable : Self.quietTime)
        guard let downSince else {
            return isQuiet ? .over : isRepetition && quiet >= Self.quietTime && accepts(.unstable) ? .unstable : nil
        }
        let isDue = reported == .down ? isQuiet && context.isIdle : context.now - downSince >= Self.patience
        return isDue && accepts(.down) ? .down : nil
    }

    /// Whether the state is true and has not been reported. It must not depend on the time, which differs between nodes.
    func accepts(_ state: IncidentState) -> Bool {
        switch state {
        case .down: isDown && (reported != .down || !awaited.isSubset(of: down) || !isRepetition && awaited != down)
        case .unstable: !isDown && (reported == nil || reported == .down && !hasReportedReturn)
        case .over: !isDown
        }
    }

    /// Records a message. Returns `false` if it would say nothing new.
    mutating func report(_ state: IncidentState, id: String) -> Bool {
        let isNews = state != .over || reported != .unstable || hasUnreportedFailures
        self.id = self.id ?? id
        if state == .unstable, reported == .down { hasReportedReturn = true }
        (reported, awaited, hasUnreportedFailures) = (state, down, false)
        return isNews
    }
}
