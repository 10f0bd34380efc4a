import APIMessages
import Agents
import Basics
import CIB
import CIBReading
import Fencing
import Scheduler
import Testing
import XMLTree

@testable import ResourceManager

/// The rules under "What a node holds" in docs/explanation/guarantees.md.
@Suite struct HoldTests {
    private static func service(_ id: String, state: String = "a", operations: String = "", meta: String = "") -> String
    {
        """
        <primitive id="\(id)" class="ocf" provider="test" type="Service"><instance_attributes id="\(id)-p">\
        <nvpair id="\(id)-s" name="state" value="\(state)"/></instance_attributes>\
        <meta_attributes id="\(id)-m">\(meta)</meta_attributes><operations>\(operations)</operations></primitive>
        """
    }

    private static func guest(_ id: String) -> String {
        service(id, meta: "<nvpair id='\(id)-l' name='allow-migrate' value='true'/>")
    }

    /// Three nodes with fencing, of which the second is the DC. The resources start on the first, and are sticky.
    private func cluster(_ definitions: String...) throws -> TestCluster {
        let cluster = TestCluster(3)
        cluster.movesGuests = true
        for number in [2, 3, 1] {
            cluster.start(number)
            cluster.run(.milliseconds(100))
        }
        let sticky =
            "<meta_attributes id='d'><nvpair id='d-s' name='resource-stickiness' value='100'/></meta_attributes>"
        try cluster.configure(2, fenceDevice, in: .resources)
        cluster.change([
            .create(try XMLElement(parsing: "<rsc_defaults>\(sticky)</rsc_defaults>"), in: .section(.configuration))
        ])
        try cluster.configure(2, "<rsc_location id='home' rsc-pattern='!fence' node='n1' score='9'/>", in: .constraints)
        for definition in definitions { try cluster.configure(2, definition, in: .resources) }
        cluster.run(.seconds(1))
        try #require(!cluster.nodes[0].active.isEmpty)
        cluster.operations = []
        return cluster
    }

    private func changes(_ cluster: TestCluster) -> [String] { cluster.operations.filter { !$0.hasSuffix("monitor") } }

    private func status(_ cluster: TestCluster) -> ClusterStatus {
        readClusterStatus(SchedulerInput(cib: cluster[2].document.root, now: cluster.wallTime))
    }

    private func move(_ id: String, to node: String?, _ cluster: TestCluster) {
        let constraint = XMLElement("rsc_location", ["id": "move-\(id)", "rsc": id, "node": node, "score": "INFINITY"])
        cluster.change([
            node == nil
                ? .deleteMatching(xpath: "//rsc_location[@id='move-\(id)']")
                : .modify(constraint, in: .section(.constraints), allowsCreation: true)
        ])
    }

    private func moveByHand(_ ids: [String], from source: Int, to target: Int, _ cluster: TestCluster) {
        for id in ids {
            cluster.lose(id, on: source)
            cluster.nodes[target - 1].active.insert(id)
            (cluster.states["n\(source) \(id)"], cluster.states["n\(target) \(id)"]) = ([], ["a"])
        }
    }

    // MARK: - What a node has started

    @Test func resourceThatAProbeMissesIsStoppedBeforeItStartsElsewhere() throws {
        let cluster = try cluster(Self.service("web"))
        cluster.behavior = { node, _, operation in node == "n1" && operation == "monitor" ? (7, .zero) : nil }
        cluster.setOption("maintenance-mode", "true")
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        #expect(status(cluster).heldBack.map(\.obstacle) == [.maintenance])
        move("web", to: "n3", cluster)
        cluster.setOption("maintenance-mode", "false")
        #expect(changes(cluster) == ["n1 web stop", "n3 web start"])
    }

    @Test(arguments: [false, true]) func groupThatWasMovedByHandIsOnlyStoppedWhereItWas(losesDC: Bool) throws {
        let cluster = try cluster("<group id='g'>\(Self.service("disk"))\(Self.service("web"))</group>")
        cluster.setOption("maintenance-mode", "true")
        moveByHand(["disk", "web"], from: 1, to: 3, cluster)
        // The dependent's probes end long before those of what it needs.
        cluster.behavior = { _, resource, operation in
            resource == "disk" && operation == "monitor" && !cluster.operations.contains("n1 web stop")
                ? (0, .seconds(3)) : nil
        }
        cluster.scheduleDuration = .seconds(losesDC ? 2 : 0)
        cluster.setOption("maintenance-mode", "false")
        if losesDC { cluster.crash(2) }
        cluster.run(.seconds(30))
        #expect(changes(cluster).filter { !$0.contains("fence") } == ["n1 web stop", "n1 disk stop"])
    }

