import APIMessages
import Basics
import Testing

/// What the commands say about a pair with a witness. `Tests/integration/witness-setup.sh` tests the setup.
@Suite struct WitnessStatusTests {
    private func output(_ line: String, _ witness: NodeStatus.Witness, timeout: Int = -1) throws -> String {
        let cluster = try TestCluster(["property have-watchdog=true stonith-watchdog-timeout=\(timeout)"])
        let isPaired = witness.standing == .paired
        var status = NodeStatus(
            node: "n1", members: isPaired ? ["n1", "n2"] : ["n1"], isQuorate: isPaired, isWaitingForAll: !isPaired)
        status.witness = witness
        cluster.activities = [status]
        let outcome = try run(line, on: cluster)
        return (outcome.output + outcome.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    @Test(arguments: [(WitnessStanding.undecided, "until the witness answers"), (.lost, "has not chosen it")])
    func statusExplainsWhyTheWitnessDoesNotLetLoneNodeContinue(standing: WitnessStanding, reason: String) throws {
        let text = try output("status", .init(standing: standing))
        #expect(text.contains(reason) && text.contains("crm node clearstate n2"), "\(text)")
        #expect(!text.contains("wait_for_all") && !text.contains("has no quorum without"))
    }

    @Test(arguments: ["status", "fencing status", "fencing test"]) func witnessProblemsAppearInStatusAndFencingCommands(
        line: String
    ) throws {
        let text = try output(line, .init(standing: .paired, problems: ["n2": "it is late"]))
        #expect(text.contains("cannot rely on the witness, because it is late"), "\(text)")
        #expect(try !output(line, .init(standing: .paired)).contains("cannot rely"))
    }

    @Test(arguments: [0, -1]) func statusAdvisesSettingStonithWatchdogTimeoutWhenItIsZero(timeout: Int) throws {
        let text = try output("status", .init(standing: .paired), timeout: timeout)
        #expect(text.contains("stonith-watchdog-timeout=-1") == (timeout == 0) && !text.contains("No fence device"))
    }
}
