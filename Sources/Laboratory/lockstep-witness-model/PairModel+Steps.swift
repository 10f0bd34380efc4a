internal import Basics
internal import WitnessProtocol

// What each step does. This mirrors `WitnessSession`, `WitnessService`, `LeasedWatchdog` and `RingPairing`.
extension PairModel {
    func apply(_ event: PairEvent, to state: inout PairState) {
        switch event {
        case .node(let index, let action): apply(action, on: Int(index), to: &state)
        case .formRing(let receiver):
            (state.ring, state.tokenReceiver) = (state.ring + 1, receiver)
            (state.isEstablished, state.isCIBShared, state.nodeWithoutCIB) = (false, false, nil)
            for index in 0...1 {
                state[index].stage = .committed
                if follows(.stopReportNamesItsRing) { state[index].hasStopReport = false }
            }
        case .tick(let slow):
            if slow != nil { state.slowTicks += 1 }
            for index in 0...1 where slow != UInt8(index) && state[index].isArmed {
                state[index].clocks.tick(longestWait: takeover)
                state[index].clocks.ping()
                if state[index].clocks.sincePing > Clocks.watchdog { endDaemon(index, isArmed: false, &state) }
            }
        case .strayRequestArrives: if let request = state.strayRequest { reachWitness(request, &state) }
        case .loseRecord(let loss):
            state.recordLosses += 1
            state.record = loss == .missing ? nil : Self.backup
            state.record?.isRestored = loss == .copy && follows(.copyIsMarked)
            if follows(.requestsEndWithRecord) { state.strayRequest = nil }
        }
        settle(0, &state)
        settle(1, &state)
        if state.first.stage == .alone, state.second.stage == .alone {
            (state.isEstablished, state.isCIBShared, state.nodeWithoutCIB) = (false, false, nil)
        }
    }

    /// Does what follows at once from a step.
    private func settle(_ index: Int, _ state: inout PairState) {
        let stage = state[index].stage
        if stage == .alone, state.tokenReceiver == UInt8(index) { state.tokenReceiver = nil }
        if stage == .synchronized, state.nodeWithoutCIB != UInt8(index) || !follows(.claimNeedsOwnDisk) {
            state[index].arbiter?.synchronized()
        }
        guard let arbiter = state[index].arbiter else { return }
        if !faults.contains(.slowDisk) { state[index].disk = arbiter.memory }
        guard state[index].departure == .none else { return }
        let standing = arbiter.standing(hasWaited: false)
        if stage == .alone ? standing.hasWon : state.isEstablished {
            // The watchdog guards the resources again, so the note is deleted.
            (state[index].runsResources, state[index].isNotedAsRunning) = (true, false)
        }
        if stage == .alone, standing.hasWon || (standing == .undecided && !follows(.changesNeedWin)) {
            state[1 - index].hasLatestCIB = false
        }
    }

