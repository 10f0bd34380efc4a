internal import APIMessages
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport

// Starts this node's daemon, with or without systemd.

/// Runs `systemctl VERB` for the daemon's unit.
func runServiceManager(_ verb: String) throws(CommandFailure) {
    guard isUnderSystemd else {
        throw CommandFailure(
            .unavailable, "cannot \(verb) lockstepd because this host is not running systemd",
            advice: "\"crm cluster start\" and \"crm cluster stop\" work without systemd.")
    }
    guard runShellLine("systemctl --quiet \(verb) lockstepd.service") else {
        throw CommandFailure(
            .failure, "systemctl \(verb) lockstepd failed", advice: "For details, run: journalctl -u lockstepd -n 20")
    }
}

/// Makes pacemaker.service and corosync.service aliases of the daemon's unit, or gives the names back. It does nothing
/// while the daemon runs, because systemd can move a name only between stopped units.
func setUnitAliases(_ isOn: Bool) throws(CommandFailure) {
    let helper = try daemonProgram().dropLast("lockstepd".count) + "lockstep-unit-names"
    // A build tree has no helper.
    guard fileExists(String(helper)), !runShellLine("systemctl --quiet is-active lockstepd.service") else { return }
    guard runShellLine("\"$@\"", String(helper), isOn ? "on" : "off") else {
        throw CommandFailure(.failure, "cannot switch this host \(isOn ? "to" : "from") Lockstep")
    }
}

/// Starts the daemon and waits until it responds. If `enables` is true and systemd is in use, also enables it at boot.
func startDaemon(_ session: Session, enables: Bool) throws(CommandFailure) {
    if hasServiceManager(session) {
        try setUnitAliases(true)
        try runServiceManager(enables ? "enable --now" : "start")
    } else {
        let program = try daemonProgram()
        let place = session.root.map { ["--root", $0] } ?? []
        // Check first, because the background daemon has no terminal for error messages.
        try requireStartableDaemon(session)
        _ = try BackgroundProcess.start([program] + place, program: program)
    }
    let advice =
        "For details, run: "
        + (hasServiceManager(session) ? "journalctl -u lockstepd -n 20" : "tail \(session.logFile)")
    guard session.wait.forActivity(within: 30, where: { _ in true }) != nil else {
        throw CommandFailure(.timeout, "lockstepd was started but has not responded after 30 s", advice: advice)
    }
    // Wait for a DC, because the next command probably needs a working cluster.
    if session.wait.forActivity(within: 10, where: { $0.controller != nil }) != nil { return }
    guard (try? session.connection().activity()) != nil else {
        throw CommandFailure(.failure, "lockstepd exited shortly after starting", advice: advice)
    }
}

/// Runs `lockstepd --check`, which prints any configuration errors to this terminal.
func requireStartableDaemon(_ session: Session) throws(CommandFailure) {
    guard succeeds(try daemonProgram(), (session.root.map { ["--root", $0] } ?? []) + ["--check"]) else {
        throw CommandFailure(.configuration, "lockstepd cannot start with this configuration")
    }
}

/// Returns the path of lockstepd: in this program's directory, or where `make install` puts it.
private func daemonProgram() throws(CommandFailure) -> String {
    let path = installedProgramPath() ?? ""
    let directory = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
    let places = [directory + "/lockstepd", directory + "/../sbin/lockstepd", "/usr/sbin/lockstepd"]
    guard let program = places.first(where: { access($0, X_OK) == 0 }) else {
        throw CommandFailure(.notInstalled, "cannot find lockstepd in the directory of \(path) or in /usr/sbin")
    }
    return program
}

/// Runs a program on this terminal and returns whether it exited with status 0.
private func succeeds(_ program: String, _ arguments: [String]) -> Bool {
    runShellLine("\"$@\" >/dev/null", [program] + arguments)
}
