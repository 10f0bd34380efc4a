import Basics
import CIB
import Testing
import XMLTree

@testable import ResourceManager

/// The rules under "Second copies" in docs/explanation/recovery.md.
@Suite struct SecondCopyTests {
    /// A pair in which `shop` has run on n1, and has been moved to n2.
    private func movedShop(meta: [String: String] = [:]) throws -> TestCluster {
        let cluster = try fencedCluster(2)
        let pairs = meta.map { "<nvpair id='shop-\($0)' name='\($0)' value='\($1)'/>" }.joined()
        try cluster.configure(1, "<rsc_location id='home' rsc-pattern='shop' node='n1' score='9'/>", in: .constraints)
        try cluster.configure(
            1,
            """
            <primitive id="shop" class="ocf" provider="test" type="Service">\
            <meta_attributes id="shop-m">\(pairs)</meta_attributes></primitive>
            """, in: .resources)
        cluster.run()
        try #require(cluster.nodes[0].active.contains("shop"))
        try cluster.configure(1, "<rsc_location id='move' rsc='shop' node='n2' score='99'/>", in: .constraints)
        cluster.run()
        try #require(places(cluster) == ["n2"])
        cluster.operations = []
        return cluster
    }

    private func places(_ cluster: TestCluster) -> [String] {
        (1...2).filter { cluster.nodes[$0 - 1].active.contains("shop") }.map(cluster.name)
    }

    private func changes(_ cluster: TestCluster) -> [String] {
        cluster.operations.filter { $0.contains(" shop ") && !$0.hasSuffix("monitor") }
    }

    @Test(arguments: [25, 3600]) func copyThatReturnsIsStoppedAndTheHealthyOneIsLeftAlone(seconds: Int) throws {
        let cluster = try movedShop()
        cluster.run(.seconds(seconds))
        cluster.nodes[0].active.insert("shop")
        cluster.run(.seconds(65))
        #expect(places(cluster) == ["n2"])
        #expect(changes(cluster) == ["n1 shop stop"])
    }

    @Test func multipleActiveDecidesIfItIsSet() throws {
        let cluster = try movedShop(meta: ["multiple-active": "stop_start"])
        cluster.nodes[0].active.insert("shop")
        cluster.run(.seconds(20))
        #expect(changes(cluster).sorted() == ["n1 shop stop", "n2 shop start", "n2 shop stop"])
    }

    @Test func resourceCanOptOut() throws {
        let cluster = try movedShop(meta: ["monitor-on-event": "false"])
        cluster.run(.seconds(120))
        #expect(!cluster.operations.contains("n1 shop monitor"))
    }

    @Test func errorOfASearchLeavesNoTrace() throws {
        let cluster = try movedShop()
        let status = cluster[1].document.history(of: "shop", on: NodeStateID(cluster.nodes[0].id))
        cluster.behavior = { node, resource, _ in node == "n1" && resource == "shop" ? (1, .milliseconds(10)) : nil }
        cluster.run(.seconds(30))
        #expect(cluster.operations.contains("n1 shop monitor") && changes(cluster).isEmpty)
        #expect(cluster[1].document.history(of: "shop", on: NodeStateID(cluster.nodes[0].id)) == status)
    }

    @Test func agentThatAlwaysSeesACopyIsNotAskedToStopItForever() throws {
        let cluster = try movedShop()
        cluster.behavior = { _, resource, _ in resource == "shop" ? (0, .milliseconds(10)) : nil }
        cluster.run(.seconds(1500))
        #expect(changes(cluster) == Array(repeating: "n1 shop stop", count: 3))
    }

    @Test func failoverDoesNotWaitForASearchThatHangs() throws {
        let cluster = try movedShop()
        cluster.behavior = { node, resource, operation in
            (node, resource, operation) == ("n1", "shop", "monitor") ? (7, .seconds(3600)) : nil
        }
        cluster.run(.seconds(15))
        try #require(cluster.operations.contains("n1 shop monitor"))
        cluster.change([.deleteMatching(xpath: "//rsc_location[@id='move']")])
        cluster.run()
        #expect(places(cluster) == ["n1"])
    }
}
