import ClusterTypes
import Scheduler

/// The DC's announcement of when it will retry a resource.
struct PlannedRetry: Sendable, Equatable {
    var resource: String
    var wait: Duration
}

/// Decides when to clear the failures of resources that have no node left, so that the cluster never gives up.
///
/// The pause between two attempts is half the time that the resource has been down. A resource therefore returns soon
/// after a short fault, and one that is broken for good causes little work.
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
        var lastRetry: Instant?
        /// When the resource was first found stranded after the last retry.
        var strandedSince: Instant?
        var lastSeen: Instant
    }

    private static let pauses: ClosedRange<Duration> = .seconds(5)...(.seconds(300))
    /// An outage is over when its resource has not been stranded for this long.
    private static let memory: Duration = .seconds(120)

    private var outages: [String: Outage] = [:]

    /// Takes the stranded resources of a scheduler run, and returns which of them to retry now and which later.
    mutating func plan(_ stranded: [StrandedResource], at now: Instant, wallTime: WallTime) -> Plan {
        let names = Set(stranded.map(\.id))
        for (name, outage) in outages {
            if outage.strandedSince == nil, now - outage.lastSeen > Self.memory {
                outages[name] = nil
            } else if outage.strandedSince != nil, !names.contains(name) {
                outages[name]?.strandedSince = nil
                outages[name]?.lastSeen = now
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
            let oldest = resource.bans.filter(\.isStopped).map(age).max() ?? now - since
            let wait = max(pause - oldest, outage.lastRetry.map { pause - (now - $0) } ?? .zero)
            // A node on which the resource has only just failed should not get its turn before the others.
            let nodes = resource.bans.filter { $0.isStopped && age($0) >= pause / 2 }.map(\.node)
            outage.lastSeen = now
            if wait <= .zero, !nodes.isEmpty {
                plan.due[resource.id] = nodes
                (outage.lastRetry, outage.strandedSince) = (now, nil)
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
