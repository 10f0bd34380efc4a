import Basics
import CIBReading
import Scheduler
import Testing
import TransitionGraph
import XMLTree

@Suite struct UnitTimeoutTests {
    @Test func unitWithoutTimeoutsGetsOneHundredSeconds() throws {
        var cib = try XMLElement(
            parsing: """
                <cib have-quorum="1" dc-uuid="1"><configuration><crm_config><cluster_property_set id="o">
                <nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
                <nodes><node id="1" uname="n1"/></nodes><resources><primitive id="web" class="systemd" type="web"/></resources>
                <constraints/></configuration><status>
                <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>
                """)
        UnitDefaults.request(in: &cib)
        var timeouts: [String?] = []
        schedule(SchedulerInput(cib: cib, now: WallTime(seconds: 1_700_000_000))).graph.xml.forEachDescendant {
            if $0.name == "attributes" { timeouts.append($0["CRM_meta_timeout"]) }
        }
        #expect(timeouts == ["100000", "100000"])
    }
}
