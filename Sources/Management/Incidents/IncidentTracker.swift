package import ClusterTypes
package import JSONText

/// What an `IncidentTracker` needs to know about the cluster at one moment.
package struct IncidentContext {
    /// Seconds on a monotonic clock.
    package var now: Double
    package var clock: CivilClock
    package var clusterName = ""
    /// Whether the DC has nothing left to do.
    package var isIdle = true
    package var isQuorate = true
    /// Returns the same number for resources that can cause each other to stop.
    package var family: (_ resource: String) -> Int = { _ in 0 }
    /// Whether a resource is configured and not disabled.
    package var isWanted: (_ resource: String) -> Bool = { _ in true }
    package var isFenceDevice: (_ resource: String) -> Bool = { _ in false }
    /// Returns the application's last lines at its latest failure.
    package var output: (_ resource: String, _ node: String) -> String? = { _, _ in nil }

    package init(now: Double, clock: CivilClock) {
        self.now = now
        self.clock = clock
    }
}

/// A member's proposal to send a message about an incident.
package struct IncidentReport: Sendable, Equatable {
    /// The subject of the incident's first failure.
    package let subject: String
    package let state: IncidentState

    package init(subject: String, state: IncidentState) {
        self.subject = subject
        self.state = state
    }
}

/// Groups failures into incidents, and decides when each deserves a message.
///
/// Every member runs a tracker on the same events, so that an incident outlives any node. Their timers differ, so
/// `dueReports` only makes proposals. All members then `accept` the proposals in the same order, and the first one counts.
package struct IncidentTracker: Sendable {
    /// After this many messages within `repetitionWindow` seconds, their subject counts as unstable.
    private static let repetitionLimit = 3
    private static let repetitionWindow = 900.0

    private var reader = OutageReader()
    private var incidents: [Incident] = []
    private var recentMessages: [(subject: String, time: Double)] = []
    /// The nodes whose failure is part of an incident, until they join again.
    private var absentNodes: Set<String> = []

    package init() {}

    /// How soon `dueReports` must be called, or `nil` if there is no incident.
    package var reviewInterval: Duration? {
        incidents.isEmpty ? nil : incidents.contains { $0.reported == nil } ? .milliseconds(250) : .seconds(2)
    }

    /// Replaces what is known about where resources run, with phrases such as `web on n1`.
    package mutating func resume(with places: [String], at now: Double) {
        reader.replace(places.filter { !absentNodes.contains(String($0.split(separator: " ").last ?? "")) }, at: now)
    }

    /// Takes an event of the cluster's timeline.
    package mutating func note(_ name: String, _ fields: JSON, in context: IncidentContext) {
        func field(_ name: String) -> String { fields[name]?.string ?? "" }
        switch name {
        case "node-lost": add(Failure(.nodeLost, on: field("node"), reason: field("evidence")), in: context)
        case "fencing-succeeded" where field("action") != "on":
            add(Failure(.nodeFenced, on: field("target")), in: context)
        case "fencing-failed" where field("action") != "on":
            add(Failure(.fencingFailed, on: field("target"), reason: field("reason")), in: context)
        // A remote node does not join, but is probed.
        case "node-joined", "action-finished": absentNodes.remove(field("node"))
        case "transition-finished": update(in: context)
        default: break
        }
        reader.note(name, fields, at: context.now)
    }

    package mutating func add(_ failure: Failure, in context: IncidentContext) {
        if incidents.isEmpty { _ = reader.removeEnded() }
        var index =
            incidents.firstIndex { $0.isContinued(by: failure) } ?? incidents.firstIndex { $0.reported == nil }
        if index == nil {
            // Fencing is retried for as long as it fails, and may succeed long after the loss was reported.
            if failure.resource == nil, failure.kind != .nodeLost, absentNodes.contains(failure.node) { return }
            update(in: context)
            index = incidents.count
            incidents.append(Incident(at: context.now))
        }
        guard let index else { return }
        var affected = failure.resource.map { [$0] } ?? []
        if failure.resource == nil {
            if failure.kind != .fencingFailed { absentNodes.insert(failure.node) }
            affected = reader.resources(on: failure.node).filter { !context.isFenceDevice($0) }
        }
        incidents[index].add(failure, affecting: affected, at: context.now)
        if incidents[index].reported == nil, isRepeating(failure.subject, at: context.now) {
            incidents[index].isRepetition = true
        }
        if case .resourceFailed(let resource, _) = failure.kind {
            reader.fail(resource, on: failure.node, at: context.now)
        }
    }

    package mutating func dueReports(in context: IncidentContext) -> [IncidentReport] {
        update(in: context)
        return incidents.compactMap { incident in
            guard let state = incident.dueState(in: context), let first = incident.failures.first else { return nil }
            return IncidentReport(subject: first.subject, state: state)
        }
    }

    /// Returns the message for a proposal, or `nil` if the proposal is outdated or another member was faster.
    ///
    /// - Parameter id: Identifies the message on all members.
    package mutating func accept(_ report: IncidentReport, id: String, in context: IncidentContext) -> Notice? {
        update(in: context)
        let found = incidents.firstIndex { incident in
            incident.accepts(report.state) && incident.failures.contains { $0.subject == report.subject }
        }
        guard let index = found else { return nil }
        let isNews = incidents[index].report(report.state, id: id)
        let incident = incidents[index]
        if report.state == .over { incidents.remove(at: index) }
        guard isNews else { return nil }
        recentMessages.removeAll { context.now - $0.time > Self.repetitionWindow }
        recentMessages += Set(incident.failures.map(\.subject)).map { ($0, context.now) }
        return Notice(id: id, about: incident, state: report.state, reader, in: context)
    }

    private func isRepeating(_ subject: String, at now: Double) -> Bool {
        recentMessages.count { $0.subject == subject && now - $0.time <= Self.repetitionWindow } >= Self.repetitionLimit
    }

    private mutating func update(in context: IncidentContext) {
        let ended = reader.removeEnded()
        for index in incidents.indices { incidents[index].update(ended: ended, reader, in: context) }
    }
}
