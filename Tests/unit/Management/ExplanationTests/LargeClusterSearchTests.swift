import Basics
import Explanation
import Scheduler
import Testing
import XMLTree

/// The search for changes does a bounded amount of work, and says when that was too little.
@Suite struct LargeClusterSearchTests {
    /// Returns a cluster in which each resource is colocated with another, and `r0` prefers n2.
    private func cluster(of count: Int, primary: (Int) -> Int, more: String = "") throws -> SchedulerInput {
        let resources = (0..<count).map { "<primitive id='r\($0)' class='ocf' provider='lockstep' type='Dummy'/>" }
        let colocations = (1..<count).map {
            "<rsc_colocation id='c\($0)' rsc='r\($0)' with-rsc='r\(primary($0))' score='INFINITY'/>"
        }
        let states = [1, 2].map {
            "<node_state id='\($0)' uname='n\($0)' in_ccm='true' crmd='online' join='member' expected='member'/>"
        }
        let text = """
            <cib validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1"><configuration><crm_config>
            <cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set>
            </crm_config><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
            <resources>\(resources.joined())</resources>
            <constraints><rsc_location id="home" rsc="r0" node="n2" score="50"/>\(colocations.joined())\(more)</constraints>
            </configuration><status>\(states.joined())</status></cib>
            """
        return SchedulerInput(cib: try XMLElement(parsing: Array(text.utf8)), now: WallTime(seconds: 1_700_000_000))
    }

    @Test func largeClusterGetsTheMainAnswersFromFewRuns() throws {
        let answer = try explain(ExplanationRequest("r7", whyNotNode: "n1"), try cluster(of: 200) { _ in 0 })
        #expect(answer.alterations.first?.object == "c7")
        #expect(answer.neededPreference?.score == Score(50))
        #expect(answer.triedCount <= 5)
        let text = ExplanationText(answer, width: 200) { text, _ in text }.render()
        #expect(text.contains("The search was cut short, so there may be other changes. For a longer search"))
    }

    @Test func smallClusterIsSearchedCompletely() throws {
        let answer = try explain(ExplanationRequest("r7"), try cluster(of: 8) { _ in 0 })
        #expect(!answer.isCutShort && answer.triedCount >= 8)
    }

    @Test func searchThatRunsOutClaimsNothingAboutScores() throws {
        let answer = try explain(ExplanationRequest("r0", searchLimit: 3), try cluster(of: 2) { _ in 0 })
        #expect(answer.isCutShort && answer.neededPreference == nil)
    }

    @Test func preferenceAtTheEndOfALongChainStillCounts() throws {
        let far = "<rsc_location id='far' rsc='r29' node='n1' score='70'/>"
        let input = try cluster(of: 30, primary: { $0 - 1 }, more: far)
        let subject = try #require(try explain(ExplanationRequest("r0", searchLimit: 0), input).subjects.first)
        let chosen = try #require(subject.candidates.first { $0.isChosen })
        #expect(chosen.node == "n1" && chosen.terms.map(\.amount) == [Score(70)])
    }
}
