import APIMessages
import Basics
import CIB
import Executor
import ResourceManager
import TestSupport
import Testing
import XMLTree

/// Resources on Pacemaker Remote nodes, which a cluster node controls through a remote connection.
@Suite struct RemoteNodeTests {
    private let address = TestRemote.address

    private func cluster(monitor: String = "10s") throws -> TestCluster { try .withRemoteNode(monitor: monitor) }

    private func active(_ cluster: TestCluster) -> Set<String> { cluster.remotes[address]?.active ?? [] }
    private func state(_ cluster: TestCluster) -> XMLElement? {
        cluster[2].document.status.children.first { $0.id == "r1" }
    }
    private func host(_ cluster: TestCluster) throws -> Int {
        try #require(cluster.remotes[address]?.connections.last?.member)
    }
    private func starts(_ cluster: TestCluster) -> Int { cluster.operations.count { $0 == "r1 web start" } }

    @Test func failedResourceOnRemoteNodeIsRestarted() throws {
        let cluster = try cluster()
        #expect(active(cluster) == ["web"])
        #expect(state(cluster)?["remote_node"] == "true" && state(cluster)?["in_ccm"] == "true")
        cluster.remotes[address]?.active = []
        cluster.run(.seconds(12))
        #expect(active(cluster) == ["web"])
        #expect(starts(cluster) == 2)
        let sets = state(cluster)?.child("transient_attributes")?.children ?? []
        #expect(sets.flatMap(\.children).contains { $0["name"] == "fail-count-web#monitor_10000" })
    }

    @Test func movingTheConnectionDoesNotRestartRemoteResources() throws {
        let cluster = try cluster()
        let host = try host(cluster)
        try cluster.configure(
            1, "<rsc_location id=\"away\" rsc=\"r1\" node=\"n\(host)\" score=\"-INFINITY\"/>", in: .constraints)
        cluster.run(.seconds(3))
        #expect(try self.host(cluster) == 3 - host)
        #expect(starts(cluster) == 1 && !cluster.operations.contains("r1 web stop"))
        #expect(state(cluster)?["in_ccm"] == "true")
        // The new host watches it.
        cluster.remotes[address]?.active = []
        cluster.run(.seconds(12))
        #expect(starts(cluster) == 2)
    }

    @Test func connectionFailsOverWithoutRestartingResourcesWhenItsHostCrashes() throws {
        let cluster = try cluster()
        let host = try host(cluster)
        cluster.crashRemoteConnections(of: host, address)
        cluster.crash(host)
        cluster.run(.seconds(5))
        #expect(try self.host(cluster) == 3 - host)
        #expect(active(cluster) == ["web"])
        #expect(starts(cluster) == 1 && !cluster.operations.contains("r1 web stop"))
    }

    @Test(arguments: ["10s", ""])
    func connectionIsRestoredWithoutRestartingResourcesAfterRemoteDaemonCrash(monitor: String) throws {
        let cluster = try cluster(monitor: monitor)
        cluster.crashRemote(address, machine: false)
        cluster.run(.seconds(3))
        #expect(cluster.remotes[address]?.connections.isEmpty == true)
        cluster.remotes[address]?.isUp = true
        cluster.run(.seconds(3))
        #expect(cluster.remotes[address]?.connections.count == 1)
        #expect(starts(cluster) == 1 && active(cluster) == ["web"])
    }

    @Test func clusterEventuallyStopsReconnectingToUnreachableRemoteNode() throws {
        let cluster = try cluster()
        cluster.crashRemote(address)
        cluster.run(.seconds(60))
        let count = cluster.scheduleCount
        cluster.run(.seconds(300))
        #expect(cluster.scheduleCount - count <= 1)
        #expect(cluster.nodes.contains { $0.active == ["web"] })
        #expect(cluster.violations.isEmpty)
    }

