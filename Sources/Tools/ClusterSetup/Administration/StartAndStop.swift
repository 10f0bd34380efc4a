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
    // All at once, so that nothing moves to a node that is next.
    for node in others { try session.askToLeave(node) }
    if local { try session.connection().perform(.shutDown) }
    if local { return try waitForEnd(session) }
    for node in others { try session.waitForDeparture(of: node) }
}

let clusterRestartCommand = Command(
    "restart", "Stop this node cleanly, then start it again"
) { session, _ in
    // Nothing is stopped that could not come back.
    try requireStartableDaemon(session)
    try confirm(session, "Resources will be moved off this node while its daemon restarts.")
    if hasServiceManager(session) { return try runServiceManager("restart") }
    try session.connection().perform(.shutDown)
    try waitForEnd(session)
    try startDaemon(session, enables: false)
}

/// Whether this node is meant, and which others are: those named, with `--all` every one, else this node alone.
private func chosenNodes(_ arguments: Arguments, _ session: Session) throws(CommandFailure) -> (Bool, [String]) {
    if arguments.has("all") { return try session.nodes([]) }
    return arguments.words.isEmpty ? (true, []) : try session.nodes(arguments.words)
}

/// Returns when the daemon has let go of this node.
private func waitForEnd(_ session: Session) throws(CommandFailure) {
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
    /// Whether this node is among those named, or among all when none is, and which others are.
    package func nodes(_ names: [String]) throws(CommandFailure) -> (isHereToo: Bool, others: [String]) {
        let known = (try? LocalCorosyncConfiguration(self))?.settings.nodes.map(\.name) ?? []
        let names = names.isEmpty ? known : names.map { NodeName($0).spelling(among: known) }
        guard !names.isEmpty else { return (true, []) }
        if let stranger = names.first(where: { !known.contains($0) }) {
            throw .noSuchObject("node \"\(stranger)\" does not exist", advice: suggestion(for: stranger, among: known))
        }
        let own = (try? connection().activity())?.node ?? nodeName(Arguments(words: []))
        return (names.contains(own), names.filter { $0 != own })
    }

    /// Has another node leave, as if it had been asked to stop there: its resources move away first.
    func askToLeave(_ node: String) throws(CommandFailure) {
        try connection().setAttribute(
            node: node, name: "shutdown", value: String(facilities.now().seconds), lifetime: .reboot)
    }

    /// Agents may take long to stop a service; who waits may interrupt.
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

/// Looks whether the daemon would take its configuration as it is now.
///
/// - Throws: `.configuration`, with the line.
func checkConfigurationFile(_ session: Session) throws(CommandFailure) {
    if fileExists(NodeDirectory(root: session.root).configuration) { _ = try LocalCorosyncConfiguration(session) }
}
