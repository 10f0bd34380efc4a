import Basics
import Testing
import XMLTree

@testable import CIB

/// Client changes to fields that the cluster itself maintains.
@Suite struct ProtectedStatusTests {
    private static func state(_ id: Int, running: [String], isMember: Bool = true) -> String {
        let histories = running.map {
            "<lrm_resource id='\($0)'><lrm_rsc_op id='\($0)_last_0' operation='start' rc-code='0'/></lrm_resource>"
        }
        return """
            <node_state id='\(id)' uname='n\(id)' in_ccm='\(isMember)' crmd='\(isMember ? "online" : "offline")' \
            expected='member'><transient_attributes id='\(id)'><instance_attributes id='status-\(id)'>\
            <nvpair id='status-\(id)-a' name='a' value='now'/></instance_attributes></transient_attributes>\
            <lrm id='\(id)'><lrm_resources>\(histories.joined())</lrm_resources></lrm></node_state>
            """
    }

    private let cib: CIBDocument

    /// Nodes 1 and 2 are members, `d` runs on 2; node 3 was lost with `e`.
    init() throws {
        cib = try CIBDocument(
            xml(
                """
                <cib validate-with='pacemaker-3.9' admin_epoch='0' epoch='5' num_updates='0' have-quorum='1' dc-uuid='2'><configuration><crm_config/><nodes>\
                <node id='1' uname='n1'/><node id='2' uname='n2'/><node id='3' uname='n3'/></nodes>\
                <resources><primitive id='d' class='ocf' provider='a' type='b'/></resources><constraints/>\
                </configuration><status>\(Self.state(1, running: []))\(Self.state(2, running: ["d"]))\
                \(Self.state(3, running: ["e"], isMember: false))</status></cib>
                """))
    }

    private func changed(_ operations: CIBOperation...) throws -> CIBDocument {
        var result = cib
        try result.apply(CIBChange(operations, isFromClient: true, origin: testOrigin))
        return result
    }

    /// What a backup of a day says on which `d` ran on node 1 and node 2 was away.
    private var backup: XMLElement {
        var root = cib.root
        root["admin_epoch"] = "9"
        root["have-quorum"] = "0"
        root["dc-uuid"] = "1"
        root.children[1] = xml(
            "<status>\(Self.state(1, running: ["d"]))\(Self.state(2, running: [], isMember: false))"
                + "\(Self.state(3, running: []))</status>")
        return root
    }

    @Test func restoringCIBBackupKeepsTheLiveClusterStatus() throws {
        var emptied = backup
        emptied.children[1] = XMLElement("status")
        for document in [backup, emptied] {
            let result = try changed(.replace(document))
            #expect(result.status == cib.status)
            #expect(result.root["have-quorum"] == "1" && result.root["dc-uuid"] == "2")
            #expect(result.version.adminEpoch == 9)
        }
    }

