internal import Basics
internal import JSONText

/// One run of a component, from its instantiation until it has terminated or failed.
struct Component: Sendable {
    /// An assignment that the component has accepted.
    struct Assigned {
        let state: HAState
        let rank: UInt32
        let position: Int
    }

    /// A callback that the component has not responded to yet.
    private struct Invocation {
        enum Purpose: Equatable {
            case terminate
            case healthCheck(AISName)
            case assignment(AssignmentPlan.Step)
        }

        let purpose: Purpose
        let session: SessionID
        let deadline: Instant
    }

    private struct RunningCheck {
        let settings: ComponentDefinition.HealthCheck
        let session: SessionID
        let isInvokedByAMF: Bool
        let recovery: Recovery
        /// When the next callback or confirmation is due; `nil` while a callback is outstanding.
        var due: Instant?
    }

    private struct Waiter {
        let caller: ClientKey
        let phase: ComponentPhase
        let deadline: Instant
    }

    let definition: ComponentDefinition
    private(set) var status = ComponentStatus()
    private(set) var assigned: [AISName: Assigned] = [:]
    /// The recovery from a failure that the service has not acted on yet.
    private var pendingRecovery: Recovery?
    private var registrant: SessionID?
    private let registrationDeadline: Instant
    private var invocations: [UInt64: Invocation] = [:]
    private var lastInvocation: UInt64
    private var checks: [AISName: RunningCheck] = [:]
    private var monitored: [UInt32: Recovery] = [:]
    private var waiters: [Waiter] = []

    /// Creates a component. `run` keeps its invocation numbers apart from those of other components and earlier runs.
    init(_ definition: ComponentDefinition, run: UInt32, now: Instant) {
        self.definition = definition
        registrationDeadline = now + definition.instantiateTimeout
        lastInvocation = UInt64(run) << 40
    }

    var isAlive: Bool { status.phase == .instantiating || status.phase == .registered }

    var isChangingAssignment: Bool {
        invocations.values.contains { if case .assignment = $0.purpose { true } else { false } }
    }

    var nextDeadline: Instant? {
        var times = invocations.values.map(\.deadline) + checks.values.compactMap(\.due) + waiters.map(\.deadline)
        if status.phase == .instantiating { times.append(registrationDeadline) }
        return times.min()
    }

    /// Returns whether this run has sent a callback with this number. The callback may have been cancelled since.
    func issued(_ invocation: UInt64) -> Bool {
        invocation >> 40 == lastInvocation >> 40 && invocation <= lastInvocation
    }

    /// Returns whether a session may respond to a callback. Only the process that received it may do so, because a forged
    /// response could let another node become active while this component still is.
    func acceptsResponse(to number: UInt64, from session: SessionID) -> Bool {
        guard let invocation = invocations[number], invocation.session != session else { return true }
        if case .healthCheck = invocation.purpose { return true }
        return session.processID != 0 && session.processID == invocation.session.processID
    }

    func isUsed(by sessions: Set<SessionID>) -> Bool {
        let users = checks.values.map(\.session) + waiters.map(\.caller.session) + [registrant].compactMap { $0 }
        return users.contains(where: sessions.contains)
    }

    // MARK: Life cycle

    mutating func register(_ session: SessionID) throws(AISError) {
        guard status.phase == .instantiating else { throw status.phase == .registered ? .exist : .badOperation }
        registrant = session
        status.phase = .registered
        status.processID = session.processID
    }

    mutating func unregister(_ session: SessionID) throws(AISError) {
        guard registrant == session else { throw .notExist }
        registrant = nil
        fail("it unregistered")
    }

    mutating func terminate(in context: inout ServiceContext) {
        guard isAlive else { return }
        guard let registrant else { return enter(.terminated) }
        enter(.terminating)
        invoke(.terminate, .terminate, on: registrant, within: definition.terminateTimeout, in: &context) { _ in }
    }

    /// Records a failure. While the component is terminating, a failure needs no recovery.
    mutating func fail(_ reason: String, recovery: Recovery = .noRecommendation) {
        guard isAlive || status.phase == .terminating else { return }
        if isAlive { pendingRecovery = max(recovery, definition.recovery, .componentRestart) }
        enter(.failed)
        status.reason = reason
    }

