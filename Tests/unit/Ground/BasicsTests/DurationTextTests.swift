import Basics
import Testing

/// The expected values come from the library of Pacemaker 2.1.5.
@Suite struct DurationTextTests {
    @Test(arguments: [
        ("20", 20_000), ("20s", 20_000), ("1500ms", 1500), ("5min", 300_000), (" 2 h ", 7_200_000), ("10S", 10_000),
        ("30seconds", 30_000), ("5minutes", 300_000), ("5 mins", 300_000), ("2hours", 7_200_000), ("5M", 300_000),
        ("1m30s", 60_000), ("1h30m", 3_600_000), ("100msx", 100), ("5 s hour", 5000), ("5\ts\n", 5000),
        ("1.9s", 1000), ("1.5.3min", 60_000), ("5.", 5000), ("500us", 0), ("1500us", 1), ("0", 0),
        ("4294968s", 4_294_967_295), ("99999999999999999999s", 4_294_967_295), ("9223372036854775807h", 4_294_967_295),
        ("5000000000us", 5_000_000),
    ])
    func timeUnitIsRecognizedByItsPrefix(text: String, milliseconds: Int) {
        #expect(Duration(timeText: text) == .milliseconds(milliseconds))
        #expect(Duration(intervalText: text) == .milliseconds(milliseconds))
    }

    @Test(arguments: [
        "", " ", "s", "-5", "- 5", ".5s", "1d", "2 days", "1w", "10 parsecs", "5u", "1e3", "5,5s", "0x10", "ten",
        "pt5s",
        " PT5S", "５",
    ])
    func malformedTimeOrUnknownUnitIsRejected(text: String) {
        #expect(Duration(timeText: text) == nil)
        #expect(Duration(intervalText: text) == nil)
    }

    @Test(arguments: [
        ("PT5S", 5), ("PT1M30S", 90), ("PT1H30M", 5400), ("P1DT12H", 129_600), ("P1D", 86_400), ("P1W", 604_800),
        ("P1M", 2_592_000),
    ])
    func iso8601DurationIsAcceptedAsIntervalButNotAsTimeout(text: String, seconds: Int) {
        #expect(Duration(intervalText: text) == .seconds(seconds))
        // Pacemaker's timeouts may not.
        #expect(Duration(timeText: text) == nil)
    }

    @Test(arguments: ["P", "PT", "PT0S", "PT5", "PT1.5S", "P-1D", "P1X"])
    func malformedOrZeroISO8601IntervalIsRejected(text: String) { #expect(Duration(intervalText: text) == nil) }

    @Test func formattedDurationParsesBackToTheSameValue() {
        for time in [Duration.zero, .milliseconds(1500), .seconds(90), .seconds(7200)] {
            #expect(Duration(timeText: time.timeText) == time)
        }
    }

    @Test func booleansAreParsedCaseInsensitively() {
        for text in ["true", "On", "YES", "y", "1"] { #expect(Bool(flagText: text) == true) }
        for text in ["false", "Off", "NO", "n", "0"] { #expect(Bool(flagText: text) == false) }
        for text in ["", "t", "2", "truee", " true"] { #expect(Bool(flagText: text) == nil) }
    }
}
