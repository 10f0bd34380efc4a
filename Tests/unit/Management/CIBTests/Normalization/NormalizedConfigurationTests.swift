import Testing
import XMLTree

@testable import CIB

@Suite struct NormalizedConfigurationTests {
    private func translated(_ schema: String, _ resources: String, options: String = "") throws -> XMLElement {
        let cib = try CIBDocument(
            xml(
                """
                <cib validate-with='\(schema)' admin_epoch='0' epoch='5' num_updates='0'><configuration><crm_config>\(options)</crm_config><nodes/>\
                <resources>\(resources)</resources><constraints/></configuration><status><node_state id='1'/></status></cib>
                """))
        return NormalizedConfiguration(cib).snapshot(of: cib)
    }

    private let master = "<master id='m'><primitive id='p' class='ocf' provider='pacemaker' type='Stateful'/></master>"

    @Test(arguments: ["pacemaker-1.2", "pacemaker-2.10", "pacemaker-3.0", "pacemaker-3.9", "none"])
    func masterResourceBecomesPromotableCloneUnderEverySchemaVersion(schema: String) throws {
        let root = try translated(schema, master)
        let clone = root.firstDescendant(id: "m")
        #expect(clone?.name == "clone")
        #expect(clone?.child("meta_attributes")?.children.map { $0["name"] } == ["promotable"])
        #expect(root.child("status")?.children.count == 1)
    }

    @Test func legacyOptionNamesAndValuesAreTranslatedToCurrentOnes() throws {
        let old = """
            <cluster_property_set id='o'><nvpair id='o-1' name='cluster_recheck_interval' value='60'/>\
            <nvpair id='o-2' name='stonith-action' value='poweroff'/></cluster_property_set>
            """
        let root = try translated("pacemaker-1.2", "", options: old)
        #expect(root.firstDescendant(id: "o-1")?["name"] == "cluster-recheck-interval")
        #expect(root.firstDescendant(id: "o-2")?["value"] == "off")
    }

    @Test func normalizationDoesNotChangeCIBWithoutLegacySyntax() throws {
        var cib = CIBDocument()
        try cib.make(.create(dummy("a")))
        #expect(NormalizedConfiguration(cib).snapshot(of: cib) == cib.root)
    }

    @Test func incrementalNormalizationMatchesNormalizationFromScratch() {
        let old =
            "<cluster_property_set id='o'><nvpair id='o-1' name='crmd-transition-delay' value='1'/></cluster_property_set>"
        let device = "<primitive id='a' class='stonith' type='fence_x'><instance_attributes id='i'/></primitive>"
        let steps = [
            cib(), cib(resources: device), cib(resources: device, nodes: "<node id='1' uname='n1'/>"),
            cib(resources: device, nodes: "<node id='1' uname='n1' type='ping'/>"), cib(resources: device),
            cib(resources: master), cib(resources: master, options: old), cib(resources: device, options: old),
            cib(resources: device),
            cib(resources: device + "<primitive id='b'><instance_attributes id-ref='i'/></primitive>"),
            cib(resources: device, attributes: "validate-with='pacemaker-1.2'"),
            cib(more: "<acls><acl_role id='r'><acl_permission id='p' kind='read' reference='a'/></acl_role></acls>"),
            cib(resources: device),
        ]
        var former = NormalizedConfiguration(CIBDocument())
        for (number, step) in steps.enumerated() {
            let (present, fresh) = (NormalizedConfiguration(step, after: former), NormalizedConfiguration(step))
            #expect(present.document == fresh.document, "step \(number)")
            #expect(present.plain == fresh.plain, "step \(number)")
            former = present
        }
    }

    @Test func normalizationExpandsIDRefsInSeparateCopyOfTheCIB() {
        let cib = cib(
            resources: "<primitive id='a' class='stonith' type='fence_x'><instance_attributes id='i'>"
                + "<nvpair id='i-ip' name='ip' value='10.0.0.9'/></instance_attributes></primitive>"
                + "<primitive id='b' class='stonith' type='fence_x'><instance_attributes id-ref='i'/></primitive>")
        let running = NormalizedConfiguration(cib)
        func parameters(_ document: CIBDocument) -> [String?]? {
            document.configuration.firstDescendant(id: "b")?.child("instance_attributes")?.children.map { $0["value"] }
        }
        #expect(parameters(running.plain) == ["10.0.0.9"])
        #expect(parameters(running.document) == [])
    }
}