    private func apply(_ action: PairEvent.Action, on index: Int, to state: inout PairState) {
        switch action {
        case .losePower: endDaemon(index, isArmed: false, &state)
        case .exit:
            let old = state[index]
            endDaemon(index, isArmed: false, &state)
            if old.leavesResources {
                (state[index].runsResources, state[index].isNotedAsRunning) = (true, old.isNotedAsRunning)
            }
        case .crash: endDaemon(index, isArmed: true, &state)
        case .start(let defect): start(index, defect, &state)
        case .shutDown:
            // A daemon that has taken over nothing does not stop what its predecessor has left running.
            state[index].leavesResources = state[index].isNotedAsRunning
            state[index].runsResources = state[index].isNotedAsRunning
            depart(index, &state)
        case .shutDownLeavingResources:
            (state[index].leavesResources, state[index].isNotedAsRunning) = (true, follows(.leftRunningIsNoted))
            depart(index, &state)
        case .giveUpOnDisk: state[index].arbiter?.diskFailed()
        case .announceHandover:
            guard case .storing(let ring) = state[index].departure else { return }
            (state.handover, state[index].departure) = (.init(receiver: 1 - index, ring: ring), .leaving)
        case .receiveHandover:
            if let ring = state.handover.take()?.ring { state[index].arbiter?.peerIsGone(afterRing: ring) }
        case .receiveToken: receiveToken(index, &state)
        case .receiveDuplicateToken: noteToken(&state[index], ring: state.ring)
        case .leaveRing: state[index].stage = .alone
        case .synchronize:
            guard state.first.defect == .none, state.second.defect == .none else { return }
            for each in 0...1 where !state.isCIBShared && state.nodeWithoutCIB != UInt8(each) {
                state[each].hasLatestCIB = true
            }
            (state.isCIBShared, state[index].stage) = (true, .synchronized)
        case .failToStoreCIB: state.nodeWithoutCIB = UInt8(index)
        case .storeCIB: (state[index].hasLatestCIB, state.nodeWithoutCIB) = (true, nil)
        case .stopResources:
            (state[index].runsResources, state[index].hasStopReport) = (false, true)
            if !faults.contains(.delays) { apply(.reportStop, on: index, to: &state) }
        case .reportStop:
            state[index].hasStopReport = false
            state[index].arbiter?.resourcesStopped()
        case .confirmPeerDown:
            guard let ring = state[index].arbiter?.sharedRing, state[index].departure == .none else { return }
            state[index].arbiter?.peerIsGone(afterRing: ring)
            // The administrator accepts the loss of the peer's changes.
            (state[index].hasLatestCIB, state[1 - index].isKeptOff) = (true, follows(.confirmedNodeStaysOff))
        case .writeMemory: if let memory = state[index].arbiter?.memory { state[index].disk = memory }
        case .pingWithoutLease: pingWithoutLease(&state[index].clocks)
        case .pingLate: (state[index].clocks.sincePing, state[index].clocks.mayPingLate) = (0, false)
        case .send, .exchange, .reachWitness, .retransmit, .receiveReply, .giveUp: talk(action, on: index, &state)
        }
    }

    // MARK: - Daemons

    private func depart(_ index: Int, _ state: inout PairState) {
        state[index].departure = .leaving
        guard isCIBStored(index, in: state) else { return }
        if state[index].hasLatestCIB { state[1 - index].hasLatestCIB = true }
        guard state[index].arbiter?.mayHandOver == true else { return }
        state[index].arbiter?.handOver()
        state[index].departure = .storing(ring: UInt64(state.ring))
    }

    private func start(_ index: Int, _ defect: NodeState.Defect, _ state: inout PairState) {
        state.starts += 1
        var node = state[index]
        if defect == .shorterTimers, follows(.claimNeedsSameSettings) { node.disk.mayClaim = false }
        node.arbiter = WitnessArbiter(
            node: NodeID(index: index), peer: NodeID(index: 1 - index),
            author: UInt64(state.starts), memory: node.disk,
            mayRunResources: node.isArmed && follows(.armedWatchdogMeansResources))
        if hasTime {
            if !node.isArmed { pingWithoutLease(&node.clocks) }
            node.clocks.sinceToken = follows(.waitBeginsAtStart) ? 0 : takeover + 1
            node.clocks.leaseAge = Clocks.lease + 1
            (node.clocks.hasPingedSinceToken, node.clocks.leaseCoversPings) = (true, false)
        }
        (node.isArmed, node.defect) = (true, defect)
        if !follows(.noteOutlastsRestart) { node.isNotedAsRunning = false }
        state[index] = node
    }

