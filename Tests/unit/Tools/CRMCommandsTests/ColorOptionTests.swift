import Testing

@testable import CRMCommands
@testable import CRMShell
@testable import CommandSession
@testable import ToolSupport

@Suite struct ColorOptionTests {
    @Test func colorOptionTurnsColoredOutputOnOrOff() {
        #expect(requestedColorUse(in: ["crm", "--color=always", "status"]) == true)
        #expect(requestedColorUse(in: ["crm", "status", "--color", "never"]) == false)
        #expect(requestedColorUse(in: ["crm", "status", "--color", "auto"]) == nil)
    }

    @Test func colorOptionRejectsUnknownValue() throws {
        #expect(try parseArguments(["--color", "never"], for: statusCommand).words.isEmpty)
        #expect(throws: CommandFailure.self) { try parseArguments(["--color", "blue"], for: statusCommand) }
    }
}
