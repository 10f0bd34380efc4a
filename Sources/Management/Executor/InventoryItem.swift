internal import Agents
internal import Basics
internal import CIBReading
internal import XMLTree

/// What a node knows about one resource: how it runs there, and its latest results.
struct InventoryItem: Sendable, Equatable {
    private(set) var agent: AgentReference
    /// The parameters that it runs with. Secrets appear only as placeholders. The value is `nil` if the item comes from
    /// the CIB, which has only their digest.
    private(set) var parameters: [XMLElement.Attribute]?
    /// Whether only failed probes have had `parameters`, which may therefore be a mistake.
    private var hasOnlyFailedProbes = false
    /// Its `lrm_rsc_op` entries. An action that is running has a pending one, whatever `record-pending` says.
    private(set) var records: [XMLElement] = []
    private(set) var isPromoted = false
    /// Whether an administrator has cleared its history after deleting it. It is then left running.
    var isReleased = false
    /// The target of the health check that has passed since it was started.
    var passedCheck: String?

    init(_ request: OperationRequest) {
        (agent, parameters, hasOnlyFailedProbes) = (request.agent, request.parameters, request.isProbe)
    }

    // MARK: - State

    private var history: [XMLElement] { sortedHistory(records) }

    var mayBeActive: Bool { mayEndActive(history) }

    /// Whether it runs, as far as the results tell, and no action is about to change that.
    var isSteady: Bool {
        let history = history
        return mayEndActive(history) && unrecoveredFailure(in: history) == nil
            && !history.contains { $0.isPendingOperation && !$0.isRecurringOperation }
            && lastAction(in: history)?["operation"] != "migrate_to"
    }

    /// Whether a probe may replace its history. That would hide a running action, half a migration, or a failure that
    /// the cluster must respond to, but a failed probe says only that the state is in doubt.
    var mayBeVerified: Bool { isSteady || unrecoveredFailure(in: history)?.isProbe == true && mayBeActive }

    /// Whether a probe could not tell the cluster everything that the item does.
    var isWorthKeeping: Bool { mayBeActive || records.contains(where: \.outlastsStop) }

    /// Whether it ends with the daemon, as fence devices and connections to remote nodes do.
    var endsWithDaemon: Bool { agent.standard == .stonith || agent.isConnection }

    /// Returns whether its last failure, which may have been recovered, was one of this operation.
    func hasFailed(_ key: OperationKey) -> Bool {
        records.contains { $0.isLastFailure && $0["operation_key"] == key.description }
    }

    var lastCall: Int32 { records.compactMap { $0["call-id"].flatMap { Int32($0) } }.max() ?? 0 }

    /// Returns its `lrm_resource` element, or `nil` if a probe would tell as much.
    ///
    /// - Parameter recorded: The element in the node's CIB. A failure that has been recovered is left out unless that
    ///   has it too, because it may have expired.
    func element(id: String, recorded: XMLElement?) -> XMLElement? {
        let isFailing = unrecoveredFailure(in: history) != nil
        let kept = records.filter { record in
            !record.isLastFailure || isFailing || recorded?.childIndex("lrm_rsc_op", id: record.id) != nil
        }
        guard mayBeActive || kept.contains(where: \.outlastsStop) else { return nil }
        return XMLElement.history(of: id, agent: agent, entries: kept)
    }

    // MARK: - Results

    /// Returns the request with the parameters that the resource runs with. The configuration may have changed since.
    func restoringParameters(of request: OperationRequest) -> OperationRequest {
        guard let parameters, !isCorrected(by: request) else { return request }
        var request = request
        request.attributes = parameters + request.attributes.filter { $0.name.hasPrefix("CRM_meta_") }
        return request
    }

    /// A request for a deleted resource has no parameters, and corrects nothing.
    private func isCorrected(by request: OperationRequest) -> Bool {
        hasOnlyFailedProbes && request.agent == agent && request.parameters.contains { $0.name != "crm_feature_set" }
    }

