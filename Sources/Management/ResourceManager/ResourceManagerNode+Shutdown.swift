import Basics
internal import CIB
import Fencing
internal import NetworkConditions
internal import Replication

// Routes the steps of a clean shutdown, of this node and of others. See `ShutdownSequence`.
extension ResourceManagerNode {
    mutating func beginShutdown(leavesLast: Bool = false) {
        if leavesLast { lifecycle.shutdown.leaveLast() }
        perform(
            lifecycle.beginShutdown(
                isMember: membership.isEstablished, spareVotes: quorum.spareVotes,
                network: detection.network.condition(at: now), in: cluster))
    }

    mutating func shutdownPermitted() {
        // A client may have set this node's `shutdown` attribute on another node.
        beginShutdown()
        lifecycle.permitted(
            isRunningActions: transitions.inFlight.hasDelivered(on: settings.node), lastChange: pendingChanges.last)
    }

    mutating func advanceShutdown() {
        let facts = ShutdownSequence.Facts(
            isBusy: transitions.inFlight.hasDelivered(on: settings.node) || fencing.fencer.isFencingHere,
            owesResponse: lifecycle.lastOwedChange.map(pendingChanges.hasClientChange(upTo:)) ?? false,
            hasHadQuorum: quorum.hasHadQuorum, failingDisks: replica.diskFailures.map(\.node),
            resourcesThatMayRun: operations.resourcesThatMayRun, network: detection.network.condition(at: now))
        let view = cluster
        perform(lifecycle.shutdown.advance(facts, in: view))
    }

    mutating func departureAnnounced(_ notice: DepartureNotice, by node: NodeID) {
        lifecycle.shutdown.memberIsReady(node)
        // An action that has overtaken the notice makes it void. The node sends another when the action is done.
        guard notice.stage == .final, !transitions.inFlight.hasDelivered(on: node) else { return }
        fencing.departed(node, notice, in: cluster)
        if node == settings.node { perform(lifecycle.depart(ring: channel.view?.ring, in: cluster)) }
    }

    /// On the DC, brings the CIB up to date with the resources that absent nodes have left running.
    mutating func recordWhatWasLeftRunning() {
        guard isSettledDC, membership.isStartWaitOver, lifecycle.phase != .departing else { return }
        let rules = HoldingRules(cluster)
        change(rules.noteCorrections)
        change(rules.maintenanceCorrections { !fencing.fencer.devices(thatCanFence: $0).isEmpty }, for: .verdict)
    }
}
