import APIMessages
import CIB
import CorosyncConf
import Fencing
import Foundation
import StateStorage
import Testing
import XMLTree

/// The warnings that `crm status` shows for a healthy cluster that would not survive a failure.
@Suite final class FailoverRiskWarningTests {
    private let root = FileManager.default.temporaryDirectory.path + "/lockstep-foreboding-\(UUID())"
    private let cluster: TestCluster

    /// A pair without fencing, with the group `g` on n1.
    init() throws {
        cluster = try TestCluster()
        cluster.stored = try StatusFixture.document(
            second: #"in_ccm="true" crmd="online" join="member" expected="member""#,
            history: StatusFixture.history("vip", "IPaddr2", "start 0 0 0 5 0")
                + StatusFixture.history("web", "apache", "start 0 0 0 7 0"),
            options: #"<nvpair id="o3" name="stonith-enabled" value="false"/>"#)
        for directory in [NodeDirectory(root: root).cib, root + "/etc"] {
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        }
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private func attention() throws -> [String] {
        let lines = try run("--root \(root) status", on: cluster).output.split(separator: "\n")
        return lines.first == "Attention:"
            ? lines.dropFirst().prefix { $0.hasPrefix("  * ") }.map { String($0.dropFirst(4)) } : []
    }

    /// Types a line, and keeps the configuration on the disk as the daemon would have then.
    private func type(_ line: String, hoursAgo: Double = 0) throws {
        let outcome = try run(line, on: cluster)
        #expect(outcome.status == 0, "\(outcome.errors)")
        let directory = NodeDirectory(root: root).cib
        var store = CIBFileStore(directory: directory)
        try store.store(cluster.stored.withoutStatus)
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSince1970: 1_000_000_000 - hoursAgo * 3600)],
            ofItemAtPath: directory + "/cib-\(store.copies.last ?? 0).raw")
    }

    @Test func warnsAboutResourceWithNoFailoverNode() throws {
        #expect(try attention().isEmpty)
        try type("configure location never g -inf: n2")
        #expect(try attention() == ["If n1 fails, g cannot run anywhere. For details, run: crm check survive"])
    }

    /// Enables fencing with a device for each agent, all of which can fence both nodes.
    private func addDevices(_ agents: [String]) throws {
        let devices = agents.map { XMLElement("primitive", ["id": $0, "class": "stonith", "type": "fence_\($0)"]) }
        _ = try cluster.change(devices.map { .create($0, in: .section(.resources)) }, expecting: nil)
        try type("configure property stonith-enabled=true")
    }

    @Test(arguments: [
        (["ipmilan"], "its BMC"), (["redfish", "kdump"], "its BMC"), (["virsh"], "its host and hypervisor"),
        (["ipmilan", "apc_snmp"], nil), (["virsh", "sbd"], nil), (["aws"], nil), (["test"], nil),
    ])
    func statusAndCheckAgreeOnAPowerLoss(agents: [String], companion: String?) throws {
        try addDevices(agents)
        let (outcome, warnings) = (
            try run("--root \(root) check survive n1", on: cluster), try attention().filter { $0.hasPrefix("If") }
        )
        #expect(outcome.errors.contains("independent-power") == (agents == ["test"]))
        guard let companion else {
            #expect(outcome.status == 0 && outcome.output.hasPrefix("If n1 fails, all resources survive."))
            return #expect(warnings.isEmpty)
        }
        let event = "If n1 loses power together with \(companion),"
        #expect(outcome.status == 1 && outcome.output.hasPrefix("If n1 crashes, all resources survive."))
        #expect(outcome.output.contains("\(event) all resources would stop") && outcome.output.contains("witness"))
        #expect(warnings.count == 1 && warnings.allSatisfy { $0.hasPrefix(event) })
        try type("resource meta \(agents[0]) set independent-power true")
        #expect(try run("--root \(root) check survive n1", on: cluster).status == 0)
    }

    @Test func nothingIsPredictedWhileANodeIsUnclean() throws {
        cluster.stored = try StatusFixture.document(secondHistory: StatusFixture.running)
        let outcome = try run("--root \(root) check survive", on: cluster)
        #expect(outcome.status == 1 && outcome.output.isEmpty && outcome.errors.contains("n2 has failed"))
    }

    @Test(arguments: [("n1 n2", 1), ("n1 n2 far", 0)])
    func remoteNodeThatCannotBeFencedIsARisk(hosts: String, status: Int32) throws {
        try addDevices(["aws"])
        try type("resource param aws set pcmk_host_list '\(hosts)'")
        let (start, agent) = ("start 0 0 0 9 0", #"provider="pacemaker" type="remote""#)
        let connection = StatusFixture.history("far", "x", start).replacing(
            #"provider="heartbeat" type="x""#, with: agent)
        let state = """
            <node_state id="far" uname="far" remote_node="true" in_ccm="true"><lrm id="far"><lrm_resources>\
            \(StatusFixture.history("job", "Dummy", start))</lrm_resources></lrm></node_state>
            """
        let parts: [(String, CIBSection)] = [
            (#"<primitive id="far" class="ocf" \#(agent)/>"#, .resources), (state, .status),
            (#"<primitive id="job" class="ocf" provider="heartbeat" type="Dummy"/>"#, .resources),
        ]
        let history =
            #"<node_state id="1"><lrm id="x"><lrm_resources>\#(connection)</lrm_resources></lrm></node_state>"#
        _ = try cluster.change(
            parts.map { .create(try XMLElement(parsing: $0), in: .section($1)) }
                + [.modify(try XMLElement(parsing: history), in: .section(.status))], expecting: nil)
        let outcome = try run("--root \(root) check survive", on: cluster)
        #expect(outcome.status == status && outcome.errors.contains("remote nodes is not simulated: far"))
        #expect(outcome.errors.contains("if far fails, no device can fence it") == (status == 1))
    }

    /// n2 has banned `web` by a failure that only its slow clock makes look old.
    @Test(arguments: [(-1_000_000_000_000, 1), (0, 0)] as [(Int64, Int32)])
    func failuresExpireByTheClockOfTheirNode(difference: Int64, status: Int32) throws {
        try type("configure rsc_defaults failure-timeout=1h migration-threshold=1")
        let pairs = [("fail-count", "1"), ("last-failure", "1000")].map {
            #"<nvpair id="\#($0)" name="\#($0)-web#monitor_10000" value="\#($1)"/>"#
        }
        let state = """
            <node_state id="2"><transient_attributes id="2"><instance_attributes id="status-2">\(pairs.joined())\
            </instance_attributes></transient_attributes></node_state>
            """
        _ = try cluster.change([.modify(try XMLElement(parsing: state), in: .section(.status))], expecting: nil)
        cluster.activities[0].clockDifferences = ["n2": difference]
        #expect(try run("--root \(root) check survive n1", on: cluster).status == status)
    }

    @Test func levelThatNeedsTheBMCAndAPDUFailsWithTheBMC() throws {
        try addDevices(["ipmilan", "apc_snmp"])
        try type("configure fencing_topology n1: ipmilan,apc_snmp")
        #expect(try run("--root \(root) check survive n1", on: cluster).status == 1)
    }

    @Test(arguments: [NodeFinding.Kind.healthCheckNeverPassed, .healthCheckIgnored])
    func onlyAHealthCheckThatHasNeverPassedPreventsAFailover(kind: NodeFinding.Kind) throws {
        var activity = NodeStatus(node: "n1", members: ["n1", "n2"])
        activity.findings = ["n1": [NodeFinding(subject: "web", kind: kind, detail: "of something")]]
        cluster.activities = [activity]
        let isFatal = kind == .healthCheckNeverPassed
        #expect(
            try run("--root \(root) check survive n1", on: cluster).output.contains("never passed on n1") == isFatal)
        #expect(try attention().contains { $0.hasPrefix("If n1 fails, web cannot run") } == isFatal)
    }

    @Test(arguments: [1, 20])
    func statusNamesWhatWaitsForASilentFenceDevice(seconds: Int) throws {
        try addDevices(["ipmilan"])
        let lost = XMLElement("node_state", ["id": "1", "in_ccm": "false", "crmd": "offline", "join": "down"])
        var root = cluster.stored.root
        root.withChild("status") { for each in lost.attributes { $0.children[0][each.name] = each.value } }
        cluster.stored = try CIBDocument(root)
        let progress = FencingProgress(
            target: "n1", action: .reboot, state: .calling(device: "ipmilan", by: "n2"), time: .seconds(seconds))
        cluster.activities = [NodeStatus(node: "n2", members: ["n2"], fencing: [progress])]
        let advice = try attention().filter { $0.contains("g is probably down") && $0.hasSuffix("node clearstate n1") }
        #expect(advice.count == (seconds == 1 ? 0 : 1))
    }

    @Test func warnsAboutGloballyUniqueCloneInstanceWithNoFailoverNode() throws {
        cluster.stored = try StatusFixture.document(
            second: #"in_ccm="true" crmd="online" join="member" expected="member""#,
            history: StatusFixture.history("d:0", "Dummy", "start 0 0 0 5 0"),
            secondHistory: StatusFixture.history("d:1", "Dummy", "start 0 0 0 5 0"),
            options: #"<nvpair id="o3" name="stonith-enabled" value="false"/>"#)
        try type("resource meta c set globally-unique true")
        #expect(try attention().first == "If n1 fails, d:0 cannot run anywhere. For details, run: crm check survive")
    }

    @Test func warnsAboutSplitBrainInTwoNodeClusterWithoutFencing() throws {
        let nodes = [1, 2].map { "node {\n nodeid: \($0)\n name: n\($0)\n ring0_addr: 10.0.0.\($0)\n}\n" }.joined()
        try
            "totem {\n version: 2\n}\nnodelist {\n\(nodes)}\nquorum {\n provider: corosync_votequorum\n two_node: 1\n}\n"
            .write(toFile: NodeDirectory(root: root).configuration, atomically: false, encoding: .utf8)
        #expect(
            try attention() == [
                "Fencing is disabled, so if the network fails, g will run twice (split brain). To set up fencing, run: crm fencing setup"
            ])
    }

    @Test(arguments: [
        ("maintenance on", "The cluster", "maintenance off"), ("node maintenance n2", "n2", "node ready n2"),
        ("maintenance on g", "g", "maintenance off g"),
    ])
    func warnsAboutMaintenanceModeLeftOnForDays(begin: String, subject: String, end: String) throws {
        func reminders() throws -> [String] { try attention().filter { $0.contains("in maintenance") } }
        try type(begin, hoursAgo: 75)
        try type("configure property cluster-delay=70s", hoursAgo: 3)
        #expect(
            try reminders() == [
                "\(subject) has been in maintenance mode for 3 days, so failures are not detected. To end it, run: crm \(end)"
            ])
        try type(end, hoursAgo: 2)
        #expect(try reminders().isEmpty)
        try type(begin, hoursAgo: 1)
        #expect(try reminders().isEmpty)
    }
}
