internal import Glibc
internal import Synchronization

/// Decides what a violated ``invariant(_:_:file:line:)`` does to this process, and counts the violations.
@usableFromInline package enum InvariantViolations {
    private struct Site: Hashable {
        var file: String
        var line: UInt
    }

    private struct State {
        var report: (@Sendable (String) -> Void)?
        var counts: [Site: UInt64] = [:]
    }

    private static let state = Mutex(State())
    private static let total = Atomic<Int>(0)

    /// The number of violations since the process started, including those that were not reported.
    package static var count: Int { total.load(ordering: .relaxed) }

    /// Makes the process survive violations from now on.
    ///
    /// - Parameter report: receives a line for the log at the 1st, 10th, 100th (and so on) violation of each invariant.
    ///   It runs on the thread that found the violation, so it must not block.
    package static func continueRunning(reportingTo report: @escaping @Sendable (String) -> Void) {
        state.withLock { $0.report = report }
    }

    @usableFromInline @inline(never)
    static func record(_ message: () -> String, file: StaticString, line: UInt) {
        total.wrappingAdd(1, ordering: .relaxed)
        let site = Site(file: file.description, line: line)
        let (report, occurrence) = state.withLock { state in
            state.counts[site, default: 0] += 1
            return (state.report, state.counts[site, default: 0])
        }
        if report != nil, !isPowerOfTen(occurrence) { return }
        let text =
            "invariant violated at \(file):\(line)\(occurrence > 1 ? " (\(occurrence) times)" : ""): \(message())"
        guard let report else {
            // An optimized build would drop the message of a failed precondition.
            let bytes = Array("\(text)\n".utf8)
            _ = write(STDERR_FILENO, bytes, bytes.count)
            abort()
        }
        report(text)
    }

    private static func isPowerOfTen(_ number: UInt64) -> Bool {
        number == 1 || (number >= 10 && number.isMultiple(of: 10) && isPowerOfTen(number / 10))
    }
}
