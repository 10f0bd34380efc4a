import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Replication
import Testing
import XMLTree

@testable import ResourceManager

/// A node comes back before it has been fenced, and the cluster has changed in the meantime.
@Suite struct JoiningTests {
    enum Absence: CaseIterable {
        case pause, partition, crash

        /// Takes the first node away while the others do something, and brings it back.
        func happen(to cluster: TestCluster, meanwhile: () -> Void = {}) {
            switch self {
            case .pause: cluster.pause(1, for: .seconds(2), meanwhile: meanwhile)
            case .partition, .crash:
                if self == .crash { cluster.killDaemon(1) } else { cluster.cut(1) }
                cluster.run(.seconds(1))
                meanwhile()
                cluster.run(.seconds(1))
                if self == .crash { cluster.start(1) } else { cluster.healPartition() }
            }
            cluster.run(.seconds(5))
        }
    }

    private static func service(_ id: String, state: String = "a", timeouts: String = "") -> String {
        """
        <primitive id="\(id)" class="ocf" provider="test" type="Service"><instance_attributes id="\(id)-p">\
        <nvpair id="\(id)-s" name="state" value="\(state)"/></instance_attributes><operations>\(timeouts)</operations>\
        </primitive>
        """
    }

    /// Three nodes that freeze without quorum and cannot fence. The second is the DC, and `web` prefers the first.
    private func cluster(_ web: String = service("web")) throws -> TestCluster {
        let cluster = TestCluster(3)
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        for number in [2, 3, 1] {
            cluster.start(number)
            cluster.run(.milliseconds(100))
        }
        let options = [("no-quorum-policy", "freeze"), ("cluster-delay", "2s")].map {
            "<nvpair id='o-\($0)' name='\($0)' value='\($1)'/>"
        }
        try cluster.configure(
            2, "<cluster_property_set id='o'>\(options.joined())</cluster_property_set>", in: .clusterOptions)
        try cluster.configure(2, fenceDevice, in: .resources)
        try cluster.configure(2, "<rsc_location id='home' rsc-pattern='^web' node='n1' score='9'/>", in: .constraints)
        try cluster.configure(2, web, in: .resources)
        cluster.run(.seconds(1))
        try #require(cluster.nodes[0].active == ["web"])
        cluster.operations = []
        return cluster
    }

    private func replaceWeb(with definition: String, in cluster: TestCluster) {
        guard let element = try? XMLElement(parsing: definition) else { preconditionFailure("invalid XML") }
        let new = CIBOperation.create(element, in: .section(.resources))
        cluster.request(2, .changeCIB([.deleteMatching(xpath: "//primitive[@id='web']"), new], expectedVersion: nil))
    }

    private func changes(_ cluster: TestCluster) -> [String] {
        cluster.operations.filter { !$0.hasSuffix("monitor") && !$0.contains("fences") }
    }

    // MARK: - The inventory

    @Test(arguments: Absence.allCases)
    func renamedResourceIsStoppedBeforeItStartsUnderItsNewName(absence: Absence) throws {
        let cluster = try cluster()
        absence.happen(to: cluster) { replaceWeb(with: Self.service("shop"), in: cluster) }
        #expect(changes(cluster).map { $0.dropFirst(3) } == ["web stop", "shop start"])
        #expect(cluster.states["n1 web"] == [], "it is stopped with the parameters that it runs with")
    }

    @Test(arguments: Absence.allCases)
    func changedParameterTakesEffectAndLeavesNothingBehind(absence: Absence) throws {
        let cluster = try cluster()
        absence.happen(to: cluster) { replaceWeb(with: Self.service("web", state: "b"), in: cluster) }
        #expect(cluster.states == ["n1 web": ["b"]])
    }

    @Test(arguments: Absence.allCases) func unchangedResourceIsOnlyProbed(absence: Absence) throws {
        let cluster = try cluster()
        absence.happen(to: cluster)
        #expect(cluster.operations.filter { $0.contains("web") } == ["n1 web monitor"])
        #expect(cluster[2].document.history(of: "web", on: NodeID(1))?.element["unverified"] == "false")
        let version = cluster[2].document.version
        cluster.run(.seconds(1000))
        #expect(cluster[2].document.version == version, "an idle cluster writes nothing")
    }

    @Test(arguments: Absence.allCases) func resourceWithoutMonitorThatHasDiedIsStarted(absence: Absence) throws {
        let cluster = try cluster()
        absence.happen(to: cluster) { cluster.lose("web", on: 1) }
        #expect(changes(cluster) == ["n1 web stop", "n1 web start"])
    }

    @Test func serviceThatWasRestartedByHandWithTheNewParametersIsAdopted() throws {
        let cluster = try cluster()
        Absence.crash.happen(to: cluster) {
            replaceWeb(with: Self.service("web", state: "b"), in: cluster)
            cluster.states["n1 web"] = ["b"]
        }
        #expect(changes(cluster).isEmpty)
    }

