import Foundation
import SimulateCommand
import Testing
import ToolSupport

@Suite struct SimulateCommandTests {
    @Test(
        arguments: [
            ["-x", "a.xml", "-S", "-s", "-Q"], ["-xa.xml", "-sSQ"], ["--xml-file", "a.xml", "-SsQ"],
            ["--xml-file=a.xml", "--simulate", "--show-scores", "--quiet"], ["-sSQxa.xml"],
            ["-SsQ", "-x", "a.xml", "a word that belongs to nothing"], ["-SsQxa.xml", "--", "-Z"],
        ])
    func crmSimulateAcceptsEquivalentSpellingsOfItsOptions(arguments: [String]) throws {
        let options = try SimulateOptions(arguments: arguments)
        #expect(options.source == .file("a.xml"))
        #expect(options.simulates && options.processes && options.showsScores && options.isQuiet)
    }

    @Test func lastInputSourceOptionWins() throws {
        #expect(try SimulateOptions(arguments: []).source == .file("-"))
        #expect(try SimulateOptions(arguments: ["-x", "a", "-L"]).source == .live)
        #expect(try SimulateOptions(arguments: ["-L", "-p"]).source == .file("-"))
    }

    @Test(
        arguments: [
            (["-Z"], "Unknown option -Z"), (["--nothing"], "Unknown option --nothing"),
            (["-12"], "Unknown option -12"), (["-x"], "Missing argument for -x"),
            (["--xml-file"], "Missing argument for --xml-file"),
            (["-N", "x"], "Cannot parse integer value “x” for -N"),
        ])
    func invalidArgumentsAreRejectedWithPacemakerMessages(arguments: [String], message: String) {
        #expect(throws: UsageFailure(message: message)) { try SimulateOptions(arguments: arguments) }
    }

    @Test func helpOptionStopsParsingAndSelectsTheTopic() throws {
        #expect(try SimulateOptions(arguments: ["--help", "-Z"]).helpTopic == "")
        #expect(try SimulateOptions(arguments: ["--help-source"]).helpTopic == "source")
        #expect(throws: UsageFailure.self) { try SimulateOptions(arguments: ["--help-nothing"]) }
    }

    @Test func quorumOptionAloneDoesNotCountAsInjectedClusterEvent() throws {
        #expect(try SimulateOptions(arguments: ["-q", "1"]).injections.isEmpty)
        #expect(try !SimulateOptions(arguments: ["-q", "1", "-u", "n"]).injections.isEmpty)
    }

    @Test(arguments: [("a{5}", Int32(0)), ("a{5000}", 78)])
    func fileIsHeldToTheLimitsOfACluster(pattern: String, status: Int32) throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "limits-\(UUID().uuidString).xml")
        defer { try? FileManager.default.removeItem(at: file) }
        let location = "<rsc_location id='l' rsc-pattern='\(pattern)' node='n1' score='1'/>"
        try "<cib validate-with='none'><configuration><constraints>\(location)</constraints></configuration></cib>"
            .write(to: file, atomically: true, encoding: .utf8)
        #expect(runSimulateCommand(arguments: ["-Q", "-x", file.path()]) == status)
    }

    @Test func crmSimulateExitCodeIdentifiesTheKindOfError() {
        #expect(runSimulateCommand(arguments: ["-Z"]) == 64)
        #expect(runSimulateCommand(arguments: ["-x", "/nonexistent/cib.xml"]) == 65)
        #expect(runSimulateCommand(arguments: ["-x", "/dev/null"]) == 65)
        #expect(runSimulateCommand(arguments: ["--output-as=html"]) == 105)
        #expect(runSimulateCommand(arguments: ["--output-to=/nonexistent/file"]) == 105)
    }
}
