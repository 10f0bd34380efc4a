import APIMessages
import Basics
import CIB
import Replication

// Collects what the scheduler needs from the components.
extension ResourceManagerNode {
    /// What this node knows in addition to the CIB. On the DC, the scheduler decides on this.
    var ownFacts: ControllerFacts {
        let cluster = cluster
        var facts = ControllerFacts()
        quorum.addFacts(to: &facts, followsCrash: membership.crash.report != nil)
        if !pacemaker.nodes.isEmpty { facts.restraints.insert(.pacemakerRuns) }
        facts.holders = HoldingRules(cluster).holders
        facts.deleted = configuration.deleted.resources
        facts.unverified = transitions.maintenance.unverified(in: cluster)
        facts.delayedStarts = Set(transitions.restarts.delayedRestarts(at: now).map { .init($0.resource, on: $0.node) })
        facts.clockDifferences = health.clockDifferences(in: cluster)
        return facts
    }

    mutating func computeSchedule(_ id: ScheduleID) {
        if configuration.hasRules { evaluateRules() }
        transitions.maintenance.nodesMayHaveChanged(in: cluster)
        if let wait = transitions.restarts.delayedRestarts(at: now).map(\.wait).min() {
            emit(.arm(.restartBackoff, after: wait))
        }
        let picture = ClusterPicture(document, ownFacts, configuration: configuration.running)
        emit(.computeSchedule(id, snapshot: picture.schedulerCIB(at: cluster.clock), now: wallTime))
        shareFacts()
    }

    mutating func shareFacts() {
        if isSettledDC { perform(transitions.facts.share(ownFacts, version: channel.version)) }
    }
}