    @Test func objectionToTheOldParametersFencesNobodyAndEndsWithACleanup() throws {
        let cluster = try cluster(Self.service("web", state: "old"))
        cluster.setOption("maintenance-mode", "true")
        cluster.lose("web", on: 1)
        cluster.refusedStates = ["old": 2]
        replaceWeb(with: Self.service("web", state: "b"), in: cluster)
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        cluster.setOption("maintenance-mode", "false")
        #expect(cluster.operations.filter { !$0.hasSuffix("monitor") } == ["n1 web stop"])
        cluster.refusal(of: .cleanup(resource: "web", node: nil))
        #expect(cluster.states["n1 web"]?.contains("b") == true)
    }

    @Test(arguments: [1, 6] as [Int32], [false, true]) func correctedTypoFencesNobody(code: Int32, refreshes: Bool)
        throws
    {
        let cluster = try cluster()
        cluster.setOption("maintenance-mode", "true")
        cluster.refusedStates = ["typo": code]
        try cluster.configure(2, Self.service("logs", state: "typo"), in: .resources)
        cluster.run(.seconds(1))
        cluster.change([.replace(try XMLElement(parsing: Self.service("logs", state: "b")), in: .section(.resources))])
        if refreshes { cluster.refusal(of: .refresh(resource: "logs", node: nil)) }
        cluster.setOption("maintenance-mode", "false")
        cluster.run(.seconds(5))
        #expect(!cluster.operations.contains { $0.contains("fences") })
        // A general error does not tell whether something runs with the old parameters.
        if code == 1 { cluster.refusal(of: .cleanup(resource: "logs", node: nil)) }
        #expect(cluster.nodes.contains { $0.active.contains("logs") })
    }

    @Test func deletedResourceThatHasBeenUninstalledFencesNobody() throws {
        let cluster = try cluster()
        Absence.crash.happen(to: cluster) {
            replaceWeb(with: Self.service("shop"), in: cluster)
            cluster.behavior = { _, resource, _ in resource == "web" ? (5, .zero) : nil }
        }
        #expect(changes(cluster) == ["n1 web stop"])
        cluster.refusal(of: .cleanup(resource: "web", node: nil))
        #expect(changes(cluster).map { $0.dropFirst(3) } == ["web stop", "web stop", "shop start"])
        cluster.operations = []
        cluster.run(.seconds(60))
        #expect(cluster.operations.isEmpty)
    }

    @Test func resourceThatIsDeletedBetweenARefreshAndItsProbeIsStopped() throws {
        let cluster = try cluster()
        cluster.scheduleDuration = .milliseconds(200)
        cluster.request(2, .refresh(resource: nil, node: nil))
        cluster.run(.milliseconds(100))
        replaceWeb(with: Self.service("shop"), in: cluster)
        cluster.run(.seconds(5))
        #expect(changes(cluster).map { $0.dropFirst(3) } == ["web stop", "shop start"])
    }

    @Test(arguments: Absence.allCases) func deletedResourceThatWasCleanedUpKeepsRunning(absence: Absence) throws {
        let cluster = try cluster()
        let keep = "<nvpair id='k-k' name='stop-orphan-resources' value='false'/>"
        try cluster.configure(2, "<cluster_property_set id='k'>\(keep)</cluster_property_set>", in: .clusterOptions)
        replaceWeb(with: Self.service("shop"), in: cluster)
        cluster.run()
        cluster.request(2, .cleanup(resource: "web", node: nil))
        cluster.request(2, .refresh(resource: "web", node: nil))
        cluster.request(2, .changeCIB([.deleteMatching(xpath: "//nvpair[@id='k-k']")], expectedVersion: nil))
        cluster.run()
        absence.happen(to: cluster)
        #expect(cluster.nodes[0].active.contains("web"))
    }

    /// The daemon's restart has erased the promotion score, which the agent sets again in its probe.
    @Test func resourceThatFollowsAPromotedOneIsNotStoppedBeforeThatHasBeenProbed() throws {
        let cluster = try cluster()
        func setScore() {
            cluster.request(2, .setAttribute(.init(node: "n1", name: "master-db", value: "5", lifetime: .reboot)))
        }
        let meta = ["promotable": "true", "clone-max": "1"].map { "<nvpair id='c-\($0)' name='\($0)' value='\($1)'/>" }
        setScore()
        try cluster.configure(2, "<rsc_location id='db-home' rsc-pattern='^c' node='n1' score='9'/>", in: .constraints)
        try cluster.configure(
            2,
            "<clone id='c'><meta_attributes id='c-m'>\(meta.joined())</meta_attributes>\(Self.service("db"))</clone>",
            in: .resources)
        cluster.run()
        let colocation = "<rsc_colocation id='w' rsc='web' with-rsc='c' with-rsc-role='Promoted' score='INFINITY'/>"
        try cluster.configure(2, colocation, in: .constraints)
        cluster.run()
        try #require(cluster.operations.contains("n1 db promote"))
        cluster.operations = []
        cluster.behavior = { node, resource, _ in node == "n1" && resource == "db" ? (8, .seconds(8)) : nil }
        Absence.crash.happen(to: cluster)
        setScore()
        cluster.run(.seconds(20))
        #expect(changes(cluster).isEmpty)
    }

