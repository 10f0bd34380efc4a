internal import Agents
internal import Basics

/// An action that a fence device must run on this node.
struct DeviceTask: Sendable {
    /// Identifies a task within this node's fencer.
    struct ID: Hashable, Sendable, Comparable {
        let rawValue: UInt64
        static func < (left: ID, right: ID) -> Bool { left.rawValue < right.rawValue }
    }

    enum Kind: Sendable {
        /// Fences the node `target`. The request applies only to the run of its daemon given by `targetIncarnation`.
        /// `steps` lists the identical fencing steps that were merged into this task; all of them get the result of one
        /// agent run.
        case fence(
            target: String, targetIncarnation: TargetIncarnation, action: FencingAction, steps: [FencingStep.ID],
            delay: Duration?)
        /// Runs the device's `monitor` action, for a start or monitor of its `stonith` resource. `executorRun` is the
        /// executor's ID for that operation.
        case monitor(executorRun: AgentRunID, isStart: Bool)
        /// Queries a node's power status for a user who is checking the device.
        case check(DeviceCheck)
    }

    enum Phase: Sendable {
        /// The task is waiting for the agent's metadata.
        case unprepared
        /// The host check is running, to find out whether the device can fence the target.
        case checking(AgentRunID, action: String)
        case delayed
        case queued
        case running(AgentRunID, since: Instant)
    }

    let id: ID
    let device: String
    var kind: Kind
    /// The timeout for all attempts together.
    let timeout: Duration
    var phase = Phase.unprepared
    var attempts = 0
    /// When the first attempt began.
    var began: Instant?
    /// The runs of the agent that are left, or none before the first attempt.
    var calls: [FenceAgentCall.Call] = []
    /// Whether the calls are only the first half of a reboot.
    var defersPowerOn = false
    /// Whether fencing is waiting for this task's agent, which is killed unless it ends soon. The task is then queued again.
    var isPreempted = false
    /// Whether nothing needs the result, because the device was stopped or the target is down. It is not run again.
    var isAbandoned = false
    /// Whether its operation has ended, and it only finishes the reboot that it has begun.
    private(set) var isDetached = false
    /// Whether the target has rejoined, so that no further attempt is made.
    var isSpared = false
    /// Whether the real command may be sent without asking the device first. A failed command ends that.
    var hasAnswer = false
    /// Whether the task has waited after an earlier answer. That wait includes the agent's own `delay`.
    var hasWaited = false
    /// The outlets for which `proveOff` has been called. `nil` stands for all of the target's.
    private(set) var doubtedOutlets: [String?] = []
    /// What the request behind a fencing step asks for.
    var manner = Manner()

    struct Manner: Sendable {
        /// Whether to pause before a retry. This is set for manual requests, where no resource recovery is waiting.
        var pausesBeforeRetry = false
        /// See `FencingOperation.isConfirming`.
        var isConfirming = false
        /// See `FencingRequest.completesReboot`.
        var completesReboot = false
    }

    /// Adds a step to this task if it asks for the same action, and returns whether it did.
    mutating func merge(_ step: FencingStep, _ other: Manner) -> Bool {
        guard device == step.device, !isSpared,
            case .fence(step.target, _, step.action, _, _) = kind
        else { return false }
        manner = Manner(
            pausesBeforeRetry: manner.pausesBeforeRetry && other.pausesBeforeRetry,
            isConfirming: manner.isConfirming || other.isConfirming,
            completesReboot: manner.completesReboot && other.completesReboot)
        add(step, keepsDelay: !other.isConfirming)
        return true
    }

    /// Adds a step to this task if it is running for an earlier step of the same request, and returns whether it did. The agent
    /// may already have sent its command, so only its result tells whether the target was spared.
    mutating func answerToo(_ step: FencingStep) -> Bool {
        guard isRunning, device == step.device, case .fence(_, _, _, let steps, _) = kind,
            steps.contains(where: { $0.request == step.id.request })
        else { return false }
        add(step, keepsDelay: true)
        return true
    }

    private mutating func add(_ step: FencingStep, keepsDelay: Bool) {
        guard case .fence(let target, let incarnation, let action, let steps, let delay) = kind else { return }
        kind = .fence(
            target: target, targetIncarnation: incarnation, action: action,
            steps: steps.contains(step.id) ? steps : steps + [step.id], delay: keepsDelay ? delay : nil)
    }

