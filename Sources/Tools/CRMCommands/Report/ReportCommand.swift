internal import Basics
package import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport

/// `report`: collects troubleshooting information from all nodes in one archive.
package let reportCommand = Command(
    "report", "Collect logs, status and configuration for troubleshooting",
    usage: ["[--from TIME] [--to TIME] [DEST]"],
    details: """
          report --from 2h
          report -f "2026-12-23 20:00" -t "2026-12-23 21:00" web-was-down
        Data from other nodes is collected over SSH, with a warning for each node that cannot be reached. DEST is the
        name of the archive or directory, without an extension. The report hides the cluster key, secrets, the URLs of
        alerts, the arguments of commands, and values whose names contain pass, pwd, secret, key, token, community,
        credential or psk.
        """, options: reportOptions, words: [.file], run: makeReport)

/// `crm_report`: the Pacemaker-compatible form of `report`.
///
/// - Source: crm_report(8) of Pacemaker 2.1.5.
package let crmReportProgram = Command(
    "crm_report", "Collect the nodes' logs, configuration and state for a bug report",
    usage: ["-f TIME [-t TIME] [DEST]"],
    options: reportOptions + [
        CommandOption("version", "v", "Show the version"),
        CommandOption("verbose", "V", "Ignored (accepted for compatibility)"),
        CommandOption("corosync", "C", "Ignored: corosync is the only cluster type"),
        CommandOption(
            "cluster", "c", value: "TYPE", choices: ["corosync"], "Ignored: corosync is the only cluster type"),
        CommandOption("max-depth", "D", "Ignored (accepted for compatibility)"),
        CommandOption("sos-mode", "Same as --single-node"),
    ], words: [.file], run: makeReport)

private let reportOptions = [
    CommandOption("from", "f", value: "TIME", "Start time: 2h (ago), 20:14, 2026-12-23 20:14 (default: 12h)"),
    CommandOption("to", "t", value: "TIME", "End time (default: now)"),
    CommandOption("nodes", "n", value: "NODES", "Collect from these nodes (default: all)"),
    CommandOption("node", value: "NODE", "Same as --nodes"),
    CommandOption("single-node", "S", "Collect from this node only"),
    CommandOption("logfile", "l", value: "FILE", "Include an additional log file"),
    CommandOption("no-logs", "M", "Omit the daemon's own log"),
    CommandOption("hide", "p", value: "PATTERN", "Also hide values whose names match PATTERN"),
    CommandOption("find", "L", value: "PATTERN", "Also list log lines matching PATTERN in analysis.txt"),
    CommandOption("user", "u", value: "USER", "User name on the other nodes (default: root)"),
    CommandOption("rsh", "e", value: "COMMAND", "Remote shell command (default: ssh -T)"),
    CommandOption("as-directory", "d", "Create a directory instead of an archive"),
    CommandOption("dest", value: "DEST", "Name of the archive or directory"),
]

private func makeReport(_ session: Session, _ arguments: Arguments) throws {
    let order = try ReportRequest(session, arguments)
    let directory = try TemporaryDirectory(environment: session.environment)
    defer { directory.remove() }
    let destination = "\(directory.path)/\(order.name)"
    try makeDirectory(destination)
    let collection = ReportCollection(session, order, destination: "\(destination)/\(order.localNode)")
    try collection.collect()
    // Another node requested this node's part, and unpacks the stream.
    if order.destination == "-" {
        guard runShellLine("tar -C '\(destination)' -cf - .") else { throw CommandFailure(.ioError, "tar failed") }
        return
    }
    for node in order.otherNodes {
        session.console.progress("Collecting from \(node) …")
        if !order.fetch(node, into: destination, session) {
            session.console.progress("")
            session.console.warning("could not collect data from \(node). On that node, run: crm report --single-node")
        }
    }
    session.console.progress("")
    session.console.print("Collected results are available in \(try order.deliver(destination))")
}
