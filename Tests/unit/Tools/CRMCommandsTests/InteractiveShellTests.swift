import Basics
import Foundation
import Testing

@testable import CRMShell
@testable import CommandSession
@testable import ToolSupport

/// The shell's interface to its line editor. Key handling is tested in `Tests/integration/line-editing.sh`.
@Suite struct InteractiveShellTests {
    @Test func savedCommandHistoryOmitsSecretsAndRepeatedLines() throws {
        try withDirectory { directory in
            let environment = ["HOME": directory]
            var history = try #require(CommandHistory(environment))
            #expect(history.lines() == [])
            for line in [
                "resource stop web", "resource stop web", "", "resource secret web set password tuna",
                "secret web set user \\", "tuna", "configure primitive f stonith:fence_x params passwd=tuna",
                "resource param f set \"passwd\" tuna", "configure show obscure:passw*", "quit",
            ] { history.add(line) }
            let kept = try #require(CommandHistory(environment)).lines()
            #expect(kept == ["resource stop web", "configure show obscure:passw*", "quit"])
            let attributes = try FileManager.default.attributesOfItem(atPath: directory + "/.cache/crm/history")
            #expect(attributes[.posixPermissions] as? Int == 0o600)
        }
        #expect(CommandHistory([:])?.lines() == nil)
    }

    @Test func tabCompletionDependsOnTheCurrentLevel() throws {
        let cluster = try TestCluster(["primitive web ocf:heartbeat:Dummy"])
        var offered: [[String]] = []
        var lines = ["resource", "quit"]
        let console = Console(
            editor: { _, completions in
                offered.append(completions("sto"))
                offered.append(completions("resource sto"))
                offered.append(completions("stop w"))
                return lines.isEmpty ? nil : lines.removeFirst()
            }, sink: { _, _ in })
        let session = Session(
            programName: "crm", console: console,
            facilities: SessionServices(
                connect: { _ in cluster }, agents: { _ in TestAgents() }, now: { .init(seconds: 0) }, pause: { _ in },
                hostName: "n1"), dispatcher: CommandTable())
        #expect(runCommandLine([], session) == 0)
        #expect(offered == [["stop-node"], ["stop"], [], ["stop", "stop-node"], ["stop"], ["web"]])
    }
}
