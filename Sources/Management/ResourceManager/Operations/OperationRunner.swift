import APIMessages
import Agents
import CIB
import CIBReading
import ClusterTypes
import Executor
import Fencing
internal import RemoteExecution

/// Runs this node's resource operations. It records their results in the CIB and reports them to all members, and does
/// the same for the remote nodes that this node is connected to.
struct OperationRunner: Sendable {
    private var executor: OperationExecutor
    private var history = LocalHistory()
    private(set) var watched = WatchedResources()
    private(set) var units = UnitResources()
    var links = ServiceLinks()
    private var leftovers = LeftoverSettings()
    private var ignoredHealthChecks: [String: String] = [:]

    init(settings: ExecutorSettings) { executor = OperationExecutor(settings: settings) }

    func recurringOperations(of resource: String) -> [OperationKey] { executor.recurringOperations(of: resource) }

    var resourcesThatMayRun: [String] { executor.resourcesThatMayRun }

    mutating func tellExecutor(
        _ event: OperationExecutor.Event, canBeFenced: Bool, at now: Instant, wallTime: WallTime
    ) -> [OperationExecutor.Effect] {
        executor.setCanBeFenced(canBeFenced)
        if case .executionRequested(let request) = event {
            units.operationRequested(request, unit: executor.unit(of: request.agent))
        }
        return executor.receive(event, at: now, wallTime: wallTime)
    }

    /// Starts or stops watching a resource, and reports on its health check, after an event of the executor.
    mutating func updateWatch(after event: OperationExecutor.Event) -> [ComponentEffect] {
        let resource: String
        switch event {
        case .executionRequested(let request): resource = request.resource
        case .cancellationRequested(let key): resource = key.resource
        case .historyForgotten(let forgotten): resource = forgotten
        default: return updateHealthFindings()
        }
        return executor.watch(of: resource).map { watched.monitorBegan($0) } ?? watched.monitorsEnded(of: resource)
    }

    private mutating func updateHealthFindings() -> [ComponentEffect] {
        guard executor.ignoredHealthChecks != ignoredHealthChecks else { return [] }
        ignoredHealthChecks = executor.ignoredHealthChecks
        let findings = ignoredHealthChecks.sorted { $0.key < $1.key }.map {
            let kind: NodeFinding.Kind =
                executor.healthCheckHasNeverPassed($0) ? .healthCheckNeverPassed : .healthCheckIgnored
            return NodeFinding(subject: baseName($0), kind: kind, detail: $1)
        }
        return [.findings(.healthChecks, findings)]
    }

    mutating func configurationChanged(in cluster: ClusterView) -> [ComponentEffect] {
        leftovers.configurationChanged(in: cluster)
        let (reader, checked) = (cluster.reader, cluster.primitives(ifAnyUses: "health-check"))
        executor.setHealthChecks(
            Dictionary(checked.compactMap { each in reader.healthCheck(of: each).map { (each.id, $0) } }) { $1 })
        return updateHealthFindings() + watched.configurationChanged(in: cluster)
            + units.configurationChanged(in: cluster) + links.configurationChanged(in: cluster)
    }

