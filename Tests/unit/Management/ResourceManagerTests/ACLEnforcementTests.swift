import APIMessages
import Basics
import CIB
import Fencing
import NetworkConditions
import ResourceManager
import Testing
import XMLTree

/// The responses to every kind of request from a client that is restricted by ACLs.
@Suite struct ACLEnforcementTests {
    /// Two nodes with `web` on one, and rules: `reader` sees all but passwords, `operator` may also write what happens.
    private func cluster(isRestricted: Bool = true) throws -> TestCluster {
        let cluster = TestCluster(2)
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(1))
        try cluster.addWeb()
        let configuration = try XMLElement(
            parsing: """
                <acls><acl_role id="sees"><acl_permission id="s1" kind="read" xpath="/cib"/>\
                <acl_permission id="s2" kind="deny" xpath="//nvpair[@name='passwd']"/></acl_role>\
                <acl_role id="runs"><acl_permission id="r1" kind="write" xpath="//status"/></acl_role>\
                <acl_role id="edits"><acl_permission id="e1" kind="write" xpath="//resources"/></acl_role>\
                <acl_role id="hides"><acl_permission id="h1" kind="deny" xpath="//node_state[@uname='n2']"/></acl_role>\
                <acl_target id="partial"><role id="sees"/><role id="hides"/></acl_target>\
                <acl_target id="editor"><role id="sees"/><role id="edits"/></acl_target>\
                <acl_target id="reader"><role id="sees"/></acl_target>\
                <acl_group id="operators"><role id="sees"/><role id="runs"/></acl_group></acls>
                """)
        let option = """
            <cluster_property_set id="o"><nvpair id="o-a" name="enable-acl" value="\(isRestricted)"/>\
            <nvpair id="o-p" name="passwd" value="open-sesame"/></cluster_property_set>
            """
        cluster.request(
            1,
            .changeCIB(
                [.create(configuration, in: .section(.configuration)), .create(try XMLElement(parsing: option))],
                expectedVersion: nil))
        cluster.run(.seconds(2))
        return cluster
    }

    private let reader = ACLSubject(user: "reader")
    private let `operator` = ACLSubject(user: "eve", groups: ["operators"])
    private let unknown = ACLSubject(user: "stranger", groups: ["haclient"])

    private static let requests: [ClientRequest] = [
        .status, .followEvents, .queryCIB(xpath: nil), .attributes, .fencingHistory,
        .setAttribute(NodeAttributeChange(node: "n1", name: "a", value: "1", lifetime: .reboot)),
        .setAttribute(NodeAttributeChange(node: "n1", name: "a", value: "1", lifetime: .forever)),
        .changeCIB([.bump], expectedVersion: nil), .refresh(resource: "web", node: nil), .forgetFencing(node: nil),
        .confirmFenced(node: "n2"), .fence(node: "n2", action: .reboot), .shutDown,
    ]

    /// A letter a request: `n` for what is forbidden.
    private func answers(to subject: ACLSubject, _ cluster: TestCluster) -> String {
        String(
            Self.requests.map { request in
                let id = cluster.request(1, request, by: subject)
                cluster.run(.seconds(1))
                if case .refused(let failure) = cluster.response(1, id), failure.code == .forbidden { return "n" }
                return "y"
            })
    }

    private func isForbidden(_ request: ClientRequest, for subject: ACLSubject, _ cluster: TestCluster) -> Bool {
        let id = cluster.request(1, request, by: subject)
        cluster.run(.seconds(1))
        return if case .refused(let failure) = cluster.response(1, id) { failure.code == .forbidden } else { false }
    }

    @Test(arguments: [("health-check", true), ("required-files", true), ("description", false)])
    func restrictedUserCannotMakeRootRunACommandOrReadAFile(name: String, isRefused: Bool) throws {
        let cluster = try cluster()
        let change = try XMLElement(
            parsing:
                "<primitive id='web'><meta_attributes id='m'><nvpair id='m1' name='\(name)' value='/bin/true'/></meta_attributes></primitive>"
        )
        let request = ClientRequest.changeCIB(
            [.modify(change, in: .section(.resources), allowsCreation: true)], expectedVersion: nil)
        #expect(isForbidden(request, for: ACLSubject(user: "editor"), cluster) == isRefused)
    }

    @Test func linkMatrixAndItsFaultsOmitHiddenNodes() throws {
        let cluster = try cluster()
        let links = [LinkReading(number: 0, state: .up), LinkReading(number: 1, state: .down)]
        let matrix = LinkMatrix(reports: [NodeID(1): LinkReport(paths: [PathReading(peer: NodeID(2), links: links)])])
        cluster.give(1, .messaging(.failureDetection(.linksMeasured(matrix))))
        cluster.run(.seconds(5))
        for (subject, count) in [(reader, 1), (ACLSubject(user: "partial"), 0)] {
            guard case .network(let map) = cluster.response(1, cluster.request(1, .network, by: subject)),
                case .status(let status) = cluster.response(1, cluster.request(1, .status, by: subject))
            else { throw ClientFailure(.failed, "no answer") }
            #expect(map.paths.count == count && status.network?.faults.count == count)
        }
        #expect(isForbidden(.network, for: unknown, cluster))
    }

    @Test func userWithoutACLRoleIsDeniedEveryRequest() throws {
        let cluster = try cluster()
        let before = cluster[1].document
        #expect(answers(to: unknown, cluster) == "nnnnnnnnnnnnn")
        #expect(cluster[1].document == before)
        #expect(!cluster.operations.contains("n1 web stop"))
    }

    @Test func readOnlyUserCanReadPermittedElementsButNotChangeAnything() throws {
        let cluster = try cluster()
        let before = cluster[1].document
        #expect(answers(to: reader, cluster) == "yyyyynnnnnnnn")
        #expect(cluster[1].document == before)
        #expect(!cluster.operations.contains("n1 web stop"))
        let id = cluster.request(1, .queryCIB(xpath: "//nvpair"), by: reader)
        guard case .elements(let pairs) = cluster.response(1, id) else {
            Issue.record("no answer")
            return
        }
        #expect(pairs.contains { $0["name"] == "enable-acl" } && !pairs.contains { $0["name"] == "passwd" })
    }

    @Test func deniedRequestIsNotSentToOtherNodes() throws {
        let cluster = try cluster(denying: "//nvpair[@name='closed']")
        var sent = 0
        cluster.observer = { if case .messaging = $0 { sent += 1 } }
        let removal = ClientRequest.setAttribute(.init(node: "n2", name: "closed", value: nil, lifetime: .reboot))
        for subject in [unknown, reader, `operator`] {
            for request in [removal, .changeCIB([.bump], expectedVersion: nil)] {
                #expect(code(of: request, by: subject, cluster) == .forbidden)
            }
        }
        #expect(sent == 0)
    }

    private func code(of request: ClientRequest, by subject: ACLSubject, _ cluster: TestCluster) -> ClientFailure
        .Code?
    {
        if case .refused(let failure) = cluster.response(1, cluster.request(1, request, by: subject)) {
            failure.code
        } else {
            nil
        }
    }

    @Test func maximumRequestSizeDependsOnTheUsersACLPermissions() throws {
        let cluster = try cluster()
        func codes(_ bytes: Int) -> [ClientFailure.Code?] {
            [unknown, reader, `operator`].map { code(of: .checkSize(bytes: bytes), by: $0, cluster) }
        }
        #expect(codes(100) == [.forbidden, nil, nil])
        #expect(codes(1 << 20) == [.forbidden, .forbidden, nil])
        #expect(codes(5 << 20) == [.forbidden, .forbidden, .invalid])
    }

    @Test func xpathQueryOverTheWorkLimitIsRejected() throws {
        #expect(code(of: .queryCIB(xpath: "//*[//*[//*[//*[string(/)]]]]"), by: reader, try cluster()) == .invalid)
    }

    @Test func writeAccessToTheStatusSectionAllowsEveryRequestExceptConfigurationChanges() throws {
        #expect(answers(to: `operator`, try cluster()) == "yyyyyynnyyyyy")
    }

    /// The cluster with an additional rule for all users who have read access.
    private func cluster(denying xpath: String) throws -> TestCluster {
        let cluster = try cluster()
        let rule = XMLElement("acl_permission", ["id": "s3", "kind": "deny", "xpath": xpath])
        cluster.request(1, .changeCIB([.create(rule, in: .xpath("//acl_role[@id='sees']"))], expectedVersion: nil))
        cluster.run(.seconds(1))
        return cluster
    }

    @Test func eventStreamIsDeniedToUsersWhoCannotSeeAllResourceHistory() throws {
        #expect(answers(to: reader, try cluster(denying: "//lrm_resource[@id='web']")) == "ynyyynnnnnnnn")
    }

    @Test(arguments: ["open", "closed"], [true, false])
    func aclsAlsoApplyToPrivateAndDampenedAttributes(name: String, isPrivate: Bool) throws {
        let cluster = try cluster(denying: "//nvpair[@name='closed']")
        var change = NodeAttributeChange(node: "n1", name: name, value: "1", lifetime: .reboot)
        (change.isPrivate, change.delay) = (isPrivate, isPrivate ? nil : .seconds(5))
        let id = cluster.request(1, .setAttribute(change), by: `operator`)
        cluster.run(.seconds(1))
        #expect((cluster.response(1, id) == .done) == (name == "open"))
    }

    @Test func noUserIsRestrictedWhenEnableACLIsFalse() throws {
        #expect(answers(to: unknown, try cluster(isRestricted: false)) == "yyyyyyyyyyyyy")
    }
}
