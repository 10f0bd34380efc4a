import APIMessages
import Agents
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// What waits for an action that an earlier transition has left running, and when a start is given up.
@Suite struct RunningActionTests {
    private static let checked = ["health-check": "/usr/bin/ask"]

    private func meta(_ owner: String, _ values: [String: String]) -> String {
        let pairs = values.sorted { $0.key < $1.key }.map { "<nvpair id='\(owner)-\($0)' name='\($0)' value='\($1)'/>" }
        return "<meta_attributes id='\(owner)-meta'>\(pairs.joined())</meta_attributes>"
    }

    private func primitive(_ id: String, _ values: [String: String] = [:], operations: String = "") -> String {
        """
        <primitive id='\(id)' class='ocf' provider='lockstep' type='Dummy'>\(meta(id, values))<operations>\
        <op id='\(id)-monitor' name='monitor' interval='1s'/>\(operations)</operations></primitive>
        """
    }

    private func order(_ first: String, _ then: String, _ more: String = "") -> String {
        "<rsc_order id='\(first)-\(then)' first='\(first)' then='\(then)' \(more)/>"
    }

    private func prefer(_ resource: String, _ node: String) -> String {
        "<rsc_location id='\(resource)-home' rsc='\(resource)' node='\(node)' score='100'/>"
    }

    /// Returns three fenced nodes that run these resources. The first node is the DC.
    private func cluster(_ resources: [String], _ constraints: [String], prepare: (TestCluster) -> Void = { _ in })
        throws -> TestCluster
    {
        let cluster = TestCluster(3)
        cluster.checksHealth = true
        for node in 1...3 { cluster.start(node) }
        cluster.run(.milliseconds(100))
        prepare(cluster)
        let edits: [CIBOperation] =
            try ([fenceDevice] + resources).map { .create(try XMLElement(parsing: $0), in: .section(.resources)) }
            + constraints.map { .create(try XMLElement(parsing: $0), in: .section(.constraints)) }
        cluster.request(1, .changeCIB(edits, expectedVersion: nil))
        cluster.run(.seconds(1))
        return cluster
    }

    private func slow(_ operation: String, of resource: String, on node: String? = nil, in cluster: TestCluster) {
        cluster.behavior = { place, id, name in
            id == resource && name == operation && place == node ?? place ? (0, .seconds(15)) : nil
        }
    }

    private func setRole(_ role: String, of resource: String, in cluster: TestCluster) throws {
        let element = try XMLElement(
            parsing: "<primitive id='\(resource)'>\(meta(resource, ["target-role": role]))</primitive>")
        cluster.request(
            2, .changeCIB([.modify(element, in: .section(.resources), allowsCreation: true)], expectedVersion: nil))
    }

    private func standby(_ node: String, in cluster: TestCluster) {
        cluster.request(
            1, .setAttribute(NodeAttributeChange(node: node, name: "standby", value: "on", lifetime: .forever)))
    }

    /// Returns the operations other than monitors that begin in the time after `event`.
    private func changes(in cluster: TestCluster, within seconds: Int = 3, after event: () throws -> Void) rethrows
        -> [String]
    {
        let before = cluster.operations.count
        try event()
        cluster.run(.seconds(seconds))
        return cluster.operations[before...].filter { !$0.hasSuffix(" monitor") && !$0.contains(" fence") }
    }

    private func changes(in cluster: TestCluster, within seconds: Int) -> [String] {
        changes(in: cluster, within: seconds) {}
    }

    private func hasFailed(_ resource: String, in cluster: TestCluster) -> Bool {
        let status = cluster[1].document.status.compact()
        return status.contains("fail-count-\(resource)") || status.contains("\(resource)_last_failure_0")
    }

    // MARK: - Waiting

    @Test(arguments: ["kind='Optional' symmetrical='false'", "symmetrical='false'"])
    func serverIsRecoveredWhileItsClientIsStopping(kind: String) throws {
        let cluster = try cluster(
            [primitive("db"), primitive("app")], [order("db", "app", kind), prefer("db", "n2"), prefer("app", "n2")])
        slow("stop", of: "app", in: cluster)
        #expect(try changes(in: cluster) { try setRole("Stopped", of: "app", in: cluster) } == ["n2 app stop"])
        #expect(changes(in: cluster) { cluster.lose("db", on: 2) } == ["n2 db stop", "n2 db start"])
    }

