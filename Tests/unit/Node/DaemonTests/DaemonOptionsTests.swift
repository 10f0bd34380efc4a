import Daemon
import Testing

struct DaemonOptionsTests {
    @Test func theLastOfConflictingOptionsWins() throws {
        let options = try DaemonOptions(["--corosync-ipc", "-n", "a", "--no-corosync-ipc", "-n", "-b", "-t", "-v"])
        #expect(options.servesClients == false)
        #expect(options.node == "-b")
        #expect(options.mode == .version)
    }

    @Test func daemonAcceptsBothShortAndLongCommandLineOptions() throws {
        let options = try DaemonOptions(["-r", "/tmp/a", "--node=alpha", "--config", "x.conf", "-f"])
        #expect(options.mode == .run)
        #expect(options.root == "/tmp/a")
        #expect(options.node == "alpha")
        #expect(options.configuration == "x.conf")
        #expect(try DaemonOptions(["--check"]).mode == .check)
        #expect(try DaemonOptions(["scheduler-worker"]).mode == .schedulerWorker)
    }

    @Test(
        arguments: [
            ["--rot", "x"], ["--root"], ["--root="], ["--root=", "-f"], ["-r", ""], ["--check=yes"], ["extra"],
            ["scheduler-worker", "x"],
        ])
    func invalidArgumentsCauseUsageErrorThatMentionsHelp(arguments: [String]) {
        let failure = #expect(throws: DaemonFailure.self) { _ = try DaemonOptions(arguments) }
        #expect(failure?.status == .usage)
        #expect(failure?.description.contains("--help") == true)
    }

    @Test func helpListsEveryOptionAndFits80Columns() throws {
        guard case .help(let text) = try DaemonOptions(["-h"]).mode else {
            Issue.record("-h does not select the help")
            return
        }
        for option in ["--root", "--node", "--config", "--foreground", "--check", "--version", "--help"] {
            #expect(text.contains(option))
        }
        #expect(text.split(separator: "\n").allSatisfy { $0.count <= 80 })
    }
}
