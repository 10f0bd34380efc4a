// The only parser for durations in the CIB, in agent metadata and on command lines.

extension Duration {
    /// Parses a timeout or delay: a number of seconds, or a number with a unit, such as `20`, `20s`, `1500ms`, `5min`
    /// or `2 hours`.
    ///
    /// Units are recognized by a case-insensitive prefix: `ms`, `us`, `s`, `m` or `h`. The rest is ignored, so
    /// `5minutes` is five minutes and `1m30s` is one minute. Fractions and anything below a millisecond are truncated.
    /// The result is capped at 49 days (2^32 - 1 ms). Returns `nil` for anything else, including days and negative
    /// values.
    ///
    /// - Source: behavior of Pacemaker 2.1.5 and 3.0.2. They differ on a leading `+`, where this follows 3.0.2.
    package init?(timeText text: String) {
        var rest = text.utf8[...].drop(while: DateScanner.isSpace)
        if rest.first == UInt8(ascii: "+") { rest = rest.dropFirst() }
        guard let first = rest.first, DateScanner.isDigit(first) else { return nil }
        var number: Int64 = 0
        while let byte = rest.first, DateScanner.isDigit(byte) {
            number = min(number, Int64.max / 10 - 1) * 10 + Int64(byte - UInt8(ascii: "0"))
            rest = rest.dropFirst()
        }
        rest = rest.drop { DateScanner.isDigit($0) || $0 == UInt8(ascii: ".") }.drop(while: DateScanner.isSpace)
        let factor: Int64
        switch (rest.first.map { $0 | 0x20 }, rest.dropFirst().first.map { $0 | 0x20 }) {
        case (nil, _), (UInt8(ascii: "s"), _): factor = 1000
        case (UInt8(ascii: "m"), UInt8(ascii: "s")): factor = 1
        case (UInt8(ascii: "u"), UInt8(ascii: "s")): (factor, number) = (1, number / 1000)
        case (UInt8(ascii: "m"), _): factor = 60_000
        case (UInt8(ascii: "h"), _): factor = 3_600_000
        default: return nil
        }
        let (milliseconds, overflow) = number.multipliedReportingOverflow(by: factor)
        self = .milliseconds(overflow ? Self.maximumMilliseconds : min(milliseconds, Self.maximumMilliseconds))
    }

    /// Parses an interval, either as `init(timeText:)` does or as an ISO 8601 duration such as `PT5M` or `P1DT12H`. A
    /// month counts as 30 days and a year as 365.
    ///
    /// - Source: Pacemaker Explained, "Time specifications". Pacemaker itself parses `P1D` as zero and `P1W` as six
    ///   days.
    package init?(intervalText text: String) {
        guard text.utf8.first == UInt8(ascii: "P") else {
            self.init(timeText: text)
            return
        }
        guard let seconds = CivilDuration(text)?.approximateSeconds, seconds >= 0 else { return nil }
        self = .milliseconds(min(min(seconds, Self.maximumMilliseconds) * 1000, Self.maximumMilliseconds))
    }

    /// The longest duration that Pacemaker supports, in milliseconds.
    private static let maximumMilliseconds = Int64(UInt32.max)

    /// This duration in the syntax of `init(timeText:)`, using the largest exact unit: `90s`, `1500ms`, `2h`.
    package var timeText: String {
        let nanoseconds = nanoseconds
        let units: [(text: String, length: Int64)] = [
            ("h", 3_600_000_000_000), ("min", 60_000_000_000), ("s", 1_000_000_000), ("ms", 1_000_000),
        ]
        let unit = nanoseconds == 0 ? nil : units.first { nanoseconds % $0.length == 0 }
        guard let unit else { return nanoseconds == 0 ? "0s" : "\(nanoseconds / 1000)us" }
        return "\(nanoseconds / unit.length)\(unit.text)"
    }
}