    mutating func takePendingRecovery() -> Recovery? {
        defer { pendingRecovery = nil }
        return pendingRecovery
    }

    mutating func sessionsEnded(_ sessions: Set<SessionID>) {
        waiters.removeAll { sessions.contains($0.caller.session) }
        if let registrant, sessions.contains(registrant) {
            fail(
                "its process exited or closed its AMF handle",
                recovery: monitored[registrant.processID] ?? .noRecommendation)
        }
        checks = checks.filter { !sessions.contains($0.value.session) }
        invocations = invocations.filter { !sessions.contains($0.value.session) }
    }

    private mutating func enter(_ phase: ComponentPhase) {
        status.phase = phase
        (invocations, checks, monitored) = ([:], [:], [:])
        status.monitoredProcesses = []
    }

    // MARK: Callbacks

    mutating func perform(_ step: AssignmentPlan.Step, in context: inout ServiceContext) {
        guard let registrant else { return }
        let (csi, purpose) = (step.csi, Invocation.Purpose.assignment(step))
        guard let state = step.state else {
            let timeout = definition.removeTimeout
            return invoke(.removeCSI, purpose, on: registrant, within: timeout, in: &context, csi.name.write)
        }
        let previous = assigned[csi.name]?.state
        invoke(.setCSI, purpose, on: registrant, within: definition.setTimeout, in: &context) { writer in
            csi.name.write(to: &writer)
            writer.write(state.rawValue)
            writer.write(previous?.rawValue ?? 0)
            writer.write(step.rank)
            csi.writeAttributes(to: &writer)
        }
    }

    /// Handles the response to a callback, and returns the body of the reply. The response to a cancelled callback is not
    /// an error, because the component cannot know about the cancellation.
    mutating func respond(to number: UInt64, succeeded: Bool, now: Instant) -> [UInt8] {
        guard let invocation = invocations.removeValue(forKey: number) else { return [] }
        guard succeeded else {
            fail(invocation, "reported an error for")
            return []
        }
        switch invocation.purpose {
        case .terminate: enter(.terminated)
        case .healthCheck(let key): scheduleCheck(key, now: now)
        case .assignment(let step):
            assigned[step.csi.name] = step.state.map { Assigned(state: $0, rank: step.rank, position: step.position) }
            return ByteWriter.bytes { writer in
                step.csi.name.write(to: &writer)
                definition.name.write(to: &writer)
                writer.write(step.state?.rawValue ?? 0)
                writer.write(step.rank)
            }
        }
        return []
    }

    /// Returns the HA state for a CSI. A component that asks from within its callback gets the state being assigned.
    func state(of csi: AISName) -> HAState? {
        for invocation in invocations.values {
            if case .assignment(let step) = invocation.purpose, step.csi.name == csi, let state = step.state {
                return state
            }
        }
        return assigned[csi]?.state
    }

    private mutating func invoke(
        _ callback: ComponentCallback, _ purpose: Invocation.Purpose, on session: SessionID, within timeout: Duration,
        in context: inout ServiceContext, _ arguments: (inout ByteWriter) -> Void
    ) {
        lastInvocation &+= 1
        invocations[lastInvocation] = Invocation(purpose: purpose, session: session, deadline: context.now + timeout)
        context.notify(session, code: callback.rawValue) { writer in
            writer.write(lastInvocation)
            definition.name.write(to: &writer)
            arguments(&writer)
        }
    }

    private mutating func fail(_ invocation: Invocation, _ problem: String) {
        switch invocation.purpose {
        case .terminate: fail("it \(problem) the terminate callback")
        case .healthCheck(let key):
            fail("it \(problem) health check \(key)", recovery: checks[key]?.recovery ?? .noRecommendation)
        case .assignment(let step):
            fail("it \(problem) the \(step.state.map { "\($0) assignment" } ?? "removal") of \(step.csi.name)")
        }
    }

    // MARK: Health checks and passive monitoring

    mutating func startCheck(
        _ key: AISName, for session: SessionID, isInvokedByAMF: Bool, recovery: Recovery, now: Instant
    ) throws(AISError) {
        guard let settings = definition.healthChecks.first(where: { $0.key == key }), isAlive else { throw .notExist }
        guard checks[key] == nil else { throw .exist }
        checks[key] = RunningCheck(
            settings: settings, session: session, isInvokedByAMF: isInvokedByAMF, recovery: recovery)
        scheduleCheck(key, now: now)
    }

