/// Compares an operation's result with the expected one. This is the only place that decides whether an operation
/// failed.
///
/// - Source: OCF Resource Agent API 1.1, "Exit status codes"; Pacemaker Administration, "OCF Return Codes".
package struct OperationEvaluation: Sendable, Equatable {
    package var status: ExecutionStatus
    package var code: ResultCode
    /// The result that the transition expected.
    package var expected: ResultCode
    package var isProbe: Bool

    package init(status: ExecutionStatus, code: ResultCode, expected: ResultCode, isProbe: Bool) {
        self.status = status
        self.code = code
        self.expected = expected
        self.isProbe = isProbe
    }

    /// Whether the operation did not complete or returned an unexpected exit code. Actions that depend on it must then
    /// not run. The OCF codes for "degraded" and "degraded promoted" count as "running" and "promoted".
    package var isUnexpected: Bool {
        switch status {
        case .pending, .cancelled: false
        case .done: code.withoutDegradation != expected
        case .timedOut, .notSupported, .error, .hardError, .fatalError, .notInstalled, .notConnected, .invalid,
            .noFenceDevice, .noSecrets:
            true
        }
    }

    /// Whether the resource has failed. A probe that finds a healthy but unexpected state is not a failure.
    package var isFailure: Bool { isUnexpected && !(isProbe && status == .done && code.isHealthyState) }

    /// Whether a probe has found the resource stopped, or found that it cannot run on this node. Either way, there is
    /// nothing to stop or to recover.
    package var foundNothing: Bool {
        let absent: [ResultCode] = [.notRunning, .notInstalled, .invalidParameter]
        return isProbe && (status == .notInstalled || status == .done && absent.contains(code))
    }

    /// Whether the agent could not be launched, or has refused to work with this node or these parameters.
    package var isRefusal: Bool {
        let refusals: [ResultCode] = [.invalidParameter, .insufficientPrivileges, .notInstalled, .notConfigured]
        return status != .pending && refusals.contains(code)
    }

    /// Whether the resource is in the expected state but is likely to fail soon.
    package var isDegraded: Bool { status == .done && code != code.withoutDegradation && !isFailure }
}

extension ResultCode {
    /// Extracts the expected result from a transition key (`ACTION:TRANSITION:RESULT:CONTROLLER`). Returns `nil` if the
    /// key is malformed.
    package init?(wantedBy transitionKey: String) {
        let bytes = transitionKey.utf8
        func field(after start: String.Index) -> String.Index? {
            bytes[start...].firstIndex(of: UInt8(ascii: ":")).map { bytes.index(after: $0) }
        }
        guard let second = field(after: bytes.startIndex), let third = field(after: second),
            let fourth = field(after: third), let number = Int32(transitionKey[third..<bytes.index(before: fourth)]),
            number >= 0
        else { return nil }
        self.init(rawValue: number)
    }

    /// Whether the code reports a healthy state: running, promoted or cleanly stopped.
    package var isHealthyState: Bool { [.ok, .notRunning, .runningPromoted].contains(withoutDegradation) }
}
