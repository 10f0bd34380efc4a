import APIMessages
import Basics
import CIB
import Fencing
import ResourceManager
import Testing

@Suite struct ShutdownSequenceTests {
    @Test(arguments: ["signal", "request", "attribute"])
    func everyTriggerStopsResourcesAndThenWaitsForLockHolders(trigger: String) throws {
        let cluster = try fencedCluster(3)
        cluster.lockHolderDelay[1] = .seconds(100)
        cluster.observer = { [unowned cluster] in if $0 == .stopLockHolders { #expect(cluster.nodes[0].active.isEmpty) }
        }
        switch trigger {
        case "signal": cluster.shutDown(1)
        case "request": cluster.request(1, .shutDown)
        default: cluster.request(2, .setAttribute(.init(node: "n1", name: "shutdown", value: "1", lifetime: .reboot)))
        }
        cluster.run(.seconds(90))
        #expect(cluster[1].status.shutdownObstacle == .lockHolders)
        cluster.run(.seconds(20))
        #expect(cluster.nodes[0].exit == .shutDown)
        #expect(cluster[2].fencingState?.down == [NodeID(1)])
        #expect(!cluster.operations.contains { $0.contains("fences") })
    }

    @Test func daemonThatCrashesWhileLockHoldersAreStoppingIsFenced() throws {
        let cluster = try fencedCluster(3)
        cluster.lockHolderDelay[1] = .seconds(100)
        cluster.shutDown(1)
        cluster.run()
        cluster.killDaemon(1)
        cluster.run()
        #expect(cluster.operations.contains { $0.hasSuffix("fences n1") })
    }

    @Test func nodeDoesNotLeaveResourcesRunningUntilTheOthersHaveThatOnDisk() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.setOption("maintenance-mode", "true")
        cluster.nodes[1].isDiskFrozen = true
        cluster.shutDown(1)
        cluster.run(.seconds(30))
        #expect(cluster[1].status.shutdownObstacle == .leftRunningNote)
    }

    /// Found by the simulator: the node disarmed its watchdog, and the others took it for reset.
    @Test(arguments: [false, true])
    func refreshDoesNotHideWhatANodeLeavesRunning(isBundle: Bool) throws {
        let cluster = try TestCluster.withWatchdogs()
        if isBundle {
            cluster.change(["rsc_location", "primitive"].map { .deleteMatching(xpath: "//\($0)") })
            try cluster.configure(1, "<bundle id='b'><podman image='i'/></bundle>", in: .resources)
            cluster.run(.seconds(2))
            #expect(cluster.nodes[0].active == ["b-podman-0"])
        }
        cluster.setOption("maintenance-mode", "true")
        cluster.nodes[1].isDiskFrozen = true
        cluster.shutDown(1)
        cluster.run(.seconds(30))
        cluster.request(1, .refresh(resource: nil, node: nil))
        cluster.run(.seconds(30))
        #expect(cluster.nodes[0].exit == nil && cluster[1].status.shutdownObstacle == .leftRunningNote)
    }

    @Test func nodeWithFrozenDiskCanLeaveResourcesRunning() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.setOption("maintenance-mode", "true")
        cluster.nodes[0].isDiskFrozen = true
        cluster.shutDown(1)
        cluster.run(.seconds(30))
        #expect(cluster.nodes[0].exit == .shutDown)
    }

    @Test func nodesWithWatchdogsKeepQuorumUntilTheSlowestHasStopped() throws {
        let cluster = try TestCluster.withWatchdogs()
        cluster.behavior = { _, _, operation in operation == "stop" ? (0, .seconds(15)) : nil }
        for node in 1...3 { cluster.shutDown(node) }
        cluster.run(.seconds(10))
        #expect(cluster[1].status.isQuorate)
        cluster.run(.seconds(10))
        #expect(cluster.nodes.allSatisfy { $0.exit == .shutDown })
    }

    @Test(arguments: [[2], [2, 3]]) func nodeThatLeavesLastWaitsForTheSlowest(waiting: [Int]) throws {
        let cluster = try fencedCluster(3)
        cluster.lockHolderDelay[1] = .seconds(100)
        for node in 1...3 { cluster.request(node, waiting.contains(node) ? .shutDownLast : .shutDown) }
        cluster.run(.seconds(90))
        #expect(cluster.nodes[1].exit == nil && cluster[2].status.shutdownObstacle == .otherNodes)
        cluster.run(.seconds(20))
        #expect(cluster.nodes.allSatisfy { $0.exit == .shutDown })
    }

    @Test func nodeThatLeavesLastExitsCleanlyIfTheOthersTakeTooLong() throws {
        let cluster = try fencedCluster(3)
        cluster.lockHolderDelay[3] = .seconds(100)
        cluster.shutDown(3)
        cluster.setOption("shutdown-escalation", "20s")
        cluster.run(.seconds(1))
        cluster.request(2, .shutDownLast)
        cluster.run(.seconds(10))
        #expect(cluster.nodes[1].exit == nil)
        cluster.run(.seconds(20))
        #expect(cluster.nodes[1].exit == .shutDown)
    }

    @Test func changeThatUnblocksAShutdownIsAnsweredBeforeTheDaemonExits() throws {
        let cluster = try fencedCluster(2)
        cluster.nodes[1].isDiskFrozen = true
        let id = cluster.request(1, .changeCIB([.bump], expectedVersion: nil))
        cluster.shutDown(1)
        cluster.run(.seconds(10))
        #expect(cluster.response(1, id) != nil)
        #expect(cluster.nodes[0].exit == .shutDown)
    }
}