    @Test(arguments: [false, true]) func resourceWhoseAgentHasVanishedIsBlocked(daemonRestarts: Bool) throws {
        let monitor = "<op id='m' name='monitor' interval='5s'/>"
        let cluster = try cluster(
            "<group id='g'>\(Self.service("disk", operations: monitor))\(Self.service("web"))</group>")
        cluster.missingAgents = ["n1 disk"]
        cluster.run(.seconds(10))
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        if daemonRestarts { JoiningTests.Absence.crash.happen(to: cluster) {} }
        #expect(status(cluster).resources(named: "disk").map(\.isBlocked) == [true])
        cluster.missingAgents = []
        cluster.run(.seconds(10))
        #expect(status(cluster).resources(named: "disk").map(\.isBlocked) == [false])
        #expect(changes(cluster).filter { !$0.contains("fence") }.isEmpty)
    }

    @Test(arguments: [false, true], [false, true])
    func agentThatReturnsAfterAMaintenanceIsNoticed(wasMissingBefore: Bool, hasDied: Bool) throws {
        let cluster = try cluster(Self.service("web", operations: "<op id='m' name='monitor' interval='5s'/>"))
        if wasMissingBefore { cluster.missingAgents = ["n1 web"] }
        cluster.run(.seconds(10))
        cluster.setOption("maintenance-mode", "true")
        cluster.missingAgents = ["n1 web"]
        cluster.setOption("maintenance-mode", "false")
        cluster.run(.seconds(40))
        #expect(status(cluster).resources(named: "web").map(\.isBlocked) == [true])
        #expect(cluster[2].status.outages["web"] == nil)
        if hasDied { cluster.lose("web", on: 1) }
        cluster.missingAgents = []
        cluster.run(.seconds(10))
        #expect(status(cluster).resources(named: "web").map(\.isBlocked) == [false])
        #expect(changes(cluster) == (hasDied ? ["n1 web stop", "n1 web start"] : []))
    }

    @Test func monitorThatAMaintenanceEndsIsNotReportedAsASuccess() throws {
        let cluster = try cluster(Self.service("web", operations: "<op id='m' name='monitor' interval='5s'/>"))
        cluster.setOption("maintenance-mode", "true")
        let results: [String] = cluster.nodes[1].events.compactMap {
            if case .actionFinished("web_monitor_5000", _, _, _, let result, _) = $0.kind { result } else { nil }
        }
        #expect(results == ["ok", "cancelled"])
    }

    @Test func probeAfterAMaintenanceReplacesOneThatCouldNotBeLaunched() throws {
        let cluster = try cluster(Self.service("web"))
        for agents: Set in [["n1 web"], []] {
            cluster.setOption("maintenance-mode", "true")
            cluster.missingAgents = agents
            cluster.setOption("maintenance-mode", "false")
            #expect(status(cluster).resources(named: "web").map(\.isBlocked) == [!agents.isEmpty])
        }
        #expect(changes(cluster).isEmpty)
    }

    @Test func resourceThatAProbeMissesIsStoppedBeforeItsNodeIsUnfenced() throws {
        let cluster = try cluster(Self.service("web"))
        cluster.behavior = { node, _, operation in node == "n1" && operation == "monitor" ? (7, .zero) : nil }
        cluster.setOption("maintenance-mode", "true")
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        let meta = "<meta_attributes id='f'><nvpair id='f-p' name='provides' value='unfencing'/></meta_attributes>"
        cluster.change([
            .modify(try XMLElement(parsing: "<primitive id='fence'>\(meta)</primitive>"), in: .section(.resources)),
            .deleteMatching(xpath: "//nvpair[@name='maintenance-mode']"),
        ])
        let steps = cluster.operations.filter { $0 == "n1 web stop" || $0.hasSuffix("unfences n1") }
        #expect(steps.count == 2 && steps.first == "n1 web stop")
    }

