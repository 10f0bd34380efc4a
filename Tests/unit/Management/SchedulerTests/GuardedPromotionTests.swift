import Basics
import Scheduler
import Testing
import TransitionGraph
import XMLTree

/// In each test, the primary's node goes into standby.
@Suite struct GuardedPromotionTests {
    @Test(arguments: [("PostgreSQL", false), ("Volume", false), ("Stateful", true)])
    func promotionWaitsForAStopOnlyIfTheAgentDoesNotGuardIt(agent: String, waitsForStop: Bool) throws {
        let earlier = try actionsBeforePromotion(agent, after: entry("promote", hold: "promoted"))
        #expect(earlier.contains("data_demote_0"))
        #expect(earlier.contains("data_stop_0") == waitsForStop)
    }

    /// A probe fails like this if the daemon has crashed during the demotion.
    @Test(arguments: ["PostgreSQL", "Volume"], ["demote", "monitor"])
    func promotionWaitsForTheStopOfAPrimaryThatHasNotBeenDemoted(agent: String, failed: String) throws {
        let earlier = try actionsBeforePromotion(agent, after: entry(failed, code: 1, hold: "promoted"))
        #expect(earlier.contains("data_stop_0"))
    }

    @Test(arguments: ["PostgreSQL", "Volume"])
    func promotionWaitsForTheFencingAfterAFailedStop(agent: String) throws {
        let earlier = try actionsBeforePromotion(agent, after: entry("stop", code: 1, hold: "promoted"))
        #expect(earlier.contains("stonith-n1-reboot"))
    }

    private func entry(_ operation: String, code: Int = 0, hold: String) -> String {
        let key = "1:1:0:00000000-0000-0000-0000-000000000000"
        return """
            <lrm_rsc_op id="data_last_0" operation="\(operation)" interval="0" call-id="1" rc-code="\(code)" op-status="0"
              transition-key="\(key)" transition-magic="0:\(code);\(key)" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"
              crm-debug-origin="lockstep" hold="\(hold)"/>
            """
    }

    /// Returns what the promotion on n2 waits for, if this entry is the history on n1.
    private func actionsBeforePromotion(_ agent: String, after last: String) throws -> [String] {
        let states = [(1, last), (2, entry("start", hold: "started"))].map { number, history in
            """
            <node_state id="\(number)" uname="n\(number)" in_ccm="true" crmd="online" join="member" expected="member">
            <transient_attributes id="\(number)"><instance_attributes id="s\(number)">
            <nvpair id="m\(number)" name="master-data" value="1000"/></instance_attributes></transient_attributes>
            <lrm id="\(number)"><lrm_resources><lrm_resource id="data" class="ocf" provider="lockstep" type="\(agent)">
            \(history)</lrm_resource></lrm_resources></lrm></node_state>
            """
        }
        let cib = try XMLElement(
            parsing: """
                <cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
                <nodes><node id="1" uname="n1"><instance_attributes id="a"><nvpair id="s" name="standby" value="on"/>
                </instance_attributes></node><node id="2" uname="n2"/></nodes><resources><clone id="clone">
                <meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/></meta_attributes>
                <primitive id="data" class="ocf" provider="lockstep" type="\(agent)"/></clone>
                <primitive id="fence" class="stonith" type="fence_ipmilan"/></resources><constraints/>
                </configuration><status>\(states.joined())</status></cib>
                """)
        let graph = schedule(SchedulerInput(cib: cib, now: WallTime(seconds: 1_700_000_000))).graph
        func awaited(by action: TransitionGraph.Action) -> [String] {
            let inputs = graph.synapses.filter { $0.actions.contains(action.id) }.flatMap(\.inputs)
            return graph.actions.filter { inputs.contains($0.id) }.flatMap { [$0.operationKey] + awaited(by: $0) }
        }
        return awaited(by: try #require(graph.actions.first { $0.operationKey == "data_promote_0" }))
    }
}
