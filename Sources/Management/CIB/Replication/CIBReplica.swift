package import Basics
package import Replication
internal import XMLTree

/// One node's copy of the CIB, kept identical to the other members' copies by totally ordered multicast.
///
/// Every change is a message to the CPG group, which each member applies in the same order. After a membership change,
/// the members compare versions and digests. If they differ, the member with the best copy sends it, and new changes
/// are queued until the transfer completes. A configuration change is acknowledged once every current member has
/// written it to disk or has reported a disk failure (`diskFailures`).
///
/// 1. Messages travel through a `GroupChannel`, so a request is applied exactly once. If its sender dies, it is applied
///   either everywhere or nowhere.
/// 2. The best copy has the highest `ReplicaRank`, with ties going to the lowest member. Lineage is compared before the
///   version. A node that lost its disk receives the others' copy, and an administrator can override the choice by
///   raising `admin_epoch`.
/// 3. A member that was synchronized in the previous membership reports that membership's ID instead of a digest. If
///   all members report the same ID, their copies are equal, so a failover does not wait for digests. Otherwise all
///   members send their digests.
/// 4. A change that was applied but not yet acknowledged survives membership changes. It is acknowledged once the new
///   members also have it on disk, or rejected as `.superseded` if another partition's copy wins.
///
/// - Source: Birman and Joseph 1987 (virtual synchrony). The messaging layer provides message order and memberships.
package struct CIBReplica: Sendable {
    package enum Event: Sendable, Equatable {
        /// The CPG group's membership changed. The view lists the new members, or is `nil` if this node has left the
        /// group. `othersAreDown` is true if every configured node outside the group was fenced or shut down cleanly.
        case viewChanged(GroupView?, othersAreDown: Bool)
        /// The quorum state or vote counts changed. After a new Totem ring forms, this event arrives before
        /// `viewChanged`.
        case quorumChanged(QuorumView)
        /// Reports, between membership changes, whether every configured node outside the group is known to be down.
        case othersAreDown(Bool)
        /// A replica's message (possibly this node's own) has arrived. All members receive the messages in the same
        /// order.
        case messageDelivered(from: GroupMember, ReplicaMessage)
        /// A message that this replica sent will not be delivered, for the given reason.
        case undelivered(ReplicaMessage, SendFailure)
        /// This node could not read a message that other members may have applied.
        case messageMissed
        /// A client or the daemon itself requests a change to the CIB. An `acknowledge` effect with the same ID
        /// follows. If `isForCurrentGroup` is true and the membership changes before the change is applied, it is
        /// rejected as `.superseded` and no node applies it.
        case changeRequested(CIBRequestID, CIBChange, isForCurrentGroup: Bool = false)
        /// The disk write that the `store` effect with this ID requested has completed durably.
        case stored(CIBStoreID)
        /// The disk write with this ID failed for the given reason. The replica retries at the next change or at
        /// `storeTimedOut`.
        case storeFailed(CIBStoreID, String)
        /// The disk is slow or still failing: `storeTimeout` has passed since the last `store` effect or `storeFailed`
        /// event, and no write has succeeded.
        case storeTimedOut
    }

    package enum Effect: Sendable, Equatable {
        case send(ReplicaMessage)
        /// Send these change requests again, ahead of newer messages. The membership changed after they were delivered
        /// but before they could be applied.
        case resend([ReplicaMessage])
        /// This member sent an invalid CIB, so the replica cannot be synchronized with it.
        case reject(GroupMember, DecodingFailure)
        /// Write the CIB (without status) to disk and then its lineage (generation number), and report `stored` or
        /// `storeFailed`. If the CIB is `nil`, write only the lineage. Only one write is outstanding at a time.
        case store(CIBStoreID, CIBDocument?, CIBLineage)
        /// A change was applied to the CIB.
        case applied(CIBChangeSummary, from: GroupMember)
        /// The whole CIB was replaced by the best copy in the group.
        case adopted(CIBVersion)
        /// All members now have the same CIB, and changes are being applied again. This is emitted after every
        /// membership change.
        case synchronized
        /// A local request has been applied on every member. Its `acknowledge` is waiting for their disk writes.
        case awaitingDisks(CIBRequestID, CIBChangeSummary)
        case acknowledge(CIBRequestID, CIBOutcome)
        case report(CIBReport)
    }

    /// The current CIB. Between a membership change and `synchronized`, it may be replaced by a better copy.
    package private(set) var document: CIBDocument

    private let member: GroupMember
    private var transfer = StateTransfer<ReplicaVersion, ReplicaMessage.RequestedChange>()
    private var hasMissedMessage = false
    private var quorum: QuorumView?
    private var othersAreDown = false
    /// The members whose copy of the CIB was already synchronized in the previous membership, rather than just loaded
    /// from disk.
    private var previouslySynced: Set<GroupMember> = []
    /// The number of members whose disk records that they have been in a partition that was allowed to change the CIB
    /// (`CIBLineage.isRemembered`). A member with a new disk is not counted, because it may have lost acknowledged
    /// changes. In a new cluster, all members count.
    private var intactDiskCount = 0
    /// Whether no member's CIB has a generation number (`CIBLineage`) yet, as in a new cluster.
    private var isNew = false
    /// The CIB generation number (`CIBLineage`) to reserve if this partition is primary, or `nil` once it is reserved.
    private var nextLineage: UInt64?
    /// The members whose own CIB already equaled the winning copy when the members last compared their copies, in
    /// ascending order.
    package private(set) var holders: [GroupMember] = []
    private var diskWrites: DiskWriteTracker

    /// Creates the replica from what this node has on disk.
    ///
    /// - Parameters:
    ///   - member: This node's identity in the CPG group.
    ///   - document: The CIB loaded from disk, or a new one.
    ///   - storedVersion: The version on this node's disk, or `nil` if there is none.
    ///   - lineage: The lineage of the CIB on disk.
    package init(
        member: GroupMember, document: CIBDocument, storedVersion: CIBVersion?, lineage: CIBLineage = .none
    ) {
        self.member = member
        self.document = document
        let isStored = storedVersion?.sameConfiguration(as: document.version) ?? false
        diskWrites = DiskWriteTracker(isStored: isStored, lineage: storedVersion == nil ? lineage.withoutCopy : lineage)
    }

    /// Whether all current members are known to have this CIB.
    package var isSynchronized: Bool { transfer.phase == .synchronized }

    private var members: [GroupMember] { transfer.view?.members ?? [] }

    /// How long an acknowledgment waits for a disk write, and also the delay before a failed write is retried. It is
    /// well below typical operation timeouts, because an agent may change the configuration while it recovers a
    /// resource.
    package static let storeTimeout = Duration.seconds(5)

    /// The members that currently cannot write the CIB, with the reason.
    package var diskFailures: [(node: NodeID, reason: String)] { diskWrites.diskFailures }

    /// Handles one event. Returns the effects that the caller must carry out, in order, such as sending or storing.
    package mutating func receive(_ event: Event) -> [Effect] {
        var effects: [Effect] = []
        switch event {
        case .viewChanged(let view, let othersAreDown):
            self.othersAreDown = othersAreDown
            change(to: view, &effects)
        case .quorumChanged(let view):
            quorum = view
            // For a new ring, wait for its group view, because the membership may be about to change.
            guard view.ring == transfer.view?.ring else { break }
            advance(&effects)
        case .othersAreDown(let areOff):
            guard areOff != othersAreDown else { break }
            othersAreDown = areOff
            advance(&effects)
        case .messageDelivered(let sender, let message): process(message, from: sender, &effects)
        case .undelivered(let message, let failure): refuse(message, failure, &effects)
        case .messageMissed: hasMissedMessage = true
        case .changeRequested(let request, let change, let isForCurrentGroup):
            effects.append(
                .send(.change(.init(request: request, change: change, isForCurrentGroup: isForCurrentGroup))))
        case .stored(let store):
            if diskWrites.storeEnded(store, failure: nil) { effects.append(.report(.storedAgain)) }
            reportDiskProgress(&effects)
        case .storeFailed(let store, let reason):
            if diskWrites.storeEnded(store, failure: reason) { effects.append(.report(.notStored(reason))) }
            reportDiskProgress(&effects)
        case .storeTimedOut:
            let reason = "the write has not completed after \(Self.storeTimeout.components.seconds) s"
            if diskWrites.markStuck(reason: reason) { effects.append(.report(.notStored(reason))) }
            diskWrites.retry()
            reportDiskProgress(&effects)
        }
        return effects
    }
}

