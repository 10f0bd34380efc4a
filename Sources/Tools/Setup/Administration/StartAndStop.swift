internal import APIMessages
internal import Basics
internal import CRMCommands
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ToolSupport

private let allOption = CommandOption("all", "Apply to all nodes")

let clusterStartCommand = Command(
    "start", "Start the daemon on this node, or on others over SSH", usage: ["[NODE …] [--all]"], options: [allOption],
    words: [.node]
) { session, arguments in
    let (local, others) = try chosenNodes(arguments, session)
    try start(local: local, others, session)
}

let clusterStopCommand = Command(
    "stop", "Stop this node or others cleanly, and wait for them", usage: ["[NODE …] [--all]"],
    details: """
        Resources are moved to other nodes first. With --all, they are stopped. A node that relays between members that
        have no other route is stopped only with --force.
        """, options: [allOption],
    words: [.node]
) { session, arguments in
    var activity = try NodeControl(session).activityIfRunning()
    let (local, others) = try chosenNodes(arguments, session, ownName: activity?.node)
    try requireHarmlessStop(local: local, others, activity, session)
    let names = others + (local ? ["this node"] : [])
    let fate = arguments.has("all") ? "stopped" : "moved away"
    try confirm(session, "The resources on \(list(names, last: "and")) will be \(fate), and then the daemon will stop.")
    // The members may have changed while the question was open.
    if session.asksForConfirmation { activity = try NodeControl(session).activityIfRunning() }
    try stop(local: local, others, activity, session)
}

let clusterRestartCommand = Command(
    "restart", "Stop this node or others cleanly, then start them again", usage: ["[NODE …] [--all]"],
    details: "To restart one node at a time while resources keep running, use \"cluster upgrade\".",
    options: [allOption], words: [.node]
) { session, arguments in
    // The service manager can also restart a daemon that does not answer.
    let activity = try? NodeControl(session).activityIfRunning()
    let (local, others) = try chosenNodes(arguments, session, ownName: activity?.node)
    try requireHarmlessStop(local: local, others, activity, session)
    // Check first that the daemons can be started again.
    if local { try requireStartableDaemon(session) }
    try SSHLogin.run("lockstepd --check", on: others, session)
    let names = list(others + (local ? ["this node"] : []), last: "and")
    try confirm(
        session,
        "The resources on \(names) will be \(arguments.has("all") ? "stopped" : "moved away") during the restart.")
    if !others.isEmpty || !hasServiceManager(session) {
        // The checks and the question may have taken a long time.
        try stop(local: local, others, NodeControl(session).activityIfRunning(), session)
    }
    // A daemon that has left the cluster may still be exiting, and `start` would take it for running.
    let failed = others.filter { (try? SSHLogin(node: $0, session).run("lockstep cluster restart")) == nil }
    if local { try hasServiceManager(session) ? runServiceManager("restart") : startDaemon(session, enables: false) }
    guard failed.isEmpty else {
        throw CommandFailure(
            .failure, "could not start \(list(failed, last: "and")) again",
            advice: "To retry, run: \(session.programName) cluster start \(failed.joined(separator: " "))")
    }
}

/// Builds `cluster enable` or `cluster disable`.
func bootCommand(enables: Bool) -> Command {
    let (verb, action) = enables ? ("enable", "start") : ("disable", "stop")
    return Command(
        verb, enables ? "Start the daemon at boot" : "Do not start the daemon at boot",
        usage: ["[NODE …] [--all] [--now]"],
        options: [allOption, CommandOption("now", "Also \(action) the daemon")], words: [.node]
    ) { session, arguments in
        let (local, others) = try chosenNodes(arguments, session)
        if local { try runServiceManager(verb) }
        try SSHLogin.run("lockstep cluster \(verb)", on: others, session)
        if arguments.has("now") { try (enables ? clusterStartCommand : clusterStopCommand).run(session, arguments) }
    }
}

private func start(local: Bool, _ others: [String], _ session: Session) throws(CommandFailure) {
    if local, (try? session.connection().activity()) != nil {
        session.console.note("lockstepd is already started on this node")
    } else if local {
        try startDaemon(session, enables: false)
    }
    try SSHLogin.run("lockstep cluster start", on: others, session)
}

private func requireHarmlessStop(local: Bool, _ others: [String], _ activity: NodeStatus?, _ session: Session)
    throws(CommandFailure)
{
    guard let activity else { return }
    let nodes = others + (local ? [activity.node] : [])
    try requireNoEssentialRelay(among: nodes, activity, session)
    if activity.phase == .member { try DataLossChecks(session).check(stopping: nodes, among: activity.members) }
}

