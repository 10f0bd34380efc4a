import APIMessages
import Basics
import CIB
import Testing
import XMLTree

@testable import ResourceManager

/// The CIB must come to show what the monitors see, whatever has happened to earlier records.
@Suite struct DisagreementTests {
    private func set(_ name: String, _ value: String, in cluster: TestCluster) {
        let pair = XMLElement("nvpair", ["id": "web-\(name)", "name": name, "value": value])
        let meta = XMLElement("meta_attributes", ["id": "web-meta"], children: [pair])
        let edit = CIBOperation.modify(
            XMLElement("primitive", ["id": "web"], children: [meta]), in: .section(.resources))
        cluster.request(1, .changeCIB([edit], expectedVersion: nil))
        cluster.run()
    }

    private func failCount(_ cluster: TestCluster) -> String? {
        cluster[1].document.transientAttribute("fail-count-web#monitor_10000", of: NodeID(1))
    }

    @Test func failureDoesNotExpireBeforeItHasBeenRecovered() throws {
        let cluster = try pairWithWeb()
        set("failure-timeout", "5s", in: cluster)
        set("is-managed", "false", in: cluster)
        cluster.lose("web", on: 1)
        cluster.run(.seconds(30))
        let version = cluster[1].document.version
        cluster.run(.seconds(1000))
        #expect(cluster[1].document.version == version)
        set("is-managed", "true", in: cluster)
        #expect(cluster.nodes[0].active == ["web"])
        cluster.run(.seconds(10))
        #expect(failCount(cluster) == nil, "it expires after the recovery")
    }

    @Test func failureWhoseRecordIsDeletedIsReportedAgain() throws {
        let cluster = try pairWithWeb()
        set("is-managed", "false", in: cluster)
        cluster.lose("web", on: 1)
        cluster.run(.seconds(30))
        let deletion = CIBOperation.deleteMatching(xpath: "//lrm_rsc_op[@id='web_last_failure_0']")
        cluster.request(2, .changeCIB([deletion], expectedVersion: nil))
        cluster.run(.seconds(11))
        set("is-managed", "true", in: cluster)
        #expect(cluster.nodes[0].active == ["web"])
    }

    @Test(arguments: [-7200, -360, 7200] as [Int64])
    func failureIsRecoveredAndExpiresOnTimeWhateverItsNodesClockShows(error: Int64) throws {
        let cluster = TestCluster(2)
        cluster.clockErrors = [1: error]
        for node in [2, 1] {
            cluster.start(node)
            cluster.run(.milliseconds(100))
        }
        try cluster.addWeb()
        set("failure-timeout", "60s", in: cluster)
        try #require(cluster[1].status.controller == "n2" && cluster.nodes[0].active == ["web"])
        cluster.lose("web", on: 1)
        cluster.run(.seconds(9))
        #expect(cluster.nodes[0].active == ["web"])
        cluster.run(.seconds(55))
        #expect(failCount(cluster) == "1")
        cluster.run(.seconds(8))
        #expect(failCount(cluster) == nil)
    }
}