    /// The lost node that the device is to power off, unless there is no need to ask the device first.
    var unansweredTarget: String? {
        guard case .fence(let target, let incarnation, let action, _, _) = kind, incarnation.isLost, action != .on,
            !manner.isConfirming, !hasAnswer, !isDetached
        else { return nil }
        return target
    }

    var isAsking: Bool { calls.first?.query != nil }

    /// Queues the real command. The query counts as none of its attempts.
    mutating func takeAnswer() {
        calls.removeFirst()
        (hasAnswer, attempts, phase) = (true, attempts - 1, .queued)
        if calls.isEmpty { requeue() }
    }

    /// Decides which runs of the agent the task needs.
    mutating func planCalls(_ options: DeviceOptions) {
        let outlets = target.map(options.outlets) ?? [nil]
        let command = options.command(action)
        defersPowerOn = action == "reboot" && options.canSplitReboot
        // A node with several outlets is down only while all of them are off.
        let isSplit = defersPowerOn || command == "reboot" && outlets.count > 1
        calls = outlets.map { .init(command: isSplit ? "off" : command, outlet: $0) }
        for index in calls.indices { calls[index].skipsDelay = manner.isConfirming || hasWaited || index > 0 }
        if isSplit, !defersPowerOn { appendPowerOn(options) }
    }

    /// Repeats the present call, an `off` that has done nothing, after an `on`. A device that can show both states has really
    /// switched, and a guest that was only suspended has then lost its memory before its resources start elsewhere.
    mutating func proveOff() {
        let outlet = calls[0].outlet
        calls.replaceSubrange(
            ...0, with: ["on", "off"].map { .init(command: $0, outlet: outlet, skipsDelay: true) })
        doubtedOutlets.append(outlet)
        attempts = 0
        phase = .queued
    }

    /// Whether the present call is one of the two from `proveOff`.
    var isProvingOff: Bool {
        calls.first.map { $0.query == nil && !$0.mayFail && doubtedOutlets.contains($0.outlet) } == true
    }

    /// Makes this task carry out the second half of its reboot itself.
    mutating func appendPowerOn(_ options: DeviceOptions) {
        defersPowerOn = false
        calls += (target.map(options.outlets) ?? []).map { .init(command: "on", outlet: $0, mayFail: true) }
    }

    /// Lets a reboot whose `off` is running continue by itself. The device may cut the power at any moment, and would ignore
    /// an `on` before that.
    mutating func detach(_ options: DeviceOptions) {
        appendPowerOn(options)
        (isDetached, isSpared, manner.completesReboot) = (true, true, true)
    }

    /// Queues the task again, as if it had never run.
    mutating func requeue() { (isPreempted, attempts, began, phase) = (false, 0, nil, .queued) }

    /// Returns whether this task powers off or reboots a node, or completes a reboot, for none of these requests.
    func switchesPower(of node: String, forNoneOf requests: [FencingRequest.ID]) -> Bool {
        guard !isDetached, case .fence(node, _, let action, let steps, _) = kind else { return false }
        return (action != .on || manner.completesReboot) && !steps.contains { requests.contains($0.request) }
    }

    /// Returns whether another attempt is allowed, and a reasonable part of the timeout remains for it.
    func mayRetry(limit: Int, spent: Duration) -> Bool { attempts < limit && spent < timeout * 7 / 10 && !isSpared }

    var isFencing: Bool {
        if case .fence = kind { return true }
        return false
    }

    /// Whether recovery or a user may be waiting for it.
    var isUrgent: Bool { isFencing && !manner.completesReboot }

    var isDelayed: Bool {
        if case .delayed = phase { return true }
        return false
    }

    var isMonitor: Bool {
        if case .monitor = kind { return true }
        return false
    }

    var isQueued: Bool {
        if case .queued = phase { return true }
        return false
    }

    var isRunning: Bool {
        if case .running = phase { return true }
        return false
    }

    var run: AgentRunID? {
        switch phase {
        case .checking(let run, action: _), .running(let run, since: _): run
        case .unprepared, .delayed, .queued: nil
        }
    }

    /// The action name as used in `pcmk_ACTION_*` parameters.
    var action: String {
        switch kind {
        case .fence(_, _, let action, _, _): action.rawValue
        case .monitor: "monitor"
        case .check: "status"
        }
    }

    var target: String? {
        switch kind {
        case .fence(let target, _, _, _, _): target
        case .check(let check): check.target
        case .monitor: nil
        }
    }
}
