import Basics
import Glibc
import Testing

@testable import CRMShell
@testable import CommandSession
@testable import Setup
@testable import ToolSupport

@Suite final class InvitationSafetyTests {
    private let path: String
    private let secret = InvitationToken.secret(from: Array(1...24))

    init() throws {
        var template = Array("/tmp/lockstep-invitations-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    deinit { _ = runShellLine("rm -rf \"$1\"", path) }

    @Test func invitationStaysBoundToTheFirstHostThatUsesIt() throws {
        let (directory, name) = (InvitationStore(path: path), InvitationToken.name(of: secret))
        #expect(!secret.contains(name.prefix(4)))
        _ = try directory.invite(secret, for: 600, at: nil) { (getpid(), 1) }
        for machine in ["beta at 192.0.2.2", "beta at 192.0.2.9", "beta at 192.0.2.2"] {
            #expect(directory.secret(named: name) == secret && directory.claim(name))
            #expect(try directory.bind(name, to: machine) == "beta at 192.0.2.2")
            directory.releaseInvitation(name)
        }
        directory.withdraw(name)
        #expect(throws: CommandFailure.self) { try directory.bind(name, to: "beta at 192.0.2.2") }
    }

    @Test func idleConnectionsDoNotBlockJoiningNodes() throws {
        let socket = try JoinSockets.listen(at: "127.0.0.1", port: UInt16.random(in: 49152...65535))
        var clients: [Int32] = []
        defer { for descriptor in clients + [socket.descriptor] { close(descriptor) } }
        var listener = JoinListener(socket.descriptor)
        var served = 0
        func step() {
            listener.runOnce { _ in
                served += 1
                return nil
            }
        }
        for _ in 0..<JoinListener.waitingLimit + 5 {
            clients.append(try JoinSockets.open(to: "127.0.0.1", port: socket.port))
            step()
        }
        #expect(served == 0)
        #expect(write(clients[clients.count - 1], "x", 1) == 1)
        step()
        #expect(served == 1)
    }

    @Test func joiningNodeMakesCorosyncConfPrivateWhenItContainsTheKey() throws {
        let session = Session(
            programName: "crm", console: Console { _, _ in },
            facilities: SessionServices(
                connect: { _ throws(CommandFailure) in throw CommandFailure(.disconnected, "no daemon") },
                agents: { InstalledAgents.ofLocalHost(root: $0) }, now: { .init(seconds: 0) }, pause: { _ in },
                hostName: "beta"), dispatcher: CommandTable())
        session.options.root = path
        let text = """
            totem {\n version: 2\n cluster_name: c\n crypto_cipher: aes256\n crypto_hash: sha256
             key: \(String(repeating: "k", count: 200))\n}
            nodelist {\n node {\n name: beta\n nodeid: 1\n ring0_addr: 192.0.2.2\n }\n}
            quorum {\n provider: corosync_votequorum\n}

            """
        try NewNodeSetup(session).prepare(NodeFiles(configuration: text))
        var status = stat()
        #expect(stat(path + "/etc/corosync.conf.joining", &status) == 0 && status.st_mode & 0o777 == 0o600)
    }
}
