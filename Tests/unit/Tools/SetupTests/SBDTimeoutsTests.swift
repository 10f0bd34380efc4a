import CRMSyntax
import Testing
import ToolSupport

@testable import Setup

@Suite struct SBDTimeoutsTests {
    private func timeouts(_ waits: Int...) throws -> SBDTimeouts {
        try #require(SBDTimeouts(dump: waits.map { "Timeout (loop)     : 1\nTimeout (msgwait)  : \($0)\n" }.joined()))
    }

    @Test func fencingTimeoutsAreDerivedFromTheLongestMsgwait() throws {
        #expect(try timeouts(10).parameters(missingFrom: []).map(\.value) == ["30", "60", "60"])
        #expect(try timeouts(120, 30).parameters(missingFrom: []).map(\.value) == ["144", "174", "174"])
        #expect(SBDTimeouts(dump: "==Header on disk /dev/sdb NOT dumped\n") == nil)
    }

    @Test func explicitTimeoutsAreKeptButRejectedIfTooShort() throws {
        let added = try timeouts(30).parameters(missingFrom: [NameValue(name: "power_timeout", value: "0")])
        #expect(added.map(\.name) == ["pcmk_reboot_timeout", "pcmk_off_timeout"])
        #expect(throws: CommandFailure.self) {
            try timeouts(60).parameters(missingFrom: [NameValue(name: "pcmk_off_timeout", value: "1min")])
        }
    }
}
