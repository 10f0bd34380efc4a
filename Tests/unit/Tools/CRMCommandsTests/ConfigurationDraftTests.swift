import CIB
import Testing
import XMLTree

@testable import CRMSyntax
@testable import ToolSupport

@Suite struct ConfigurationDraftTests {
    @Test func deletingCloneKeepsItsPrimitiveAndUpdatesConstraints() throws {
        let cluster = try TestCluster([wholeConfiguration])
        var draft = ConfigurationDraft(cluster.stored)
        #expect(try draft.delete("cl") == [])
        #expect(
            draft.configuration.firstDescendant(id: "c")?["with-rsc"] == "d", "the clone's resource stays, and inherits"
        )
        #expect(draft.configuration.firstDescendant(id: "l5")?.child("resource_set")?.children.map(\.id) == ["g"])
    }

    @Test func deletingTheLastMemberDeletesTheGroupAndItsConstraints() throws {
        var draft = ConfigurationDraft(
            try TestCluster(["primitive a ocf:heartbeat:Dummy", "group g a", "location l g 1: n1"]).stored)
        #expect(try draft.delete("a") == ["g", "l"])
        #expect(draft.resourceIDs.isEmpty)
    }

    @Test func renameUpdatesConstraintsAndRejectsAnIDInUse() throws {
        var draft = ConfigurationDraft(try TestCluster([wholeConfiguration]).stored)
        try draft.rename("g", to: "services")
        #expect(draft.configuration.firstDescendant(id: "l")?["rsc"] == "services")
        #expect(draft.configuration.firstDescendant(id: "g-meta_attributes-target-role") != nil, "as with crmsh")
        #expect(throws: CommandFailure.self) { try draft.rename("services", to: "vip") }
    }

    /// What crmsh 4.4.1 makes of a constraint on `a`, `b` or both when `group g a b` is typed.
    @Test(arguments: [
        ("location k a 100: n1", #"<rsc_location id="k" rsc="g" score="100" node="n1"/>"#),
        ("colocation k inf: a b", ""), ("order k b a", ""),
        (
            "colocation k inf: a:Started c",
            #"<rsc_colocation id="k" score="INFINITY" rsc="g" rsc-role="Started" with-rsc="c"/>"#
        ),
        ("order k a b c", #"<rsc_order id="k" first="g" then="c"/>"#),
        ("colocation k inf: a b c", #"<rsc_colocation id="k" score="INFINITY" with-rsc="g" rsc="c"/>"#),
        ("colocation k inf: ( a b ) c", #"<rsc_colocation id="k" score="INFINITY" rsc="g" with-rsc="c"/>"#),
        (
            "order k a c d",
            #"<rsc_order id="k"><resource_set id="k-0"><resource_ref id="g"/><resource_ref id="c"/><resource_ref id="d"/></resource_set></rsc_order>"#
        ),
        ("rsc_ticket k T: a", #"<rsc_ticket id="k" ticket="T" rsc="g"/>"#),
    ])
    func newGroupReplacesItsMembersInExistingConstraints(_ constraint: String, _ expected: String) throws {
        let resources = ["a", "b", "c", "d"].map { "primitive \($0) ocf:heartbeat:Dummy" }
        var draft = ConfigurationDraft(try TestCluster(resources + [constraint]).stored)
        try draft.add(try parseStatement(["group", "g", "a", "b"]))
        #expect(draft.configuration.firstDescendant(id: "k")?.compact() ?? "" == expected)
    }

    @Test func creatingGroupMovesThePrimitivesIntoTheGroup() throws {
        let draft = ConfigurationDraft(
            try TestCluster(["primitive a ocf:heartbeat:Dummy", "primitive b ocf:heartbeat:Dummy", "group g a b"])
                .stored)
        #expect(draft.configuration.child("resources")?.children.map(\.id) == ["g"])
        #expect(draft.container(of: "b")?.id == "g")
    }

    @Test func loadedStatementsAreSortedSoThatDefinitionsPrecedeReferences() throws {
        let lines = ["clone c g", "group g a b", "monitor b 5s", "primitive b ocf:x:y", "primitive a ocf:x:y"]
        let statements = try lines.enumerated().map { line, text in
            LoadedStatement(line: line, statement: try parseStatement(try splitLines(text)[0].words))
        }
        #expect(LoadedStatement.inOrder(statements).map(\.line) == [3, 4, 1, 2, 0])
        let circle = try ["group g h", "group h g"].map {
            LoadedStatement(line: 1, statement: try parseStatement(try splitLines($0)[0].words))
        }
        #expect(LoadedStatement.inOrder(circle).count == 2)
        let constraint = LoadedStatement(line: 9, statement: try parseStatement(["order", "o", "a", "b"]))
        #expect(
            LoadedStatement.inOrder([constraint] + statements).last?.line == 9, "the group takes nothing of it over")
    }

    @Test(arguments: ["group h a", "group h nobody", "clone k a", "primitive a ocf:heartbeat:Dummy", "group h g"])
    func statementThatConflictsWithTheExistingConfigurationIsRejected(_ line: String) throws {
        var draft = ConfigurationDraft(try TestCluster(["primitive a ocf:heartbeat:Dummy", "group g a"]).stored)
        #expect(throws: CommandFailure.self) { try draft.add(try parseStatement(try splitLines(line)[0].words)) }
    }

    @Test func redefiningPrimitiveKeepsTheIDsOfItsExistingChildElements() throws {
        let xml = """
            <primitive id="a" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes id="own"><nvpair id="own-state" \
            name="state" value="1"/></instance_attributes></primitive>
            """
        var draft = ConfigurationDraft(try TestCluster(["xml '\(xml)'"]).stored)
        try draft.add(
            try parseStatement(["primitive", "a", "ocf:heartbeat:Dummy", "params", "state=2", "fake=3"]), .replace)
        let set = draft.resource("a")?.child("instance_attributes")
        #expect(set?.id == "own")
        #expect(set?.children.map(\.id) == ["own-state", "own-fake"])
        #expect(set?.children.map { $0["value"] } == ["2", "3"])
    }

    @Test func commitSendsOneCIBOperationPerChangedObject() throws {
        let cluster = try TestCluster([wholeConfiguration])
        var draft = ConfigurationDraft(cluster.stored)
        try draft.setValue("target-role", "Stopped", in: "meta_attributes", ofResource: "s1")
        try draft.add(try parseStatement(["location", "new", "g", "1:", "n2"]))
        _ = try draft.delete("l")
        let plan = draft.plan
        #expect(!plan.needsSameVersion)
        #expect(plan.operations.count == 3)
        _ = try cluster.change(plan.operations, expecting: nil)
        #expect(cluster.stored.configuration == draft.configuration)
    }

    /// What else is in the object may be hidden from the user, or be changed by another user.
    @Test func commitPreservesConcurrentChangeToTheSameResource() throws {
        let cluster = try TestCluster([
            "primitive d ocf:heartbeat:Dummy params state=a fake=b meta priority=1 target-role=Started"
        ])
        var draft = ConfigurationDraft(cluster.stored)
        try draft.setValue("target-role", "Stopped", in: "meta_attributes", ofResource: "d")
        try draft.setValue("priority", nil, in: "meta_attributes", ofResource: "d")
        try draft.setValue("envfile", "c", in: "instance_attributes", ofResource: "d")
        _ = try cluster.change([.delete(XMLElement("nvpair", ["id": "d-instance_attributes-fake"]))], expecting: nil)
        _ = try cluster.change(draft.plan.operations, expecting: nil)
        let pairs = try cluster.query(xpath: "//primitive//nvpair").map { "\($0["name"] ?? "")=\($0["value"] ?? "")" }
        #expect(pairs == ["state=a", "envfile=c", "target-role=Stopped"])
    }

    @Test func redefiningACLRoleKeepsThePermissionIDs() throws {
        let lines = [
            "role r read cib write $id=x ref:d deny type:nvpair",
            "role r write $id=x ref:d deny type:nvpair read cib read ref:d",
        ]
        let cluster = try TestCluster(["primitive d ocf:heartbeat:Dummy", lines[0]])
        var draft = ConfigurationDraft(cluster.stored)
        try draft.add(try parseStatement(try splitLines(lines[1]).first?.words ?? []), .replace)
        let role = draft.configuration.child("acls")?.children.first
        #expect(role?.children.compactMap(\.id) == ["x", "r-1", "r-0", "r-2"])
    }

    @Test func commitThatReordersResourcesIsConditionalOnTheCIBVersion() throws {
        let cluster = try TestCluster([
            "primitive z ocf:heartbeat:Dummy", "primitive a ocf:heartbeat:Dummy", "primitive b ocf:heartbeat:Dummy",
        ])
        var draft = ConfigurationDraft(cluster.stored)
        try draft.add(try parseStatement(["group", "g", "z", "a"]))
        let plan = draft.plan
        #expect(plan.needsSameVersion)
        _ = try cluster.change(plan.operations, expecting: cluster.stored.version)
        #expect(cluster.stored.configuration == draft.configuration)
    }
}
