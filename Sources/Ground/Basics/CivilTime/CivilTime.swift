/// A date and time of day with a UTC offset, as used in rules and shown to users.
///
/// Years range from 1 to 2,147,483,647, as in Pacemaker.
///
/// - Source: ISO 8601; the forms that Pacemaker Explained allows in date expressions.
package struct CivilTime: Sendable, Equatable {
    /// Seconds since 1970-01-01T00:00:00Z.
    package var epoch: Int64
    /// Seconds east of UTC.
    package var offset: Int64

    /// Creates a time.
    ///
    /// - Parameters:
    ///   - epoch: seconds since 1970-01-01T00:00:00Z, clamped to the supported range of years.
    ///   - offset: seconds east of UTC, clamped to one day in either direction.
    package init(epoch: Int64, offset: Int64 = 0) {
        self.epoch = max(Self.earliest, min(epoch, Self.latest))
        self.offset = max(-86_400, min(offset, 86_400))
    }

    /// Creates a time from a day since 1970-01-01 and a second of that day in local time.
    init(dayNumber: Int64, second: Int64, offset: Int64) {
        self.init(epoch: dayNumber * 86_400 + second - offset, offset: offset)
    }

    private static let earliest: Int64 = -62_135_596_800
    private static let latest: Int64 = 67_767_976_233_446_399
}

// MARK: - Fields

extension CivilTime {
    /// This time in its own zone, split into the day number (days since 1970-01-01) and the seconds since midnight.
    var local: (day: Int64, second: Int64) {
        let total = epoch + offset
        let day = total >= 0 ? total / 86_400 : -((-total + 86_399) / 86_400)
        return (day, total - day * 86_400)
    }

    package var date: CivilDate { CivilDate(dayNumber: local.day) }
    package var hour: Int64 { local.second / 3600 }
    package var minute: Int64 { local.second / 60 % 60 }
    package var second: Int64 { local.second % 60 }
    /// The day of the year, from 1 to 366.
    package var yearDay: Int64 { local.day - CivilDate.dayZero(ofYear: date.year) }
    /// The day of the week, from 1 (Monday) to 7 (Sunday).
    package var weekDay: Int64 { CivilDate.weekDay(ofDay: local.day) }

    /// The ISO 8601 week number, and the year that the week belongs to. Around New Year this can differ from the
    /// calendar year, because a week belongs to the year that contains its Thursday.
    package var week: (year: Int64, week: Int64) {
        let thursday = local.day - (weekDay - 1) + 3
        let year = CivilDate(dayNumber: thursday).year
        return (year, (thursday - CivilDate.dayZero(ofYear: year) - 1) / 7 + 1)
    }
}

/// The defaults for a time that is given without a date or without a zone.
package struct CivilClock: Sendable, Equatable {
    /// The current time, which supplies the default date.
    package var now: WallTime
    /// The default offset, in seconds east of UTC.
    package var offset: Int64

    package init(now: WallTime, offset: Int64 = 0) {
        self.now = now
        self.offset = offset
    }

    /// The current time in the local zone.
    package var time: CivilTime { CivilTime(epoch: now.seconds, offset: offset) }
}
