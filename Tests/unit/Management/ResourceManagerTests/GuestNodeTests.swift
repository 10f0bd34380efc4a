import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Virtual machines and containers that the cluster starts and then runs resources in.
@Suite struct GuestNodeTests {
    private func cluster(_ resources: [String], constraint: String = "", daemons: [String]) throws -> TestCluster {
        let cluster = TestCluster(2)
        for daemon in daemons { cluster.remotes[daemon] = TestRemote() }
        cluster.start(1)
        cluster.start(2)
        cluster.run(.milliseconds(100))
        try cluster.configure(
            1,
            """
            <cluster_property_set id="options"><nvpair id="options-fencing" name="stonith-enabled" value="false"/>\
            </cluster_property_set>
            """, in: .clusterOptions)
        for resource in resources { try cluster.configure(1, resource, in: .resources) }
        if !constraint.isEmpty { try cluster.configure(1, constraint, in: .constraints) }
        cluster.run(.seconds(5))
        return cluster
    }

    @Test func resourceOnGuestNodeIsRestartedAfterTheVMRecovers() throws {
        let address = "10.0.0.50"
        let cluster = try cluster(
            [
                """
                <primitive id="vm" class="ocf" provider="test" type="Machine"><meta_attributes id="vm-m">\
                <nvpair id="vm-m-n" name="remote-node" value="guest"/>\
                <nvpair id="vm-m-a" name="remote-addr" value="\(address)"/></meta_attributes></primitive>
                """, #"<primitive id="web" class="ocf" provider="test" type="Service"/>"#,
            ], constraint: #"<rsc_location id="there" rsc="web" node="guest" score="1000"/>"#, daemons: [address])
        #expect(cluster.remotes[address]?.active == ["web"])
        // The guest stops; its daemon responds again once the cluster has restarted it.
        cluster.crashRemote(address)
        cluster.remotes[address]?.isUp = true
        cluster.run(.seconds(10))
        #expect(cluster.operations.count { $0.hasSuffix(" vm start") } == 2)
        #expect(cluster.operations.count { $0 == "guest web start" } == 2)
        #expect(cluster.remotes[address]?.active == ["web"])
        #expect(cluster.violations.isEmpty)
    }

    @Test(arguments: [true, false])
    func bundleNodeLosesItsTransientAttributesWhenItsContainerIsStoppedExternally(isPrivate: Bool) throws {
        let cluster = try cluster(
            [
                """
                <bundle id="web"><podman image="i" replicas="1"/><network control-port="3121"/>\
                <primitive id="in" class="ocf" provider="test" type="Service"/></bundle>
                """
            ], daemons: ["n1", "n2"])
        cluster.setAttribute("5", of: "web-0") { $0.isPrivate = isPrivate }
        #expect(cluster.queriedAttribute(of: "web-0", on: 2) == "5")
        cluster.tell(XMLElement("lrmd_ipc_proxy", ["lrmd_ipc_op": "shutdown_req"]), "n1")
        cluster.crashRemote("n1")
        cluster.remotes["n1"]?.isUp = true
        cluster.run(.seconds(5))
        #expect(cluster.operations.count { $0 == "web-0 in start" } == 2)
        #expect(cluster.queriedAttribute(of: "web-0", on: 2) == nil)
    }

    @Test func bundleStartsItsPrimitiveInEveryReplica() throws {
        let cluster = try cluster(
            [
                """
                <bundle id="web"><podman image="i" replicas="2"/><network control-port="3121"/>\
                <primitive id="in" class="ocf" provider="test" type="Service"/></bundle>
                """
            ], daemons: ["n1", "n2"])
        #expect(cluster.remotes["n1"]?.active == ["in"] && cluster.remotes["n2"]?.active == ["in"])
        #expect(
            cluster.operations.filter { $0.hasSuffix(" in start") }.sorted() == ["web-0 in start", "web-1 in start"])
    }
}
