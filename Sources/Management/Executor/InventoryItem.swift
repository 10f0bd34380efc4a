internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

/// What a node knows about one resource: how it runs there, and its latest results.
struct InventoryItem: Sendable, Equatable {
    enum LastResort {
        /// The stop is tried with the configured parameters instead of the recorded ones.
        case stopAsConfigured
        /// The resource has been deleted, and counts as stopped.
        case giveUp
    }

    private(set) var agent: AgentReference
    /// The parameters that it runs with. Secrets appear only as placeholders. The value is `nil` if the item comes from
    /// the CIB, which has only their digest.
    private(set) var parameters: [XMLElement.Attribute]?
    /// The meta-attributes by which its agent knows that it is part of a clone. A deleted resource has no others.
    private var cloneSettings: [XMLElement.Attribute] = []
    /// It is never `promoted`; `isPromoted` says that.
    private var hold = ResourceHold.none
    /// Whether a start is running, before which the node had nothing to stop.
    private var isFirstStart = false
    /// What is done if the agent refuses to work again, after an administrator has cleaned up such a failure. No stop
    /// could ever succeed otherwise.
    private(set) var lastResort: LastResort?
    private(set) var migration: String?
    /// Its history entries. An action that is running has a pending one, whatever `record-pending` says.
    private(set) var records: [RecordedOperation] = []
    private(set) var isPromoted = false
    /// Whether an administrator has cleared its history after deleting it. It is then left running.
    var isReleased = false
    /// The target of the health check that has passed since it was started.
    var passedCheck: String?

    private static let cloneSettingPrefixes = ["clone", "globally_unique", "master_", "promoted_"].map {
        "CRM_meta_" + $0
    }

    init(_ request: OperationRequest) {
        agent = request.agent
        adopt(request)
    }

    // MARK: - State

    private var history: OperationHistory { OperationHistory(records) }

    var mayBeActive: Bool { endsWithDaemon ? history.mayBeActive : hold.isHeld }

    /// Whether a stop is due before the resource may start again.
    var needsStop: Bool { mayBeActive || hold == .suspected && !endsWithDaemon }

    /// Whether it has come here by a live migration, and so has the parameters that it had on the source.
    var holdsMigratedCopy: Bool { !endsWithDaemon && hold.isHeld && migration != nil }

    /// The hold as history entries show it.
    var recordedHold: ResourceHold? { endsWithDaemon ? nil : hold == .started && isPromoted ? .promoted : hold }

    /// Whether it runs, as far as the results tell, and no action is about to change that.
    var isSteady: Bool {
        let history = history
        return mayBeActive && hold != .unseen && history.unrecoveredFailure == nil
            && history.mayBeVerified
    }

    /// Whether it may be active, and a probe may replace its history.
    var mayBeVerified: Bool { mayBeActive && history.mayBeVerified }

    /// Whether a probe could not tell the cluster everything that the item does.
    var isWorthKeeping: Bool { needsStop || records.contains(where: \.outlastsStop) }

    /// Whether an action or a recurring monitor has failed, even if the resource has been recovered since.
    var hasFailure: Bool { records.contains { $0.isLastFailure && $0.isFailure && !$0.isProbe } }

    /// Whether it ends with the daemon, as fence devices and connections to remote nodes do.
    var endsWithDaemon: Bool { agent.endsWithDaemon }

    /// Returns whether its last failure, which may have been recovered, was one of this operation.
    func hasFailed(_ key: OperationKey) -> Bool {
        records.contains { $0.isLastFailure && $0.key == key.description }
    }

    var lastCall: Int32 { records.lastCall }

    /// Returns its history, or `nil` if a probe would tell as much.
    ///
    /// - Parameter recorded: The history in the node's CIB. A failure that has been recovered is left out unless that
    ///   has it too, because it may have expired.
    func report(id: String, recorded: RecordedResource?) -> RecordedResource? {
        let isFailing = history.unrecoveredFailure != nil
        let kept = records.filter { record in
            !record.isLastFailure || isFailing || recorded?.entries.contains { $0.id == record.id } == true
        }
        guard mayBeActive || kept.contains(where: \.outlastsStop) else { return nil }
        return RecordedResource(id: id, agent: agent, entries: kept)
    }

    // MARK: - Results