    mutating func confirmCheck(_ key: AISName, isHealthy: Bool, now: Instant) throws(AISError) {
        // A component that is about to be stopped cannot know that its checks have ended.
        guard isAlive else { return }
        guard let check = checks[key], !check.isInvokedByAMF else { throw .notExist }
        scheduleCheck(key, now: now)
        if !isHealthy { fail("it reported an error for health check \(key)", recovery: check.recovery) }
    }

    mutating func stopCheck(_ key: AISName) throws(AISError) {
        guard checks.removeValue(forKey: key) != nil || !isAlive else { throw .notExist }
        invocations = invocations.filter { $0.value.purpose != .healthCheck(key) }
    }

    private mutating func scheduleCheck(_ key: AISName, now: Instant) {
        guard let period = checks[key]?.settings.period else { return }
        checks[key]?.due = now + period
    }

    mutating func startMonitoring(_ process: UInt32, recovery: Recovery) throws(AISError) {
        guard process != 0, isAlive else { throw .notExist }
        guard monitored.count < ComponentLimits.perComponent || monitored[process] != nil else { throw .noResources }
        monitored[process] = recovery
        status.monitoredProcesses = monitored.keys.sorted()
    }

    mutating func stopMonitoring(_ process: UInt32) throws(AISError) {
        guard process == 0 || monitored.removeValue(forKey: process) != nil || !isAlive else { throw .notExist }
        if process == 0 { monitored = [:] }
        status.monitoredProcesses = monitored.keys.sorted()
    }

    mutating func processExited(_ process: UInt32) {
        if let recovery = monitored[process] { fail("its monitored process \(process) exited", recovery: recovery) }
    }

    // MARK: Timeouts and waiting

    mutating func expire(in context: inout ServiceContext) {
        let now = context.now
        if status.phase == .instantiating, registrationDeadline <= now {
            fail("it did not register within \(definition.instantiateTimeout.milliseconds) ms")
        }
        if let late = invocations.filter({ $0.value.deadline <= now }).min(by: { $0.key < $1.key }) {
            fail(late.value, "did not respond in time to")
        }
        for key in checks.keys.sorted() {
            guard let check = checks[key], let due = check.due, due <= now else { continue }
            guard check.isInvokedByAMF else {
                return fail("it did not confirm health check \(key) in time", recovery: check.recovery)
            }
            checks[key]?.due = nil
            let timeout = check.settings.maximumDuration
            invoke(.healthCheck, .healthCheck(key), on: check.session, within: timeout, in: &context, key.write)
        }
    }

    mutating func addWaiter(_ caller: ClientKey, while phase: ComponentPhase, until deadline: Instant) throws(AISError)
    {
        guard waiters.count < ComponentLimits.perComponent else { throw .noResources }
        waiters.append(Waiter(caller: caller, phase: phase, deadline: deadline))
    }

    /// Answers the waiting requests that have timed out or whose phase has ended.
    mutating func answerWaiters(in context: inout ServiceContext) {
        let (status, now) = (status, context.now)
        let isDue = { (waiter: Waiter) in waiter.phase != status.phase || waiter.deadline <= now }
        for waiter in waiters where isDue(waiter) { context.reply(to: waiter.caller, status.write) }
        waiters.removeAll(where: isDue)
    }

    /// Answers all waiting requests, because the component is about to be forgotten.
    func dismissWaiters(in context: inout ServiceContext) {
        for waiter in waiters { context.reply(to: waiter.caller, error: .notExist) }
    }

    var report: JSON {
        let assignments = assigned.sorted { $0.key < $1.key }.map { csi, value in
            JSON.object(["csi": .string(csi.description), "state": .string("\(value.state)")])
        }
        return .object([
            "name": .string(definition.name.description),
            "state": .string("\(status.phase)"),
            "pid": status.processID == 0 ? nil : .integer(Int64(status.processID)),
            "failure": status.reason.isEmpty ? nil : .string(status.reason),
            "health_checks": .array(checks.keys.sorted().map { .string($0.description) }),
            "assignments": .array(assignments),
        ])
    }
}
