package import ClusterTypes
package import Replication

/// One node's copy of the CIB, kept equal to the others' by virtual synchrony.
///
/// Every change is a message to the process group, applied by each member at the same place of the agreed order. After a
/// change of the group the members compare versions and digests; when they differ, the holder of the best copy sends it,
/// and changes that arrive meanwhile wait until it is complete. A change of the configuration is acknowledged when every
/// member of the present group has it on disk, or has reported that its disk fails (`diskFailures`).
///
/// 1. Messages travel through a `GroupChannel`, so a request is applied once, or (when its origin dies) everywhere or nowhere.
/// 2. The best copy is the one with the highest `CopyRank`, of equals that of the lowest member: first who could have known
///    most, and the number of changes only between equals. A node that lost its disk gets the others' copy; an
///    administrator overrules them by raising `admin_epoch`.
/// 3. Members that were synchronised in the same membership say so instead of computing a digest: when nobody joined, that
///    is enough, and a failover does not wait for digests. Otherwise all say their digests.
/// 4. What was applied but not yet acknowledged stays open over changes of the group: it is acknowledged when the new
///    members have it on disk too, or refused as `.superseded` when another partition's copy was better.
///
/// - Source: Birman and Joseph 1987 (virtual synchrony); the messages' order and the memberships come from the seam.
package struct CIBReplica: Sendable {
    package enum Event: Sendable, Equatable {
        /// A new view, or `nil` if this node has left the group. `othersAreOff`: every configured node without a member is known
        /// to be off, fenced or stopped cleanly.
        case viewChanged(GroupView?, othersAreOff: Bool)
        /// The votes of a ring; comes before the groups of the same ring.
        case quorumChanged(QuorumView)
        /// The same, learned while the group stays as it is.
        case othersAreOff(Bool)
        /// A message from a `send` effect of some member, at its place in the agreed order.
        case messageDelivered(from: GroupMember, ReplicaMessage)
        /// A message from a `send` effect of this replica will not be delivered.
        case undelivered(ReplicaMessage, SendFailure)
        /// This node could not read a message that other members may have applied.
        case messageMissed
        /// A client or another part of the node wants a change. `acknowledge` with the same number follows.
        /// `isForPresentGroup`: it is refused as `.superseded`, and applied nowhere, if the group changes first.
        case changeRequested(CIBRequestID, CIBChange, isForPresentGroup: Bool = false)
        /// The document of that `store` effect is on disk and will survive a power cut.
        case stored(CIBStoreID)
        /// It is not, for a reason in words; the replica asks again at the next change, or at `storeTimedOut`.
        case storeFailed(CIBStoreID, String)
        /// `storeTimeout` has passed since the last `store` effect or `storeFailed`, without `stored`.
        case storeTimedOut
    }

    package enum Effect: Sendable, Equatable {
        case send(ReplicaMessage)
        /// These were delivered in the previous view but never applied: send them again, ahead of newer messages.
        case resend([ReplicaMessage])
        /// The replicas cannot be synchronised with that member.
        case reject(GroupMember, DecodingFailure)
        /// Write this document (without status section) to disk, then its lineage, then report `stored` or `storeFailed`.
        /// One at a time. No document: the one on disk is right, only its lineage is not.
        case store(CIBStoreID, CIBDocument?, CIBLineage)
        /// The document changed.
        case applied(CIBChangeSummary, from: GroupMember)
        /// The document was replaced as a whole by the best copy in the group.
        case adopted(CIBVersion)
        /// All members have the same document now; requests are served. Follows every change of the group.
        case synchronised
        /// A request of this node is in effect on every member; its `acknowledge` waits for their disks.
        case awaitingDisks(CIBRequestID, CIBChangeSummary)
        case acknowledge(CIBRequestID, CIBOutcome)
        case report(CIBReport)
    }

    /// The present document. Between a change of the group and `synchronised` it may be replaced by a better one.
    package private(set) var document: CIBDocument

    private let member: GroupMember
    private var transfer = StateTransfer<ReportedCopy, ReplicaMessage.RequestedChange>()
    private var hasMissedMessage = false
    private var quorum: QuorumView?
    private var othersAreOff = false
    /// The members that named the membership they come from: they have not begun with what was on their disks.
    private var experienced: Set<GroupMember> = []
    /// How many members remember the primary memberships that they were in; in a new cluster, where there were none, all.
    private var remembering = 0
    /// Whether no member remembers any.
    private var isNew = false
    /// The number that the present membership draws when it is the primary one; `nil` once it has.
    private var nextLineage: UInt64?
    /// The members whose copy the present membership began with, ascending.
    package private(set) var holders: [GroupMember] = []
    private var stability: Stability

    /// - Parameters:
    ///   - member: this node in the process group.
    ///   - document: what was on disk, or a new document.
    ///   - storedVersion: the version on this node's disk; `nil` when nothing is.
    ///   - lineage: of the document on disk.
    package init(
        member: GroupMember, document: CIBDocument, storedVersion: CIBVersion?, lineage: CIBLineage = .none
    ) {
        self.member = member
        self.document = document
        let isStored = storedVersion?.sameConfiguration(as: document.version) ?? false
        stability = Stability(isStored: isStored, lineage: storedVersion == nil ? lineage.withoutCopy : lineage)
    }

    /// Whether all members of the present group are known to hold this document.
    package var isSynchronised: Bool { transfer.phase == .synchronised }

    private var members: [GroupMember] { transfer.view?.members ?? [] }

    /// How long answers wait for one write, and how long after a failed one it is tried again. Well below the timeouts of
    /// agents, which change the configuration while they recover a resource.
    package static let storeTimeout = Duration.seconds(5)

    /// The members that cannot write the CIB at present, with the reason.
    package var diskFailures: [(node: NodeID, reason: String)] { stability.diskFailures }

    /// Applies one event and returns what must be done, in order.
    package mutating func receive(_ event: Event) -> [Effect] {
        var effects: [Effect] = []
        switch event {
        case .viewChanged(let view, let othersAreOff):
            self.othersAreOff = othersAreOff
            change(to: view, &effects)
        case .quorumChanged(let view):
            quorum = view
            // Of a new ring it is not known yet whether the membership stays as it is.
            guard view.ring == transfer.view?.ring else { break }
            advance(&effects)
        case .othersAreOff(let areOff):
            guard areOff != othersAreOff else { break }
            othersAreOff = areOff
            advance(&effects)
        case .messageDelivered(let sender, let message): process(message, from: sender, &effects)
        case .undelivered(let message, let failure): refuse(message, failure, &effects)
        case .messageMissed: hasMissedMessage = true
        case .changeRequested(let request, let change, let isForPresentGroup):
            effects.append(
                .send(.change(.init(request: request, change: change, isForPresentGroup: isForPresentGroup))))
        case .stored(let store):
            if stability.storeEnded(store, failure: nil) { effects.append(.report(.storedAgain)) }
            reportStability(&effects)
        case .storeFailed(let store, let reason):
            if stability.storeEnded(store, failure: reason) { effects.append(.report(.notStored(reason))) }
            reportStability(&effects)
        case .storeTimedOut:
            let reason = "a write has not finished after \(Self.storeTimeout.components.seconds) s"
            if stability.markStuck(reason: reason) { effects.append(.report(.notStored(reason))) }
            stability.retry()
            reportStability(&effects)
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

    /// Reports on the state of the current view; outside the group there is nothing to report.
    private func multicast(_ message: ReplicaMessage, _ effects: inout [Effect]) {
        if transfer.view != nil { effects.append(.send(message)) }
    }
}

// MARK: - Changes of the group

extension CIBReplica {
    private mutating func change(to view: GroupView?, _ effects: inout [Effect]) {
        let common =
            isSynchronised && !hasMissedMessage ? transfer.view.map { ReportedCopy.viewPrefix + "\($0.id)" } : nil
        hasMissedMessage = false
        experienced = []
        let unapplied = transfer.begin(in: view).filter { $0.sender == member }.map { ReplicaMessage.change($0.update) }
        // Before any acknowledgement, which may lead to newer requests.
        effects.append(.resend(unapplied.filter { $0.lifetime == .untilDelivered }))
        if view != nil {
            stability.membersChanged()
            nextLineage = nil
            multicast(.copy(ownCopy(digest: common ?? document.replicaDigest)), &effects)
        }
        for lapsed in unapplied where lapsed.lifetime != .untilDelivered { refuse(lapsed, .viewEnded, &effects) }
    }

    private func ownCopy(digest: String) -> ReportedCopy {
        ReportedCopy(version: document.version, lineage: stability.lineage, digest: digest)
    }

    /// Once all copies are known: chooses the best and has it sent, unless all are equal.
    private mutating func compare(_ effects: inout [Effect]) {
        let reported = transfer.summaries.all.map { ($0.member, $0.report) }
        guard let best = CopyRank.best(of: reported, experienced: experienced) else { return }
        holders = reported.filter { $0.1.isSameDocument(as: best.1) }.map(\.0)
        isNew = reported.allSatisfy { $0.1.lineage == .none }
        remembering = reported.count { isNew || $0.1.lineage.isRemembered }
        if holders.count == reported.count {
            stability.take(commonLineage(best.1))
            synchronise(&effects)
            return
        }
        if reported.contains(where: { $0.1.namesMembership }) {
            experienced = Set(reported.filter { $0.1.namesMembership }.map(\.0))
            transfer.discardSummaries()
            multicast(.copy(ownCopy(digest: document.replicaDigest)), &effects)
            return
        }
        transfer.awaitState(from: best.0)
        if best.0 == member { multicast(.document(document.root), &effects) }
    }

    private mutating func adopt(_ best: CIBDocument, from sender: GroupMember, _ effects: inout [Effect]) {
        guard let chosen = transfer.summaries[sender], let own = transfer.summaries[member] else { return }
        stability.take(commonLineage(chosen))
        if chosen.isSameDocument(as: own) { return }
        effects.append(.report(.adopting(best.version, instead: document.version, from: sender)))
        document = best
        stability.documentReplaced()
        effects.append(.adopted(best.version))
        for request in stability.abandonPending() {
            let failure = CIBFailure(
                .superseded,
                "the change was applied here, but the cluster merged with nodes whose CIB counts more and is without it"
            )
            effects.append(.acknowledge(request, .refused(failure)))
        }
    }

    /// What this member goes on with when that copy was chosen: the same numbers as all.
    private func commonLineage(_ chosen: ReportedCopy) -> CIBLineage {
        CIBLineage(
            chosen.lineage.number, drawn: transfer.summaries.all.map(\.report.lineage.drawn).max() ?? 0,
            isRemembered: stability.lineage.isRemembered)
    }

    private mutating func synchronise(_ effects: inout [Effect]) {
        let held = transfer.finish()
        stability.synchronised(members: members)
        nextLineage = stability.lineage.drawn < .max ? stability.lineage.drawn + 1 : .max
        advanceLineage()
        effects.append(.synchronised)
        for (sender, requested) in held { apply(requested.change, requested.request, from: sender, &effects) }
        advance(&effects)
    }

    /// What the present membership may promise; `nil` where no membership may.
    private var standing: PrimaryMembership? {
        guard isSynchronised, let quorum else { return nil }
        let nodes = members.map(\.node)
        return PrimaryMembership(
            nodes: nodes, remembering: remembering, isNew: isNew, view: quorum, othersAreOff: othersAreOff)
    }

    /// Whether the present membership is the primary one, so that what its members have in common stays.
    private var isPrimary: Bool { standing?.isPrimary ?? false }

    /// Whether what is acknowledged now lasts; asked only when lineage and disks allow it, if the membership is primary.
    private var promises: Bool { standing?.isLasting ?? false }

    /// Whether no copy without what is on every disk now can win against these.
    private var isLasting: Bool { nextLineage == nil && isPrimary && stability.isLineageEverywhere }

    /// The members of the primary membership draw a number, and take it once it is on every disk: a disk that hangs delays promises
    /// and nothing else. What one member knows of the membership is true for all.
    private mutating func advanceLineage() {
        guard isSynchronised, nextLineage != nil || stability.hasDrawn, isPrimary || stability.isBehind else { return }
        if let next = nextLineage {
            nextLineage = nil
            stability.draw(next)
        }
        if stability.isDrawnEverywhere { stability.takeDrawn() }
    }

    /// Does what the present state of disks and votes allows.
    private mutating func advance(_ effects: inout [Effect]) {
        advanceLineage()
        reportStability(&effects)
        // In a primary membership the answer waits for the lineage, and so can promise that the change lasts.
        guard isSynchronised, stability.isAwaited else { return }
        let disksWork = diskFailures.isEmpty
        guard !isPrimary || isLasting || !disksWork else { return }
        for (request, summary) in stability.takeStored() {
            effects.append(.acknowledge(request, .done(summary, isLasting: promises && disksWork)))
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
                synchronise(&effects)
            } catch {
                effects.append(.reject(sender, DecodingFailure(message: "its CIB is not valid: \(error)", offset: 0)))
            }
        case (.comparing, .change(let requested)), (.receiving, .change(let requested)):
            transfer.hold(requested, from: sender)
        case (.synchronised, .change(let requested)):
            apply(requested.change, requested.request, from: sender, &effects)
            advance(&effects)
        case (.synchronised, .stable(let index, let lineage)):
            stability.memberStored(sender, index, lineage)
            advance(&effects)
        case (.synchronised, .notStored(let index, let reason)):
            stability.memberFailed(sender, index, reason: reason)
            advance(&effects)
        case (.outside, _), (.comparing, _), (.receiving, _), (.synchronised, _):
            break  // Nothing sent in this membership by a member in step comes at another time.
        }
    }

    private mutating func apply(
        _ change: CIBChange, _ request: CIBRequestID, from sender: GroupMember, _ effects: inout [Effect]
    ) {
        let isOwn = sender == member
        do {
            let summary = try document.apply(change)
            if summary.changedConfiguration { stability.configurationChanged() }
            if !summary.isEmpty { effects.append(.applied(summary, from: sender)) }
            guard isOwn else { return }
            if summary.changedConfiguration {
                stability.await(request, summary)
                effects.append(.awaitingDisks(request, summary))
            } else {
                // The status section is on no disk: nobody brings another one from there. A change without effect may
                // repeat one that a disk lacks.
                let isLasting = promises && (summary.changedStatus || diskFailures.isEmpty)
                effects.append(.acknowledge(request, .done(summary, isLasting: isLasting)))
            }
        } catch {
            if isOwn { effects.append(.acknowledge(request, .refused(error))) }
        }
    }

    /// Writes what is not on disk yet, and tells the members how far this node's disk is.
    private mutating func reportStability(_ effects: inout [Effect]) {
        guard isSynchronised else { return }
        if let (store, needsDocument) = stability.nextStore() {
            effects.append(.store(store, needsDocument ? document.withoutStatus : nil, stability.lineage))
        }
        if let (index, lineage) = stability.nextReport() { multicast(.stable(index, lineage), &effects) }
        if let (index, reason) = stability.nextFailureReport() { multicast(.notStored(index, reason), &effects) }
    }
}
