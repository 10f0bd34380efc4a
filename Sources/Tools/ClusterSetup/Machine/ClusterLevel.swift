internal import APIMessages
internal import ClusterCommands
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import Scheduler
internal import ToolReports

/// `cluster …`: which machines it consists of, the daemon of this node, and whether the cluster is well.
package let clusterLevel = CommandLevel(
    "cluster", [], "Machines that come and go; the daemon of this node",
    [
        initCommand, inviteCommand, joinCommand,
        Command(
            "add", "Let another machine join, by ssh", usage: ["HOST …"],
            details: "The same as: crm cluster invite here, and what it prints on HOST."
        ) { session, arguments in
            guard !arguments.words.isEmpty else { throw CommandFailure.usage("cluster add: which machine?") }
            for host in arguments.words { try addByShell(host, session) }
        },
        removeCommand, addressCommand, renameCommand, newKeyCommand,
        Command("status", "Show whether the daemon runs, and who is with it") { session, _ in
            guard let activity = try session.connection().activity() else {
                throw CommandFailure(.unavailable, "this is a file, and no cluster")
            }
            session.console.print("lockstepd runs on \(activity.node)")
            session.console.print("Members: \(activity.members.joined(separator: ", "))")
            session.console.print("Quorum: \(activity.isQuorate ? "yes" : "no")")
            session.console.print("Designated controller: \(activity.controller ?? "none yet")")
        },
        Command("health", "Say what is wrong with configuration, nodes and resources", run: showHealth),
        clusterStartCommand, clusterStopCommand, clusterRestartCommand, clusterRunCommand, clusterCopyCommand,
        Command("enable", "Start the daemon whenever the machine does") { _, _ in try runServiceManager("enable") },
        Command("disable", "Leave the daemon off when the machine starts") { _, _ in try runServiceManager("disable") },
        Command("wait_for_startup", ["wait-for-startup"], "Return when the cluster is up", usage: ["[SECONDS]"]) {
            session, arguments in
            guard let limit = Int(arguments.word(0) ?? "30"), (0...86_400).contains(limit) else {
                throw CommandFailure.usage("cluster wait_for_startup: expected a number of seconds")
            }
            if session.activity(within: limit, where: { $0.controller != nil }) != nil { return }
            guard try session.connection().activity()?.controller != nil else {
                throw CommandFailure(.timeout, "the cluster has no designated controller after \(limit) s")
            }
        },
    ],
    elsewhere: [
        "diff": "ssh NODE cat FILE | diff FILE -",
        "crash_test": "lockstep demo shows a crash on a pair of its own; crm node fence NODE tries a fence device.",
    ])

/// `maintenance …`: hands off, of everything or of one resource.
package let maintenanceLevel = CommandLevel(
    "maintenance", [], "Maintenance mode: on and off",
    [
        Command("on", "Leave a resource, or all, as they are", usage: ["[RESOURCE]"], words: [.resource]) {
            try setMaintenance("on", $0, $1)
        },
        Command("off", "Manage a resource, or all, again", usage: ["[RESOURCE]"], words: [.resource]) {
            try setMaintenance("off", $0, $1)
        },
        Command(
            "action", "Have the agent of a resource do something, past the cluster", usage: ["RESOURCE ACTION [ssh]"],
            details: """
                Only in maintenance, and, but for "start" and "monitor", on the node where the resource runs. With ssh all nodes do it.
                  maintenance on web
                  maintenance action web monitor
                """,
            words: [.resource, .choice(["monitor", "start", "stop", "reload", "validate-all"]), .choice(["ssh"])],
            run: callAgent),
    ])

private func setMaintenance(_ word: String, _ session: Session, _ arguments: Arguments) throws {
    let remedy = "\(session.programName) maintenance off"
    if let id = arguments.word(0) {
        try session.run(["resource", "maintenance", id, word])
        if word == "on" { session.console.note("the cluster leaves \(id) alone until: \(remedy) \(id)") }
        return
    }
    try session.run(["configure", "property", "maintenance-mode=\(word == "on")"])
    guard word == "off" else {
        return session.console.note("the cluster leaves all resources alone until: \(remedy)")
    }
    // What was said of one resource holds on its own.
    let draft = try session.currentDraft()
    for id in draft.resourceIDs {
        let own = draft.resource(id)?.values(in: "meta_attributes").first { $0.name == "maintenance" }?.value
        guard Bool(flagText: own ?? "") == true else { continue }
        session.console.warning("\(id) is still in maintenance, by itself; to end that: \(remedy) \(id)")
    }
}

private func showHealth(_ session: Session, _: Arguments) throws {
    try checkConfigurationFile(session)
    let draft = try session.currentDraft()
    try verify(session, draft)
    let present = try session.presentState(of: draft.base)
    let (status, activity) = (present.status, try session.connection().activity())
    var problems = session.obstacles(status, activity)
    if let clocks = activity.flatMap(session.clockWarning) { problems.append(clocks) }
    if let danger = session.danger(in: present.fencing(), status) { problems.append(danger) }
    problems += status.nodes.filter { !$0.isOnline || $0.isUnclean }.map { "\($0.name): \($0.statusWords)" }
    problems += status.failures.map { "\($0.key) on \($0.node) failed" + ($0.exitReason.map { ": \($0)" } ?? "") }
    let members = status.nodes.filter { $0.kind == .member && $0.isOnline }.map(\.name)
    let (differences, silent) = session.comparedConfigurations(members)
    problems += differences + session.doubleStarts(draft.competingUnits)
    for problem in problems { session.console.error(problem) }
    if !silent.isEmpty {
        session.console.note(
            "whether corosync.conf is the same on \(list(silent, last: "and")) is not known: ssh does not let root in there without a "
                + "password")
    }
    guard problems.isEmpty else {
        throw CommandFailure(.failure, "the cluster is not well", advice: "More: \(session.programName) status")
    }
    session.console.print("The configuration is valid, all nodes are online, and nothing has failed.")
}
