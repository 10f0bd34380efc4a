internal import Basics
internal import WitnessProtocol

/// A model of two nodes and a witness, which runs the real `WitnessArbiter` and `WitnessRequest.applied`.
///
/// Every step is optional, so pauses, lost tokens, partitions and outages of the witness need no steps of their own.
/// A node does at once whatever harm it is entitled to: it starts resources, and acknowledges a change if it is alone.
///
/// - Source: docs/development/testing.md, "The witness model".
struct PairModel {
    /// The faults that a model includes, apart from those that have a count.
    struct Faults: OptionSet {
        let rawValue: Int

        static let powerLoss = Faults(rawValue: 1)
        static let crash = Faults(rawValue: 2)
        static let shutdown = Faults(rawValue: 4)
        /// Other steps can come between a request, its effect and its reply, or between a stop and its report.
        static let delays = Faults(rawValue: 8)
        static let strayRequest = Faults(rawValue: 16)
        static let slowDisk = Faults(rawValue: 32)
        static let defects = Faults(rawValue: 64)
        static let confirmation = Faults(rawValue: 128)
        /// Not a fault, but it uses up versions: the first node raises the version of an open record at any time.
        static let refresh = Faults(rawValue: 256)
        /// A daemon exits cleanly and disarms its watchdog, but its resources stay active.
        static let leftRunning = Faults(rawValue: 512)
        /// One node writes the CIB of a new ring later than the other, or never.
        static let fullDisk = Faults(rawValue: 1024)
    }

    /// Where the exploration begins.
    enum Origin {
        /// Both nodes have just started, and the witness has no record.
        case setup
        /// Both nodes are synchronized, and the record is open.
        case paired
        /// After `paired`, the nodes have lost contact, A has won, and B has learned that.
        case split
    }

    var origin = Origin.paired
    var faults: Faults = []
    /// Without time, a lease can expire at any step and a wait never ends, so far more faults fit into the bounds.
    var hasTime = false
    // The bounds. They count from the origin.
    var rings: UInt8 = 0
    var writes: UInt64 = 2
    var starts: UInt8 = 0
    var recordLosses: UInt8 = 0
    var slowTicks: UInt8 = 0
    var removedRule: PairRule?

    /// The record of the `paired` origin, which is also the witness's backup. An open record is the most harmful one.
    static let backup = WitnessRecord(version: 1, author: 0, owner: nil)

    func follows(_ rule: PairRule) -> Bool { removedRule != rule }

    /// `WitnessTimeouts.takeover`, in ticks.
    var takeover: UInt8 {
        (follows(.waitIncludesLease) ? Clocks.lease : 0) + Clocks.watchdog * (follows(.waitIncludesLatePing) ? 2 : 1)
            + (follows(.waitIncludesDrift) ? slowTicks : 0)
    }

    var initialState: PairState {
        var state = PairState()
        // The rules apply up to the origin.
        var model = self
        model.removedRule = nil
        model.run([.of(0, .start(.none)), .of(1, .start(.none))], on: &state)
        if origin != .setup {
            state.record = Self.backup
            model.reunite(&state)
            model.run([.of(0, .exchange(hasLease: true)), .of(1, .exchange(hasLease: true))], on: &state)
        }
        if origin == .split {
            let asks = [0, 1, 1].map { PairEvent.of($0, .exchange(hasLease: false)) }
            model.run([.of(0, .leaveRing), .of(1, .leaveRing)] + asks, on: &state)
        }
        model.run([.of(0, .writeMemory), .of(1, .writeMemory)], on: &state)
        return state
    }

    func run(_ events: [PairEvent], on state: inout PairState) { for event in events { apply(event, to: &state) } }

    /// Describes a sequence of steps from the initial state, with one line for each.
    func trace(of events: [PairEvent]) -> [String] {
        var state = initialState
        return events.map { event in
            let old = state
            apply(event, to: &state)
            return event.text(from: old, to: state)
        }
    }

