internal import Basics

/// Tracks which configuration changes each member has written to disk, and which requests are waiting for those writes.
///
/// A change is identified by its index. Counting starts again whenever the members synchronize their CIBs after a
/// membership change, so an index means the same change on all members.
struct DiskWriteTracker: Sendable {
    /// Identifies a state of the CIB, so that the state in memory can be compared with the state on disk.
    private struct Progress: Equatable {
        /// A local counter of all configuration changes that this replica has seen. It has no meaning on other nodes.
        var generation: UInt64
        var lineage: CIBLineage
    }

    private struct MemberProgress {
        var member: GroupMember
        /// How many configuration changes the member has written to disk since the members last synchronized their
        /// CIBs, or `nil` until the member has reported it.
        var index: UInt64?
        var lineage = CIBLineage.none
        /// The member's disk failure, or `nil` if its disk works. `index` is the last configuration change that the
        /// member failed to write. Changes up to that one are acknowledged without waiting for the member.
        var failure: (index: UInt64, reason: String)?
    }

    /// A failure of this node's disk.
    private struct Failure: Equatable {
        /// The value of the change counter (`Progress.generation`) that could not be written. It is `nil` if a write is
        /// hanging, which blocks all later changes too.
        var generation: UInt64?
        var reason: String
    }

    private var present: Progress
    /// The state on this node's disk.
    private var stored: Progress
    private var underway: (id: CIBStoreID, progress: Progress)?
    private var nextID: UInt64 = 1
    /// The CIB state whose write failed, if any. The write is not tried again until the CIB changes or `retry` is
    /// called.
    private var failed: Progress?
    private var failure: Failure?
    private var reportedFailure: Failure?

    /// The value of the change counter (`Progress.generation`) when the members last synchronized their CIBs.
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

    mutating func setLineage(_ lineage: CIBLineage) {
        invariant(
            lineage.reserved >= present.lineage.reserved,
            "lineage \(lineage) forgets a reservation of \(present.lineage)")
        present.lineage = lineage
    }

    /// Reserves `number` as the CIB's next generation number (see `CIBLineage`). The caller must choose a number that
    /// is higher than every member's reserved number.
    mutating func reserve(_ number: UInt64) {
        invariant(
            number > present.lineage.reserved || number == .max,
            "lineage \(number) is reserved after \(present.lineage)")
        present.lineage.reserve(number)
    }

    /// Makes the reserved generation number the current one for this node's CIB (see `CIBLineage`).
    mutating func adoptReservedLineage() {
        invariant(
            !members.isEmpty && isReservationOnAllDisks,
            "lineage \(present.lineage) is adopted before all members have reserved it")
        present.lineage.number = present.lineage.reserved
    }

    mutating func configurationChanged() { present.generation += 1 }

    mutating func documentReplaced() { present.generation += 1 }

    /// Holds back the reply to the local request that made the latest configuration change, until all members have
    /// written that change to disk.
    mutating func await(_ request: CIBRequestID, _ summary: CIBChangeSummary) {
        invariant(
            present.generation - base > pending.last?.index ?? 0,
            "a request waits for the same disk write as an earlier change")
        pending.append((request, summary, present.generation - base))
    }

    /// Removes and returns all requests that are waiting for disk writes. Call it when another member's CIB has
    /// replaced this node's, so that their changes are lost.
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

    /// Records that `members` now all have the same CIB. Requests that are still waiting for disk writes now wait until
    /// these members have written that CIB.
    mutating func synchronized(members: [GroupMember]) {
        base = present.generation
        // Retry a failed write, because another member may be waiting for it.
        failed = nil
        if failure?.generation != nil { failure = nil }
        self.members = members.map { MemberProgress(member: $0) }
        for position in pending.indices { pending[position].index = 0 }
    }

    /// Records a member's report of what is on its disk: the configuration changes up to number `index`, and the CIB
    /// generation numbers in `lineage`.
    mutating func memberStored(_ member: GroupMember, _ index: UInt64, _ lineage: CIBLineage) {
        for position in members.indices where members[position].member == member {
            members[position].index = max(members[position].index ?? 0, index)
            members[position].lineage = lineage
            members[position].failure = nil
        }
    }

    /// Removes and returns, in order, the requests that no longer wait for a disk: every member has either written the
    /// change or reported that it cannot.
    mutating func takeStored() -> [(CIBRequestID, CIBChangeSummary)] {
        invariant(!members.isEmpty, "changes are acknowledged without any member's disk")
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
    var hasWaitingRequests: Bool { !pending.isEmpty }

    /// Whether a new CIB generation number (`CIBLineage`) has been reserved but not yet adopted.
    var hasReservedLineage: Bool { present.lineage.number != present.lineage.reserved }

    /// Whether every member has written the reservation of the latest CIB generation number (`CIBLineage`) to disk.
    var isReservationOnAllDisks: Bool { members.allSatisfy { $0.lineage.reserved >= present.lineage.reserved } }

    /// Whether every member has adopted the latest CIB generation number (`CIBLineage`) and written it to disk.
    var isLineageOnAllDisks: Bool { members.allSatisfy { $0.lineage.number >= present.lineage.reserved } }

    /// The members that have written both the CIB on which the members synchronized and the latest reservation.
    var nodesWithReservedCopy: [NodeID] {
        members.filter { $0.index != nil && $0.lineage.reserved >= present.lineage.reserved }.map(\.member.node)
    }

    /// Whether another member is ahead of this node in reserving or adopting a CIB generation number (`CIBLineage`).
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
        invariant(
            stored.generation <= present.generation,
            "the disk has change \(stored.generation), but memory only \(present.generation)")
        let id = CIBStoreID(rawValue: nextID)
        nextID += 1
        underway = (id, present)
        return (id, stored.generation < present.generation)
    }

    /// Records the end of a write. An unknown write ID is ignored.
    ///
    /// - Parameter reason: Why the write failed, or `nil` if it succeeded.
    /// - Returns: Whether the result should be logged. That is the case for a failure with a new reason, and for the
    ///   first success after a failure.
    mutating func storeEnded(_ id: CIBStoreID, failure reason: String?) -> Bool {
        guard let write = underway, write.id == id else { return false }
        underway = nil
        invariant(
            write.progress.generation >= stored.generation,
            "change \(write.progress.generation) was written over change \(stored.generation)")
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

    /// Returns what this node should report to the members about its disk, or `nil` if there is nothing new. Such a
    /// report also withdraws an earlier report of a disk failure.
    ///
    /// - Returns: The number of configuration changes written since the members last synchronized their CIBs (`index`),
    ///   and the CIB generation numbers on disk (`lineage`).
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

    /// Returns this node's disk failure if it has not been reported to the members yet, and otherwise `nil`. The
    /// members then acknowledge the configuration changes up to number `index` without waiting for this node.
    mutating func nextFailureReport() -> (index: UInt64, reason: String)? {
        guard let failure, failure != reportedFailure else { return nil }
        reportedFailure = failure
        return (failure.generation.map { $0 >= base ? $0 - base : 0 } ?? .max, failure.reason)
    }
}
