import APIMessages
import Basics
import NetworkConditions
import Testing
import ToolSupport

@Suite struct NetworkCommandTests {
    /// Three members, of which n2 and n3 reach each other only through n1.
    private func bridgedCluster() throws -> TestCluster {
        var fault = NetworkFault(.down, nodes: ["n2"], peers: ["n3"], links: [0], route: .relay)
        fault.relays = ["n1"]
        var status = NodeStatus(node: "n1", members: ["n1", "n2", "n3"])
        status.network = NetworkCondition(faults: [fault], reportingNodes: status.members, links: [0])
        let cluster = try TestCluster()
        cluster.activities = [status]
        return cluster
    }

    private func map(_ names: [String]) -> NetworkMap {
        let paths = names.flatMap { from in
            names.filter { $0 != from }.map { to in
                let isBroken = Set([from, to]) == Set(names[1...2])
                var link = LinkReading(number: 0, state: isBroken ? .down : .up)
                (link.roundTrip, link.mtu, link.isInUse) = (.microseconds(180), 1500, !isBroken)
                return NetworkMap.Path(from: from, to: to, relay: isBroken ? names[0] : nil, links: [link])
            }
        }
        return NetworkMap(nodes: names.map { .init(name: $0) }, paths: paths)
    }

    @Test func statusNamesTheFaultAndTheEssentialRelay() throws {
        let output = try run("status", on: bridgedCluster()).output
        #expect(
            output.contains(
                "n2 cannot reach n3 on link 0; traffic goes through n1. For details, run: crm cluster network"))
        #expect(output.contains("n1 is an essential relay: without it, n2 cannot reach n3."))
    }

    @Test func essentialRelayIsStoppedOnlyWithForce() throws {
        let cluster = try bridgedCluster()
        for command in ["stop-node", "cluster stop", "cluster restart"] {
            let outcome = try run(command, on: cluster)
            #expect(outcome.status != 0 && outcome.errors.contains("n1 is an essential relay") && cluster.calls.isEmpty)
        }
        #expect(try run("--force stop-node", on: cluster).errors.contains("essential") && cluster.calls == ["shutdown"])
    }

    @Test func commandSaysIfThereIsNoMatrix() throws {
        let outcome = try run("cluster network", on: TestCluster())
        #expect(outcome.status != 0 && outcome.errors.contains("n1 has no link matrix"))
    }

    @Test func smallGridHasWords() {
        #expect(
            NetworkGrid(map(["n1", "n2", "n3"]), width: 80).grids == [
                "Link 0", "from \\ to  n1      n2      n3", "n1                 0.2 ms  0.2 ms",
                "n2         0.2 ms          via n1", "n3         0.2 ms  via n1", "",
            ])
    }

    @Test(arguments: [9, 32, 64]) func largeGridFitsTheTerminal(count: Int) {
        let grid = NetworkGrid(map((1...count).map { "database-server-\($0).example.org" }), width: 80)
        #expect(grid.grids.allSatisfy { $0.count <= 80 })
        #expect(grid.grids.joined().count { $0 == "R" } == 3)  // Two cells and the legend.
        #expect(grid.table(of: []).omitted == count * (count - 1) - 2)
    }
}
