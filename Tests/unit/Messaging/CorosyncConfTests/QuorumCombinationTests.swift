import Basics
import Testing

@testable import CorosyncConf

/// Valid and invalid combinations of the options in votequorum(5).
@Suite struct QuorumCombinationTests {
    private func text(_ quorum: String, votes: [Int]) -> String {
        let nodes = votes.enumerated().map { index, votes in
            "node {\nnodeid: \(index + 1)\nname: n\(index + 1)\nring0_addr: 10.0.0.\(index + 1)\nquorum_votes: \(votes)\n}"
        }
        return "quorum {\nprovider: corosync_votequorum\n\(quorum)\n}\ntotem {\nversion: 2\n}\nnodelist {\n"
            + nodes.joined(separator: "\n") + "\n}\n"
    }

    private func read(
        _ quorum: String, votes: [Int]
    ) -> (settings: QuorumSettings?, problems: [String]) {
        do throws(ConfigurationFailure) {
            let (settings, warnings) = try ClusterSettings.parse(text(quorum, votes: votes), file: "c")
            return (settings.quorum, warnings.map(\.description))
        } catch { return (nil, error.problems.map(\.description)) }
    }

    @Test func compatibleQuorumOptionsAreAcceptedWithoutWarnings() {
        let all = """
            wait_for_all: 1
            last_man_standing: 1
            last_man_standing_window: 20000
            auto_tie_breaker: 1
            auto_tie_breaker_node: 3 1
            allow_downscale: 1
            """
        let (settings, problems) = read(all, votes: [1, 1, 1])
        #expect(problems == [])
        #expect(settings?.tieBreaker == .listed([NodeID(3), NodeID(1)]))
        #expect(settings?.lastManStandingWindow == .seconds(20))
    }

    @Test func autoTieBreakerOverridesTwoNodeButKeepsWaitForAll() {
        let (settings, problems) = read("two_node: 1\nauto_tie_breaker: 1", votes: [1, 1])
        #expect(settings?.isTwoNode == false)
        #expect(settings?.waitsForAll == true)
        #expect(settings?.tieBreaker == .lowestNode)
        #expect(problems.count == 1)
        #expect(problems.first?.hasPrefix("c:1: warning: two_node has no effect when auto_tie_breaker is set") == true)
    }

    @Test func autoTieBreakerWithOddVotesRequiresWaitForAll() {
        let (settings, problems) = read("auto_tie_breaker: 1", votes: [1, 1, 1])
        #expect(settings?.tieBreaker == QuorumSettings.TieBreaker.none)
        #expect(problems.first?.contains("auto_tie_breaker has no effect with an odd number of votes (3)") == true)
        #expect(read("auto_tie_breaker: 1\nlast_man_standing: 1", votes: [1, 1, 1]).settings == nil)
    }

    @Test(arguments: [
        ("last_man_standing: 1\nwait_for_all: 1", [2, 1, 1], "last_man_standing has no effect"),
        ("last_man_standing: 1", [1, 1, 1], "last_man_standing is unsafe without 'wait_for_all: 1'"),
        ("auto_tie_breaker_node: 2", [1, 1, 1, 1], "auto_tie_breaker_node has no effect without auto_tie_breaker: 1"),
        ("auto_tie_breaker: 1\nauto_tie_breaker_node: 9", [1, 1, 1, 1], "auto_tie_breaker_node 9 is not in the node"),
        ("expected_votes: 2", [1, 1, 1, 1, 1], "expected_votes 2 is less than the total votes of all nodes (5)"),
        ("", [1, 1], "without 'two_node: 1', a two-node cluster"),
    ])
    func questionableQuorumOptionsCauseWarnings(quorum: String, votes: [Int], message: String) {
        let (settings, problems) = read(quorum, votes: votes)
        #expect(settings != nil)
        #expect(problems.contains { $0.contains("warning: \(message)") })
    }

    @Test(arguments: [
        ("two_node: 1", [1, 1, 1], "two_node requires exactly 2 expected votes, not 3"),
        ("auto_tie_breaker: 1\nauto_tie_breaker_node: last", [1, 1], "auto_tie_breaker_node must be lowest, highest"),
        ("", [0, 0], "no node has a vote"),
        ("two_node: 1\ndevice {\nmodel: net\n}", [1, 1], "two_node cannot be used with a quorum device"),
        ("device {\nmodel: net\n}", [2, 1], "section 'device' requires 'votes'"),
        (
            "expected_votes: 2\ndevice {\nmodel: net\nvotes: 1\n}", [1, 1],
            "expected_votes 2 must exceed the quorum device's votes (1) by at least 2"
        ),
    ])
    func unsafeQuorumOptionsCauseErrors(quorum: String, votes: [Int], message: String) {
        let (settings, problems) = read(quorum, votes: votes)
        #expect(settings == nil)
        #expect(problems.contains { $0.contains("error: \(message)") })
    }

    @Test func quorumDeviceVotesDefaultToOneLessThanTheNodeCount() {
        let device = "device {\nmodel: net\nvotes: 1\nnet {\nhost: c\nalgorithm: ffsplit\n}\n}"
        let (settings, problems) = read(device, votes: [1, 1])
        #expect(problems == [])
        #expect(settings?.device?.algorithm == .evenSplit)
        let all = try? ClusterSettings.parse(text("device {\nmodel: net\n}", votes: [1, 1, 1, 1]), file: "c").settings
        #expect(all?.deviceVotes == 3)
        #expect(all?.expectedVotes == 7)
        #expect(read("device {\nvotes: 1\n}", votes: [1, 1]).settings?.device == nil)
    }

    /// A corosync daemon that reads the same file may know more than we do.
    @Test func quorumDeviceSectionCausesNoWarningsWhenCorosyncIsTheClusterLayer() {
        let quorum = "device {\nmodel: net\n}\n}\nlockstep {\nmessaging: corosync"
        let (settings, problems) = read(quorum, votes: [1, 1])
        #expect(settings != nil)
        #expect(problems == [])
        #expect(read("}\nlockstep {\nmessaging: heartbeat", votes: [1, 1]).settings == nil)
    }
}
