import Agents
import Basics
import CIB
import CIBReading
import Executor
import Replication
import XMLTree

// Routes the steps of joining. See `Joining`.
extension ResourceManagerNode {
    /// On the DC, asks the members whose state the CIB may lack to report it.
    mutating func inviteMembers() {
        let cluster = cluster
        let invited = membership.joining.invite(in: cluster)
        change(
            invited.flatMap { Joining.invitation(of: $0, membership.hello(of: $0.node), in: cluster) }, for: .verdict)
        perform(attributes.write(renewed: invited.map(\.node), in: cluster))
        // Their actions had no deadline here while they were away.
        perform(transitions.deadlines(on: invited.map(\.node), in: cluster))
        if !invited.isEmpty { emit(.arm(.joinReports, after: settings.replication.memberTimeout * 2)) }
    }

    /// On the DC, excludes the members that have not reported, so that they do not hold up the cluster.
    mutating func joinTimedOut() {
        guard isSettledDC, membership.joining.hasInvited else { return }
        for member in Joining.pendingMembers(in: cluster) { perform(channel.exclude(silent: member)) }
    }

    /// Writes this node's report to the CIB, with those of its remote nodes, if that is due.
    mutating func reportIfInvited() {
        guard membership.joining.beginReport(in: cluster) else { return }
        for change in pendingChanges.attributeChanges { membership.joining.attributeChanged(change) }
        let cluster = cluster
        var edits: [CIBOperation] = []
        for name in remotes.connected {
            let report = JoinReport(of: NodeStateID(name), membership.joining.before, in: cluster)
            let state = RemoteNodeState(name, in: cluster)
            if report.isSuperseded {
                dropConnection(to: name)
                // This node may have stopped resources there, which new monitors will find.
                edits += state.forgetMonitors()
                continue
            }
            for resource in report.cleanedResources { tellExecutor(of: name, .historyForgotten(resource: resource)) }
            edits += state.connected(generation: membership.joining.before.own[name]?.attributeGeneration)
            edits += report.operations(from: remotes.inventory(of: name))
        }
        let own = JoinReport(of: settings.node, membership.joining.before, in: cluster)
        for resource in own.cleanedResources { tellExecutor(of: nil, .historyForgotten(resource: resource)) }
        tellExecutor(of: nil, .joined(failed: own.resourcesWithFailCounts))
        edits += own.operations(from: operations.inventory)
        change(edits + NodeStates.joined(settings.node), for: .joinReport)
    }

    /// Handles the outcome of this node's report.
    mutating func reportAcknowledged(_ outcome: CIBOutcome) {
        guard case .refused(let failure) = outcome else {
            membership.joining.reportEnded(in: cluster)
            rememberAttributes()
            return reportIfInvited()
        }
        // After a membership change, the report is made again.
        if failure.code != .superseded {
            exit(.failed("cannot report this node's resources to the cluster: \(failure)"))
        }
    }

    /// Writes this node's transient attributes to the journal if they have changed, and the CIB has all of them.
    mutating func rememberAttributes() {
        guard let state = membership.joining.completeState(in: cluster),
            let changed = attributes.inheritanceIfChanged(state, of: settings.node)
        else { return }
        emit(.noteInJournal(.remember(.attributes, changed.element.compact())))
    }

    private mutating func dropConnection(to name: String) {
        report(.warning, "remote node \(name) was taken over or fenced while this node was away: disconnecting")
        tellExecutor(of: nil, .endedElsewhere(resource: name))
        perform(remotes.drop(name, inFlight: transitions.inFlight, in: cluster))
    }
}