    @Test func remoteShutdownRequestMovesResourcesAwayAndDisconnects() throws {
        let cluster = try cluster()
        for _ in 0..<3 { cluster.tell(XMLElement("lrmd_ipc_proxy", ["lrmd_ipc_op": "shutdown_req"]), address) }
        cluster.remotes[address]?.isUp = false
        cluster.run(.seconds(3))
        #expect(
            Array(cluster.nodes.map(\.reports).joined()).count { $0.contains("is shutting down: moving its resources") }
                == 1)
        #expect(active(cluster).isEmpty)
        #expect(cluster.nodes.contains { $0.active == ["web"] })
        #expect(cluster.remotes[address]?.connections.isEmpty == true)
        #expect(cluster.remotes[address]?.told.first?["lrmd_ipc_op"] == "shutdown_ack")
    }

    /// Debian 12's daemon announces its shutdown and exits without waiting.
    private func stopDaemon(_ cluster: TestCluster) {
        cluster.tell(XMLElement("lrmd_ipc_proxy", ["lrmd_ipc_op": "shutdown_req"]), address)
        cluster.crashRemote(address, machine: false)
    }

    private func fencings(_ cluster: TestCluster) -> Int { cluster.operations.count { $0.hasSuffix(" fences r1") } }

    @Test(arguments: sweep([1, 5, 20, 3000]), sweep([0, 4, 15]))
    func remoteNodeIsFencedOnceIfItsDaemonExitsBeforeShutdownCompletes(fencing: Int, scheduling: Int) throws {
        let cluster = try TestCluster.withRemoteNode(isFenced: true)
        cluster.fenceBehavior = { _ in (0, .milliseconds(fencing)) }
        cluster.scheduleDuration = .milliseconds(scheduling)
        stopDaemon(cluster)
        cluster.run(.milliseconds(fencing + 500))
        #expect(cluster.nodes.contains { $0.active == ["web"] })
        cluster.run(.seconds(200))
        #expect(fencings(cluster) == 1)
    }

    @Test func remoteNodeIsReconnectedAfterItIsFencedAndReboots() throws {
        let cluster = try TestCluster.withRemoteNode(isFenced: true)
        stopDaemon(cluster)
        cluster.run(.seconds(5))
        cluster.remotes[address] = TestRemote()
        cluster.run(.seconds(5))
        #expect(active(cluster) == ["web"] && cluster.nodes.allSatisfy { $0.active.isEmpty })
        #expect(fencings(cluster) == 1)
    }

    /// The first transition is replaced while `web` is starting elsewhere, and `mail` has yet to follow it.
    @Test(arguments: [true, false], [true, false])
    func laterTransitionsDoNotWaitForRemoteNodeThatHasShutDown(daemonWaits: Bool, losesDC: Bool) throws {
        let cluster = try TestCluster.withRemoteNode(isFenced: true)
        try cluster.configure(1, "<primitive id='mail' class='ocf' provider='test' type='Service'/>", in: .resources)
        for constraint in [
            "<rsc_location id='mail-there' rsc='mail' node='r1' score='1000'/>",
            "<rsc_location id='web-next' rsc='web' node='n2' score='10'/>",
            "<rsc_order id='web-first' first='web' then='mail'/>",
        ] { try cluster.configure(1, constraint, in: .constraints) }
        cluster.run(.seconds(2))
        #expect(active(cluster) == ["mail", "web"])
        cluster.behavior = { $1 == "web" && $2 == "start" ? (0, .seconds(3)) : nil }
        if daemonWaits {
            cluster.tell(XMLElement("lrmd_ipc_proxy", ["lrmd_ipc_op": "shutdown_req"]), address)
            cluster.remotes[address]?.isUp = false
        } else {
            stopDaemon(cluster)
        }
        cluster.run(.seconds(1))
        if losesDC { cluster.crash(1) }
        cluster.request(2, .setAttribute(NodeAttributeChange(node: "n2", name: "a", value: "1", lifetime: .reboot)))
        cluster.run(.seconds(4))
        #expect(cluster.nodes.flatMap(\.active).sorted() == ["mail", "web"])
        #expect(fencings(cluster) == (daemonWaits ? 0 : 1))
        cluster.remotes[address] = TestRemote()
        cluster.run(.seconds(10))
        #expect(active(cluster) == ["mail", "web"])
    }

    @Test func remoteShutdownRequestIsDiscardedWhenTheConnectionHostIsLost() throws {
        let cluster = try TestCluster.withRemoteNode(isFenced: true)
        let host = try host(cluster)
        cluster.behavior = { $0 == "r1" && $2 == "stop" ? (0, .seconds(3)) : nil }
        cluster.tell(XMLElement("lrmd_ipc_proxy", ["lrmd_ipc_op": "shutdown_req"]), address)
        cluster.run(.seconds(1))
        cluster.remotes[address] = TestRemote()
        cluster.crash(host)
        cluster.run(.seconds(20))
        #expect(active(cluster) == ["web"])
    }

    // MARK: - Programs there

    private func ask(_ cluster: TestCluster, _ server: String, _ content: XMLElement) -> XMLElement? {
        let before = cluster.remotes[address]?.told.count ?? 0
        cluster.tell(
            XMLElement(
                "lrmd_ipc_proxy", ["lrmd_ipc_op": "new", "lrmd_ipc_session": "s", "lrmd_ipc_server": server]), address)
        cluster.tell(
            XMLElement(
                "lrmd_ipc_proxy",
                [
                    "lrmd_ipc_op": "request", "lrmd_ipc_session": "s", "lrmd_ipc_msg_id": "7",
                    "lrmd_ipc_msg_flags": "768", "lrmd_ipc_user": "root",
                ], children: [XMLElement("lrmd_ipc_msg", children: [content])]), address)
        cluster.run(.milliseconds(500))
        return cluster.remotes[address]?.told.dropFirst(before).last
    }

    @Test func clientOnRemoteNodeCanSetAndQueryAttributes() throws {
        let cluster = try cluster()
        let set = XMLElement("x", ["task": "update", "attr_name": "colour", "attr_value": "blue"])
        let answer = ask(cluster, "attrd", set)
        #expect(answer?["lrmd_ipc_op"] == "response" && answer?["lrmd_ipc_msg_id"] == "7")
        #expect(state(cluster)?.child("transient_attributes")?.firstDescendant(id: "status-r1-colour") != nil)
        let values = ask(cluster, "attrd", XMLElement("x", ["task": "query", "attr_name": "colour"]))
        let node = values?.child("lrmd_ipc_msg")?.children.first?.child("node")
        #expect(node?["attr_host"] == "r1" && node?["attr_value"] == "blue")
    }

    @Test func clientOnRemoteNodeCanReadAndModifyTheCIB() throws {
        let cluster = try cluster()
        let query = XMLElement(
            "x", ["cib_op": "cib_query", "cib_section": "//nvpair[@name='server']", "cib_callopt": "2"])
        let reply = ask(cluster, "cib_rw", query)?.child("lrmd_ipc_msg")?.children.first
        #expect(reply?["cib_rc"] == "0" && reply?.child("cib_calldata")?.children.first?["value"] == address)
        let pair = XMLElement("nvpair", ["id": "nodes-r1-perm", "name": "perm", "value": "7"])
        let set = XMLElement("instance_attributes", ["id": "nodes-r1"], children: [pair])
        let node = XMLElement("node", ["type": "remote", "id": "r1", "uname": "r1"], children: [set])
        let change = XMLElement(
            "x", ["cib_op": "cib_modify", "cib_section": "nodes", "cib_callopt": "1052672"],
            children: [XMLElement("cib_calldata", children: [XMLElement("nodes", children: [node])])])
        let done = ask(cluster, "cib_rw", change)?.child("lrmd_ipc_msg")?.children.first
        #expect(done?["cib_rc"] == "0")
        #expect(cluster[1].document.section(.nodes)?.firstDescendant(id: "nodes-r1-perm")?["value"] == "7")
    }

    /// The programs there say that they are root's.
    @Test func aclsTreatRemoteClientsAsTheUserNamedAfterTheRemoteNode() throws {
        let cluster = try cluster()
        try cluster.configure(
            1,
            "<cluster_property_set id='acl'><nvpair id='acl-on' name='enable-acl' value='true'/></cluster_property_set>",
            in: .clusterOptions)
        cluster.run(.milliseconds(100))
        func reply(_ server: String, _ content: XMLElement) -> XMLElement? {
            ask(cluster, server, content)?.child("lrmd_ipc_msg")?.children.first
        }
        func codes() -> [String?] {
            ["cib_query", "cib_bump"].map { reply("cib_rw", XMLElement("x", ["cib_op": $0]))?["cib_rc"] }
        }
        #expect(codes() == ["-13", "-13"])
        #expect(reply("attrd", XMLElement("x", ["task": "update", "attr_regex": "a"]))?["status"] == "4")
        #expect(reply("crmd", XMLElement("x", ["crm_task": "node-info"]))?.firstDescendant(id: "r1") != nil)
        try cluster.configure(
            1, "<acl_role id='sees'><acl_permission id='all' kind='read' xpath='/cib'/></acl_role>", in: .accessRules)
        try cluster.configure(1, "<acl_target id='r1'><role id='sees'/></acl_target>", in: .accessRules)
        cluster.run(.milliseconds(100))
        #expect(codes() == ["0", "-13"])
        let large = XMLElement("x", ["cib_op": "cib_query", "padding": String(repeating: "x", count: 1 << 17)])
        #expect(ask(cluster, "cib_rw", large)?["lrmd_ipc_op"] == "destroy")
    }

    @Test func clientOnRemoteNodeCannotUseTheScheduler() throws {
        let cluster = try cluster()
        let answer = ask(cluster, "pengine", XMLElement("x", ["crm_task": "pe_calc"]))
        #expect(answer?["lrmd_ipc_op"] == "destroy")
    }
}
