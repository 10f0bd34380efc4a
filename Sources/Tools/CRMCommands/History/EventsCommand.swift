internal import APIClient
internal import Basics
package import CommandSession
internal import JSONText
internal import ToolSupport

/// `events`: follows cluster events as they happen.
package let eventsCommand = Command(
    "events", ["timeline"], "Follow cluster events as they happen",
    details: "With --since, first shows the events recorded on this node. With --until, shows only recorded events.",
    options: periodOptions + [
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "json"], "Output format: text or json (one event per line)")
    ]
) { session, arguments in
    let asJSON = arguments.value("output-as") == "json"
    func show(_ line: String) {
        if asJSON { session.console.print(line) } else { session.console.printLines(eventText(line), hanging: 13) }
    }
    let period = try Period(arguments)
    func kept() throws(CommandFailure) -> [String] {
        try SavedTimeline(root: session.root).events.filter { period.contains($0.seconds) }.map(\.fields.text)
    }
    var isBehind = arguments.has("since") || arguments.has("until")
    let past = isBehind ? try kept() : []
    for line in past { show(line) }
    if arguments.has("until") { return }
    try session.connection().followEvents { line in
        if isBehind {
            // Catch up on events that occurred between reading the file and subscribing to the daemon.
            for missed in ((try? kept()) ?? []).dropFirst(past.count).prefix(while: { $0 != line }) { show(missed) }
            isBehind = false
        }
        show(line)
        return true
    }
}

/// Formats a JSON event as one line of text: the time, the event name, and the other fields as `name=value`.
func eventText(_ line: String) -> String {
    guard let event = try? JSON(parsing: Array(line.utf8)), case .object(let members) = event else { return line }
    var time = ""
    switch event["time"] {
    case .integer(let seconds): time = TimeText.local.local(seconds)
    case .number(let seconds):
        let milliseconds = Int64(exactly: (seconds * 1000).rounded()) ?? 0
        let fraction = String(1000 + milliseconds % 1000).dropFirst()
        let words = TimeText.local.local(milliseconds / 1000).split(separator: " ")
        time = String(words.dropLast().last ?? "") + "." + fraction
    default: break
    }
    let operation = event["operation"]?.string
    let rest = members.filter { member in
        // The operation name already includes the resource name.
        let isRepeated = member.name == "resource" && operation?.hasPrefix((member.value.string ?? "") + "_") == true
        return member.name != "time" && member.name != "event" && !isRepeated
    }.map { member in
        let items = member.value.array?.map { item in
            // Collapse the column padding in transition summaries.
            (item.string ?? item.text).split(separator: " ").joined(separator: " ").replacing("( ", with: "(")
                .replacing(" )", with: ")")
        }
        return "\(member.name)=" + (items?.joined(separator: ", ") ?? member.value.string ?? member.value.text)
    }
    return ([time, (event["event"]?.string ?? "").padded(to: 20)] + rest).joined(separator: " ")
}
