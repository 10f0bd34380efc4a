import Agents
import ClusterTypes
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

    /// Parses an `lrm_rsc_op` element. Returns `nil` if the operation was cancelled, or if a required attribute is
    /// missing or malformed.
    init?(_ element: XMLElement) {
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
        isMaskedProbeFailure =
            operation == "monitor" && interval == 0
            && (result == .notInstalled || result == .invalidParameter || execution == .notInstalled)
    }

    /// Returns the expected result from the transition key, or `nil` if there is no key.
    static func expectedResult(of element: XMLElement) -> ResultCode? {
        element["transition-key"].flatMap { ResultCode(wantedBy: $0) }
    }

    var isProbe: Bool { operation == "monitor" && interval == 0 }

    static func isProbe(_ element: XMLElement) -> Bool {
        element["operation"] == "monitor" && (TextValue.leadingInteger(element["interval"]) ?? 0) <= 0
    }

    /// Returns whether a history entry is a probe that failed with "not installed" or "invalid parameter". Such a
    /// failure is masked: the resource cannot be active on that node, so it is treated as stopped there.
    static func isMaskedProbeFailure(_ element: XMLElement) -> Bool {
        guard isProbe(element) else { return false }
        let result = recordedResult(element)
        let status = Int32(clamping: TextValue.leadingInteger(element["op-status"]) ?? -2)
        return result == .notInstalled || result == .invalidParameter
            || status == ExecutionStatus.notInstalled.rawValue
    }

    /// Returns the result exactly as recorded, or `ok` if there is none.
    static func recordedResult(_ element: XMLElement) -> ResultCode {
        ResultCode(rawValue: Int32(clamping: TextValue.leadingInteger(element["rc-code"]) ?? 0))
    }

    static func time(_ element: XMLElement, _ name: String) -> Int64? {
        TextValue.time(element[name])
    }
}

/// Compares two history entries chronologically. The result is negative if the first is older.
func compareHistory(_ a: XMLElement, _ b: XMLElement) -> Int {
    let isSameNode = a["on_node"]?.lowercased() == b["on_node"]?.lowercased()
    if isSameNode, a.id == b.id { return 0 }
    let first = TextValue.leadingInteger(a["call-id"]) ?? -1
    let second = TextValue.leadingInteger(b["call-id"]) ?? -1
    if first == -1, second == -1 { return 0 }
    if isSameNode, first >= 0, first < second { return -1 }
    if isSameNode, second >= 0, first > second { return 1 }
    if first >= 0, second >= 0, !isSameNode || first == second {
        let before = TextValue.leadingInteger(a["last-rc-change"]) ?? -1
        let after = TextValue.leadingInteger(b["last-rc-change"]) ?? -1
        if before >= 0, before < after { return -1 }
        if after >= 0, before > after { return 1 }
        return 0
    }
    guard let x = transition(of: a), let y = transition(of: b) else { return 0 }
    if x.source.lowercased() != y.source.lowercased() || x.number == y.number {
        if second == -1 { return -1 }
        if first == -1 { return 1 }
    } else if (x.number >= 0 && x.number < y.number) || y.number == -1 {
        return -1
    } else if (y.number >= 0 && x.number > y.number) || x.number == -1 {
        return 1
    }
    return 0
}

/// Returns the transition that scheduled a history entry, as the UUID of the controller and the transition number. Both
/// come from `transition-magic`: `0:0;5:2:0:UUID` gives `UUID` and 2.
private func transition(of element: XMLElement) -> (source: String, number: Int64)? {
    guard let magic = element["transition-magic"], let semicolon = magic.firstIndex(of: ";") else { return nil }
    let parts = magic[magic.index(after: semicolon)...].split(
        separator: ":", maxSplits: 3, omittingEmptySubsequences: false)
    guard parts.count == 4, let number = Int64(parts[1]) else { return nil }
    return (String(parts[3]), number)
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

/// Returns the `lrm_rsc_op` children of an `lrm_resource` element in reverse XML order. They are not sorted by time.
func newestFirst(_ entry: XMLElement) -> [XMLElement] {
    var operations: [XMLElement] = []
    operations.reserveCapacity(entry.children.count)
    for child in entry.children.reversed() where child.name == "lrm_rsc_op" { operations.append(child) }
    return operations
}

/// Returns an ID without its instance number, such as `web` for `web:0`.
package func baseName(_ id: String) -> String {
    guard let colon = id.lastIndex(of: ":") else { return id }
    let suffix = id[id.index(after: colon)...]
    return !suffix.isEmpty && suffix.allSatisfy { $0.isASCII && $0.isNumber } ? String(id[..<colon]) : id
}
