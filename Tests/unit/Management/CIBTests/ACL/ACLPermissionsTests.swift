import Testing
import XMLTree

@testable import CIB

/// Tests what ACLs let a user read and change. The expected results come from Pacemaker 2.1.5, by running `cibadmin
/// --user u` on the same CIB in a file (`CIB_file`).
@Suite struct ACLPermissionsTests {
    /// - Parameter permissions: such as `read xpath /cib|deny reference a`.
    static func document(_ permissions: String, isOn: Bool = true) throws -> CIBDocument {
        let elements = permissions.split(separator: "|").enumerated().map { index, text in
            let words = text.split(separator: " ").map(String.init)
            var element = XMLElement("acl_permission", ["id": "p\(index)", "kind": words[0]])
            for place in stride(from: 1, to: words.count - 1, by: 2) { element[words[place]] = words[place + 1] }
            return element.compact()
        }
        return try CIBDocument(
            xml(
                """
                <cib crm_feature_set='3.16.1' validate-with='pacemaker-3.9' epoch='5' num_updates='0' admin_epoch='0'>\
                <configuration><crm_config><cluster_property_set id='o'>\
                <nvpair id='o-acl' name='enable-acl' value='\(isOn)'/></cluster_property_set></crm_config>\
                <nodes><node id='1' uname='n1'/></nodes><resources>\
                <primitive id='a' class='ocf' provider='heartbeat' type='Dummy'><instance_attributes id='a-i'>\
                <nvpair id='a-pw' name='passwd' value='x'/><nvpair id='a-u' name='user' value='y'/></instance_attributes>\
                <meta_attributes id='a-m'><nvpair id='a-tr' name='target-role' value='Stopped'/></meta_attributes></primitive>\
                <group id='g'><primitive id='b' class='ocf' provider='heartbeat' type='Dummy'/></group></resources>\
                <constraints/><acls><acl_role id='r'>\(elements.joined())</acl_role>\
                <acl_target id='u'><role id='r'/></acl_target></acls></configuration><status/></cib>
                """))
    }

    /// What is tried, a letter each in the table below.
    private static let changes: [CIBOperation] = [
        .modify(xml("<nvpair id='a-tr' value='Started'/>")), .modify(xml("<nvpair id='a-pw' value='z'/>")),
        .modify(xml("<nvpair id='o-acl' value='false'/>")), .modify(xml("<primitive id='a' description='d'/>")),
        .modify(
            xml(
                """
                <primitive id='a'><meta_attributes id='a-m'><nvpair id='a-im' name='is-managed' value='false'/>\
                </meta_attributes></primitive>
                """)),
        .modify(
            xml(
                """
                <primitive id='b'><meta_attributes id='b-m'><nvpair id='b-tr' name='target-role' value='Stopped'/>\
                </meta_attributes></primitive>
                """)),
        .create(xml("<primitive id='n' class='ocf' provider='heartbeat' type='Dummy'/>"), in: .section(.resources)),
        .create(xml("<rsc_location id='l' rsc='a' node='n1' score='1'/>"), in: .section(.constraints)),
        .create(xml("<acl_role id='q'/>"), in: .section(.accessRules)), .delete(xml("<primitive id='a'/>")),
        .delete(xml("<nvpair id='a-pw'/>")), .delete(xml("<nvpair id='a-tr'/>")),
        .delete(xml("<meta_attributes id='a-m'/>")),
        .replace(xml("<primitive id='b' class='ocf' provider='pacemaker' type='Dummy'/>")),
        .replace(xml("<nvpair id='a-tr' name='target-role' value='Started'/>")), .bump,
        .modify(xml("<cib admin_epoch='1'/>")),
    ]

    private static let everything =
        "cib configuration crm_config o o-acl nodes 1 resources a a-i a-pw a-u a-m a-tr g b constraints status"

