import Basics
import CIB
import Testing
import XMLTree

@testable import Setup

@Suite struct PacemakerMigrationTests {
    private func cib(
        option: String = "batch-limit", value: String = "1", resources: String = "", history: String = "",
        states: String = ""
    )
        throws -> ObservedCIB
    {
        let text = """
            <cib validate-with="pacemaker-3.9" epoch="5" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">
            <configuration><crm_config><cluster_property_set id="options">
            <nvpair id="fencing" name="stonith-enabled" value="false"/><nvpair id="option" name="\(option)" value="\(value)"/>
            </cluster_property_set></crm_config><nodes><node id="1" uname="n1"/></nodes>
            <resources>\(resources)</resources><constraints/></configuration>
            <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
            <transient_attributes id="1"><instance_attributes id="status-1">
            <nvpair id="a" name="#node-unfenced" value="7"/><nvpair id="b" name="terminate" value="false"/>
            </instance_attributes></transient_attributes><lrm id="1"><lrm_resources>\(history)</lrm_resources></lrm>
            </node_state>\(states)
            <tickets><ticket_state id="manual" granted="true"/><ticket_state id="booth" granted="true" expires="99"/></tickets>
            </status></cib>
            """
        return ObservedCIB(try CIBDocument(parsing: Array(text.utf8)), at: WallTime(seconds: 100))
    }

    private func checks(_ cib: ObservedCIB) -> MigrationChecks {
        var checks = MigrationChecks(destination: .lockstep)
        checks.check(cib)
        return checks
    }

    @Test(arguments: [
        ("no-quorum-policy", "suicide"), ("enable-startup-probes", "no"), ("stonith-watchdog-timeout", "-1"),
    ])
    func unsafeClusterOptionsBlockMigration(name: String, value: String) throws {
        #expect(checks(try cib()).errors.isEmpty)
        #expect(checks(try cib(option: name, value: value)).errors.first?.hasPrefix(name) == true)
    }

    @Test func connectedRemoteNodeBlocksMigration() throws {
        let agent = #"id="r1" class="ocf" provider="pacemaker" type="remote""#
        let start =
            #"<lrm_rsc_op id="r1_last_0" transition-key="1:1:0:x" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/>"#
        let connected = try cib(
            resources: "<primitive \(agent)/>", history: "<lrm_resource \(agent)>\(start)</lrm_resource>",
            states: #"<node_state id="r1" uname="r1" remote_node="true" in_ccm="true"/>"#)
        #expect(checks(connected).errors.first?.contains("remote or guest node r1") == true)
    }

    @Test(arguments: [
        ("group crmd", 0, 0), ("dependent corosync-qdevice.service", 0, 0), ("group dlm:controld", 1, 0),
        ("lockspace data", 1, 0), ("disklessSBD yes", 1, 0), ("missingAgent nagios:check_tcp", 1, 0),
        ("keyDigest other", 1, 0), ("group pve_dcdb_v1", 0, 1), ("missingSecret db/password", 0, 1),
    ])
    func migrationCheckClassifiesNodeProblemsBySeverity(fact: String, errors: Int, risks: Int) {
        var checks = MigrationChecks(destination: .lockstep)
        checks.check(
            NodeFacts(report: "nodeID 2\n\(fact)\n"), of: "n2", id: "2", local: NodeFacts(report: ""))
        #expect(checks.errors.count == errors && checks.risks.count == risks)
    }

    @Test(arguments: ["", #"<operations><op id="s" name="stop" interval="0" timeout="90s"/></operations>"#])
    func applicationNeedsAStopTimeoutToGoBackToPacemaker(operations: String) throws {
        var root = try cib().document.root
        let unit = try XMLElement(
            parsing: """
                <primitive id="slow" class="systemd" type="slow"><meta_attributes id="slow-meta">
                <nvpair id="slow-data" name="data-policy" value="none"/></meta_attributes>\(operations)</primitive>
                """)
        root.withChild("configuration") { $0.withChild("resources") { $0.children.append(unit) } }
        var checks = MigrationChecks(destination: .pacemaker)
        checks.check(ObservedCIB(try CIBDocument(root), at: WallTime(seconds: 100)))
        #expect(checks.risks.contains { $0.contains("slow takes over 20 s") } == operations.isEmpty)
    }

    @Test func migrationDropsOutdatedTransientAttributesAndTickets() throws {
        let saved = try cib()
        #expect(saved.transientAttributes(except: []).map(\.name) == ["#node-unfenced"])
        #expect(saved.validTickets(rebooted: []).map(\.id) == ["manual"])
        #expect(saved.transientAttributes(except: ["1"]).isEmpty && saved.validTickets(rebooted: ["1"]).isEmpty)
    }

    @Test func migrationRecordRoundTripsAndIsRejectedWhenTruncated() throws {
        let node = MigrationRecord.Node(id: "1", boot: "b", wasEnabled: true, companions: ["a.service", "b.service"])
        let record = MigrationRecord(origin: .pacemaker, maintenanceMode: "no", nodes: [node], cib: try cib().document)
        let text = record.xml.formatted()
        #expect(MigrationRecord(parsing: text)?.xml == record.xml)
        #expect(MigrationRecord(parsing: String(text.dropLast(20))) == nil)
    }
}
