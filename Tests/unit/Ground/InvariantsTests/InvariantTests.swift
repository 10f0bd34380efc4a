import Invariants
import Synchronization
import Testing

/// Each test runs in a process of its own, because the reaction to a violation is set for the whole process.
@Suite struct InvariantTests {
    @Test func violationAbortsWithItsPlaceAndMessage() async {
        let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
            invariant(true, "unused")
            invariant(false, "two owners", line: 10)
        }
        let output = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
        #expect(output.hasPrefix("invariant violated at InvariantsTests/InvariantTests.swift:10: two owners\n"))
    }

    @Test func daemonCountsEveryViolationButReportsFewForEachPlace() async {
        await #expect(processExitsWith: .success) {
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
    }
}