// MARK: - Requests

extension CIBReplica {
    private func refuse(_ message: ReplicaMessage, _ cause: SendFailure, _ effects: inout [Effect]) {
        guard case .change(let requested) = message else { return }
        let failure = CIBFailure(cause == .viewEnded ? .superseded : .malformed, "the change was not applied: \(cause)")
        effects.append(.acknowledge(requested.request, .refused(failure)))
    }

    /// Sends a message to all current members. Does nothing if this node is not in the group.
    private func multicast(_ message: ReplicaMessage, _ effects: inout [Effect]) {
        if transfer.view != nil { effects.append(.send(message)) }
    }
}

// MARK: - Membership changes

extension CIBReplica {
    private mutating func change(to view: GroupView?, _ effects: inout [Effect]) {
        let common = origin
        hasMissedMessage = false
        previouslySynced = []
        let unapplied = transfer.begin(in: view).filter { $0.sender == member }.map { ReplicaMessage.change($0.update) }
        // Resend before any acknowledgment, because an acknowledgment may trigger newer requests.
        effects.append(.resend(unapplied.filter { $0.lifetime == .untilDelivered }))
        if view != nil {
            diskWrites.membersChanged()
            nextLineage = nil
            multicast(.copy(ownCopy(digest: common ?? document.replicaDigest)), &effects)
        }
        for lapsed in unapplied where lapsed.lifetime != .untilDelivered { refuse(lapsed, .viewEnded, &effects) }
    }

