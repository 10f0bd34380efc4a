import CIB
import Testing
import XMLTree

/// What a member does with a change by a user whose ACLs permit writing the whole CIB.
@Suite struct PrivilegedSettingTests {
    private static let check = "name='health-check' value='/bin/true'"
    private static let agent = "class='ocf' provider='lockstep' type='Dummy'"

    private func apply(_ edit: String) throws -> CIBFailure? {
        var cib = CIBDocument()
        let origin = CIBOrigin(node: "n1", client: "test", user: "alice", seconds: 0)
        let configuration = try XMLElement(
            parsing: """
                <configuration><crm_config><cluster_property_set id='o'>
                  <nvpair id='acl' name='enable-acl' value='true'/></cluster_property_set></crm_config>
                <nodes><node id='1' uname='n1'><instance_attributes id='n'>
                  <nvpair id='of-node' \(Self.check)/><nvpair id='shared' name='note' value='/bin/true'/>
                </instance_attributes></node></nodes>
                <resources>
                  <template id='t' \(Self.agent)><meta_attributes id='t-m'><nvpair id='of-t' \(Self.check)/></meta_attributes></template>
                  <primitive id='db' \(Self.agent)><meta_attributes id='db-m'><nvpair id='of-db' \(Self.check)/></meta_attributes></primitive>
                  <primitive id='mail' \(Self.agent)><meta_attributes id='mail-m'><nvpair id-ref='shared'/></meta_attributes></primitive>
                  <primitive id='web' \(Self.agent)/>
                </resources><constraints/>
                <acls><acl_role id='all'><acl_permission id='p' kind='write' xpath='/cib'/></acl_role>
                  <acl_target id='alice'><role id='all'/></acl_target></acls></configuration>
                """)
        let setup = CIBOperation.replace(configuration, in: .section(.configuration), allowsCreation: false)
        try cib.apply(CIBChange([setup], origin: origin))
        let operation = CIBOperation.modify(
            try XMLElement(parsing: edit), in: .section(.configuration), allowsCreation: false)
        do { try cib.apply(CIBChange([operation], subject: ACLSubject(user: "alice"), origin: origin)) } catch {
            return error
        }
        return nil
    }

    @Test(arguments: [
        "<primitive id='web'><meta_attributes id='m'><nvpair id='new' \(check)/></meta_attributes></primitive>",
        "<primitive id='web'><meta_attributes id='m'><nvpair id-ref='of-node'/></meta_attributes></primitive>",
        "<primitive id='web'><meta_attributes id-ref='db-m'/></primitive>",
        "<resources><primitive id='new' template='t'/></resources>",
        "<nvpair id='shared' name='required-files'/>",
        "<nvpair id='of-t' value='/bin/false'/>",
    ])
    func restrictedUserCannotGiveAResourceAPrivilegedSetting(edit: String) throws {
        #expect(try apply(edit)?.description.contains("only root and hacluster") == true)
    }

    @Test func restrictedUserCanStopAResourceThatHasAHealthCheck() throws {
        let stop = "<meta_attributes id='db-m'><nvpair id='r' name='target-role' value='Stopped'/></meta_attributes>"
        #expect(try apply(stop) == nil)
    }
}