    @Test func clientIsRecoveredWhileAnotherClientIsStopping() throws {
        let cluster = try cluster(
            ["db", "app", "mail"].map { primitive($0) },
            [order("db", "app"), order("db", "mail"), prefer("app", "n2"), prefer("mail", "n2")])
        slow("stop", of: "app", in: cluster)
        #expect(try changes(in: cluster) { try setRole("Stopped", of: "app", in: cluster) } == ["n2 app stop"])
        #expect(changes(in: cluster) { cluster.lose("mail", on: 2) } == ["n2 mail stop", "n2 mail start"])
    }

    @Test(
        arguments: [
            "<rsc_order id='o' first='db' then='app'/>",
            "<rsc_order id='o' first='db' then='app' kind='Optional'/>",
            "<rsc_order id='o'><resource_set id='s'><resource_ref id='db'/><resource_ref id='app'/></resource_set></rsc_order>",
        ], [false, true])
    func orderIsKeptAcrossTransitionsAndControllers(ordering: String, losesDC: Bool) throws {
        let cluster = try cluster(
            [primitive("db"), primitive("app")], [ordering, prefer("db", "n2"), prefer("app", "n3")]
        ) { slow("start", of: "db", in: $0) }
        let disturbed = changes(in: cluster) {
            if losesDC { cluster.crash(1) } else { standby("n1", in: cluster) }
        }
        #expect(disturbed == [])
        #expect(changes(in: cluster, within: 15) == ["n3 app start"])
        slow("stop", of: "app", in: cluster)
        #expect(try changes(in: cluster) { try setRole("Stopped", of: "app", in: cluster) } == ["n3 app stop"])
        #expect(try changes(in: cluster) { try setRole("Stopped", of: "db", in: cluster) } == [])
        #expect(changes(in: cluster, within: 15) == ["n2 db stop"])
    }

    @Test(arguments: ["start", "stop"])
    func resourceDoesNotStartElsewhereDuringAnUnrecordedAction(operation: String) throws {
        let quiet = "<op id='quiet' name='\(operation)' interval='0' record-pending='false'/>"
        let cluster = try cluster([primitive("db", operations: quiet)], [prefer("db", "n2")]) {
            slow(operation, of: "db", on: "n2", in: $0)
        }
        standby("n2", in: cluster)
        cluster.run(.seconds(1))
        #expect(changes(in: cluster) { standby("n3", in: cluster) } == [])
        #expect(changes(in: cluster, within: 15).last == "n1 db start")
    }

    @Test func resourceWaitsForTheStopOfOneThatItMustNotMeet() throws {
        let apart = "<rsc_colocation id='apart' rsc='new' with-rsc='old' score='-INFINITY'/>"
        let cluster = try cluster(
            [primitive("old"), primitive("new", ["target-role": "Stopped"])],
            [apart, prefer("old", "n2"), prefer("new", "n2")])
        slow("stop", of: "old", in: cluster)
        #expect(try changes(in: cluster) { try setRole("Stopped", of: "old", in: cluster) } == ["n2 old stop"])
        #expect(try changes(in: cluster) { try setRole("Started", of: "new", in: cluster) } == [])
        #expect(changes(in: cluster, within: 15) == ["n2 new start"])
    }

    @Test func clientOfACloneIsRecoveredWhileAnotherInstanceIsStopping() throws {
        let cluster = try cluster(
            ["<clone id='disks'>\(primitive("disk"))</clone>", primitive("app")],
            [order("disks", "app"), prefer("app", "n2")])
        slow("stop", of: "disk", in: cluster)
        #expect(changes(in: cluster) { standby("n3", in: cluster) } == ["n3 disk stop"])
        #expect(changes(in: cluster) { cluster.lose("app", on: 2) } == ["n2 app stop", "n2 app start"])
    }

    @Test func demotionDelaysThePromotionButNotWhatNeedsOnlyTheInstance() throws {
        let scores = ["n2": "10", "n3": "5"]
        let clone = "<clone id='pair'>\(meta("pair", ["promotable": "true"]))\(primitive("db"))</clone>"
        let beside = "<rsc_colocation id='beside' rsc='app' with-rsc='pair' score='INFINITY'/>"
        let cluster = try cluster([clone, primitive("app")], [order("pair", "app"), beside, prefer("app", "n2")]) {
            for (node, score) in scores.sorted(by: <) {
                $0.request(
                    1,
                    .setAttribute(NodeAttributeChange(node: node, name: "master-db", value: score, lifetime: .forever)))
            }
            $0.behavior = { $2 == "demote" ? (0, .seconds(15)) : nil }
        }
        let demotion = changes(in: cluster) {
            cluster.request(
                1, .setAttribute(NodeAttributeChange(node: "n3", name: "master-db", value: "2000", lifetime: .forever)))
        }
        #expect(demotion == ["n2 db demote"])
        #expect(changes(in: cluster) { cluster.lose("app", on: 2) } == ["n2 app stop", "n2 app start"])
        #expect(changes(in: cluster, within: 15) == ["n3 db promote"])
    }

