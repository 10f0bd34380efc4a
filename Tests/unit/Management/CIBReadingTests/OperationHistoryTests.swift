import CIBReading
import Testing
import XMLTree

@Suite struct OperationHistoryTests {
    /// Each entry is `OPERATION INTERVAL CODE`, oldest first. They are recorded in another order.
    private func history(_ entries: [String]) -> OperationHistory {
        let recorded = entries.enumerated().map { call, text in
            let words = text.split(separator: " ").map(String.init)
            return RecordedOperation(
                attributes: [
                    "id": "e\(call)", "operation": words[0], "operation_key": "r_\(words[0])_\(words[1])",
                    "interval": words[1], "rc-code": words[2], "op-status": "0", "call-id": String(call + 1),
                ])
        }
        return OperationHistory(Array(recorded.dropFirst() + recorded.prefix(1)))
    }

    @Test(arguments: [
        (["monitor 0 7"], "", 1),
        (["start 0 0", "monitor 10 0"], "active started", 2),
        (["start 0 0", "monitor 10 7"], "active started failed", 2),
        (["start 0 0", "monitor 10 7", "monitor 10 0"], "active started", 3),
        (["start 0 1"], "active failed", 1),
        (["start 0 0", "stop 0 0"], "", 0),
        (["monitor 10 0", "stop 0 0", "start 0 0"], "active started", 1),
        (["start 0 0", "promote 0 0", "notify 0 0"], "active started promoted", 3),
        (["promote 0 0", "demote 0 1"], "active promoted failed", 1),
        (["start 0 0", "migrate_to 0 0"], "active", 2),
    ])
    func stateFollowsFromTheOrderOfCalls(entries: [String], state: String, sinceStart: Int) {
        let history = history(entries)
        let facts = [
            ("active", history.mayBeActive), ("started", history.isStarted), ("promoted", history.mayBePromoted),
            ("failed", history.unrecoveredFailure != nil),
        ]
        #expect(facts.filter(\.1).map(\.0).joined(separator: " ") == state)
        #expect(history.sinceStart.count == sinceStart)
    }

    @Test(arguments: [
        ("rc-code='190' op-status='0' interval='1000'", false), ("rc-code='7' op-status='0' interval='1000'", true),
        ("rc-code='0' op-status='2' interval='1000'", true), ("rc-code='193' op-status='-1' interval='1000'", false),
        ("rc-code='0' op-status='0' interval='0'", false), ("rc-code='x' op-status='y'", true), ("", false),
    ])
    func historyEntryIsClassifiedAsFailureByItsStatusAndExitCode(attributes: String, isFailure: Bool) throws {
        let entry = try XMLElement(
            parsing: "<lrm_rsc_op operation='monitor' transition-key='1:2:0:uuid' \(attributes)/>")
        #expect(RecordedOperation(entry)?.isFailure == isFailure)
    }
}
