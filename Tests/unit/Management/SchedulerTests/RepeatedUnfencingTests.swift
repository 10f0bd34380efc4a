import Basics
import Scheduler
import Testing
import TransitionGraph
import XMLTree

@Suite struct RepeatedUnfencingTests {
    /// The node must be unfenced although it runs `db`, and has not probed `web`.
    @Test(arguments: [("db", "web"), ("web", "db")])
    func stopDoesNotWaitForAProbeThatFollowsTheUnfencing(first: String, then: String) throws {
        let cib = try XMLElement(
            parsing: """
                <cib have-quorum="1" dc-uuid="1"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>
                <primitive id="disk" class="stonith" type="fence_scsi"><meta_attributes id="m">
                <nvpair id="p" name="provides" value="unfencing"/></meta_attributes></primitive>
                <primitive id="db" class="lsb" type="db"/><primitive id="web" class="lsb" type="web"/></resources>
                <constraints><rsc_order id="o" first="\(first)" then="\(then)"/></constraints></configuration><status>
                <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
                <lrm id="1"><lrm_resources><lrm_resource id="db" class="lsb" type="db">
                <lrm_rsc_op id="db_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0"/>
                </lrm_resource></lrm_resources></lrm></node_state></status></cib>
                """)
        let graph = schedule(SchedulerInput(cib: cib, now: WallTime(seconds: 1_700_000_000))).graph
        #expect(
            Set(graph.actions.map(\.operationKey)).isSuperset(of: [
                "db_stop_0", "web_monitor_0", "db_start_0", "web_start_0",
            ]))
    }
}
