import Agents
import Basics
import CIB
import ResourceManager
import Testing

@Suite struct LastInstanceTests {
    @Test(arguments: [true, false]) func onlyTheLastInstanceIsRestartedAtOnce(isKept: Bool) throws {
        let cluster = try pairWithWeb()
        try cluster.configure(
            1,
            """
            <clone id="c"><meta_attributes id="m"><nvpair id="m1" name="migration-threshold" value="1"/>\
            <nvpair id="m2" name="keep-last-instance" value="\(isKept)"/></meta_attributes>\
            <primitive id="p" class="ocf" provider="lockstep" type="Dummy"><operations>\
            <op id="p-monitor" name="monitor" interval="60s"/></operations></primitive></clone>
            """, in: .resources)
        cluster.run()
        func holders(afterCrashOn node: Int) -> [Int] {
            cluster.lose("p", on: node)
            cluster.give(node, .resourceChanged(ResourceEvent("p", reason: "its process exited")))
            cluster.run(.seconds(1))
            return (1...2).filter { cluster.nodes[$0 - 1].active.contains("p") }
        }
        #expect(holders(afterCrashOn: 1) == [2])
        #expect(holders(afterCrashOn: 2).isEmpty != isKept)
        let count = cluster.operations.count { $0.hasSuffix("p stop") }
        cluster.run(.seconds(3))
        #expect(cluster.operations.count { $0.hasSuffix("p stop") } == count, "a healthy instance is not stopped")
    }
}