    @Test func launchThatTheKernelRefusesStopsNothingAndFencesNobody() throws {
        let cluster = try cluster(Self.service("web", operations: "<op id='m' name='monitor' interval='5s'/>"))
        (cluster.missingAgents, cluster.launchFailure) = (["n1 web"], .refused("Cannot allocate memory"))
        cluster.run(.seconds(10))
        #expect(status(cluster).resources(named: "web").map(\.isBlocked) == [true])
        cluster.missingAgents = []
        cluster.run(.seconds(10))
        #expect(status(cluster).resources(named: "web").map(\.isBlocked) == [false])
        #expect(changes(cluster).isEmpty)
    }

    @Test(arguments: ["restart", "fence"]) func startThatCannotBeLaunchedMovesOnWithoutFencing(onFail: String) throws {
        let cluster = try cluster(Self.service("web"))
        let start = "<op id='s' name='start' interval='0' on-fail='\(onFail)'/>"
        cluster.setOption("stop-all-resources", "true")
        try cluster.configure(2, Self.service("logs", operations: start), in: .resources)
        cluster.run(.seconds(1))
        (cluster.missingAgents, cluster.launchFailure) = (["n1 logs"], .refused("Argument list too long"))
        cluster.setOption("stop-all-resources", "false")
        cluster.run(.seconds(5))
        #expect(cluster.operations.contains("n1 logs start") && !cluster.operations.contains { $0.contains("fences") })
        #expect(cluster.nodes.count { $0.active.contains("logs") } == 1)
    }

    @Test func resourceWhoseInterpreterEnvCannotFindIsBlocked() throws {
        let cluster = try cluster(Self.service("web", operations: "<op id='m' name='monitor' interval='5s'/>"))
        cluster.agentsPrint = "/usr/bin/env: 'python2': No such file or directory\n"
        cluster.behavior = { _, _, _ in (127, .zero) }
        cluster.run(.seconds(10))
        #expect(status(cluster).resources(named: "web").map(\.isBlocked) == [true] && changes(cluster).isEmpty)
    }

    @Test func startThatWasPlannedBeforeAProbeMissedTheResourceWaitsForTheStop() throws {
        let cluster = try cluster(Self.service("web"))
        cluster.behavior = { node, _, operation in node == "n1" && operation == "monitor" ? (7, .zero) : nil }
        move("web", to: "n1", cluster)
        cluster.change([.deleteMatching(xpath: "//lrm_resource[@id='web']")])
        #expect(changes(cluster) == ["n1 web stop", "n1 web start"])
    }

    @Test func whatAHeldBackResourceNeedsStaysOnItsNode() throws {
        let cluster = try cluster("<group id='g'>\(Self.service("disk"))\(Self.service("web"))</group>")
        cluster.behavior = { node, resource, operation in
            node == "n1" && resource == "web" ? (operation == "stop" ? 6 : 7, .zero) : nil
        }
        cluster.refusal(of: .refresh(resource: "web", node: nil))
        move("g", to: "n3", cluster)
        #expect(changes(cluster) == ["n1 web stop"])
    }

    @Test func copyThatWasMovedByHandKeepsItsDependentsWhenTheOldNodeLosesTheAgent() throws {
        let cluster = try cluster("<group id='g'>\(Self.service("disk"))\(Self.service("web"))</group>")
        cluster.setOption("maintenance-mode", "true")
        moveByHand(["disk", "web"], from: 1, to: 3, cluster)
        cluster.missingAgents = ["n1 disk"]
        cluster.setOption("maintenance-mode", "false")
        #expect(changes(cluster) == ["n1 web stop", "n1 disk stop"])
        #expect(status(cluster).heldBack.map(\.node) == ["n1"])
    }

    @Test func copyThatAFailedProbeMayHaveSeenIsStoppedWithThoseParameters() throws {
        let cluster = try cluster(Self.service("web"))
        cluster.setOption("maintenance-mode", "true")
        cluster.states["n3 logs"] = ["old"]
        cluster.behavior = { node, resource, operation in
            [node, resource, operation] == ["n3", "logs", "monitor"] ? (1, .zero) : nil
        }
        try cluster.configure(2, Self.service("logs", state: "old"), in: .resources)
        cluster.run()
        cluster.change([.replace(try XMLElement(parsing: Self.service("logs")), in: .section(.resources))])
        cluster.setOption("maintenance-mode", "false")
        #expect(cluster.states["n3 logs"] == [] && cluster.nodes[0].active.contains("logs"))
    }