    /// What this member reports in place of a digest, which also marks its copy as that of a running cluster.
    ///
    /// Just after a change, a restarted daemon's copy has the same version, but no status. It must not win, even if that
    /// daemon has been alone for a moment, or if this member has had no time to finish the membership without it.
    private var origin: String? {
        guard let view = transfer.view, !hasMissedMessage,
            !document.status.children.isEmpty || isSynchronized && view.members.count > 1
        else { return nil }
        return ReplicaVersion.viewPrefix + "\(view.id)" + (isSynchronized ? "" : " on \(member)")
    }

    private func ownCopy(digest: String) -> ReplicaVersion {
        ReplicaVersion(version: document.version, lineage: diskWrites.lineage, digest: digest)
    }

    /// Compares the members' CIB summaries once all have arrived. If the CIBs differ, the member with the best one
    /// sends it.
    private mutating func compare(_ effects: inout [Effect]) {
        let reported = transfer.summaries.all.map { ($0.member, $0.report) }
        guard let best = ReplicaRank.best(of: reported, previouslySynced: previouslySynced) else { return }
        holders = reported.filter { $0.1.isSameDocument(as: best.1) }.map(\.0)
        invariant(holders.contains(best.0), "\(best.0) does not hold the CIB that it won with")
        isNew = reported.allSatisfy { $0.1.lineage == .none }
        intactDiskCount = reported.count { isNew || $0.1.lineage.isRemembered }
        if holders.count == reported.count {
            diskWrites.setLineage(commonLineage(best.1))
            synchronize(&effects)
            return
        }
        if reported.contains(where: { $0.1.namesMembership }) {
            previouslySynced = Set(reported.filter { $0.1.namesMembership }.map(\.0))
            transfer.discardSummaries()
            multicast(.copy(ownCopy(digest: document.replicaDigest)), &effects)
            return
        }
        transfer.awaitState(from: best.0)
        if best.0 == member { multicast(.document(document.root), &effects) }
    }

