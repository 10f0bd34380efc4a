package import Basics
internal import Glibc

/// Formats timestamps for the tools in a given time zone.
package struct TimeText: Sendable {
    /// Returns the UTC offset, in seconds, at a given time.
    package let offset: @Sendable (Int64) -> Int64

    /// The local time zone, or the one set in `TZ`.
    package static let local = TimeText { instant in
        var time = time_t(instant)
        var parts = tm()
        guard localtime_r(&time, &parts) != nil else { return 0 }
        return Int64(parts.tm_gmtoff)
    }

    package static let universal = TimeText { _ in 0 }

    private init(offset: @escaping @Sendable (Int64) -> Int64) { self.offset = offset }

    /// Formats a time like `Thu Jan  1 00:00:00 1970`.
    package func local(_ instant: Int64) -> String {
        let date = CalendarDate(instant, offset(instant))
        let names = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        let day = String(date.civil.day).leftPadded(to: 2)
        return "\(names[date.weekday]) \(months[Int(date.civil.month) - 1]) \(day) \(date.clock) \(date.civil.year)"
    }

    /// Formats a time like `1970-01-01 00:00:00Z`, or with a UTC offset: `1970-01-01 01:00:00 +01:00`.
    package func zoned(_ instant: Int64) -> String {
        let offset = offset(instant)
        let date = CalendarDate(instant, offset)
        let zone =
            offset == 0
            ? "Z" : (offset < 0 ? " -" : " +") + digits(abs(offset) / 3600) + ":" + digits(abs(offset) / 60 % 60)
        let day = "\(digits(date.civil.year, 4))-\(digits(date.civil.month))-\(digits(date.civil.day))"
        return "\(day) \(date.clock)\(zone)"
    }
}

/// The Gregorian date and time of a timestamp.
private struct CalendarDate {
    let civil: CivilDate
    /// The day of the week, where 0 is Sunday.
    let weekday: Int
    let clock: String

    init(_ instant: Int64, _ offset: Int64) {
        // Clamp extreme timestamps so that the arithmetic cannot overflow.
        let limit: Int64 = 253_402_300_799
        let seconds = Swift.min(Swift.max(instant, -limit), limit) + offset
        let days = seconds >= 0 ? seconds / 86_400 : (seconds - 86_399) / 86_400
        let rest = seconds - days * 86_400
        clock = [rest / 3600, rest / 60 % 60, rest % 60].map { digits($0) }.joined(separator: ":")
        weekday = Int(((days + 4) % 7 + 7) % 7)
        civil = CivilDate(dayNumber: days)
    }
}

private func digits(_ number: Int64, _ width: Int = 2) -> String { String(number).leftPadded(to: width, with: "0") }

extension CivilClock {
    /// Creates the clock of this host's time zone at a moment.
    package init(local time: WallTime) { self.init(now: time, offset: TimeText.local.offset(time.seconds)) }
}
