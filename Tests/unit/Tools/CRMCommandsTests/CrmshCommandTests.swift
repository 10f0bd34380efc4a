import CIB
import Foundation
import Testing
import ToolSupport
import XMLTree

/// Commands compatible with crmsh. Their changes and output were compared with crmsh 4.4.1.
@Suite struct CrmshCommandTests {
    let pair = [
        "primitive a ocf:heartbeat:Dummy params state=x op monitor interval=10s timeout=20s op start timeout=20s interval=0",
        "primitive b ocf:heartbeat:Dummy", "primitive d ocf:heartbeat:Dummy", "group g b d", "order o Mandatory: g a",
        "location l a 100: n1", "property stonith-enabled=false",
    ]

    private func element(_ id: String, _ cluster: TestCluster) -> String? {
        cluster.stored.configuration.firstDescendant(id: id)?.compact()
    }

    @Test func resourceTraceSetsTraceRAOnOperationsAndUntraceRemovesIt() throws {
        let cluster = try TestCluster(pair)
        let before = cluster.stored.configuration
        let traced = try run("resource trace a", on: cluster)
        #expect(traced.errors.contains("INFO: Trace for a is written to /var/lib/heartbeat/trace_ra/Dummy"))
        for operation in ["monitor-10s", "start-0", "stop-0"] {
            #expect(
                element("a-\(operation)-instance_attributes-trace_ra", cluster)
                    == #"<nvpair id="a-\#(operation)-instance_attributes-trace_ra" name="trace_ra" value="1"/>"#)
        }
        let once = cluster.stored.configuration
        #expect(try run("resource trace a", on: cluster).status == 0)
        #expect(cluster.stored.configuration == once)
        #expect(try run("resource untrace a", on: cluster).status == 0)
        #expect(cluster.stored.configuration == before)
        #expect(
            try run("resource trace b monitor", on: cluster).errors.contains("No monitor operation configured for b"))
        #expect(try run("resource trace b probe /var/log/x", on: cluster).status == 0)
        #expect(element("b-monitor-0", cluster)?.contains("trace_dir") == true)
        #expect(try run("resource trace g", on: cluster).errors.contains("is a group"))
    }

    @Test func resourceFailcountCommandReadsAndChangesTheFailCount() throws {
        let cluster = try TestCluster(pair)
        #expect(
            try run("resource failcount a show n1", on: cluster).output == "scope=status  name=fail-count-a value=0\n")
        #expect(try run("resource failcount a set n1 3", on: cluster).errors.contains("monitor 10"))
        #expect(try run("resource failcount a set n1 3 monitor 10", on: cluster).status == 0)
        #expect(try run("resource failcount a delete n1", on: cluster).output == "Cleaned up a on n1\n")
        #expect(cluster.calls == ["n1 fail-count-a#monitor_10000=3 reboot", "cleanup a on n1"])
        #expect(try run("resource failcount a show n9", on: cluster).status == ExitCode.noSuchObject.rawValue)
    }

    @Test func resourceOperationsListsTheLatestOperationsOfOneResource() throws {
        let cluster = try TestCluster()
        cluster.stored = try StatusFixture.document(history: StatusFixture.running)
        let output = try run("resource operations vip", on: cluster).output
        #expect(
            output.contains(
                "vip\t(ocf:heartbeat:IPaddr2):\t Started: vip_start_0 (node=n1, call=5, rc=0, last-rc-change='"))
        #expect(output.contains("exec=12ms): complete") && !output.contains("vip_monitor_0") && !output.contains("web"))
    }

    @Test func crmPrintsParametersAndUtilizationInTheFormatOfPacemakerTools() throws {
        let cluster = try TestCluster(pair)
        #expect(
            try run("resource param a set state y", on: cluster).output
                == "Set 'a' option: id=a-instance_attributes-state name=state value=y\n")
        #expect(
            try run("resource param a delete state", on: cluster).output
                == "Deleted 'a' option: id=a-instance_attributes-state name=state\n")
        #expect(try run("resource param a delete state", on: cluster).status == 0)
        #expect(try run("node utilization n1 set cpu 4", on: cluster).output.isEmpty)
        #expect(try run("node utilization n1 show cpu", on: cluster).output == "scope=nodes  name=cpu value=4\n")
    }

    @Test(arguments: [
        ("a.state 5", "a-instance_attributes-state", #"value="5""#),
        ("a.monitor.timeout 33s", "a-monitor-10s", #"timeout="33s""#),
        ("a.monitor.10s.on-fail ignore", "a-monitor-10s", #"on-fail="ignore""#),
        ("cib-bootstrap-options.stonith-enabled true", "cib-bootstrap-options-stonith-enabled", #"value="true""#),
        ("a.nothing 5", "", "a has no attribute or operation named nothing"),
        ("nope.x 1", "", "\"nope\" does not exist"), ("a 1", "", "invalid path"),
    ])
    func configureSetChangesTheAttributeNamedByDottedPath(_ words: String, _ id: String, _ expected: String)
        throws
    {
        let cluster = try TestCluster(pair)
        let outcome = try run("configure set \(words)", on: cluster)
        let text = id.isEmpty ? outcome.errors : element(id, cluster) ?? ""
        #expect(text.contains(expected), "\(outcome.errors) \(text)")
    }

    @Test func getPropertyPrintsTheConfiguredOrDefaultValue() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("configure get-property stonith-enabled", on: cluster).output == "false\n")
        #expect(try run("configure get_property cluster-delay", on: cluster).output == "60s\n")
        #expect(try run("configure get_property -t maintenance-mode", on: cluster).output == "false\n")
        #expect(try run("configure get_property", on: cluster).output.contains("stonith-enabled\n"))
        #expect(try run("configure get_property nope", on: cluster).status == ExitCode.noSuchObject.rawValue)
    }

    @Test func configureFilterAppliesEditsAndDeletionsFromExternalCommand() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("configure filter \"sed '/^primitive a/s/20s/30s/'\"", on: cluster).status == 0)
        #expect(element("a-monitor-10s", cluster)?.contains(#"timeout="30s""#) == true)
        #expect(try run("configure filter 'sed /100:/d'", on: cluster).status == 0)
        #expect(element("l", cluster) == nil && element("o", cluster) != nil)
        let present = cluster.stored.configuration
        for program in ["false", "true", "cat"] {
            let outcome = try run("configure filter \(program)", on: cluster)
            #expect(outcome.errors.contains("nothing was changed"), "\(program): \(outcome.errors)")
        }
        #expect(cluster.stored.configuration == present)
    }

    @Test func configureEditUsesPrivateTemporaryDirectoryAndRemovesIt() throws {
        let parent = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString).path
        try FileManager.default.createDirectory(atPath: parent, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: parent) }
        let editor = #"sh -c 'cp "$0" "$0~" && test "$(stat -c %a "${0%/*}")" = 700'"#
        let outcome = try run(
            "configure edit", on: TestCluster(pair), environment: ["TMPDIR": parent, "EDITOR": editor])
        #expect(outcome.status == 0, "\(outcome.errors)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: parent).isEmpty)
    }

    @Test func uncommittedChangesAreDiscardedWhenPromptsAreAutomaticallyDeclined() throws {
        let cluster = try TestCluster(pair)
        let outcome = try run("-n configure", on: cluster, input: ["delete l"])
        #expect(outcome.errors.contains("discarded") && element("l", cluster) != nil)
    }

    @Test func cibstatusRunRejectsUnknownArguments() throws {
        #expect(try run("cibstatus run score", on: TestCluster(pair)).errors.contains("expected scores"))
    }

    @Test func configureLoadMakesTheResourcesMatchTheLoadedFile() throws {
        let cluster = try TestCluster(pair)
        let before = cluster.stored.configuration
        try withDirectory { directory in
            #expect(try run("configure save \(directory)/all.crm", on: cluster).status == 0)
            #expect(try run("configure load replace \(directory)/all.crm", on: cluster).status == 0)
            #expect(cluster.stored.configuration == before)
            let rest = "primitive a ocf:heartbeat:Dummy\nproperty maintenance-mode=true\n"
            try rest.write(toFile: directory + "/rest.crm", atomically: true, encoding: .utf8)
            #expect(try run("configure load push \(directory)/rest.crm", on: cluster).status == 0)
        }
        #expect(cluster.stored.configuration.child("resources")?.children.map(\.id) == ["a"])
        #expect(element("cib-bootstrap-options-stonith-enabled", cluster) != nil, "options are merged")
    }

    @Test func configureGraphWritesResourcesAndConstraintsAsDot() throws {
        let text = try run("configure graph dot", on: TestCluster(pair)).output
        for line in [
            "\"b\" -> \"d\";", "\"d\" -> \"a\";", "\"n1\" -> \"a\" [style=dashed, dir=none, label=\"100\"];",
            "subgraph \"cluster_g\" {", "\"a\" [label=\"a\\nDummy\", style=\"rounded,filled\"];",
        ] {
            #expect(text.contains(line), "\(line) is not in \(text)")
        }
    }

    @Test func validateCommandsReportParameterErrorsFromTheAgent() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("configure validate-all a", on: cluster).status == 0)
        #expect(try run("resource param a set state bad", on: cluster).status == 0)
        let outcome = try run("configure validate_all a", on: cluster)
        #expect(outcome.output == "state is bad\n" && outcome.status == ExitCode.configuration.rawValue)
        #expect(try run("ra validate Dummy state=bad", on: cluster).output == "state is bad\n")
        #expect(try run("configure ra validate Dummy state=good", on: cluster).status == 0)
    }

    @Test func configureShowAndSaveHonorTheirFilterArguments() throws {
        let cluster = try TestCluster(pair + ["tag t a l"])
        #expect(try run("configure show tag:t", on: cluster).output.contains("location l"))
        #expect(try run("configure show a obscure:sta*", on: cluster).output.contains("state=\"******\""))
        #expect(try run("configure save a b -", on: cluster).output.split(separator: "\n").last == "primitive b Dummy")
    }

    /// An agent that this machine lacks would not be found again by its type alone.
    @Test func configureSaveKeepsClassAndProviderOfAgentsThatAreNotInstalled() throws {
        let cluster = try TestCluster(["primitive x ocf:heartbeat:Xen", "primitive y ocf:heartbeat:Dummy"])
        let text = try run("configure save -", on: cluster).output
        #expect(text.contains("primitive x ocf:heartbeat:Xen\n") && text.contains("primitive y Dummy\n"))
    }

    @Test(arguments: [
        "cluster crash_test", "configure rsctest a", "corosync add-node c", "history limit 1h",
        "template list",
    ])
    func unsupportedCrmshCommandFailsWithAdvice(_ line: String) throws {
        let outcome = try run(line, on: TestCluster())
        #expect(outcome.status == ExitCode.unavailable.rawValue && outcome.errors.split(separator: "\n").count == 2)
    }

    @Test func maintenanceOnAppliesToOneResourceOrTheWholeCluster() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("maintenance on a", on: cluster).status == 0)
        #expect(element("a-meta_attributes-maintenance", cluster)?.contains("true") == true)
        #expect(try run("maintenance on", on: cluster).status == 0)
        #expect(element("cib-bootstrap-options-maintenance-mode", cluster)?.contains("true") == true)
    }

    @Test func maintenanceActionRunsTheAgentOnlyInMaintenanceMode() throws {
        let cluster = try TestCluster(pair + ["primitive bad ocf:heartbeat:Dummy params state=bad"])
        #expect(try run("maintenance action a monitor", on: cluster).errors.contains("not in maintenance"))
        #expect(try run("maintenance on", on: cluster).status == 0)
        #expect(try run("maintenance action a monitor", on: cluster).status == 0)
        let outcome = try run("maintenance action bad start", on: cluster)
        #expect(outcome.output == "state is bad\n" && outcome.errors.contains("exited with status 6 (not configured)"))
        #expect(try run("maintenance action a stop", on: cluster).errors.contains("it is active on no node"))
        #expect(try run("maintenance action a fly", on: cluster).status != 0)
    }

    @Test(.enabled(if: geteuid() == 0)) func resourceLogShowsAgentOutputOfTheResourceOrGroupWithRoot() throws {
        try withDirectory { directory in
            let log = """
                2026-12-24T17:49:38.123Z n1 lockstepd[22] info: b_start_0 printed: no answer: is it on?
                2026-12-24T17:49:39.000Z n1 lockstepd[22] info: bb_start_0 printed: not mine
                2026-12-24T17:49:40.000Z n1 lockstepd[22] notice: b is well
                """
            try FileManager.default.createDirectory(atPath: directory + "/var/log", withIntermediateDirectories: true)
            try log.write(toFile: directory + "/var/log/lockstep.log", atomically: true, encoding: .utf8)
            // Also of a group that it is in.
            for id in ["b", "g"] {
                let output = try run("--root \(directory) resource log \(id)", on: TestCluster(pair)).output
                #expect(output.hasSuffix("2026 n1 b start: no answer: is it on?\n") && !output.contains("not mine"))
            }
        }
    }

    @Test func siteTicketGrantRequiresForceAndRecordsTheGrantTime() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("site ticket grant t", on: cluster).errors.contains("not allowed"))
        #expect(try run("--force site ticket grant t", on: cluster).status == 0)
        #expect(try run("site ticket show t", on: cluster).output == "ticket t is granted\n")
        #expect(try run("site ticket time t", on: cluster).output.hasPrefix("ticket t last time granted on "))
    }

    /// Each was compared with what crmsh writes.
    @Test func configureNodeMergesAttributesAndUtilizationIntoExistingNode() throws {
        let cluster = try TestCluster()
        for words in ["attributes rack=2", "attributes rack=3 zone=b", "utilization cpu=4"] {
            #expect(try run("configure node n2 \(words)", on: cluster).status == 0)
        }
        let node = cluster.stored.configuration.child("nodes")?.children.last
        var ids: [String] = []
        node?.forEachDescendant { if let id = $0.id { ids.append(id + ($0["value"].map { "=" + $0 } ?? "")) } }
        #expect(
            ids == [
                "2", "n2-instance_attributes", "n2-instance_attributes-rack=3", "n2-instance_attributes-0-zone=b",
                "n2-utilization", "n2-utilization-cpu=4",
            ])
    }

    @Test func errorMessagesWrapAtWordBoundaries() throws {
        let outcome = try run("resource stop aa", on: TestCluster(pair), width: 24)
        #expect(outcome.errors.hasPrefix("ERROR: resource \"aa\"\n       does not exist\n"), "\(outcome.errors)")
    }

    @Test(arguments: ["stonith-enabled", "fencing-enabled"])
    func adviceToDisableFencingUsesTheOptionNameFoundInTheCIB(_ name: String) throws {
        let cluster = try TestCluster(["primitive a ocf:heartbeat:Dummy"])
        #expect(try run("configure property \(name)=true", on: cluster).status == 0)
        #expect(try run("verify", on: cluster).errors.contains("set \(name)=false"))
        #expect(try run("explain a", on: cluster).output.contains("\(name)=false"))
    }

    @Test func cibadminRefusesToReplaceTheCIBWithAnOlderEpoch() throws {
        let cluster = try TestCluster(pair)
        let outcome = try run("cibadmin -R -X '<cib epoch=\"0\"/>'", on: cluster)
        #expect(outcome.status == ExitCode.outdated.rawValue)
        #expect(outcome.errors.contains("crm configure load xml replace"), "\(outcome.errors)")
    }
}
