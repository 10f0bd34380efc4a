import Basics
import Scheduler
import Testing
import TransitionGraph
import XMLTree

/// Scheduler decisions that occur only with unusual CIBs. The expected results are those of Pacemaker 3.0.2.
@Suite struct SchedulerEdgeCaseTests {
    /// The recorded result of an operation.
    private func result(
        _ resource: String, _ task: String, _ code: Int, call: Int, interval: Int = 0, on node: String = "n1"
    )
        -> String
    {
        let expected = task == "monitor" && interval == 0 ? 7 : 0
        let key = "\(call):1:\(expected):aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
        let ends = task.hasPrefix("migrate") ? #"migrate_source="n1" migrate_target="n2""# : ""
        return """
            <lrm_rsc_op id="\(resource)_\(task)_\(interval)" operation_key="\(resource)_\(task)_\(interval)" \
            operation="\(task)" crm_feature_set="3.16.1" transition-key="\(key)" transition-magic="0:\(code);\(key)" \
            on_node="\(node)" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" call-id="\(call)" \
            rc-code="\(code)" op-status="0" interval="\(interval)" last-rc-change="1700000000" \(ends)/>
            """
    }

    private func history(_ resource: String, _ results: String..., type: String = "Dummy") -> String {
        """
        <lrm_resource id="\(resource)" class="ocf" provider="pacemaker" type="\(type)">\(results.joined())</lrm_resource>
        """
    }

    private func state(_ id: Int, _ histories: String = "", isUp: Bool = true) -> String {
        let membership =
            isUp
            ? #"in_ccm="true" crmd="online" join="member" expected="member""#
            : #"in_ccm="false" crmd="offline" join="down" expected="down""#
        return """
            <node_state id="\(id)" uname="n\(id)" \(membership)><lrm id="\(id)"><lrm_resources>\(histories)</lrm_resources></lrm>
            </node_state>
            """
    }