    /// Returns the probe that would find the resource as it was started, or `nil` if `probe` would do that already.
    func probeAsStarted(_ probe: OperationRequest) -> OperationRequest? {
        func digest(_ parameters: [XMLElement.Attribute]) -> [String] {
            parameters.filter { $0.name != "crm_feature_set" }.map { "\($0.name)=\($0.value)" }.sorted()
        }
        guard let parameters, agent != probe.agent || digest(parameters) != digest(probe.parameters), mayBeActive,
            !isCorrected(by: probe)
        else { return nil }
        var original = restoringParameters(of: probe)
        original.agent = agent
        return original
    }

    /// Whether a probe has found the resource healthy, in its role and with its parameters.
    func isConfirmed(by probe: OperationResult) -> Bool {
        isSteady && probe.status == .done && probe.code == (isPromoted ? .runningPromoted : .ok)
            && probeAsStarted(probe.request) == nil
    }

    /// Updates the parameters and the role from a result, which may be pending.
    ///
    /// For a promote, a demote or an unimplemented reload, it also rewrites `result` to show the parameters that the
    /// resource really runs with, so that the scheduler still sees the difference from the configuration.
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
        if ["promote", "demote"].contains(request.operation) { result.request = restoringParameters(of: request) }
        guard request.interval == .zero else { return }
        isReleased = false
        switch request.operation {
        case "start", "migrate_from":
            // Even one that fails, or is cut short, may have used these parameters.
            (agent, parameters, isPromoted) = (request.agent, request.parameters, false)
            hasOnlyFailedProbes = false
            if result.status == .pending { passedCheck = nil }
            records.removeAll { $0["operation"] == "migrate_to" }
        case _ where result.status != .done || result.judgement.isFailure:
            if request.isProbe, isCorrected(by: request) { parameters = request.parameters }
            // An agent that hangs, or sees a role, has probably found something.
            if result.status == .timedOut || result.code == .failedPromoted { hasOnlyFailedProbes = false }
        case "reload", "reload-agent": parameters = request.parameters
        case "monitor":
            (agent, parameters, hasOnlyFailedProbes) = (request.agent, request.parameters, false)
            isPromoted = result.code.withoutDegradation == .runningPromoted
        case "promote", "demote": isPromoted = request.operation == "promote"
        default: break
        }
    }

    /// Adds history entries, each in place of the one with the same ID.
    mutating func record(_ entries: [XMLElement]) {
        records.removeAll { record in entries.contains { $0.id == record.id } }
        records += entries
    }

    /// Replaces the entries that record the same calls, as those that lack the digests from the agent's metadata.
    mutating func amend(_ entries: [XMLElement]) {
        records = records.map { old in entries.first { $0.id == old.id && $0["call-id"] == old["call-id"] } ?? old }
    }

    mutating func cancel(_ key: OperationKey) { records.removeAll { $0.id == key.description } }

    // MARK: - Starting over

    /// Drops its failures and monitors, but keeps what shows that it may be active. A running action stays as it is.
    mutating func clearFailures() {
        let history = history
        guard mayEndActive(history), let last = lastAction(in: history) ?? history.last else {
            return records = []
        }
        records.removeAll { $0.isRecurringOperation || $0.isFailure }
        if last.isRecurringOperation || last.isFailure { record([probe(replacing: last, problem: nil)]) }
    }

    /// Turns the item into what a new executor can know. The monitors and actions have ended with the old one, so only
    /// a probe can tell what has become of an action or a failure.
    ///
    /// - Parameter doubts: Whether such a resource counts as failed until it has been probed.
    mutating func inherit(doubts: Bool) {
        let history = history
        guard let last = lastAction(in: history) ?? history.last else { return }
        let failure = unrecoveredFailure(in: history)
        if last["operation"] == "migrate_to" {
            // No probe of this node shows how far the migration has come on its target.
            records = [last.isPendingOperation ? ended(last, code: .genericError, reason: "it was interrupted") : last]
            return
        }
        records.removeAll { $0.isRecurringOperation || $0.isLastFailure || $0.isPendingOperation || $0.isFailure }
        // A service that had stopped may have been started by hand since.
        let isDead = failure.map { $0.isRecurringOperation && recordedResult($0) == .notRunning } ?? false
        let problem =
            last.isPendingOperation
            ? "lockstepd ended during the \(last["operation"] ?? "") action"
            : isDead ? nil : failure.map { $0["exit-reason"] ?? "" }
        if problem != nil || last.isRecurringOperation {
            record([probe(replacing: last, problem: doubts ? problem : nil)])
        }
    }

    /// Returns the entry of a probe that has found the resource in its role, or failed if there is a `problem`.
    private func probe(replacing last: XMLElement, problem: String?) -> XMLElement {
        let key = last["operation_key"] ?? ""
        let resource = key.dropLast("_\(last["operation"] ?? "")_\(last["interval"] ?? "")".count)
        let expected: ResultCode = isPromoted ? .runningPromoted : .ok
        var entry = last
        for (name, value) in [
            ("id", "\(resource)_last_0"), ("operation_key", "\(resource)_monitor_0"), ("operation", "monitor"),
            ("interval", "0"), ("transition-key", "0:-1:\(expected.rawValue):00000000-0000-0000-0000-000000000000"),
        ] { entry[name] = value }
        let code = problem == nil ? expected : isPromoted ? .failedPromoted : .genericError
        return ended(entry, code: code, reason: problem ?? "")
    }

    private func ended(_ entry: XMLElement, code: ResultCode, reason: String) -> XMLElement {
        var entry = entry
        let call = max(lastCall, entry["call-id"].flatMap { Int32($0) } ?? 0, 1)
        for (name, value) in [
            ("call-id", String(call)), ("op-status", "0"), ("rc-code", String(code.rawValue)), ("exit-reason", reason),
            ("transition-magic", "0:\(code.rawValue);\(entry["transition-key"] ?? "")"),
        ] { entry[name] = value }
        return entry
    }
}

