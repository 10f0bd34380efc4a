import Basics
import CIB
import JSONText
import Testing
import XMLTree

@testable import CRMShell
@testable import CommandSession
@testable import ToolSupport
@testable import WebUI

@Suite final class WebEditingTests {
    private let cluster: TestCluster
    private var history = HistoryPage()

    init() throws {
        cluster = try TestCluster([
            "primitive web ocf:pacemaker:Dummy params state=one", "primitive db ocf:pacemaker:Dummy",
            "primitive bmc stonith:fence_test params ip=https://admin:hunter2@bmc password=swordfish",
            "role limited read cib write ref:web deny ref:db", "acl_target alice limited",
            "role look read cib", "acl_target reader look", "property enable-acl=true",
        ])
    }

    /// Sends a request with the given members, in which single quotes stand for double quotes.
    @discardableResult
    private func ask(_ endpoint: WebEndpoint, _ members: String = "", as user: String? = nil) throws -> JSON {
        try endpoint.answer(JSON(parsing: "{\(members)}".replacing("'", with: "\"").utf8), view(as: user), .init())
    }

    private func view(as user: String?) throws -> UserCluster {
        func session(_ connection: any ClusterConnection, _: UserCluster.Output) -> Session {
            let services = SessionServices(
                connect: { _ in connection }, agents: { _ in TestAgents() }, now: { WallTime(seconds: 0) },
                pause: { _ in }, hostName: "n1")
            return Session(
                programName: "crm", console: Console { _, _ in }, facilities: services, dispatcher: CommandTable())
        }
        return try UserCluster(
            cluster.stored, live: cluster, subject: user.map { ACLSubject(user: $0) }, makeSession: session,
            history: { [history] _, _ in history })
    }

    /// Returns the request that submits a form.
    private func save(_ form: String, _ values: String) throws -> String {
        "'action':'save',\(form),'values':{\(values)},'revision':\(try ask(.form, form)["revision"]?.text ?? "null")"
    }

    /// Previews and applies a change, and returns the added lines of the preview.
    @discardableResult
    private func apply(_ request: String, as user: String? = nil) throws -> [String] {
        let (old, preview) = (cluster.stored, try ask(.plan, request, as: user))
        try ask(.do, "\(request),'version':'\(old.version)'", as: user)
        history.changes.append(
            ConfigurationChange(number: history.changes.count + 1, old: old, new: cluster.stored, times: (0, 0)))
        return preview["difference"]?["added"]?.array?.compactMap(\.string) ?? []
    }

    private func refusal(_ body: () throws -> Void) -> ExitCode? {
        #expect(throws: CommandFailure.self, performing: body)?.code
    }

