import Testing

@Suite struct ClusterStopTests {
    @Test func stoppingAllNodesAsksForTheStatusOnceAndLetsThisNodeLeaveLast() throws {
        let cluster = try TestCluster()
        #expect(try runOnPair("cluster stop --all", on: cluster).status == 0)
        #expect(cluster.calls == ["n2 shutdown=1000000000 reboot", "shutdown last"])
        #expect(cluster.statusRequestCount == 1)
    }

    @Test func stoppingOnlyThisNodeDoesNotWaitForOthers() throws {
        let cluster = try TestCluster()
        #expect(try runOnPair("cluster stop", on: cluster).status == 0 && cluster.calls == ["shutdown"])
    }
}
