import Basics
import CIB
import Foundation
import JSONText
import Scheduler
import Testing
import XMLTree

@testable import CRMCommands
@testable import CommandSession
@testable import ToolSupport

@Suite struct StatusTests {
    static let up = #"in_ccm="true" crmd="online" join="member" expected="member""#
    static let others =
        StatusFixture.history("d", "Dummy", "start 0 0 0 8 0")
        + StatusFixture.history("s", "Stateful", "start 0 0 0 9 0")

    private func status(_ document: CIBDocument) -> ClusterStatus {
        let options = SchedulerOptions(reportsDetails: true, isSanitized: true)
        return readClusterStatus(
            SchedulerInput(cib: document.root, now: WallTime(seconds: 1_000_000_100), options: options))
    }

    private func text(_ document: CIBDocument, _ change: (inout StatusView) -> Void = { _ in }) -> String {
        var view = StatusView()
        view.wording = .exact
        view.showsInactive = true
        change(&view)
        return statusText(status(document), view, now: WallTime(seconds: 0))
            .split(separator: "\n", omittingEmptySubsequences: false).filter { !$0.contains("Last updated:") }
            .joined(separator: "\n")
    }

    @Test func statusOfHealthyTwoNodeClusterMatchesGoldenFiles() throws {
        let document = try StatusFixture.document(
            second: Self.up, history: StatusFixture.running, secondHistory: Self.others)
        try expectGolden(text(document), "healthy.txt")
        let json = status(document).json(now: 0).compactMap { name, value in value.map { JSON.Member(name, $0) } }
        try expectGolden(JSON.object(json).text + "\n", "healthy.json")
        try expectGolden(text(document) { $0.groupsByNode = true }, "healthy-by-node.txt")
    }

    @Test func statusWithUncleanNodeMatchesGoldenFile() throws {
        let lost = StatusFixture.history("off", "Dummy", "start 0 0 0 3 0")
        try expectGolden(
            text(try StatusFixture.document(history: StatusFixture.running, secondHistory: lost)), "unclean.txt")
    }

