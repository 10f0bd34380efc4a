import APIMessages
import Agents
import Basics
import CIB
import Incidents
import ResourceManager
import Testing
import XMLTree

@Suite struct ServiceLinkTests {
    /// A group of two addresses, which is tied to n1 as by `crm resource move`.
    private func pair(agent: String = #"provider="lockstep" type="VirtualIP""#) throws -> TestCluster {
        let cluster = try pairWithWeb()
        let members = ["a", "b"].map {
            """
            <primitive id="\($0)" class="ocf" \(agent)><instance_attributes id="\($0)-p">\
            <nvpair id="\($0)-ip" name="ip" value="fd00::\($0)"/></instance_attributes></primitive>
            """
        }
        try cluster.configure(1, "<group id='g'>\(members.joined())</group>", in: .resources)
        try cluster.configure(1, "<rsc_location id='home' rsc='g' node='n1' score='INFINITY'/>", in: .constraints)
        cluster.run()
        return cluster
    }

    private func holders(_ cluster: TestCluster, after dead: [Int: [String]], pendingOn pending: Int? = nil) -> [Int] {
        for (node, resources) in dead.sorted(by: { $0.key > $1.key }) {
            cluster.give(
                node,
                .linksRead(
                    dead: Dictionary(
                        uniqueKeysWithValues: resources.map {
                            ($0, LinkLoss(link: "eth1", isConfirmed: node != pending))
                        })))
        }
        cluster.run()
        return (1...2).filter { cluster.nodes[$0 - 1].active.isSuperset(of: ["a", "b"]) }
    }

    @Test func groupLeavesADeadLinkAndReturnsWithoutAFailure() throws {
        let cluster = try pair()
        #expect(holders(cluster, after: [1: ["b"]]) == [2])
        #expect(cluster[2].status.findings["n1"] == [NodeFinding(subject: "b", kind: .linkDown, detail: "eth1")])
        #expect(holders(cluster, after: [1: []]) == [1])
        #expect(!cluster[1].document.root.compact().contains("fail-count") && cluster.violations.isEmpty)
    }

    @Test func outageOfAnAddressIncludesTheTimeForWhichItsLinkWasDead() throws {
        let cluster = try pair()
        cluster.run(.seconds(10))
        #expect(holders(cluster, after: [1: ["b"]]) == [2])
        var seconds: [String: Int] = [:]
        for event in cluster.nodes[1].events {
            guard case .outage(let event) = event.kind, event.step == .ended else { continue }
            seconds[event.outage.resource] = Int(event.outage.seconds)
        }
        #expect(seconds == ["a": 0, "b": 3])
    }

    @Test(arguments: ["a", "b"]) func groupStaysIfEveryNodeHasADeadLink(other: String) throws {
        let cluster = try pair()
        #expect(holders(cluster, after: [1: ["a"], 2: [other]]) == [1] && !cluster.operations.contains("n1 b stop"))
    }

    @Test func groupNeitherLeavesNorFleesToALinkThatHasOnlyJustLostItsCarrier() throws {
        let cluster = try pair()
        #expect(holders(cluster, after: [1: ["a"]], pendingOn: 1) == [1])
        #expect(holders(cluster, after: [1: ["a"], 2: ["a"]], pendingOn: 2) == [1])
    }

    @Test func groupReturnsOnlyWhenTheCarrierHasBeenBackForAWhile() throws {
        let cluster = try pair()
        #expect(holders(cluster, after: [1: ["a"]]) == [2] && holders(cluster, after: [1: ["a"]], pendingOn: 1) == [2])
    }

    @Test func groupDoesNotReturnToADeadLinkWhenItsOwnDiesToo() throws {
        let cluster = try pair()
        #expect(holders(cluster, after: [1: ["a"]]) == [2] && holders(cluster, after: [2: ["a"]]) == [2])
    }

    @Test func groupStaysIfTheOtherNodeIsInStandby() throws {
        let cluster = try pair()
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: "n2", name: "standby", value: "on", lifetime: .forever)))
        #expect(holders(cluster, after: [1: ["a"]]) == [1])
    }

    /// The service is either in the address's group, or the addresses follow it.
    @Test(arguments: ["a", "web"]) func oldFailuresDoNotKeepAServiceOnADeadLink(service: String) throws {
        let cluster = try pair()
        try cluster.configure(
            1, "<rsc_colocation id='with' rsc='g' with-rsc='web' score='INFINITY'/>", in: .constraints)
        let retry = "<meta_attributes id='m'><nvpair id='retry' name='auto-retry' value='true'/></meta_attributes>"
        try cluster.configure(1, retry, in: .resourceDefaults)
        cluster.behavior = { node, resource, operation in
            node == "n2" && resource == service && operation == "start" ? (1, .milliseconds(10)) : nil
        }
        _ = holders(cluster, after: [1: ["b"]])
        cluster.run(.seconds(600))
        let attempts = cluster.operations.count { $0 == "n2 \(service) start" }
        #expect((3...6).contains(attempts), "the pauses grow")
        #expect(holders(cluster, after: [1: []]) == [1])
        cluster.run(.seconds(3600))
        #expect(
            cluster.operations.count { $0 == "n2 \(service) start" } == attempts, "a working link ends the attempts")

        cluster.behavior = { _, _, _ in nil }
        _ = holders(cluster, after: [1: ["b"]])
        cluster.run(.seconds(20))
        #expect(holders(cluster, after: [:]) == [2] && cluster.violations.isEmpty)
    }

    @Test func ipaddr2IsOnlyReported() throws {
        let cluster = try pair(agent: #"provider="heartbeat" type="IPaddr2""#)
        #expect(holders(cluster, after: [1: ["a"]]) == [1] && cluster[2].status.findings(.linkDown).count == 1)
    }

    @Test func nodeThatJoinsLearnsTheFindings() throws {
        let cluster = try pair()
        cluster.shutDown(2)
        cluster.run()
        #expect(holders(cluster, after: [1: ["a"]]) == [1])
        cluster.start(2)
        #expect(holders(cluster, after: [:]) == [2] && cluster[2].status.findings(.linkDown).count == 1)
    }
}
