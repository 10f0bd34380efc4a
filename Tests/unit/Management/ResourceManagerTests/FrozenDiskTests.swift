import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

@Suite struct FrozenDiskTests {
    /// The standby of a node that joins is a change of the configuration, for which the next schedule waits.
    @Test func schedulingContinuesWhileTheDCsDiskIsHung() throws {
        let cluster = try pairWithWeb()
        cluster.nodes[0].isDiskFrozen = true
        cluster.crash(2)
        cluster.run(.milliseconds(500))
        cluster.startsInStandby = true
        cluster.start(2)
        cluster.run(.seconds(1))
        #expect(cluster[1].status.diskFailures.isEmpty, "no write has timed out yet")
        #expect(cluster[1].status.activity == .idle && cluster.operations.contains("n2 web monitor"))
    }

    @Test func responseToCIBChangeNamesTheNodeWhoseDiskIsHung() throws {
        let cluster = try pairWithWeb()
        cluster.nodes[1].isDiskFrozen = true
        for _ in 1...2 {
            let change = NodeAttributeChange(node: "n1", name: "data", value: "LATEST", lifetime: .forever)
            let request = cluster.request(1, .setAttribute(change))
            cluster.run(CIBReplica.storeTimeout + .seconds(1))
            guard case .changed(_, isDurable: false, let failures) = cluster.nodes[0].responses[request] else {
                Issue.record("\(String(describing: cluster.nodes[0].responses[request]))")
                return
            }
            #expect(failures.map(\.node) == ["n2"] && failures == cluster[1].status.diskFailures)
        }
    }
}
