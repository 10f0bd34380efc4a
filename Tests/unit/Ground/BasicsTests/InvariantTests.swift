import Basics
import Glibc
import Synchronization
import Testing

/// Runs `body` in a new test process, because the reaction to a violation is set for the whole process. Returns its
/// output, which ends with its exit status, or `nil` in that process.
///
/// Swift Testing's exit tests never end if another test leaves a child process unreaped.
private func isolated(_ test: String = #function, _ body: () -> Void) -> String? {
    guard getenv("LOCKSTEP_ISOLATED_TEST") == nil else {
        body()
        return nil
    }
    let command =
        "ulimit -c 0; LOCKSTEP_ISOLATED_TEST=1 SWIFT_BACKTRACE=enable=no /proc/\(getpid())/exe "
        + "--testing-library swift-testing --filter \(test.prefix { $0 != "(" }) 2>&1; echo status $?"
    guard let pipe = popen(command, "re") else { return "" }
    defer { pclose(pipe) }
    let bytes = sequence(state: pipe) { fgetc($0) }.prefix { $0 != EOF }.map { UInt8($0) }
    return String(decoding: bytes, as: UTF8.self)
}

@Suite struct InvariantTests {
    @Test func violationAbortsWithItsPlaceAndMessage() {
        let output = isolated {
            invariant(true, "unused")
            invariant(false, "two owners", file: "A", line: 10)
        }
        guard let output else { return }
        #expect(output.contains("violated at A:10: two owners\n"))
        #expect(output.hasSuffix("status 134\n"))
    }

    @Test func daemonCountsEveryViolationButReportsFewForEachPlace() {
        let output = isolated {
            let lines = Mutex<[String]>([])
            InvariantViolations.continueRunning { line in lines.withLock { $0.append(line) } }
            for number in 1...150 { invariant(false, "number \(number)", file: "A", line: 1) }
            invariant(false, "another", file: "A", line: 2)
            #expect(InvariantViolations.count == 151)
            #expect(
                lines.withLock { $0 } == [
                    "invariant violated at A:1: number 1", "invariant violated at A:1 (10 times): number 10",
                    "invariant violated at A:1 (100 times): number 100", "invariant violated at A:2: another",
                ])
        }
        guard let output else { return }
        #expect(output.contains("1 test") && output.hasSuffix("status 0\n"), "\(output)")
    }
}
