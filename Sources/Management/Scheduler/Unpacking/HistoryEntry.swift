import Agents
import Basics
import CIBReading

/// A valid history entry while it is applied. The configuration may change its `result` and `execution`.
struct HistoryEntry: Sendable {
    let recorded: RecordedOperation
    var id: String
    var operation: String
    /// The recorded `operation_key`, or the ID if there is none.
    var key: String
    var interval: UInt32
    var result: ResultCode
    var execution: ExecutionStatus
    /// The exit code that the scheduler expected, from the entry's `transition-key`, or `nil` if none was recorded.
    var expected: ResultCode?
    /// Whether the entry is a probe that failed with "not installed" or "invalid parameter". Such a failure is masked,
    /// meaning that the resource is treated as stopped on the node. The value is based on the original result, even if
    /// `result` is changed later.
    let isMaskedProbeFailure: Bool
    let hold: ResourceHold?

    /// Returns `nil` if the operation was cancelled, or if a required attribute is
    /// missing or malformed.
    ///
    /// - Parameter matchesPacemaker: Whether to ignore what only Lockstep records.
    init?(_ recorded: RecordedOperation, matchesPacemaker: Bool) {
        guard let id = recorded.id, let operation = recorded.name, let execution = recorded.status,
            execution != .cancelled, let result = recorded.recordedCode, (0...255).contains(result.rawValue)
        else { return nil }
        self.recorded = recorded
        self.id = id
        self.operation = operation
        self.result = result
        self.execution = execution
        key = recorded.key ?? id
        interval = recorded.interval
        expected = recorded.expectedCode
        hold = matchesPacemaker ? nil : recorded.hold
        // Most entries are ordinary results, which need not be parsed again.
        let isOrdinary = execution == .done && (result == .ok || result == .notRunning)
        isMaskedProbeFailure =
            !isOrdinary && (matchesPacemaker ? recorded.isProbeThatCannotRun : recorded.isMaskedProbeFailure)
    }

    /// The identity of the live migration that the entry belongs to, if it has one.
    var migration: String? { hold == nil ? nil : recorded.migration }

    var isProbe: Bool { operation == "monitor" && interval == 0 }
}