    @Test func clientCannotReplaceOrEraseTheStatusSection() throws {
        let status = backup.children[1]
        for operation in [
            CIBOperation.replace(status), .replace(backup, in: .section(.status)),
            .replace(status, in: .xpath("/cib/status")), .replace(XMLElement("status"), in: .section(.status)),
            .deleteMatching(xpath: "/cib/status"), .erase,
            .patch(
                CIBPatch(changes: [
                    .delete(path: "/cib/status", position: 1), .create(path: "/cib", position: 1, status),
                ])),
        ] {
            let result = try changed(operation)
            #expect(
                result.status.children("node_state").map { $0["in_ccm"] } == ["true", "true", "false"], "\(operation)")
            #expect(result.status.firstDescendant(id: "d_last_0") != nil, "\(operation)")
            #expect(result.status.children.first?.firstDescendant(id: "d_last_0") == nil, "\(operation)")
        }
    }

    @Test func clientCannotChangeNodeMembershipOrForgeResourceHistory() throws {
        let offline = xml("<node_state id='2' uname='x' crmd='offline' in_ccm='false' expected='down'/>")
        #expect(try changed(.modify(offline, in: .section(.status))).status == cib.status)
        #expect(try changed(.delete(xml("<node_state id='2'/>"), in: .section(.status))).status.children.count == 3)
        let invented = xml(Self.state(1, running: ["d"]))
        #expect(try changed(.modify(invented, in: .section(.status))).status == cib.status)
        let back = xml("<node_state id='3' crmd='online' in_ccm='true'/>")
        #expect(try changed(.modify(back, in: .section(.status))).status == cib.status)
    }

    @Test func clientCanEditTheUnprotectedPartsOfTheStatusSection() throws {
        let attribute = xml(
            """
            <node_state id='1'><transient_attributes id='1'><instance_attributes id='status-1'>\
            <nvpair id='status-1-a' name='a' value='later'/></instance_attributes></transient_attributes></node_state>
            """)
        let set = try changed(.modify(attribute, in: .section(.status)))
        #expect(set.status.firstDescendant(id: "status-1-a")?["value"] == "later")
        let forgotten = try changed(.deleteMatching(xpath: "//lrm_resource[@id='d']"))
        #expect(forgotten.status.firstDescendant(id: "d_last_0") == nil)
        #expect(forgotten.status.children.count == 3)
        #expect(try changed(.delete(xml("<node_state uname='n3'/>"), in: .section(.status))).status.children.count == 2)
        let ticket = xml("<tickets><ticket_state id='t' granted='true'/></tickets>")
        #expect(try changed(.create(ticket, in: .section(.status))).status.child("tickets") == ticket)
        // Of an unknown node only the attributes.
        let unknown = try changed(.create(xml(Self.state(7, running: ["d"])), in: .section(.status))).status.children[
            3]
        #expect(unknown["in_ccm"] == nil && unknown.children.map(\.name) == ["transient_attributes"])
    }

    @Test func patchingTheCIBToAnOldBackupKeepsTheLiveNodeMembership() throws {
        let result = try changed(.patch(CIBPatch(from: cib, to: try CIBDocument(backup))))
        #expect(result.status.children.map { $0["in_ccm"] } == ["true", "true", "false"])
        #expect(result.status.firstDescendant(id: "d_last_0") == nil)
        // No lookup would find this one.
        #expect(result.status.firstDescendant(id: "e_last_0") != nil)
    }

    @Test func clusterItselfCanOverwriteNodeStateInTheCIB() throws {
        var result = cib
        try result.make(.replace(XMLElement("node_state", ["id": "2", "uname": "n2"]), in: .section(.status)))
        #expect(result.status.children[1].attributes.count == 2)
    }

    // MARK: - Names

    private func entries(_ nodes: String) throws -> [String] {
        try changed(.replace(xml("<nodes>\(nodes)</nodes>"), in: .section(.nodes))).section(.nodes)?.children.map {
            "\($0.id ?? "") \($0["uname"] ?? "") \($0.children.count)"
        }.sorted() ?? []
    }

    @Test func replacingTheNodesSectionKeepsTheNamesAndIDsOfOnlineNodes() throws {
        let set = "<instance_attributes id='s'><nvpair id='s-a' name='site' value='east'/></instance_attributes>"
        // Another cluster's ids for the same names: the attributes are the names'.
        #expect(
            try entries("<node id='11' uname='n1'>\(set)</node><node id='12' uname='n2'/>") == ["1 n1 1", "2 n2 0"])
        // Exchanged.
        #expect(try entries("<node id='1' uname='n2'/><node id='2' uname='n1'>\(set)</node>") == ["1 n1 1", "2 n2 0"])
        // Names that are unknown here.
        #expect(try entries("<node id='1' uname='a'>\(set)</node><node id='2' uname='b'/>") == ["1 n1 1", "2 n2 0"])
        #expect(try entries("<node id='1' uname='n2'/><node id='2' uname='x'/>") == ["1 n1 0", "2 n2 0"])
        #expect(try entries("") == ["1 n1 0", "2 n2 0"])
        // Who is gone may be forgotten, and others may be named.
        #expect(
            try entries("<node id='1' uname='n1'/><node id='2' uname='n2'/><node id='8' uname='n8'/>")
                == ["1 n1 0", "2 n2 0", "8 n8 0"])
    }
}
