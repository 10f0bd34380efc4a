package import APIMessages
import Agents
import CIB
import ClusterTypes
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
        status.diskFailures = diskFailures
        status.acceptsDurableChanges = replica.acceptsDurableChanges
        status.disabledAtBoot = health.disabledAtBoot.sorted().map { cluster.name(of: $0) }
        status.defects = health.defects(in: cluster)
        status.findings = health.findings.all(in: cluster)
        status.clockDifferences = health.clockDifferences(in: cluster)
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

    /// Returns the status without the nodes and resources that a client's ACLs hide.
    func status(visibleWith access: NodeStateAccess?) -> NodeStatus {
        var status = status
        guard let access else { return status }
        let keys = transitions.inFlight.entries.map(\.key)
        let hidden = Set(keys.filter { access.hiddenResources.contains($0.resource) }.map(\.description))
        status.pendingActions.removeAll { access[$0.node] == .none || hidden.contains($0.operation) }
        status.fencing.removeAll { access[$0.target] == .none }
        status.disabledAtBoot.removeAll { access[$0] == .none }
        status.defects = status.defects.filter { access[$0.key] != .none }
        status.retries = status.retries.filter { !access.hiddenResources.contains(baseName($0.key)) }
        let hiddenPrimitives = Set(access.hiddenResources.map(baseName))
        status.outages = status.outages.filter { !hiddenPrimitives.contains($0.key) }
        status.findings = status.findings.filter { access[$0.key] != .none }.mapValues { findings in
            findings.filter { $0.kind != .file && !hiddenPrimitives.contains($0.subject) }
        }
        status.network?.hideNodes { access[$0] == .none }
        status.pauses.removeAll { access[$0.node] == .none }
        status.delayedRestarts.removeAll { access[$0.node] == .none || access.hiddenResources.contains($0.resource) }
        for (node, _) in status.witness?.problems ?? [:] where access[node] == .none {
            status.witness?.problems[node] = nil
        }
        status.diskFailures.removeAll { access[$0.node] == .none }
        status.lateNodes.removeAll { access[$0.node] == .none }
        status.duplicateNodes.removeAll { access[$0] == .none }
        status.unreleasedWork.removeAll {
            access[$0.node] == .none || !access.hiddenResources.isDisjoint(with: $0.resources)
        }
        return status
    }

    /// Returns the link matrix without the nodes that a client's ACLs hide.
    func networkMap(visibleWith access: NodeStateAccess?) -> NetworkMap {
        var map = detection.network.map(name: cluster.name(of:))
        if let access { map.hideNodes { access[$0] == .none } }
        return map
    }

    private var statusPhase: NodeStatus.Phase {
        switch lifecycle.phase {
        case .leaving, .departing, .ended: .leaving
        case .unstarted, .running: isSettled ? .member : .joining
        }
    }

    var activity: ControllerActivity {
        if controller.isActive, isSettledDC, let own = controller.announced, own != .idle { return own }
        guard isSettled else { return .computing }
        let hasUndeliveredRequest = channel.hasUndelivered {
            if case .manager(.reconsider) = $0 { true } else { false }
        }
        return transitions.activity(at: document.version, hasUndeliveredRequest: hasUndeliveredRequest)
    }
}
