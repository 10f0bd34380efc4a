package import Agents
internal import Basics
internal import Glibc
package import Linux

/// Carries out operations of the `systemd` class on an event loop, without blocking. `UnitProcedure` decides the steps,
/// and `PartSequence` the units that they apply to.
///
/// The completion handler is called exactly once for each run, and never before `run` has returned.
package final class UnitRunner<Key: Hashable> {
    private struct Run {
        let operation: UnitOperation
        let began = Instant.now()
        var procedure: UnitProcedure
        var sequence: PartSequence
        let pauses: PauseMeter
        let completion: (AgentOutcome) -> Void
        /// The call in progress.
        var call: SystemdBus.Ticket?
        var timer: TimerID?
        var isWaiting = false
    }

    private let loop: EventLoop
    private let bus: SystemdBus
    private let usesDropIns: Bool
    private var runs: [Key: Run] = [:]
    /// The units that have been given their `StartGrant`. Only this thread handles grants, so they follow the operations in order.
    private var granted: Set<String> = []
    private lazy var units = UnitObserver(bus: bus) { [weak self] event in
        guard let self, case .changed(let unit) = event else { return }
        for (key, run) in runs where run.isWaiting && run.sequence.unit == unit { advance(key) }
    }

    /// Creates a runner.
    ///
    /// - Parameter usesDropIns: Whether a start installs the `DropIn` and a stop removes it.
    package init(loop: EventLoop, usesDropIns: Bool = true) {
        self.loop = loop
        self.usesDropIns = usesDropIns
        bus = SystemdBus(loop: loop)
    }

    /// The number of runs that have not completed yet.
    package var runningCount: Int { runs.count }

    /// Starts a run. `key` must not belong to a run that is still in progress.
    package func run(
        _ key: Key, _ operation: UnitOperation, timeout: Duration, completion: @escaping (AgentOutcome) -> Void
    ) {
        let procedure = UnitProcedure(operation, timeout: timeout, usesDropIn: usesDropIns, at: .now())
        runs[key] = Run(
            operation: operation, procedure: procedure, sequence: PartSequence(operation), pauses: loop.measurePauses(),
            completion: completion)
        if let reason = SystemdBus.isBooted ? Self.flaw(in: operation.unit) : SystemdBus.obstacle {
            return finishLater(key, UnitProcedure.outcome(of: operation.kind, withoutUnit: reason))
        }
        if operation.kind == .start { setGrant(of: operation.unit, true) }
        if operation.kind == .start, usesDropIns { DropIn(of: operation.unit).set(.managed) }
        if let request = procedure.firstRequest { return call(request, for: key) }
        if operation.kind == .monitor {
            runs[key]?.call = units.confirmActive(operation.unit, until: .now() + min(timeout / 2, .seconds(2))) {
                [unowned self] in
                if let unit = $0, unit.state.isUp { takeStep(key, unit) } else { advance(key) }
            }
        }
        if runs[key]?.call == nil { advance(key) }
    }

    /// Stops waiting for a run, if there is one with this key. A job that systemd has accepted continues.
    package func terminate(_ key: Key) { finishLater(key, AgentOutcome(.terminated)) }

    /// Forgets all runs, without delivering outcomes.
    package func abandonAll() {
        for key in runs.keys { interrupt(key) }
        runs = [:]
    }

    /// Returns why no unit can have this name, or `nil` if one can.
    private static func flaw(in unit: String) -> String? {
        let name = unit[..<(unit.lastIndex(of: ".") ?? unit.endIndex)]
        if name.last == "@", name.count(where: { $0 == "@" }) == 1, name.count > 1 {
            return "\(unit) is a template; add an instance name after the @"
        }
        let isValid =
            !name.isEmpty && name.first != "@" && unit.utf8.count <= 255
            && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ":-_.\\@".contains($0)) }
        return isValid ? nil : "\(unit) is not a valid unit name"
    }

    // MARK: - Steps

    /// Reads the unit's state, and takes the next step. Signals only prompt this; no result rests on one alone.
    private func advance(_ key: Key) {
        interrupt(key)
        guard let run = runs[key] else { return }
        runs[key]?.call = units.read(run.sequence.unit, until: deadline(of: run)) { [unowned self] in
            switch $0 {
            case .failure(let failure): finish(key, failure)
            case .success(let unit): takeStep(key, unit)
            }
        }
    }

    private func takeStep(_ key: Key, _ unit: UnitHistory) {
        guard let run = runs[key] else { return }
        runs[key]?.procedure.paused(for: run.pauses.take())
        runs[key]?.sequence.note(unit.state) { StartGrant(of: $0).isGiven }
        switch runs[key]?.procedure.next(unit, at: .now()) {
        case nil: break
        case .finish(let result):
            forgetIfUnused(part: run.sequence.unit, of: key)
            guard var outcome = runs[key]?.sequence.conclude(result) else { return beginPart(key) }
            outcome.unitStartTimeout = unit.state.finiteStartTimeout
            if usesDropIns { updateGrant(after: run.operation, outcome.ending) }
            finish(key, outcome)
        case .call(let request): call(request, for: key)
        case .wait:
            let pause = Duration.milliseconds(Instant.now() - run.began < .seconds(10) ? 250 : 1000)
            runs[key]?.isWaiting = true
            runs[key]?.timer = loop.schedule(after: pause) { [weak self] in self?.advance(key) }
        }
    }

    private func beginPart(_ key: Key) {
        guard let run = runs[key] else { return }
        let now = Instant.now()
        runs[key]?.procedure = UnitProcedure(
            run.sequence.operation, timeout: deadline(of: run) - now, usesDropIn: false, at: now)
        advance(key)
    }

    private func forgetIfUnused(part: String, of key: Key) {
        guard runs[key]?.operation.unit != part, units[part]?.shortLife == nil,
            !runs.contains(where: { $0.key != key && $0.value.sequence.unit == part })
        else { return }
        units.forget(part)
    }

    private func call(_ request: UnitProcedure.Request, for key: Key) {
        guard let run = runs[key] else { return }
        let unit = run.sequence.unit
        if [.stop, .stoppingProbe].contains(run.operation.kind) {
            setGrant(of: unit, false)
            if usesDropIns { DropIn(of: unit).set(.released) }
        }
        let method: BusMethod =
            switch request {
            case .resetFailed: .manager("ResetFailedUnit", .string(unit))
            case .reload: .manager("Reload")
            case .start: .manager("StartUnit", .string(unit), .string("replace"))
            case .stop: .manager("StopUnit", .string(unit), .string("replace"))
            case .reloadUnit: .manager("ReloadUnit", .string(unit), .string("fail"))
            case .stopOutOfOrder: .manager("StopUnit", .string(unit), .string("ignore-dependencies"))
            case .terminateProcesses: .manager("KillUnit", .string(unit), .string("all"), .int32(SIGTERM))
            case .killProcesses: .manager("KillUnit", .string(unit), .string("all"), .int32(SIGKILL))
            case .listJobs: .manager("ListJobs")
            case .listProcesses: .manager("GetUnitProcesses", .string(unit))
            }
        runs[key]?.call = bus.call(method, until: deadline(of: run)) { [unowned self] reply in
            switch reply {
            case .success(let values): runs[key]?.procedure.answered(request, with: values.first?.elements ?? [])
            case .failure(.refused(let name, let text)):
                runs[key]?.procedure.refused(request, name: name, message: text)
            case .failure(let failure): return finish(key, failure)
            }
            advance(key)
        }
    }

    /// The last look at the unit comes after the procedure's deadline, and needs time too.
    private func deadline(of run: Run) -> Instant { max(run.procedure.deadline, .now() + .seconds(2)) }

    private func interrupt(_ key: Key) {
        guard let run = runs[key] else { return }
        if let call = run.call { bus.cancel(call) }
        if let timer = run.timer { loop.cancel(timer) }
        runs[key]?.isWaiting = false
    }

    // MARK: - Grants

    /// Follows what a probe or monitor has found. A failed monitor revokes nothing, because the stop that follows it does.
    private func updateGrant(after operation: UnitOperation, _ ending: AgentOutcome.Ending) {
        let (unit, isRunning) = (operation.unit, ending == .exited(0))
        let isNews =
            switch operation.kind {
            case .probe, .stoppingProbe: isRunning || ending == .exited(ResultCode.notRunning.rawValue)
            case .monitor: isRunning && !granted.contains(unit)
            case .start, .stop, .reload: false
            }
        // Another resource may be starting or stopping the same unit.
        guard isNews,
            !runs.values.contains(where: { $0.operation.unit == unit && [.start, .stop].contains($0.operation.kind) })
        else { return }
        setGrant(of: unit, isRunning)
    }

    private func setGrant(of unit: String, _ isGiven: Bool) {
        if isGiven {
            granted.insert(unit)
            StartGrant(of: unit).give()
        } else {
            granted.remove(unit)
            StartGrant(of: unit).revoke()
        }
    }

    // MARK: - Outcomes

    private func finish(_ key: Key, _ failure: BusFailure) {
        guard let run = runs[key] else { return }
        if failure == .timedOut, case let pause = run.pauses.take(), pause > .zero {
            runs[key]?.procedure.paused(for: pause)
            return advance(key)
        }
        var outcome = run.procedure.unanswered
        if failure != .timedOut { (outcome.ending, outcome.errorOutput) = (.exited(1), failure.description) }
        finish(key, outcome)
    }

    private func finishLater(_ key: Key, _ outcome: AgentOutcome) {
        guard runs[key] != nil else { return }
        interrupt(key)
        runs[key]?.timer = loop.schedule(after: .zero) { [weak self] in self?.finish(key, outcome) }
    }

    private func finish(_ key: Key, _ outcome: AgentOutcome) {
        interrupt(key)
        guard let run = runs.removeValue(forKey: key) else { return }
        let unit = run.operation.unit
        if run.operation.kind != .monitor, let history = units[unit], history.state.isAtRest, history.shortLife == nil,
            !runs.values.contains(where: { $0.operation.unit == unit })
        {
            units.forget(unit)
        }
        run.completion(outcome)
    }
}
