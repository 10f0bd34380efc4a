import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import TransitionGraph
import XMLTree

@Suite struct LifeCycleTests {
    @Test func nodeThatJoinsInStandbyRunsNoResourcesUntilStandbyIsCleared() throws {
        let cluster = try pairWithWeb()
        cluster.crash(1)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].active == ["web"])
        func standby() -> String? {
            let node = cluster[2].document.section(.nodes)?.children.first { $0["uname"] == "n1" }
            return node?.child("instance_attributes")?.children.first { $0["name"] == "standby" }?["value"]
        }
        cluster.startsInStandby = true
        cluster.start(1)
        cluster.run(.seconds(3))
        #expect(standby() == "on")
        // It prefers n1, and never went there.
        #expect(cluster.nodes[1].active == ["web"] && !cluster.operations.suffix(3).contains("n1 web start"))
        cluster.request(2, .setAttribute(.init(node: "n1", name: "standby", value: "off", lifetime: .forever)))
        cluster.run(.seconds(3))
        #expect(cluster.nodes[0].active == ["web"])
        // Only its own start counts, not that of others.
        cluster.startsInStandby = nil
        cluster.crash(2)
        cluster.start(2)
        cluster.run(.seconds(3))
        #expect(cluster.nodes[0].active == ["web"])
    }

    @Test func nonDCNodeSeesTheProgressOfTheTransition() throws {
        let cluster = try pairWithWeb()
        var steps: Set<Int> = []
        cluster.behavior = { _, _, _ in (0, .milliseconds(100)) }
        cluster.observer = { _ in
            if case .transition(_, let completed, _) = cluster[2].status.activity { steps.insert(completed) }
        }
        cluster.request(1, .setAttribute(.init(node: "n1", name: "standby", value: "on", lifetime: .forever)))
        cluster.run(.seconds(3))
        #expect(cluster.nodes[1].active == ["web"] && steps.count > 1, "\(steps)")
    }

    @Test func cleanShutdownMovesResourcesBeforeTheNodeLeaves() throws {
        let cluster = try pairWithWeb()
        cluster.shutDown(1)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].exit == .shutDown)
        #expect(cluster.nodes[0].active.isEmpty)
        #expect(cluster.nodes[1].active == ["web"])
        let stop = try #require(cluster.operations.firstIndex(of: "n1 web stop"))
        let start = try #require(cluster.operations.firstIndex(of: "n2 web start"))
        #expect(stop < start)
        let state = cluster[2].document.status.children("node_state").first { $0.id == "1" }
        #expect(state?["in_ccm"] == "false" && state?["crmd"] == "offline")
        #expect(state?["join"] == "down" && state?["expected"] == "down")
        #expect(state?.child("transient_attributes") == nil)
        #expect(cluster.nodes[1].events.contains { $0.kind == .nodeLeft(node: "n1") })
        #expect(cluster[2].status.controller == "n2")
    }

    @Test func shutdownRightAfterDaemonCrashStopsTheResourcesLeftRunning() throws {
        let cluster = try pairWithWeb()
        cluster.killDaemon(1)
        cluster.start(1)
        cluster.shutDown(1)
        cluster.run(.seconds(5))
        #expect(cluster.nodes[0].exit == .shutDown)
        #expect(cluster.nodes[0].active.isEmpty && cluster.nodes[1].active == ["web"])
    }

    @Test func shutdownWaitsForOperationsFromAnEarlierTransition() throws {
        let cluster = try pairWithWeb()
        cluster.behavior = { _, _, operation in operation == "stop" ? (0, .seconds(1)) : nil }
        cluster.shutDown(1)
        cluster.run(.milliseconds(200))
        #expect(cluster.operations.last == "n1 web stop")
        // Replaces the transition that ordered the stop.
        try cluster.configure(
            2, "<primitive id=\"b\" class=\"ocf\" provider=\"lockstep\" type=\"Dummy\"/>", in: .resources)
        cluster.run(.milliseconds(500))
        #expect(cluster.nodes[0].exit == nil)
        #expect(!cluster.operations.contains("n2 web start"))
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].exit == .shutDown)
        #expect(cluster.nodes[1].active == ["b", "web"])
    }

    @Test func lastNodeStopsItsResourcesAndShutsDown() throws {
        let cluster = try pairWithWeb()
        cluster.shutDown(2)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].exit == .shutDown)
        cluster.shutDown(1)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].exit == .shutDown)
        #expect(cluster.nodes[0].active.isEmpty)
    }

    @Test func deletedResourceIsStoppedAndItsHistoryIsRemoved() throws {
        let cluster = try pairWithWeb()
        let operationsBefore = cluster.operations.count
        let operations: [CIBOperation] = [
            .delete(XMLElement("rsc_location", ["id": "web-home"]), in: .section(.constraints)),
            .delete(XMLElement("primitive", ["id": "web"]), in: .section(.resources)),
        ]
        cluster.request(1, .changeCIB(operations, expectedVersion: nil))
        cluster.run(.seconds(5))
        #expect(cluster.nodes.allSatisfy { $0.active.isEmpty })
        #expect(cluster.operations[operationsBefore...].allSatisfy { !$0.hasSuffix("web delete") })
        cluster[2].document.status.forEachDescendant { #expect($0.name != "lrm_resource" || $0.id != "web") }
    }

    @Test func simultaneousShutdownOfAllNodesStopsResourcesWithoutMovingThem() throws {
        let cluster = try pairWithWeb()
        cluster.shutDown(1)
        cluster.shutDown(2)
        cluster.run(.seconds(5))
        #expect(cluster.nodes.map(\.exit) == [.shutDown, .shutDown])
        #expect(cluster.nodes.allSatisfy { $0.active.isEmpty })
        #expect(!cluster.operations.contains("n2 web start"))
    }

    @Test func nodeThatHasNotJoinedYetCanShutDown() {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.shutDown(1)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].exit == .shutDown)
    }

    @Test func puttingNodeInStandbyMovesItsResourceAway() throws {
        let cluster = try pairWithWeb()
        let request = cluster.request(
            2, .setAttribute(NodeAttributeChange(node: "n1", name: "standby", value: "on", lifetime: .forever)))
        #expect(cluster.response(2, request) == nil)
        cluster.run(.milliseconds(200))
        guard case .changed(_, isDurable: true, diskFailures: []) = cluster.response(2, request) else {
            Issue.record("The change was not confirmed as durable.")
            return
        }
        #expect(cluster.nodes[1].active == ["web"])
        #expect(cluster.nodes[0].active.isEmpty)
        #expect(cluster.nodes.allSatisfy { $0.disk?.version.epoch == cluster[1].document.version.epoch })
    }

    @Test func transientAttributeCanBeSetAndDeleted() throws {
        let cluster = try pairWithWeb()
        let schedules = cluster.scheduleCount
        let change = NodeAttributeChange(node: "n2", name: "ping#x", value: "100", lifetime: .reboot)
        let set = cluster.request(2, .setAttribute(change))
        cluster.run(.milliseconds(100))
        #expect(cluster.response(2, set) == .done)
        #expect(cluster[1].document.status.firstDescendant(id: "status-2-ping.x")?["value"] == "100")
        #expect(cluster.scheduleCount > schedules)
        cluster.request(2, .setAttribute(.init(node: "n2", name: "ping#x", value: nil, lifetime: .reboot)))
        cluster.run(.milliseconds(100))
        #expect(cluster[1].document.status.firstDescendant(id: "status-2-ping.x") == nil)
        #expect(cluster[2].status.activity == .idle)
    }

    @Test func restartedDaemonProbesAndKeepsItsRunningResources() throws {
        let cluster = try pairWithWeb()
        cluster.scheduler = { cib, now in
            // Without fencing: what matters here is what happens when the daemon is back.
            cib.child("status")?.children.contains { $0["in_ccm"] == "false" } == true
                ? .computed(ComputedSchedule(graph: .init())) : scheduleForReal(cib, now)
        }
        cluster.killDaemon(1)
        cluster.run(.milliseconds(50))
        let operations = cluster.operations.count
        cluster.start(1)
        cluster.run(.milliseconds(500))
        #expect(cluster.nodes[0].active == ["web"])
        #expect(cluster.nodes[1].active.isEmpty)
        let since = Array(cluster.operations[operations...])
        #expect(since == ["n1 web monitor", "n1 web monitor"])
        #expect(cluster[1].document == cluster[2].document)
        #expect(cluster[2].status.controller == "n2")
    }

    /// A resource found on one node may be running on the other too. With `multiple-active=block`, it is then left unchanged.
    @Test func newResourceIsProbedOnAllNodesBeforeAnyOtherAction() throws {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        try cluster.disableFencing()
        cluster.behavior = { node, _, _ in (0, .milliseconds(node == "n1" ? 10 : 200)) }
        let meta = #"<meta_attributes id="m"><nvpair id="m-b" name="multiple-active" value="block"/></meta_attributes>"#
        try cluster.configure(1, web.replacing("<operations>", with: meta + "<operations>"), in: .resources)
        cluster.run()
        #expect(cluster.operations.sorted() == ["n1 web monitor", "n2 web monitor"])
    }

    @Test func newDCDoesNotRepeatTheStartLeftInFlightByTheLostDC() throws {
        let cluster = TestCluster(3)
        for node in 1...3 { cluster.start(node) }
        cluster.run(.milliseconds(50))
        cluster.behavior = { _, _, operation in operation == "start" ? (0, .seconds(5)) : nil }
        try cluster.disableFencing()
        try cluster.configure(
            2, "<primitive id=\"b\" class=\"ocf\" provider=\"lockstep\" type=\"Dummy\"/>", in: .resources)
        // The start goes to the second node: the first is in standby.
        cluster.request(2, .setAttribute(.init(node: "n1", name: "standby", value: "on", lifetime: .forever)))
        cluster.run(.seconds(1))
        #expect(cluster.operations.last == "n2 b start")
        #expect(cluster[3].status.pendingActions == [.init(operation: "b_start_0", node: "n2")])
        cluster.crash(1)
        cluster.run(.seconds(1))
        #expect(cluster[3].status.controller == "n2")
        cluster.run(.seconds(10))
        #expect(cluster.operations.filter { $0.hasSuffix("start") } == ["n2 b start"])
        #expect(cluster.nodes[1].active == ["b"])
        #expect(cluster[3].status.activity == .idle)
        #expect(cluster[2].document == cluster[3].document)
    }

    /// The DC never received the requests that the other node made while it was isolated.
    @Test func allNodesReportIdleAfterAnIsolatedNodeRejoins() throws {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        try cluster.disableFencing()
        cluster.run(.milliseconds(100))
        cluster.cut(2)
        cluster.run(.milliseconds(100))
        cluster.request(2, .setAttribute(.init(node: "n2", name: "mood", value: "lonely", lifetime: .reboot)))
        // What the first one configures meanwhile makes its copy the better one.
        cluster.request(1, .setAttribute(.init(node: "n1", name: "mood", value: "well", lifetime: .forever)))
        cluster.run(.milliseconds(100))
        #expect(cluster[2].status.controller == "n2")
        cluster.healPartition()
        cluster.run(.seconds(1))
        #expect(cluster[2].status.controller == "n1")
        #expect([1, 2].map { cluster[$0].status.activity } == [.idle, .idle])
    }

    @Test func nodeThatJoinsLaterDoesNotBecomeDC() throws {
        let cluster = TestCluster(2)
        cluster.start(2)
        cluster.run(.milliseconds(100))
        cluster.start(1)
        cluster.run(.milliseconds(100))
        #expect(cluster[1].status.controller == "n2")
        #expect(cluster[2].status.controller == "n2")
    }
}