    /// Permissions, whether each change is allowed (`?`: it is, but the rule refers to what would go), and the elements that are visible: in parentheses where only the `id` is.
    private static let table: [(String, String, String)] = [
        ("", "nnnnnnnnnnnnnnnnn", "-"), ("read xpath /cib", "nnnnnnnnnnnnnnnnn", everything),
        ("write xpath /cib", "yyyyyyyyyyyyyyyyy", everything),
        (
            "read xpath /cib|deny xpath //nvpair[@name='passwd']", "nnnnnnnnnnnnnnnnn",
            "cib configuration crm_config o o-acl nodes 1 resources a a-i a-u a-m a-tr g b constraints status"
        ),
        (
            "write xpath /cib|deny xpath //nvpair[@name='passwd']", "ynyyyyyyyynyyyyyy",
            "cib configuration crm_config o o-acl nodes 1 resources a a-i a-u a-m a-tr g b constraints status"
        ),
        ("write xpath /cib|read xpath //resources", "yyyyyyyyyyyyyyyyy", everything),
        (
            "write xpath /cib|deny xpath //resources", "nnynnnnyynnnnnnyy",
            "cib configuration crm_config o o-acl nodes 1 constraints status"
        ),
        (
            "deny xpath /cib|write reference a", "yynyynnnn?yyynynn",
            "cib configuration resources a a-i a-pw a-u a-m a-tr"
        ),
        (
            "read xpath /cib|write reference a|deny reference a", "nnnnnnnnnnnnnnnnn",
            "cib configuration crm_config o o-acl nodes 1 resources g b constraints status"
        ),
        ("write xpath //resources", "yynyyyynnyyyyyynn", "cib configuration resources a a-i a-pw a-u a-m a-tr g b"),
        (
            "write xpath //resources|deny reference a|read reference a-u", "nnnnnyynnnnnnynnn",
            "cib configuration resources (a) a-i a-u g b"
        ),
        ("read xpath /cib|write xpath //nvpair[@name='target-role']", "ynnnnynnnnnynnynn", everything),
        ("write xpath //nvpair[@name='target-role']", "ynnnnynnnnnynnynn", "cib configuration resources (a) a-m a-tr"),
        (
            "write object-type nvpair", "yyynyynnnnyynnynn",
            "cib configuration crm_config o o-acl resources (a) a-i a-pw a-u a-m a-tr"
        ),
        (
            "write object-type primitive attribute provider", "yynyyyynnyyyyyynn",
            "cib configuration resources a a-i a-pw a-u a-m a-tr g b"
        ),
        ("read xpath /cib|write xpath //nvpair[@value='Stopped']", "ynnnnynnnnnynnnnn", everything),
        ("read xpath /cib|write xpath //nvpair[@value='Started']", "nnnnnnnnnnnnnnynn", everything),
        (
            "read xpath /cib|deny xpath //nvpair/@value", "nnnnnnnnnnnnnnnnn",
            "cib configuration crm_config o nodes 1 resources a a-i a-m g b constraints status"
        ),
        ("read xpath /cib|deny xpath /", "nnnnnnnnnnnnnnnnn", "-"),
        ("read object-type status", "nnnnnnnnnnnnnnnnn", "cib status"),
        ("write xpath //acls", "nnnnnnnnynnnnnnnn", "cib configuration"),
        ("write xpath //crm_config|read xpath /cib", "nnynnnnnnnnnnnnnn", everything),
    ]

    @Test(arguments: table) func allowedChangesAndVisibleElementsMatchPacemaker(
        _ permissions: String, _ allowed: String, _ visible: String
    ) throws {
        let document = try Self.document(permissions)
        let subject = ACLSubject(user: "u")
        var answers = ""
        for change in Self.changes {
            var copy = document
            do throws(CIBFailure) {
                try copy.apply(CIBChange([change], subject: subject, origin: testOrigin))
                answers += "y"
            } catch {
                #expect(copy == document)
                answers += error.code == .forbidden ? "n" : error.code == .schemaViolation ? "?" : "\(error)"
            }
        }
        #expect(answers == allowed)
        #expect(outline(ACLPermissions(in: document, for: subject), document) == visible)
    }

    private func outline(_ rules: ACLPermissions?, _ document: CIBDocument) -> String {
        guard let part = try? rules?.visiblePart(of: document.root) else { return "-" }
        var names: [String] = []
        part.forEachDescendant { element in
            if ["acls", "acl_role", "acl_permission", "acl_target", "role"].contains(element.name) { return }
            let isBare = ["primitive", "nvpair", "node"].contains(element.name) && element.attributes.count == 1
            let name = element.id ?? element.name
            names.append(isBare ? "(\(name))" : name)
        }
        return names.joined(separator: " ")
    }

    // MARK: - Who