    private mutating func adopt(_ best: CIBDocument, from sender: GroupMember, _ effects: inout [Effect]) {
        guard let chosen = transfer.summaries[sender], let own = transfer.summaries[member] else { return }
        diskWrites.setLineage(commonLineage(chosen))
        if chosen.isSameDocument(as: own) { return }
        effects.append(.report(.adopting(best.version, instead: document.version, from: sender)))
        document = best
        diskWrites.documentReplaced()
        effects.append(.adopted(best.version))
        for request in diskWrites.abandonPending() {
            let failure = CIBFailure(
                .superseded,
                "the change was applied on this node, but was lost when the cluster merged with nodes whose CIB took precedence"
            )
            effects.append(.acknowledge(request, .refused(failure)))
        }
    }

    /// Returns this node's new lineage (CIB generation numbers) after the members have chosen the winning CIB: that
    /// CIB's number, and the highest number that any member has reserved. All members get the same result.
    private func commonLineage(_ chosen: ReplicaVersion) -> CIBLineage {
        CIBLineage(
            chosen.lineage.number, reserved: transfer.summaries.all.map(\.report.lineage.reserved).max() ?? 0,
            isRemembered: diskWrites.lineage.isRemembered)
    }

    private mutating func synchronize(_ effects: inout [Effect]) {
        let held = transfer.finish()
        invariant(members.contains(member), "this replica is synchronized with a group that it is not in")
        diskWrites.synchronized(members: members)
        nextLineage = diskWrites.lineage.reserved < .max ? diskWrites.lineage.reserved + 1 : .max
        advanceLineage()
        effects.append(.synchronized)
        for (sender, requested) in held { apply(requested.change, requested.request, from: sender, &effects) }
        advance(&effects)
    }

    /// The inputs that decide whether the current membership is primary, or `nil` until the CIB is synchronized and the
    /// quorum state is known.
    private var primaryMembership: PrimaryMembership? {
        guard isSynchronized, let quorum else { return nil }
        let nodes = members.map(\.node)
        return PrimaryMembership(
            nodes: nodes, intactDiskCount: intactDiskCount, isNew: isNew, view: quorum, othersAreDown: othersAreDown)
    }

    /// Whether this partition is the only one that can act for the cluster (see `PrimaryMembership`).
    private var isPrimary: Bool { primaryMembership?.isPrimary ?? false }

    /// Whether changes made in this partition are certain to survive a later merge with another partition. For a
    /// configuration change, the caller must also check that every member has written it to disk.
    private var promises: Bool { primaryMembership?.isDurable ?? false }

    /// Whether this partition is primary and every member has written the CIB's new generation number (`CIBLineage`) to
    /// disk. No older copy of the CIB can then win against this one when partitions merge.
    package var isDurable: Bool { nextLineage == nil && isPrimary && diskWrites.isLineageOnAllDisks }

    /// The members of a primary partition whose disks have every durable change, whatever the other disks do. A
    /// generation number that such a member reserves later is higher than any that another member can have adopted.
    package var nodesWithCopyOnDisk: [NodeID] {
        nextLineage == nil && isPrimary ? diskWrites.nodesWithReservedCopy : []
    }

    /// Whether a configuration change would be durable if it were made now, or `nil` while the members are comparing
    /// their copies. Only the acknowledgment is certain, because a node or a disk may just have failed.
    package var acceptsDurableChanges: Bool? { primaryMembership.map { $0.isDurable && diskFailures.isEmpty } }

    /// Whether no member is known to have ever been in a primary partition, as while a cluster is being set up.
    package var isInNewCluster: Bool { diskWrites.lineage == .none }

    /// Moves the CIB to a new generation number (`CIBLineage`): first reserves the number, and adopts it once every
    /// member has the reservation on disk. This happens if the partition is primary, or to catch up with another
    /// member.
    ///
    /// Changes are applied in the meantime, so a hung disk delays only the guarantee that they are durable.
    private mutating func advanceLineage() {
        guard isSynchronized, nextLineage != nil || diskWrites.hasReservedLineage, isPrimary || diskWrites.isBehind
        else {
            return
        }
        if let next = nextLineage {
            nextLineage = nil
            diskWrites.reserve(next)
        }
        if diskWrites.isReservationOnAllDisks { diskWrites.adoptReservedLineage() }
    }