    @Test func statusShowsResourceProblemsAndFailedActions() throws {
        let history =
            StatusFixture.history("vip", "IPaddr2", "start 0 0 0 5 0", "monitor 10000 1 0 6 0")
            + StatusFixture.history("web", "apache", "start 0 0 0 3 0", "stop 0 1 0 9 0")
            + StatusFixture.history("d", "Dummy", "start 0 193 -1 -1 0")
            + StatusFixture.history("gone", "Dummy", "start 0 0 0 2 0")
        let option = #"<nvpair id="o3" name="stonith-enabled" value="false"/>"#
        let document = try StatusFixture.document(history: history, options: option)
        let lines = text(document).split(separator: "\n").map(String.init)
        #expect(lines.contains("    * vip\t(ocf:heartbeat:IPaddr2):\t FAILED n1"))
        #expect(lines.contains("    * web\t(ocf:heartbeat:apache):\t FAILED n1 (blocked)"))
        #expect(lines.contains("  * gone\t(ocf:heartbeat:Dummy):\t ORPHANED Started n1"))
        #expect(lines.contains("    * d\t(ocf:pacemaker:Dummy):\t Starting n1"))
        #expect(lines.contains { $0.hasPrefix("  * web stop on n1 returned 'error' (no route) at ") })
        #expect(lines.contains { $0.hasPrefix("  * vip 10s-interval monitor on n1 returned 'error' (no route) at ") })
        #expect(lines.contains { $0.hasPrefix("  * OFFLINE: [ n2 ]") })
        let technical = text(document) { $0.showsDetails = true }
        #expect(
            technical.contains("  * web_stop_0 on n1 'error' (1): call=9, status='complete', exitreason='no route'"))
    }

    @Test func probeThatFindsTheResourceRunningIsNotShownAsFailure() throws {
        let history = StatusFixture.history("vip", "IPaddr2", "start 0 0 0 5 0", "monitor 0 0 0 8 7")
        let status = status(try StatusFixture.document(history: history))
        #expect(status.failures.isEmpty)
        let address = try #require(status.resources(named: "vip").first)
        #expect(address.role == .started && !address.hasFailed)
    }

    @Test(arguments: [
        (up, "online"), (#"in_ccm="1700000000" crmd="1700000000" join="member" expected="member""#, "online"),
        (#"in_ccm="true" crmd="online" join="pending" expected="member""#, "pending"),
        (#"in_ccm="true" crmd="offline" join="down" expected="down""#, "pending"),
        (#"in_ccm="true" crmd="offline" join="member" expected="member""#, "UNCLEAN (online)"),
        (#"in_ccm="false" crmd="offline" join="down" expected="member""#, "UNCLEAN (offline)"),
        (#"in_ccm="false" crmd="offline" join="down" expected="down""#, "OFFLINE"),
    ])
    func displayedNodeStatusIsDerivedFromTheNodeStateEntryInTheCIB(_ attributes: String, _ words: String) throws {
        #expect(status(try StatusFixture.document(second: attributes)).nodes[1].statusWords == words)
    }

    @Test func statusShowsStandbyNodesAndMaintenanceMode() throws {
        let standby =
            #"<instance_attributes id="na"><nvpair id="nas" name="standby" value="on"/></instance_attributes>"#
        let document = try StatusFixture.document(second: Self.up, attributes: standby)
        #expect(text(document).contains("  * Node n2: standby\n"))
        let option = #"<nvpair id="o3" name="maintenance-mode" value="true"/>"#
        let maintained = try StatusFixture.document(history: StatusFixture.running, options: option)
        #expect(text(maintained).contains("*** Resource management is DISABLED ***"))
        #expect(text(maintained).contains("Started n1 (maintenance)"))
        #expect(text(maintained) { $0.wording = .packaged }.contains("Started n1 (unmanaged)"))
    }

    @Test func statusFiltersHideNonMatchingNodesAndResources() throws {
        let document = try StatusFixture.document(
            second: Self.up, history: StatusFixture.running, secondHistory: Self.others)
        let one = text(document) {
            $0.sections = [.nodes, .resources]
            $0.resources = ["web"]
            $0.nodes = ["n1"]
        }
        #expect(
            one == """
                Node List:
                  * Online: [ n1 ]

                Full List of Resources:
                  * Resource Group: g:
                    * web\t(ocf:heartbeat:apache):\t Started n1

                """)
    }

    @Test func fencingHistoryCollapsesRepeatedFailuresIntoTheLatestOne() throws {
        func event(_ state: FencingEvent.State, _ completed: Int64?) -> FencingEvent {
            FencingEvent(
                target: "n2", action: "reboot", state: state, executor: "n1", client: "controller", origin: "n1",
                completed: completed)
        }
        let events = [
            event(.failed(reason: "no answer"), 10), event(.failed(reason: "no answer"), 20), event(.succeeded, 30),
            event(.pending, nil),
        ]
        let status = status(try StatusFixture.document())
        func lines(_ sections: StatusSections) -> [String] {
            var view = StatusView()
            view.sections = sections
            var output = ToolOutput(.text(isFancy: true))
            output.report(status, view, fencing: events, clock: .universal)
            return output.chunks.map(\.text).joined().split(separator: "\n").map(String.init)
        }
        #expect(
            lines([.fencingFailed, .fencingPending]) == [
                "Failed Fencing Actions:",
                "  * reboot of n2 by n1 for controller@n1 last failed (no answer) at 1970-01-01 00:00:20Z "
                    + "(a later attempt from n1 succeeded)",
                "Pending Fencing Actions:", "  * reboot of n2 by n1 for controller@n1 last pending",
            ])
        #expect(lines(.fencing).count == 6)
    }

    @Test func htmlOutputShowsResourcesAsNestedLists() throws {
        var view = StatusView()
        view.sections = .resources
        var output = ToolOutput(.html(title: "Status", refresh: 5, stylesheet: "x.css"))
        output.report(status(try StatusFixture.document(history: StatusFixture.running)), view, clock: .universal)
        output.finish(.ok)
        let page = output.chunks.map(\.text).joined()
        #expect(page.hasPrefix("<!DOCTYPE html>\n<html lang=\"en\">"))
        #expect(page.contains(#"<meta http-equiv="refresh" content="5"/>"#))
        #expect(page.contains(#"<link rel="stylesheet" href="x.css"/>"#))
        let body = try XMLElement(parsing: Array(page.utf8)).child("body")
        #expect(body?.child("h2")?.text == "Active Resources")
        #expect(body?.child("ul")?.child("li")?.child("h3")?.text == "Resource Group: g")
        #expect(body?.child("ul")?.child("li")?.child("ul")?.children.count == 2)
    }

    @Test func externalAgentIsNotifiedOnlyOfNewOperationResults() throws {
        func document(_ operations: String...) throws -> CIBDocument {
            let records = operations.map { text in
                let part = text.split(separator: " ").map(String.init)
                return """
                    <lrm_rsc_op id="web_\(part[0])_0" operation="\(part[0])" interval="0" rc-code="\(part[1])" op-status="0" \
                    call-id="\(part[2])" transition-key="1:1:0:u" transition-magic="0:\(part[1]);1:1:0:u"/>
                    """
            }
            return try StatusFixture.document(
                history: "<lrm_resource id=\"web\" class=\"ocf\" type=\"apache\">\(records.joined())</lrm_resource>")
        }
        var agent = ExternalAgentRunner(path: "/bin/true", recipient: nil, watchesFencing: false)
        #expect(agent.notices(try document("start 0 3")).isEmpty)
        #expect(agent.notices(try document("start 0 3")).isEmpty)
        let notices = agent.notices(try document("start 0 3", "stop 1 4"))
        #expect(
            notices == [
                ExternalAgentRunner.Notice(node: "n1", resource: "web", task: "stop", words: "error", code: 1)
            ])
    }

    @Test func longLinesWrapAtWordBoundariesIgnoringColorCodes() {
        #expect(wrapped("  * aaa bbb ccc ddd", to: 15) == "  * aaa bbb ccc\n      ddd")
        #expect(wrapped("  * \u{1b}[31maaa\u{1b}[0m bbb ccc", to: 15) == "  * \u{1b}[31maaa\u{1b}[0m bbb ccc")
        #expect(wrapped("  * one\ttwo three", to: 17) == "  * one\ttwo three")
        // Columns continue on the next line if they do not fit.
        #expect(
            wrapped("  * a-long-name\t(agent):\t Started n1", to: 28)
                == "  * a-long-name\n      (agent):\t Started n1")
        #expect(wrapped("  * " + String(repeating: "x", count: 40), to: 20).hasSuffix("x"))
    }
}
