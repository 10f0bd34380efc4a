internal import Basics
internal import ToolSupport
internal import XMLTree

/// Runs `iso8601`, which parses and prints dates, durations and periods.
///
/// - Parameters:
///   - words: the arguments, without the tool's name.
///   - host: the tool's input and output.
/// - Returns: 0 on success, 1 if the result does not match `--expected`, 2 for invalid input, or 64 for invalid
///   arguments.
/// - Source: iso8601(8) of Pacemaker 2.1.5.
package func runISO8601Tool(_ words: [String], _ host: ToolHost) -> Int32 {
    switch ISO8601Tool.description.start(words, host) {
    case .done(let code): return code
    case .arguments(let arguments):
        guard var writer = ToolOutputWriter("iso8601", words, arguments, host) else {
            return ExitCode.failure.rawValue
        }
        let code = ISO8601Tool(arguments, host).run(&writer.output)
        return writer.finish(code)
    }
}

struct ISO8601Tool {
    let arguments: ToolArguments
    let host: ToolHost
    let clock: CivilClock
    private let style: CivilTime.Style
    private let showsOffset: Bool

    init(_ arguments: ToolArguments, _ host: ToolHost) {
        self.arguments = arguments
        self.host = host
        let (seconds, offset) = host.clock()
        clock = CivilClock(now: WallTime(seconds: seconds), offset: offset)
        showsOffset = arguments.has("local")
        style =
            arguments.has("seconds")
            ? .seconds
            : arguments.has("epoch")
                ? .epoch : arguments.has("week") ? .week : arguments.has("ordinal") ? .ordinal : .calendar
    }

    func run(_ output: inout ToolOutput) -> ExitCode {
        do {
            let date = try readDate(&output)
            let duration = try readDuration(&output)
            try readPeriod(&output)
            var result = date
            if let date, let duration {
                let later = date.adding(duration)
                output.value("Duration ends at", "duration_ends", later.text(style, showsOffset: true))
                result = later
            }
            if let result, let expected = arguments.value("expected"),
                expected.lowercased() != result.text(style, showsOffset: showsOffset).lowercased()
            {
                return .failure
            }
            return .ok
        } catch {
            return .invalidParameter
        }
    }

    private func refuse(_ failure: CivilTimeFailure, _ what: String, _ output: inout ToolOutput) -> CivilTimeFailure {
        if arguments.verbosity > 0 { host.log(failure.origin, "error", failure.message) }
        output.problem("iso8601: \(what)")
        return failure
    }

    private func readDate(_ output: inout ToolOutput) throws(CivilTimeFailure) -> CivilTime? {
        guard let given = arguments.given.last(where: { $0.name == "now" || $0.name == "date" }) else { return nil }
        if given.name == "now" || given.value.lowercased() == "now" {
            output.value("Current date/time", "date", clock.time.text(style, showsOffset: showsOffset))
            return clock.time
        }
        do {
            let date = try CivilTime(reading: given.value, clock: clock)
            output.value("Date", "date", date.text(style, showsOffset: showsOffset))
            return date
        } catch {
            throw refuse(error, "Invalid date/time specified: \(given.value)", &output)
        }
    }

    private func readDuration(_ output: inout ToolOutput) throws(CivilTimeFailure) -> CivilDuration? {
        guard let text = arguments.value("duration") else { return nil }
        do {
            let duration = try CivilDuration(reading: text)
            output.value("Duration", "duration", duration.text)
            return duration
        } catch {
            throw refuse(error, "Invalid duration specified: \(text)", &output)
        }
    }

    private func readPeriod(_ output: inout ToolOutput) throws(CivilTimeFailure) {
        guard let text = arguments.value("period") else { return }
        do {
            let period = try CivilPeriod(reading: text, clock: clock)
            let ends = [period.start, period.end].map { $0.text(style, showsOffset: showsOffset) }
            output.item(
                "Period: " + ends.joined(separator: " to "),
                XMLElement("period", children: zip(["start", "end"], ends).map { XMLElement($0, text: $1) }))
        } catch {
            throw refuse(error, "Invalid interval specified: \(text)", &output)
        }
    }
}

extension ToolOutput {
    fileprivate mutating func value(_ label: String, _ element: String, _ text: String) {
        item("\(label): \(text)", XMLElement(element, text: text))
    }
}

extension CivilTimeFailure {
    /// The name of the function that Pacemaker's log attributes this error to.
    var origin: String {
        switch subject {
        case .date: "parse_date"
        case .time: "crm_time_parse_sec"
        case .duration: "crm_time_parse_duration"
        case .period: "crm_time_parse_period"
        }
    }
}

extension ISO8601Tool {
    static let description = ToolDescription(
        name: "iso8601", summary: "iso8601 - Check, convert and add times as they are written in rules",
        groups: [
            ToolDescription.outputGroup,
            .init(
                name: "commands", title: "Input:", help: "List the options for the input",
                options: [
                    .init("n", "now", "Use the present time"),
                    .init("d", "date", "Use this time, such as '2026-03-01 14:00:00Z'", value: "DATE"),
                    .init(
                        "p", "period",
                        "Show when PERIOD begins and ends. Write it as\n"
                            + "START/END, START/DURATION or DURATION/END", value: "PERIOD"),
                    .init(
                        "D", "duration", "Spell out a duration such as P2DT12H, and add it\nto the time of -n or -d",
                        value: "DURATION"),
                    .init(
                        "E", "expected", "Fail unless the time from -n or -d, plus any -D,\nprints as TEXT",
                        value: "TEXT"),
                ]),
            .init(
                name: "modifiers", title: "Notation:", help: "List the notations for times",
                options: [
                    .init("s", "seconds", "Count seconds from the start of the calendar"),
                    .init("S", "epoch", "Count seconds from 1970 (Unix time)"),
                    .init("L", "local", "Keep the time's UTC offset instead of converting to UTC"),
                    .init("O", "ordinal", "Write the year and the day of the year: 2026-060"),
                    .init("W", "week", "Write the year, week and weekday: 2026-W09-7"),
                ]),
        ],
        epilogue: """
            Example:
              Which day is 90 days after March 1, 2026?
                iso8601 -d '2026-03-01 00:00:00Z' -D P90D
            """)
}
