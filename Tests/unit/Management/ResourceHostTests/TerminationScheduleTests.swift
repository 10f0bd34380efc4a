import Basics
import Testing

@testable import ResourceHost

@Suite struct TerminationScheduleTests {
    /// Returns the milliseconds after the agent's exit at which each step is first due, for a process that never exits.
    private func times(
        hasFailed: Bool, heedsSIGTERM: Bool, isWriting: Bool = false, timeLeft: Duration = .seconds(100)
    ) -> [Int] {
        var schedule = TerminationSchedule(at: .origin, deadline: .origin + timeLeft, hasFailed: hasFailed)
        var (times, previous): ([Int], TerminationSchedule.Step) = ([], .wait)
        for time in stride(from: 0, through: 200_000, by: 50) {
            let step = schedule.step(
                at: .origin + .milliseconds(time), heedsSIGTERM: heedsSIGTERM, isWriting: isWriting)
            if step != previous { times.append(time) }
            previous = step
        }
        return times
    }

    @Test func orderlyShutdownGetsTimeButEndsWithinTheTimeout() {
        #expect(times(hasFailed: false, heedsSIGTERM: true) == [50, 30_050, 100_000])
        #expect(times(hasFailed: false, heedsSIGTERM: true, isWriting: true) == [50, 75_050, 100_000])
        #expect(times(hasFailed: false, heedsSIGTERM: false) == [50, 2050, 100_000])
    }

    @Test func recoveryDoesNotWaitLongForLeftovers() {
        #expect(times(hasFailed: true, heedsSIGTERM: false) == [50, 150, 100_000])
        #expect(times(hasFailed: true, heedsSIGTERM: true) == [50, 1050, 100_000])
        #expect(times(hasFailed: true, heedsSIGTERM: true, isWriting: true) == [50, 5050, 100_000])
    }

    @Test func stopWhoseAgentUsedUpTheTimeoutStillTriesBothSignals() {
        #expect(times(hasFailed: false, heedsSIGTERM: true, timeLeft: .zero) == [50, 100, 2100])
    }
}