    @Test(arguments: [
        ("<acl_target id='u'><role id='r'/></acl_target>", true),
        ("<acl_target id='v'><role id='r'/></acl_target>", false),
        ("<acl_target id='x' name='u'><role id='r'/></acl_target>", true),
        ("<acl_target id='u' name='x'><role id='r'/></acl_target>", false),
        ("<acl_group id='staff'><role id='r'/></acl_group>", true),
        ("<acl_group id='x' name='staff'><role id='r'/></acl_group>", true),
        ("<acl_group id='u'><role id='r'/></acl_group>", false),
        ("<acl_target id='u'><role id='q'/></acl_target>", false),
        ("<acl_user id='u'><read id='p' xpath='/cib'/></acl_user>", true),
    ])
    func roleAppliesOnlyToTheMatchingUserOrGroup(_ entry: String, _ isPermitted: Bool) throws {
        var root = try Self.document("read xpath /cib").root
        root.children[0].withChild("acls") { $0.children[1] = xml(entry) }
        let document = try CIBDocument(root)
        let rules = ACLPermissions(in: document, for: ACLSubject(user: "u", groups: ["staff"]))
        #expect((try? rules?.visiblePart(of: root)) == (isPermitted ? root : nil))
    }

    @Test func usersAreUnrestrictedWhenEnableACLIsFalse() throws {
        var document = try Self.document("", isOn: false)
        #expect(ACLPermissions(in: document, for: ACLSubject(user: "u")) == nil)
        try document.apply(CIBChange([.bump], subject: ACLSubject(user: "u"), origin: testOrigin))
    }

    // MARK: - Where Lockstep is stricter than Pacemaker

    private func attempt(_ change: CIBOperation, _ permissions: String) throws -> Result<CIBChangeSummary, CIBFailure> {
        var document = try Self.document(permissions)
        return Result { () throws(CIBFailure) in
            try document.apply(CIBChange([change], subject: ACLSubject(user: "u"), origin: testOrigin))
        }
    }

    /// A group's member order is its start order, so reordering requires write permission.
    @Test func reorderingResourcesRequiresWritePermission() throws {
        var resources = try #require(try Self.document("").section(.resources))
        resources.children.swapAt(0, 1)
        #expect(throws: CIBFailure.self) { try attempt(.replace(resources), "read xpath /cib").get() }
        _ = try attempt(.replace(resources), "write xpath //resources").get()
    }

    /// Who may write one setting may not make it of others, nor others of it.
    @Test func writePermissionBasedOnNvpairNameDoesNotAllowRenamingNvpairs() throws {
        let permissions = "read xpath /cib|write xpath //nvpair[@name='target-role']"
        for change in [
            CIBOperation.replace(xml("<nvpair id='o-acl' name='target-role' value='x'/>")),
            .modify(xml("<nvpair id='a-tr' name='is-managed'/>")),
        ] {
            #expect(throws: CIBFailure.self) { try attempt(change, permissions).get() }
            _ = try attempt(change, "write xpath /cib").get()
        }
    }

    /// An expression that finds a hidden value must not differ in its success from one that does not.
    @Test func deleteByXPathCannotMatchElementsHiddenByACLs() throws {
        let permissions = "read xpath /cib|write xpath //nodes|deny xpath //nvpair[@name='passwd']"
        for guess in ["x", "z"] {
            let change = CIBOperation.deleteMatching(xpath: "//nvpair[@value='\(guess)']")
            #expect(try attempt(change, permissions).get().changedConfiguration == false)
        }
        let spelling = CIBOperation.deleteMatching(xpath: "//*[starts-with(@id, 'a-p')]")
        #expect(try attempt(spelling, permissions).get().isEmpty)
        let known = CIBOperation.deleteMatching(xpath: "//nvpair[@value='y']", all: true)
        #expect(throws: CIBFailure.self) { try attempt(known, permissions).get() }
        _ = try attempt(known, "write xpath //resources").get()
    }

    /// Nor must a right guess at a hidden value end otherwise than a wrong one, even for a user who may write all around it.
    @Test(arguments: [("x", "Dummy"), ("z", "Other")]) func rightAndWrongGuessesAtHiddenValuesGetTheSameResponse(
        value: String, type: String
    ) throws {
        let permissions = "write xpath /cib|deny xpath //nvpair[@name='passwd']|deny reference b"
        let pair = xml("<nvpair id='a-pw' name='passwd' value='\(value)'/>")
        let set = "/cib/configuration/resources/primitive[@id='a']/instance_attributes"
        for change in [
            CIBOperation.modify(pair), .replace(pair), .replace(pair, in: .xpath(set + "/nvpair")),
            .modify(xml("<primitive id='b' type='\(type)'/>")),
            .replace(xml("<group id='g'><primitive id='b' class='ocf' provider='heartbeat' type='\(type)'/></group>")),
            .patch(CIBPatch(changes: [.modify(path: set + "/nvpair", [.init("value", value)])])),
            .patch(
                CIBPatch(changes: [
                    .delete(path: set + "/nvpair", position: nil), .create(path: set, position: 0, pair),
                ])),
        ] {
            #expect(try attempt(change, permissions) == .failure(.hiddenElement))
        }
        #expect(try attempt(.delete(xml("<nvpair value='\(value)'/>")), permissions).get().isEmpty)
    }

