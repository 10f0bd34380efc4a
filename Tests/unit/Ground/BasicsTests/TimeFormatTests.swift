import Basics
import Testing

@Suite struct TimeFormatTests {
    /// Tuesday, 3 March 2026, 09:05:07.004321 UTC.
    private func text(_ format: String, seconds: Int64 = 1_772_528_707, offset: Int64 = 0) -> String {
        CivilClock(now: WallTime(seconds: seconds, nanoseconds: 4_321_000), offset: offset).text(format: format)
    }

    /// As date(1) of a system in English prints them.
    @Test(arguments: [
        ("%a %A %b %h %B", "Tue Tuesday Mar Mar March"), ("%c", "Tue Mar  3 09:05:07 2026"),
        ("%C %d %D %e %F", "20 03 03/03/26  3 2026-03-03"), ("%g %G %V %j %U %W %u %w", "26 2026 10 062 09 09 2 2"),
        ("%H %I %k %l %M %S %p %P", "09 09  9  9 05 07 AM am"), ("%r|%R|%T", "09:05:07 AM|09:05|09:05:07"),
        ("%s %y %Y %z %Z %%", "1772528707 26 2026 +0000 UTC %"), ("%-d %_d %05d %^a", "3  3 00003 TUE"),
    ])
    func formatSpecifiersMatchTheDateCommand(format: String, expected: String) {
        #expect(text(format) == expected)
    }

    @Test func fieldWidthSetsTheNumberOfFractionalSecondDigits() {
        #expect(text("%H:%M:%S.%06N") == "09:05:07.004321")
        #expect(text("%3N %1N %N %9N") == "004 0 004321 004321")
    }

    @Test func timeFormatterToleratesMalformedFormatStrings() {
        #expect(text("100% %Q %") == "100% %Q %")
        #expect(text("") == "")
        #expect(text("%99999999999999999999d").count == 64)
    }

    @Test func formattedTimeUsesTheTimeZoneOffset() {
        #expect(text("%F %H:%M %z", offset: 19_800) == "2026-03-03 14:35 +0530")
        #expect(text("%F %H:%M %Z", offset: -36_000) == "2026-03-02 23:05 -1000")
    }
}
