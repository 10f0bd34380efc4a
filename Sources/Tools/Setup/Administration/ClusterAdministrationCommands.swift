internal import APIMessages
internal import Basics
internal import CRMCommands
internal import CRMSyntax
package import CommandSession
internal import CorosyncConf
internal import Scheduler
internal import ToolSupport

/// `cluster …`: adds and removes nodes, controls the daemon, and checks cluster health.
package let clusterLevel = CommandLevel(
    "cluster", [], "Create a cluster; add, remove, start and stop nodes",
    [
        initCommand, inviteCommand, joinCommand,
        Command(
            "add", "Add another host to the cluster over SSH", usage: ["HOST …"],
            details: "Equivalent to running \"crm cluster invite\" on this node, and then the printed command on HOST."
        ) { session, arguments in
            guard !arguments.words.isEmpty else { throw CommandFailure.usage("cluster add: no host specified") }
            for host in arguments.words { try addOverSSH(host, session) }
        },
        removeCommand, addressCommand, renameCommand, newKeyCommand, migrateCommand, upgradeCommand,
        Command("status", "Show the daemon's state, the membership and the DC") { session, _ in
            if session.servesCrmshScript {
                let name = (try? LocalCorosyncConfiguration(session))?.settings.totem.clusterName ?? ""
                let state = try NodeControl(session).activityIfRunning() == nil ? "inactive" : "active"
                session.console.print(
                    "Name: \(name)\n\nServices:\ncorosync         \(state)\npacemaker        \(state)\n")
                if state == "active" { try session.run(["corosync-cfgtool", "-s"]) }
                return
            }
            guard let activity = try session.connection().activity() else {
                throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
            }
            session.console.print("lockstepd is running on \(activity.node)")
            session.console.print("Members: \(activity.members.joined(separator: ", "))")
            session.console.print("Quorum: \(activity.isQuorate ? "yes" : "no")")
            session.console.print("Designated controller: \(activity.controller ?? "none yet")")
        },
        Command("health", "Check the configuration, nodes and resources for problems", run: showHealth)
            .checkingOwnArguments,
        networkCommand, clusterStartCommand, clusterStopCommand, clusterRestartCommand, clusterRunCommand,
        clusterCopyCommand,
        bootCommand(enables: true), bootCommand(enables: false),
        Command(
            "wait_for_startup", ["wait-for-startup"], "Wait until the cluster has elected a DC", usage: ["[SECONDS]"]
        ) {
            session, arguments in
            guard let limit = Int(arguments.word(0) ?? "30"), (0...86_400).contains(limit) else {
                throw CommandFailure.usage("cluster wait_for_startup: expected a number of seconds")
            }
            if session.wait.forActivity(within: limit, where: { $0.controller != nil }) != nil { return }
            guard try session.connection().activity()?.controller != nil else {
                throw CommandFailure(.timeout, "the cluster has not elected a DC after \(limit) s")
            }
        },
    ],
    unsupported: [
        "diff": "To compare a file, run: ssh NODE cat FILE | diff FILE -",
        "geo_init": geoAdvice, "geo_join": geoAdvice, "geo_init_arbitrator": geoAdvice,
        "crash_test":
            "To watch a failover in a demo cluster, run: lockstep demo. To test a fence device, run: crm node fence NODE",
    ])

private let geoAdvice = "Write /etc/booth/booth.conf yourself, as described in booth(8)."

/// `maintenance …`: turns maintenance mode on or off for the cluster or for one resource.
package let maintenanceLevel = CommandLevel(
    "maintenance", [], "Turn maintenance mode on or off",
    [
        Command("on", "Put a resource or the cluster into maintenance mode", usage: ["[RESOURCE]"], words: [.resource])
        {
            try setMaintenance("on", $0, $1)
        },
        Command(
            "off", "Take a resource or the cluster out of maintenance mode", usage: ["[RESOURCE]"], words: [.resource]
        ) {
            try setMaintenance("off", $0, $1)
        },
        Command(
            "action", "Run an agent action directly, bypassing the cluster", usage: ["RESOURCE ACTION [ssh]"],
            details: """
                The resource must be in maintenance mode. Except for "start" and "monitor", run the action on the node
                where the resource is active. With "ssh", the action runs on all nodes.
                  maintenance on web
                  maintenance action web monitor
                """,
            words: [.resource, .choice(["monitor", "start", "stop", "reload", "validate-all"]), .choice(["ssh"])],
            run: runMaintenanceAction),
    ])

private func setMaintenance(_ word: String, _ session: Session, _ arguments: Arguments) throws {
    let remedy = "\(session.programName) maintenance off"
    if let id = arguments.word(0) {
        try session.run(["resource", "maintenance", id, word])
        if word == "on" { session.console.note("resource \(id) is in maintenance mode until you run: \(remedy) \(id)") }
        return
    }
    try session.run(["configure", "property", "maintenance-mode=\(word == "on")"])
    guard word == "off" else {
        return session.console.note(
            "the cluster is in maintenance mode, and all resources are unmanaged until you run: \(remedy)")
    }
    // A resource's own `maintenance` meta attribute stays in effect.
    let draft = try session.editor.draft()
    for id in draft.resourceIDs {
        let own = draft.resource(id)?.values(in: "meta_attributes").first { $0.name == "maintenance" }?.value
        guard Bool(flagText: own ?? "") == true else { continue }
        session.console.warning(
            "resource \(id) is still in maintenance mode because it has its own maintenance=true. To clear it, run: \(remedy) \(id)"
        )
    }
}

private func showHealth(_ session: Session, _ arguments: Arguments) throws {
    if let part = arguments.word(0) {
        throw CommandFailure(
            .unavailable, "cluster health: there is no separate check for \(part)",
            advice: "To check the whole cluster, run: \(session.programName) cluster health")
    }
    try checkConfigurationFile(session)
    let draft = try session.editor.draft()
    try verify(session, draft)
    let present = try session.cluster.snapshot(of: draft.base)
    let (status, activity) = (present.status, try session.connection().activity())
    var problems = StatusWarnings(session).obstacles(status, activity)
    if let clocks = activity.flatMap(StatusWarnings(session).clockWarning) { problems.append(clocks) }
    problems += activity.map { networkWarnings($0, programName: session.programName) } ?? []
    if let danger = StatusWarnings(session).danger(in: present.fencing(), status) { problems.append(danger) }
    problems += status.nodes.filter { !$0.isOnline || $0.isUnclean }.map { "\($0.name): \($0.statusWords)" }
    problems += status.failures.map { "\($0.key) on \($0.node) failed" + ($0.exitReason.map { ": \($0)" } ?? "") }
    let members = status.nodes.filter { $0.kind == .member && $0.isOnline }.map(\.name)
    let (differences, silent) = comparedConfigurations(members, session)
    problems += differences + CompetingUnits(session).warnings(about: draft.primitiveElements)
    for problem in problems { session.console.error(problem) }
    if !silent.isEmpty {
        session.console.note(
            "could not compare corosync.conf with \(list(silent, last: "and")): passwordless SSH login as root failed")
    }
    guard problems.isEmpty else {
        throw CommandFailure(
            .failure, "the cluster is not healthy", advice: "For details, run: \(session.programName) status")
    }
    session.console.print("The configuration is valid, all nodes are online, and nothing has failed.")
}