    // MARK: - Running actions

    @Test(arguments: [Absence.pause, .partition]) func longStartKeepsItsOwnTimeout(absence: Absence) throws {
        let timeouts = "<op id='t' name='start' interval='0' timeout='300s'/>"
        let cluster = try cluster(Self.service("web", timeouts: timeouts))
        cluster.behavior = { _, _, operation in operation == "start" ? (0, .seconds(200)) : nil }
        replaceWeb(with: Self.service("web", state: "b", timeouts: timeouts), in: cluster)
        cluster.run(.seconds(1))
        absence.happen(to: cluster)
        cluster.operations = []
        cluster.run(.seconds(400))
        #expect(cluster.operations.allSatisfy { $0.hasSuffix("monitor") })
        #expect(cluster[2].status.activity == .idle && cluster.states == ["n1 web": ["b"]])
    }

    @Test(arguments: [Absence.pause, .partition]) func runningMigrationIsNotRepeated(absence: Absence) throws {
        let meta = "<meta_attributes id='m'><nvpair id='m-m' name='allow-migrate' value='true'/></meta_attributes>"
        let cluster = try cluster("<primitive id='web' class='ocf' provider='test' type='Service'>\(meta)</primitive>")
        cluster.behavior = { _, _, operation in operation == "migrate_to" ? (0, .seconds(15)) : nil }
        try cluster.configure(2, "<rsc_location id='move' rsc='web' node='n3' score='500'/>", in: .constraints)
        cluster.run(.seconds(1))
        absence.happen(to: cluster)
        cluster.run(.seconds(30))
        #expect(changes(cluster) == ["n1 web migrate_to", "n3 web migrate_from", "n1 web stop"])
    }

    // MARK: - What the others have done meanwhile

    @Test(arguments: [Absence.pause, .partition]) func newerAttributesWin(absence: Absence) throws {
        let cluster = try cluster()
        func set(_ name: String, _ value: String?, on node: Int) {
            cluster.request(node, .setAttribute(.init(node: "n1", name: name, value: value, lifetime: .reboot)))
        }
        for name in ["kept", "changed", "deleted", "own"] { set(name, "old", on: 1) }
        cluster.run()
        absence.happen(to: cluster) {
            set("changed", "new", on: 2)
            set("deleted", nil, on: 3)
            set("added", "new", on: 3)
            set("own", "new", on: 1)
        }
        let values = ["kept", "changed", "deleted", "added", "own"].map {
            cluster[2].document.transientAttribute($0, of: NodeID(1))
        }
        #expect(values == ["old", "new", nil, "new", "new"])
        #expect(!cluster[2].document.status.formatted().contains(ProvidedAttributes.deletionPrefix))
    }

    @Test(arguments: [Absence.pause, .partition], [false, true])
    func failureIsKeptUnlessItWasCleanedUp(absence: Absence, isCleanedUp: Bool) throws {
        let cluster = try cluster(Self.service("web", timeouts: "<op id='m' name='monitor' interval='10s'/>"))
        cluster.lose("web", on: 1)
        cluster.run(.seconds(15))
        absence.happen(to: cluster) { if isCleanedUp { cluster.request(2, .cleanup(resource: "web", node: nil)) } }
        let count = cluster[2].document.transientAttribute("fail-count-web#monitor_10000", of: NodeID(1))
        let record = cluster[2].document.history(of: "web", on: NodeID(1))?.lastFailure
        #expect(count == (isCleanedUp ? nil : "1"))
        #expect((record?.codeText == "7") != isCleanedUp)
        #expect(changes(cluster) == ["n1 web stop", "n1 web start"])
    }

    // MARK: - The wait for reports

    @Test func nothingIsScheduledBeforeTheReportAndAMemberWithoutOneIsFenced() throws {
        let cluster = try cluster()
        cluster.isLost = { node, payload in node == 1 && String(decoding: payload, as: UTF8.self).contains("unverified")
        }
        Absence.partition.happen(to: cluster) { replaceWeb(with: Self.service("shop"), in: cluster) }
        #expect(cluster[2].document.nodeState(of: NodeID(1))?.join == .pending)
        let count = cluster.scheduleCount
        cluster.fenceBehavior = { _ in (0, .milliseconds(20)) }
        cluster.run(.seconds(30))
        #expect(cluster.scheduleCount == count)
        cluster.run(.seconds(90))
        #expect(cluster.nodes.flatMap(\.active) == ["shop"] && cluster.nodes[0].manager == nil)
    }
}
