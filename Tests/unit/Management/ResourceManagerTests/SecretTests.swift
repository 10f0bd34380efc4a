import APIMessages
import Agents
import Basics
import CIB
import ResourceManager
import Testing

/// Secrets reach every member, including those that join later. The newer of two values wins.
@Suite struct SecretTests {
    private func values(_ cluster: TestCluster) -> [[String?]] { cluster.nodes.map { $0.secrets.map(\.value) } }

    private func set(_ value: String?, at node: Int, _ cluster: TestCluster) {
        let id = cluster.request(node, .setSecret(resource: "d", parameter: "passwd", value: value))
        cluster.run(.seconds(1))
        #expect(cluster.response(node, id) == .done)
    }

    @Test func secretUpdatesAndDeletionsReachAllMembersIncludingLateJoiners() {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.run(.seconds(2))
        set("old", at: 1, cluster)
        cluster.start(2)
        cluster.run(.seconds(2))
        #expect(values(cluster) == [["old"], ["old"]])
        cluster.crash(1)
        cluster.run(.seconds(2))
        set("new", at: 2, cluster)
        #expect(values(cluster) == [["old"], ["new"]])
        cluster.start(1)
        cluster.run(.seconds(2))
        #expect(values(cluster) == [["new"], ["new"]])
        set(nil, at: 1, cluster)
        #expect(values(cluster) == [[nil], [nil]])
    }

    @Test(arguments: ["new ", "new\n", "", "a\0b"]) func valueThatWouldNotReadBackLeavesTheOldSecret(_ value: String) {
        let cluster = TestCluster(1)
        cluster.start(1)
        cluster.run(.seconds(2))
        set("old", at: 1, cluster)
        let id = cluster.request(1, .setSecret(resource: "d", parameter: "passwd", value: value))
        cluster.run(.seconds(1))
        #expect(cluster.response(1, id) != .done && values(cluster) == [["old"]])
    }

    /// The nodes of this harness do not encrypt their messages, like those of release 1.1.0.
    @Test func nothingPrivateIsSentWhileNeitherLinksNorMessagesAreEncrypted() {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.run(.seconds(2))
        set("old", at: 1, cluster)
        cluster.give(1, .linksProtected(.unprotected))
        cluster.start(2)
        cluster.run(.seconds(2))
        let requests: [ClientRequest] = [
            .setSecret(resource: "d", parameter: "passwd", value: "new"), .runTask(NodeTask(.writeFile), node: "n2"),
            .changeFiles(.init(.setKey(Array(repeating: 1, count: 128)), basis: 0)),
            .changeFiles(.init(.setWitness(.init(lines: ["id: a"], key: Array(repeating: 1, count: 32))), basis: 0)),
        ]
        for request in requests {
            let id = cluster.request(1, request)
            cluster.run(.seconds(1))
            #expect(String(describing: cluster.response(1, id)).contains("unencrypted"), "\(request)")
        }
        #expect(values(cluster) == [["old"], []])
        #expect(cluster[1].status.lacksKey && cluster[1].status.members.count == 2)
        cluster.give(1, .linksProtected(.encrypted))
        set("new", at: 1, cluster)
        #expect(values(cluster) == [["new"], ["new"]])
        #expect(!cluster[1].status.lacksKey)
    }

    @Test func nonRootUserCannotSetOrSyncSecrets() {
        let cluster = TestCluster(1)
        cluster.start(1)
        cluster.run(.seconds(2))
        let member = ACLSubject(user: "alice", groups: ["haclient"])
        for request in [ClientRequest.setSecret(resource: "d", parameter: "p", value: "x"), .shareSecrets] {
            guard case .refused(let failure) = cluster.response(1, cluster.request(1, request, by: member)) else {
                Issue.record("\(request) was not refused")
                continue
            }
            #expect(failure.code == .forbidden)
        }
        #expect(values(cluster) == [[]])
    }

    @Test func secretPlaceholdersAreReplacedInAgentEnvironmentAndInput() {
        var call = AgentInvocation(
            executables: [], environment: [.init("OCF_RESKEY_passwd", "lrm://"), .init("OCF_RESKEY_user", "me")],
            standardInput: Array("action=off\npasswd=lrm://\nurl=x=lrm://y\n".utf8), timeout: .seconds(1))
        #expect(call.reveal { $0 == "passwd" ? "open sesame" : nil } == nil)
        #expect(call.environment.map(\.value) == ["open sesame", "me"])
        #expect(
            String(decoding: call.standardInput, as: UTF8.self) == "action=off\npasswd=open sesame\nurl=x=lrm://y\n")
        var other = AgentInvocation(
            executables: [], environment: [.init("OCF_RESKEY_a", "lrm://")], timeout: .seconds(1))
        #expect(other.reveal { _ in nil } == "a")
        other.runsWithoutSecrets = true
        #expect(other.reveal { _ in nil } == nil)
    }

    @Test func secretValueNeverAppearsInStringDescriptions() {
        let secret = Secret(resource: "d", parameter: "p", value: "open-sesame", changed: WallTime(seconds: 1))
        #expect(
            !"\(secret) \([secret]) \(ResourceManagerNode.Effect.storeSecret(secret, isCopy: true, for: nil))".contains(
                "sesame"))
    }
}
