package import Basics
import CIB
import CIBReading
import Fencing
import Replication
import XMLTree

// Routes changes of membership and quorum, and the results of fencing. The order of the steps matters.
extension ResourceManagerNode {
    mutating func viewChanged(_ view: GroupView?) {
        perform(membership.crash.groupChanged(in: cluster))
        transitions.groupChanged()
        attributes.groupChanged()
        membership.joining.viewChanged(view, remotes: remotes.connected, in: cluster)
        health.groupChanged()
        perform(tasks.groupChanged())
        lifecycle.shutdown.groupChanged()
        tellNotifications(.groupChanged)
        if var hello = membership.viewChanged(view, settings: settings) {
            attributes.addState(of: settings.node, hosted: remotes.connected, to: &hello)
            fencing.addState(to: &hello, in: cluster)
            detection.addState(to: &hello)
            hello.actions = transitions.inFlight.entries.filter { $0.node == settings.node }
            send(.hello(hello))
            perform(health.reportClock(at: now, wallTime: wallTime))
        }
        tellReplica(.viewChanged(view, othersAreDown: isOnlyCIB))
        updateQuorum()
    }

    mutating func helloDelivered(_ hello: Hello, from sender: GroupMember) {
        perform(configuration.learnName(hello.name, of: sender.node))
        health.setProcessors(Int(hello.processors), of: cluster.name(of: sender.node))
        attributes.merge(hello, from: sender.node)
        detection.merge(hello, from: sender.node)
        transitions.actionsReported(hello.actions, on: sender.node)
        for action in hello.actions { expectArrival(of: action.request) }
        if fencing.register(hello.registered) { evaluateRules() }
        let (established, effects) = membership.helloDelivered(hello, from: sender, in: cluster)
        perform(effects)
        guard let change = established else { return }
        attributes.membershipEstablished()
        fencing.membershipEstablished(membership.reportedFencingStates)
        transitions.membershipEstablished(abandoning: membership.record(change, in: cluster))
        // A node that was away may have missed a change of a secret, or may have the latest one.
        if !change.joined.isEmpty { emit(.readSecrets) }
        perform(clusterFiles.membershipEstablished(change))
        settleMembership()
    }

    /// Completes a membership change: chooses the DC, publishes the joins and departures, and handles the messages that
    /// were queued in the meantime. Does nothing until all members have exchanged their state and have the same CIB.
    mutating func settleMembership() {
        guard isSettled else { return }
        let dc = membership.chooseDC(among: replica.holders)
        if membership.joining.takeUnnoticedFencing(in: cluster), !operations.resourcesThatMayRun.isEmpty {
            return perform(membership.refuse(.init(member: settings.member, reason: .storageFenced), in: cluster))
        }
        membership.joining.membershipSettled(
            holders: replica.holders, controller: dc, haveAllCrashed: membership.haveAllCrashed, in: cluster)
        perform(configuration.deleted.announcement)
        perform(membership.publishChanges(controller: dc, causes: detection.takeCauses(), in: cluster))
        let (effects, messages) = fencing.membershipSettled(
            membership.fencingMembers(in: cluster), controller: dc, in: cluster)
        perform(effects)
        beginServingIfQuorate()
        fencing.recallNotes(in: cluster)
        fencing.completeHoldings(in: cluster)
        for message in messages { perform(fencing.receive(message, in: cluster)) }
        for request in fencing.takeOrders() { orderFencing(request) }
        recoverFromCrash()
        perform(lifecycle.setShutdownAttribute(in: cluster))
        for (order, sender) in attributes.removeDeferredUpdates() { updateAttribute(order, from: sender) }
        if dc == settings.node { actAsDC() } else { perform(membership.follow(controller: dc)) }
        reportIfInvited()
        attributes.membershipSettled(in: cluster)
        perform(health.findings.membershipSettled(in: cluster))
    }

    /// Starts or resumes this node's work as DC. After a cold start, the DC first waits for absent nodes
    /// (`dc-deadtime`).
    ///
    /// The DC does not write to the CIB during that wait. Otherwise a node that restarted alone would raise its CIB
    /// version above that of the running cluster, which it is about to join.
    mutating func actAsDC() {
        guard isSettledDC, lifecycle.phase != .departing else { return }
        perform(membership.awaitConfiguredNodes(in: cluster))
        guard membership.isStartWaitOver else { return }
        // The scheduler waits for the node states, so it also sees the node entries that are submitted before them.
        change(document.corrections(of: settings.nodes))
        inviteMembers()
        perform([membership.recordAbsentNodes(in: cluster)])
        perform(DCOwnedFields.corrections(in: cluster))
        recordWhatWasLeftRunning()
        if controller.isActive {
            control(.reconsider(reason: "the membership changed", isUrgent: true))
        } else {
            control(.activated(transitionUUID: TransitionTracker.uuid(in: cluster)))
        }
    }

