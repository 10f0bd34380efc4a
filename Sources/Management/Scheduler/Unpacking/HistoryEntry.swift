import Agents
import Basics
import CIBReading
import XMLTree

/// A parsed `lrm_rsc_op` element.
struct HistoryEntry: Sendable {
    var element: XMLElement
    var id: String
    var operation: String
    /// The recorded `operation_key`, or the ID if there is none.
    var key: String
    var interval: UInt32
    var callID: Int
    var result: ResultCode
    var execution: ExecutionStatus
    /// The exit code that the scheduler expected, from the entry's `transition-key`, or `nil` if none was recorded.
    var expected: ResultCode?
    /// Whether the entry is a probe that failed with "not installed" or "invalid parameter". Such a failure is masked,
    /// meaning that the resource is treated as stopped on the node. The value is based on the original result, even if
    /// `result` is changed later.
    let isMaskedProbeFailure: Bool
    let hold: ResourceHold?

    /// Parses an `lrm_rsc_op` element. Returns `nil` if the operation was cancelled, or if a required attribute is
    /// missing or malformed.
    ///
    /// - Parameter matchesPacemaker: Whether to ignore what only Lockstep records.
    init?(_ element: XMLElement, matchesPacemaker: Bool) {
        guard let id = element.id, let operation = element["operation"] else { return nil }
        guard let statusText = element["op-status"], let statusNumber = TextValue.leadingInteger(statusText),
            let execution = ExecutionStatus(rawValue: Int32(clamping: statusNumber)), execution != .cancelled
        else { return nil }
        guard let exit = TextValue.leadingInteger(element["rc-code"]), (0...255).contains(exit) else { return nil }
        self.element = element
        self.id = id
        self.operation = operation
        key = element["operation_key"] ?? id
        interval = UInt32(clamping: TextValue.leadingInteger(element["interval"]) ?? 0)
        callID = Int(clamping: TextValue.leadingInteger(element["call-id"]) ?? 0)
        result = ResultCode(rawValue: Int32(clamping: exit))
        self.execution = execution
        expected = Self.expectedResult(of: element)
        hold = matchesPacemaker ? nil : element.hold
        isMaskedProbeFailure =
            operation == "monitor" && interval == 0 && hold != .started && hold != .promoted
            && (result == .notInstalled || result == .invalidParameter || execution == .notInstalled)
    }

    /// Returns the expected result from the transition key, or `nil` if there is no key.
    static func expectedResult(of element: XMLElement) -> ResultCode? {
        element["transition-key"].flatMap { ResultCode(wantedBy: $0) }
    }

    /// The identity of the live migration that the entry belongs to, if it has one.
    var migration: String? { hold == nil ? nil : element[migrationAttribute] }

    var isProbe: Bool { operation == "monitor" && interval == 0 }

    static func isProbe(_ element: XMLElement) -> Bool {
        element["operation"] == "monitor" && (TextValue.leadingInteger(element["interval"]) ?? 0) <= 0
    }

    /// Returns whether a history entry is a probe that failed with "not installed" or "invalid parameter". Such a
    /// failure is masked: the resource cannot be active on that node, so it is treated as stopped there.
    static func isMaskedProbeFailure(_ element: XMLElement) -> Bool {
        guard isProbe(element), element.hold != .started, element.hold != .promoted else { return false }
        let result = recordedResult(element)
        let status = Int32(clamping: TextValue.leadingInteger(element["op-status"]) ?? -2)
        return result == .notInstalled || result == .invalidParameter
            || status == ExecutionStatus.notInstalled.rawValue
    }

    static func time(_ element: XMLElement, _ name: String) -> Int64? {
        TextValue.time(element[name])
    }
}

/// Returns the indices of the last start and the last successful stop in a history that is sorted oldest first. An
/// index is -1 if there is no such entry. If no start is recorded, a promote, demote or successful monitor counts as
/// one.
func activeRange(_ history: [XMLElement]) -> (start: Int, stop: Int) {
    var (start, stop) = (-1, -1)
    var impliedByMonitor = -1
    var impliedByRole = -1
    for (position, entry) in history.enumerated() {
        switch entry["operation"]?.lowercased() {
        case "stop" where entry["op-status"] == "0": stop = position
        case "start", "migrate_from": start = position
        case "monitor" where impliedByMonitor <= stop:
            if entry["rc-code"] == "0" || entry["rc-code"] == "8" { impliedByMonitor = position }
        case "promote", "demote": impliedByRole = position
        default: break
        }
    }
    if start == -1 { start = impliedByRole != -1 ? impliedByRole : impliedByMonitor }
    return (start, stop)
}
