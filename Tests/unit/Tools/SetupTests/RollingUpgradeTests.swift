import APIMessages
import Basics
import CIB
import CRMSyntax
import Scheduler
import Testing
import XMLTree

@testable import Setup

@Suite struct RollingUpgradeTests {
    /// Two nodes with the resource `r`, whose last start on n1 returned `code`.
    private func cib(
        agent: String = #"class="ocf" provider="heartbeat" type="Dummy""#, maintenance: String? = nil,
        constraints: String = "", operation: String = "start", code: Int = 0
    ) throws -> ObservedCIB {
        func state(_ id: Int, _ operation: String, _ code: Int) -> String {
            """
            <node_state id="\(id)" uname="n\(id)" in_ccm="true" crmd="online" join="member" expected="member">
            <lrm id="\(id)"><lrm_resources><lrm_resource id="r" \(agent)><lrm_rsc_op id="r_last_0" call-id="1"
            operation_key="r_\(operation)_0" transition-key="1:1:0:x" operation="\(operation)" rc-code="\(code)"
            op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources></lrm>
            </node_state>
            """
        }
        let option = maintenance.map { #"<nvpair id="m" name="maintenance-mode" value="\#($0)"/>"# } ?? ""
        let text = """
            <cib validate-with="pacemaker-3.9" epoch="5" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1">
            <configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
            <nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set>
            <cluster_property_set id="other">\(option)</cluster_property_set></crm_config>
            <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
            <resources><primitive id="r" \(agent)/></resources><constraints>\(constraints)</constraints><rsc_defaults/>
            </configuration><status>\(state(1, operation, code))\(state(2, "stop", 0))</status></cib>
            """
        return ObservedCIB(try CIBDocument(parsing: Array(text.utf8)), at: WallTime(seconds: 100))
    }

    private func health(_ cib: ObservedCIB, _ change: (inout NodeStatus) -> Void = { _ in }) -> UpgradeHealth {
        let nodes = [1, 2].map { NamedNode(id: NodeID(rawValue: $0), name: "n\($0)") }
        var activity = NodeStatus(node: nodes[1], phase: .member, members: nodes, isQuorate: true, activity: .idle)
        change(&activity)
        return UpgradeHealth(cib: cib, activity: activity)
    }

    @Test func clusterIsReadyForUpgradeOnlyWhenHealthyAndIdle() throws {
        let cib = try cib()
        #expect(health(cib).readiness(accepting: []) == .ready)
        let changes: [(inout NodeStatus) -> Void] = [
            { $0.memberNodes.removeFirst() }, { $0.isQuorate = false }, { $0.lacksDeviceVotes = true },
            { $0.activity = .computing }, { $0.witness = .init(standing: .paired, problems: ["n1": "it is down"]) },
        ]
        for change in changes { #expect(health(cib, change).readiness(accepting: []) != .ready) }
    }

    @Test func newResourceFailureAbortsTheUpgradeButKnownFailureDoesNot() throws {
        let failed = health(try cib(maintenance: "true", code: 1))
        let reason = "r_start_0 failed on n1. Fix the cause, then run: lockstep resource cleanup"
        #expect(failed.readiness(accepting: []) == .failed(reason))
        #expect(failed.readiness(accepting: failed.failures) == .ready)
    }

    @Test func upgradeAssumesThatNodeWithStoppedDaemonMayStillRunResources() throws {
        let held = try cib(maintenance: "true")
        #expect(health(held).nodeWithHiddenResources(current: "n2", original: held) == nil)
        let incomplete = health(held) { $0.memberNodes.removeFirst() }
        #expect(incomplete.nodeWithHiddenResources(current: "n2", original: held) == "n1")
        let device = try cib(agent: #"class="stonith" type="fence_x""#, maintenance: "true")
        #expect(!incomplete.knowsResources(on: "n1", original: device))
    }

    @Test func previouslyRunningResourceThatStaysStoppedIsReported() throws {
        let (running, stopped) = (try cib(), try cib(operation: "stop"))
        #expect(health(stopped).shortfall(since: running, allowsFewer: true) == "r has not started again")
        #expect(health(stopped).shortfall(since: stopped, allowsFewer: false) == nil)
    }

    @Test(arguments: [nil, "false", "yes"]) func upgradeEnablesMaintenanceModeAndRestoresTheOriginalConfiguration(
        value: String?
    ) throws {
        let original = try cib(agent: #"class="stonith" type="fence_x""#, maintenance: value)
        let hold = UpgradeHold(node: "n1", drains: false, original: original)
        let held = try original.changed { try hold.apply(to: &$0) }.changed { try hold.apply(to: &$0) }
        #expect(held.isInMaintenance && held.maintenanceObstacles.isEmpty)
        let released = try held.changed { try hold.release(in: &$0) }.changed { UpgradeHold.unpin(in: &$0) }
        #expect(released.document.configuration == original.document.configuration)
    }

    @Test func releaseKeepsMaintenanceModeValueThatWasSetByHand() throws {
        let hold = UpgradeHold(node: "n1", drains: false, original: try cib())
        #expect(try cib(maintenance: "off").changed { try hold.release(in: &$0) }.option("maintenance-mode") == "off")
    }

    @Test func savedAttributeReplacesPresentValueOnlyRightAfterTheRestart() throws {
        func cib(with attributes: [String: String]) throws -> ObservedCIB {
            var document = try self.cib().document
            let operations = attributes.map { CIBOperation.transientAttribute($0, $1, ofNode: "1") }
            try document.apply(CIBChange(operations, origin: CIBOrigin(node: "", client: "", user: "", seconds: 0)))
            return ObservedCIB(document, at: WallTime(seconds: 100))
        }
        let saved = try cib(with: ["master-r": "1000", "lost": "1", "same": "1"])
        let present = try cib(with: ["master-r": "-INFINITY", "new": "1", "same": "1"])
        func names(keepsValues: Bool) -> [String] {
            present.attributesToRestore(on: "n1", from: saved, keepsValues: keepsValues).map(\.name).sorted()
        }
        #expect(names(keepsValues: true) == ["lost"] && names(keepsValues: false) == ["lost", "master-r"])
    }

    @Test func upgradeCheckReportsWhyNodeCannotBeDrainedSafely() throws {
        var checks = UpgradeChecks(node: "n1")
        try checks.checkDrain(cib())
        checks.checkQuorum(remaining: 1, needed: 1)
        #expect(checks.problems(forces: false).isEmpty)
        try checks.checkDrain(cib(constraints: #"<rsc_location id="l" rsc="r" node="n2" score="-INFINITY"/>"#))
        checks.checkQuorum(remaining: 1, needed: 2)
        #expect(checks.risks.count == 2 && checks.problems(forces: true).isEmpty)
        try checks.checkDrain(cib(maintenance: "true"))
        #expect(checks.errors.count == 1)
    }

    @Test(arguments: [("pacemaker", "remote", 1), ("lockstep", "AMFComponent", 1), ("heartbeat", "Dummy", 0)])
    func remoteNodesAndAMFComponentsBlockInPlaceUpgrade(provider: String, type: String, errors: Int) throws {
        var checks = UpgradeChecks(node: "n1")
        checks.checkInPlace(try cib(agent: #"class="ocf" provider="\#(provider)" type="\#(type)""#))
        #expect(checks.errors.count == errors)
    }

    @Test(arguments: [
        ("group sbd:cluster", 0, 0), ("group dlm:controld", 1, 0), ("group other", 0, 1), ("disklessSBD yes", 0, 1),
        ("killer lockstepd.service", 1, 0), ("dependent corosync-qdevice.service", 0, 0),
    ])
    func upgradeCheckClassifiesTheImpactOnDaemonClientsBySeverity(report: String, errors: Int, risks: Int) {
        var checks = UpgradeChecks(node: "n1")
        checks.checkClients(NodeFacts(report: report), isDrained: false)
        #expect(checks.errors.count == errors && checks.risks.count == risks)
    }

    @Test func resumedUpgradeRepeatsThePrepareStepIfTheDaemonWasNotYetStopped() throws {
        var record = UpgradeRecord(pending: ["n1", "n2"])
        record.plan.command = "echo \"<a>\" &&\n\ttrue"
        record.incarnation = .init(boot: "b", daemon: "old")
        record.completeStep()
        record.completeStep()
        let cases: [(String?, UpgradeRecord.Step)] = [("old", .prepare), ("new", .restart), (nil, .restart)]
        for (daemon, step) in cases {
            var copy = try #require(UpgradeRecord(parsing: record.xml.formatted()))
            #expect(copy == record)
            copy.resume(with: .init(boot: "b", daemon: daemon))
            #expect(copy.step == step)
        }
    }
}
