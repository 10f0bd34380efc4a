internal import ClusterTypes

/// Tracks which configuration changes each member has written to disk, and which requests are waiting for that.
///
/// Changes are counted from the last synchronization, so all members use the same numbers.
struct DiskWriteTracker: Sendable {
    /// A state of the CIB that is or should be on disk.
    private struct Progress: Equatable {
        /// A local counter of all configuration changes that this replica has seen. It has no meaning on other nodes.
        var generation: UInt64
        var lineage: CIBLineage
    }

    private struct MemberProgress {
        var member: GroupMember
        /// The number of configuration changes since the last synchronization that are on the member's disk, or `nil`
        /// until the member has reported it.
        var index: UInt64?
        var lineage = CIBLineage.none
        /// The member's disk failure, or `nil` if its disk works. Changes up to `index` are acknowledged without
        /// waiting for this member.
        var failure: (index: UInt64, reason: String)?
    }

    /// A failure of this node's disk.
    private struct Failure: Equatable {
        /// The generation that could not be written, or `nil` if a write is hanging, which blocks all later generations
        /// too.
        var generation: UInt64?
        var reason: String
    }

    private var present: Progress
    /// The state on this node's disk.
    private var stored: Progress
    private var underway: (id: CIBStoreID, progress: Progress)?
    private var nextID: UInt64 = 1
    /// The state that could not be written. It is not tried again until another change or a call to `retry`.
    private var failed: Progress?
    private var failure: Failure?
    private var reportedFailure: Failure?

    /// The generation at the last synchronization.
    private var base: UInt64 = 0
    private var reported: Progress?
    private var members: [MemberProgress] = []
    private var pending: [(request: CIBRequestID, summary: CIBChangeSummary, index: UInt64)] = []

    init(isStored: Bool, lineage: CIBLineage) {
        present = Progress(generation: 1, lineage: lineage)
        stored = Progress(generation: isStored ? 1 : 0, lineage: lineage)
    }
}

// MARK: - The CIB

extension DiskWriteTracker {
    var lineage: CIBLineage { present.lineage }

    mutating func take(_ lineage: CIBLineage) { present.lineage = lineage }

    /// Reserves a lineage number, which is higher than any that the members know.
    mutating func draw(_ number: UInt64) { present.lineage.draw(number) }

    /// Adopts the reserved number as the lineage of this copy.
    mutating func adoptReservedLineage() { present.lineage.number = present.lineage.drawn }

    mutating func configurationChanged() { present.generation += 1 }

    mutating func documentReplaced() { present.generation += 1 }

    /// Records that a local request, which made the latest configuration change, must wait until all members have
    /// written that change.
    mutating func await(_ request: CIBRequestID, _ summary: CIBChangeSummary) {
        pending.append((request, summary, present.generation - base))
    }

    /// Removes and returns all waiting requests, because their changes are no longer in the CIB.
    mutating func abandonPending() -> [CIBRequestID] {
        defer { pending = [] }
        return pending.map(\.request)
    }
}

// MARK: - The members

extension DiskWriteTracker {
    mutating func membersChanged() {
        members = []
        reported = nil
        reportedFailure = nil
    }

    /// Records that all members have the current CIB. Waiting requests now wait for these members' disks.
    mutating func synchronised(members: [GroupMember]) {
        base = present.generation
        // Retry a failed write, because another member may be waiting for it.
        failed = nil
        if failure?.generation != nil { failure = nil }
        self.members = members.map { MemberProgress(member: $0) }
        for position in pending.indices { pending[position].index = 0 }
    }

    /// Records that a member has written `index` changes and the given lineage to disk.
    mutating func memberStored(_ member: GroupMember, _ index: UInt64, _ lineage: CIBLineage) {
        for position in members.indices where members[position].member == member {
            members[position].index = max(members[position].index ?? 0, index)
            members[position].lineage = lineage
            members[position].failure = nil
        }
    }

