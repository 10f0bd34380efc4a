internal import APIClient
internal import Basics
internal import CorosyncConf
internal import Glibc
internal import ToolSupport

/// The cluster events recorded on this node, oldest first.
struct SavedTimeline {
    let events: [TimelineEvent]

    /// Reads the event history of the node with this root directory (`nil` for the system paths).
    ///
    /// - Throws: `.noInput` if the file does not exist or the user may not read it.
    init(root: String?) throws(CommandFailure) {
        let directory = NodeDirectory(root: root)
        try directory.requireReadableState()
        let path = directory.timeline
        guard fileExists(path) else {
            throw CommandFailure(
                .noInput, "\(path): the event history does not exist, or you do not have permission to read it",
                advice: "It is created when lockstepd first starts, and is readable by root and the lockstep-log group."
            )
        }
        var bytes = fileExists(path + ".old") ? try readFile(path + ".old") : []
        bytes += try readFile(path)
        // Skip lines that a power failure left incomplete.
        events = bytes.split(separator: UInt8(ascii: "\n")).compactMap { try? TimelineEvent(line: $0) }
    }
}

/// The options that select a time period.
let periodOptions = [
    CommandOption("since", value: "TIME", "Start time: 2h (ago), 20:14, 2026-12-23 20:14"),
    CommandOption("until", value: "TIME", "End time"),
]

/// A time period, in seconds since the epoch.
struct Period {
    var begin: Double
    var end: Double

    /// The local clock and time zone.
    static var clock: CivilClock {
        let now = Int64(time(nil))
        return CivilClock(now: WallTime(seconds: now), offset: TimeText.local.offset(now))
    }

    init(_ arguments: Arguments, _ clock: CivilClock = clock) throws(CommandFailure) {
        begin =
            try arguments.value("since").map { text throws(CommandFailure) in try Self.parsePastTime(text, clock) } ?? 0
        end = .infinity
        guard let text = arguments.value("until") else { return }
        // Prefer a past time (such as last night), unless that is before the start of the period.
        if let past = try? Self.parsePastTime(text, clock), past >= begin {
            end = past
        } else {
            end = try Self.moment(text, clock)
        }
        guard end >= begin else { throw .usage("--until \(text) is before --since \(arguments.value("since") ?? "")") }
    }

    /// Parses a past time. A time of day that is later than now refers to yesterday.
    static func parsePastTime(_ text: String, _ clock: CivilClock = clock) throws(CommandFailure) -> Double {
        let moment = try moment(text, clock)
        // An `@` timestamp may come from another node whose clock is ahead.
        if moment <= Double(clock.now.seconds) || text.hasPrefix("@") { return moment }
        guard !text.contains("-") else { throw .usage("\(text) is in the future, expected a time in the past") }
        return moment - 86_400
    }

    func contains(_ time: Double) -> Bool { begin <= time && time <= end }

    /// Parses a relative time (`2h` ago), a local date or time of day, or `@SECONDS` since the epoch as in date(1).
    static func moment(_ text: String, _ clock: CivilClock) throws(CommandFailure) -> Double {
        let now = Double(clock.now.seconds)
        if text.hasPrefix("@"), let seconds = Int64(text.dropFirst()) { return Double(seconds) }
        if text.contains(":") || text.contains("-") {
            // A date without a time means local midnight.
            let whole = text.contains(":") ? text : text + " 00:00"
            if let time = CivilTime(whole, clock: clock) { return Double(time.epoch) }
        } else if text.hasSuffix("d"), let days = Int64(text.dropLast()), days >= 0 {
            return now - Double(days) * 86_400
        } else if let ago = Duration(timeText: text) {
            return now - Double(ago.nanoseconds) / 1e9
        }
        throw CommandFailure.usage(
            "invalid time \"\(text)\", expected a value such as 2h, 3d, 20:14 or \"2026-12-23 20:14\"")
    }
}
