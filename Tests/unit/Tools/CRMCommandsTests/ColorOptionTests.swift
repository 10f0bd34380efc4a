import Testing

@testable import CRMCommands
@testable import CRMShell
@testable import CommandSession
@testable import ToolSupport

@Suite struct ColorOptionTests {
    @Test(arguments: ["--color", "--colour"])
    func colorOptionTurnsColoredOutputOnOrOff(option: String) {
        #expect(requestedColorUse(in: ["crm", option + "=always", "status"]) == true)
        #expect(requestedColorUse(in: ["crm", "status", option, "never"]) == false)
        #expect(requestedColorUse(in: ["crm", "status", option, "auto"]) == nil)
    }

    @Test(arguments: ["--color", "--colour"])
    func colorOptionRejectsUnknownValue(option: String) throws {
        #expect(try parseArguments([option, "never"], for: statusCommand).words.isEmpty)
        #expect(throws: CommandFailure.self) { try parseArguments([option, "blue"], for: statusCommand) }
    }
}