    @Test func migrationRestartsNoDependentAndDelaysNoSibling() throws {
        let cluster = try cluster(
            [primitive("disk"), primitive("vm", ["allow-migrate": "true"]), primitive("app"), primitive("mail")],
            [order("disk", "vm"), order("vm", "app"), order("disk", "mail"), prefer("vm", "n3")]
                + ["disk", "app", "mail"].map { prefer($0, "n2") })
        cluster.movesGuests = true
        slow("migrate_to", of: "vm", in: cluster)
        #expect(changes(in: cluster) { standby("n3", in: cluster) } == ["n3 vm migrate_to"])
        #expect(changes(in: cluster) { cluster.lose("mail", on: 2) } == ["n2 mail stop", "n2 mail start"])
        #expect(changes(in: cluster, within: 15) == ["n1 vm migrate_from", "n3 vm stop"])
    }

    @Test func slowProbeDoesNotPostponeThePlanForAFailure() throws {
        let cluster = try cluster([primitive("db")], [prefer("db", "n2")])
        cluster.nodes[0].active.insert("found")
        cluster.behavior = { $0 == "n3" && $1 == "found" && $2 == "monitor" ? (7, .seconds(15)) : nil }
        try cluster.configure(1, primitive("found", ["resource-stickiness": "100"]), in: .resources)
        cluster.run(.seconds(1))
        #expect(changes(in: cluster) { cluster.lose("db", on: 2) } == ["n2 db stop", "n2 db start"])
    }

    // MARK: - Starts that await their health checks

    /// Returns a cluster in which `db` runs on n2, and the start of `app` on n3 awaits a check that does not pass.
    private func startingApplication(_ kind: String = "") throws -> TestCluster {
        let cluster = try cluster(
            [primitive("db"), primitive("app", Self.checked)],
            [order("db", "app", kind), prefer("db", "n2"), prefer("app", "n3")]
        ) { $0.isHealthy = false }
        #expect(cluster.operations.contains("n3 app start"))
        return cluster
    }

    @Test(arguments: ["", "symmetrical='false'", "kind='Optional'", "kind='Optional' symmetrical='false'"])
    func startIsGivenUpWhenWhatItNeedsHasFailed(kind: String) throws {
        let cluster = try startingApplication(kind)
        let recovery = changes(in: cluster) { cluster.lose("db", on: 2) }
        #expect(recovery.sorted() == ["n2 db start", "n2 db stop", "n3 app start", "n3 app stop"])
        #expect(recovery.last == "n3 app start")
        cluster.isHealthy = true
        #expect(changes(in: cluster, within: 70) == [])
        #expect(cluster.nodes[2].active.contains("app") && !hasFailed("app", in: cluster))
    }

    @Test(arguments: ["db stopped", "app stopped", "standby", "node lost"])
    func startIsGivenUpWhenThePlanHasChanged(event: String) throws {
        let cluster = try startingApplication()
        let done = try changes(in: cluster) {
            switch event {
            case "standby": standby("n2", in: cluster)
            case "node lost": cluster.crash(2)
            default: try setRole("Stopped", of: String(event.prefix { $0 != " " }), in: cluster)
            }
        }
        #expect(done.first == "n3 app stop" && !hasFailed("app", in: cluster))
        #expect(done.contains { $0.hasSuffix(" db start") } == !event.hasSuffix("stopped"))
        #expect(done.contains("n2 db stop") == ["db stopped", "standby"].contains(event))
    }

    @Test(arguments: [Int32(0), 1])
    func stopWaitsForTheAgentOfAStartAndNotForItsCheck(code: Int32) throws {
        let start = "<op id='app-start' name='start' interval='0' timeout='200s' on-fail='block'/>"
        let cluster = try cluster([primitive("app", Self.checked, operations: start)], [prefer("app", "n3")]) {
            $0.isHealthy = false
            $0.behavior = { $2 == "start" ? (code, .seconds(120)) : nil }
        }
        #expect(try changes(in: cluster, within: 115) { try setRole("Stopped", of: "app", in: cluster) } == [])
        #expect(changes(in: cluster, within: 10) == (code == 0 ? ["n3 app stop"] : []))
        #expect(hasFailed("app", in: cluster) == (code != 0))
        #expect(!cluster.operations.contains { $0.contains("fences") })
    }
}
