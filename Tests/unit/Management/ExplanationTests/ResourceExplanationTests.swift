import Basics
import Explanation
import JSONText
import Scheduler
import Testing
import XMLTree

/// Typical administrator questions, and the causes that each explanation must mention.
@Suite struct ResourceExplanationTests {
    @Test func explanationNamesTheLocationConstraintThatDecidedThePlacement() throws {
        let answer = try ask("web", constraints: [location("likes-n2", "web", "n2", "100")])
        #expect(text(answer).contains("web (ocf:lockstep:Dummy) will start on n2."))
        #expect(text(answer).contains("n2 has the highest score (100), followed by n1 (0)."))
        #expect(text(answer).contains("Score +100 on n2: location constraint likes-n2."))
        #expect(answer.alterations.first?.object == "likes-n2")
        #expect(answer.neededPreference?.node == "n1")
        #expect(answer.neededPreference?.score == Score(100))
    }

    @Test func explanationNamesTheBanConstraintAndTheCommandToRemoveIt() throws {
        let answer = try ask(
            "web", whyNotNode: "n1", constraints: [location("cli-ban-web-on-n1", "web", "n1", "-INFINITY")])
        #expect(text(answer).contains("not allowed: location constraint cli-ban-web-on-n1 (created by a ban command)"))
        #expect(answer.alterations.map(\.object) == ["cli-ban-web-on-n1"])
        #expect(answer.alterations.first?.command == "crm configure delete cli-ban-web-on-n1")
    }