    /// Removes and returns, in order, the waiting requests that every member has stored or failed to store.
    mutating func takeStored() -> [(CIBRequestID, CIBChangeSummary)] {
        var everywhere = UInt64.max
        for member in members {
            guard let index = [member.index, member.failure?.index].compactMap(\.self).max() else { return [] }
            everywhere = min(everywhere, index)
        }
        let done = pending.prefix { $0.index <= everywhere }
        pending.removeFirst(done.count)
        return done.map { ($0.request, $0.summary) }
    }

    /// Whether any request is waiting for disk writes.
    var isAwaited: Bool { !pending.isEmpty }

    /// Whether a lineage number has been reserved but not yet adopted.
    var hasReservedLineage: Bool { present.lineage.number != present.lineage.drawn }

    /// Whether every member has the latest reserved number on disk.
    var isReservationOnAllDisks: Bool { members.allSatisfy { $0.lineage.drawn >= present.lineage.drawn } }

    /// Whether every member has adopted the latest reserved lineage number and written it to disk.
    var isLineageOnAllDisks: Bool { members.allSatisfy { $0.lineage.number >= present.lineage.drawn } }

    /// Whether another member has reserved or adopted a lineage number that this node has not.
    var isBehind: Bool { members.contains { $0.lineage > present.lineage } }

    /// Records that a member failed to write the changes up to `index`.
    mutating func memberFailed(_ member: GroupMember, _ index: UInt64, reason: String) {
        for position in members.indices where members[position].member == member {
            members[position].failure = (index, reason)
        }
    }

    /// The members whose last write failed or is stuck.
    var diskFailures: [(node: NodeID, reason: String)] {
        members.compactMap { progress in progress.failure.map { (progress.member.node, $0.reason) } }
    }
}

// MARK: - This node's disk

extension DiskWriteTracker {
    /// Returns the write to start now and whether it includes the CIB itself. Returns `nil` if a write is in progress
    /// or the disk is up to date.
    mutating func nextStore() -> (id: CIBStoreID, needsDocument: Bool)? {
        guard underway == nil, stored != present, failed != present else { return nil }
        let id = CIBStoreID(rawValue: nextID)
        nextID += 1
        underway = (id, present)
        return (id, stored.generation < present.generation)
    }

    /// Records the end of a write. An unknown write ID is ignored.
    ///
    /// - Parameter reason: Why the write failed, or `nil` if it succeeded.
    /// - Returns: Whether to log the result, which is true for the first failure with that reason and the first success
    ///   after a failure.
    mutating func storeEnded(_ id: CIBStoreID, failure reason: String?) -> Bool {
        guard let write = underway, write.id == id else { return false }
        underway = nil
        let isNews = reason != failure?.reason
        if reason == nil { stored = write.progress } else { failed = write.progress }
        failure = reason.map { Failure(generation: write.progress.generation, reason: $0) }
        return isNews
    }

    /// Marks the current write as stuck. Returns `false` if there is none or it was already marked.
    mutating func markStuck(reason: String) -> Bool {
        let stuck = Failure(generation: nil, reason: reason)
        guard underway != nil, failure != stuck else { return false }
        failure = stuck
        return true
    }

    /// Allows a failed write to be retried.
    mutating func retry() { failed = nil }

    /// Returns the progress to report to the members: the number of changes on this node's disk since the last
    /// synchronization, and the stored lineage. Returns `nil` if there is nothing new. The report cancels an earlier
    /// failure report.
    mutating func nextReport() -> (index: UInt64, lineage: CIBLineage)? {
        if underway == nil, stored == present { failure = nil }
        let hasRecovered = failure == nil && reportedFailure != nil
        guard stored.generation >= base, stored.lineage == present.lineage, stored != reported || hasRecovered else {
            return nil
        }
        reported = stored
        reportedFailure = nil
        return (stored.generation - base, stored.lineage)
    }

    /// Returns this node's disk failure to report to the members, or `nil` if there is no new one. Changes up to
    /// `index` are then acknowledged without waiting for this node.
    mutating func nextFailureReport() -> (index: UInt64, reason: String)? {
        guard let failure, failure != reportedFailure else { return nil }
        reportedFailure = failure
        return (failure.generation.map { $0 >= base ? $0 - base : 0 } ?? .max, failure.reason)
    }
}
