import APIMessages
import Agents
import Basics
import CIB
import ResourceManager
import TestSupport
import Testing

/// A member is fenced after a failed stop, and its clone instance ends with it.
@Suite struct OwedNotificationsTests {
    private static let clone = """
        <clone id="all"><meta_attributes id="all-meta"><nvpair id="all-notify" name="notify" value="true"/>\
        </meta_attributes><primitive id="db" class="ocf" provider="lockstep" type="Dummy"/></clone>
        """

    /// Runs a pair in which the DC has just begun to fence n2.
    private func pairDuringFencing(prepare: (TestCluster) -> Void) throws -> TestCluster {
        let cluster = try fencedCluster(2)
        try cluster.configure(1, Self.clone, in: .resources)
        cluster.run()
        prepare(cluster)
        cluster.behavior = { node, resource, operation in
            node == "n2" && resource == "db" && operation == "stop" ? (1, .milliseconds(10)) : nil
        }
        try cluster.configure(1, #"<rsc_location id="ban" rsc="all" node="n2" score="-INFINITY"/>"#, in: .constraints)
        cluster.run(until: { cluster.operations.contains("n1 fences n2") })
        return cluster
    }

    /// Counts the post-stop notifications that n1 runs from now on.
    private func countNotifications(in cluster: TestCluster) -> () -> Int {
        var count = 0
        cluster.observer = { effect in
            guard case .runAgent(_, let invocation) = effect else { return }
            let values = ["type", "operation", "stop_uname"].map { name in
                invocation.environment.first { $0.name == "OCF_RESKEY_CRM_meta_notify_\(name)" }?.value
            }
            if values == ["post", "stop", "n2"] { count += 1 }
        }
        return { count }
    }

    @Test(arguments: sweep([0, 5, 15, 25, 40]), sweep([0, 1, 10, 20, 30, 45, 60, 200]))
    func survivorIsNotifiedOnceWheneverTheSchedulerRunsAgain(schedulerTime: Int, fencingTime: Int) throws {
        let cluster = try pairDuringFencing { cluster in
            cluster.scheduleDuration = .milliseconds(schedulerTime)
            cluster.fenceBehavior = { _ in (0, .milliseconds(fencingTime)) }
        }
        let count = countNotifications(in: cluster)
        cluster.run()
        #expect(count() == 1)
        #expect(cluster[1].status.activity == .idle)
    }

    @Test func survivorIsNotNotifiedUntilTheFencingHasSucceeded() throws {
        let cluster = try pairDuringFencing { $0.fenceBehavior = { _ in (1, .milliseconds(20)) } }
        let count = countNotifications(in: cluster)
        cluster.crash(2)
        cluster.run()
        #expect(count() == 0)
        cluster.fenceBehavior = { _ in (0, .milliseconds(20)) }
        cluster.run(.seconds(120))
        #expect(count() == 1)
    }
}