    // MARK: - What a node has never started

    @Test func agentThatCannotBeLaunchedBansOnlyItsNode() throws {
        let cluster = try cluster(Self.service("web"))
        cluster.missingAgents = ["n1 logs"]
        try cluster.configure(2, Self.service("logs"), in: .resources)
        cluster.run()
        #expect(changes(cluster).map { $0.dropFirst(3) } == ["logs start"] && !cluster.nodes[0].active.contains("logs"))
    }

    @Test(arguments: [false, true]) func rejectedResourceIsHeldBackUntilItIsCorrected(probeWorks: Bool) throws {
        let cluster = try cluster(Self.service("web"))
        cluster.behavior = { _, resource, operation in
            resource == "logs" && !(probeWorks && operation == "monitor") ? (6, .zero) : nil
        }
        try cluster.configure(2, Self.service("logs", state: "typo"), in: .resources)
        cluster.run(.seconds(100))
        #expect(status(cluster).heldBack.count == (probeWorks ? 1 : 3))
        cluster.behavior = { _, _, _ in nil }
        cluster.change([.replace(try XMLElement(parsing: Self.service("logs")), in: .section(.resources))])
        #expect(cluster.nodes.contains { $0.active.contains("logs") })
        #expect(changes(cluster).allSatisfy { $0.contains("logs") })
    }

    @Test(arguments: [1, 6] as [Int32]) func healthyCopyKeepsRunningBesideAnAgentThatCannotLook(code: Int32) throws {
        let cluster = try cluster("<group id='g'>\(Self.service("disk"))\(Self.service("web"))</group>")
        cluster.behavior = { node, resource, _ in node == "n3" && resource == "disk" ? (code, .zero) : nil }
        cluster.refusal(of: .refresh(resource: nil, node: "n3"))
        move("g", to: "n2", cluster)
        #expect(changes(cluster) == ["n3 disk stop"])
        cluster.shutDown(3)
        cluster.run()
        #expect(cluster.nodes[2].exit == .shutDown && !cluster.operations.contains { $0.contains("fences") })
    }

    @Test(arguments: [1, 5] as [Int32], [false, true])
    func heldBackResourceOutlastsTheDepartureOfItsNode(stop: Int32, returns: Bool) throws {
        let cluster = try cluster(Self.service("web"))
        cluster.behavior = { node, resource, operation in
            node == "n1" && resource == "logs" && operation != "monitor" ? (operation == "stop" ? stop : 5, .zero) : nil
        }
        try cluster.configure(2, Self.service("logs"), in: .resources)
        cluster.run()
        cluster.shutDown(1)
        cluster.run()
        #expect(cluster.nodes[0].exit == .shutDown && !cluster.operations.contains { $0.contains("fences") })
        #expect(status(cluster).heldBack.map(\.node) == ["n1"])
        #expect(cluster.nodes[1...].allSatisfy { !$0.active.contains("logs") })
        cluster.behavior = { _, _, _ in nil }
        if returns { cluster.start(1) } else { cluster.request(2, .confirmFenced(node: "n1")) }
        cluster.run()
        #expect(status(cluster).heldBack.isEmpty && cluster.nodes.contains { $0.active.contains("logs") })
    }

    // MARK: - Deleted resources

