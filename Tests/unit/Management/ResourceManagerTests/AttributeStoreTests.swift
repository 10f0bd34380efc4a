import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Node attributes that are not written to the CIB, or not yet.
@Suite struct AttributeStoreTests {
    private func pair() -> TestCluster {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.start(2)
        cluster.run(.seconds(1))
        return cluster
    }

    private func set(
        _ value: String?, on node: Int = 1, at place: Int = 1, _ cluster: TestCluster,
        _ edit: (inout NodeAttributeChange) -> Void = { _ in }
    ) {
        var change = NodeAttributeChange(node: "n\(node)", name: "a", value: value, lifetime: .reboot)
        edit(&change)
        let request = cluster.request(place, .setAttribute(change))
        cluster.run(.milliseconds(10))
        #expect(cluster.response(place, request) == .done)
    }

    /// What a client of a node sees: `n1=5 n2=6`.
    private func seen(from node: Int, _ cluster: TestCluster) -> String {
        let request = cluster.request(node, .attributes)
        guard case .elements(let states) = cluster.response(node, request) else { return "nothing" }
        return states.flatMap { state in
            state.children.flatMap(\.children).flatMap(\.children).filter { $0["name"] == "a" }.map {
                "\(state["uname"] ?? "")=\($0["value"] ?? "")"
            }
        }.joined(separator: " ")
    }

    private func recorded(_ cluster: TestCluster, _ node: Int = 1) -> String? {
        let state = cluster[1].document.status.children.first { $0["uname"] == "n\(node)" }
        return state?.child("transient_attributes")?.children.flatMap(\.children).first { $0["name"] == "a" }?["value"]
    }

    /// Many agents may count at once, each on its node: none of them is lost.
    @Test(arguments: [false, true]) func concurrentIncrementsFromSeveralNodesAreAllApplied(isPrivate: Bool) {
        let cluster = pair()
        var requests: [(place: Int, id: RequestID)] = []
        for _ in 1...10 {
            for place in 1...2 {
                var change = NodeAttributeChange(node: "n1", name: "a", value: "value++", lifetime: .reboot)
                change.isPrivate = isPrivate
                requests.append((place, cluster.request(place, .setAttribute(change))))
            }
        }
        cluster.run(.seconds(1))
        #expect(requests.allSatisfy { cluster.response($0.place, $0.id) == .done })
        #expect(seen(from: 2, cluster) == "n1=20")
    }