    /// Forms a ring, and synchronizes both nodes in it.
    func reunite(_ state: inout PairState) {
        apply(.formRing(firstReceiver: 0), to: &state)
        for visit in 0..<6 { apply(.of(visit % 2, .receiveToken), to: &state) }
        run([.of(0, .synchronize), .of(1, .synchronize)], on: &state)
    }

    // MARK: - Possible steps

    func events(in state: PairState) -> [PairEvent] {
        var events: [PairEvent] = []
        events.reserveCapacity(24)
        addEvents(of: 0, in: state, to: &events)
        addEvents(of: 1, in: state, to: &events)
        if state.first.arbiter != nil, state.second.arbiter != nil, state.ring < rings + (origin == .setup ? 0 : 1) {
            events += [.formRing(firstReceiver: 0), .formRing(firstReceiver: 1)]
        }
        if hasTime { events.append(.tick(slowNode: nil)) }
        if state.slowTicks < slowTicks { events += [.tick(slowNode: 0), .tick(slowNode: 1)] }
        if state.strayRequest != nil { events.append(.strayRequestArrives) }
        if state.recordLosses < recordLosses, state.record != nil {
            events += [.loseRecord(.missing), .loseRecord(.copy)]
            let isRecognizable = min(state.first.disk.version, state.second.disk.version) > Self.backup.version
            if isRecognizable || !follows(.snapshotIsOld) { events.append(.loseRecord(.rollback)) }
        }
        return events
    }

    private func addEvents(of index: Int, in state: PairState, to events: inout [PairEvent]) {
        let (node, peer) = (state[index], state[1 - index])
        func add(_ action: PairEvent.Action, if condition: Bool = true) {
            if condition { events.append(.of(index, action)) }
        }
        add(.losePower, if: faults.contains(.powerLoss) && (node.isArmed || node.runsResources))
        guard let arbiter = node.arbiter else {
            guard state.starts < starts + 2, !node.isKeptOff else { return }
            add(.start(.none))
            add(.start(.noWatchdog), if: faults.contains(.defects) && !node.isArmed)
            return add(.start(.shorterTimers), if: faults.contains(.defects))
        }
        add(.crash, if: faults.contains(.crash))
        switch node.departure {
        case .none:
            add(.shutDown, if: faults.contains(.shutdown))
            // The daemon waits until its note is durable, which it can be only in these states.
            let isPrimary = isCIBStored(index, in: state) || node.stage == .alone && node.standing?.hasWon == true
            add(.shutDownLeavingResources, if: faults.contains(.leftRunning) && node.runsResources && isPrimary)
        case .storing:
            let isNoted = node.disk == arbiter.memory || arbiter.isHandoverAtWitness
            add(.announceHandover, if: isNoted || !follows(.handoverIsOnDisk))
            add(.giveUpOnDisk, if: !isNoted)
        case .leaving: break
        }
        add(.exit, if: node.departure != .none)
        add(.receiveToken, if: state.tokenReceiver == UInt8(index))
        add(.receiveDuplicateToken, if: !follows(.duplicateTokensAreIgnored) && node.stage >= .operational)
        add(.leaveRing, if: node.stage != .alone)
        add(.synchronize, if: node.stage == .active && (state.isCIBShared || peer.stage == .active))
        let areBothActive = node.stage >= .active && peer.stage >= .active
        add(
            .failToStoreCIB,
            if: faults.contains(.fullDisk) && areBothActive && !state.isCIBShared && state.nodeWithoutCIB == nil)
        add(.storeCIB, if: areBothActive && state.isCIBShared && state.nodeWithoutCIB == UInt8(index))
        add(.receiveHandover, if: state.handover?.receiver == index)
        add(.stopResources, if: node.stage == .alone && node.standing == .lost && !arbiter.needsNoLease)
        add(.reportStop, if: node.hasStopReport && node.stage == .alone)
        add(
            .confirmPeerDown,
            if: faults.contains(.confirmation) && node.stage == .alone && !peer.isArmed && !peer.runsResources)
        add(.writeMemory, if: node.disk != arbiter.memory)
        add(.pingWithoutLease, if: hasTime && arbiter.needsNoLease)
        add(.pingLate, if: node.clocks.mayPingLate && node.clocks.permitAge > Clocks.lease)

        let mayHaveLease = node.stage >= .operational && node.clocks.leaseAge <= Clocks.lease
        let mayLackLease = !hasTime || !mayHaveLease
        switch node.exchange {
        case .idle:
            func addRequest(hasLease: Bool) {
                if case .replace(_, let new) = arbiter.nextRequest(situation(of: index, in: state, hasLease: hasLease))
                {
                    guard new.version <= writes + (origin == .setup ? 0 : origin == .paired ? 1 : 2) else { return }
                    add(.send(hasLease: hasLease), if: faults.contains(.strayRequest) && !faults.contains(.delays))
                }
                add(faults.contains(.delays) ? .send(hasLease: hasLease) : .exchange(hasLease: hasLease))
            }
            if mayHaveLease { addRequest(hasLease: true) }
            if mayLackLease { addRequest(hasLease: false) }
        case .sent:
            add(.reachWitness, if: faults.contains(.delays))
            add(.giveUp(leavesRequest: false), if: faults.contains(.delays))
            add(.giveUp(leavesRequest: true), if: faults.contains(.strayRequest))
        case .answered(let request, _):
            add(.receiveReply(hasLease: true), if: mayHaveLease)
            add(.receiveReply(hasLease: false), if: mayLackLease)
            add(.giveUp(leavesRequest: false))
            add(.retransmit, if: request != .read)
        }
    }

