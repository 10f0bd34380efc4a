import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

@Suite struct MissingDataTests {
    @Test(arguments: [false, true])
    func applicationReturnsOnlyToTheDiskThatHasItsData(hasNewDisk: Bool) throws {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        try cluster.disableFencing()
        try cluster.configure(
            1, #"<primitive id="app" class="ocf" provider="heartbeat" type="Dummy"/>"#, in: .resources)
        try cluster.configure(
            1,
            """
            <rsc_location id="app-stays-with-its-data" rsc="app"><rule id="r" score="-INFINITY">\
            <expression id="e" attribute="#uname" operation="ne" value="n2"/></rule></rsc_location>
            """, in: .constraints)
        cluster.run(.seconds(2))
        #expect(cluster.nodes[1].active == ["app"])
        cluster.crash(2)
        cluster.run(.seconds(2))
        if hasNewDisk { (cluster.nodes[1].disk, cluster.nodes[1].lineage) = (nil, .none) }
        // The second boot finds the cluster's CIB on the new disk.
        for _ in 1...2 {
            cluster.start(2)
            var hasRun = false
            for _ in 1...500 {
                cluster.run(.milliseconds(10))
                hasRun = hasRun || cluster.nodes[1].active.contains("app")
            }
            #expect(hasRun == !hasNewDisk && cluster.nodes[0].active.isEmpty)
            cluster.crash(2)
            cluster.run(.seconds(2))
        }
    }
}
