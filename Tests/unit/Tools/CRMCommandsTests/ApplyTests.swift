import CIB
import Foundation
import JSONText
import Testing
import XMLTree

/// `configure export`, `verify FILE`, `diff` and `apply`.
@Suite final class ApplyTests {
    private let path = FileManager.default.temporaryDirectory.appending(path: "apply-\(UUID().uuidString).crm").path()
    private var cluster: TestCluster

    private static let a = "primitive a ocf:heartbeat:Dummy"
    private static let b = "primitive b ocf:heartbeat:Dummy"
    private static let f = "primitive f stonith:fence_test params pcmk_host_list=n1"
    private static let g = "primitive g stonith:fence_test params pcmk_host_list=n2"
    private let (a, b, f, g) = (ApplyTests.a, ApplyTests.b, ApplyTests.f, ApplyTests.g)

    init() throws { cluster = try TestCluster([Self.a, Self.f, Self.g]) }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    @discardableResult private func crm(_ command: String, _ lines: String...) throws -> Outcome {
        try lines.map { $0 + "\n" }.joined().write(toFile: path, atomically: true, encoding: .utf8)
        return try run("configure \(command) \(path)", on: cluster, asCrmsh: true)
    }

    /// Applies a file, and checks that a second run changes nothing.
    @discardableResult private func apply(_ lines: String..., options: String = "") throws -> Outcome {
        let (text, count) = (lines.joined(separator: "\n"), cluster.changes.count)
        let outcome = try crm("apply \(options)", text)
        #expect(outcome.status == 0 && cluster.changes.count <= count + 1, "\(outcome.errors)")
        let version = cluster.stored.version
        #expect(try crm("apply", text).output.hasPrefix("Unchanged") && cluster.stored.version == version, "\(text)")
        return outcome
    }

    private func expectRefusal(_ phrase: String, _ lines: String..., options: String = "") throws {
        let before = cluster.stored.version
        let outcome = try crm("apply \(options)", lines.joined(separator: "\n"))
        #expect(outcome.status > 1 && outcome.errors.contains(phrase), "\(outcome.errors)")
        #expect(cluster.stored.version == before)
    }

    private func show(_ id: String = "") throws -> String {
        try run("configure show \(id)", on: cluster).output.replacing(" \\\n\t", with: " ")
    }

    private static let busy = [
        a + " params state=\"lrm://\" meta target-role=Stopped priority=1", b + " meta is-managed=false", f, g,
        "node n1 attributes standby=on rack=1 fencing-proven=1 master-a=5", "node n2 attributes maintenance=true",
        "location cli-prefer-a a inf: n1", "location cli-ban-b-on-n2 b -inf: n2",
        "location drbd-fence-by-handler-r0-a a -inf: n2", "location b-waits-for-its-data b -inf: n1",
        "rsc_defaults lockstep-rolling-upgrade: resource-stickiness=1",
        "property maintenance-mode=true dc-version=1 cluster-name=c", "property replication-record-b: version=3",
        "property mysql_replication: a_REPL_INFO=n1",
    ]

    @Test func exportOmitsOperationalStateAndMatchesTheCluster() throws {
        cluster = try TestCluster(Self.busy)
        let exported = try run("configure export", on: cluster)
        for word in [
            "target-role", "standby", "maintenance", "cli-", "drbd", "record", "REPL", "dc-version", "proven", "waits",
        ] {
            #expect(!exported.output.contains(word))
        }
        #expect(exported.errors.contains("target-role=Stopped of a"))
        let outcome = try crm("diff", exported.output)
        #expect(outcome.status == 0 && outcome.output + outcome.errors == "")
        #expect(try crm("verify --strict", exported.output).status == 0)
    }

    @Test func applyKeepsOperationalStateOfTheObjectsThatItChanges() throws {
        cluster = try TestCluster(Self.busy)
        let before = try show().split(whereSeparator: \.isWhitespace).map(String.init)
        try apply(a + " meta priority=2", b + " meta priority=3", "node n1 attributes row=7", "property batch-limit=4")
        let after = try show().split(whereSeparator: \.isWhitespace).map(String.init)
        #expect(Set(before).subtracting(after) == ["priority=1"])
        #expect(Set(after).subtracting(before) == ["priority=2", "priority=3", "row=7", "batch-limit=4"])
    }

