import APIMessages
import Basics
import CIB
import Fencing
import ResourceManager
import Testing
import XMLTree

/// Valid configurations must give the protection that their authors intend.
@Suite struct ConfigurationEdgeCaseTests {
    private func pair(device parameters: [String: String]) throws -> TestCluster {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        let pairs = parameters.map { #"<nvpair id="\#($0)" name="\#($0)" value="\#($1)"/>"# }.joined()
        try cluster.configure(
            1,
            #"<primitive id="fence" class="stonith" type="fence_test"><instance_attributes id="p">\#(pairs)</instance_attributes></primitive>"#,
            in: .resources)
        try cluster.addWeb(withFencing: true)
        cluster.run(.milliseconds(500))
        return cluster
    }

    @Test(arguments: [["pcmk_host_list": "N1 N2"], ["pcmk_host_map": "N1:n1;N2:n2"]])
    func hostListAndHostMapMatchNodeNamesCaseInsensitively(parameters: [String: String]) throws {
        let cluster = try pair(device: parameters)
        cluster.crash(1)
        cluster.run()
        #expect(cluster.operations.contains("n2 fences n1"))
        #expect(cluster.nodes[1].active == ["web"])
    }

    @Test func fencingLevelTargetIsCaseInsensitive() throws {
        let cluster = try pair(device: ["pcmk_host_list": "n1 n2"])
        try cluster.configure(1, fenceDevice.replacing("\"fence", with: "\"second", maxReplacements: 1), in: .resources)
        let level = #"<fencing-level id="l" target="N1" index="1" devices="fence,second"/>"#
        try cluster.configure(1, "<fencing-topology>\(level)</fencing-topology>", in: .configuration)
        cluster.run()
        cluster.crash(1)
        cluster.run()
        #expect(cluster.operations.count { $0 == "n2 fences n1" } == 2)
    }

    @Test func nodeNamesInFencingRequestsAreCaseInsensitive() throws {
        let cluster = try pair(device: ["pcmk_host_list": "n1 n2"])
        let confirmation = cluster.request(2, .confirmFenced(node: "N1"))
        #expect("\(cluster.response(2, confirmation) as Any)".contains("is a member"))
        cluster.request(2, .fence(node: "N1", action: .off))
        cluster.run()
        #expect(cluster.operations.filter { $0.contains("fences") } == ["n2 fences n1"])
    }

    @Test(arguments: [(nil, true), ("0", true), ("-1", false)] as [(String?, Bool)])
    func fencingRequestSkipsTheDeviceDelayOnlyIfItSpecifiesDelayOfMinusOne(argument: String?, waits: Bool) throws {
        let cluster = try pair(device: ["pcmk_host_list": "n1 n2", "pcmk_delay_base": "6s"])
        cluster.request(1, .fence(node: "n2", action: .off, delay: FencingRequest.delay(seconds: argument)))
        cluster.run(.seconds(5))
        #expect(cluster.operations.contains("n1 fences n2") == !waits)
        cluster.run(.seconds(2))
        #expect(cluster.operations.contains("n1 fences n2"))
    }

    @Test func nodeThatRejoinsWhileBeingFencedGetsNoActionsUntilFencingEnds() throws {
        let cluster = try pair(device: ["pcmk_host_list": "n1 n2"])
        cluster.fencingCutsOff = true
        cluster.fenceBehavior = { _ in (1, .seconds(10)) }
        cluster.killDaemon(2)
        cluster.run(.seconds(1))
        #expect(cluster.operations.last == "n1 fences n2")
        cluster.start(2)
        cluster.run(.seconds(5))
        #expect(cluster[2].status.phase == .member && cluster[1].status.activity != .idle)
        #expect(cluster.operations.last == "n1 fences n2")
        cluster.run(.seconds(10))
        #expect(cluster.operations.contains("n2 web monitor") && cluster[1].status.activity == .idle)
    }

    @Test(arguments: ["true", "false"])
    func monitorWithLongStartDelayDoesNotBlockTheTransition(recordsPending: String) throws {
        let cluster = try pair(device: ["pcmk_host_list": "n1 n2"])
        let monitor =
            #"<op id="m" name="monitor" interval="1h" start-delay="20min" record-pending="\#(recordsPending)"/>"#
        try cluster.configure(
            1,
            #"<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"><operations>\#(monitor)</operations></primitive>"#,
            in: .resources)
        cluster.run()
        #expect(cluster[1].status.activity == .idle && cluster[1].status.pendingActions.isEmpty)
        let probes = cluster.operations.count { $0.hasSuffix("db monitor") }
        cluster.run(.seconds(21 * 60))
        #expect(cluster.operations.count { $0.hasSuffix("db monitor") } == probes + 1)
    }

    @Test func settingAnOptionUnderBothItsOldAndNewNamesIsLogged() throws {
        let cluster = try pair(device: ["pcmk_host_list": "n1 n2"])
        let options =
            #"<nvpair id="a" name="fencing-action" value="off"/><nvpair id="b" name="stonith-action" value="reboot"/>"#
        try cluster.configure(
            1, "<cluster_property_set id=\"s\">\(options)</cluster_property_set>", in: .clusterOptions)
        cluster.run()
        #expect(cluster.nodes[0].reports.contains { $0.contains("it is the old name of fencing-action") })
    }
}