    @Test(arguments: [nil] + JoiningTests.Absence.allCases)
    func deletedResourcesStopInOrderWithTheirOwnTimeouts(absence: JoiningTests.Absence?) throws {
        let slow = Self.service("web", operations: "<op id='t' name='stop' interval='0' timeout='120s'/>")
        let cluster = try cluster("<group id='g'>\(Self.service("disk"))\(slow)</group>", Self.service("top"))
        try cluster.configure(2, "<rsc_order id='o' first='g' then='top'/>", in: .constraints)
        cluster.setOption("no-quorum-policy", "freeze")
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        cluster.behavior = { _, resource, operation in
            resource == "web" && operation == "stop" ? (0, .seconds(100)) : nil
        }
        func delete() {
            cluster.change(["o", "g", "top"].map { .deleteMatching(xpath: "/cib/configuration/*/*[@id='\($0)']") })
        }
        if let absence { absence.happen(to: cluster, meanwhile: delete) } else { delete() }
        cluster.run(.seconds(90))
        #expect(changes(cluster).filter { !$0.contains("fence") } == ["n1 top stop", "n1 web stop"])
        #expect(cluster.invocations["n1 web stop"]?.timeout == .seconds(120))
        cluster.run(.seconds(20))
        #expect(cluster.nodes[0].active.isEmpty && cluster[2].configuration.deleted.resources.isEmpty)
    }

    @Test func definitionSurvivesInTheJournalOfTheNodeThatRunsTheResource() throws {
        let cluster = try cluster(
            Self.service("web", operations: "<op id='t' name='stop' interval='0' timeout='120s'/>"))
        cluster.setOption("maintenance-mode", "true")
        cluster.change([.deleteMatching(xpath: "//primitive[@id='web']")])
        for number in 1...3 { cluster.killDaemon(number) }
        for number in [2, 3, 1] { cluster.start(number) }
        cluster.run()
        cluster.setOption("maintenance-mode", "false")
        #expect(cluster.invocations["n1 web stop"]?.timeout == .seconds(120))
    }

    @Test func resourceThatWasDeletedInMaintenanceIsProbedOnlyWhereItRuns() throws {
        let cluster = try cluster(Self.service("web"))
        cluster.setOption("maintenance-mode", "true")
        cluster.change([.deleteMatching(xpath: "//primitive[@id='web']")])
        cluster.setOption("maintenance-mode", "false")
        #expect(cluster.operations == ["n1 web monitor", "n1 web stop"])
    }

    @Test func resourceWhoseAgentIsReplacedIsStoppedWithItsFormerTimeout() throws {
        let cluster = try cluster(
            Self.service("web", operations: "<op id='t' name='stop' interval='0' timeout='120s'/>"))
        let other = try XMLElement(parsing: Self.service("web").replacing("Service", with: "Other"))
        cluster.change([.replace(other, in: .section(.resources))])
        #expect(cluster.invocations["n1 web stop"]?.timeout == .seconds(120))
    }

    @Test func resourceCountsAsDeletedAlthoughATagStillNamesIt() throws {
        let cluster = try cluster(
            Self.service("web", operations: "<op id='t' name='stop' interval='0' timeout='120s'/>"))
        let tags = try XMLElement(parsing: "<tags><tag id='all'><obj_ref id='web'/></tag></tags>")
        cluster.change([.create(tags, in: .section(.configuration)), .deleteMatching(xpath: "//primitive[@id='web']")])
        #expect(cluster.invocations["n1 web stop"]?.timeout == .seconds(120))
    }

    @Test(arguments: [false, true]) func renamedGroupWaitsForAMemberWhoseAgentIsMissing(isRestored: Bool) throws {
        let cluster = try cluster("<group id='g'>\(Self.service("disk"))\(Self.service("web"))</group>")
        cluster.missingAgents = ["n1 web"]
        let renamed = try XMLElement(parsing: "<group id='h'>\(Self.service("data"))\(Self.service("shop"))</group>")
        cluster.change([.deleteMatching(xpath: "//group"), .create(renamed, in: .section(.resources))])
        cluster.run()
        #expect(changes(cluster) == ["n1 web stop"])
        if isRestored { cluster.missingAgents = [] }
        cluster.refusal(of: .cleanup(resource: "web", node: nil))
        #expect(changes(cluster).dropFirst() == ["n1 web stop", "n1 disk stop", "n1 data start", "n1 shop start"])
    }

    @Test func deletedCloneIsDemotedWithItsParameters() throws {
        let meta = ["promotable": "true", "clone-max": "1"].map { "<nvpair id='c-\($0)' name='\($0)' value='\($1)'/>" }
        let cluster = try cluster(
            "<clone id='c'><meta_attributes id='c-m'>\(meta.joined())</meta_attributes>\(Self.service("db"))</clone>")
        cluster.refusal(of: .setAttribute(.init(node: "n1", name: "master-db", value: "5", lifetime: .reboot)))
        cluster.change([.deleteMatching(xpath: "//clone")])
        #expect(changes(cluster) == ["n1 db promote", "n1 db demote", "n1 db stop"])
        let names = cluster.invocations["n1 db demote"]?.environment.map(\.name) ?? []
        #expect(names.contains("OCF_RESKEY_state") && names.contains("OCF_RESKEY_CRM_meta_master_max"))
    }