    @Test func stateInTheFileIsIgnoredWithAWarning() throws {
        cluster = try TestCluster([a + " params state=\"lrm://\" meta target-role=Stopped", f, g])
        let outcome = try apply(
            a + " params state=plain meta target-role=Started", "node n1 attributes standby=on",
            "property maintenance-mode=true", "location cli-ban-a-on-n1 a -inf: n1", "node n3")
        #expect(cluster.changes.isEmpty && !outcome.errors.contains("plain"))
        for line in 1...5 { #expect(outcome.errors.contains("\(path):\(line): warning"), "\(outcome.errors)") }
    }

    @Test func newResourceGetsTheRoleInTheFile() throws {
        try apply(a, b + " meta target-role=Stopped")
        #expect(try show("b").contains("target-role=Stopped"))
    }

    @Test func memberOfADissolvedGroupStaysStopped() throws {
        cluster = try TestCluster([a, b, f, g, "group both a b meta target-role=Stopped"])
        try apply(a, b, "group other b")
        #expect(try show("a").contains("target-role=Stopped") && show("b").contains("target-role=Stopped"))
    }

    @Test func banOfARenamedGroupIsNotEndedSilently() throws {
        cluster = try TestCluster([a, f, g, "group old a", "location cli-ban-old-on-n1 old -inf: n1"])
        try expectRefusal("ends the move or ban cli-ban-old-on-n1", a, "group new a")
    }

    @Test func fileWithoutFenceDevicesKeepsFencing() throws {
        let fencing = [
            f, g, "location away f -inf: n1", "fencing_topology n1: f n2: g",
            "property stonith-enabled=true stonith-timeout=99 stonith-watchdog-timeout=-1",
        ]
        cluster = try TestCluster([a] + fencing)
        #expect(try apply(a).errors.contains("the fence devices (f, g)") && cluster.changes.isEmpty)
        try expectRefusal("deletes the fence device g", a, f, options: "--allow-deletion")
        try expectRefusal("deletes fencing levels", a, f, g)
        try expectRefusal("disables fencing", a, "property fencing-enabled=false")
        try apply(a, "property fencing-enabled=false", options: "--force")
        #expect(try show().contains("fencing-enabled=false") && !show().contains("stonith-enabled"))
    }

    @Test func firstFenceDevicesEnableFencing() throws {
        cluster = try TestCluster([a, "property stonith-enabled=false"])
        try apply(a)
        #expect(cluster.changes.isEmpty)
        // The nodes of this cluster have never been seen.
        try expectRefusal("fences n1", a, f, g)
        try apply(a, f, g, options: "--force")
        #expect(try !show().contains("stonith-enabled"))
    }

    @Test func measuredFencingDelayIsKeptUnlessTheFileChoosesOne() throws {
        cluster = try TestCluster([f + " pcmk_delay_base=3s meta automatic-delay=3s", g])
        try apply(f + " pcmk_delay_base=9s meta automatic-delay=9s", g)
        #expect(cluster.changes.isEmpty)
        try apply(f + " pcmk_delay_base=9s", g)
        #expect(try show("f").contains("pcmk_delay_base=9s"))
    }

    @Test func deletingARunningResourceOrAnAlertMustBeAllowed() throws {
        cluster.stored = try StatusFixture.document(history: StatusFixture.history("d", "Dummy", "start 0 0 0 8 0"))
        try expectRefusal("while running", a)
        cluster = try TestCluster([a, f, g, "alert log /bin/true"])
        try expectRefusal("deletes the alert log", a)
        try apply(a, options: "--allow-deletion")
    }

    @Test func secretMustBeStoredBeforeItIsUsed() throws {
        try expectRefusal("cibsecret -C set a state", a + " params state=\"lrm://\"")
    }

    @Test func orderAndCommentsAreNoChange() throws {
        cluster = try TestCluster([
            b, a + " meta priority=1 migration-threshold=2 op start timeout=5s op monitor interval=10s timeout=20s", f,
            g,
        ])
        try apply(
            "# New",
            a + " op monitor timeout=20s interval=10s op start timeout=5s meta migration-threshold=2 priority=1",
            b)
        #expect(cluster.changes.isEmpty)
    }

    @Test func emptyAndTruncatedFilesAreRefusedEvenIfForced() throws {
        let exported = try run("configure export", on: cluster).output.split(separator: "\n")
        try expectRefusal("contains no statements", "# Nothing", options: "--force")
        try expectRefusal("truncated", exported.dropLast(3).joined(separator: "\n"), options: "--force")
        try expectRefusal("in the middle of a statement", a + " \\", options: "--force")
    }

    @Test(arguments: ["verify", "diff", "apply"])
    func everyErrorHasItsLine(command: String) throws {
        let outcome = try crm(
            command, "primitve web nonsense", "group site web", "location home a 100: n1", b + " params stat=1", b,
            "order o Mandatory: b missing", "property no-quorum-policy=never", "primitive c IPaddr2 params ip=\"1")
        let lines = outcome.errors.matches(of: /crm:(\d+): error/).map { Int($0.1) }
        #expect(Set(lines) == [1, 3, 4, 5, 6, 7, 8], "\(outcome.errors)")
        #expect(outcome.status == (command == "verify" ? 1 : 78) && cluster.changes.isEmpty)
    }

    @Test func diffHasTheStatusOfDiffAndJSON() throws {
        let outcome = try crm("diff --output-as json", a + " params state=2")
        let json = try JSON(parsing: outcome.output.utf8)
        #expect(outcome.status == 1 && json["changed"] == .bool(true) && cluster.changes.isEmpty)
        #expect(json["added"] == .array([.string("primitive a: params state=2")]))
        #expect(try run("configure diff /missing", on: cluster, asCrmsh: true).status > 1)
        #expect(try run("configure diff \(path) stray", on: cluster, asCrmsh: true).status > 1)
    }

    @Test func concurrentChangeIsKeptOrRefused() throws {
        cluster = try TestCluster([a + " params state=1", b + " params state=1", f, g])
        func setting(_ id: String) -> CIBOperation {
            .modify(XMLElement("nvpair", ["id": "\(id)-instance_attributes-state", "value": "theirs"]))
        }
        cluster.conflicts = [setting("b")]
        #expect(try crm("apply", a + " params state=2", b + " params state=1").status == 0)
        #expect(try show("a").contains("state=2") && show("b").contains("theirs"))
        cluster.conflicts = [setting("a")]
        #expect(try crm("apply", a + " params state=3", b + " params state=1").status > 1)
        #expect(try show("a").contains("theirs") && show("b").contains("theirs"))
    }
}
