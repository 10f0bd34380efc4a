import Agents
import Basics
import Executor
import TransitionGraph

/// The DC's announcement of when it will retry a resource.
struct PlannedRetry: Sendable, Equatable {
    var resource: String
    var wait: Duration
}

/// Decides when to clear the failures of resources that have no node left.
///
/// The pause between two attempts is half the time that the resource has been down. A resource therefore returns soon
/// after a short fault, and one that is broken for good causes little work. An attempt that moves something,
/// such as the address before it in a group, is much rarer, and is made only for a resource that has run before.
///
/// - Source: docs/explanation/recovery.md, "Retries".
struct FailureRetries: Sendable {
    struct Plan: Equatable {
        /// The failures to clear now, as node names by resource.
        var due: [String: [String]] = [:]
        var later: [PlannedRetry] = []
    }

    private struct Outage {
        let began: Instant
        var hasRetried = false
        /// When the last attempt that moved other resources was made.
        var lastMove: Instant?
        /// When the resource was first found stranded after the last retry.
        var strandedSince: Instant?
        var lastSeen: Instant
        /// When the resource started, unless it has failed or stopped since.
        var startedAt: Instant?

        /// It is over when the resource has run steadily, or has not been stranded for a while.
        func isOver(at now: Instant) -> Bool {
            startedAt.map { now - $0 >= RestartBackoff.stableUptime } ?? false
                || strandedSince == nil && now - lastSeen > memory
        }

        var nextMove: Instant {
            lastMove.map { $0 + min(($0 - began) * 2, movePauses.upperBound) } ?? began + movePauses.lowerBound
        }
    }

    private static let pauses: ClosedRange<Duration> = .seconds(5)...(.seconds(300))
    private static let movePauses: ClosedRange<Duration> = .seconds(15)...(.seconds(3600))
    private static let memory: Duration = .seconds(600)

    private var outages: [String: Outage] = [:]
    /// The resources that this DC has seen running.
    private var haveRun: Set<String> = []

    /// Notes an operation's result. After a steady run, the next failure begins a new outage, with short pauses.
    mutating func record(_ report: ActionReport, at now: Instant) {
        guard !report.isCancellation else { return }
        let (resource, isFailure) = (report.key.resource, report.judgement.isFailure)
        if outages[resource]?.isOver(at: now) == true { outages[resource] = nil }
        if report.key.interval > .zero || report.key.operation == "start" && !isFailure { haveRun.insert(resource) }
        if isFailure || report.key.operation == "stop" {
            outages[resource]?.startedAt = nil
        } else if report.key.operation == "start" {
            outages[resource]?.startedAt = now
        }
    }

    /// Forgets the resources that have been deleted.
    mutating func forgetResources(unless isConfigured: (String) -> Bool) {
        haveRun = haveRun.filter(isConfigured)
        outages = outages.filter { isConfigured($0.key) }
    }

    /// Takes the stranded resources of a scheduler run, and returns which of them to retry now and which later.
    mutating func plan(_ stranded: [StrandedResource], at now: Instant, wallTime: WallTime) -> Plan {
        let names = Set(stranded.map(\.id))
        for (name, outage) in outages {
            if outage.strandedSince != nil, !names.contains(name) {
                outages[name]?.strandedSince = nil
                outages[name]?.lastSeen = now
            } else if outage.strandedSince == nil, outage.isOver(at: now) {
                outages[name] = nil
            }
        }
        var plan = Plan()
        for resource in stranded {
            var outage = outages[resource.id] ?? Outage(began: now, lastSeen: now)
            let since = outage.strandedSince ?? now
            let pause = min(max((since - outage.began) / 2, Self.pauses.lowerBound), Self.pauses.upperBound)
            // Clocks can be wrong in both directions, so they decide neither the earliest nor the latest time.
            func age(_ ban: StrandedResource.Ban) -> Duration {
                max(.seconds(wallTime.seconds) - .seconds(ban.failedAt.seconds), now - since)
            }
            let quiet = resource.bans.filter { !$0.movesOthers }
            let moving = resource.bans.filter { $0.movesOthers && haveRun.contains(resource.id) }
            // After an attempt, the whole pause applies. Otherwise slow failures would keep the cluster busy.
            let oldest = outage.hasRetried ? nil : quiet.filter(\.isStopped).map(age).max()
            let quietWait = quiet.isEmpty ? nil : pause - (oldest ?? now - since)
            let moveWait = moving.isEmpty ? nil : max(outage.nextMove, since + Self.pauses.lowerBound) - now
            guard let wait = [quietWait, moveWait].compactMap(\.self).min() else { continue }
            let moves = moveWait.map { $0 <= .zero } == true && moving.contains(where: \.isStopped)
            // A node on which the resource has only just failed should not get its turn before the others.
            let due = moves ? moving.filter(\.isStopped) : quiet.filter { $0.isStopped && age($0) >= pause / 2 }
            (outage.lastSeen, outage.startedAt) = (now, nil)
            if wait <= .zero, !due.isEmpty {
                plan.due[resource.id] = due.map(\.node)
                (outage.hasRetried, outage.strandedSince) = (true, nil)
                if moves { outage.lastMove = now }
            } else {
                // Without a wait, the resource is still stopping.
                let recheck = min(now - since, Self.pauses.upperBound)
                plan.later.append(PlannedRetry(resource: resource.id, wait: wait > .zero ? wait : recheck))
                outage.strandedSince = since
            }
            outages[resource.id] = outage
        }
        return plan
    }
}
