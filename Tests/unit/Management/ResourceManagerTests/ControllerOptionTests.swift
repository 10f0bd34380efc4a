import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Cluster options that only the controller uses, and how they change the cluster's behavior.
@Suite struct ControllerOptionTests {
    private func document(_ option: String, _ value: String) throws -> CIBDocument {
        let text = """
            <cib validate-with="none" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
            <cluster_property_set id="o"><nvpair id="o-1" name="\(option)" value="\(value)"/></cluster_property_set></crm_config>
            <nodes/><resources>\(fenceDevice)</resources><constraints/></configuration><status/></cib>
            """
        return try CIBDocument(try XMLElement(parsing: text))
    }

    @Test(arguments: [("2s", true), ("30s", false)])
    func nodeMissingAtStartupIsFencedOnlyAfterDCDeadtime(wait: String, isFenced: Bool) throws {
        let cluster = TestCluster(3)
        let document = try document("dc-deadtime", wait)
        for node in 1...2 { cluster.start(node, document: document) }
        cluster.run(.seconds(10))
        #expect(cluster.operations.contains { $0.hasSuffix("fences n3") } == isFenced)
    }

    @Test func nodeOverTheLoadThresholdRunsFewerActions() throws {
        func starts(threshold: String) throws -> Int {
            let cluster = TestCluster(1)
            cluster.behavior = { _, _, operation in operation == "start" ? (0, .seconds(10)) : nil }
            cluster.start(1, document: try document("load-threshold", threshold))
            cluster.run(.seconds(1))
            cluster.give(1, .loadMeasured(3))
            let services = try (1...4).map { number in
                let service = #"<primitive id="s\#(number)" class="ocf" provider="lab" type="service"/>"#
                return CIBOperation.create(try XMLElement(parsing: service), in: .section(.resources))
            }
            cluster.request(1, .changeCIB(services, expectedVersion: nil))
            cluster.run(.seconds(8))
            return cluster.operations.count { $0.hasSuffix("start") }
        }
        #expect(try starts(threshold: "50%") < starts(threshold: "500%"))
    }

    @Test(arguments: [("0", 2, 16), ("0", 12, 24), ("5", 12, 5)])
    func actionLimitScalesWithCPUCountUnlessNodeActionLimitIsSet(limit: String, processors: Int, expected: Int) throws {
        let cluster = TestCluster(2)
        cluster.processors[2] = processors
        cluster.behavior = { _, _, operation in operation == "start" ? (0, .seconds(10)) : nil }
        for node in 1...2 { cluster.start(node, document: try document("node-action-limit", limit)) }
        cluster.run(.seconds(15))
        let services = try (1...60).map { number in
            let service = #"<primitive id="s\#(number)" class="ocf" provider="lab" type="service"/>"#
            return CIBOperation.create(try XMLElement(parsing: service), in: .section(.resources))
        }
        let before = cluster.operations.count
        cluster.request(1, .changeCIB(services, expectedVersion: nil))
        cluster.run(.seconds(8))
        let starts = cluster.operations[before...].filter { $0.hasSuffix("start") }
        #expect(starts.count { $0.contains("n2") } == expected)
    }

    @Test func failingFencingIsRetriedLessOftenAfterMaxAttempts() throws {
        func attempts(most: String) throws -> Int {
            let cluster = TestCluster(3)
            cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
            let document = try document("fencing-max-attempts", most)
            for node in 1...3 { cluster.start(node, document: document) }
            cluster.run(.seconds(5))
            cluster.crash(3)
            cluster.run(.seconds(25))
            return cluster.operations.count { $0.hasSuffix("fences n3") }
        }
        #expect(try attempts(most: "1") < attempts(most: "10"))
    }
}
