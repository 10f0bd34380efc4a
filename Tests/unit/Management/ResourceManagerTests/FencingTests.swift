import APIMessages
import Basics
import CIB
import CIBReading
import Fencing
import ResourceManager
import Testing
import XMLTree

@Suite struct FencingTests {
    @Test func lostNodeIsFencedBeforeItsResourceIsRecovered() throws {
        let cluster = try fencedCluster(2)
        #expect(cluster.nodes[0].active == ["web"])
        cluster.crash(1)
        cluster.run(.milliseconds(300))
        #expect(cluster.nodes[1].active == ["web"])
        let fenced = try #require(cluster.operations.firstIndex(of: "n2 fences n1"))
        let started = try #require(cluster.operations.firstIndex(of: "n2 web start"))
        #expect(fenced < started)
        let state = try #require(cluster[2].document.status.children("node_state").first { $0.id == "1" })
        #expect(state["in_ccm"] == "false" && state["crmd"] == "offline" && state["expected"] == "down")
        #expect(state.children.isEmpty)
        let kinds = cluster.nodes[1].events.map(\.name)
        let expected = ["node-lost", "fencing-requested", "fencing-started", "fencing-succeeded"]
        #expect(kinds.filter(expected.contains) == expected)
        #expect(cluster[2].status.activity == .idle)
    }