    /// Returns the actions on resources when n1 goes into standby. `web` shares the address of `reports`.
    private func handover(maintaining id: String, needsDisk: Bool = false) throws -> [String] {
        func meta(_ owner: String, _ isApplication: Bool) -> String {
            let pairs = (isApplication ? ["data-policy": "none"] : [:]).merging(
                owner == id ? ["maintenance": "true"] : [:]
            ) { $1 }
            return #"<meta_attributes id="\#(owner)-meta">"#
                + pairs.map { #"<nvpair id="\#(owner)-\#($0)" name="\#($0)" value="\#($1)"/>"# }.joined()
                + "</meta_attributes>"
        }
        let agents = ["vip": "IPaddr2", "disk": "Filesystem", "reports": "Dummy", "web": "Dummy"]
        func primitive(_ name: String) -> String {
            #"<primitive id="\#(name)" class="ocf" provider="heartbeat" type="\#(agents[name] ?? "")">"#
                + meta(name, agents[name] == "Dummy") + "</primitive>"
        }
        func histories(_ task: String, _ code: Int) -> String {
            agents.map { history($0, result($0, task, code, call: 1), type: $1) }.joined().replacing(
                "pacemaker", with: "heartbeat")
        }
        func tie(_ dependent: String, _ top: String, to need: String) -> String {
            """
            <rsc_order id="after-\(need)" first="\(need)" then="\(dependent)"/>
            <rsc_colocation id="with-\(need)" score="INFINITY" rsc="\(top)" with-rsc="\(need)"/>
            """
        }
        let bans = ["g", "web", "disk"].map {
            #"<rsc_location id="off-\#($0)" rsc="\#($0)" node="n1" score="-INFINITY"/>"#
        }
        let output = try decide(
            #"<group id="g">\#(meta("g", false))\#(primitive("vip"))\#(primitive("reports"))</group>"#
                + primitive("web")
                + primitive("disk"),
            constraints: bans.joined() + tie("web", "web", to: "vip")
                + (needsDisk ? tie("reports", "g", to: "disk") : ""),
            status: state(1, histories("start", 0)) + state(2, histories("monitor", 7)),
            options: ["stonith-enabled": "false"],
            matchesPacemaker: false)
        return output.graph.actions.filter { $0.kind == .resource && $0.resource?.id != "disk" }
            .map { "\($0.operation) \($0.resource?.id ?? "") \($0.node ?? "")" }.sorted()
    }

    @Test func everyMemberOfALargeOrderSetRestartsWithTheFirst() throws {
        let names = (0...150).map { "r\($0)" }
        let members = names.dropFirst().map { #"<resource_ref id="\#($0)"/>"# }.joined()
        let output = try decide(
            names.map { #"<primitive id="\#($0)" class="ocf" provider="pacemaker" type="Dummy"/>"# }.joined(),
            constraints: """
                <rsc_location id="off" rsc="r0" node="n1" score="-INFINITY"/>
                <rsc_location id="home" rsc-pattern="^r" node="n1" score="1"/>
                <rsc_order id="o"><resource_set id="first"><resource_ref id="r0"/></resource_set>
                <resource_set id="then" sequential="false">\(members)</resource_set></rsc_order>
                """,
            status: state(1, names.map { history($0, result($0, "start", 0, call: 1)) }.joined())
                + state(2, names.map { history($0, result($0, "monitor", 7, call: 1)) }.joined()),
            options: ["stonith-enabled": "false"], matchesPacemaker: true)
        let actions = output.graph.actions.filter { $0.kind == .resource }
        for operation in ["stop", "start"] {
            #expect(Set(actions.filter { $0.operation == operation }.compactMap(\.resource?.id)) == Set(names))
        }
    }

    @Test func applicationInMaintenanceLetsGoOfASharedAddress() throws {
        #expect(try handover(maintaining: "reports") == ["start vip n2", "start web n2", "stop vip n1", "stop web n1"])
    }

    @Test(arguments: [("g", false), ("reports", true)])
    func healthyApplicationIsNotStoppedForAMoveThatMaintenanceBlocks(id: String, needsDisk: Bool) throws {
        #expect(try handover(maintaining: id, needsDisk: needsDisk) == [])
    }

    private func decide(
        _ resources: String, constraints: String = "", status: String, options: [String: String] = [:],
        hasQuorum: Bool = true, matchesPacemaker: Bool = true, secondNode: String = "", delayedStarts: String = ""
    ) throws -> SchedulerOutput {
        let pairs = options.map { #"<nvpair id="\#($0.key)" name="\#($0.key)" value="\#($0.value)"/>"# }.joined()
        let text = """
            <cib have-quorum="\(hasQuorum ? 1 : 0)" dc-uuid="1" crm_feature_set="3.16.1"><configuration><crm_config>
            <cluster_property_set id="o">\(pairs)</cluster_property_set></crm_config>
            <nodes><node id="1" uname="n1"/><node id="2" uname="n2">\(secondNode)</node></nodes>
            <resources>\(resources)</resources>
            <constraints>\(constraints)</constraints></configuration>
            <status delayed-starts="\(delayedStarts)">\(status)</status></cib>
            """
        var choices = SchedulerOptions(collectsScores: true, drawsGraph: true)
        choices.matchesPacemaker = matchesPacemaker
        return schedule(
            SchedulerInput(
                cib: try XMLElement(parsing: Array(text.utf8)), now: WallTime(seconds: 1_700_000_100), options: choices)
        )
    }

    private func primitive(_ id: String, _ content: String = "", type: String = "Dummy") -> String {
        #"<primitive id="\#(id)" class="ocf" provider="pacemaker" type="\#(type)">\#(content)</primitive>"#
    }

    private let fenced = ["have-watchdog": "true", "stonith-watchdog-timeout": "10"]
    private let unfenced = ["stonith-enabled": "false"]

    @Test func deletedResourceThatHasFailedOnARemoteNodeStopsBeforeTheConnectionMoves() throws {
        let remote = """
            <node_state id="r" uname="r" remote_node="true" in_ccm="true"><lrm id="r"><lrm_resources>
            \(history("old", result("old", "start", 0, call: 1, on: "r")))</lrm_resources></lrm>
            <transient_attributes id="r"><instance_attributes id="s"><nvpair id="f" name="fail-count-old#monitor_10000" value="1"/>
            </instance_attributes></transient_attributes></node_state>
            """
        let connection = history("r", result("r", "start", 0, call: 1), type: "remote")
        let noMigration =
            #"<meta_attributes id="m"><nvpair id="a" name="allow-migrate" value="false"/></meta_attributes>"#
        let graph = try decide(
            primitive("r", noMigration, type: "remote"),
            constraints: #"<rsc_location id="l" rsc="r" node="n1" score="-INFINITY"/>"#,
            status: state(1, connection) + state(2) + remote, options: unfenced, matchesPacemaker: false
        ).graph
        let stop = try #require(graph.actions.first { $0.operationKey == "old_stop_0" })
        let start = try #require(graph.actions.first { $0.operationKey == "r_start_0" })
        #expect(GraphAncestry(graph).everything(before: [start.id]).contains(stop.id))
        #expect(!GraphAncestry(graph).everything(before: [stop.id]).contains(start.id))
    }

    /// `isProbed` is the state after a rename in maintenance mode.
    @Test(arguments: [false, true], [false, true])
    func renamedResourceWaitsUntilItHasStoppedUnderItsOldName(isProbed: Bool, isStopping: Bool) throws {
        let stopping = result("old", "stop", 193, call: -1).replacing(#"op-status="0""#, with: #"op-status="-1""#)
            .replacing("0:193", with: "-1:193")
        let probed = isProbed ? history("new", result("new", "monitor", 7, call: 3)) : ""
        let running =
            history("old", isStopping ? stopping : result("old", "start", 0, call: 1))
            + history("other", result("other", "start", 0, call: 2))
        let graph = try decide(
            primitive("new") + primitive("other"), status: state(1, running + probed) + state(2, probed),
            options: unfenced, matchesPacemaker: false
        ).graph
        let stop = try #require(graph.actions.first { $0.operationKey == "old_stop_0" })
        let waiting = graph.actions.filter { GraphAncestry(graph).everything(before: [$0.id]).contains(stop.id) }
        #expect(
            waiting.map(\.operationKey).sorted()
                == (isProbed ? [] : ["new_monitor_0", "new_monitor_0"]) + ["new_start_0", "old_delete_0", "old_stop_0"])
    }

    @Test(
        arguments: [
            (last: "promote", code: 0, most: 1, inMaintenance: true, promotes: false),
            (last: "monitor", code: 8, most: 1, inMaintenance: true, promotes: false),
            (last: "demote", code: 1, most: 1, inMaintenance: true, promotes: false),
            (last: "demote", code: 0, most: 1, inMaintenance: true, promotes: true),
            (last: "promote", code: 0, most: 2, inMaintenance: true, promotes: true),
            (last: "promote", code: 0, most: 1, inMaintenance: false, promotes: true),
        ], [false, true])
    func instanceLeftPromotedOnNodeInMaintenanceCountsTowardPromotedMax(
        scenario: (last: String, code: Int, most: Int, inMaintenance: Bool, promotes: Bool), hasFencing: Bool
    ) throws {
        let left = result("q", scenario.last, scenario.code, call: 5, on: "n2")
        let output = try decide(
            """
            <clone id="b"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/>
            <nvpair id="m2" name="promoted-max" value="\(scenario.most)"/></meta_attributes>
            \(primitive("q", type: "Stateful"))</clone>
            """,
            constraints: #"<rsc_location id="l" rsc="b" role="Promoted" node="n1" score="50"/>"#,
            status: state(1, history("q", result("q", "start", 0, call: 2), type: "Stateful"))
                + state(2, history("q", left, type: "Stateful"), isUp: false),
            options: hasFencing && scenario.inMaintenance ? fenced : unfenced, matchesPacemaker: false,
            secondNode: """
                <instance_attributes id="a"><nvpair id="a1" name="maintenance" value="\(scenario.inMaintenance)"/>
                </instance_attributes>
                """)
        #expect(
            output.graph.actions.contains { $0.kind == .resource && $0.operation == "promote" } == scenario.promotes)
    }

    @Test(arguments: ["p", "g", "b"], [false, true])
    func dependentOfAResourceLeftRunningKeepsRunning(first: String, hasFencing: Bool) throws {
        let stopped = ["p", "member"].map { history($0, result($0, "monitor", 7, call: 1)) }.joined()
        let left = ["p", "member"].map { history($0, result($0, "start", 0, call: 1, on: "n2")) }.joined()
        let output = try decide(
            """
            \(primitive("web"))\(primitive("p"))<group id="g">\(primitive("member"))</group>
            <clone id="b"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
            \(primitive("q", type: "Stateful"))</clone>
            """,
            constraints: """
                <rsc_location id="l" rsc="b" role="Promoted" node="n1" score="50"/>
                <rsc_order id="o" first="\(first)" first-action="\(first == "b" ? "promote" : "start")" then="web" then-action="start"/>
                """,
            status: state(
                1,
                stopped + history("web", result("web", "start", 0, call: 2))
                    + history("q", result("q", "start", 0, call: 3), type: "Stateful"))
                + state(
                    2, left + history("q", result("q", "promote", 0, call: 5, on: "n2"), type: "Stateful"), isUp: false),
            options: hasFencing ? fenced : unfenced, matchesPacemaker: false,
            secondNode:
                #"<instance_attributes id="a"><nvpair id="a1" name="maintenance" value="true"/></instance_attributes>"#)
        #expect(output.graph.actions.filter { $0.kind == .resource }.map(\.operationKey) == [])
    }

    /// The PostgreSQL agents pgsql and pgsqlms are set up with this constraint.
    @Test(arguments: ["promote", "demote", "stop"], [false, true])
    func stopThatFollowsADemotionIsNotBlockedOnceThatIsDone(last: String, notifies: Bool) throws {
        let graph = try decide(
            """
            <clone id="b"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/>
            <nvpair id="m2" name="notify" value="\(notifies)"/><nvpair id="m3" name="target-role" value="Stopped"/></meta_attributes>
            \(primitive("q", type: "Stateful"))</clone>\(primitive("ip"))
            """,
            constraints: """
                <rsc_colocation id="k" rsc="ip" with-rsc="b" score="INFINITY" with-rsc-role="Promoted"/>
                <rsc_order id="o" first="b" first-action="demote" then="ip" then-action="stop" symmetrical="false"/>
                """,
            status: state(
                1,
                history("ip", result("ip", "start", 0, call: 2))
                    + history("q", result("q", last, 0, call: 3), type: "Stateful"))
                + state(2, isUp: false), options: unfenced, matchesPacemaker: false
        ).graph
        let stop = try #require(graph.actions.first { $0.operationKey == "ip_stop_0" })
        let earlier = GraphAncestry(graph).everything(before: [stop.id])
        #expect(graph.actions.contains { $0.operation == "demote" && earlier.contains($0.id) } == (last == "promote"))
    }

    @Test(arguments: ["q@n2", "q@n1 q@n2"])
    func delayedStartOfOneInstanceDoesNotBlockPromotionOfAnother(delayed: String) throws {
        let output = try decide(
            """
            <clone id="b"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
            \(primitive("q", type: "Stateful"))</clone>
            """,
            constraints: #"<rsc_location id="l" rsc="b" role="Promoted" node="n1" score="50"/>"#,
            status: state(1, history("q", result("q", "start", 0, call: 2), type: "Stateful"))
                + state(2, history("q", result("q", "stop", 0, call: 2, on: "n2"), type: "Stateful")),
            options: unfenced, matchesPacemaker: false, delayedStarts: delayed)
        #expect(output.graph.actions.filter { $0.kind == .resource }.map(\.operation) == ["promote"])
    }

    @Test(
        arguments: [false, true])
    func promotionWaitsForProbesExceptInPacemakerCompatibleMode(matchesPacemaker: Bool) throws {
        let output = try decide(
            """
            <clone id="b"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/>
            <nvpair id="m2" name="clone-max" value="1"/></meta_attributes>\(primitive("q", type: "Stateful"))</clone>
            """,
            constraints: #"<rsc_location id="l" rsc="b" role="Promoted" node="n1" score="50"/>"#,
            status: state(1, history("q", result("q", "start", 0, call: 2), type: "Stateful")) + state(2),
            options: unfenced, matchesPacemaker: matchesPacemaker)
        let probe = try #require(output.graph.actions.first { $0.isProbe })
        let promotion = try #require(output.graph.actions.first { $0.kind == .resource && $0.operation == "promote" })
        let waits = GraphAncestry(output.graph).everything(before: [promotion.id]).contains(probe.id)
        #expect(waits == !matchesPacemaker)
        let picture = output.drawableGraph.dot(allActions: false)
        #expect(picture.contains(#"_monitor_0 n2" -> "q_promote_0 n1" [ style = bold]"#) == !matchesPacemaker)
    }

    @Test func unmanagedInstanceDoesNotPassItsStickinessToColocatedResources() throws {
        func score(isManaged: Bool) throws -> [String] {
            let output = try decide(
                """
                <clone id="a">\(primitive("p"))</clone>
                <clone id="b"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/>
                <nvpair id="m2" name="is-managed" value="\(isManaged)"/></meta_attributes>
                \(primitive("q", type: "Stateful"))</clone>
                """,
                constraints: """
                    <rsc_colocation id="k" rsc="a" with-rsc="b" score="INFINITY" with-rsc-role="Unpromoted"/>
                    """,
                status: state(1, history("q", result("q", "start", 0, call: 2), type: "Stateful")),
                options: unfenced)
            return output.scores.map(\.text).filter {
                $0.hasPrefix("pcmk__primitive_assign: p:0 allocation score on n1")
            }
        }
        #expect(try score(isManaged: true) == ["pcmk__primitive_assign: p:0 allocation score on n1: 1"])
        #expect(try score(isManaged: false) == ["pcmk__primitive_assign: p:0 allocation score on n1: 0"])
    }

    @Test(
        arguments: [true, false])
    func fenceRemoteWithoutQuorumOptionControlsWhetherTheRemoteNodeIsFenced(isAllowed: Bool) throws {
        let output = try decide(
            """
            <primitive id="f" class="stonith" type="fence_xvm"/>
            \(primitive(
                "r1", #"<operations><op id="m" name="monitor" interval="20s"/></operations>"#, type: "remote"))
            """,
            status: state(
                1,
                history(
                    "r1", result("r1", "start", 0, call: 2), result("r1", "monitor", 1, call: 3, interval: 20_000),
                    type: "remote")) + state(2, isUp: false)
                + #"<node_state id="r1" uname="r1" remote_node="true" in_ccm="true" crmd="online"/>"#,
            options: ["fence-remote-without-quorum": String(isAllowed)], hasQuorum: false)
        let isFenced = output.graph.actions.contains { $0.operation == "stonith" && $0.node == "r1" }
        #expect(isFenced == isAllowed)
    }

    @Test(
        arguments: [true, false])
    func pendingNodeIsFencedAfterNodePendingTimeout(isLimited: Bool) throws {
        let output = try decide(
            #"<primitive id="f" class="stonith" type="fence_xvm"/>"#,
            status: state(1)
                + #"<node_state id="2" uname="n2" in_ccm="1699990000" crmd="0" join="down" expected="down"/>"#,
            options: ["node-pending-timeout": isLimited ? "2h" : "0"])
        #expect(output.graph.actions.contains { $0.operation == "stonith" && $0.node == "n2" } == isLimited)
    }

    @Test(
        arguments: [
            ("pe-input-series-max", #"<primitive id="f" class="stonith" type="fence_xvm"/>"#, true),
            ("pe-warn-series-max", #"<primitive id="f" class="stonith" type="fence_xvm"/>"#, false),
            ("pe-error-series-max", "", true),
        ])
    func limitOnSavedSchedulerInputsDependsOnWhetherErrorsOrWarningsOccurred(
        option: String, device: String, isWhole: Bool
    )
        throws
    {
        // A lost node is worth a warning, and no fence device an error.
        let other =
            isWhole ? state(2) : #"<node_state id="2" uname="n2" in_ccm="false" crmd="offline" expected="member"/>"#
        let output = try decide(device + primitive("p"), status: state(1) + other, options: [option: "7"])
        #expect(output.seriesLimit == 7)
    }

    @Test(arguments: [true, false])
    func unseenNodeIsFencedUnlessStartupFencingIsDisabled(isFenced: Bool) throws {
        let output = try decide(
            #"<primitive id="f" class="stonith" type="fence_xvm"/>"#, status: state(1),
            options: ["startup-fencing": String(isFenced)])
        #expect(output.graph.actions.contains { $0.operation == "stonith" && $0.node == "n2" } == isFenced)
    }

    @Test func locationRuleCanMatchTheSiteNameAttribute() throws {
        let site = """
            <transient_attributes id="2"><instance_attributes id="s"><nvpair id="s-n" name="site-name" value="north"/>
            </instance_attributes></transient_attributes></node_state>
            """
        let output = try decide(
            primitive("p"),
            constraints: """
                <rsc_location id="l" rsc="p"><rule id="r" score="100">
                <expression id="e" attribute="#site-name" operation="eq" value="north"/></rule></rsc_location>
                """,
            status: state(1) + state(2).replacing("</node_state>", with: site), options: unfenced)
        #expect(output.graph.actions.contains { $0.operation == "start" && $0.node == "n2" })
    }

    @Test(
        arguments: [
            ("30seconds", 30_000), ("5minutes", 300_000), ("1m30s", 60_000), ("PT5S", 5000), ("P1D", 86_400_000),
        ])
    func monitorIntervalAcceptsUnitNamesAndISO8601Durations(text: String, milliseconds: Int) throws {
        let output = try decide(
            primitive(
                "p", #"<operations><op id="m" name="monitor" interval="\#(text)" timeout="2minutes"/></operations>"#),
            status: state(1), options: unfenced)
        let monitor = output.graph.actions.first { $0.operationKey == "p_monitor_\(milliseconds)" }
        #expect(monitor?["CRM_meta_timeout"] == "120000")
    }

    @Test func cancelActionCarriesTheOperationsConfiguredParameters() throws {
        let output = try decide(
            primitive(
                "p",
                """
                <operations><op id="m" name="monitor" interval="10s" enabled="false">
                <instance_attributes id="i"><nvpair id="i1" name="depth" value="2"/></instance_attributes></op></operations>
                """),
            status: state(
                1, history("p", result("p", "start", 0, call: 2), result("p", "monitor", 0, call: 3, interval: 10_000))),
            options: unfenced)
        let cancels = output.graph.actions.filter { $0.operation == "cancel" }
        #expect(cancels.map { $0["depth"] } == ["2"])
    }

    @Test func notificationsListCloneInstanceAsActiveAfterItsMigrationFails() throws {
        let output = try decide(
            """
            <clone id="c"><meta_attributes id="m"><nvpair id="m1" name="notify" value="true"/></meta_attributes>
            <group id="g">\(primitive("p"))</group></clone>
            """,
            status: state(
                2,
                history(
                    "p:0", result("p:0", "migrate_from", 1, call: 2, on: "n2"),
                    result("p:0", "stop", 0, call: 3, on: "n2")))
                + state(1, history("p:0", result("p:0", "monitor", 7, call: 4))), options: unfenced)
        #expect(output.summary.lines.contains { $0.hasPrefix("Restart") && $0.contains("p:0") })
        let told = output.graph.actions.compactMap { $0["CRM_meta_notify_active_resource"] }
        #expect(!told.isEmpty && told.allSatisfy { $0 == "p:0" })
    }

    /// It came to n1 by a migration, goes on to n2 by another one, and n1 is being told to stop what is left there. Schedules of daemons are
    /// made meanwhile: the resource counted as running on both nodes, and was stopped on both.
    @Test func migratedResourceKeepsRunningWhileItsSourceNodeIsStillStoppingIt() throws {
        let arrival = result("b", "migrate_from", 0, call: 12).replacing(
            "migrate_source=\"n1\" migrate_target=\"n2\"", with: "migrate_source=\"n2\" migrate_target=\"n1\"")
        let stop = result("b", "stop", 193, call: -1).replacing("op-status=\"0\"", with: "op-status=\"-1\"")
            .replacing("last-rc-change=\"1700000000\"", with: "last-rc-change=\"1700000001\"")
        let output = try decide(
            primitive(
                "b", #"<meta_attributes id="m"><nvpair id="m1" name="allow-migrate" value="true"/></meta_attributes>"#),
            constraints: #"<rsc_location id="l" rsc="b" node="n2" score="50"/>"#,
            status: state(1, history("b", stop, arrival, result("b", "migrate_to", 0, call: 24)))
                + state(2, history("b", result("b", "migrate_from", 0, call: 6, on: "n2"))),
            options: unfenced, matchesPacemaker: false)
        let actions = output.graph.actions.filter { $0.resource != nil && $0.kind == .resource }
        #expect(actions.map { "\($0.operation) \($0.node ?? "")" } == ["stop n1"])
    }
}
