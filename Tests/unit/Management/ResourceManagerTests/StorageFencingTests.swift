import Basics
import CIB
import ResourceManager
import Testing

@Suite struct StorageFencingTests {
    @Test(arguments: [false, true]) func majorityTakesOverAfterStorageFencingOnlyIfThatIsAccepted(isAccepted: Bool)
        throws
    {
        let cluster = try clusterWithStorageFencing(isAccepted: isAccepted)
        let owner = try #require(cluster.nodes.firstIndex { $0.active.contains("web") })
        cluster.cut(owner + 1)
        cluster.run(.seconds(60))
        let isRecovered = cluster.nodes.indices.contains { $0 != owner && cluster.nodes[$0].active.contains("web") }
        #expect(isRecovered == isAccepted)
    }
}
