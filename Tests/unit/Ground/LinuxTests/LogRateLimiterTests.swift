import Basics
import Linux
import Testing

struct LogRateLimiterTests {
    private func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    @Test func identicalMessageIsLoggedAtMostOncePerMinute() {
        var limiter = LogRateLimiter()
        let complaints: [(text: String, second: Int64)] = [("a", 0), ("a", 59), ("b", 59), ("a", 60)]
        let passed = complaints.map { limiter.admits($0.text, at: at($0.second)) }
        #expect(passed == [true, false, true, true])
    }

    @Test func floodOfDistinctMessagesIsCappedAndLoggingResumesLater() {
        var limiter = LogRateLimiter()
        let passed = (0..<10_000).count { limiter.admits("complaint \($0)", at: at(1)) }
        let passesLater = limiter.admits("later", at: at(62))
        #expect(passed == 32)
        #expect(passesLater)
    }
}
