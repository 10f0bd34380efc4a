import AISServices
internal import Basics
import Replication

/// Keeps this node's log equal to those of the other members, and applies the entries that all of them have.
///
/// After each membership change, the members choose one log, copy it to those that differ, and then agree on whether
/// they may continue it (``ViewAgreement``).
struct Replica: Sendable {
    enum Effect: Sendable {
        case send(AISMessage)
        /// Store this token reservation, then call `reservationStored`.
        case storeReservation(UInt64)
        case applied(LogEntry, ServiceContext)
        /// The log was replaced by a snapshot, so local clients have missed replies. `hadOwnHistory` is set if the
        /// replaced log had continued after the node was separated from the others.
        case stateReplaced(hadOwnHistory: Bool)
        /// The members have agreed to continue the log. Entries that are not in it must be sent again.
        case configured
    }

    /// How many entries one call of `advance` may apply, and how many bytes of replies it may produce. A small request can
    /// take long or have a large reply.
    private static let batchLimit: (entries: UInt64, bytes: Int) = (32, 8 << 20)

    private let member: GroupMember
    private let incarnation: UInt64
    private let hasSafeDelivery: Bool
    private(set) var log: ReplicatedLog
    private(set) var clock = ClusterClock()
    private var reservation: TokenReservation
    private var transfer = StateTransfer<AISMessage.Summary, Never>()
    /// `nil` until the members have equal logs.
    private var agreement: ViewAgreement?
    /// The index of this view's first configuration entry.
    private var configuredIndex: UInt64 = 0
    private var confirmations: Confirmations
    private var sentStanding: AISMessage.Standing?

    init(
        member: GroupMember, incarnation: UInt64, services: [any ReplicatedService.Type], reservation: UInt64,
        hasSafeDelivery: Bool
    ) {
        self.member = member
        self.incarnation = incarnation
        self.hasSafeDelivery = hasSafeDelivery
        confirmations = Confirmations(of: member)
        log = ReplicatedLog(services: services)
        self.reservation = TokenReservation(stored: reservation)
    }

    var availability: Availability { agreement?.availability ?? .changing }

    /// Whether `advance` has left confirmed entries unapplied.
    var hasBacklog: Bool { min(confirmations.limit, log.end.index) > log.state.position.index }

    var members: [GroupMember] { transfer.view?.members ?? [] }

    mutating func viewChanged(_ view: GroupView?, now: Instant, wallTime: Int64) -> [Effect] {
        _ = transfer.begin(in: view)
        (agreement, sentStanding) = (nil, nil)
        confirmations = Confirmations(of: member)
        if view == nil { return [] }
        let summary = AISMessage.Summary(
            incarnation: incarnation, log: log.outline,
            tokenFloor: max(reservation.stored, UInt64(clamping: wallTime / 1000)), time: clock.time(at: now),
            hasSafeDelivery: hasSafeDelivery)
        return [.send(.summary(summary))]
    }

    /// Returns the message that announces this member's standing, unless the others already know it.
    mutating func announce(_ standing: AISMessage.Standing, wallTime: Int64) -> [Effect] {
        guard agreement != nil, standing != sentStanding else { return [] }
        sentStanding = standing
        var stamped = standing
        stamped.tokenFloor = UInt64(clamping: wallTime / 1000)
        return [.send(.standing(stamped))]
    }

    var needsStanding: Bool { agreement != nil && sentStanding == nil }

    mutating func reservationStored(_ ceiling: UInt64) { reservation.didStore(ceiling) }

    func needsSafeDelivery(_ entry: LogEntry) -> Bool { confirmations.acceptsSafeDelivery(of: entry) }

    /// See `AISNode.Event.deliveriesSafe`.
    mutating func deliveriesSafe() {
        if agreement?.configuration != nil { confirmations.reachedAllNodes(upTo: log.end.index) }
    }

    /// Handles a new ring, which may have the same view. The old ring's last messages were delivered without safety.
    mutating func ringChanged() { confirmations.requireConfirmation(upTo: log.end.index) }

