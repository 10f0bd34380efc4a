package import APIMessages
import CIB
import ClusterTypes
import Executor
import Fencing
import Replication

// What this node knows of the cluster's doings.
extension ResourceManagerNode {
    /// The answer to `ClientRequest.status`.
    package var status: NodeStatus {
        var status = NodeStatus(
            node: NamedNode(id: settings.node, name: settings.nodeName), phase: statusPhase,
            members: roster.members.map { NamedNode(id: $0.node, name: name(of: $0.node)) },
            isQuorate: quorum?.isQuorate ?? false, isWaitingForAll: quorum?.isWaitingForAll ?? false,
            unreadableNodes: unreadableNodes,
            controller: roster.isEstablished ? roster.controller.map { name(of: $0) } : nil, activity: activity,
            pendingActions: inFlight.entries.map {
                NodeStatus.PendingAction(operation: $0.key.description, node: name(of: $0.place))
            },
            fencing: fencer.progress(limit: options.fencingMaxAttempts, at: now),
            documentVersion: document.version)
        status.protocolVersion = channel.version.map { Int($0) }
        status.pacemakerNodes = pacemaker.nodes.map { name(of: $0) }
        for (node, exclusion) in channel.exclusions {
            status.excludedNodes[name(of: node)] = explanation(of: exclusion)
        }
        status.lacksDeviceVotes = quorum.map { $0.expectedDeviceVotes > 0 && $0.deviceVotes == 0 } ?? false
        status.diskFailures = diskFailures
        for (node, seconds) in clocks.differences(from: wallTime, at: now) {
            status.clockDifferences[name(of: node)] = seconds
        }
        return status
    }

    /// They are told of once a minute; who has the right key by then is a member, or will soon be.
    private var unreadableNodes: [String] {
        let recent = unreadable.filter { now - $0.value < .seconds(90) }.keys.sorted()
        return recent.filter { node in !roster.members.contains { $0.node == node } }.map { name(of: $0) }
    }

    private var statusPhase: NodeStatus.Phase {
        switch phase {
        case .leaving, .departing, .ended: .leaving
        case .unstarted, .running: roster.isEstablished && replica.isSynchronised ? .member : .joining
        }
    }

    /// Whether this node has asked for a new transition and the members have not received the request yet.
    private var hasUndeliveredReconsider: Bool {
        channel.hasUndelivered { if case .manager(.reconsider) = $0 { true } else { false } }
    }

    /// Idle only where the announcement takes account of this node's configuration and of everything that was asked for.
    private var activity: ControllerActivity {
        if controller.isActive, isSettledController, let own = controller.announced, own != .idle { return own }
        guard roster.isEstablished, replica.isSynchronised, let announcement else { return .computing }
        switch announcement.activity {
        case .computing, .transition: return announcement.activity
        case .idle:
            let isCurrent =
                announcement.version.sameConfiguration(as: document.version)
                && announcement.considered == reconsiderCount && !hasUndeliveredReconsider
            return isCurrent ? .idle : .computing
        }
    }
}
