import Basics
import CIBReading
import Testing
import XMLTree

@Suite struct StatusSectionTests {
    private func section() throws -> StatusSection {
        StatusSection(
            try XMLElement(
                parsing: """
                    <status>
                      <tickets/>
                      <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" x="y">
                        <lrm id="1"><lrm_resources>
                          <lrm_resource id="web"/><lrm_resource id="db" type="first"/><lrm_resource id="db"/>
                        </lrm_resources></lrm>
                        <transient_attributes id="1">
                          <instance_attributes id="a"><rule/><nvpair id="p" name="pingd" value="5"/></instance_attributes>
                          <utilization id="b"><nvpair id="c" name="cpu" value="2"/></utilization>
                        </transient_attributes>
                      </node_state>
                      <node_state id="r1" uname="r1" remote_node="true" in_ccm="1700000000" crmd="1700000001"/>
                    </status>
                    """))
    }

    @Test func nodesAndHistoriesAreFoundByIDAndName() throws {
        let status = try section()
        #expect(status.nodes.map(\.name) == ["n1", "r1"])
        #expect(status.node(id: "1")?.nodeID == NodeID(1))
        #expect(status.node(named: "N1") == nil)
        #expect(status.nodes(named: "N1").map(\.id) == ["1"])
        #expect(status.history(of: "db", onNodeNamed: "n1")?.element["type"] == "first")
        #expect(status.history(of: "db", onNodeNamed: "r1") == nil)
    }

    @Test func membershipIsReadFromFlagsAndFromTimes() throws {
        let nodes = try section().nodes
        #expect(nodes.map { $0.memberSince(now: 7) } == [7, 1_700_000_000])
        #expect(nodes.map(\.isOnline) == [true, true])
        #expect(nodes.map(\.isRemote) == [false, true])
        #expect(nodes.map(\.join) == [.member, nil])
        #expect(RecordedNode(id: "2").memberSince(now: 7) == nil)
    }

    @Test func attributesAreListedWithTheirSetsAndEdited() throws {
        var node = try #require(try section().node(id: "1"))
        #expect(
            node.attributes.map { "\($0.set ?? "") \($0.name) \($0.isUtilization)" } == ["a pingd false", "b cpu true"])
        node.attributes.replaceValues { $0.name == "pingd" ? "6" : $0.value }
        #expect([node.attributes["pingd"], node.attributes["cpu"]] == ["6", "2"])
        node.attributes.removeAll(where: \.isUtilization)
        #expect(node.attributes.map(\.name) == ["pingd"])
    }

    @Test func indexFollowsEditsAndUnknownContentIsKept() throws {
        var status = try section()
        status.editNode(id: "1") { node in
            node.name = "first"
            node.removeResources { $0.id == "web" }
        }
        status.add(RecordedNode(id: "2", name: "n2"))
        status.editNode(named: "n2") { $0.setResources([RecordedResource(id: "web", agent: nil)]) }
        #expect(status.node(named: "n1") == nil)
        #expect(status.history(of: "web", onNodeNamed: "first") == nil)
        #expect(status.history(of: "db", onNodeNamed: "first")?.element["type"] == "first")
        #expect(status.history(of: "web", onNodeNamed: "n2") != nil)
        #expect(status.node(id: "1")?.element["x"] == "y" && status.element.child("tickets") != nil)
    }

    @Test func historyIsAddedUnlessExactlyOneHasTheID() throws {
        var status = try section()
        for id in ["web", "db", "mail", "mail"] {
            status.editHistory(among: [id], onNodeNamed: "n1", orAdd: RecordedResource(id: id, agent: nil)) {
                $0.isUnverified = true
            }
        }
        let resources = try #require(status.node(id: "1")).resources
        #expect(resources.ids == ["web", "db", "db", "db", "mail"])
        #expect(resources.map(\.isUnverified) == [true, false, false, true, true])
    }

    @Test func pathsKeepIDsAsText() {
        #expect(
            StatusPath.history(of: "it's", onNode: "1")
                == "/cib/status/node_state[@id='1']/lrm/lrm_resources/lrm_resource[@id=\"it's\"]")
        #expect(StatusPath.histories(ofInstancesOf: "a'] | //*[@id=\"b") == nil)
    }
}