    // MARK: - Migrations

    private func slowMigrations(_ cluster: TestCluster, code: Int32 = 0) {
        cluster.behavior = { _, _, operation in operation == "migrate_to" ? (code, .seconds(10)) : nil }
        cluster.operations = []
    }

    @Test(arguments: [nil, "n1", "n2"]) func repeatedMigrationIsCompletedWhenThePlanChanges(wish: String?) throws {
        let cluster = try cluster(Self.guest("vm"))
        for node in ["n3", "n1"] { move("vm", to: node, cluster) }
        slowMigrations(cluster)
        move("vm", to: "n3", cluster)
        move("vm", to: wish, cluster)
        cluster.run(.seconds(30))
        let onward = wish.map { ["n3 vm migrate_to", "\($0) vm migrate_from", "n3 vm stop"] } ?? []
        #expect(changes(cluster) == ["n1 vm migrate_to", "n3 vm migrate_from", "n1 vm stop"] + onward)
        #expect(
            cluster[2].document.history(of: "vm", on: NodeID(1))?.entries.contains { $0.name == "migrate_to" }
                == false)
    }

    @Test(arguments: ["n1", "n3"], [false, true]) func refreshOfOneEndRestartsNoGuest(node: String, isMigrating: Bool)
        throws
    {
        let cluster = try cluster(Self.guest("vm"))
        slowMigrations(cluster)
        move("vm", to: "n3", cluster)
        if !isMigrating { cluster.run(.seconds(15)) }
        cluster.refusal(of: .refresh(resource: "vm", node: node))
        cluster.run(.seconds(15))
        #expect(changes(cluster).filter { !$0.hasSuffix("migrate_from") } == ["n1 vm migrate_to", "n1 vm stop"])
    }

    @Test func guestThatIsDeletedWhileItMigratesIsStoppedOnBothNodes() throws {
        let cluster = try cluster(Self.guest("vm"))
        slowMigrations(cluster)
        move("vm", to: "n3", cluster)
        cluster.change(["move-vm", "vm"].map { .deleteMatching(xpath: "/cib/configuration/*/*[@id='\($0)']") })
        cluster.run(.seconds(15))
        #expect(changes(cluster).sorted() == ["n1 vm migrate_to", "n1 vm stop", "n3 vm stop"])
    }

    @Test func guestWhoseParametersChangeWhileItMigratesIsStoppedWithTheOldOnes() throws {
        let cluster = try cluster(Self.guest("vm"))
        slowMigrations(cluster)
        move("vm", to: "n3", cluster)
        cluster.change([.modify(XMLElement("nvpair", ["id": "vm-s", "value": "b"]), in: .section(.resources))])
        cluster.run(.seconds(15))
        #expect(cluster.states["n3 vm"] == ["b"])
    }

    @Test func failedMigrationIsStoppedOnItsSourceAndThenOnItsTarget() throws {
        let cluster = try cluster(Self.guest("vm"))
        slowMigrations(cluster, code: 1)
        move("vm", to: "n3", cluster)
        cluster.run(.seconds(15))
        #expect(changes(cluster) == ["n1 vm migrate_to", "n1 vm stop", "n3 vm stop", "n3 vm start"])
    }

    @Test func guestIsNotDemotedWhateverItsFailedArrivalReturns() throws {
        let cluster = try cluster(Self.guest("vm"))
        cluster.behavior = { _, _, operation in operation == "migrate_from" ? (9, .zero) : nil }
        move("vm", to: "n3", cluster)
        #expect(changes(cluster).contains("n3 vm stop") && !changes(cluster).contains("n3 vm demote"))
    }

    @Test func guestIsStoppedOnTheTargetAfterItsSourceHasBeenFenced() throws {
        let cluster = try cluster(Self.guest("vm"))
        slowMigrations(cluster)
        move("vm", to: "n3", cluster)
        move("vm", to: "n2", cluster)
        cluster.refusal(of: .fence(node: "n1", action: .off))
        cluster.run(.seconds(15))
        #expect(changes(cluster).filter { $0.contains("vm") } == ["n1 vm migrate_to", "n3 vm stop", "n2 vm start"])
    }

    @Test func guestThatHasLeftForALostNodeDoesNotCountAsRunningOnItsSource() throws {
        let cluster = try cluster(Self.guest("vm"))
        cluster.behavior = { _, _, operation in operation == "migrate_from" ? (0, .seconds(10)) : nil }
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        move("vm", to: "n3", cluster)
        #expect(cluster[2].status.outages["vm"] == nil)
        // The stop on the source would reveal the outage.
        cluster.scheduleDuration = .seconds(50)
        cluster.crash(3)
        cluster.run(.seconds(40))
        #expect(!changes(cluster).contains("n1 vm stop") && cluster[2].status.outages["vm"] != nil)
    }

    @Test func changeOfPlanWhileAConnectionMigratesStopsTheRemoteNodeCleanly() throws {
        let cluster = try TestCluster.withRemoteNode(isFenced: true, members: 2)
        cluster.run()
        cluster.operations = []
        for node in ["n1", "n2"] {
            let ban = "<rsc_location id='not-\(node)' rsc='r1' node='\(node)' score='-INFINITY'/>"
            try cluster.configure(1, ban, in: .constraints)
        }
        cluster.run()
        #expect(cluster.operations.contains("r1 web stop") && !cluster.operations.contains { $0.contains("fences") })
    }

    @Test(arguments: ["migration-limit", "batch-limit", "node-action-limit"])
    func limitCountsTheActionsOfEarlierTransitions(option: String) throws {
        let cluster = try cluster(Self.guest("vm1"), Self.guest("vm2"))
        cluster.setOption(option, "1")
        slowMigrations(cluster)
        for id in ["vm1", "vm2"] { move(id, to: "n3", cluster) }
        #expect(changes(cluster) == ["n1 vm1 migrate_to"])
        cluster.run(.seconds(30))
        #expect(cluster.nodes[2].active == ["vm1", "vm2"])
    }

    // MARK: - Maintenance and restarts

    @Test func instanceThatWasDemotedByHandIsNotRestarted() throws {
        let meta = ["promotable": "true", "clone-max": "1"].map { "<nvpair id='c-\($0)' name='\($0)' value='\($1)'/>" }
        let cluster = try cluster(
            "<clone id='c'><meta_attributes id='c-m'>\(meta.joined())</meta_attributes>\(Self.service("db"))</clone>")
        cluster.refusal(of: .setAttribute(.init(node: "n1", name: "master-db", value: "5", lifetime: .reboot)))
        cluster.setOption("maintenance-mode", "true")
        cluster.behavior = { node, _, operation in node == "n1" && operation == "monitor" ? (0, .zero) : nil }
        cluster.setOption("maintenance-mode", "false")
        #expect(changes(cluster) == ["n1 db promote", "n1 db promote"] && status(cluster).failures.isEmpty)
    }

    @Test(arguments: [false, true]) func restartedDaemonKeepsAttributesOnlyBesideRunningResources(isRunning: Bool)
        throws
    {
        let cluster = try cluster(Self.service("web"))
        func set(_ name: String, _ value: String?, delay: Duration? = nil) {
            var change = NodeAttributeChange(node: "n1", name: name, value: value, lifetime: .reboot)
            change.delay = delay
            cluster.refusal(of: .setAttribute(change))
        }
        for name in ["kept", "changed", "deleted"] { set(name, "old") }
        set("pingd", "old", delay: .milliseconds(500))
        if !isRunning { move("web", to: "n3", cluster) }
        cluster.fenceBehavior = { _ in (1, .milliseconds(20)) }
        JoiningTests.Absence.crash.happen(to: cluster) {
            set("changed", "new")
            set("deleted", nil)
        }
        let values = ["kept", "pingd", "changed", "deleted"].map {
            cluster[2].document.transientAttribute($0, of: NodeID(1))
        }
        #expect(values == (isRunning ? ["old", "old", "new", nil] : [nil, nil, nil, nil]))
    }
}