/// - Parameter activity: The status of the local daemon, or `nil` if it is not running.
private func stop(local: Bool, _ others: [String], _ activity: NodeStatus?, _ session: Session) throws(CommandFailure) {
    guard let activity else {
        if local, isLocked(NodeDirectory(root: session.root).lock) {
            // A daemon that is exiting closes its socket first.
            session.facilities.pause(.seconds(2))
            if isLocked(NodeDirectory(root: session.root).lock) { try session.connection().perform(.shutDown) }
            try waitForDaemonExit(session)
        } else if local {
            session.console.note("lockstepd is already stopped on this node")
        }
        let command = "lockstep \(session.options.forces ? "--force " : "")cluster stop"
        try SSHLogin.run(command, on: others, session)
        return
    }
    // A daemon that is busy or still joining may be slow to provide the CIB, which must not delay its shutdown.
    if activity.isSettled, let status = try? session.cluster.status() {
        for node in others + (local ? [activity.node] : []) {
            if let left = ResourcesLeftRunning(on: node, in: status) { session.console.warning(left.description) }
        }
    }
    let leaving = activity.members.filter { others.contains($0) || local && $0 == activity.node }
    let staying = activity.members.filter { !leaving.contains($0) }
    if let spare = activity.spareVotes, leaving.count > spare, !staying.isEmpty {
        session.console.warning(
            "without \(list(leaving, last: "and")), \(list(staying, last: "and")) may lose quorum, and then stop all "
                + "resources or be reset by a watchdog")
    }
    // Shut all nodes down at once, so that no resource moves to a node that is about to stop.
    for node in others {
        if activity.members.contains(node) {
            try NodeControl(session).requestShutdown(node)
        } else {
            session.console.note("\(node) is already stopped, or unreachable")
        }
    }
    if local {
        // Only the local daemon can tell when the others have finished.
        try session.connection().perform(others.isEmpty ? .shutDown : .shutDownLast)
        return try waitForDaemonExit(session)
    }
    for node in others { try NodeControl(session).waitForDeparture(of: node) }
}

/// Returns the nodes that the arguments select: a flag for whether the local node is included, and the names of the
/// other nodes. By default, only the local node is selected.
private func chosenNodes(_ arguments: Arguments, _ session: Session, ownName: String? = nil) throws(CommandFailure) -> (
    Bool, [String]
) {
    if arguments.has("all") { return try NodeControl(session).select([], ownName: ownName) }
    return arguments.words.isEmpty ? (true, []) : try NodeControl(session).select(arguments.words, ownName: ownName)
}

/// Waits until the daemon has released its lock file or, for a user who may not read that, has closed its socket.
private func waitForDaemonExit(_ session: Session) throws(CommandFailure) {
    let path = NodeDirectory(root: session.root).lock
    var progress = ShutdownProgress(of: "this node", session)
    let daemon = try? File.readText(path, limit: 32)
    var isSameDaemon: Bool { (try? File.readText(path, limit: 32)) == daemon }
    let isPrivate = access(path, R_OK) != 0 && errno == EACCES
    while isPrivate || isLocked(path), isSameDaemon {
        let activity = try? session.connection().activity()
        if isPrivate, activity == nil { break }
        progress.show(activity)
        session.facilities.pause(.milliseconds(100))
    }
    // Until systemd has noticed the exit, a request to start the daemon would do nothing.
    var state: String?
    for _ in 0..<50 where hasServiceManager(session) && isSameDaemon {
        state = properties("ActiveState", ofUnit: "lockstepd.service")?["ActiveState"]
        guard ["active", "deactivating"].contains(state) else { break }
        session.facilities.pause(.milliseconds(100))
    }
    session.console.progress("")
    guard isSameDaemon, !["activating", "active"].contains(state) else {
        throw CommandFailure(
            .failure, "this node has not stopped: lockstepd ended during its shutdown, and was started again",
            advice: "To see why, run: \(session.programName) status. Then repeat the command.")
    }
}

private func isLocked(_ path: String) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
}

/// What the commands that start, stop and remove nodes share.
struct NodeControl {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns the status of the local daemon, or `nil` if nothing answers on its socket.
    func activityIfRunning() throws(CommandFailure) -> NodeStatus? {
        try session.requireCluster(for: "this command")
        do { return try session.connection().activity() } catch {
            guard error.code == .disconnected else { throw error }
            return nil
        }
    }

    /// Splits `names` into the local node and the other nodes. An empty list means all nodes.
    ///
    /// - Parameter ownName: The local node's name, if the caller has already asked the daemon for it.
    func select(_ names: [String], ownName: String? = nil) throws(CommandFailure) -> (
        includesLocal: Bool, others: [String]
    ) {
        let known = (try? LocalCorosyncConfiguration(session))?.settings.nodes.map(\.name) ?? []
        let names = names.isEmpty ? known : names.map { NodeName($0).spelling(among: known) }
        guard !names.isEmpty else { return (true, []) }
        if let unknownName = names.first(where: { !known.contains($0) }) {
            throw .noSuchObject(
                "node \"\(unknownName)\" does not exist", advice: suggestion(for: unknownName, among: known))
        }
        let own = ownName ?? (try? session.connection().activity())?.node ?? nodeName(Arguments(words: []), session)
        return (names.contains(own), names.filter { $0 != own })
    }

    /// Requests a clean shutdown of another node, which moves its resources away first.
    func requestShutdown(_ node: String) throws(CommandFailure) {
        try session.connection().setAttribute(
            node: node, name: "shutdown", value: String(session.facilities.now().seconds), lifetime: .reboot)
    }

    /// Waits until a node has left. There is no time limit, because resources may be slow to stop, but the user can
    /// interrupt.
    func waitForDeparture(of node: String) throws(CommandFailure) {
        var progress = ShutdownProgress(of: node, session)
        while let activity = try session.connection().activity(), activity.members.contains(node) {
            progress.show(activity)
            session.facilities.pause(.milliseconds(200))
            if session.facilities.interruptions.isWaiting() {
                session.console.progress("")
                throw CommandFailure(.failure, "interrupted: \(node) is still shutting down")
            }
        }
        session.console.progress("")
    }
}

/// Checks that corosync.conf is valid, if it exists.
///
/// - Throws: `.configuration`, with the line number.
func checkConfigurationFile(_ session: Session) throws(CommandFailure) {
    if fileExists(NodeDirectory(root: session.root).configuration) { _ = try LocalCorosyncConfiguration(session) }
}
