internal import ToolSupport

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