    /// Converts a request from an operation executor into agent runs, CIB changes and result messages.
    ///
    /// - Parameters:
    ///   - remote: The remote node whose executor made the request, or `nil` for this node's own executor.
    ///   - isConnected: Whether the connection to `remote` is open; `true` if `remote` is `nil`.
    ///   - inFlight: The actions that the DC is waiting for.
    mutating func handle(
        _ effect: OperationExecutor.Effect, on remote: String?, isConnected: Bool, hasAlerts: Bool,
        inFlight: InFlightActions, in cluster: ClusterView
    ) -> [ComponentEffect] {
        let place = OperationTarget(member: cluster.settings.node, remote: remote)
        switch effect {
        case .run(let id, let invocation): return [.emit(.runAgent(.executor(id), leftovers.applied(to: invocation)))]
        case .terminate(let id): return [.emit(.terminateAgent(.executor(id)))]
        case .operateDevice(let id, let request):
            let operation = DeviceOperation(
                device: request.resource, operation: request.operation,
                isProbe: request.operation == "monitor" && request.interval == .zero, timeout: request.timeout)
            return [.fencer(.deviceOperationRequested(id, operation))]
        case .delegate(let id, let request):
            if let remote { return [.connection(.executionRequested(id, request), remote: remote)] }
            // An operation on the connection resource itself, which has the name of its remote node.
            return [.connection(.operationRequested(id, request), remote: request.resource)]
        case .arm(let timer, let delay): return [.emit(.arm(.executor(timer, remote: remote), after: delay))]
        case .cancel(let timer): return [.emit(.cancel(.executor(timer, remote: remote)))]
        case .note(let note): return [.emit(.noteInJournal(note))]
        case .log(let text): return [.log(.info, text)]
        case .began(let result): return record(result, at: place, in: cluster)
        case .finished(let result) where result.request.isServiceReload:
            return AgentOutput(result: result).lines.map { .log(.info, $0) } + [
                ServiceReload.answer(ActionReport(result, at: place))
            ]
        case .abandoned(let request) where request.isServiceReload:
            return [.send(.serviceReloaded(key: request.transitionKey, failure: "the node is shutting down"))]
        case .finished(let result):
            let (unitEffects, isReported) = remote == nil ? units.operationFinished(result, in: cluster) : ([], true)
            guard isReported else { return unitEffects }
            if remote == nil { watched.operationFinished(result, at: cluster.now) }
            var report = ActionReport(result, at: place)
            // Recording the fail count with the result saves recovery a trip around the ring. A DC that only knows
            // protocol version 1 always counts the failure itself.
            report.isCounted = cluster.protocolVersion >= 2
            let failCount =
                report.isCounted ? FailCountUpdates.changes(for: report, inFlight: inFlight, in: cluster) : []
            return record(result, with: failCount, at: place, in: cluster) + send(report, of: result, in: cluster)
                + unitEffects
        case .abandoned(let request):
            // Without a report, the DC would wait and then treat the action as failed.
            if cluster.phase == .departing { return [] }
            let report = ActionReport(
                node: place.member, remote: remote, transitionKey: request.transitionKey, key: request.key,
                status: .cancelled, code: .unknown, expectedCode: request.expectedCode, exitReason: "",
                ignoresFailure: false, isCancellation: false)
            return [.send(.reported(report))]
        case .cancelled(let key):
            // A departing node keeps the history of the resources that it leaves running.
            guard cluster.phase != .departing, isConnected else { return [] }
            let alert = hasAlerts ? AlertEvent(cancelled: key, at: place, in: cluster) : nil
            let effects: [ComponentEffect] = alert.map { [.alert($0)] } ?? []
            return effects + changeHistory(HistoryChanges.forget(key, node: place), of: key.resource, at: place)
        }
    }

    private func send(_ report: ActionReport, of result: OperationResult, in cluster: ClusterView) -> [ComponentEffect]
    {
        var effects: [ComponentEffect] = AgentOutput(result: result).lines.map { .log(.info, $0) }
        effects.append(.send(.reported(report)))
        // A probe that finds the expected state causes no alert.
        if !report.judgement.isProbe || report.code != report.expectedCode {
            effects.append(.alert(.operation(report, took: result.executionTime, node: cluster.name(of: report.place))))
        }
        if report.judgement.isFailure, !report.judgement.isProbe, report.remote == nil,
            result.request.agent.hasApplicationOutput
        {
            effects.append(.applicationFailed(result.request.resource))
        }
        guard result.needsRestart else { return effects }
        let text =
            "\(result.request.agent) advertises a reload action but does not implement it: restarting "
            + "\(result.request.resource) to apply its changed parameters"
        return effects + [.log(.warning, text)]
    }

