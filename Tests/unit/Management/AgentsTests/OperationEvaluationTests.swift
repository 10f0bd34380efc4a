import Agents
import Testing
import XMLTree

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

    @Test(arguments: [
        ("rc-code='190' op-status='0' interval='1000'", false), ("rc-code='7' op-status='0' interval='1000'", true),
        ("rc-code='0' op-status='2' interval='1000'", true), ("rc-code='193' op-status='-1' interval='1000'", false),
        ("rc-code='0' op-status='0' interval='0'", false), ("rc-code='x' op-status='y'", true), ("", false),
    ])
    func historyEntryIsClassifiedAsFailureByItsStatusAndExitCode(attributes: String, isFailure: Bool) throws {
        let entry = try XMLElement(
            parsing: "<lrm_rsc_op operation='monitor' transition-key='1:2:0:uuid' \(attributes)/>")
        #expect(OperationEvaluation(recorded: entry).isFailure == isFailure)
    }

    @Test func malformedTransitionKeyYieldsNoExpectedExitCode() {
        #expect(ResultCode(wantedBy: "3:1:7:uuid") == .notRunning)
        for key in ["", ":", "1:2:7", "1:2:99999999999999:x", "a:b:c:d", "1:2:-1:x"] {
            #expect(ResultCode(wantedBy: key) == nil, "\(key)")
        }
    }
}