    @Test(arguments: [
        ("'template':'virtual-ip'", "'id':'a'", "virtual-ip:params.ip"),
        ("'template':'virtual-ip'", "'id':'web','virtual-ip:params.ip':'::1'", "id"),
        (
            "'template':'apache'", "'id':'a','virtual-ip:params.ip':'::1','filesystem:meta.priority':'1'",
            "filesystem:meta.priority"
        ),
        ("'template':'apache'", "'id':'a','virtual-ip:params.ip':'::1'", "data"),
        ("'agent':'ocf:pacemaker:Dummy'", "'id':'a','group':'web'", "group"),
        ("'object':'bmc'", #"'params.username':'a\naction=off'"#, "params.username"),
        ("'object':'web'", "'op.monitor.interval':'often'", "op.monitor.interval"),
        ("'object':'web'", "'params.other':'1'", "params.other"),
        ("'kind':'group'", "'id':'g','members':'web none'", "members"),
        ("'kind':'location'", "'id':'l','rsc':'web','node':'n9','score':'1'", "node"),
        ("'kind':'order'", "'id':'o','first':'web','then':'web'", "then"),
        ("'kind':'advanced'", "'definition':'property enable-acl=false'", "definition"),
    ])
    func invalidInputIsReportedAtItsFormField(form: String, values: String, field: String) {
        let invalid = #expect(throws: InvalidFields.self) { try self.ask(.do, self.save(form, values)) }
        #expect(invalid?.reasons.keys.sorted() == [field])
        #expect(cluster.changes.isEmpty)
    }

    @Test func webFormValuesCannotBeUsedForInjectionAttacks() throws {
        try apply(save("'object':'web'", #"'params.state':'a\" meta b=$(c) <d/>'"#))
        #expect(try cluster.query(xpath: "//*[@id='web']//nvpair").map { $0["value"] } == [#"a" meta b=$(c) <d/>"#])
        #expect(refusal { try ask(.form, "'agent':'ocf:../../bin:sh'") } == .noSuchObject)
        #expect(refusal { try apply("'action':'delete','objects':['--force','web']") } == .usage)
    }

    @Test func webFormsCreateAndEditResourcesAndConstraints() throws {
        for (form, values, line) in [
            (
                "'object':'db'", "'op.monitor.interval':'5s','op.monitor.timeout':'9s'",
                "primitive db: op monitor interval=5s timeout=9s"
            ),
            ("'kind':'group'", "'id':'g','members':'web db'", "group g web db"),
            ("'object':'g'", "'members':'db web'", "group g db web"),
            ("'agent':'ocf:pacemaker:Dummy'", "'id':'a','group':'g'", "group g db web a"),
            ("'object':'g'", "'members':'db web'", "group g db web"),
            ("'kind':'clone'", "'id':'c','members':'g'", "clone c g"),
            (
                "'kind':'colocation'", "'id':'near','rsc':'a','with-rsc':'c','score':'INFINITY'",
                "colocation near inf: a c"
            ),
            ("'kind':'order'", "'id':'o','first':'c','then':'a','kind':'Optional'", "order o Optional: c a"),
            ("'kind':'advanced'", "'definition':'location l a rule 5: defined x'", "location l a rule 5: defined x"),
            ("'object':'l'", "'definition':'location l a 6: n1'", "location l a 6: n1"),
            (
                "'template':'apache'", "'id':'s','virtual-ip:params.ip':'::1','data':'none'",
                "group g-s s-vip s"
            ),
        ] {
            #expect(try apply(save(form, values)).last == line)
        }
    }

    @Test func protectFormPassesEachValueAsOneArgument() throws {
        let request = try JSON(
            parsing: """
                {"application":"unit","values":{"unit":"--force","address":"10.0.0.1 ::2","check":"/bin/a -b","all-nodes":"true"}}
                """.utf8)
        let arguments = try ProtectForm(request, view(as: nil)).arguments(request)
        #expect(arguments.words == ["--force"])
        #expect(
            arguments.values.map { "\($0) \($1)" } == [
                "address 10.0.0.1", "address ::2", "check /bin/a -b", "all-nodes true",
            ])
        #expect(refusal { try ask(.form, "'application':'unit'", as: "alice") } == .insufficientPrivileges)
    }

    @Test func logIsOfferedOnlyForResourcesThatTheUserMayRead() throws {
        #expect(try ask(.resource, "'resource':'web'", as: "reader")["may"]?.array?.compactMap(\.string) == ["log"])
        #expect(refusal { try ask(.log, "'resource':'db'", as: "alice") } == .noSuchObject)
    }

    @Test func editBasedOnOutdatedCIBVersionIsRejected() throws {
        let (late, version) = (try save("'object':'web'", "'params.state':'late'"), cluster.stored.version)
        try apply(save("'object':'db'", "'meta.priority':'1'"))
        #expect(refusal { try ask(.do, "\(late),'version':'\(version)'") } == .outdated)
        try apply(save("'object':'web'", "'params.state':'early'"))
        #expect(refusal { try apply(late) } == .outdated)
    }

    @Test func webUIMasksPasswordsInItsResponses() throws {
        try apply(save("'object':'bmc'", "'params.username':'admin'"))
        #expect(cluster.stored.root.compact().contains("swordfish"))
        let lines = try apply(save("'object':'bmc'", "'params.password':'swordfish2'"))
        #expect(lines == [#"primitive bmc: params password="****** (changed)""#])
        for endpoint in [WebEndpoint.form, .definition, .history, .plan] {
            let text = try ask(endpoint, "'object':'bmc','action':'delete','objects':['bmc']").text
            #expect(text.contains("password") && !text.contains("swordfish") && !text.contains("hunter2"))
        }
    }

    @Test func historyDoesNotRevealTheOldValueOfStashedSecret() throws {
        try apply(save("'object':'web'", "'params.state':'lrm://'"))
        history.secrets = SecretMask.storedSecrets(in: cluster.stored.configuration)
        #expect(try !ask(.history).text.contains("state=one"))
        #expect(refusal { try apply("'action':'undo','change':1", as: "alice") } == .insufficientPrivileges)
    }

    @Test func undoIsRefusedIfItWouldWriteSecretBackIntoTheCIB() throws {
        let text = cluster.stored.root.compact().replacing(#"value="one""#, with: #"value="previous""#)
        let old = try CIBDocument(parsing: Array(text.utf8))
        history.changes = [ConfigurationChange(number: 1, old: old, new: cluster.stored, times: (0, 0))]
        try apply(save("'object':'web'", "'params.state':'lrm://'"))
        history.secrets = ["state"]
        #expect(refusal { try ask(.plan, "'action':'undo','change':1") } == .insufficientPrivileges)
    }

    @Test func undoOfMoveIntoGroupKeepsLaterEdits() throws {
        try apply(save("'kind':'group'", "'id':'g','members':'web'"))
        try apply(save("'object':'web'", "'params.state':'two'"))
        try apply("'action':'undo','change':1")
        let web = cluster.stored.section(.resources)?.children.first { $0.id == "web" }
        #expect(web?.child("instance_attributes")?.child("nvpair")?["value"] == "two")
    }

    @Test func undoWorksForUserWhoseRoleDeniesAnotherResource() throws {
        try apply(save("'object':'web'", "'meta.priority':'1'"), as: "alice")
        try apply(save("'object':'web'", "'params.state':'two'"), as: "alice")
        try apply("'action':'undo','change':1", as: "alice")
        #expect(cluster.stored.configuration.firstDescendant(id: "web")?.child("meta_attributes") == nil)
        #expect(cluster.stored.configuration.firstDescendant(id: "db") != nil)
    }

    @Test func previewSaysThatChangeDisablesFencing() throws {
        let preview = try ask(.plan, "'action':'delete','objects':['bmc']")
        #expect(preview["does"]?.array?.first?.string == "disables fencing of n1 and n2")
    }

    @Test func webUIEnforcesACLsOnViewingAndEditing() throws {
        try apply(save("'object':'web'", "'params.state':'two'"), as: "alice")
        try apply(save("'object':'db'", "'params.state':'private'"))
        #expect(
            refusal { try apply(save("'object':'bmc'", "'params.username':'a'"), as: "alice") }
                == .insufficientPrivileges)
        #expect(refusal { try ask(.form, "'object':'db'", as: "alice") } == .noSuchObject)
        #expect(refusal { try ask(.plan, as: "reader") } == .insufficientPrivileges)
        #expect(refusal { try ask(.history, as: "stranger") } == .insufficientPrivileges)
        #expect(try ask(.definition, "'object':'bmc'", as: "alice")["may_edit"] == .bool(false))
        // The change stays hidden after its `deny` rule is gone.
        _ = try cluster.change([.deleteMatching(xpath: "//acl_permission[@kind='deny']", all: true)], expecting: nil)
        #expect(try ask(.history, as: "alice")["changes"]?.array?.map { $0["number"]?.integer } == [1])
        #expect(refusal { try apply("'action':'undo','change':2", as: "alice") } == .noSuchObject)
        #expect(try apply("'action':'undo','change':1", as: "alice") == ["primitive web: params state=one"])
    }
}
