import APIMessages
import Basics
import CIB
import Fencing
import ResourceManager
import Testing
import XMLTree

/// Rules evaluated outside the scheduler: in options that the daemon itself uses, and to decide which nodes use a fence
/// device.
@Suite struct RuleTests {
    private func options(_ start: String) -> String {
        """
        <cluster_property_set id="late"><rule id="late-r" score="0"><date_expression id="late-d" operation="gt" \
        start="\(start)"/></rule><nvpair id="late-f" name="start-failure-is-fatal" value="false"/></cluster_property_set>
        """
    }

    /// The cluster's clock begins in November 2023.
    @Test(arguments: [("2099-01-01", 1), ("2020-01-01", 2)])
    func clusterOptionsApplyOnlyWhileTheirDateRuleMatches(start: String, attempts: Int) throws {
        let cluster = TestCluster(1)
        cluster.start(1)
        cluster.run(.seconds(2))
        try cluster.configure(1, options(start), in: .clusterOptions)
        try cluster.configure(
            1,
            "<meta_attributes id=\"d\"><nvpair id=\"d-t\" name=\"migration-threshold\" value=\"2\"/></meta_attributes>",
            in: .resourceDefaults)
        cluster.behavior = { _, _, operation in operation == "start" ? (1, .milliseconds(10)) : nil }
        try cluster.addWeb()
        cluster.run(.seconds(5))
        #expect(cluster.operations.filter { $0 == "n1 web start" }.count == attempts)
    }

    @Test func locationRuleRestrictsWhichNodesUseTheFenceDevice() throws {
        let cluster = TestCluster(3)
        for node in 1...3 { cluster.start(node) }
        cluster.run(.seconds(1))
        try cluster.configure(
            1,
            """
            <primitive id="f" class="stonith" type="fence_test"><instance_attributes id="f-p"><nvpair id="f-h" \
            name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
            """, in: .resources)
        try cluster.configure(
            1,
            """
            <rsc_location id="l" rsc="f"><rule id="l-r" score="-INFINITY"><expression id="l-e" attribute="#uname" \
            operation="ne" value="n2"/></rule></rsc_location>
            """, in: .constraints)
        cluster.run(.seconds(2))
        cluster.request(1, .fence(node: "n3", action: .reboot))
        cluster.run(.seconds(2))
        #expect(cluster.operations.filter { $0.contains("fences") } == ["n2 fences n3"])
    }
}
