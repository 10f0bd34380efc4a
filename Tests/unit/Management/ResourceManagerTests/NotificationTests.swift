import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

@Suite struct NotificationTests {
    private func pair(_ clone: String) throws -> TestCluster {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.start(2)
        cluster.run(.milliseconds(100))
        try cluster.disableFencing()
        try cluster.configure(1, clone, in: .resources)
        return cluster
    }

    private func clone(_ name: String, _ meta: String, _ operations: String = "") -> String {
        """
        <\(name) id="c"><meta_attributes id="c-m">\(meta)</meta_attributes>\
        <primitive id="db" class="ocf" provider="lockstep" type="Stateful"><operations>\(operations)</operations></primitive></\(name)>
        """
    }

    private let notify = "<nvpair id=\"c-m-n\" name=\"notify\" value=\"true\"/>"

    /// Agents of databases set their promotion score while they start; that asks for another schedule.
    @Test func postStartNotificationIsSentEvenIfTheTransitionIsReplaced() throws {
        let cluster = try pair(clone("clone", notify))
        cluster.behavior = { _, _, operation in operation == "start" ? (0, .milliseconds(300)) : nil }
        cluster.run(.milliseconds(200))
        #expect(cluster.operations.filter { $0.hasSuffix("start") }.count == 2)
        for node in ["n1", "n2"] {
            cluster.request(
                1, .setAttribute(NodeAttributeChange(node: node, name: "master-db", value: "5", lifetime: .reboot)))
        }
        cluster.run(.seconds(2))
        let notifications = cluster.operations.filter { $0.hasSuffix("notify") }
        #expect(notifications.sorted() == ["n1 db notify", "n2 db notify"])
        #expect(cluster.operations.filter { $0.hasSuffix("start") }.count == 2)
        #expect(cluster[1].status.activity == .idle)
    }

    @Test(arguments: [1, 5, 7] as [Int32])
    func failedNotificationDoesNotBlockASwitchover(code: Int32) throws {
        let cluster = try pair(clone("master", notify))
        func prefer(_ node: String, score: String) {
            cluster.request(
                1, .setAttribute(NodeAttributeChange(node: node, name: "master-db", value: score, lifetime: .reboot)))
            cluster.run(.seconds(2))
        }
        prefer("n1", score: "5")
        cluster.behavior = { _, _, operation in operation == "notify" ? (code, .milliseconds(10)) : nil }
        cluster.operations = []
        prefer("n2", score: "100")
        #expect(cluster.operations.filter { !$0.hasSuffix("notify") } == ["n1 db demote", "n2 db promote"])
        #expect(cluster[1].status.activity == .idle)
    }

    /// What a configuration of 2013 says is done as if it had been said today.
    @Test func legacyMasterResourceIsPromoted() throws {
        let cluster = try pair(clone("master", notify))
        cluster.run(.seconds(1))
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: "n2", name: "master-db", value: "5", lifetime: .reboot)))
        cluster.run(.seconds(2))
        #expect(cluster.operations.filter { $0.hasSuffix("promote") } == ["n2 db promote"])
    }

    @Test func monitorResumesAfterOnFailDemoteAndRepromotion() throws {
        let cluster = try pair(
            clone(
                "clone", "<nvpair id=\"c-m-p\" name=\"promotable\" value=\"true\"/>",
                "<op id=\"m\" name=\"monitor\" interval=\"10s\" role=\"Promoted\" on-fail=\"demote\"/>"))
        var isHealthy = true
        var promoted = false
        cluster.behavior = { node, _, operation in
            guard node == "n1" else { return nil }
            switch operation {
            case "promote": promoted = true
            case "demote": promoted = false
            case "monitor" where promoted:
                defer { isHealthy = true }
                return (isHealthy ? 8 : 1, .milliseconds(10))
            default: break
            }
            return nil
        }
        cluster.run(.seconds(1))
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: "n1", name: "master-db", value: "5", lifetime: .reboot)))
        cluster.run(.seconds(1))
        #expect(promoted)
        isHealthy = false
        let before = cluster.operations.count
        cluster.run(.seconds(11))
        #expect(
            Array(cluster.operations[before...].prefix(4)) == [
                "n1 db monitor", "n1 db demote", "n1 db promote", "n1 db monitor",
            ])
        #expect(cluster[1].status.activity == .idle)
    }
}
