import CommandSession
import Testing
import ToolSupport

@testable import CRMShell

/// No command ignores an argument.
@Suite struct SurplusArgumentTests {
    private static let table: [(path: String, command: Command)] =
        commandLevels.flatMap { level in level.commands.map { ("\(level.name) \($0.name)", $0) } }
        + plainCommands.filter { !$0.isHidden }.map { ($0.name, $0) }

    private func cluster() throws -> TestCluster { try TestCluster(["primitive a ocf:heartbeat:Dummy"]) }

    @Test func everyCommandWithALimitRefusesMoreArguments() throws {
        let strays = (1...9).map { "stray\($0)" }.joined(separator: " ")
        for (path, command) in Self.table where !["…", "..."].contains(where: { command.usage.joined().contains($0) }) {
            // An XML statement may be split into any number of words.
            guard path != "configure xml" else { continue }
            let cluster = try cluster()
            let outcome = try run("\(path) \(strays)", on: cluster)
            let phrase = command.checksOwnArguments ? "ERROR" : "unexpected argument"
            #expect(outcome.status != 0 && outcome.errors.contains(phrase), "\(path): \(outcome.errors)")
            #expect(cluster.changes.isEmpty && cluster.calls.isEmpty, "\(path)")
        }
    }

    @Test func everyCommandRefusesAnUnknownOption() throws {
        for (path, _) in Self.table {
            let outcome = try run("\(path) --no-such-option", on: cluster())
            #expect(outcome.status == 64 && outcome.errors.contains("--no-such-option"), "\(path): \(outcome.errors)")
        }
    }

    @Test func examplesInTheHelpHaveNoSurplusArguments() throws {
        for (path, command) in Self.table {
            for line in command.details.split(separator: "\n") where line.hasPrefix("  \(path) ") {
                guard !line.contains(where: "\"'#|<>".contains), !line.dropFirst(2).contains("  ") else { continue }
                let words = line.dropFirst(path.count + 2).split(separator: " ").map(String.init)
                #expect(command.surplus(in: try parseArguments(words, for: command)) == [], "\(line)")
            }
        }
    }

    @Test(arguments: [
        "configure commit stray", "configure ptest stray", "configure verify file stray", "configure rename a b stray",
        "resource cleanup a n1 stray", "resource clear a n1 stray", "resource param a show state stray",
        "node maintenance n1 stray", "node fence n1 off stray", "cib new draft force stray", "history undo 1 stray",
        "cib create -X <a/> stray", "help status stray", "picture a.svg stray", "ra providers Dummy stray",
    ])
    func firstSurplusArgumentIsNamed(line: String) throws {
        let outcome = try run(line, on: cluster())
        #expect(outcome.status == 64 && outcome.errors.contains("\"stray\""), "\(outcome.errors)")
    }

    @Test func shellRefusesArgumentsOfItsOwnCommands() throws {
        #expect(try run("", on: cluster(), input: ["quit stray"]).errors.contains("unexpected argument \"stray\""))
    }

    /// Pacemaker 2.1.5 ignores these arguments.
    @Test(arguments: ["crm_mon -1", "crm_attribute -n a -v 1", "crm_ticket -l", "cibadmin --empty pacemaker-3.0"])
    func pacemakerToolWarnsAndContinues(line: String) throws {
        let (plain, outcome) = (try run(line, on: cluster()), try run(line + " stray", on: cluster()))
        #expect(!plain.errors.contains("ignored"))
        #expect(outcome.status == plain.status && outcome.errors.contains("the argument \"stray\" is ignored"))
    }
}
