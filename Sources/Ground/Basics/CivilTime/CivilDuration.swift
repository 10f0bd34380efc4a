/// A length of time in calendar units: years and months have no length until they are added to a date.
///
/// - Source: ISO 8601 durations, `P1Y2M3W4DT5H6M7S`.
package struct CivilDuration: Sendable, Equatable {
    package var years: Int64 = 0
    package var months: Int64 = 0
    package var days: Int64 = 0
    package var seconds: Int64 = 0

    package init(years: Int64 = 0, months: Int64 = 0, days: Int64 = 0, seconds: Int64 = 0) {
        self.years = years
        self.months = months
        self.days = days
        self.seconds = seconds
    }

    /// The approximate length for use as an interval, counting 30 days per month and 365 per year. Saturates on
    /// overflow.
    package var approximateSeconds: Int64 {
        let (product, overflow) = (years * 365 + months * 30 + days).multipliedReportingOverflow(by: 86_400)
        return overflow ? (years < 0 ? .min : .max) : product + seconds
    }
}

extension CivilTime {
    /// Returns this time plus a duration. The years are added first, then the months, then the days and seconds. If the
    /// resulting month is too short for the day, the last day of that month is used.
    ///
    /// As in Pacemaker, adding years preserves the day of the year. So 29 February plus one year is 1 March, and day
    /// 366 plus one year is 31 December.
    package func adding(_ duration: CivilDuration) -> CivilTime {
        let start = local
        let year = max(1, min(date.year + duration.years, Int64(Int32.max)))
        return moved(
            toDay: yearDay, of: year, months: duration.months, clipsYear: true,
            seconds: duration.days * 86_400 + start.second + duration.seconds)
    }

    /// Subtracts the years, then the months, then the days and seconds. See `adding(_:)`.
    package func subtracting(_ duration: CivilDuration) -> CivilTime {
        let start = local
        let year = max(1, min(date.year - duration.years, Int64(Int32.max)))
        return moved(
            toDay: yearDay, of: year, months: -duration.months, clipsYear: false,
            seconds: start.second - duration.days * 86_400 - duration.seconds)
    }

    private func moved(
        toDay yearDay: Int64, of year: Int64, months: Int64, clipsYear: Bool, seconds: Int64
    ) -> CivilTime {
        let length = CivilDate.daysIn(year: year)
        let day: Int64
        if yearDay > length, clipsYear || months > 0, months >= 0 {
            // The target year has no day 366, so use its last day.
            day = CivilDate.dayZero(ofYear: year) + length
        } else if months == 0 {
            day = CivilDate.dayZero(ofYear: year) + yearDay
        } else {
            let from = CivilDate(dayNumber: CivilDate.dayZero(ofYear: year) + yearDay)
            let index = from.year * 12 + from.month - 1 + months
            let newYear = index >= 0 ? index / 12 : -((-index + 11) / 12)
            let month = index - newYear * 12 + 1
            let last = CivilDate.daysIn(month: month, of: newYear)
            day = CivilDate(year: newYear, month: month, day: min(from.day, last)).dayNumber
        }
        return CivilTime(dayNumber: day, second: seconds, offset: offset)
    }
}
