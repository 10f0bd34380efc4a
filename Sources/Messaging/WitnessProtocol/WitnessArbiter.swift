package import Basics

/// Decides, for one node of a pair, whether it may continue without its peer.
///
/// A node pings its watchdog while it has a *lease*, which the Totem token renews. Without a lease it may ping only if
/// it has *won*, by writing itself into the witness's record as the owner. At most one node can win, so the other is
/// reset within a known time of the last token that the winner saw.
///
/// This type has no notion of time: the caller turns its clock into a `Situation`. That lets the model checker explore
/// this very code. At most one request may be outstanding, and a reply to an abandoned request must be discarded.
///
/// - Source: docs/how-to/witness.md, "Why it is safe". Leases are from Gray and Cheriton, SOSP 1989.
package struct WitnessArbiter: Sendable, Hashable {
    /// The facts that depend on the clock or on the ring.
    package struct Situation: Sendable {
        /// Whether this node is the only member of an operational ring.
        package var isAlone: Bool
        /// Whether this node has a valid lease in a ring whose CIB the peer has had on disk. This node's own disk does
        /// not matter here, because opening the record or passing it on gives a right only to the peer.
        package var isSynchronized: Bool
        /// Whether the lease began after the last ping that this node sent without one.
        package var leaseCoversPings: Bool
        /// Whether the peer is absent, or has been silent for so long that this node should claim the record.
        package var isClaimDue: Bool
        /// Whether this node should write a new version of an open record, so that older backups can be recognized.
        package var isRefreshDue: Bool

        package init(isAlone: Bool, isSynchronized: Bool, leaseCoversPings: Bool, isClaimDue: Bool, isRefreshDue: Bool)
        {
            self.isAlone = isAlone
            self.isSynchronized = isSynchronized
            self.leaseCoversPings = leaseCoversPings
            self.isClaimDue = isClaimDue
            self.isRefreshDue = isRefreshDue
        }
    }

    /// The witness's latest reply.
    private enum Reply: Hashable {
        case none
        case trusted(WitnessRecord)
        /// The record is missing, was restored, or is older than one that this node has seen.
        case untrusted(WitnessRecord?)
    }

    private let node: NodeID
    private let peer: NodeID
    private let author: UInt64
    /// The caller must write this to disk whenever it changes.
    package private(set) var memory: WitnessMemory
    /// The sequence number of the last two-node ring whose token this node has seen, or 0 if there was none.
    package private(set) var sharedRing: UInt64 = 0
    /// Whether this node may be running resources, so that its peer relies on its watchdog.
    private var isEngaged: Bool
    /// Whether this node has written its name into the record, and has not begun to open the record again.
    package private(set) var hasWon = false
    /// Whether the peer has handed over, or an administrator has confirmed that it is down, since `sharedRing`.
    private var isPeerGone = false
    /// Whether a reply since the last renewal of the lease has shown that this node cannot win.
    private var isRefused = false
    private var hasHandedOver = false
    /// Whether the handover must be noted at the witness, because this node cannot write to its disk.
    private var handsOverAtWitness = false
    private var reply = Reply.none

    /// Creates the arbiter of a daemon that has just started.
    ///
    /// - Parameters:
    ///   - author: A random number that identifies this run of the daemon.
    ///   - mayRunResources: Whether an earlier daemon may have left resources running.
    package init(node: NodeID, peer: NodeID, author: UInt64, memory: WitnessMemory, mayRunResources: Bool) {
        self.node = node
        self.peer = peer
        self.author = author
        self.memory = memory
        isEngaged = mayRunResources
    }

    // MARK: - Decisions

    /// Whether this node may ping its watchdog without a lease.
    package var needsNoLease: Bool { !isEngaged || hasWon || isPeerGone }

    /// Whether the record is trusted and open, which is its normal state while both nodes are running.
    package var isOpen: Bool { if case .trusted(let record) = reply { record.owner == nil } else { false } }

    /// Whether the latest reply showed that the witness has lost its record or was restored from a backup.
    package var distrustsWitness: Bool { if case .untrusted = reply { true } else { false } }

    /// Whether this node may call `handOver`. It may not if its peer has already handed over to it.
    package var mayHandOver: Bool { !isPeerGone }

    /// Whether the witness has recorded this node's handover, so that it cannot win until the nodes have met again.
    package var isHandoverAtWitness: Bool {
        guard hasHandedOver, case .trusted(let record) = reply else { return false }
        return record.owner == peer && record.stoppedAfterRing == sharedRing
    }

    /// Returns what this node may do while it is alone.
    ///
    /// - Parameter hasWaited: Whether `WitnessTimeouts.takeover` has passed since this node last saw the token of a
    ///   two-node ring, or since its daemon started if it has seen none.
    package func standing(hasWaited: Bool) -> WitnessStanding {
        invariant(!hasWon || memory.mayClaim && isEngaged, "this node has won without the right to claim")
        invariant(
            !hasHandedOver || !hasWon && !isPeerGone && !memory.mayClaim,
            "this node may continue alone after handing over")
        if isPeerGone { return .peerDown }
        if hasWon { return hasWaited || hasPeerStopped ? .peerDown : .won }
        return isEngaged && memory.mayClaim && !isRefused ? .undecided : .lost
    }

    private var hasPeerStopped: Bool {
        guard case .trusted(let record) = reply else { return false }
        return record.owner == node && record.stoppedAfterRing == sharedRing
    }

    /// Returns the request to send to the witness now. A `read` is not urgent; any other request is.
    package func nextRequest(_ situation: Situation) -> WitnessRequest {
        invariant(!isPeerGone || isEngaged, "the peer is gone, but this node does not count as running resources")
        let record: WitnessRecord?
        switch reply {
        case .none: return .read
        case .trusted(let trusted): record = trusted
        case .untrusted(let untrusted): record = untrusted
        }
        func write(owner: NodeID?, stoppedAfterRing: UInt64? = nil) -> WitnessRequest {
            let version = max(memory.version, record?.version ?? 0) &+ 1
            let new = WitnessRecord(version: version, author: author, owner: owner, stoppedAfterRing: stoppedAfterRing)
            invariant(
                stoppedAfterRing == nil || (!isEngaged || hasHandedOver) && owner == peer,
                "this node reports a stop while it may run resources")
            invariant(owner != nil || situation.isSynchronized && !hasWon, "the record is opened without the peer")
            return .replace(record, with: new)
        }
        let owner = record?.owner
        if hasHandedOver {
            let isDue = handsOverAtWitness && !isHandoverAtWitness && !distrustsWitness
            return isDue ? write(owner: peer, stoppedAfterRing: sharedRing) : .read
        }
        if hasWon || isPeerGone { return hasWon && !distrustsWitness && owner == node ? .read : write(owner: node) }
        if situation.isSynchronized, situation.leaseCoversPings {
            // Neither node alone can vouch for a lost record, because the other may have won. So this node gives up
            // its own claim, and only the peer can open the record.
            if distrustsWitness { return write(owner: peer) }
            // The peer is handing over, and the record is all that keeps it from claiming later.
            if record?.stoppedAfterRing == sharedRing { return .read }
            return owner == node || (owner == nil && situation.isRefreshDue) ? write(owner: nil) : .read
        }
        if distrustsWitness { return .read }
        if owner != peer { return situation.isClaimDue && memory.mayClaim ? write(owner: node) : .read }
        // Only a node that has left the shared ring can promise that it will start nothing in it.
        let mustReportStop = !isEngaged && sharedRing != 0 && record?.stoppedAfterRing != sharedRing
        return mustReportStop && situation.isAlone ? write(owner: peer, stoppedAfterRing: sharedRing) : .read
    }

    // MARK: - Events

    /// Handles the witness's reply to the outstanding request.
    package mutating func received(_ record: WitnessRecord?, for request: WitnessRequest, _ situation: Situation) {
        guard let record, !record.isRestored, record.version >= memory.version else {
            reply = .untrusted(record)
            isRefused = true
            return
        }
        reply = .trusted(record)
        memory.version = record.version
        isRefused = record.owner == peer
        if record.owner == peer { hasWon = false }
        guard record.owner == node, !hasHandedOver else { return }
        // Reading this node's name is not enough: a delayed request of its own could still open the record.
        if case .replace(_, record) = request, memory.mayClaim { (hasWon, isEngaged) = (true, true) }
        // The win is kept for as long as the witness is unreachable, because the peer cannot take over anyway.
        if situation.isSynchronized, !isPeerGone { hasWon = false }
    }

    /// Call this when the token of a two-node ring arrives, before anything else that it causes.
    package mutating func tokenArrived(inRing ring: UInt64) {
        if ring != sharedRing { isPeerGone = false }
        sharedRing = ring
    }

    package mutating func leaseRenewed() { (isEngaged, isRefused) = (true, false) }

    /// Call this when this node has the CIB of the shared ring on disk, and both have the same witness settings.
    package mutating func synchronized() { if !hasHandedOver { memory.mayClaim = true } }

    /// Call this when the peer turns out to have other witness settings, or either node has no working watchdog.
    /// Neither node can then rely on the other's reset.
    package mutating func disagreed() { (memory.mayClaim, hasWon) = (false, false) }

    /// Call this when the peer has handed over in the given ring, or an administrator has confirmed that it is down.
    package mutating func peerIsGone(afterRing ring: UInt64) {
        guard ring == sharedRing, !hasHandedOver else { return }
        (isPeerGone, isEngaged, memory.mayClaim) = (true, true, true)
    }

    /// Call this when this node is alone, has lost, and has stopped everything. It then needs no reset.
    package mutating func resourcesStopped() { if standing(hasWaited: false) == .lost { isEngaged = false } }

    /// Gives up the right to claim, in a clean shutdown of a node whose peer has its CIB. The caller tells the peer once
    /// `memory` is on disk, or `isHandoverAtWitness` is true. The peer then continues even if the witness is unreachable.
    package mutating func handOver() {
        (hasHandedOver, memory.mayClaim, hasWon, isPeerGone) = (true, false, false, false)
    }

    /// Call this after `handOver` if `memory` does not reach the disk.
    package mutating func diskFailed() { handsOverAtWitness = hasHandedOver }
}
