import Agents
import CIB
import ClusterTypes
import Executor
import Fencing

// Operations: ordered by the designated controller, run by the executor, reported to all.
extension ResourceManagerNode {
    mutating func execute(_ order: ExecutionOrder, from controller: NodeID) {
        guard roster.members.contains(where: { $0.node == order.node }) else { return }
        inFlight.add(order, from: controller)
        publish(
            .actionStarted(
                operation: order.operationKey, resource: order.request.resource, node: name(of: order.place)))
        guard order.node == settings.node else { return }
        guard let cancelled = order.cancels else {
            tellExecutor(of: order.remote, .executionRequested(order.request))
            if order.request.startsLate { confirm(order, key: order.request.key, code: order.request.expectedCode) }
            return
        }
        tellExecutor(of: order.remote, .cancellationRequested(cancelled))
        confirm(order, key: cancelled, code: .ok)
    }

    /// Reports an action as done that has no result of an agent to wait for.
    private mutating func confirm(_ order: ExecutionOrder, key: OperationKey, code: ResultCode) {
        send(
            .reported(
                ActionReport(
                    node: settings.node, remote: order.remote, transitionKey: order.request.transitionKey, key: key,
                    status: .done, code: code, expectedCode: code, exitReason: "", ignoresFailure: false,
                    isCancellation: order.cancels != nil)))
    }

    /// - Parameter remote: the remote node whose operations these are; `nil` for this member's own.
    mutating func perform(_ effects: [OperationExecutor.Effect], on remote: String? = nil) {
        for effect in effects {
            switch effect {
            case .run(let id, let invocation): emit(.runAgent(.executor(id), invocation))
            case .terminate(let id): emit(.terminateAgent(.executor(id)))
            case .operateDevice(let id, let request): operateDevice(id, request)
            case .delegate(let id, let request): delegate(id, request, on: remote)
            case .arm(let timer, let delay): emit(.arm(.executor(timer, remote: remote), after: delay))
            case .cancel(let timer): emit(.cancel(.executor(timer, remote: remote)))
            case .began(let result): record(result, on: remote)
            case .finished(let result):
                record(result, on: remote)
                for line in AgentWords(result: result).lines { report(.info, line) }
                send(.reported(actionReport(of: result, on: remote)))
                alert(of: result, on: remote)
                if result.needsRestart {
                    report(
                        .warning,
                        "\(result.request.agent) says that it can reload and does not implement it: "
                            + "\(result.request.resource) is restarted to take over its changed parameters")
                }
            case .abandoned(let request):
                // Who ordered it would wait, and then take it for failed.
                if phase != .departing { send(.reported(cancellation(of: request, on: remote))) }
            case .cancelled(let key):
                // A node that leaves keeps the history of what it left running.
                if phase == .departing { continue }
                if let remote, !isConnected(to: remote) { continue }
                alert(ofCancelled: key, on: remote)
                changeHistory(HistoryChanges.forget(key, node: place(remote)), of: key.resource, on: remote)
            }
        }
    }

    /// Where the operations of this member run, or of a remote node that it is connected to.
    func place(_ remote: String?) -> OperationPlace { OperationPlace(member: settings.node, remote: remote) }

    private mutating func record(_ result: OperationResult, on remote: String?) {
        changeHistory(
            HistoryChanges.record(result, node: place(remote), nodeName: settings.nodeName),
            of: result.request.resource,
            on: remote)
    }

    private mutating func changeHistory(_ edits: [CIBOperation], of resource: String, on remote: String?) {
        guard !edits.isEmpty else { return }
        // What ran on a remote node its host asks it for when it connects.
        change(edits, for: remote == nil ? .ownHistory(ownHistory.note(edits, of: resource)) : .nobody)
    }

