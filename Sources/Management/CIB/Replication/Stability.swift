internal import ClusterTypes

/// Knows which changes of the configuration are on which member's disk, and which requests wait for that.
///
/// Changes of the configuration are counted from the moment the members were synchronised: all members count alike.
struct Stability: Sendable {
    /// What is on a disk, or should be.
    private struct Progress: Equatable {
        /// Changes of the configuration that this replica ever saw; says nothing to others.
        var generation: UInt64
        var lineage: CIBLineage
    }

    private struct MemberProgress {
        var member: GroupMember
        /// How many changes since the members were synchronised are on its disk; `nil` before it has said so.
        var index: UInt64?
        var lineage = CIBLineage.none
        /// Why it cannot write, and up to which change nobody should wait for it; `nil` while its disk works.
        var failure: (index: UInt64, reason: String)?
    }

    /// Why this node's disk does not have what it should.
    private struct Failure: Equatable {
        /// What could not be written; `nil` while a write is stuck, which holds up all later ones too.
        var generation: UInt64?
        var reason: String
    }

    private var present: Progress
    /// What is on this node's disk.
    private var stored: Progress
    private var underway: (id: CIBStoreID, progress: Progress)?
    private var nextID: UInt64 = 1
    /// What could not be written: not tried again before another change, or `retry`.
    private var failed: Progress?
    private var failure: Failure?
    private var reportedFailure: Failure?

    /// The generation that the members agreed on when they were synchronised last.
    private var base: UInt64 = 0
    private var reported: Progress?
    private var members: [MemberProgress] = []
    private var pending: [(request: CIBRequestID, summary: CIBChangeSummary, index: UInt64)] = []

    init(isStored: Bool, lineage: CIBLineage) {
        present = Progress(generation: 1, lineage: lineage)
        stored = Progress(generation: isStored ? 1 : 0, lineage: lineage)
    }
}

// MARK: - The document

extension Stability {
    var lineage: CIBLineage { present.lineage }

    mutating func take(_ lineage: CIBLineage) { present.lineage = lineage }

    /// The members draw this number, which is higher than all that they know.
    mutating func draw(_ number: UInt64) { present.lineage.draw(number) }

    /// The number that the members have drawn is that of their copy.
    mutating func takeDrawn() { present.lineage.number = present.lineage.drawn }

    mutating func configurationChanged() { present.generation += 1 }

    mutating func documentReplaced() { present.generation += 1 }

    /// The request of this node that made the last change of the configuration waits for the disks.
    mutating func await(_ request: CIBRequestID, _ summary: CIBChangeSummary) {
        pending.append((request, summary, present.generation - base))
    }

    /// Gives up waiting: the changes are not in the document any more.
    mutating func abandonPending() -> [CIBRequestID] {
        defer { pending = [] }
        return pending.map(\.request)
    }
}

// MARK: - The members

extension Stability {
    mutating func membersChanged() {
        members = []
        reported = nil
        reportedFailure = nil
    }

    /// All members hold the present document; what waits, waits for their disks from now on.
    mutating func synchronised(members: [GroupMember]) {
        base = present.generation
        // A write that failed is tried again: another member may wait for it.
        failed = nil
        if failure?.generation != nil { failure = nil }
        self.members = members.map { MemberProgress(member: $0) }
        for position in pending.indices { pending[position].index = 0 }
    }

    /// A member has that many changes on disk, and this lineage.
    mutating func memberStored(_ member: GroupMember, _ index: UInt64, _ lineage: CIBLineage) {
        for position in members.indices where members[position].member == member {
            members[position].index = max(members[position].index ?? 0, index)
            members[position].lineage = lineage
            members[position].failure = nil
        }
    }

    /// Ends the waiting of the requests that every member has stored or failed to store, and returns them in their order.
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

    /// Whether a request waits for disks.
    var isAwaited: Bool { !pending.isEmpty }

    /// Whether a number has been drawn that is not that of the copy yet.
    var hasDrawn: Bool { present.lineage.number != present.lineage.drawn }

    /// Whether every member has the number drawn last on disk.
    var isDrawnEverywhere: Bool { members.allSatisfy { $0.lineage.drawn >= present.lineage.drawn } }

    /// Whether that is the number of every copy on disk.
    var isLineageEverywhere: Bool { members.allSatisfy { $0.lineage.number >= present.lineage.drawn } }

    /// Whether another member has drawn or taken a number that this one has not.
    var isBehind: Bool { members.contains { $0.lineage > present.lineage } }

    /// A member could not write that many changes.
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

extension Stability {
    /// The write to begin now, and whether the document is to be written too: none while one is under way, or while the
    /// disk has everything.
    mutating func nextStore() -> (id: CIBStoreID, needsDocument: Bool)? {
        guard underway == nil, stored != present, failed != present else { return nil }
        let id = CIBStoreID(rawValue: nextID)
        nextID += 1
        underway = (id, present)
        return (id, stored.generation < present.generation)
    }

    /// A write ended; one that is not under way is ignored.
    ///
    /// - Parameter reason: why it failed; `nil` when it succeeded.
    /// - Returns: whether this is news for the log: the first failure for that reason, or the first success after one.
    mutating func storeEnded(_ id: CIBStoreID, failure reason: String?) -> Bool {
        guard let write = underway, write.id == id else { return false }
        underway = nil
        let isNews = reason != failure?.reason
        if reason == nil { stored = write.progress } else { failed = write.progress }
        failure = reason.map { Failure(generation: write.progress.generation, reason: $0) }
        return isNews
    }

    /// Declares the write under way stuck. Returns `false` when there is none, or it was declared so already.
    mutating func markStuck(reason: String) -> Bool {
        let stuck = Failure(generation: nil, reason: reason)
        guard underway != nil, failure != stuck else { return false }
        failure = stuck
        return true
    }

    /// Allows a write that failed to be tried again.
    mutating func retry() { failed = nil }

    /// What to report as stored, when there is something new to say. The report withdraws one of a failure.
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

    /// Up to which change the members should not wait for this disk and why, when there is something new to say.
    mutating func nextFailureReport() -> (index: UInt64, reason: String)? {
        guard let failure, failure != reportedFailure else { return nil }
        reportedFailure = failure
        return (failure.generation.map { $0 >= base ? $0 - base : 0 } ?? .max, failure.reason)
    }
}
