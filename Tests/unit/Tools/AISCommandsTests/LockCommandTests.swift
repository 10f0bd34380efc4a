import AISServices
import CommandSession
import Testing
import ToolSupport

@testable import AISCommands

@Suite struct LockCommandTests {
    private func options(_ line: String) throws -> LockOptions {
        try LockOptions(parseArguments(line.split(separator: " ").map(String.init), for: lockCommand), shell: nil)
    }

    @Test func optionsAfterTheProgramNameArePassedToTheProgram() throws {
        for line in ["x ls -n --wait 1 -- a", "x -- ls -n --wait 1 -- a"] {
            #expect(try options(line).command == ["ls", "-n", "--wait", "1", "--", "a"])
            #expect(try options(line).waitLimit == nil)
        }
        #expect(try options("x -c date").command == ["/bin/sh", "-c", "date"])
    }

    @Test func flockStyleOptionsSetTimeoutModeAndConflictExitCode() throws {
        #expect(try options("-w 0.5 x true").waitLimit == .milliseconds(500))
        #expect(try options("--timeout 0 x true").waitLimit == .zero)
        #expect(try options("-sn -E 0 x true").conflictStatus == 0)
        #expect(try options("-x -s x true").mode == .shared)
        #expect(try options("-s -e x true").mode == .exclusive)
        #expect(try options("--once-per 2h x true").period == 7200)
    }

    @Test(arguments: [
        "x", "-u x true", "-F x true", "-w soon x true", "-E 256 x true", "x -c a b", "--once-per 0.5 x true",
        "-s --once-per 1m x true", "--output-as json x true",
    ])
    func invalidCommandLinesAreRejected(line: String) { #expect(throws: CommandFailure.self) { try options(line) } }

    @Test func oncePerPeriodJobCanRunEvenIfFuturePeriodIsAlreadyRecorded() throws {
        var history = try #require(RunHistory([]))
        history.claim(periodAt: 600, token: 1)
        history.claim(periodAt: 60, token: 2)
        let stored = try #require(RunHistory(history.bytes))
        #expect([60, 120, 600].map(stored.token) == [2, nil, 1])
        #expect(RunHistory(Array("garbage".utf8)) == nil)
    }

    @Test func oncePerPeriodJobHistoryDropsItsOldestEntryWhenFull() throws {
        var history = try #require(RunHistory([]))
        for start in 0...Int64(RunHistory.lengthLimit) { history.claim(periodAt: start, token: 1) }
        #expect([0, 1].map(history.token) == [nil, 1])
    }
}