// MARK: - Storage

extension InventoryItem {
    /// Reads an `lrm_resource` element of the CIB or of the journal. Returns `nil` if it names no valid agent.
    init?(_ element: XMLElement) {
        guard let agent = AgentReference(of: element) else { return nil }
        self.agent = agent
        parameters = element.child("parameters")?.children.map { .init($0["name"] ?? "", $0["value"] ?? "") }
        records = element.children("lrm_rsc_op").filter { $0["operation"] != "notify" }
        isPromoted = endsPromoted(history)
        isReleased = element["released"] == "true"
        hasOnlyFailedProbes = element["only-failed-probes"] == "true"
        passedCheck = element["passed-check"]
    }

    /// Takes the parameters that the resource is thought to run with, if its history has their digest.
    mutating func suggest(_ parameters: [XMLElement.Attribute]) {
        let start = OperationRequest(
            resource: "", agent: agent, operation: "start", attributes: parameters, transitionKey: "")
        guard lastAction(in: history)?["op-digest"] == OperationDigests(start, metadata: nil).all
        else { return }
        self.parameters = parameters
    }

    /// Returns the item as the journal stores it.
    func stored(id: String) -> XMLElement {
        var element = XMLElement.history(of: id, agent: agent, entries: records)
        element["released"] = isReleased ? "true" : nil
        element["only-failed-probes"] = hasOnlyFailedProbes ? "true" : nil
        element["passed-check"] = passedCheck
        if let pairs = parameters?.map({ XMLElement("nvpair", ["name": $0.name, "value": $0.value]) }) {
            element.children.append(XMLElement("parameters", children: pairs))
        }
        return element
    }
}

extension XMLElement {
    fileprivate var isProbe: Bool { self["operation"] == "monitor" && !isRecurringOperation }
    fileprivate var isFailure: Bool { OperationEvaluation(recorded: self).isFailure }
    /// Whether the entry matters after a stop: a failure may ban the node, and a migration may have left a copy behind.
    fileprivate var outlastsStop: Bool { isFailure && !isProbe || self["operation"] == "migrate_to" }
}
