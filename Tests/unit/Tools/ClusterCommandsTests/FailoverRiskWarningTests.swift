import CIB
import ClusterConfiguration
import ClusterStore
import Foundation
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
