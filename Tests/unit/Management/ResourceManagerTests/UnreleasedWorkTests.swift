import APIMessages
import Agents
import Basics
import CIB
import Fencing
import Replication
import ResourceManager
import Testing
import XMLTree

extension TestCluster {
    /// Three nodes with watchdog fencing. `web` runs on n1.
    static func withWatchdogs(prepare: (TestCluster) -> Void = { _ in }) throws -> TestCluster {
        let cluster = TestCluster(3)
        cluster.watchdog = WatchdogLimits(timeout: .seconds(2), shortestSetting: .seconds(4), shortestWait: .seconds(5))
        prepare(cluster)
        for node in 1...3 { cluster.start(node) }
        cluster.run(.seconds(1))
        cluster.setOption("stonith-watchdog-timeout", "-1")
        try cluster.addWeb(withFencing: true)
        cluster.run(.seconds(1))
        #expect(cluster.nodes[0].active == ["web"])
        return cluster
    }

    func setOption(_ name: String, _ value: String, on node: Int = 2) {
        let pair = XMLElement("nvpair", ["id": "set-\(name)", "name": name, "value": value])
        let set = XMLElement("cluster_property_set", ["id": "set"], children: [pair])
        change([.modify(set, in: .section(.clusterOptions), allowsCreation: true)], on: node)
    }

    /// Returns the error message if the change was refused.
    @discardableResult func change(_ operations: [CIBOperation], on node: Int = 2) -> String? {
        refusal(of: .changeCIB(operations, expectedVersion: nil), on: node)
    }

    @discardableResult func refusal(of clientRequest: ClientRequest, on node: Int = 2) -> String? {
        let id = request(node, clientRequest)
        run(.seconds(1))
        if case .refused(let failure) = response(node, id) { return failure.message }
        return nil
    }

    /// Stops the daemon of n1 in maintenance mode.
    func leaveWebRunning() {
        setOption("maintenance-mode", "true")
        shutDown(1)
        run()
        #expect(nodes[0].exit == .shutDown && nodes[0].active == ["web"])
    }
}

/// A node's work passes to other nodes only on proof that it has stopped.
@Suite struct UnreleasedWorkTests {
    private static let removal = ClientRequest.changeFiles(
        ClusterFileChange(.remove(NamedNode(id: NodeID(1), name: "n1")), basis: 1))
    private static let deletion = [CIBOperation.delete(XMLElement("node", ["id": "1"]), in: .section(.nodes))]

    private func expectRecoveryOnlyAfterConfirmation(_ cluster: TestCluster) {
        cluster.setOption("maintenance-mode", "false")
        cluster.run(.seconds(60))
        #expect(cluster.violations.isEmpty)
        #expect(cluster[2].status.unreleasedWork == [.init(node: "n1", kind: .leftRunning, resources: ["web"])])
        cluster.crash(1)
        #expect(cluster.refusal(of: .confirmFenced(node: "n1")) == nil)
        #expect(cluster.nodes.dropFirst().contains { $0.active == ["web"] })
        #expect(!cluster[2].document.root.formatted().contains("lockstep-left-running"))
    }