    /// `WitnessSession.situation`, except that a claim is due as early as it can be for either node.
    func situation(of index: Int, in state: PairState, hasLease: Bool) -> WitnessArbiter.Situation {
        WitnessArbiter.Situation(
            isAlone: state[index].stage == .alone || !follows(.stopIsReportedAlone),
            isSynchronized: hasLease && isSynchronized(index, in: state),
            leaseCoversPings: state[index].clocks.leaseCoversPings || !follows(.leaseCoversPings),
            isClaimDue: !hasLease, isRefreshDue: index == 0 && faults.contains(.refresh))
    }

    func isSynchronized(_ index: Int, in state: PairState) -> Bool {
        state[index].stage >= (follows(.openingNeedsSameCIB) ? .synchronized : .active)
            && (state.nodeWithoutCIB != UInt8(1 - index) || !follows(.openingNeedsPeersDisk))
    }

    /// Whether the peer has this node's CIB on disk. Unlike `isSynchronized`, it needs no working witness or watchdog.
    func isCIBStored(_ index: Int, in state: PairState) -> Bool {
        isSynchronized(index, in: state) || state[index].stage >= .active && state[1 - index].stage >= .active
    }

    // MARK: - Safety

    /// Returns the safety property that a state violates, if any.
    func violation(in state: PairState) -> String? { violation(by: 0, in: state) ?? violation(by: 1, in: state) }

    private func violation(by index: Int, in state: PairState) -> String? {
        guard let arbiter = state[index].arbiter else { return nil }
        let isWaitUseless = state[index].defect == .shorterTimers || state[1 - index].defect == .noWatchdog
        let standing = arbiter.standing(hasWaited: isWaitUseless || state[index].clocks.sinceToken > takeover)
        guard standing.hasWon else { return nil }
        let (name, peer) = (PairEvent.name(index), PairEvent.name(1 - index))
        if standing == .peerDown, state[index].stage == .alone, state[1 - index].runsResources,
            !state[1 - index].isNotedAsRunning
        {
            return "\(name) counts \(peer) as down while \(peer) runs resources"
        }
        return state[index].hasLatestCIB ? nil : "\(name) has won without a change that \(peer) acknowledged"
    }
}