    /// Ends a daemon. If the watchdog stays armed, the resources keep running.
    private func endDaemon(_ index: Int, isArmed: Bool, _ state: inout PairState) {
        let old = state[index]
        var node = NodeState(disk: old.disk, hasLatestCIB: old.hasLatestCIB)
        // Without a watchdog, only a loss of power ends the resources, so the model leaves out such a daemon's crash.
        if isArmed, old.defect != .noWatchdog {
            (node.isArmed, node.runsResources) = (true, old.runsResources)
            node.isNotedAsRunning = old.isNotedAsRunning
            if hasTime {
                // Linux pings a watchdog that is closed without being disarmed.
                let pings = old.clocks.mayPingLate || !follows(.noCrashAfterLatePing)
                node.clocks = Clocks(permitAge: Clocks.lease + 1, sincePing: pings ? 0 : old.clocks.sincePing)
            }
        }
        state[index] = node
    }

    private func pingWithoutLease(_ clocks: inout Clocks) {
        (clocks.permitAge, clocks.hasPingedSinceToken, clocks.leaseCoversPings) = (0, true, false)
        clocks.ping()
    }

    // MARK: - The ring

    private func receiveToken(_ index: Int, _ state: inout PairState) {
        state.tokenReceiver = UInt8(1 - index)
        let stage = state[index].stage
        if stage < .active, let next = NodeState.Stage(rawValue: stage.rawValue + 1) { state[index].stage = next }
        noteToken(&state[index], ring: state.ring)
        guard stage == .operational else { return }
        if state.first.defect != .none || state.second.defect != .none, follows(.settingsAreCompared) {
            state[index].arbiter?.disagreed()
            if follows(.disagreementIsOnDisk) { apply(.writeMemory, on: index, to: &state) }
        }
        if state[1 - index].stage >= .active { state.isEstablished = true }
    }

    private func noteToken(_ node: inout NodeState, ring: UInt8) {
        node.arbiter?.tokenArrived(inRing: UInt64(ring))
        if node.stage >= .operational {
            node.arbiter?.leaseRenewed()
            node.clocks.leaseAge =
                follows(.leaseBeginsAtPreviousToken) ? min(node.clocks.sinceToken, Clocks.lease + 1) : 0
            node.clocks.permitAge = min(node.clocks.permitAge, node.clocks.leaseAge)
            node.clocks.leaseCoversPings = !node.clocks.hasPingedSinceToken
            if hasTime { node.clocks.ping() }
        }
        (node.clocks.sinceToken, node.clocks.hasPingedSinceToken) = (0, false)
    }

    // MARK: - The witness

    func talk(_ action: PairEvent.Action, on index: Int, _ state: inout PairState) {
        switch (action, state[index].exchange) {
        case (.exchange(let hasLease), _):
            talk(.send(hasLease: hasLease), on: index, &state)
            talk(.reachWitness, on: index, &state)
            talk(.receiveReply(hasLease: hasLease), on: index, &state)
        case (.send(let hasLease), .idle):
            let situation = situation(of: index, in: state, hasLease: hasLease)
            guard let request = state[index].arbiter?.nextRequest(situation) else { return }
            // A delayed read is the same as one that is sent later.
            state[index].exchange = request == .read ? .answered(request, state.record) : .sent(request)
        case (.reachWitness, .sent(let request)):
            reachWitness(request, &state)
            state[index].exchange = .answered(request, state.record)
        case (.retransmit, .answered(let request, _)): state[index].exchange = .sent(request)
        case (.receiveReply(let hasLease), .answered(let request, let record)):
            let situation = situation(of: index, in: state, hasLease: hasLease)
            state[index].arbiter?.received(record, for: request, situation)
            state[index].exchange = .idle
            if case .replace(_, let new) = request, new == record, new.owner == NodeID(index: index),
                state[index].standing == .peerDown
            {
                state[1 - index].isKeptOff = false
            }
        case (.giveUp(let leavesRequest), let exchange):
            if leavesRequest, case .sent(let request) = exchange { state.strayRequest = request }
            state[index].exchange = .idle
        default: break
        }
    }

    private func reachWitness(_ request: WitnessRequest, _ state: inout PairState) {
        if !follows(.compareAndSwap), case .replace(_, let new) = request { state.record = new }
        state.record = request.applied(to: state.record)
    }
}
