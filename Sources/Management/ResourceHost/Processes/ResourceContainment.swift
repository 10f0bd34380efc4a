package import Agents
internal import Basics
package import Linux

/// Keeps the processes of each resource together: it puts the agents that start them into the resource's control group,
/// and, where `KnownAgent` allows it, completes a stop only when they are gone.
///
/// Use it only on the thread of its event loop, which it never blocks.
///
/// - Source: docs/explanation/resource-processes.md.
package final class ResourceContainment {
    /// Takes the outcome and session of an agent that has ended, and later passes on the outcome to report.
    package typealias Conclusion = (AgentOutcome, Int32?, @escaping (AgentOutcome) -> Void) -> Void

    private static let failedLimit = 10_000

    private let ledger: ProcessLedger
    private let groups: ControlGroups
    private let scanner: ProcessScanner
    private let loop: EventLoop
    private let warn: @Sendable (String) -> Void
    private let monitorSucceeded: (String) -> Void
    /// The resources whose latest operation did not find or leave them running.
    private var failed: Set<String> = []

    /// Creates the containment for a node, and removes the empty control groups that a killed daemon has left.
    ///
    /// - Parameter monitorSucceeded: Called with the resource whenever a monitor has found it running.
    package init(
        ledger: ProcessLedger, loop: EventLoop, warn: @escaping @Sendable (String) -> Void,
        monitorSucceeded: @escaping (String) -> Void
    ) throws(SystemCallFailure) {
        self.ledger = ledger
        self.loop = loop
        self.warn = warn
        self.monitorSucceeded = monitorSucceeded
        groups = try ControlGroups(labels: ledger.labels, loop: loop, warn: warn)
        scanner = try ProcessScanner(labels: ledger.labels, loop: loop)
    }

    /// Prepares an agent run, and calls `start` with the invocation to run and the step that must follow it. Only a run
    /// that may start processes has to wait, for at most a second.
    package func prepare(_ invocation: AgentInvocation, start: @escaping (AgentInvocation, Conclusion?) -> Void) {
        guard let containment = invocation.containment else { return start(invocation, nil) }
        switch containment.step {
        case .launch: launch(invocation, containment, start: start)
        case .stop: start(invocation, stop(containment, deadline: .now() + invocation.timeout))
        case .monitor:
            start(invocation) { [unowned self] outcome, _, finish in
                let isRunning = note(outcome, of: containment.resource)
                finish(outcome)
                if isRunning { monitorSucceeded(containment.resource) }
            }
        }
    }

    /// Removes the empty control groups. Call it when the daemon exits.
    package func close() { groups.removeEmptyGroups() }

    /// Notes whether an operation has found or left the resource running, and returns that.
    @discardableResult
    private func note(_ outcome: AgentOutcome, of resource: String) -> Bool {
        guard outcome.ending != .terminated else { return false }
        var isRunning = false
        if case .exited(let status) = outcome.ending {
            isRunning = [.ok, .runningPromoted].contains(ResultCode(rawValue: status).withoutDegradation)
        }
        if isRunning { failed.remove(resource) } else { failed.insert(resource) }
        // Resources that were only probed here are never stopped. Forgetting one only gives its leftovers more time to exit.
        if failed.count > Self.failedLimit { failed = [resource] }
        return isRunning
    }

    private func launch(
        _ invocation: AgentInvocation, _ containment: ProcessContainment,
        start: @escaping (AgentInvocation, Conclusion?) -> Void
    ) {
        let resource = containment.resource
        let enter = { [unowned self] (lease: ControlGroups.Lease?) in
            var invocation = invocation
            invocation.environment.append(.init(ProcessLabels.variable, ledger.labels.label(of: resource)))
            invocation.controlGroups = lease?.directories ?? []
            start(invocation) { [unowned self] outcome, session, finish in
                if let session { ledger.agentExited(session: session, of: resource) }
                note(outcome, of: resource)
                finish(outcome)
                if let lease { release(lease, of: resource) }
            }
        }
        if ProcessHints.runsService(containment.agent.type) { groups.acquire(for: resource, enter) } else { enter(nil) }
    }

    /// An agent that uses `su` puts its service into a PAM session, which systemd stops at shutdown without waiting for the
    /// cluster. Such processes are moved back, unless they are a regular user's: the end of that user's last session would
    /// remove their shared memory.
    private func release(_ lease: ControlGroups.Lease, of resource: String) {
        guard lease.isScope else { return groups.release(lease) }
        scanner.scan { [ledger] snapshot, _ in
            for process in ledger.census(of: resource, in: snapshot).launched
            where snapshot.processes[process.id]?.isInSystemSession == true
                && ProcessStatus(process.id)?.startTime == process.startTime
            {
                lease.add(process.id)
            }
            return []
        } completion: { [weak self] _ in
            self?.groups.release(lease)
        }
    }

    private func stop(_ containment: ProcessContainment, deadline: Instant) -> Conclusion {
        let resource = containment.resource
        let sweep =
            [.reported, .kept].contains(containment.leftovers)
            ? nil
            : LeftoverSweep(containment, deadline: deadline, ledger: ledger, scanner: scanner, loop: loop, warn: warn)
        return { [unowned self] outcome, _, finish in
            guard outcome.ending == .exited(0) else { return finish(outcome) }
            let complete = { [unowned self] (failure: String?) in
                var outcome = outcome
                if let failure {
                    outcome.ending = .exited(ResultCode.genericError.rawValue)
                    outcome.errorOutput += "\nocf-exit-reason:\(failure)\n"
                } else {
                    failed.remove(resource)
                    ledger.forget(resource)
                    groups.resourceStopped(resource)
                }
                finish(outcome)
            }
            if let sweep {
                sweep.run(hasFailed: failed.contains(resource), completion: complete)
            } else {
                complete(nil)
            }
        }
    }
}
