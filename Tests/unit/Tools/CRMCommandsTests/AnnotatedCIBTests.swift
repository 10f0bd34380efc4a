import CIB
import Testing
import XMLTree

@testable import CRMCommands

/// `cibadmin --show-access`; the texts are those of Pacemaker 2.1.5.
@Suite struct AnnotatedCIBTests {
    private func picture(_ permissions: String, _ form: AnnotatedCIB.Form) throws -> String {
        let document = try CIBDocument(
            try XMLElement(
                parsing: """
                    <cib epoch="5"><configuration><crm_config/><nodes/><resources><primitive id="a"><x id="b"/></primitive>\
                    <group id="g"/></resources><constraints/><acls><acl_role id="r">\(permissions)</acl_role>\
                    <acl_target id="u"><role id="r"/></acl_target></acls></configuration><status/></cib>
                    """))
        let rules = ACLPermissions(evaluating: document, for: ACLSubject(user: "u"))
        let access = try rules.access(to: document.root)
        let resources = (document.root.children[0].children[2], access.children[0].children[2])
        return AnnotatedCIB(resources.0, resources.1, form: form).text
    }

    private let permissions = """
        <acl_permission id="1" kind="read" xpath="//resources"/><acl_permission id="2" kind="write" reference="a"/>\
        <acl_permission id="3" kind="deny" reference="b"/>
        """

    @Test func textFormatInsertsMarkerLineWhereTheACLAccessLevelChanges() throws {
        #expect(
            try picture(permissions, .text) == """
                vvv---[ READABLE ]---vvv
                <resources>
                \("  ")
                  vvv---[ WRITABLE ]---vvv
                  <primitive id="a">
                \("    ")
                    vvv---[ ~DENIED~ ]---vvv
                    <x id="b"/>
                  </primitive>
                  <group id="g"/>
                </resources>

                """)
    }

    @Test func namespaceFormatPrefixesElementWhoseACLAccessDiffersFromItsParent() throws {
        let spaces = ["writable", "readable", "denied"].map {
            " xmlns:pcmk-access-\($0)=\"http://clusterlabs.org/ns/pacemaker/access/\($0)\""
        }
        #expect(
            try picture(permissions, .namespace) == """
                <pcmk-access-readable:resources\(spaces.joined())>
                  <pcmk-access-writable:primitive id="a">
                    <pcmk-access-denied:x id="b"/>
                  </pcmk-access-writable:primitive>
                  <group id="g"/>
                </pcmk-access-readable:resources>

                """)
    }

    @Test func colorFormatColorsEveryElementByItsACLAccess() throws {
        #expect(
            try picture(permissions, .color).split(separator: "\n").map(String.init) == [
                "\u{1b}[34m<resources>", "  \u{1b}[32m<primitive id=\"a\">", "    \u{1b}[31m<x id=\"b\"/>\u{1b}[0m",
                "  \u{1b}[32m</primitive>\u{1b}[0m", "  \u{1b}[34m<group id=\"g\"/>\u{1b}[0m",
                "\u{1b}[34m</resources>\u{1b}[0m",
            ])
    }
}