    @Test func twoBansAreReportedTogetherWhenRemovingOneIsNotEnough() throws {
        let answer = try ask(
            "web", whyNotNode: "n1",
            constraints: [location("first", "web", "n1", "-INFINITY"), location("second", "web", "n1", "-INFINITY")])
        #expect(answer.alterations.isEmpty)
        #expect(
            answer.combination?.texts.sorted() == [
                "without location constraint first", "without location constraint second",
            ])
    }

    @Test(arguments: [("stop", "until it is cleaned up"), ("monitor", "until a monitor succeeds or it is cleaned up")])
    func explanationOfABlockedResourceSaysWhatEndsTheBlock(operation: String, end: String) throws {
        #expect(text(try ask("web", running: "n1", blockedBy: operation)).contains(end))
    }

    @Test func standbyIsGivenAsTheReasonForMovingTheResource() throws {
        let answer = try ask("web", running: "n1", standby: "n1")
        let subject = try #require(answer.subjects.first)
        #expect(subject.outcome == .moves)
        #expect(subject.actions.first == "n1 is in standby.")
        #expect(answer.alterations.contains { $0.kind == "standby" && $0.object == "n1" })
    }

    @Test func stickyResourceIsExplainedAsStayingWithNoActions() throws {
        let answer = try ask("web", running: "n1", meta: [("resource-stickiness", "100")])
        #expect(answer.subjects.first?.outcome == .stays)
        #expect(answer.subjects.first?.actions.isEmpty == true)
        #expect(text(answer).contains("already running there (resource-stickiness)"))
    }

    @Test func targetRoleStoppedIsGivenAsTheReasonForNotRunning() throws {
        let answer = try ask("web", meta: [("target-role", "Stopped")])
        #expect(answer.subjects.first?.outcome == .staysStopped)
        #expect(text(answer).contains("It cannot run on any node: target-role=Stopped is set on web."))
        #expect(answer.alterations.contains { $0.kind == "target-role" })
    }

    @Test func explanationOfUnmanagedResourceNamesTheIsManagedAttribute() throws {
        let answer = try ask("web", running: "n1", meta: [("is-managed", "false")])
        #expect(answer.subjects.first?.outcome == .unmanaged)
        #expect(text(answer).contains("is-managed=false is set on web"))
    }

    @Test func jsonExplanationShowsWhichConstraintContributedToTheNodeScore() throws {
        let answer = try ask("web", constraints: [location("likes-n2", "web", "n2", "INFINITY")]).json
        let subject = try #require(answer["subjects"]?.array?.first)
        #expect(subject["outcome"]?.string == "starts")
        #expect(subject["nodes"]?.array?.first?["score"]?.string == "INFINITY")
        #expect(subject["nodes"]?.array?.first?["terms"]?.array?.first?["constraint"]?.string == "likes-n2")
    }

    @Test func unknownResourceOrNodeIsRejectedWithTheListOfKnownNames() {
        #expect(throws: ExplanationFailure("resource \"wbe\" does not exist", known: ["web"])) { try ask("wbe") }
        #expect(throws: ExplanationFailure("node \"n9\" does not exist", known: ["n1", "n2"])) {
            try ask("web", whyNotNode: "n9")
        }
    }

    // MARK: - Small clusters

    private func location(_ id: String, _ resource: String, _ node: String, _ score: String) -> XMLElement {
        XMLElement("rsc_location", ["id": id, "rsc": resource, "node": node, "score": score])
    }

    private func pairs(_ kind: String, _ id: String, _ values: [(String, String)]) -> XMLElement {
        XMLElement(
            kind, ["id": id],
            children: values.map { XMLElement("nvpair", ["id": "\(id)-\($0.0)", "name": $0.0, "value": $0.1]) })
    }

    private func ask(
        _ resource: String, whyNotNode: String? = nil, running: String? = nil, standby: String? = nil,
        meta: [(String, String)] = [], constraints: [XMLElement] = [], blockedBy failedOperation: String? = nil
    ) throws -> Explanation {
        var primitive = XMLElement("primitive", ["id": "web", "class": "ocf", "provider": "lockstep", "type": "Dummy"])
        primitive.children.append(pairs("meta_attributes", "web-meta", meta))
        var failures: [XMLElement] = []
        if let operation = failedOperation {
            let (interval, key) = (operation == "monitor" ? "10000" : "0", "2:1:0:00000000-0000-0000-0000-000000000000")
            let definition = XMLElement(
                "op", ["id": "web-op", "name": operation, "interval": interval + "ms", "on-fail": "block"])
            primitive.children.append(XMLElement("operations", children: [definition]))
            failures.append(
                XMLElement(
                    "lrm_rsc_op",
                    [
                        "id": "web_last_failure_0", "operation_key": "web_\(operation)_\(interval)",
                        "operation": operation, "interval": interval, "call-id": "2", "rc-code": "1", "op-status": "0",
                        "transition-key": key, "transition-magic": "0:1;\(key)", "last-rc-change": "1699999500",
                    ]))
        }
        let names: [String] = ["n1", "n2"]
        let nodes = names.enumerated().map { number, name in
            XMLElement(
                "node", ["id": "\(number + 1)", "uname": name],
                children: name == standby
                    ? [pairs("instance_attributes", "\(name)-attributes", [("standby", "on")])] : [])
        }
        let states = names.enumerated().map { number, name in
            let isActive = name == running
            let operation = isActive ? "start" : "monitor"
            let key = "1:1:\(isActive ? 0 : 7):00000000-0000-0000-0000-000000000000"
            let history = XMLElement(
                "lrm_rsc_op",
                [
                    "id": "web_\(operation)_0", "operation_key": "web_\(operation)_0", "operation": operation,
                    "interval": "0", "call-id": "1", "rc-code": isActive ? "0" : "7", "op-status": "0",
                    "transition-key": key, "transition-magic": "0:\(isActive ? 0 : 7);\(key)",
                    "op-digest": OperationDigest.of(attributes: [:]), "last-rc-change": "1699999000",
                ])
            let entry = XMLElement(
                "lrm_resource", ["id": "web", "type": "Dummy", "class": "ocf", "provider": "lockstep"],
                children: [history] + (isActive ? failures : []))
            return XMLElement(
                "node_state",
                [
                    "id": "\(number + 1)", "uname": name, "in_ccm": "true", "crmd": "online", "join": "member",
                    "expected": "member",
                ],
                children: [
                    XMLElement(
                        "lrm", ["id": "\(number + 1)"], children: [XMLElement("lrm_resources", children: [entry])])
                ])
        }
        let configuration = XMLElement(
            "configuration",
            children: [
                XMLElement(
                    "crm_config",
                    children: [pairs("cluster_property_set", "cib-bootstrap-options", [("stonith-enabled", "false")])]),
                XMLElement("nodes", children: nodes), XMLElement("resources", children: [primitive]),
                XMLElement("constraints", children: constraints),
            ])
        let cib = XMLElement(
            "cib", ["validate-with": "pacemaker-3.9", "have-quorum": "1", "dc-uuid": "1"],
            children: [configuration, XMLElement("status", children: states)])
        return try explain(
            ExplanationRequest(resource, whyNotNode: whyNotNode),
            SchedulerInput(cib: cib, now: WallTime(seconds: 1_700_000_000)))
    }

    private func text(_ explanation: Explanation) -> String { ExplanationText(explanation, width: 200).render() }
}