    @Test func ruleOrIDRefThatReadsHiddenValuesIsRejected() throws {
        let text =
            "<rsc_location id='l' rsc='a'><rule id='l-r' score='1'><expression id='l-e' attribute='site' operation='gte' "
            + "value='passwd' value-source='param'/></rule></rsc_location>"
        let permissions = "write xpath /cib|deny xpath //nvpair[@name='passwd']"
        #expect(try attempt(.create(xml(text), in: .section(.constraints)), permissions) == .failure(.hiddenElement))
        let copy = xml("<node id='1'><instance_attributes id='i'><nvpair id-ref='a-pw'/></instance_attributes></node>")
        #expect(
            try attempt(.modify(copy, in: .section(.nodes), allowsCreation: true), permissions)
                == .failure(.hiddenElement))
    }

    @Test func digestsOfHiddenParametersAreHiddenFromTheUserButKeptInTheCIB() throws {
        var document = try Self.document("write xpath /cib|deny xpath //nvpair[@name='passwd']")
        let history = "<lrm_resource id='a'><lrm_rsc_op id='a_last_0' op-digest='abc' rc-code='0'/></lrm_resource>"
        let state = xml("<node_state id='1'><lrm id='1'><lrm_resources>\(history)</lrm_resources></lrm></node_state>")
        try document.apply(CIBChange([.create(state, in: .section(.status))], origin: testOrigin))
        let user = ACLSubject(user: "u")
        let visible = try #require(ACLPermissions(in: document, for: user)).visiblePart(of: document.root)
        #expect(visible.firstDescendant(id: "a_last_0")?.attributes.map(\.name) == ["id", "rc-code"])
        let guess = CIBOperation.deleteMatching(xpath: "//nvpair[@id='a-u'][//lrm_rsc_op[@op-digest='abc']]")
        let edit = CIBOperation.modify(xml("<nvpair id='a-tr' value='Started'/>"))
        try document.apply(CIBChange([guess, edit], subject: user, origin: testOrigin))
        #expect(document.root.firstDescendant(id: "a-u") != nil)
        #expect(document.status.children == [state])
    }

    @Test func editingParentElementNeitherDeletesNorExposesItsHiddenValue() throws {
        var document = try Self.document("write xpath /cib|deny xpath //primitive[@id='a']//nvpair[@name='passwd']")
        func apply(_ edit: CIBOperation) throws(CIBFailure) {
            try document.apply(CIBChange([edit], subject: ACLSubject(user: "u"), origin: testOrigin))
        }
        try apply(.modify(xml("<instance_attributes id='a-i'><nvpair id='a-u' value='z'/></instance_attributes>")))
        #expect(document.root.firstDescendant(id: "a-pw") == xml("<nvpair id='a-pw' name='passwd' value='x'/>"))
        // Under another id the resource would show its password.
        let renaming = CIBPatch(changes: [.modify(path: "/cib/configuration/resources/primitive", [.init("id", "c")])])
        #expect(throws: CIBFailure.hiddenElement) { try apply(.patch(renaming)) }
    }

    /// An element with nothing but an id can have a meaning.
    @Test func creatingAnElementRequiresWritePermissionEvenIfItHasNothingButAnID() throws {
        let empty = CIBOperation.create(xml("<tag id='t'><obj_ref id='a'/></tag>"))
        #expect(throws: CIBFailure.self) { try attempt(empty, "read xpath /cib|write xpath //nodes").get() }
        _ = try attempt(empty, "read xpath /cib|write xpath //obj_ref").get()
    }

    @Test func changeByReadOnlyUserIsDeniedEvenIfItWouldHaveNoEffect() throws {
        #expect(throws: CIBFailure.self) { try attempt(.deleteMatching(xpath: "//nothing"), "read xpath /cib").get() }
    }

    /// A `deny` rule whose target cannot be determined must not grant access.
    @Test func denyPermissionWithInvalidXPathBlocksAllReading() throws {
        let document = try Self.document("read xpath /cib|deny xpath //nvpair[")
        let rules = try #require(ACLPermissions(in: document, for: ACLSubject(user: "u")))
        #expect { try rules.visiblePart(of: document.root) } throws: { ($0 as? CIBFailure)?.elementID == "p1" }
        let harmless = try Self.document("read xpath /cib|write xpath //nvpair[")
        #expect(
            try ACLPermissions(in: harmless, for: ACLSubject(user: "u"))?.visiblePart(of: harmless.root)
                == harmless.root)
    }
}
