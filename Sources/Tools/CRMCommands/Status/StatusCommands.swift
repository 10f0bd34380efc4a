package import CommandSession
internal import Scheduler
internal import ToolSupport

/// `status`: shows nodes, resources and failures.
package let statusCommand = Command(
    "status", ["st"], "Show the state of nodes and resources", usage: ["[SECTION …]"],
    details: """
        Shows nodes, resources and failed actions as crm_mon does, and what the
        cluster is currently doing. SECTION selects more output, like the options:
        bynode, ops, timing, failcounts, tickets, bans, attributes, detail, brief,
        noheaders, full. "status xml" is short for --output-as xml.
        """,
    options: [
        CommandOption("watch", "W", "Update the display whenever the status changes"),
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "json", "xml", "html"],
            "Output format: text, json, xml or html"),
        CommandOption("one-shot", "1", "Show the status once and exit (default)"),
        CommandOption("as-xml", "X", "Print the legacy XML format of crm_mon"),
        CommandOption("active", "Show only active resources"),
    ] + statusViewOptions,
    words: [.choice(Array(statusWords.keys).sorted())]
) { session, arguments in
    if arguments.has("as-xml") { return try session.run(["crm_mon", "--as-xml", "--inactive"]) }
    var format = StatusFormat(rawValue: arguments.value("output-as") ?? "text") ?? .text
    var arguments = arguments
    for word in arguments.words {
        if word == "simple" { return try showSimpleStatus(session) }
        if let named = StatusFormat(rawValue: word) {
            format = named
            continue
        }
        guard let options = statusWords[word] else {
            throw CommandFailure.usage(
                "status: unknown section \"\(word)\"", advice: suggestion(for: word, among: Array(statusWords.keys)))
        }
        for option in options { arguments.set(option, "") }
    }
    if session.servesCrmshScript, arguments.words.contains("full") {
        for option in ["group-by-node", "failcounts", "timing-details"] { arguments.set(option, "") }
    }
    var view = StatusView(session.console)
    view.wording = .exact
    view.showsInactive = !arguments.has("active")
    view.sections = format.defaultStatusSections.union(.fencingFailed)
    try view.apply(arguments, usual: format.defaultStatusSections, everything: format.allSections)
    let request = StatusRequest(view: view, format: format, commandLine: ["crm_mon", "--output-as=" + format.rawValue])
    guard arguments.has("watch") else { return session.console.write(try request.answer(session)) }
    try watchStatus(session, request)
}

/// The section keywords that crmsh accepts, each with its equivalent options.
private let statusWords: [String: [String]] = [
    "bynode": ["group-by-node"], "inactive": ["inactive"], "ops": ["operations"], "operations": ["operations"],
    "timing": ["timing-details"], "failcounts": ["failcounts"], "fail": ["failcounts"], "tickets": ["tickets"],
    "bans": ["neg-locations"], "attributes": ["show-node-attributes"], "detail": ["show-detail"], "brief": ["brief"],
    "noheaders": ["hide-headers"], "verbose": ["timing-details"],
    "full": ["operations", "show-node-attributes", "tickets", "neg-locations"],
]

/// Redisplays the status whenever it changes, until the daemon stops.
private func watchStatus(_ session: Session, _ request: StatusRequest) throws {
    try request.follow(session, every: .milliseconds(250)) { text in
        session.console.write(session.console.isTerminal ? "\u{1b}[H\u{1b}[2J" + text : text + "\n")
    }
}

/// Prints a one-line status in the format of a Nagios plugin.
package func showSimpleStatus(_ session: Session) throws {
    let status: ClusterStatus
    do throws(CommandFailure) { status = try session.cluster.status() } catch {
        // Status 2 means "critical" to Nagios.
        throw CommandFailure(.invalidParameter, "CLUSTER CRIT: Connection to cluster failed: \(error.message)")
    }
    func count(_ number: Int, _ what: String) -> String { "\(number) \(what)\(number == 1 ? "" : "s")" }
    let offline = status.nodes.filter { !$0.isOnline }.map { "offline node: \($0.name)" }
    guard offline.isEmpty, status.controller != nil else {
        let problems =
            (status.controller == nil ? ["No DC"] : []) + (offline.isEmpty ? [] : [offline.joined(separator: " ")])
        session.console.print("CLUSTER WARN: " + problems.joined(separator: ", "))
        throw ProgramExit(status: ExitCode.failure.rawValue)
    }
    let standby = status.nodes.count(where: \.isStandby)
    let maintained = status.nodes.count { !$0.isStandby && $0.isInMaintenance }
    session.console.print(
        "CLUSTER OK: \(count(status.nodes.count - standby - maintained, "node")) online"
            + (standby > 0 ? ", " + count(standby, "standby node") : "")
            + (maintained > 0 ? ", " + count(maintained, "maintenance node") : "")
            + ", \(count(status.summary.instanceCount, "resource instance")) configured")
}