    mutating func receive(
        _ message: AISMessage, from sender: GroupMember, now: Instant
    ) throws(DecodingFailure) -> [Effect] {
        switch message {
        case .summary(let summary): return transfer.add(summary, from: sender) ? compareLogs() : []
        case .transfer(let chosen): return transfer.phase == .receiving(from: sender) ? try adopt(chosen) : []
        case .standing(let standing):
            let isFirst = agreement?.configuration == nil
            guard let entry = agreement?.record(standing, from: sender) else { return [] }
            invariant(
                log.end.index &+ 1 == configuredIndex || !isFirst, "an entry precedes this view's first configuration")
            append(entry, now: now)
            return isFirst ? [.configured] : []
        case .entry(let entry): if agreement?.configuration != nil { append(entry, now: now) }
        case .confirmation(let index): confirmations.record(index, from: sender)
        }
        return []
    }

    /// Confirms the entries that have arrived, and applies those that all members have confirmed.
    mutating func advance() -> [Effect] {
        guard agreement?.configuration != nil else { return [] }
        var effects = reservation.extend(beyond: log.end.token).map { [Effect.storeReservation($0)] } ?? []
        // Entries from earlier views are confirmed only together with this view's configuration, so that no member can
        // apply one while another member still has an older epoch.
        let index = log.lastIndex(withTokenAtMost: reservation.stored - min(reservation.stored, confirmations.lead))
        if index >= configuredIndex, confirmations.confirm(upTo: index), members.count > 1 {
            effects.append(.send(.confirmation(index)))
        }
        let limit = min(confirmations.limit, log.state.position.index &+ Self.batchLimit.entries)
        var outputSize = 0
        while outputSize < Self.batchLimit.bytes,
            let (entry, context) = log.applyNext(upTo: limit, localNode: member.node)
        {
            invariant(
                log.state.position.token <= reservation.stored,
                "token \(log.state.position.token) was issued, but only \(reservation.stored) is on disk")
            invariant(
                confirmations.limit >= configuredIndex,
                "an entry was applied before all members had this view's configuration")
            for output in context.outputs { outputSize += output.frame.body.count }
            effects.append(.applied(entry, context))
        }
        return effects
    }

    private mutating func append(_ entry: LogEntry, now: Instant) {
        invariant(transfer.phase == .synchronized, "an entry is appended before the members have equal logs")
        log.append(entry)
        confirmations.appended(entry, at: log.end.index)
        clock.observe(log.end.time, at: now)
    }

    // MARK: - Choosing a log

    /// The member whose log has the latest epoch. That log contains every entry that any node can have applied.
    private var chosen: (member: GroupMember, report: AISMessage.Summary)? {
        transfer.summaries.all.max {
            ($0.report.log.epoch, $0.report.log.applied) < ($1.report.log.epoch, $1.report.log.applied)
        }
    }

    private mutating func compareLogs() -> [Effect] {
        guard let chosen else { return [] }
        let outlines = transfer.summaries.all.map(\.report.log)
        if outlines.allSatisfy({ $0.digests.last == chosen.report.log.digests.last }) {
            beginAgreement()
            return []
        }
        transfer.awaitState(from: chosen.member)
        guard chosen.member == member else { return [] }
        let snapshot = outlines.allSatisfy { $0.canCatchUp(with: chosen.report.log) } ? [] : log.state.snapshot
        return [.send(.transfer(.init(start: log.state.position, entries: log.unapplied, snapshot: snapshot)))]
    }

    private mutating func adopt(_ source: AISMessage.Transfer) throws(DecodingFailure) -> [Effect] {
        guard let chosen else { return [] }
        var effects: [Effect] = []
        if log.outline.canCatchUp(with: chosen.report.log) {
            log.replaceTail(after: source.start, with: source.entries)
        } else {
            let replaced = log.state.configuration
            try log.restore(source.snapshot, entries: source.entries)
            effects = [.stateReplaced(hadOwnHistory: !replaced.mayGrant && !replaced.unreachable.isEmpty)]
        }
        beginAgreement()
        return effects
    }

    private mutating func beginAgreement() {
        guard let view = transfer.view, let chosen else { return }
        invariant(agreement == nil, "the members agree twice in one view")
        _ = transfer.finish()
        agreement = ViewAgreement(view: view, summaries: transfer.summaries.all, chosen: chosen.report.log)
        configuredIndex = log.end.index &+ 1
        confirmations = Confirmations(
            of: member, among: members,
            usesSafeDelivery: members.count > 1 && transfer.summaries.all.allSatisfy(\.report.hasSafeDelivery))
    }
}