    // MARK: - Operation history

    private mutating func record(
        _ result: OperationResult, with failCount: [CIBOperation] = [], at place: OperationTarget,
        in cluster: ClusterView
    ) -> [ComponentEffect] {
        let edits = HistoryChanges.record(result, node: place, nodeName: cluster.settings.nodeName)
        return changeHistory(edits, with: failCount, of: result.request.resource, at: place)
    }

    private mutating func changeHistory(
        _ edits: [CIBOperation], with failCount: [CIBOperation] = [], of resource: String, at place: OperationTarget
    ) -> [ComponentEffect] {
        if let remote = place.remote { return changeHistory(edits, with: failCount, onRemote: remote) }
        let all = edits + failCount
        return all.isEmpty ? [] : [.change(all, for: .ownHistory(history.note(all, of: resource)))]
    }

    /// Changes a remote node's operation history.
    ///
    /// - Parameter others: Further edits in the same CIB change, which are not repeated after a membership change.
    mutating func changeHistory(
        _ edits: [CIBOperation], with others: [CIBOperation] = [], onRemote name: String
    ) -> [ComponentEffect] {
        let all = edits + others
        return all.isEmpty ? [] : [.change(all, for: .ownHistory(history.note(edits, onRemote: name)))]
    }

    mutating func historyAcknowledged(_ number: UInt64) { history.acknowledged(number) }

    mutating func addHistory(to hello: inout Hello, remotes: RemoteNodes, in cluster: ClusterView) {
        let (node, names, time) = (cluster.settings.node, remotes.connected, cluster.wallTime)
        let own = executor.unrecordedActions(at: time)
        let unrecorded = ([nil] + names).map { (remote: String?) in
            let place = OperationTarget(member: node, remote: remote)
            let actions = remote.map { remotes.unrecordedActions(on: $0, at: time) } ?? own
            let edits = actions.flatMap { HistoryChanges.record($0, node: place, nodeName: cluster.settings.nodeName) }
            return LocalHistory.Change(edits: edits, remote: remote)
        }
        hello.history = history.tell(from: cluster.document, node: node, remotes: names, unrecorded: unrecorded)
    }

    /// Reports this node's attributes without its history, so that its resources are probed. Operations may have ended
    /// or timed out during a pause, so their results are not reliable.
    mutating func addStateAfterPause(to hello: inout Hello, remotes: RemoteNodes, in cluster: ClusterView) {
        // Remote nodes are not probed, so only the history can show what is starting there.
        if remotes.connected.contains(where: { !remotes.unrecordedActions(on: $0, at: cluster.wallTime).isEmpty }) {
            return addHistory(to: &hello, remotes: remotes, in: cluster)
        }
        hello.history = history.attributes(in: cluster.document, node: cluster.settings.node, withFailures: false)
    }

    /// Writes the most recent operation results to the CIB a second time after a membership change.
    ///
    /// This concerns the changes that were not in the local CIB when this node sent its operation history to the other
    /// members. Their first CIB update may have been lost when the local CIB was replaced by another partition's.
    mutating func recordLateHistory(nodeName: String, remotes: [String]) -> [ComponentEffect] {
        let edits = history.markRecorded(remotes: remotes)
        guard !edits.isEmpty else { return [] }
        return [.change(edits), .send(.reconsider(reason: "\(nodeName) updated its operation history"))]
    }
}

extension ActionReport {
    init(_ result: OperationResult, at place: OperationTarget) {
        let request = result.request
        self.init(
            node: place.member, remote: place.remote, transitionKey: request.transitionKey, key: request.key,
            // The actions that depend on a reload must not run if the reload did not happen.
            status: result.needsRestart ? .cancelled : result.status, code: result.code,
            expectedCode: request.expectedCode, exitReason: result.exitReason,
            ignoresFailure: request["CRM_meta_on_fail"] == "ignore", isCancellation: false)
    }
}