    @Test func fencedNodeLearnsOfItsFencingWhenItReturns() throws {
        let cluster = try fencedCluster(2)
        cluster.crash(1)
        cluster.run(.seconds(1))
        cluster.start(1)
        cluster.run(.seconds(1))
        for node in [1, 2] {
            guard case .fencingHistory(let outcomes)? = cluster.response(node, cluster.request(node, .fencingHistory))
            else { return #expect(Bool(false), "n\(node) has not answered") }
            #expect(outcomes.map(\.target) == ["n1"] && outcomes.allSatisfy(\.wasTargetGone))
        }
    }

    @Test(arguments: [("n2", true), ("n1", false)])
    func nodeThatCouldNotTakeOverWaitsLongerBeforeFencingItsPeer(standby: String, waits: Bool) throws {
        let cluster = try fencedCluster(2)
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: standby, name: "standby", value: "on", lifetime: .forever)))
        cluster.run(.seconds(1))
        cluster.crash(1)
        cluster.run(.seconds(5))
        #expect(cluster.operations.contains("n2 fences n1") != waits)
        #expect(cluster.nodes[1].reports.contains { $0.contains("could not take over web") } == waits)
        cluster.run(.seconds(15))
        #expect(cluster.operations.contains("n2 fences n1"))
    }

    /// `web` can move, and each job is pinned to the lost node. The addresses go with the first job.
    @Test(arguments: [
        (priorities: [0], addresses: 0, waits: false), ([0], 2, false), ([-1, -1], 0, false), ([1], 0, true),
        ([0, 0], 0, true),
    ])
    func pinnedResourcesDelayFencingOnlyIfTheyOutweighTheOthers(priorities: [Int], addresses: Int, waits: Bool) throws {
        let cluster = try fencedCluster(2)
        for (number, priority) in priorities.enumerated() {
            let members = (0...(number == 0 ? addresses : 0)).map {
                "<primitive id='job\(number)-\($0)' class='ocf' provider='lockstep' type='Dummy'/>"
            }
            let group = """
                <group id='job\(number)'><meta_attributes id='m\(number)'>\
                <nvpair id='p\(number)' name='priority' value='\(priority)'/></meta_attributes>\(members.joined())</group>
                """
            try cluster.configure(1, group, in: .resources)
            let ban = "<rsc_location id='b\(number)' rsc='job\(number)' node='n2' score='-INFINITY'/>"
            try cluster.configure(1, ban, in: .constraints)
        }
        cluster.run(.seconds(1))
        #expect(cluster.nodes[0].active.isSuperset(of: ["web", "job0-0"]))
        cluster.crash(1)
        cluster.run(.seconds(5))
        #expect(cluster.nodes[1].active.contains("web") != waits)
    }

    @Test func nodeWithAMajorityFencesAtOnceEvenIfItCouldNotTakeOver() throws {
        let cluster = try fencedCluster(3)
        for node in ["n2", "n3"] {
            cluster.request(
                1, .setAttribute(NodeAttributeChange(node: node, name: "standby", value: "on", lifetime: .forever)))
        }
        cluster.run(.seconds(1))
        cluster.crash(1)
        cluster.run(.seconds(1))
        #expect(cluster.operations.contains { $0.hasSuffix("fences n1") })
    }

    /// Found by the simulator: the transition had nothing to do but fence, and no other followed it.
    @Test func resourceOfANodeInMaintenanceIsRecoveredOnceTheNodeHasBeenFenced() throws {
        let cluster = try fencedCluster(2)
        let maintenance = NodeAttributeChange(node: "n1", name: "maintenance", value: "true", lifetime: .forever)
        cluster.request(2, .setAttribute(maintenance))
        // The scheduler fences only if some resource is managed.
        try cluster.configure(2, "<primitive id='other' class='ocf' provider='lockstep' type='Dummy'/>", in: .resources)
        cluster.run(.seconds(1))
        cluster.crash(1)
        // The node in maintenance gets to go first, because its resource stays there until it has been fenced.
        cluster.run(.seconds(20))
        #expect(cluster.operations.contains("n2 fences n1"), "\(cluster.operations)")
        #expect(cluster.nodes[1].active == ["web", "other"])
    }

    @Test func eachNodeIsUnfencedOnceAndItsDeviceDigestsAreRecorded() throws {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        let provides =
            "<meta_attributes id=\"fence-meta\"><nvpair id=\"p\" name=\"provides\" value=\"unfencing\"/></meta_attributes>"
        try cluster.configure(
            1, fenceDevice.dropLast("</primitive>".count) + provides + "</primitive>", in: .resources)
        try cluster.addWeb(withFencing: true)
        cluster.run(.seconds(2))
        let unfenced = cluster.operations.filter { $0.contains("unfences") }.map { String($0.suffix(2)) }
        #expect(unfenced.sorted() == ["n1", "n2"])
        #expect(cluster.nodes.contains { $0.active.contains("web") })
        #expect(cluster[1].status.activity == .idle)
        let attributes = ["1", "2"].map { id in
            cluster[1].document.status.children("node_state").first { $0.id == id }?.child("transient_attributes")?
                .child("instance_attributes")?.children.compactMap { $0["name"] } ?? []
        }
        for names in attributes {
            #expect(Set(names).isSuperset(of: ["#node-unfenced", "#digests-all", "#digests-secure"]))
        }
    }

    private func pairWithStorageFencing() throws -> TestCluster {
        let cluster = TestCluster(2)
        cluster.fencingCutsOff = true
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        let provides =
            "<meta_attributes id='fence-meta'><nvpair id='p' name='provides' value='unfencing'/></meta_attributes>"
        try cluster.configure(
            1, fenceDevice.dropLast("</primitive>".count) + provides + "</primitive>", in: .resources)
        try cluster.addWeb(withFencing: true)
        cluster.run(.seconds(2))
        try #require(cluster.nodes[0].active.contains("web"))
        return cluster
    }

    private func acceptStorageFencing(on node: Int, _ cluster: TestCluster) throws {
        let risk = "<nvpair id='risk' name='acknowledged-risks' value='power-loss storage-fencing'/>"
        try cluster.configure(
            node, "<cluster_property_set id='risks'>\(risk)</cluster_property_set>", in: .clusterOptions)
        cluster.run(.seconds(2))
    }

    @Test func pairTakesOverAfterStorageFencingOnlyIfThatIsAccepted() throws {
        let cluster = try pairWithStorageFencing()
        cluster.cut(1)
        cluster.run(.seconds(60))
        #expect(!cluster.operations.contains { $0.contains(" fences ") })
        #expect(cluster.nodes.map { $0.active.contains("web") } == [true, false])
        try acceptStorageFencing(on: 2, cluster)
        #expect(cluster.operations.contains("n2 fences n1") && cluster.nodes[1].active.contains("web"))
    }

    @Test func storageFencingDoesNotReplaceAFailedStopInAPair() throws {
        let cluster = try pairWithStorageFencing()
        cluster.behavior = { _, _, operation in operation == "stop" ? (1, .zero) : nil }
        try cluster.configure(1, "<rsc_location id='ban' rsc='web' node='n1' score='-INFINITY'/>", in: .constraints)
        cluster.run(.seconds(30))
        #expect(cluster.operations.contains("n1 web stop") && !cluster.operations.contains("n2 web start"))
    }

    @Test func membersLearnWhichOfThemAreVirtualMachines() throws {
        let cluster = try fencedCluster(3) { $0.virtualMachines = [1, 3] }
        #expect(cluster[2].status.virtualMachines == ["n1", "n3"])
    }

    /// Found by the simulator.
    @Test func nodeThatRejoinsWhileItIsBeingCutOffIsUnfencedAfterwards() throws {
        let cluster = try pairWithStorageFencing()
        try acceptStorageFencing(on: 1, cluster)
        cluster.fenceBehavior = { _ in (0, .seconds(10)) }
        cluster.crash(2)
        cluster.run(.seconds(1))
        let before = cluster.operations.count
        cluster.start(2)
        cluster.run(.seconds(5))
        #expect(!cluster.operations[before...].contains { $0.hasSuffix("unfences n2") })
        cluster.run(.seconds(15))
        #expect(cluster.operations[before...].contains { $0.hasSuffix("unfences n2") })
    }

    @Test func nodeLostDuringShutdownIsFenced() throws {
        let cluster = try fencedCluster(2)
        cluster.behavior = { _, _, operation in operation == "stop" ? (0, .seconds(5)) : nil }
        cluster.shutDown(1)
        cluster.run(.milliseconds(200))
        #expect(cluster.operations.last == "n1 web stop")
        cluster.crash(1)
        cluster.run(.milliseconds(300))
        let fenced = try #require(cluster.operations.firstIndex(of: "n2 fences n1"))
        let started = try #require(cluster.operations.firstIndex(of: "n2 web start"))
        #expect(fenced < started)
    }

    /// Found by the simulator: the CIB recorded only that the node was shutting down, and its resource was started twice.
    @Test func nodeLostDuringShutdownIsFencedEvenIfNoDCHadProcessedItsRequest() throws {
        let cluster = try fencedCluster(3)
        for node in [3, 2, 1] { cluster.killDaemon(node) }
        for node in [2, 1] { cluster.start(node) }
        cluster.run(.milliseconds(100))
        cluster.shutDown(1)
        cluster.run(.milliseconds(100))
        cluster.killDaemon(1)
        cluster.start(3)
        cluster.run(.seconds(3))
        #expect(cluster.operations.contains { $0.hasSuffix("fences n1") })
        #expect(cluster.nodes.count { $0.active.contains("web") } == 1)
    }

    @Test func joiningNodeIsFencedIfItCrashesBeforeTheCIBRecordsTheJoin() throws {
        let cluster = try fencedCluster(2)
        cluster.shutDown(2)
        cluster.run(.seconds(2))
        cluster.nodes[0].events = []
        cluster.start(2)
        cluster.run { cluster.nodes[0].events.contains { $0.kind == .nodeJoined(node: "n2") } }
        cluster.crash(2)
        cluster.run(.seconds(2))
        #expect(cluster.operations.contains("n1 fences n2"))
        #expect(cluster[1].status.activity == .idle)
    }

    @Test func resourceRecoveryWaitsUntilFencingRetrySucceeds() throws {
        let cluster = try fencedCluster(2)
        var attempts = 0
        cluster.fenceBehavior = { _ in
            attempts += 1
            return attempts <= 4 ? (1, .milliseconds(20)) : (0, .milliseconds(20))
        }
        cluster.crash(1)
        cluster.run(.milliseconds(500))
        #expect(cluster.nodes[1].active.isEmpty)
        #expect(cluster.nodes[1].events.contains { $0.name == "fencing-failed" })
        cluster.run(.seconds(30))
        #expect(cluster.nodes[1].active == ["web"])
        #expect(attempts == 5)
    }

    /// A device that is broken for long, while the configuration changes all the time: no attempt without a pause, and none the last.
    @Test func failingFencingIsRetriedIndefinitelyWithDelays() throws {
        let cluster = try fencedCluster(2)
        var attempts: [Instant] = []
        var isBroken = true
        cluster.fenceBehavior = { _ in
            attempts.append(cluster.now)
            return (isBroken ? 1 : 0, .milliseconds(20))
        }
        cluster.crash(1)
        for number in 1...200 {
            cluster.run(.milliseconds(400))
            let set = try XMLElement(parsing: "<cluster_property_set id='s' score='\(number)'/>")
            let change = CIBOperation.modify(set, in: .section(.clusterOptions), allowsCreation: true)
            cluster.request(2, .changeCIB([change], expectedVersion: nil))
        }
        // Two calls an attempt: the device's own repetition comes at once.
        let pauses = zip(attempts, attempts.dropFirst()).map { $1 - $0 }.filter { $0 > .milliseconds(100) }
        #expect(pauses.count >= 9 && pauses.allSatisfy { $0 >= .seconds(1) })
        #expect(cluster.nodes[1].active.isEmpty)
        let waiting = try #require(cluster[2].status.fencing.first)
        #expect(waiting.target == "n1" && waiting.failures >= 9)
        isBroken = false
        cluster.run(.seconds(32))
        #expect(cluster.nodes[1].active == ["web"])
        #expect(cluster[2].status.fencing.isEmpty)
    }

    @Test func manualFencingConfirmationUnblocksRecovery() throws {
        let cluster = try fencedCluster(2)
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        cluster.crash(1)
        cluster.run(.seconds(200))
        let confirmation = cluster.request(2, .confirmFenced(node: "n1"))
        cluster.run(.seconds(1))
        #expect(cluster.response(2, confirmation) == .done)
        #expect(cluster.nodes[1].active == ["web"])
    }

    @Test(
        arguments: [2, 3])
    func requestToFenceTheDCFencesItExactlyOnce(count: Int) throws {
        let cluster = try fencedCluster(count)
        #expect(cluster[1].status.controller == "n1")
        let request = cluster.request(2, .fence(node: "n1", action: .reboot))
        cluster.run(.seconds(3))
        #expect(cluster.response(2, request) == .done)
        #expect(cluster.operations.count { $0.hasSuffix("fences n1") } == 1)
        #expect(cluster.nodes.dropFirst().count { $0.active == ["web"] } == 1)
    }

    @Test(arguments: [2, 3])
    func newDCWaitsForSlowFencingOfTheOldDCInsteadOfRepeatingIt(count: Int) throws {
        let cluster = try fencedCluster(count)
        cluster.behavior = { node, resource, operation in
            node == "n1" && resource == "web" && operation == "stop" ? (1, .milliseconds(10)) : nil
        }
        cluster.fenceBehavior = { _ in (0, .seconds(3)) }
        cluster.request(1, .setAttribute(.init(node: "n1", name: "standby", value: "on", lifetime: .forever)))
        cluster.run(.seconds(2))
        #expect(cluster.nodes[0].manager == nil)
        #expect(cluster.nodes.dropFirst().allSatisfy { $0.active.isEmpty })
        cluster.run(.seconds(3))
        #expect(cluster.operations.count { $0.hasSuffix("fences n1") } == 1)
        #expect(cluster.nodes.dropFirst().count { $0.active == ["web"] } == 1)
        #expect(cluster.violations.isEmpty)
    }

    @Test func quicklyRebootedNodeStaysMemberWhenItsFencingResultArrivesLate() throws {
        let cluster = try fencedCluster(2)
        cluster.fenceBehavior = { _ in (0, .seconds(3)) }
        cluster.crash(2)
        cluster.run(.seconds(1))
        #expect(cluster.operations.last == "n1 fences n2")
        cluster.start(2)
        cluster.run(.seconds(5))
        #expect(cluster.nodes[1].exit == nil)
        #expect(cluster.nodes[1].manager != nil)
        let state = cluster[1].document.status.children("node_state").first { $0.id == "2" }
        #expect(state?["in_ccm"] == "true" && state?["expected"] == "member")
        #expect(cluster.operations.count { $0.hasSuffix("fences n2") } == 1)
    }

    @Test func administratorCanFenceTheDCFromAnotherNode() throws {
        let cluster = try fencedCluster(3)
        let request = cluster.request(3, .fence(node: "n1", action: .off))
        cluster.run(.seconds(1))
        #expect(cluster.response(3, request) == .done || cluster.response(3, request)?.isRefusal == true)
        #expect(cluster.nodes[0].manager == nil)
        cluster.run(.seconds(5))
        #expect(cluster.nodes.dropFirst().count { $0.active == ["web"] } == 1)
        #expect(cluster[2].document == cluster[3].document)
    }

    @Test(arguments: [true, false])
    func selfFencingMarksTheDeviceAsVerifiedOnlyIfRequestedAsTest(isFencingTest: Bool) throws {
        let cluster = try fencedCluster(2)
        cluster.request(1, .fence(node: "n1", action: .reboot, isFencingTest: isFencingTest))
        cluster.run(.seconds(3))
        #expect(cluster.operations.count { $0.hasSuffix("fences n1") } == 1)
        let document = cluster[2].document
        let fencing = FencingConfiguration(ConfigurationReader(document.configuration))
        guard case .verified = fencing.testStatus(of: "n1") else { return #expect(!isFencingTest) }
        #expect(isFencingTest)
    }

    @Test func fencingTestPassesWhenTheNodeRejoinsBeforeTheDeviceResponds() throws {
        let cluster = try fencedCluster(2)
        cluster.fenceBehavior = { _ in (0, .seconds(3)) }
        cluster.request(1, .fence(node: "n2", action: .reboot, isFencingTest: true))
        cluster.run(.seconds(1))
        cluster.crash(2)
        cluster.run(.milliseconds(500))
        cluster.start(2)
        cluster.run(.seconds(5))
        let fencing = FencingConfiguration(ConfigurationReader(cluster[1].document.configuration))
        guard case .verified = fencing.testStatus(of: "n2") else { return #expect(Bool(false)) }
    }

    @Test func deviceRegisteredOutsideTheCIBCanFenceNodes() throws {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.run(.seconds(1))
        func register(_ element: String) throws -> ClientResponse? {
            let request = cluster.request(1, .registerFencing(try XMLElement(parsing: element)))
            cluster.run(.milliseconds(100))
            return cluster.response(1, request)
        }
        #expect(try register("<primitive/>")?.isRefusal == true)
        #expect(try register(fenceDevice) == .done)
        let listing = cluster.request(1, .fenceDevices)
        #expect(cluster.response(1, listing) == .elements([try XMLElement(parsing: fenceDevice)]))
        // Who joins learns of it.
        cluster.start(2)
        cluster.run(.seconds(2))
        cluster.request(2, .fence(node: "n1", action: .reboot))
        cluster.run(.seconds(2))
        #expect(cluster.operations.contains("n2 fences n1"))
        #expect(!cluster[2].document.root.compact().contains("fence_test"))
    }

    @Test func fencingRequestOrConfirmationWithInvalidTargetIsRejected() throws {
        let cluster = try fencedCluster(2)
        let request = cluster.request(1, .fence(node: "n9", action: .reboot))
        #expect(cluster.response(1, request)?.isRefusal == true)
        let confirmation = cluster.request(1, .confirmFenced(node: "n2"))
        #expect(cluster.response(1, confirmation)?.isRefusal == true)
    }

    @Test func fencedNodeRejoinsAndItsResourceFailsBack() throws {
        let cluster = try fencedCluster(2)
        cluster.crash(1)
        cluster.run(.seconds(1))
        cluster.start(1)
        cluster.run(.seconds(1))
        let state = cluster[2].document.status.children("node_state").first { $0.id == "1" }
        #expect(state?["in_ccm"] == "true" && state?["expected"] == "member")
        // It prefers its old home, and goes back there only after it was stopped.
        #expect(cluster.nodes[0].active == ["web"])
        #expect(cluster.violations.isEmpty)
        #expect(cluster[1].document == cluster[2].document)
        #expect(cluster[1].status.controller == "n2")
    }

    @Test func failedStopFencesTheNode() throws {
        let cluster = try fencedCluster(2)
        cluster.behavior = { node, resource, operation in
            node == "n1" && resource == "web" && operation == "stop" ? (1, .milliseconds(10)) : nil
        }
        cluster.request(1, .setAttribute(.init(node: "n1", name: "standby", value: "on", lifetime: .forever)))
        cluster.run(.seconds(1))
        #expect(cluster.operations.suffix(4) == ["n1 web stop", "n2 fences n1", "n2 web start", "n2 web monitor"])
        #expect(cluster.violations.isEmpty)
        #expect(cluster.nodes[1].active == ["web"])
    }
}

extension ClientResponse {
    var isRefusal: Bool {
        if case .refused = self { true } else { false }
    }
}
