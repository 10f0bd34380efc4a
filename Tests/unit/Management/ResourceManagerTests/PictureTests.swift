import APIMessages
import Basics
import CIB
import CIBReading
import Testing
import XMLTree

@testable import ResourceManager

/// A tool on any member asks the scheduler the same question as the DC does.
@Suite struct PictureTests {
    private final class Inputs { var last: XMLElement? }

    private func recordInputs(of cluster: TestCluster) -> Inputs {
        let inputs = Inputs()
        cluster.observer = { if case .computeSchedule(_, let snapshot, _) = $0 { inputs.last = snapshot } }
        return inputs
    }

    private func picture(on node: Int, _ cluster: TestCluster) -> ClusterPicture {
        ClusterPicture(cluster[node].document, cluster[node].status.facts)
    }

    @Test func memberThatJoinsDuringABackoffKnowsOfIt() throws {
        let cluster = try fencedCluster(3)
        cluster.shutDown(3)
        cluster.run()
        let monitor = XMLElement("op", ["id": "web-monitor", "interval": "100ms"])
        cluster.request(1, .changeCIB([.modify(monitor, in: .section(.resources))], expectedVersion: nil))
        while cluster[1].status.delayedRestarts.first?.wait ?? .zero < .seconds(5), cluster.now < .origin + .seconds(90)
        {
            cluster.lose("web", on: 1)
            cluster.run(.milliseconds(200))
        }
        cluster.start(3)
        cluster.run(.seconds(1))
        try #require(cluster[3].status.delayedRestarts.isEmpty)
        let cib = picture(on: 3, cluster).schedulerCIB(at: CivilClock(now: cluster.wallTime))
        #expect(DelayedStarts(in: cib).contains("web", on: "n1"))
    }

    @Test func previewOfADeletionIsWhatTheDCThenAsks() throws {
        let cluster = try fencedCluster(2)
        let (inputs, before) = (recordInputs(of: cluster), picture(on: 2, cluster))
        cluster.behavior = { _, _, operation in operation == "stop" ? (0, .seconds(5)) : nil }
        let deletions: [CIBOperation] = ["web-home", "web"].map {
            .deleteMatching(xpath: "/cib/configuration//*[@id='\($0)']", all: true)
        }
        cluster.request(2, .changeCIB(deletions, expectedVersion: nil))
        cluster.run(.seconds(1))
        let actual = DeletedResources(in: try #require(inputs.last))
        try #require(actual.operations(of: "web") != nil)
        let preview = before.changed(to: cluster[2].document, at: CivilClock(now: cluster.wallTime))
        #expect(preview.facts.deleted == actual && cluster[2].status.facts.deleted == actual)
    }

    @Test func factsAreReadBackAsTheyWereWritten() throws {
        var facts = ControllerFacts()
        facts.quorum = .lost
        facts.restraints = Set(ControllerFacts.Restraint.allCases)
        facts.holders = [
            .init(NamedNode(id: NodeID(2), name: "n2"), leftRunning: nil),
            .init(NamedNode(id: NodeID(3), name: "n3"), leftRunning: ["web", "db:1"]),
        ]
        facts.unverified = [.init("web", on: "n1")]
        facts.delayedStarts = [.init("db:0", on: "n1")]
        facts.deleted = DeletedResources(
            XMLElement("deleted_resources", children: [XMLElement("operations", ["id": "old"])]))
        #expect(ControllerFacts(try XMLElement(parsing: facts.element.compact())) == facts)
        let visible = facts.visible(nodes: { $0 != "n2" }, resources: { $0 == "web" })
        #expect(visible.element.children.map(\.name).filter { $0 != "restraint" } == ["unverified"])
    }
}
