extension CivilClock {
    /// Formats the time in its zone as strftime(3) does, with English names.
    ///
    /// `%N` is the fraction of the second, with as many digits as its width specifies (`%3N`, `%06N`); the default and
    /// maximum is 6. Unknown conversions are copied unchanged.
    ///
    /// - Source: strftime(3), date(1); behavior of Pacemaker 2.1.5's alerts, where `%N` without a width prints
    ///   nothing.
    package func text(format: String) -> String {
        var text = ""
        var rest = format[...]
        while let percent = rest.firstIndex(of: "%") {
            text += rest[..<percent]
            rest = rest[percent...].dropFirst()
            guard let (conversion, letter, end) = TimeConversion.read(rest), let field = field(letter, conversion)
            else {
                text += "%"
                continue
            }
            text += conversion.adjusted(field)
            rest = end
        }
        return text + rest
    }
}

/// The optional flag and field width of one strftime(3) conversion, such as the `0` and the `6` in `%06N`.
private struct TimeConversion {
    /// The strftime(3) flag that controls padding or case: `_`, `-`, `0`, `^` or `#`.
    var flag: Character?
    var width: Int?

    static func read(_ text: Substring) -> (TimeConversion, letter: Character, rest: Substring)? {
        var rest = text
        var conversion = TimeConversion()
        while let flag = rest.first, "_-0^#".contains(flag) {
            conversion.flag = flag
            rest = rest.dropFirst()
        }
        let digits = rest.prefix { $0.isASCII && $0.isNumber }
        conversion.width = digits.isEmpty ? nil : min(Int(digits) ?? 64, 64)
        rest = rest.dropFirst(digits.count)
        // The `E` and `O` modifiers select alternative calendars and digits, which English does not have.
        if let modifier = rest.first, "EO".contains(modifier) { rest = rest.dropFirst() }
        return rest.first.map { (conversion, $0, rest.dropFirst()) }
    }

    func adjusted(_ field: TimeField) -> String {
        switch field {
        case .text(let text):
            let padded = text.leftPadded(to: width ?? 0, with: flag == "0" ? "0" : " ")
            return flag == "^" || flag == "#" ? padded.uppercased() : padded
        case .number(let number, let usualWidth, let usualPadding):
            let padding: Character = flag == "0" ? "0" : flag == "_" ? " " : usualPadding
            return String(number).leftPadded(to: flag == "-" ? 0 : width ?? usualWidth, with: padding)
        case .fraction(let text): return text
        }
    }
}

private enum TimeField {
    case text(String)
    case number(Int64, width: Int = 2, padding: Character = "0")
    /// The digits of a fraction of a second, which need no padding.
    case fraction(String)
}

extension CivilClock {
    private static let weekDays = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"]
    private static let months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
        "December",
    ]

    private func field(_ letter: Character, _ conversion: TimeConversion) -> TimeField? {
        switch letter {
        case "N":
            let digits = String(1_000_000 + Int64(now.nanoseconds) / 1000).dropFirst()
            return .fraction(String(digits.prefix(conversion.width ?? 6)))
        case "n": return .text("\n")
        case "t": return .text("\t")
        case "%": return .text("%")
        default: return dayField(letter) ?? clockField(letter)
        }
    }

    private func dayField(_ letter: Character) -> TimeField? {
        let time = time
        let date = time.date
        // Counted from Sunday, as in C.
        let weekDay = time.weekDay % 7
        switch letter {
        case "a": return .text(String(Self.weekDays[Int(weekDay)].prefix(3)))
        case "A": return .text(Self.weekDays[Int(weekDay)])
        case "b", "h": return .text(String(Self.months[Int(date.month - 1)].prefix(3)))
        case "B": return .text(Self.months[Int(date.month - 1)])
        case "C": return .number(date.year / 100)
        case "d": return .number(date.day)
        case "D", "x": return .text(text(format: "%m/%d/%y"))
        case "e": return .number(date.day, padding: " ")
        case "F": return .text(text(format: "%Y-%m-%d"))
        case "g": return .number(time.week.year % 100)
        case "G": return .number(time.week.year, width: 1)
        case "j": return .number(time.yearDay, width: 3)
        case "m": return .number(date.month)
        case "u": return .number(time.weekDay, width: 1)
        case "U": return .number((time.yearDay + 6 - weekDay) / 7)
        case "V": return .number(time.week.week)
        case "w": return .number(weekDay, width: 1)
        case "W": return .number((time.yearDay + 7 - time.weekDay) / 7)
        case "y": return .number(date.year % 100)
        case "Y": return .number(date.year, width: 1)
        default: return nil
        }
    }

    private func clockField(_ letter: Character) -> TimeField? {
        let time = time
        let hourOfTwelve = (time.hour + 11) % 12 + 1
        switch letter {
        case "c": return .text(text(format: "%a %b %e %H:%M:%S %Y"))
        case "H": return .number(time.hour)
        case "I": return .number(hourOfTwelve)
        case "k": return .number(time.hour, padding: " ")
        case "l": return .number(hourOfTwelve, padding: " ")
        case "M": return .number(time.minute)
        case "p": return .text(time.hour < 12 ? "AM" : "PM")
        case "P": return .text(time.hour < 12 ? "am" : "pm")
        case "r": return .text(text(format: "%I:%M:%S %p"))
        case "R": return .text(text(format: "%H:%M"))
        case "s": return .number(time.epoch, width: 1)
        case "S": return .number(time.second)
        case "T", "X": return .text(text(format: "%H:%M:%S"))
        case "z": return .text(zone)
        // Only the operating system knows the names of other zones.
        case "Z": return .text(offset == 0 ? "UTC" : zone)
        default: return nil
        }
    }

    /// The UTC offset, such as `+0100`.
    private var zone: String {
        let minutes = abs(time.offset) / 60
        let digits = 10_000 + minutes / 60 * 100 + minutes % 60
        return "\(time.offset < 0 ? "-" : "+")\(String(digits).dropFirst())"
    }
}
