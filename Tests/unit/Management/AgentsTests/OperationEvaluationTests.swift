import Agents
import Testing

@Suite struct OperationEvaluationTests {
    private func evaluate(
        _ code: ResultCode, expecting expected: ResultCode = .ok, _ status: ExecutionStatus = .done, probe: Bool = false
    ) -> OperationEvaluation {
        OperationEvaluation(status: status, code: code, expected: expected, isProbe: probe)
    }

    @Test func degradedExitCodeCountsAsSuccessOnlyInTheExpectedRole() {
        #expect(!evaluate(.degraded).isFailure && evaluate(.degraded).isDegraded)
        #expect(!evaluate(.degradedPromoted, expecting: .runningPromoted).isFailure)
        // In the wrong role it is as wrong as without.
        #expect(evaluate(.degraded, expecting: .runningPromoted).isFailure)
        #expect(evaluate(.degradedPromoted).isFailure && !evaluate(.degradedPromoted).isDegraded)
        #expect(!evaluate(.ok).isDegraded)
    }

    @Test func probeThatFindsTheResourceRunningIsUnexpectedButNotFailed() {
        for code in [ResultCode.ok, .runningPromoted, .degraded, .degradedPromoted] {
            let judgement = evaluate(code, expecting: .notRunning, probe: true)
            #expect(judgement.isUnexpected && !judgement.isFailure, "\(code)")
        }
        #expect(evaluate(.genericError, expecting: .notRunning, probe: true).isFailure)
        #expect(evaluate(.ok, expecting: .notRunning, .timedOut, probe: true).isFailure)
    }

    @Test func pendingOrCancelledOperationIsNotAnUnexpectedResult() {
        #expect(!evaluate(.unknown, .pending).isUnexpected && !evaluate(.unknown, .cancelled).isUnexpected)
        #expect(evaluate(.ok, .notInstalled).isFailure)
    }

    @Test func malformedTransitionKeyYieldsNoExpectedExitCode() {
        #expect(ResultCode(wantedBy: "3:1:7:uuid") == .notRunning)
        for key in ["", ":", "1:2:7", "1:2:99999999999999:x", "a:b:c:d", "1:2:-1:x"] {
            #expect(ResultCode(wantedBy: key) == nil, "\(key)")
        }
    }
}