    @Test func deletedAttributeIsStillListedWithoutValueOnAllNodes() {
        let cluster = pair()
        set("5", cluster)
        set(nil, cluster)
        #expect(recorded(cluster) == nil)
        for node in [1, 2] { #expect(seen(from: node, cluster) == "n1=") }
        cluster.crash(2)
        cluster.run(.seconds(1))
        cluster.start(2)
        cluster.run(.seconds(2))
        #expect(seen(from: 2, cluster) == "n1=")
        set("6", cluster)
        for node in [1, 2] { #expect(seen(from: node, cluster) == "n1=6") }
    }

    @Test func attributeSetForUnknownNodeIsWrittenWhenThatNodeJoins() {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.run(.seconds(1))
        for value in ["1", "value++"] { set(value, on: 2, cluster) { $0.allowsUnknownNode = true } }
        #expect(seen(from: 1, cluster) == "n2=2")
        #expect(recorded(cluster, 2) == nil)
        cluster.start(2)
        cluster.run(.seconds(2))
        for node in [1, 2] { #expect(seen(from: node, cluster) == "n2=2") }
        #expect(recorded(cluster, 2) == "2")
        // It is the node's now, and goes with it.
        cluster.crash(2)
        cluster.run(.seconds(1))
        cluster.start(2)
        cluster.run(.seconds(2))
        #expect(seen(from: 1, cluster) == "")
    }

    @Test func privateAttributeIsReplicatedButNeverWrittenToTheCIB() {
        let cluster = pair()
        let schedules = cluster.scheduleCount
        for value in ["1", "2"] { set(value, cluster) { $0.isPrivate = true } }
        set("7", on: 2, at: 2, cluster) { $0.isPrivate = true }
        cluster.run(.seconds(1))
        #expect(seen(from: 1, cluster) == "n1=2 n2=7")
        #expect(seen(from: 2, cluster) == "n1=2 n2=7")
        #expect(recorded(cluster) == nil)
        #expect(cluster.scheduleCount == schedules)
        // Who is new knows them; of a node that was lost nothing remains.
        cluster.crash(2)
        cluster.run(.seconds(1))
        cluster.start(2)
        cluster.run(.seconds(2))
        #expect(seen(from: 2, cluster) == "n1=2")
        // It stays private, whatever a change says.
        set("3", at: 2, cluster)
        #expect(recorded(cluster) == nil)
        set(nil, cluster)
        #expect(seen(from: 2, cluster) == "n1=")
    }

    @Test func dampenedAttributeIsWrittenOnlyAfterItStopsChanging() {
        let cluster = pair()
        func change(_ value: String) {
            set(value, cluster) { change in
                change.part = .both
                change.delay = .seconds(5)
            }
        }
        change("1000")
        #expect(seen(from: 2, cluster) == "n1=1000")
        #expect(recorded(cluster) == nil)
        cluster.run(.seconds(5))
        #expect(recorded(cluster) == "1000")
        let schedules = cluster.scheduleCount
        // Half a second without the gateway.
        change("0")
        cluster.run(.milliseconds(500))
        change("1000")
        cluster.run(.seconds(20))
        #expect(recorded(cluster) == "1000")
        #expect(cluster.scheduleCount == schedules)
        // Each change restarts the delay.
        for value in ["1", "2", "3"] {
            set(value, cluster)
            cluster.run(.seconds(3))
        }
        #expect(recorded(cluster) == "1000")
        cluster.run(.seconds(3))
        #expect(recorded(cluster) == "3")
        #expect(cluster.scheduleCount == schedules + 1)
    }

    @Test func settingDampeningToZeroWritesThePendingValue() {
        let cluster = pair()
        set("1", cluster) { change in
            change.part = .both
            change.delay = .seconds(60)
        }
        set(nil, cluster) { change in
            change.part = .delay
            change.delay = .zero
        }
        cluster.run(.milliseconds(100))
        #expect(recorded(cluster) == "1")
        set("2", cluster)
        cluster.run(.milliseconds(100))
        #expect(recorded(cluster) == "2")
    }

    @Test func newDCWritesTheDampenedValueLeftPendingByTheOldDC() {
        let cluster = TestCluster(3)
        for node in 1...3 { cluster.start(node) }
        cluster.run(.seconds(1))
        set("1", on: 2, cluster) { change in
            change.part = .both
            change.delay = .seconds(5)
        }
        cluster.run(.seconds(3))
        cluster.killDaemon(1)
        cluster.run(.seconds(10))
        let states = cluster[2].document.status.compact()
        #expect(states.contains("name=\"a\" value=\"1\""))
    }

    @Test func privateAttributesSurvivePartitionAndMerge() {
        let cluster = pair()
        set("1", on: 1, cluster) { $0.isPrivate = true }
        set("2", on: 2, cluster) { $0.isPrivate = true }
        cluster.cut(2)
        cluster.run(.milliseconds(100))
        cluster.healPartition()
        cluster.run(.seconds(1))
        #expect(seen(from: 1, cluster) == "n1=1 n2=2")
        #expect(seen(from: 2, cluster) == "n1=1 n2=2")
    }

    @Test func attributeAlreadyInTheCIBCannotBecomePrivate() {
        let cluster = pair()
        set("1", cluster)
        set("2", cluster) { $0.isPrivate = true }
        #expect(recorded(cluster) == "2")
        let schedules = cluster.scheduleCount
        set("2", cluster)
        cluster.run(.seconds(1))
        #expect(cluster.scheduleCount == schedules)
    }

    @Test func nodeAttributeStaysInItsNamedSetWhenUpdated() {
        let cluster = pair()
        for node in [1, 2] { set("1", on: node, cluster) { $0.set = "site" } }
        set("2", cluster)
        #expect(recorded(cluster) == "2")
        #expect(recorded(cluster, 2) == "1")
        #expect(cluster[1].document.status.compact().contains("<instance_attributes id=\"site\">"))
        set(nil, cluster)
        #expect(recorded(cluster) == nil)
        #expect(recorded(cluster, 2) == "1")
    }

    /// What the scheduler counts with when it places resources.
    @Test func utilizationAttributeIsWrittenToTheUtilizationElement() {
        let cluster = pair()
        set("8", cluster) { $0.isUtilization = true }
        #expect(cluster[1].document.status.compact().contains("<utilization id=\"status-1-utilization\"><nvpair"))
        #expect(recorded(cluster) == "8")
        set(nil, cluster) { $0.isUtilization = true }
        #expect(recorded(cluster) == nil)
    }
}
