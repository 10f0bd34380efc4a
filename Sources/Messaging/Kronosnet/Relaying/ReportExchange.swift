internal import Basics

/// Keeps the link matrix: decides when this node reports its links, and which reports of other nodes are current.
///
/// Reports are not acknowledged. A changed report is repeated at growing intervals instead.
struct ReportExchange {
    /// The delay that lets one report, or one evaluation of the matrix, cover changes that happen together.
    private static let gatheringTime: Duration = .milliseconds(5)
    private static let shortestRefresh: Duration = .seconds(5)
    private static let longestRefresh: Duration = .seconds(60)
    /// How long the report of an unreachable node is kept unless another node passes on a newer one.
    private static let retention: Duration = .seconds(16)

    private struct Stamp {
        var run: UInt16
        var number: UInt32
        var keptUntil: Instant
    }

    private let node: NodeID
    private(set) var matrix = LinkMatrix()
    private var stamps: [NodeID: Stamp] = [:]
    /// This node's last report. It is also its row in `matrix`, so that all nodes decide by the same values.
    private(set) var own: ReportMessage
    private var limit: TokenBucket
    private var reportAt: Instant?
    private var refreshAt: Instant?
    private var refreshInterval = Self.shortestRefresh
    private var evaluateAt: Instant?
    private var isPublished = true

    /// - Parameters:
    ///   - run: a random number for this run of the daemon.
    ///   - peerCount: the number of other nodes. All of them receive each report, so large clusters report less often.
    init(node: NodeID, run: UInt16, peerCount: Int) {
        self.node = node
        own = ReportMessage(origin: node, run: run, number: 0, report: LinkReport(paths: []))
        limit = TokenBucket(capacity: 4, refill: .milliseconds(25) * max(4, peerCount))
    }

    /// The time at which there is something to do. A refresh is not urgent, so it waits for the next round of pings.
    var deadline: Instant? { earliest(reportAt, evaluateAt) }

    // MARK: This node's report

    /// Records that this node's report is out of date.
    ///
    /// - Parameter delay: how long the new report may wait.
    mutating func ownReportChanged(now: Instant, delay: Duration = Self.gatheringTime) {
        reportAt = earliest(reportAt, max(now + delay, limit.availableAt))
    }

    func isReportDue(now: Instant) -> Bool { earliest(reportAt, refreshAt).map { $0 <= now } ?? false }

    /// Makes `report` this node's report, which the caller must send.
    mutating func publish(_ report: LinkReport, now: Instant) {
        let isChange = reportAt.take() != nil
        own = ReportMessage(origin: node, run: own.run, number: own.number &+ 1, report: report)
        store(report, of: node, now: now)
        limit.take(at: now)
        refreshInterval = isChange || hasFault ? Self.shortestRefresh : min(refreshInterval * 3, Self.longestRefresh)
        refreshAt = now + refreshInterval
    }

    /// Whether this node has a bad path to a running node. Its measurements are then of interest, and nodes that it
    /// cannot reach need fresh reports to keep them.
    private var hasFault: Bool {
        own.report.paths.contains { path in
            guard !path.works else { return path.links.contains { $0.state != .up } }
            return matrix.reports.values.contains { $0.path(to: path.peer)?.works == true }
        }
    }

    // MARK: Other nodes' reports

    /// Stores a report unless a newer one is known, and returns whether it did.
    ///
    /// - Parameter isFromOrigin: whether the sender made the report. Only then does it prove which run is current.
    mutating func accept(_ message: ReportMessage, isFromOrigin: Bool, now: Instant) -> Bool {
        if let known = stamps[message.origin] {
            guard known.run == message.run ? known.number < message.number : isFromOrigin else { return false }
        }
        stamps[message.origin] = Stamp(run: message.run, number: message.number, keptUntil: now + Self.retention)
        store(message.report, of: message.origin, now: now)
        return true
    }

    /// Drops the reports of nodes that have been out of reach for too long.
    mutating func expire(now: Instant) {
        for path in own.report.paths where path.works { stamps[path.peer]?.keptUntil = now + Self.retention }
        for (origin, stamp) in stamps where stamp.keptUntil <= now { forget(origin, now: now) }
    }

    /// Drops the report of a node, as when it has restarted.
    mutating func forget(_ origin: NodeID, now: Instant) {
        stamps[origin] = nil
        store(nil, of: origin, now: now)
    }

    private mutating func store(_ report: LinkReport?, of origin: NodeID, now: Instant) {
        if matrix.reports[origin]?.withoutMeasurements != report?.withoutMeasurements {
            evaluateAt = earliest(evaluateAt, now + Self.gatheringTime)
        }
        matrix.reports[origin] = report
        isPublished = false
    }

    /// Returns whether the matrix has changed in a way that can affect routes or the membership.
    mutating func takeEvaluation(now: Instant) -> Bool {
        guard let time = evaluateAt, time <= now else { return false }
        evaluateAt = nil
        return true
    }

    /// Returns the matrix if it has changed since the last call.
    mutating func takeUpdate() -> LinkMatrix? {
        guard !isPublished, evaluateAt == nil else { return nil }
        isPublished = true
        return matrix
    }
}

extension LinkReport {
    fileprivate var withoutMeasurements: LinkReport {
        LinkReport(paths: paths.map(\.withoutMeasurements), isQuorate: isQuorate, resourceCount: resourceCount)
    }
}

extension PathReading {
    /// This path without the values that vary from ping to ping.
    var withoutMeasurements: PathReading {
        var path = self
        for link in path.links.indices { (path.links[link].roundTrip, path.links[link].lossPercent) = (.zero, 0) }
        return path
    }
}