    /// Returns the request with the parameters that the resource runs with. The configuration may have changed since.
    func restoringParameters(of request: OperationRequest) -> OperationRequest {
        guard let parameters else { return request }
        var request = request
        let meta = request.attributes.filter { $0.name.hasPrefix("CRM_meta_") }
        request.attributes = parameters + meta + cloneSettings.filter { request[$0.name] == nil }
        return request
    }

    /// Returns the probe that would find the resource as it was started, or `nil` if `probe` would do that already.
    func probeAsStarted(_ probe: OperationRequest) -> OperationRequest? {
        func digest(_ parameters: [XMLElement.Attribute]) -> [String] {
            parameters.filter { $0.name != "crm_feature_set" }.map { "\($0.name)=\($0.value)" }.sorted()
        }
        guard let parameters, needsStop, agent != probe.agent || digest(parameters) != digest(probe.parameters) else {
            return nil
        }
        var original = restoringParameters(of: probe)
        original.agent = agent
        return original
    }

    /// Whether a probe has found what both the item and the scheduler expect: a healthy resource in its role and with its
    /// parameters, or none.
    func isConfirmed(by probe: OperationResult) -> Bool {
        // An earlier probe that could not be launched would keep the resource blocked.
        guard probe.status == .done, history.lastAction?.status != .notInstalled else { return false }
        if probe.request.expectedCode == .notRunning {
            return probe.code == .notRunning && (!needsStop || hold == .unseen)
        }
        return isSteady && probe.code == (isPromoted ? .runningPromoted : .ok) && probeAsStarted(probe.request) == nil
    }

    /// Notes that another node is about to send the resource here. It may arrive even if that migration fails.
    mutating func expect(_ migration: OperationRequest) {
        if !hold.isHeld { adopt(migration) }
        (hold, isPromoted, self.migration) = (.unseen, false, migration.migration)
    }

    private mutating func adopt(_ request: OperationRequest) {
        (agent, parameters, lastResort) = (request.agent, request.parameters, nil)
        cloneSettings = request.attributes.filter { each in
            Self.cloneSettingPrefixes.contains(where: each.name.hasPrefix)
        }
    }

    /// Updates the hold, the parameters and the role from a result, which may be pending, and adds the hold to it.
    ///
    /// For a promote or an unimplemented reload, it also rewrites `result` to show the parameters that the resource
    /// really runs with, so that the scheduler still sees the difference from the configuration.
    mutating func learn(from result: inout OperationResult) {
        if result.request.isReload {
            result.reloadRecordedAs = isPromoted ? "promote" : "start"
            if result.status == .done, result.code == .unimplemented {
                // The resource is still healthy and still has its old parameters.
                (result.needsRestart, result.code) = (true, .ok)
                result.request = restoringParameters(of: result.request)
            }
        }
        let request = result.request
        if request.operation == "promote" { result.request = restoringParameters(of: request) }
        let sightings: [ResultCode] = [.ok, .runningPromoted, .failedPromoted]
        if request.operation == "monitor", result.status == .done, sightings.contains(result.code.withoutDegradation) {
            if !hold.isHeld { adopt(request) }
            hold = .started
        }
        if request.interval == .zero {
            isReleased = false
            if request.isProbe { learn(fromProbe: result) } else { learn(fromAction: result) }
        }
        (result.hold, result.migration) = (recordedHold, endsWithDaemon ? nil : migration)
    }

    private mutating func learn(fromProbe result: OperationResult) {
        let judgement = result.judgement
        let isHealthy = result.status == .done && !judgement.isFailure
        if !needsStop || isHealthy && !judgement.foundNothing { adopt(result.request) }
        if isHealthy { isPromoted = result.code.withoutDegradation == .runningPromoted }
        guard judgement.foundNothing else {
            if hold == .none, judgement.isFailure { hold = .suspected }
            return
        }
        if !hold.isHeld || result.request.stopsUnit && result.code == .notRunning {
            hold = .none
        } else if result.status != .notInstalled {
            // An agent that could not be launched has said nothing.
            hold = .unseen
        }
    }