    /// What ended after this node had told its history may have been lost with the document that it was recorded in.
    mutating func recordLateHistory() {
        let edits = ownHistory.wasWritten()
        guard !edits.isEmpty else { return }
        change(edits)
        send(.reconsider(reason: "\(settings.nodeName) completed what it said about its resources"))
    }

    private func cancellation(of request: OperationRequest, on remote: String?) -> ActionReport {
        ActionReport(
            node: settings.node, remote: remote, transitionKey: request.transitionKey, key: request.key,
            status: .cancelled,
            code: .unknown, expectedCode: request.expectedCode, exitReason: "", ignoresFailure: false,
            isCancellation: false)
    }

    func actionReport(of result: OperationResult, on remote: String? = nil) -> ActionReport {
        ActionReport(
            node: settings.node, remote: remote, transitionKey: result.request.transitionKey, key: result.request.key,
            // What a schedule wants after a reload must not follow one that did not take place.
            status: result.needsRestart ? .cancelled : result.status, code: result.code,
            expectedCode: result.request.expectedCode,
            exitReason: result.exitReason,
            ignoresFailure: result.request["CRM_meta_on_fail"] == "ignore", isCancellation: false)
    }

    /// Every member learns how an operation ended; the designated controller draws the consequences.
    mutating func actionReported(_ report: ActionReport) {
        let entry = inFlight.remove(node: report.node, transitionKey: report.transitionKey)
        publishEnd(of: report, wasOrdered: entry != nil)
        if let entry { announcement?.countEnd(of: entry) }
        if controller.isActive {
            // `on-fail=ignore` spares what a schedule waits for. A monitor that fails later counts, though nothing follows from it.
            var counted = report
            counted.ignoresFailure = report.ignoresFailure && entry != nil
            let changes = FailCounts.changes(
                for: counted, in: document, startFailureIsFatal: options.startFailureIsFatal, wallTime: wallTime)
            change(changes, for: .controller)
        }
        control(.reported(report, entry: entry))
        if !report.judgement.isFailure, ["start", "monitor"].contains(report.key.operation) {
            improveProspects(report.key.resource)
        }
    }

    private mutating func publishEnd(of report: ActionReport, wasOrdered: Bool) {
        let node = name(of: report.place)
        if wasOrdered {
            publish(
                .actionFinished(
                    operation: report.key.description, resource: report.key.resource, node: node,
                    resultCode: Int(report.code.rawValue), outcome: report.outcome))
        }
        let judgement = report.judgement
        if judgement.isDegraded { self.report(.warning, "\(report.key) on \(node): \(report.outcome)") }
        guard judgement.isFailure, !judgement.isProbe || report.status != .done else { return }
        self.report(.warning, "\(report.key) on \(node): \(report.outcome)")
        if report.key.interval > .zero {
            publish(
                .resourceFailed(resource: report.key.resource, node: node, resultCode: Int(report.code.rawValue)))
        }
    }

    /// A node said nothing about an action in all the time it had: to the cluster it timed out.
    mutating func giveUp(actionWith transitionKey: String) {
        guard controller.isActive, let entry = inFlight.first(transitionKey: transitionKey) else { return }
        report(.error, "\(name(of: entry.node)) did not report \(entry.key); it counts as timed out")
        let result = OperationResult(
            request: entry.request, callID: -1, status: .timedOut, code: .genericError,
            exitReason: "the node did not report a result in time", lastRun: wallTime, lastChange: wallTime,
            digests: OperationDigests(entry.request, metadata: nil))
        change(
            HistoryChanges.record(result, node: entry.place, nodeName: name(of: entry.node)), for: .controller)
        send(
            .reported(
                ActionReport(
                    node: entry.node, remote: entry.remote, transitionKey: transitionKey, key: entry.key,
                    status: .timedOut,
                    code: .genericError, expectedCode: entry.request.expectedCode, exitReason: result.exitReason,
                    ignoresFailure: entry.request["CRM_meta_on_fail"] == "ignore", isCancellation: false)))
    }
}
