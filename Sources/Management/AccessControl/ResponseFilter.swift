package import APIMessages
internal import Agents
internal import CIB
package import Fencing
internal import NetworkConditions

extension AccessPolicy {
    /// Returns a response without what the user may not see. Every response of the resource manager passes through here.
    ///
    /// Secrets are already masked, for all users: see `SecretValues`.
    package func filter(_ response: ClientResponse, to request: ClientRequest) -> ClientResponse {
        guard rules != nil else { return response }
        func filtered(_ body: (StatusAccess) -> ClientResponse) -> ClientResponse {
            do { return try statusAccess().map(body) ?? response } catch { return .refused(error) }
        }
        switch response {
        case .status(let status): return filtered { .status($0.filter(status)) }
        case .network(var map):
            return filtered { access in
                map.hideNodes { access[$0] == .none }
                return .network(map)
            }
        case .fencingHistory(let outcomes): return filtered { .fencingHistory(outcomes.compactMap($0.filter)) }
        case .done where request == .followEvents:
            return filtered { $0.output.includesAll ? .done : .eventsWithoutOutput }
        case .refused(let failure) where failure.code == .failed && failure.cause == nil:
            return filtered { access in
                access.showsOutput(for: request)
                    ? response : .refused(ClientFailure(.failed, "it failed, but " + hiddenReason))
            }
        // XML is selected from `visibleCIB`, and a task runs only for a user who may read its output.
        case .elements, .document, .text, .changed, .done, .eventsWithoutOutput, .refused, .groupsRequired:
            return response
        }
    }
}

private let hiddenReason = "your ACLs hide the reason"

extension FencingOutcome.Result {
    /// The result without what the fence agent has printed.
    package var withoutOutput: Self { if case .failed = self { .failed(reason: hiddenReason) } else { self } }
}

extension StatusAccess {
    fileprivate func showsOutput(for request: ClientRequest) -> Bool {
        switch request {
        case .reloadService(let id, _), .checkDevice(let id, _, _): showsOutput(of: id)
        case .runTask(let task, _): task.arguments.allSatisfy(showsOutput)
        default: output.includesAll
        }
    }

    fileprivate func filter(_ outcome: FencingOutcome) -> FencingOutcome? {
        var outcome = outcome
        if !output.includesAll { outcome.result = outcome.result.withoutOutput }
        return self[outcome.target] > .none ? outcome : nil
    }

    fileprivate func filter(_ status: NodeStatus) -> NodeStatus {
        func hides(_ node: String, _ resources: [String] = []) -> Bool {
            self[node] == .none || !resources.allSatisfy(showsHistory)
        }
        var status = status
        status.pendingActions.removeAll { hides($0.node, [OperationName($0.operation)?.resource ?? ""]) }
        status.fencing.removeAll { hides($0.target) }
        for index in status.fencing.indices where !output.includesAll {
            status.fencing[index].lastFailure = status.fencing[index].lastFailure?.withoutOutput
        }
        status.findings = status.findings.filter { !hides($0.key) }.mapValues { findings in
            // The summary of a file would confirm a guess at its content.
            findings.filter { $0.kind == .webCertificate || $0.kind != .file && showsOutput(of: $0.subject) }
        }
        status.retries = status.retries.filter { showsHistory(of: $0.key) }
        status.outages = status.outages.filter { showsHistory(of: $0.key) }
        status.delayedRestarts.removeAll { hides($0.node, [$0.resource]) }
        status.unreleasedWork.removeAll { hides($0.node, $0.resources) }
        status.network?.hideNodes { hides($0) }
        status.defects = status.defects.filter { !hides($0.key) }
        status.facts = status.facts.visible(nodes: { !hides($0) }, resources: showsHistory)
        status.excludedNodes = status.excludedNodes.filter { !hides($0.key) }
        status.witness = status.witness.map {
            .init(standing: $0.standing, problems: $0.problems.filter { !hides($0.key) })
        }
        status.disabledAtBoot.removeAll { hides($0) }
        status.duplicateNodes.removeAll { hides($0) }
        status.pauses.removeAll { hides($0.node) }
        status.diskFailures.removeAll { hides($0.node) }
        status.lateNodes.removeAll { hides($0.node) }
        return status
    }
}
