/// What a message says about an incident.
package enum IncidentState: String, Sendable {
    /// A resource has not come back, or quorum is missing. Another message will follow.
    case down
    /// Everything runs, but the same thing keeps failing. Further failures will be summarized.
    case unstable
    case over
}

/// Everything from a failure until the cluster has recovered from it. Times are seconds on a monotonic clock.
struct Incident: Sendable {
    /// How long resources may stay down before a message says so.
    static let patience = 30.0
    /// How long nothing may change before the incident is over. The application's output arrives in this time.
    static let quietTime = 1.5
    /// The same for something that keeps failing.
    static let quietTimeIfUnstable = 300.0
    private static let failureLimit = 50

    let begin: Double
    /// The ID of the first message, or `nil` before it.
    private(set) var id: String?
    private(set) var failures: [Failure] = []
    /// The affected resources, each with the length of its outages that have ended.
    private(set) var downtimes: [String: Double] = [:]
    /// The affected resources that should be running but are not.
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
    private var lastChange: Double
    private var downSince: Double?
    /// Outages that began earlier have another cause.
    private var earliestOutage: Double

    init(at now: Double) { (begin, lastChange, earliestOutage) = (now, now, now) }

    var isDown: Bool { !down.isEmpty || lacksQuorum }

    /// Whether the failure only continues what has been reported, such as another attempt to start a resource.
    func isContinued(by failure: Failure) -> Bool {
        if case .resourceFailed(let resource, _) = failure.kind, awaited.contains(resource) { return true }
        let isKnown = failures.contains { $0.subject == failure.subject }
        return isKnown && (isRepetition || failure.kind == .nodeFenced || failure.kind == .fencingFailed)
    }

    mutating func add(_ failure: Failure, affecting resources: [String], at now: Double) {
        if let index = failures.firstIndex(where: { $0.kind == failure.kind && $0.node == failure.node }) {
            failures[index].count += 1
            failures[index].reason = failure.reason
        } else if failures.count < Self.failureLimit {
            failures.append(failure)
        }
        for resource in resources { downtimes[resource, default: 0] += failure.unnoticedSeconds }
        // Whatever depends on an address is stopped before the address is.
        if case .linkDown = failure.kind { earliestOutage = min(earliestOutage, now - 60) }
        hasUnreportedFailures = true
        lastChange = now
    }

    /// Adds the outages that the failures have caused, and finds out what is down.
    mutating func update(ended: [Outage], _ reader: OutageReader, in context: IncidentContext) {
        let causes = reported == .down ? awaited : Set(downtimes.keys)
        let families = Set(causes.map(context.family))
        for outage in ended + reader.outages {
            let isRelated = families.contains(context.family(outage.resource))
            let isCaused =
                outage.begin >= earliestOutage && (isRelated || !context.isQuorate)
                && !context.isFenceDevice(outage.resource) && context.isWanted(outage.resource)
            guard isCaused || downtimes[outage.resource] != nil else { continue }
            downtimes[outage.resource, default: 0] += outage.isOver ? outage.seconds : 0
            if outage.isOver, reported != .down { downSince = nil }
        }
        let candidates = downtimes.keys.filter { reported != .down || families.contains(context.family($0)) }
        let missing = Set(candidates.filter { reader.nodes(of: $0).isEmpty && context.isWanted($0) })
        if missing != down || lacksQuorum == context.isQuorate { lastChange = context.now }
        (down, lacksQuorum) = (missing, !context.isQuorate)
        downSince = isDown ? downSince ?? context.now : nil
    }

    /// Returns what should be reported now, if anything.
    func dueState(in context: IncidentContext) -> IncidentState? {
        let quiet = context.now - lastChange
        guard reported != nil else {
            let isSettled = !isDown && context.isIdle && quiet >= Self.quietTime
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
        case .down: isDown && (reported != .down || !awaited.isSubset(of: down))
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