    private mutating func learn(fromAction result: OperationResult) {
        let (request, isPending) = (result.request, result.status == .pending)
        let isSuccess = result.status == .done && !result.judgement.isFailure
        let countsAsSuccess = isSuccess || !isPending && request.ignoresFailure
        switch request.operation {
        case "start", "migrate_from":
            // Even one that fails, or is cut short, may have used these parameters.
            adopt(request)
            if isPending { (isFirstStart, passedCheck) = (!hold.isHeld && request.operation == "start", nil) }
            let hasDoneNothing = isFirstStart && result.judgement.isRefusal && !countsAsSuccess
            hold = !hasDoneNothing ? .started : result.status == .notInstalled ? .none : .suspected
            isPromoted = false
            if request.operation == "start" { migration = nil }
            records.removeAll { $0.name == "migrate_to" }
        case "stop" where countsAsSuccess:
            (hold, isPromoted) = (.none, false)
            records.removeAll(where: \.isFinishedMigrationStep)
        case "stop":
            // The cluster may know more than this inventory, as when another member has the remote node's connection.
            if hold == .none, !isPending { hold = result.judgement.isRefusal ? .suspected : .started }
        case "migrate_to":
            migration = request.migration
            hold = countsAsSuccess && migration != nil ? .unseen : .started
        case "promote", "demote":
            if request.operation == "promote" { hold = .started }
            if isSuccess { isPromoted = request.operation == "promote" }
        case "reload", "reload-agent": if isSuccess { parameters = request.parameters }
        default: break
        }
    }

    /// Adds history entries, each in place of the one with the same ID.
    mutating func record(_ entries: [RecordedOperation]) {
        records.removeAll { record in entries.contains { $0.id == record.id } }
        records += entries
    }

    /// Replaces the entries that record the same calls, as those that lack the digests from the agent's metadata.
    mutating func amend(_ entries: [RecordedOperation]) {
        records = records.map { old in entries.first { $0.id == old.id && $0.call == old.call } ?? old }
    }

    mutating func cancel(_ key: OperationKey) { records.removeAll { $0.id == key.description } }

    // MARK: - Starting over

    /// Drops its failures and monitors, but keeps what shows that it may be active. A running action stays as it is.
    ///
    /// A deleted resource is released, unless the cluster has been unable to run its agent. Its stop is then tried again.
    mutating func clearFailures(isDeleted: Bool) {
        let history = history
        let refusal = history.unrecoveredFailure.flatMap { $0.evaluation.isRefusal ? $0 : nil }
        isReleased = isDeleted && (refusal == nil || !mayBeActive)
        if mayBeActive, let refusal {
            lastResort = isDeleted ? .giveUp : refusal.name == "stop" ? .stopAsConfigured : lastResort
        }
        guard mayBeActive, let last = history.lastAction ?? history.last else {
            // A suspicion lasts until a stop has been tried with its parameters.
            if let last = history.lastAction, last.name == "stop", last.isFailure { hold = .none }
            return records = []
        }
        records.removeAll { $0.isRecurring || $0.isFailure }
        if last.isRecurring || last.isFailure { recordProbe(replacing: last, problem: nil) }
    }

    /// Turns the item into what a new executor can know. The monitors and actions have ended with the old one, so only
    /// a probe can tell what has become of an action or a failure.
    ///
    /// - Parameter doubts: Whether such a resource counts as failed until it has been probed.
    mutating func inherit(doubts: Bool) {
        let history = history
        guard let last = history.lastAction ?? history.last else { return }
        let failure = history.unrecoveredFailure
        // The probe after the join finds it, with these parameters too.
        if hold == .suspected { return records = [] }
        if last.name == "migrate_to" {
            // No probe of this node shows how far the migration has come on its target.
            records = [last.isPending ? ended(last, code: .genericError, reason: "it was interrupted") : last]
            return
        }
        records.removeAll { $0.isRecurring || $0.isLastFailure || $0.isPending || $0.isFailure }
        // A service that had stopped may have been started by hand since.
        let isDead = failure.map { $0.isRecurring && $0.code == .notRunning } ?? false
        let problem =
            last.isPending
            ? "lockstepd ended during the \(last.name ?? "") action"
            : isDead ? nil : failure.map { $0.exitReason ?? "" }
        if problem != nil || records.isEmpty || last.isRecurring {
            recordProbe(replacing: last, problem: doubts ? problem : nil)
        }
    }