    /// Continues after a change, a disk write or a quorum update. Advances the CIB's generation number, starts pending
    /// disk writes, and acknowledges the requests that have nothing left to wait for.
    private mutating func advance(_ effects: inout [Effect]) {
        advanceLineage()
        reportDiskProgress(&effects)
        // In a primary membership, the acknowledgment waits for the lineage so that it can guarantee durability.
        guard isSynchronized, diskWrites.hasWaitingRequests else { return }
        let disksWork = diskFailures.isEmpty
        guard !isPrimary || isDurable || !disksWork else { return }
        invariant(!promises || !disksWork || isDurable, "durability is promised before the lineage is on all disks")
        for (request, summary) in diskWrites.takeStored() {
            effects.append(.acknowledge(request, .done(summary, isDurable: promises && disksWork)))
        }
    }
}

// MARK: - Messages

extension CIBReplica {
    private mutating func process(_ message: ReplicaMessage, from sender: GroupMember, _ effects: inout [Effect]) {
        switch (transfer.phase, message) {
        case (.comparing, .copy(let copy)):
            if transfer.add(copy, from: sender) { compare(&effects) }
        case (.receiving(let holder), .document(let root)) where holder == sender:
            do {
                adopt(try CIBDocument(root), from: sender, &effects)
                synchronize(&effects)
            } catch {
                effects.append(.reject(sender, DecodingFailure(message: "its CIB is not valid: \(error)", offset: 0)))
            }
        case (.comparing, .change(let requested)), (.receiving, .change(let requested)):
            transfer.hold(requested, from: sender)
        case (.synchronized, .change(let requested)):
            apply(requested.change, requested.request, from: sender, &effects)
            advance(&effects)
        case (.synchronized, .onDisk(let index, let lineage)):
            diskWrites.memberStored(sender, index, lineage)
            advance(&effects)
        case (.synchronized, .notStored(let index, let reason)):
            diskWrites.memberFailed(sender, index, reason: reason)
            advance(&effects)
        case (.outside, _), (.comparing, _), (.receiving, _), (.synchronized, _):
            break  // A synchronized member sends no other message in this phase.
        }
    }

    private mutating func apply(
        _ change: CIBChange, _ request: CIBRequestID, from sender: GroupMember, _ effects: inout [Effect]
    ) {
        invariant(isSynchronized, "a change is applied before the members have equal CIBs")
        let isOwn = sender == member
        do {
            let summary = try document.apply(change)
            if summary.changedConfiguration { diskWrites.configurationChanged() }
            if !summary.isEmpty { effects.append(.applied(summary, from: sender)) }
            guard isOwn else { return }
            if summary.changedConfiguration {
                diskWrites.await(request, summary)
                effects.append(.awaitingDisks(request, summary))
            } else {
                // The status section is never stored, so no disk can bring back an older one. A change with no effect
                // may repeat one that a disk has not stored.
                let isDurable = promises && (summary.changedStatus || diskFailures.isEmpty)
                effects.append(.acknowledge(request, .done(summary, isDurable: isDurable)))
            }
        } catch {
            if isOwn { effects.append(.acknowledge(request, .refused(error))) }
        }
    }

    /// Starts any pending disk write, and reports this node's write progress to the members.
    private mutating func reportDiskProgress(_ effects: inout [Effect]) {
        guard isSynchronized else { return }
        if let (store, needsDocument) = diskWrites.nextStore() {
            effects.append(.store(store, needsDocument ? document.withoutStatus : nil, diskWrites.lineage))
        }
        if let (index, lineage) = diskWrites.nextReport() { multicast(.onDisk(index, lineage), &effects) }
        if let (index, reason) = diskWrites.nextFailureReport() { multicast(.notStored(index, reason), &effects) }
    }
}
