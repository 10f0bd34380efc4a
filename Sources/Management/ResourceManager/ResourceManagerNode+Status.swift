package import APIMessages
import Agents
import Basics
import CIB
internal import Executor
import Fencing
import NetworkConditions
internal import Replication

// Collects the node's status from its components.
extension ResourceManagerNode {
    /// This node's view of the membership, quorum, DC, and pending actions and fencing, as returned for
    /// `ClientRequest.status`.
    package var status: NodeStatus {
        let cluster = cluster
        var status = NodeStatus(
            node: cluster.named(settings.node), phase: statusPhase,
            members: cluster.members.map { cluster.named($0.node) },
            isQuorate: quorum.isQuorate, isWaitingForAll: quorum.view?.isWaitingForAll ?? false,
            nodesWithOtherKey: health.nodesWithOtherKey(in: cluster),
            controller: membership.isEstablished ? membership.controller.map { cluster.name(of: $0) } : nil,
            activity: activity,
            pendingActions: transitions.inFlight.entries.map {
                NodeStatus.PendingAction(operation: $0.key.description, node: cluster.name(of: $0.place))
            },
            fencing: fencing.fencer.progress(limit: cluster.options.fencingMaxAttempts, at: now),
            cibVersion: document.version)
        status.protocolVersion = channel.version.map { Int($0) }
        status.pacemakerNodes = pacemaker.nodes.map { cluster.name(of: $0) }
        for (node, exclusion) in channel.exclusions {
            status.excludedNodes[cluster.name(of: node)] = exclusion.explanation(in: cluster)
        }
        status.lacksDeviceVotes = quorum.view.map { $0.expectedDeviceVotes > 0 && $0.deviceVotes == 0 } ?? false
        status.lacksKey = clusterFiles.lacksKey
        status.diskFailures = diskFailures
        status.acceptsDurableChanges = replica.acceptsDurableChanges
        status.disabledAtBoot = health.disabledAtBoot.sorted().map { cluster.name(of: $0) }
        status.defects = health.defects(in: cluster)
        status.findings = health.findings.all(in: cluster)
        status.facts = transitions.facts.current(own: ownFacts, isDC: isSettledDC)
        detection.addState(to: &status, in: cluster)
        status.witness = quorum.view?.witness.map {
            .init(standing: $0, problems: detection.witnessProblems(in: cluster))
        }
        status.delayedRestarts = transitions.restarts.delayedRestarts(at: now)
        status.retries = transitions.timeUntilRetries(at: now)
        status.unreleasedWork = isSettled ? HoldingRules(cluster).unreleasedWork : []
        status.duplicateNodes = membership.recentDuplicates(at: now).map { cluster.name(of: $0) }
        let remaining = fencing.lateNodes.end(in: cluster) - now
        status.lateNodes = fencing.awaitedNodes(in: cluster).map { .init(node: $0, wait: remaining) }
        status.shutdownObstacle = lifecycle.shutdown.obstacle
        status.spareVotes = quorum.spareVotes
        status.outages = alerts.outages.status
        return status
    }

    var networkMap: NetworkMap { detection.network.map(name: cluster.name(of:)) }

    private var statusPhase: NodeStatus.Phase {
        switch lifecycle.phase {
        case .leaving, .departing, .ended: .leaving
        case .unstarted, .running: isSettled ? .member : .joining
        }
    }

    var activity: ControllerActivity {
        if controller.isActive, isSettledDC, let own = controller.announced, own != .idle { return own }
        guard isSettled, !isDCFenced else { return .computing }
        let hasUndeliveredRequest = channel.hasUndelivered {
            if case .manager(.reconsider) = $0 { true } else { false }
        }
        return transitions.activity(at: document.version, hasUndeliveredRequest: hasUndeliveredRequest)
    }

    /// A fenced DC can remain a member until the token times out. Its last report no longer holds.
    private var isDCFenced: Bool {
        membership.controller.map { fencing.fencer.holdings[cluster.name(of: $0)]?.isFenced == true } ?? false
    }
}