    /// Like `inherit`, but keeps the last failure as it is. Returns `false`, and changes nothing, if there is none to keep or an
    /// action has been left unfinished.
    mutating func inheritWithFailure() -> Bool {
        let remaining = history.ignoring { $0.isRecurring && !$0.isLastFailure }
        // Without the monitor's later success, a failure that it has undone would count again.
        guard hasFailure, !endsWithDaemon, !remaining.contains(where: \.isPending),
            remaining.lastAction.map({ $0.name != "migrate_to" }) == true,
            remaining.unrecoveredFailure == nil || history.unrecoveredFailure != nil
        else { return false }
        records.removeAll { $0.isRecurring && !$0.isLastFailure }
        return true
    }

    /// Records a probe that has found the resource as the item has it, or has failed if there is a `problem`.
    private mutating func recordProbe(replacing last: RecordedOperation, problem: String?) {
        let key = last.key ?? ""
        let resource = key.dropLast("_\(last.name ?? "")_\(last.intervalText ?? "")".count)
        let expected: ResultCode = hold == .unseen ? .notRunning : isPromoted ? .runningPromoted : .ok
        var entry = last
        entry.write([
            "id": "\(resource)_last_0", "operation_key": "\(resource)_monitor_0", "operation": "monitor",
            "interval": "0", "transition-key": "0:-1:\(expected.rawValue):00000000-0000-0000-0000-000000000000",
            ResourceHold.attribute: recordedHold?.rawValue,
        ])
        let code = problem == nil ? expected : isPromoted ? .failedPromoted : .genericError
        record([ended(entry, code: code, reason: problem ?? "")])
    }

    private func ended(_ entry: RecordedOperation, code: ResultCode, reason: String) -> RecordedOperation {
        var entry = entry
        let call = max(lastCall, [entry].lastCall, 1)
        let magic = "0:\(code.rawValue);\(entry.transitionKey ?? "")"
        entry.write([
            "call-id": String(call), "op-status": "0", "rc-code": String(code.rawValue), "exit-reason": reason,
            "transition-magic": magic,
        ])
        return entry
    }
}

// MARK: - Storage

extension InventoryItem {
    /// Reads a history of the CIB or of the journal. Returns `nil` if it names no valid agent.
    init?(_ resource: RecordedResource) {
        guard let agent = resource.agent else { return nil }
        let element = resource.element
        self.agent = agent
        parameters = element.child("parameters").map(Self.pairs)
        cloneSettings = element.child("clone").map(Self.pairs) ?? []
        records = resource.entries.filter { $0.name != "notify" }
        isPromoted = history.mayBePromoted
        isReleased = element["released"] == "true"
        let last = history.lastAction
        let recorded = element[ResourceHold.attribute].flatMap(ResourceHold.init) ?? last?.hold
        hold =
            recorded.flatMap { $0.isInDoubt ? $0 : nil }
            ?? (recorded == .started || history.mayBeActive ? .started : .none)
        migration = last?.migration
        passedCheck = element["passed-check"]
    }

    private static func pairs(in set: XMLElement) -> [XMLElement.Attribute] {
        set.children.map { .init($0["name"] ?? "", $0["value"] ?? "") }
    }

    /// Takes the parameters that the resource is thought to run with, if its history has their digest.
    mutating func suggest(_ parameters: [XMLElement.Attribute]) {
        let start = OperationRequest(
            resource: "", agent: agent, operation: "start", attributes: parameters, transitionKey: "")
        guard history.lastAction?.digest == OperationDigests(start, metadata: nil).all
        else { return }
        self.parameters = parameters
    }

    /// Returns the item as the journal stores it.
    func stored(id: String) -> XMLElement {
        var element = RecordedResource(id: id, agent: agent, entries: records).element
        element["released"] = isReleased ? "true" : nil
        element[ResourceHold.attribute] = hold.rawValue
        element["passed-check"] = passedCheck
        for (name, set) in [("parameters", parameters), ("clone", cloneSettings.isEmpty ? nil : cloneSettings)] {
            guard let pairs = set?.map({ XMLElement("nvpair", ["name": $0.name, "value": $0.value]) }) else { continue }
            element.children.append(XMLElement(name, children: pairs))
        }
        return element
    }
}

extension AgentReference {
    var endsWithDaemon: Bool { standard == .stonith || isConnection }
}

extension RecordedOperation {
    /// Whether the entry matters after a stop: a failure may ban the node, and a migration may have left a copy behind.
    fileprivate var outlastsStop: Bool { isFailure && !isProbe || name == "migrate_to" }
}