    @Test func disarmedWatchdogDoesNotReleaseAResourceLeftRunning() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.leaveWebRunning()
        #expect(cluster.refusal(of: .fence(node: "n1", action: .reboot))?.contains("watchdog is disarmed") == true)
        expectRecoveryOnlyAfterConfirmation(cluster)
    }

    @Test func resourceLeftRunningIsRememberedAfterAllOtherNodesReboot() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.leaveWebRunning()
        cluster.change([.replace(XMLElement("node", ["id": "1", "uname": "n1"]), in: .section(.nodes))])
        for node in 2...3 { cluster.crash(node) }
        for node in 2...3 { cluster.start(node) }
        cluster.run(.seconds(5))
        expectRecoveryOnlyAfterConfirmation(cluster)
    }

    @Test func erasingTheHistoryDoesNotReleaseAResourceLeftRunning() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.leaveWebRunning()
        #expect(cluster.refusal(of: .refresh(resource: "web", node: "n1"))?.contains("left web running") == true)
        #expect(cluster.refusal(of: .refresh(resource: nil, node: nil)) == nil)
        cluster.change([.deleteMatching(xpath: "//node_state[@id='1']//lrm_resource")])
        expectRecoveryOnlyAfterConfirmation(cluster)
    }

    @Test func restartedDaemonTakesBackWhatItLeftRunning() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.leaveWebRunning()
        cluster.start(1)
        cluster.run()
        cluster.setOption("maintenance-mode", "false")
        #expect(cluster[2].document.section(.nodes)?.children.allSatisfy(\.children.isEmpty) == true)
        #expect(cluster.operations.count { $0.hasSuffix("web start") } == 1)
        cluster.crash(1)
        cluster.run(.seconds(10))
        #expect(cluster.nodes.dropFirst().contains { $0.active == ["web"] })
    }

    @Test func unfencedNodeCannotBeRemovedByAnyRequest() throws {
        let cluster = try fencedCluster(3)
        cluster.fenceBehavior = { _ in (1, .milliseconds(10)) }
        cluster.cut(1)
        cluster.run()
        #expect(cluster.refusal(of: Self.removal)?.contains("crm node clearstate n1") == true)
        #expect(cluster.change(Self.deletion)?.contains("has not been fenced") == true)
        let renaming = CIBOperation.modify(XMLElement("node", ["id": "1", "uname": "old"]), in: .section(.nodes))
        #expect(cluster.change([renaming])?.contains("cannot rename n1") == true)
        cluster.crash(1)
        cluster.refusal(of: .confirmFenced(node: "n1"))
        #expect(cluster.refusal(of: Self.removal) == nil)
        #expect(cluster.change(Self.deletion) == nil)
    }

    @Test func shutdownAttributeAndErasedHistoryDoNotMakeALostNodeClean() throws {
        let cluster = try fencedCluster(3)
        cluster.fenceBehavior = { _ in (1, .milliseconds(10)) }
        cluster.killDaemon(1)
        cluster.run()
        cluster.refusal(of: .setAttribute(.init(node: "n1", name: "shutdown", value: "1", lifetime: .reboot)))
        cluster.refusal(of: .refresh(resource: "web", node: "n1"))
        cluster.run(.seconds(20))
        #expect(cluster.violations.isEmpty)
    }

    @Test(arguments: [1, 2] as [UInt64]) func onlyTheSameHostCanRejoinInPlaceOfAnUnfencedNode(machine: UInt64) throws {
        let cluster = try fencedCluster(3) { $0.hosts[1] = HostIdentity(machine: 1, boot: 1) }
        cluster.fenceBehavior = { _ in (1, .milliseconds(10)) }
        cluster.crash(1)
        cluster.hosts[1] = HostIdentity(machine: machine, boot: 2)
        cluster.start(1)
        cluster.run(.seconds(10))
        let isCopy = machine == 2
        #expect(cluster[2].status.members.contains("n1") == !isCopy)
        #expect(cluster[2].status.duplicateNodes == (isCopy ? ["n1"] : []))
        #expect(cluster.nodes.contains { $0.active.contains("web") } == !isCopy)
        #expect(cluster.nodes[0].exit?.description.hasPrefix("another host") == (isCopy ? true : nil))
    }

    @Test(arguments: [(false, false), (false, true), (true, false)])
    func interruptedStartIsStoppedAndItsNodeIsFencedIfItMayContinue(hasSurvivors: Bool, isRecent: Bool) throws {
        let cluster = try fencedCluster(3)
        cluster.killDaemon(1)
        cluster.lose("web", on: 1)
        cluster.operations = []
        cluster.interruptedActions = [
            .init(
                .init(resource: "web", operation: "start"), hasSurvivors: hasSurvivors,
                deadline: isRecent ? cluster.now + .seconds(60) : .origin)
        ]
        cluster.start(1)
        cluster.run(.seconds(5))
        let steps = cluster.operations.filter { !$0.hasSuffix("monitor") }.map { $0.dropFirst(3) }
        #expect(
            steps == (hasSurvivors || isRecent ? ["web stop", "fences n1", "web start"] : ["web stop", "web start"]))
    }

    @Test func refreshEndsTheDoubtAboutAnInterruptedStartOnlyAfterItsTimeout() throws {
        let cluster = try fencedCluster(3)
        cluster.setOption("maintenance-mode", "true")
        cluster.killDaemon(1)
        cluster.lose("web", on: 1)
        cluster.interruptedActions = [
            .init(.init(resource: "web", operation: "start"), deadline: cluster.now + .seconds(20))
        ]
        cluster.start(1)
        cluster.run()
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        #expect(cluster.interruptedActions.count == 1)
        cluster.run(.seconds(20))
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        #expect(cluster.interruptedActions.isEmpty)
    }

    @Test func deletedResourceThatMayStillRunCannotBeConfiguredAgainWhileItsNodeIsDown() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.leaveWebRunning()
        cluster.change([.deleteMatching(xpath: "//rsc_location"), .deleteMatching(xpath: "//primitive")])
        cluster.start(1)
        cluster.run()
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        cluster.setOption("maintenance-mode", "false")
        cluster.shutDown(1)
        cluster.run()
        #expect(cluster[2].status.unreleasedWork.isEmpty)
        let web = XMLElement("primitive", ["id": "web", "class": "ocf", "provider": "test", "type": "Service"])
        #expect(cluster.change([.create(web, in: .section(.resources))])?.hasPrefix("cannot add web") == true)
        cluster.start(1)
        cluster.run()
        #expect(cluster.change([.create(web, in: .section(.resources))]) == nil)
        #expect(cluster.nodes.flatMap(\.active) == ["web"])
    }

    @Test func resourceLeftRunningDoesNotBlockOtherResources() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.leaveWebRunning()
        cluster.setOption("maintenance-mode", "false")
        try cluster.configure(2, "<primitive id='mail' class='ocf' provider='test' type='Service'/>", in: .resources)
        cluster.run()
        #expect(cluster.nodes.dropFirst().flatMap(\.active) == ["mail"])
    }

    @Test func refreshKeepsTheHistoryOfADeletedResourceThatIsRunning() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.setOption("maintenance-mode", "true")
        #expect(
            cluster.change([.deleteMatching(xpath: "//rsc_location"), .deleteMatching(xpath: "//primitive")]) == nil)
        cluster.refusal(of: .refresh(resource: nil, node: nil))
        cluster.leaveWebRunning()
        #expect(cluster[2].status.unreleasedWork.map(\.resources) == [["web"]])
    }

    @Test func locksOfALostNodePassOnInMaintenanceModeAfterItsWatchdogHasExpired() throws {
        let cluster = try TestCluster.withWatchdogs()
        for node in 1...3 { cluster.give(node, .applicationsConnected) }
        cluster.setOption("maintenance-mode", "true")
        cluster.crash(1)
        cluster.run(.seconds(4))
        #expect(cluster[2].fencingState?.down == [])
        cluster.run(.seconds(3))
        #expect(cluster[2].fencingState?.down == [NodeID(1)])
    }

    @Test func nodeThatWasCutOffFromStorageIsUnfencedOnlyAfterAReboot() throws {
        let cluster = try clusterWithStorageFencing()
        cluster.setOption("no-quorum-policy", "freeze")
        cluster.fencingCutsOff = true
        cluster.cut(1)
        cluster.run()
        cluster.operations = []
        cluster.healPartition()
        cluster.run()
        #expect(cluster.nodes[0].exit == .fenced(by: "another node", resetsMachine: false))
        cluster.start(1)
        cluster.run()
        #expect(!cluster.operations.contains { $0.hasSuffix("unfences n1") })
        cluster.crash(1)
        cluster.hosts[1]?.boot = 2
        cluster.start(1)
        cluster.run()
        #expect(cluster.operations.contains { $0.hasSuffix("unfences n1") })
    }

    @Test(arguments: ["stop", "freeze"])
    func nodeThatRestartedMembersHaveCutOffIsUnfencedOnlyIfItRunsNothing(policy: String) throws {
        let cluster = try clusterWithStorageFencing()
        cluster.setOption("no-quorum-policy", policy)
        cluster.fencingCutsOff = true
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        cluster.cut(1)
        cluster.run()
        for node in [2, 3] { cluster.crash(node) }
        cluster.fenceBehavior = { _ in (0, .milliseconds(20)) }
        for node in [2, 3] { cluster.start(node) }
        cluster.run(.seconds(5))
        cluster.operations = []
        cluster.healPartition()
        cluster.run()
        #expect(cluster.operations.contains { $0.hasSuffix("unfences n1") } == (policy == "stop"))
        #expect((cluster.nodes[0].exit == nil) == (policy == "stop"))
    }

    @Test func storageFencingReleasesResourcesButNotLocks() throws {
        let cluster = try clusterWithStorageFencing()
        cluster.give(2, .applicationsConnected)
        cluster.crash(1)
        cluster.run()
        #expect(cluster.nodes.dropFirst().contains { $0.active == ["web"] })
        #expect(cluster[2].fencingState?.down == [])
        #expect(cluster[2].status.unreleasedWork == [.init(node: "n1", kind: .lockHolders)])
        cluster.refusal(of: .confirmFenced(node: "n1"))
        #expect(cluster[2].fencingState?.down == [NodeID(1)])
    }

    @Test func witnessLoserNeitherFencesNorKeepsResourcesWhenQuorumIsIgnored() throws {
        let cluster = try fencedCluster(2)
        cluster.setOption("no-quorum-policy", "ignore")
        cluster.loneWitnessStanding = .lost
        cluster.cut(1)
        cluster.run(.seconds(10))
        #expect(!cluster.operations.contains { $0.contains("fences") })
        #expect(cluster.nodes.allSatisfy { $0.active.isEmpty })
    }
}
