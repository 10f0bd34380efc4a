import APIClient
import APIMessages
import Basics
import CIB
import Testing
import ToolSupport
import XMLTree

@testable import CRMShell
@testable import CommandSession

/// Runs complete command lines against an in-memory cluster.
@Suite struct CommandTests {
    let pair = ["primitive a ocf:heartbeat:Dummy", "primitive b ocf:heartbeat:Dummy", "group g a b"]

    @Test func tutorialCommandsAllSucceed() throws {
        let cluster = try TestCluster()
        for line in [
            "configure property stonith-enabled=false",
            "configure primitive vip ocf:heartbeat:IPaddr2 params ip=10.0.0.10 cidr_netmask=24 op monitor interval=10s",
            "configure primitive web apache op monitor interval=10s", "configure group g vip web",
            "configure location l g 100: n1",
            "configure rsc_defaults resource-stickiness=100", "status", "node standby n1", "node online n1",
            "resource move g n2",
            "resource clear g", "resource stop web", "resource start web", "configure show", "verify",
        ] {
            let outcome = try run(line, on: cluster)
            #expect(outcome.status == 0, "\(line): \(outcome.errors)")
        }
        #expect(cluster.stored.configuration.firstDescendant(id: "web")?["provider"] == "heartbeat")
        #expect(
            cluster.stored.configuration.firstDescendant(id: "web-meta_attributes-target-role")?["value"] == "Started")
        #expect(cluster.stored.configuration.firstDescendant(id: "nodes-1-standby")?["value"] == "off")
    }

    @Test(arguments: [
        ("resource strat a", "start", ExitCode.usage), ("rsorce start a", "resource", .usage),
        ("start a", "crm resource start", .usage),
        ("configure primitve x y", "primitive", .usage), ("resource stop aa", "a", .noSuchObject),
        ("node standby n3", "n1", .noSuchObject),
        ("status --output-as=xm", "xml", .usage), ("configure primitive x Dumy", "Dummy", .noSuchObject),
        ("help resorce", "resource", .usage),
    ])
    func mistypedCommandOrNameFailsWithSuggestion(_ line: String, _ suggested: String, _ code: ExitCode) throws {
        let outcome = try run(line, on: TestCluster(pair))
        #expect(outcome.status == code.rawValue)
        #expect(outcome.errors.contains("\"\(suggested)\""), "\(outcome.errors)")
    }

    @Test func primitiveWithUnknownOrMissingParameterIsRejectedUnlessForced() throws {
        let cluster = try TestCluster()
        let outcome = try run("configure primitive vip IPaddr2 params pi=10.0.0.1", on: cluster)
        #expect(outcome.status == ExitCode.configuration.rawValue)
        #expect(outcome.errors.contains("ocf:heartbeat:IPaddr2 has no parameter \"pi\". Did you mean \"ip\"?"))
        #expect(outcome.errors.contains("parameter \"ip\" is required"))
        #expect(cluster.changes.isEmpty)
        #expect(try run("configure primitive vip IPaddr2 params pi=10.0.0.1 --force", on: cluster).status == 0)
        #expect(cluster.changes.count == 1)
    }

    @Test func configurePrimitiveReportsMistakesInOperationDefinitions() throws {
        let expected = [
            ("op monitor", "the monitor operation has no interval"),
            ("op monitor interval=0 op monitor interval=5s", ""),
            ("op start interval=20s", "start is not a recurring operation, so interval=20s has no effect"),
            (
                "op montor interval=10s",
                "support the operation \"montor\", so it will always fail. Did you mean \"monitor\"?"
            ),
            ("op stop timeout=5", ""), ("op monitor interval=10s OCF_CHECK_LEVEL=10", ""),
        ]
        for (words, warning) in expected {
            let outcome = try run("configure primitive vip IPaddr2 params ip=10.0.0.1 \(words)", on: TestCluster())
            #expect(outcome.status == 0 && outcome.errors.contains("vip: ") == !warning.isEmpty, "\(outcome.errors)")
            #expect(warning.isEmpty || outcome.errors.contains(warning), "\(outcome.errors)")
        }
        let address = "configure primitive vip IPaddr2 params ip=10.0.0.1"
        for (words, hint) in [("intervall=10s", "did you mean interval?"), ("10s", "expected NAME=VALUE")] {
            let outcome = try run("\(address) op monitor \(words)", on: TestCluster())
            #expect(outcome.status == ExitCode.usage.rawValue && outcome.errors.contains(hint), "\(outcome.errors)")
        }
    }

    /// The same when a value is set later on.
    @Test func resourceParamSetRejectsMistypedNameUnlessForced() throws {
        let cluster = try TestCluster([
            "primitive vip ocf:heartbeat:IPaddr2 params old=1", "rsc_template t ocf:heartbeat:IPaddr2 params ip=1",
            "primitive other @t",
        ])
        for id in ["vip", "other", "t"] {
            let outcome = try run("resource param \(id) set cidr_netmsk 24", on: cluster)
            #expect(outcome.status == ExitCode.configuration.rawValue, "\(id)")
            #expect(outcome.errors.contains("Did you mean \"cidr_netmask\"?"), "\(outcome.errors)")
            #expect(!outcome.errors.contains("old") && !outcome.errors.contains("required"), "\(outcome.errors)")
        }
        #expect(cluster.changes.isEmpty)
        #expect(try run("resource param other set cidr_netmask 24", on: cluster).status == 0)
        #expect(try run("resource param other set cidr_netmsk 24 --force", on: cluster).status == 0)
    }

    @Test func missingRequiredParameterPromptsForConfirmationOnTerminal() throws {
        let cluster = try TestCluster()
        let line = "configure primitive vip IPaddr2"
        #expect(try run(line, on: cluster, input: ["n"], isTerminal: true).status == ExitCode.configuration.rawValue)
        #expect(cluster.changes.isEmpty)
        #expect(try run(line, on: cluster, input: ["y"], isTerminal: true).status == 0)
        #expect(cluster.changes.count == 1)
    }

    /// What has no effect is stored, by every way there is, and named.
    @Test(arguments: [
        ("configure property stonit-enabled=false", "Did you mean stonith-enabled?"),
        ("configure property election-timeout=1min", "without an election"),
        ("crm_attribute -n stonit-enabled -v false", "Did you mean stonith-enabled?"),
        ("crm_resource -r a -m -p tagret-role -v Stopped", "Did you mean target-role?"),
        ("resource meta a set tagret-role Stopped", "Did you mean target-role?"),
        (
            "cibadmin -C -o alerts -X '<alert id=\"m\" path=\"/x\"><meta_attributes id=\"o\"><nvpair id=\"n\" name=\"timout\" value=\"9\"/></meta_attributes></alert>'",
            "Did you mean timeout?"
        ),
        (
            "cibadmin -M -X '<nvpair id=\"cib-bootstrap-options-stonith-enabled\" name=\"stonit-enabled\"/>'",
            "Did you mean stonith-enabled?"
        ),
        ("cibadmin -R -o crm_config -X '<crm_config/>'", ""),
    ])
    func settingUnknownOrIneffectiveOptionSucceedsWithWarning(_ line: String, _ words: String) throws {
        let cluster = try TestCluster(pair + ["property stonith-enabled=false"])
        var root = cluster.stored.root
        root.withChild("configuration") { $0.children.append(XMLElement("alerts")) }
        cluster.stored = try CIBDocument(root)
        let outcome = try run(line, on: cluster)
        #expect(outcome.status == 0 && cluster.changes.count == 1, "\(outcome.errors)")
        #expect(words.isEmpty ? outcome.errors.isEmpty : outcome.errors.contains(words), "\(outcome.errors)")
        // What is there already is not named again by other changes.
        #expect(try run("resource stop b", on: cluster).errors.isEmpty)
    }

    @Test func legacyClusterOptionsAreConvertedOrDropped() throws {
        let cluster = try TestCluster()
        let line = """
            configure property $id=cib-bootstrap-options cluster-infrastructure=openais expected-quorum-votes=2 \
            stonith_enabled=false default-resource-stickiness=100
            """
        let outcome = try run(line, on: cluster)
        #expect(outcome.status == 0, "\(outcome.errors)")
        #expect(outcome.errors.contains("expected-quorum-votes was dropped"))
        let configuration = cluster.stored.configuration
        #expect(
            configuration.firstDescendant(id: "cib-bootstrap-options")?.children.map { $0["name"] } == [
                "stonith-enabled"
            ])
        #expect(
            configuration.child("rsc_defaults")?.children.first?.children.map { $0["name"] } == ["resource-stickiness"])
    }

    @Test func addingResourceWithoutFenceDeviceSucceedsWithWarning() throws {
        let outcome = try run("configure primitive a Dummy", on: TestCluster())
        #expect(outcome.status == 0 && outcome.errors.contains("WARNING: no fence device is configured"))
    }

    @Test func constraintOnNonexistentResourceIsRejected() throws {
        let cluster = try TestCluster(pair)
        let outcome = try run("configure location l nothing 100: n1", on: cluster)
        #expect(outcome.status == ExitCode.configuration.rawValue, "\(outcome.errors)")
        #expect(cluster.changes.isEmpty)
    }

    @Test func changeIsRetriedAfterConcurrentCIBUpdate() throws {
        let cluster = try TestCluster(["primitive z ocf:heartbeat:Dummy", "primitive a ocf:heartbeat:Dummy"])
        let other = XMLElement("primitive", ["id": "other", "class": "ocf", "provider": "heartbeat", "type": "Dummy"])
        cluster.conflicts = [.create(other, in: .section(.resources))]
        #expect(try run("configure group g z", on: cluster).status == 0)
        #expect(cluster.stored.configuration.firstDescendant(id: "other") != nil)
        #expect(cluster.stored.configuration.firstDescendant(id: "g") != nil)
        cluster.conflicts = [.bump]
        let errors = try run("configure delete z", on: cluster).errors
        #expect(errors.split(separator: "\n").count == 1, "told once: \(errors)")
    }

    @Test func resourceMoveCreatesLocationConstraintAndUnmigrateRemovesIt() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("resource move g n2", on: cluster).status == 0)
        let constraint = cluster.stored.configuration.firstDescendant(id: "cli-prefer-g")
        #expect(
            constraint?.compact()
                == #"<rsc_location id="cli-prefer-g" rsc="g" role="Started" node="n2" score="INFINITY"/>"#)
        #expect(try run("resource move g n1 PT1H", on: cluster).status == 0)
        #expect(
            cluster.stored.configuration.firstDescendant(id: "cli-prefer-lifetime-end-g")?["end"]
                == "2001-09-09 02:46:40Z")
        #expect(try run("resource unmigrate g", on: cluster).status == 0)
        #expect(cluster.stored.configuration.child("constraints")?.children == [])
        #expect(try run("resource move g", on: cluster).errors.contains("g is not running; specify the node"))
        #expect(try run("resource move g n1 tomorrow", on: cluster).status == ExitCode.usage.rawValue)
    }

    @Test func startingGroupByForceRemovesTheTargetRoleOfItsMembers() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("resource stop a", on: cluster).status == 0)
        #expect(try run("resource start g --force", on: cluster).status == 0)
        #expect(cluster.stored.configuration.firstDescendant(id: "a")?.child("meta_attributes")?.children == [])
        #expect(
            cluster.stored.configuration.firstDescendant(id: "g-meta_attributes-target-role")?["value"] == "Started")
    }

    @Test func runtimeCommandsSendTheMatchingRequestToTheCluster() throws {
        let cluster = try TestCluster(pair)
        cluster.activities = [NodeStatus(node: "n1", members: ["n1"])]
        for line in [
            "resource cleanup", "resource refresh a n1", "node fence n2", "node clearstate n2",
            "node standby n2 reboot", "stop-node",
        ] {
            #expect(try run(line, on: cluster).status == 0)
        }
        #expect(
            cluster.calls == [
                "cleanup all on all", "refresh g on n1", "fence n2 reboot", "confirm n2", "n2 standby=on reboot",
                "shutdown",
            ])
    }

    @Test func waitOptionShowsTransitionProgressAndHonorsTheTimeout() throws {
        let cluster = try TestCluster(pair)
        let busy = NodeStatus(
            node: "n1", work: .transition(id: 4, completed: 1, actions: 3),
            pendingActions: [
                .init(operation: "a_stop_0", node: "n1"), .init(operation: "d_monitor_0", node: "n2"),
                .init(operation: "b_stop_0", node: "n1"),
            ])
        cluster.activities = [busy, busy, NodeStatus(node: "n1")]
        let outcome = try run("resource stop g --wait", on: cluster, isTerminal: true)
        #expect(outcome.status == 0)
        #expect(outcome.errors.contains("1 of 3 actions done, now stopping a and b on n1, checking d on n2"))
        cluster.activities = [busy]
        #expect(try run("resource start g --wait --timeout 1", on: cluster).status == ExitCode.timeout.rawValue)
    }

    @Test func configureScriptIsCommittedAtomicallyOrDiscardedOnError() throws {
        let cluster = try TestCluster()
        let lines = [
            "configure", "primitive a Dummy", "primitive b Dummy \\", "  meta target-role=Stopped", "group g a b",
            "commit", "up", "status",
        ]
        let outcome = try run("", on: cluster, input: lines)
        #expect(outcome.status == 0, "\(outcome.errors)")
        #expect(cluster.changes.count == 1)
        let broken = try run("", on: cluster, input: ["configure", "delete g", "nonsense"])
        #expect(broken.errors.contains("were discarded") && cluster.changes.count == 1)
        #expect(try run("", on: cluster, input: ["configure", "delete g"]).status == 0 && cluster.changes.count == 2)
    }

    @Test func interactiveShellToleratesCommandsMeantForTheSystemShell() throws {
        let cluster = try TestCluster(pair)
        let outcome = try run(
            "", on: cluster, input: ["crm node list", "clear", "resource", "crm resource stop g"], isTerminal: true)
        #expect(outcome.errors.isEmpty && outcome.output.contains("n1(1): ") && outcome.output.contains("\u{1b}[2J"))
        #expect(cluster.changes.count == 1)
    }

    @Test func resourceParametersAndNodeAttributesCanBeSetAndShown() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("resource param a set state /x", on: cluster).status == 0)
        #expect(try run("resource param a show state", on: cluster).output == "/x\n")
        #expect(try run("resource param a delete state", on: cluster).status == 0)
        let absent = try run("resource param a show state", on: cluster)
        #expect(absent.status == 0 && absent.output.isEmpty && absent.errors.contains("is not set"))
        #expect(try run("node attribute n1 set rack 7", on: cluster).status == 0)
        #expect(try run("node attribute n1 show", on: cluster).output == "rack=7\n")
        #expect(try run("configure property --delete nothing", on: cluster).status == ExitCode.noSuchObject.rawValue)
    }

    @Test func cibSubcommandsReadAndModifyTheCIBAsXML() throws {
        let cluster = try TestCluster(pair)
        #expect(try run("cib query --xpath //group", on: cluster).output.hasPrefix("<group id=\"g\">"))
        #expect(try run("cib query -o nodes", on: cluster).output.hasPrefix("<nodes>"))
        #expect(
            try run(
                "cib create -o constraints -X '<rsc_location id=\"l\" rsc=\"g\" node=\"n1\" score=\"1\"/>'", on: cluster
            ).status == 0)
        #expect(try run("cib delete -A //rsc_location", on: cluster).status == 0)
        #expect(cluster.stored.configuration.child("constraints")?.children == [])
        #expect(try run("cib create -X '<broken'", on: cluster).status == ExitCode.dataError.rawValue)
    }

    @Test func everyCommandHasHelpWithUsage() throws {
        let cluster = try TestCluster()
        for level in commandLevels {
            for command in level.commands {
                let outcome = try run("\(level.name) \(command.name) --help", on: cluster)
                #expect(
                    outcome.status == 0 && outcome.output.contains(command.summary) && outcome.output.contains("Usage:")
                )
            }
        }
        for command in plainCommands { #expect(try run("help \(command.name)", on: cluster).output.contains("Usage:")) }
    }

    @Test(arguments: [
        ("st", ["status", "stop-node"]), ("resource st", ["status", "start", "stop"]),
        ("resource move g ", ["n1", "n2"]),
        ("resource stop ", ["g", "a", "b"]),
        ("configure primitive x ocf:h", ["ocf:heartbeat:Dummy", "ocf:heartbeat:IPaddr2", "ocf:heartbeat:apache"]),
        ("configure primitive v IPaddr2 pa", ["params"]),
        ("configure primitive v IPaddr2 params ", ["ip=", "cidr_netmask="]),
        ("configure primitive v ocf:heartbeat:IPaddr2 params ip=1 c", ["cidr_netmask="]),
        ("configure primitive v IPaddr2 params ip=1 op", ["op"]), ("configure primitive v IPaddr2 op mon", ["monitor"]),
        ("configure primitive v IPaddr2 op monitor timeo", ["timeout="]),
        ("configure primitive v IPaddr2 meta is-managed=", ["is-managed=true", "is-managed=false"]),
        ("configure primitive f stonith:fence_x params pcmk_host_l", ["pcmk_host_list="]),
        ("configure property stonith-e", ["stonith-enabled="]),
        ("configure property --delete stonith-e", ["stonith-enabled"]),
        ("configure property no-quorum-policy=s", ["no-quorum-policy=stop", "no-quorum-policy=suicide"]),
        ("configure group h a ", ["g", "b", "meta"]), ("configure clone c a meta interl", ["interleave="]),
        ("status --out", ["--output-as"]), ("help reso", ["resource"]), ("cib qu", ["query"]),
    ])
    func tabCompletionOffersTheWordsThatAreValidAtTheCursor(_ line: String, _ expected: [String]) throws {
        let words = line.split(separator: " ", omittingEmptySubsequences: false).map { "'\($0)'" }.joined(
            separator: " ")
        let outcome = try run("__complete -- " + words, on: TestCluster(pair))
        #expect(outcome.output.split(separator: "\n").map(String.init) == expected)
    }

    @Test func eventsCommandPrintsEventNameAndFieldsInColumns() throws {
        #expect(try run("events", on: TestCluster()).output.contains("node-lost            node=n2"))
    }
}
