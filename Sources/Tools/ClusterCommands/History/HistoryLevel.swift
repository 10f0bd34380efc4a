internal import CIB
internal import ClusterClient
internal import ClusterConfiguration
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Glibc
internal import JSONText
internal import ToolReports
internal import XMLTree

/// `history …`: what happened to the cluster, and what it decided.
package let historyLevel = CommandLevel(
    "history", [], "What happened: events, outages, changes of the configuration, past transitions",
    [
        Command(
            "events", ["log", "resource", "node"],
            "Show the timeline that this node keeps, or what concerns some names",
            usage: ["[RESOURCE | NODE | EVENT …] [--since TIME] [--until TIME]"],
            details: """
                  history events web --since 2h
                  history events node-lost fencing-succeeded
                lockstep events follows the timeline as it goes on.
                """, options: periodOptions, words: [.resource]
        ) { session, arguments in
            let period = try Period(arguments)
            let words = Set(arguments.words)
            let events = try SavedTimeline(root: session.root).events.filter { event in
                period.contains(event.seconds) && (words.isEmpty || event.names(oneOf: words))
            }
            show(events, session.console)
        },
        Command("latest", "Show the last twenty events") { session, _ in
            show(Array(try SavedTimeline(root: session.root).events.suffix(20)), session.console)
        },
        Command(
            "outages", ["downtime"], "Show when services did not run, for how long, and what the time was spent on",
            usage: ["[RESOURCE …] [--since TIME] [--until TIME]"],
            details: """
                From the moment when its node was last heard, or a monitor found it failed, to the end of its start elsewhere.
                """, options: periodOptions, words: [.resource], run: showOutages),
        Command("info", "Say from when on this node knows what happened") { session, _ in
            let events = try SavedTimeline(root: session.root).events
            guard let first = events.first, let last = events.last else { return session.console.print("Nothing yet") }
            let (begin, end) = (TimeText.local.local(Int64(first.seconds)), TimeText.local.local(Int64(last.seconds)))
            session.console.print("\(events.count) events from \(begin) to \(end)")
        },
        Command(
            "changes", "Show who changed the configuration when, and what", usage: ["[NUMBER …]"],
            words: [.anything], run: showChangesOfConfiguration),
        Command(
            "undo", "Take back the last change of the configuration, or the one with this number", usage: ["[NUMBER]"],
            details: "What was changed later stays. Says first what that does to services that run.",
            words: [.anything], run: undoChange),
        confirmCommand,
        Command("transitions", ["peinputs"], "List the transitions that are kept") { session, _ in
            let folder = NodeDirectory(root: session.root).schedulerInputs
            for input in savedInputs(in: folder) {
                session.console.print("\(input.number)\t\(TimeText.local.local(input.time))  \(input.path)")
            }
        },
        Command("transition", "Say what a transition was for", usage: ["NUMBER"]) { session, arguments in
            guard let number = arguments.word(0) else {
                throw CommandFailure.usage("history transition: which number?")
            }
            try session.run(["explain", "--transition", number])
        },
        Command("graph", "Draw a transition", usage: ["NUMBER FILE.svg"], words: [.anything, .file]) {
            session, arguments in
            guard let number = arguments.word(0), let path = arguments.word(1) else {
                throw CommandFailure.usage("history graph: expected NUMBER FILE.svg")
            }
            try session.run(["picture", path, "--transition", number])
        },
    ],
    elsewhere: [
        "limit": periodAdvice, "timeframe": periodAdvice,
        "detail": "less /var/log/lockstep/lockstep.log has every detail.",
        "show": "lockstep simulate -x FILE, with a file of: crm history transitions",
        "diff": "crm_diff -o OLD -n NEW, with files of: crm history transitions",
        "source": "The commands of this level read what this node has kept.",
    ])

private let periodAdvice = "crm history events --since 2h"

private func showOutages(_ session: Session, _ arguments: Arguments) throws {
    let period = try Period(arguments)
    var reader = OutageReader()
    let events = try SavedTimeline(root: session.root).events.filter { $0.seconds <= period.end }
    for event in events { reader.note(event) }
    defer { tellAbsences(events, since: period.begin, session.console) }
    // What was deleted is missed by nobody. Without a daemon nobody can tell.
    let resources = try? session.connection().document().configuration.child("resources")
    func isMissed(_ name: String) -> Bool {
        resources.map { $0.firstDescendant(id: String(name.prefix { $0 != ":" })) != nil } ?? true
    }
    let outages = reader.outages.filter { outage in
        (outage.isOver || isMissed(outage.resource))
            && (arguments.words.isEmpty || arguments.words.contains(outage.resource))
            && (!outage.isOver || outage.begin + outage.seconds >= period.begin)
    }
    if outages.isEmpty { return session.console.print("None is known") }
    let now = min(Double(time(nil)), period.end)
    for outage in outages { session.console.printLines(String(outage.text(now: now).dropLast())) }
}

/// That a node which was off knows nothing of that time.
private func tellAbsences(_ events: [TimelineEvent], since begin: Double, _ console: Console) {
    let absences = zip(events, events.dropFirst()).filter { $1.name == "daemon-started" && $1.seconds >= begin }
    guard let (last, start) = absences.last else { return }
    let times = [last, start].map { TimeText.local.local(Int64($0.seconds)) }
    console.note(
        "this node was away from \(times[0]) to \(times[1])"
            + (absences.count > 1 ? ", and \(absences.count - 1) times before" : "")
            + ": what went on without it, the others know")
}

/// A line an event, under the day on which it was.
private func show(_ events: [TimelineEvent], _ console: Console) {
    var day = ""
    for event in events {
        let words = TimeText.local.local(Int64(event.seconds)).split(separator: " ")
        let date = (words.prefix(3) + words.suffix(1)).joined(separator: " ")
        if date != day { console.print(console.styled(date, .bold)) }
        day = date
        // The rest stands below the name of the event.
        console.printLines(eventText(event.fields.text), hanging: 13)
    }
}

extension TimelineEvent {
    /// Whether it is, or speaks of, one of these.
    fileprivate func names(oneOf words: Set<String>) -> Bool {
        guard case .object(let members) = fields else { return false }
        let nodes = Set(words.map { NodeName($0) })
        return members.contains { member in
            let texts = member.value.string.map { [$0] } ?? member.value.array?.compactMap(\.string) ?? []
            let namesNodes = ["node", "target", "by", "members"].contains(member.name)
            return texts.contains { words.contains($0) || namesNodes && nodes.contains(NodeName($0)) }
        }
    }
}

/// Commands without a noun that people of the crm shell may look for, and what to type instead.
package let elsewhere = [
    "options":
        "Editor and pager are those of EDITOR and PAGER; colours: --colour WHEN; waiting: --wait with a command.",
    "template":
        "crm configure load update FILE takes over configuration lines that you keep in files; examples/ has some.",
    "assist": "crm configure rsc_template defines templates for resources.",
    "cibstatus": "lockstep simulate tries node failures and results on paper: lockstep simulate --help",
]
