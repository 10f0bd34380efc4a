import Basics
import Explanation
import Scheduler
import TestSupport
import Testing
import TransitionGraph
import XMLTree

/// Causes other than scores (quorum, promotion and required actions), and causes that come from other resources.
@Suite struct ExplanationReasonTests {
    @Test func missingQuorumIsGivenAsTheReasonTheResourceCannotStart() throws {
        let input = try cluster(resources: primitive("web"), attributes: "have-quorum=\"0\"")
        let change = try #require(explainChanges(input).first)
        #expect(change.outcome == .cannotStart)
        #expect(change.brief.last == "This partition has no quorum (no-quorum-policy=stop).")
    }

    @Test func sameReasonForSeveralNodesIsMergedIntoOneSentence() throws {
        let input = try cluster(
            resources: primitive("web"),
            constraints: (1...3).map {
                "<rsc_location id=\"ban-\($0)\" rsc=\"web\" node=\"n\($0)\" score=\"-INFINITY\"/>"
            }.joined(),
            standby: ["n1", "n2"])
        let subject = try #require(try explain(ExplanationRequest("web"), input).subjects.first)
        #expect(
            subject.place == [
                "It cannot run on any node.", "Cannot run on n1 and n2: in standby.",
                "Cannot run on n3: location constraint ban-3.",
            ])
    }

    @Test func explanationSuggestsMovingTheColocationPrimaryToMoveItsDependent() throws {
        let input = try cluster(
            resources: primitive("db") + primitive("web"),
            constraints: """
                <rsc_colocation id="together" rsc="web" with-rsc="db" score="INFINITY" influence="false"/>
                <rsc_location id="likes" rsc="db" node="n1" score="50"/>
                """,
            history: ["web": started("web"), "db": started("db")])
        let answer = try explain(ExplanationRequest("web", whyNotNode: "n2"), input)
        #expect(answer.neededPreference?.resource == "db")
        #expect(answer.neededPreference?.node == "n2")
        #expect(answer.neededPreference?.score == Score(51))
        #expect(
            ExplanationText(answer).render().contains(
                "Giving db an additional location score of 51 on n2 would move it there."))
    }

    @Test func fencingSetupIsSuggestedFirstWhenNoFenceDeviceExists() throws {
        let input = try cluster(resources: primitive("web"), wantsFencing: true)
        let answer = try explain(ExplanationRequest("web"), input)
        #expect(answer.alterations.first?.command == "crm fencing setup")
        #expect(answer.alterations.first?.result.hasPrefix("web would start on ") == true)
    }

    @Test func explanationForGroupMemberSuggestsMovingTheWholeGroup() throws {
        let members = primitive("a") + primitive("b")
        let input = try cluster(
            resources: "<group id=\"g\">\(members)</group>", history: ["a": started("a"), "b": started("b")])
        let text = ExplanationText(try explain(ExplanationRequest("b"), input)).render()
        #expect(text.contains("      crm resource move g n"))
        #expect(!text.contains("None of the"))
    }

    @Test func failedResourceThatIsBlockedIsNotSaidToRun() throws {
        let web = """
            <primitive id="web" class="ocf" provider="lockstep" type="Dummy"><operations>
            <op id="m" name="monitor" interval="10s" on-fail="block"/></operations></primitive>
            """
        let input = try cluster(
            resources: web, history: ["web": started("web") + operation("web_monitor_10000", "monitor", "10000", 7)])
        #expect(explainAll(input).first?.headline == "has failed on n1 and will not be recovered")
    }

    @Test func probesAndMonitorCancellationsAreListedWithTheirReasons() throws {
        let history = operation("web_start_0", "start", "0", 0) + operation("web_monitor_10000", "monitor", "10000", 0)
        let input = try cluster(resources: primitive("web"), history: ["web": history])
        let change = try #require(explainChanges(input).first)
        #expect(change.outcome == .stays)
        #expect(
            change.otherActions.contains(
                "Its recurring monitor (every 10 s) on n1 will be cancelled because the operation was removed from the configuration."
            ))
        #expect(change.otherActions.contains("It will be probed on n2 and n3 because its state there is unknown."))
    }

    @Test(arguments: sweep(UInt64(1)...60))
    func everyChangeAndActionInRandomClustersIsExplained(seed: UInt64) throws {
        let input = GeneratedCluster(seed: seed).input
        let changes = explainChanges(input)
        for change in changes {
            #expect(!(change.place + change.actions + change.otherActions).isEmpty, "\(change.name) \(change.headline)")
            for text in change.place + change.actions + change.otherActions {
                #expect(text.count > 8 && !text.contains(": ."))
            }
        }
        let known = Set(changes.map { $0.name.prefix { $0 != ":" } })
        for action in schedule(input).graph.actions where action.kind == .resource {
            let name = action.resource?.id ?? ""
            #expect(known.contains(name.prefix { $0 != ":" }), "seed \(seed): \(action.operation) of \(name)")
        }
    }

    // MARK: - Three nodes, all online

    private func primitive(_ id: String) -> String {
        "<primitive id=\"\(id)\" class=\"ocf\" provider=\"lockstep\" type=\"Dummy\"/>"
    }

    private func started(_ id: String) -> String { operation("\(id)_start_0", "start", "0", 0) }

    private func operation(_ id: String, _ task: String, _ interval: String, _ code: Int) -> String {
        let key = "1:1:0:00000000-0000-0000-0000-000000000000"
        return """
            <lrm_rsc_op id="\(id)" operation_key="\(id)" operation="\(task)" interval="\(interval)" call-id="\(interval.utf8.count)" \
            rc-code="\(code)" op-status="0" transition-key="\(key)" transition-magic="0:\(code);\(key)" \
            op-digest="\(OperationDigest.of(attributes: [:]))" last-rc-change="1699999000"/>
            """
    }

    private func cluster(
        resources: String, constraints: String = "", attributes: String = "have-quorum=\"1\"", standby: [String] = [],
        history: [String: String] = [:], wantsFencing: Bool = false
    ) throws -> SchedulerInput {
        let nodes = (1...3).map { number in
            let attribute =
                standby.contains("n\(number)")
                ? "<instance_attributes id=\"a\(number)\"><nvpair id=\"s\(number)\" name=\"standby\" value=\"on\"/></instance_attributes>"
                : ""
            return "<node id=\"\(number)\" uname=\"n\(number)\">\(attribute)</node>"
        }
        let entries = history.sorted { $0.key < $1.key }.map { id, operations in
            "<lrm_resource id=\"\(id)\" class=\"ocf\" provider=\"lockstep\" type=\"Dummy\">\(operations)</lrm_resource>"
        }
        let states = (1...3).map { number in
            """
            <node_state id="\(number)" uname="n\(number)" in_ccm="true" crmd="online" join="member" expected="member">\
            <lrm id="\(number)"><lrm_resources>\(number == 1 ? entries.joined() : "")</lrm_resources></lrm></node_state>
            """
        }
        let text = """
            <cib validate-with="pacemaker-3.9" dc-uuid="1" \(attributes)><configuration>
            <crm_config><cluster_property_set id="options">
            <nvpair id="o1" name="stonith-enabled" value="\(wantsFencing)"/></cluster_property_set></crm_config>
            <nodes>\(nodes.joined())</nodes><resources>\(resources)</resources><constraints>\(constraints)</constraints>
            </configuration><status>\(states.joined())</status></cib>
            """
        return SchedulerInput(cib: try XMLElement(parsing: Array(text.utf8)), now: WallTime(seconds: 1_700_000_000))
    }
}
