internal import APIMessages
internal import ClusterConfiguration
internal import ClusterSession
internal import ClusterTypes
package import CommandLineSupport
internal import Glibc
internal import ToolReports

private let allOption = CommandOption("all", "Apply to all nodes")

let clusterStartCommand = Command(
    "start", "Start the daemon on this node, or on others over SSH", usage: ["[NODE …] [--all]"], options: [allOption],
    words: [.node]
) { session, arguments in
    let (local, others) = try chosenNodes(arguments, session)
    if local { try startDaemon(session, enables: false) }
    for node in others { _ = try shellOutput(on: node, "crm cluster start") }
}

let clusterStopCommand = Command(
    "stop", "Stop this node or others cleanly, and wait for them", usage: ["[NODE …] [--all]"],
    details: "Resources are moved to other nodes first. With --all, they are stopped.", options: [allOption],
    words: [.node]
) { session, arguments in
    let (local, others) = try chosenNodes(arguments, session)
    let names = others + (local ? ["this node"] : [])
    let fate = arguments.has("all") ? "stopped" : "moved away"
    try confirm(session, "The resources on \(list(names, last: "and")) will be \(fate), and then the daemon will stop.")
    // Shut all nodes down at once, so that no resource moves to a node that is about to stop.
    for node in others { try session.requestNodeShutdown(node) }
    if local { try session.connection().perform(.shutDown) }
    if local { return try waitForDaemonExit(session) }
    for node in others { try session.waitForDeparture(of: node) }
}

let clusterRestartCommand = Command(
    "restart", "Stop this node cleanly, then start it again"
) { session, _ in
    // Check first that the daemon can start again.
    try requireStartableDaemon(session)
    try confirm(session, "Resources will be moved off this node while its daemon restarts.")
    if hasServiceManager(session) { return try runServiceManager("restart") }
    try session.connection().perform(.shutDown)
    try waitForDaemonExit(session)
    try startDaemon(session, enables: false)
}

/// Returns the nodes that the arguments select: a flag for whether the local node is included, and the names of the
/// other nodes. By default, only the local node is selected.
private func chosenNodes(_ arguments: Arguments, _ session: Session) throws(CommandFailure) -> (Bool, [String]) {
    if arguments.has("all") { return try session.nodes([]) }
    return arguments.words.isEmpty ? (true, []) : try session.nodes(arguments.words)
}

/// Waits until the daemon has released its lock file.
private func waitForDaemonExit(_ session: Session) throws(CommandFailure) {
    let path = NodeDirectory(root: session.root).lock
    while isLocked(path) {
        let progress = (try? session.connection().activity())?.progressText ?? "the daemon is exiting"
        session.console.progress("Stopping this node: \(progress)")
        session.facilities.pause(.milliseconds(100))
    }
    session.console.progress("")
}

private func isLocked(_ path: String) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
}

extension Session {
    /// Splits `names` into the local node and the other nodes. An empty list means all nodes.
    package func nodes(_ names: [String]) throws(CommandFailure) -> (includesLocal: Bool, others: [String]) {
        let known = (try? LocalCorosyncConfiguration(self))?.settings.nodes.map(\.name) ?? []
        let names = names.isEmpty ? known : names.map { NodeName($0).spelling(among: known) }
        guard !names.isEmpty else { return (true, []) }
        if let unknownName = names.first(where: { !known.contains($0) }) {
            throw .noSuchObject(
                "node \"\(unknownName)\" does not exist", advice: suggestion(for: unknownName, among: known))
        }
        let own = (try? connection().activity())?.node ?? nodeName(Arguments(words: []))
        return (names.contains(own), names.filter { $0 != own })
    }

    /// Requests a clean shutdown of another node, which moves its resources away first.
    func requestNodeShutdown(_ node: String) throws(CommandFailure) {
        try connection().setAttribute(
            node: node, name: "shutdown", value: String(facilities.now().seconds), lifetime: .reboot)
    }

    /// Waits until a node has left. There is no time limit, because resources may be slow to stop, but the user can
    /// interrupt.
    func waitForDeparture(of node: String) throws(CommandFailure) {
        while let activity = try connection().activity(), activity.members.contains(node) {
            console.progress("Stopping \(node): \(activity.progressText)")
            facilities.pause(.milliseconds(200))
            if facilities.interruptions.isWaiting() {
                console.progress("")
                throw CommandFailure(.failure, "interrupted: \(node) is still shutting down")
            }
        }
        console.progress("")
    }
}

/// Checks that corosync.conf is valid, if it exists.
///
/// - Throws: `.configuration`, with the line number.
func checkConfigurationFile(_ session: Session) throws(CommandFailure) {
    if fileExists(NodeDirectory(root: session.root).configuration) { _ = try LocalCorosyncConfiguration(session) }
}