    /// Routes the steps of `CrashRecovery` that follow a membership change.
    private mutating func recoverFromCrash() {
        perform(membership.crash.membershipSettled(in: cluster))
        let down = CrashRecovery.downNodes(hellos: membership.hellos, in: cluster)
        guard !down.isEmpty else { return }
        report(.info, "continuing without \(down.map(\.name).joined(separator: ", ")), as before the crash")
        for node in down {
            fencing.recallAsDown(node.name)
            membership.nodeWasFenced(node.id)
        }
        tellReplica(.othersAreDown(isOnlyCIB))
        if isSettledDC { change(down.flatMap(NodeStates.departed), for: .verdict) }
        quorum.endInitialWait()
        if quorum.view?.isOnlyWaitingForAll == true { emit(.messaging(.cancelWaitForAll)) }
    }

    // MARK: - Quorum

    mutating func updateQuorum() {
        let previous = quorum.view
        perform(quorum.update(in: cluster))
        guard let view = quorum.view, view != previous else { return }
        fencing.lateNodes.quorumChanged(from: previous, to: view, in: cluster)
        if view.witness != previous?.witness { tellReplica(.othersAreDown(isOnlyCIB)) }
        tellReplica(.quorumChanged(view))
        beginServingIfQuorate()
        tellFencer(.partitionChanged(FencingPartition(view, names: view.members.map { cluster.name(of: $0) })))
        if view.isQuorate != (previous?.isQuorate ?? false) { perform(QuorumTracker.announce(view, in: cluster)) }
        if previous?.witness == .undecided { control(.reconsider(reason: "the witness has answered", isUrgent: true)) }
    }

    /// Whether no other partition can change the CIB, or start later from a CIB that lacks this partition's changes.
    var isOnlyCIB: Bool { quorum.mayChangeCIBAlone && membership.othersAreDown(in: cluster) }

    mutating func sendWitnessHints() {
        if let ring = quorum.view?.ring { perform(detection.announceWitnessProblem(in: ring, cluster)) }
        // A node that is alone must have probed and stopped its resources itself before it may report them as stopped.
        let isIdle = activity == .idle && controller.announced == .idle
        // For a moment after a new ring has formed, the replica still describes the previous one. The announcement
        // above ends that moment even if the group has not changed.
        let stored = quorum.isGroupCurrent ? replica.nodesWithCopyOnDisk : []
        for hint in quorum.witnessHints(stored: stored, isIdle: isIdle, in: cluster) {
            emit(.messaging(.witness(hint)))
        }
    }

    /// Marks this node as part of a working cluster once it is synchronized and has quorum. This decides which node
    /// must leave if protocol versions are incompatible: from now on, it is the joining node and not this one.
    private mutating func beginServingIfQuorate() {
        guard isSettled, quorum.isQuorate, let ring = channel.view?.ring, ring == quorum.view?.ring else { return }
        channel.beginServing(at: now)
        fencing.quorumConfirmed(in: ring)
    }

    // MARK: - Fencing

    /// Which nodes are members and which are known to be down. It is `nil` during a membership change, unless this
    /// partition has no quorum.
    package var fencingState: FencingState? {
        guard let view = quorum.view else { return nil }
        // The process group does not change with every ring: a node that shuts down leaves the group first.
        let isCurrent =
            isSettled && !membership.restarts.isWaiting
            && membership.members.allSatisfy { view.members.contains($0.node) }
        return isCurrent || !view.isQuorate ? HoldingRules(cluster).fencingState(in: view) : nil
    }

    /// During a membership change, the request would name a daemon that may have crashed, and its successor would be spared.
    /// DLM asks at that very moment, and needs the node fenced.
    mutating func orderFencing(_ request: FencingRequest) {
        guard isSettled, !membership.restarts.isWaiting else { return fencing.deferOrder(request) }
        send(fencing.message(requesting: request, in: cluster))
    }

    mutating func tellFencer(_ event: Fencer.Event) {
        perform(fencing.tellFencer(event, at: now, wallTime: wallTime))
    }

    mutating func lateNodeIsOff(_ name: String) {
        perform(fencing.lateNodes.poweredOff(name, in: cluster))
        guard !membership.isStartWaitOver, fencing.awaitedNodes(in: cluster).isEmpty else { return }
        emit(.cancel(.startWait))
        membership.endStartWait()
        actAsDC()
    }

    mutating func awaitWatchdogsForLocks() {
        guard isSettledDC, controller.announced == .idle, membership.members.count < settings.nodes.count else {
            return
        }
        perform(fencing.requestsForLocks(ring: quorum.view?.members ?? [], in: cluster))
    }

    mutating func fencingConcluded(_ outcome: FencingOutcome) {
        perform(fencing.announce(outcome, in: cluster))
        guard lifecycle.phase != .ended else { return }
        let fenced =
            fencing.fencer.holdings[outcome.target]?.isFenced == true ? cluster.node(named: outcome.target) : nil
        if let fenced {
            membership.nodeWasFenced(fenced)
            tellReplica(.othersAreDown(isOnlyCIB))
            if membership.othersAreDown(in: cluster) {
                quorum.endInitialWait()
                updateQuorum()
            }
        }
        perform(requests.fencingConcluded(outcome))
        // A node that is not the active DC yet records the result when it becomes active.
        guard controller.isActive else { return }
        if let fenced {
            change(NodeStates.fenced(NamedNode(id: fenced, name: outcome.target)), for: .verdict)
            transitions.abandonActions(on: fenced)
            recordWhatWasLeftRunning()
        }
        perform(fencing.record(outcome, in: cluster))
        control(.fencingFinished(outcome))
    }
}
