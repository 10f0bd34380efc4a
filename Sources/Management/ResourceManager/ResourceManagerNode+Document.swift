internal import APIMessages
import CIB
import ClusterTypes
import Fencing
import Replication
import Scheduler
import XMLTree

// The replicated document: what the replica wants done, and the changes that this node makes.
extension ResourceManagerNode {
    /// The present document, as the scheduler reads it.
    var schedulerInput: SchedulerInput {
        var input = SchedulerInput(cib: configuration.snapshot(of: document), now: wallTime)
        input.utcOffset = settings.utcOffset
        return input
    }

    var diskFailures: [DiskFailure] {
        replica.diskFailures.map { DiskFailure(node: name(of: $0.node), reason: $0.reason) }
    }

    mutating func perform(_ effects: [CIBReplica.Effect]) {
        for effect in effects {
            switch effect {
            case .send(let message): perform(channel.send(.replica(message)))
            case .resend(let messages): channel.resend(messages.map { .replica($0) })
            case .reject(let sender, let failure): perform(channel.reject(from: sender, failure))
            case .store(let id, let document, let lineage):
                emit(.arm(.store, after: CIBReplica.storeTimeout))
                emit(.store(id, document, lineage))
            case .applied(let summary, _):
                applied(summary)
                if phase == .leaving { watchShutdownMark() }
            case .adopted(let version):
                unwritten.documentWasReplaced = true
                toldAttributes = nil
                refreshConfiguration()
                publish(.configurationAdopted(version: version.description, active: activeResources))
            case .synchronised:
                if groupMembers.count > 1 { acquaintance.make() }
                settleMembership()
            case .awaitingDisks(let id, let summary):
                // Schedules wait for this node's own changes, and recovery must not wait for a disk.
                if !requests.isOfClient(id) { acknowledged(id, .done(summary, isLasting: false)) }
            case .acknowledge(let id, let outcome): acknowledged(id, outcome)
            case .report(let report): self.report(.warning, report.description)
            }
        }
    }

    private mutating func applied(_ summary: CIBChangeSummary) {
        noticeAttributes(on: summary.nodeStates)
        guard summary.changedConfiguration else { return }
        refreshConfiguration()
        let root = document.root
        publish(
            .configurationChanged(
                version: summary.version.description, user: root["update-user"] ?? "",
                client: root["update-client"] ?? ""))
        // A document from elsewhere says which software ran there.
        if controller.isActive, isSettledController { correctStandingFacts() }
        control(.reconsider(reason: "the configuration changed to \(summary.version)", isUrgent: true))
    }

    /// Takes over what the configuration says about this node's own parts.
    mutating func refreshConfiguration() {
        recallNames()
        let former = configuration.document.configuration
        configuration = RunningConfiguration(document, after: configuration)
        let present = configuration.document.configuration
        if ResourceDependencies.sections.contains(where: { present.child($0) != former.child($0) }) {
            dependencies = ResourceDependencies(configuration: present)
        }
        judgeRules()
        for remark in remarks.news(in: document.root) { report(.warning, "the configuration: \(remark)") }
    }

    /// Makes a change in the name of this daemon.
    mutating func change(_ operations: [CIBOperation], for asker: OpenRequests.Asker = .nobody) {
        guard !operations.isEmpty else { return }
        request(
            CIBChange(
                operations,
                origin: CIBOrigin(
                    node: settings.nodeName, client: "lockstepd", user: "root", seconds: wallTime.seconds)),
            for: asker)
    }

    mutating func request(_ change: CIBChange, for asker: OpenRequests.Asker) {
        let id = requests.openChange(for: asker)
        perform(replica.receive(.changeRequested(id, change, isForPresentGroup: asker == .verdict)))
    }

    private mutating func acknowledged(_ id: CIBRequestID, _ outcome: CIBOutcome) {
        guard let asker = requests.closeChange(id) else { return }
        switch asker {
        case .client(let client, let request): answer(client, request, outcome)
        case .controller, .verdict:
            if case .refused(let failure) = outcome {
                if asker == .verdict, failure.code == .superseded { return }
                report(.error, "a change of the cluster's state failed: \(failure)")
            } else {
                judgeLateMembers()
            }
            control(.changesSettled)
        case .ownHistory, .nobody:
            if case .ownHistory(let number) = asker { ownHistory.settled(number) }
            if case .refused(let failure) = outcome {
                report(.warning, "a record of this node was refused: \(failure)")
            }
        }
    }
}
