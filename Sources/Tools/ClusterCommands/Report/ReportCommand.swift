package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Glibc
internal import ToolReports

/// `report`: everything that somebody needs who is to find out what went wrong, from all nodes, in one file.
package let reportCommand = Command(
    "report", "Pack logs, status, configuration and timeline of all nodes for support, without passwords",
    usage: ["[--from TIME] [--to TIME] [DEST]"],
    details: """
          report --from 2h
          report -f "2026-12-23 20:00" -t "2026-12-23 21:00" web-was-down
        Other nodes are asked by ssh; of those that do not answer it says so. DEST is a file or folder without ending.
        Hidden are the cluster key, secrets, and values whose names contain pass, pwd, secret, key, token, community, credential or psk.
        """, options: reportOptions, words: [.file], run: makeReport)

/// `crm_report`: the same in the incumbents' words.
///
/// - Source: crm_report(8) of Pacemaker 2.1.5.
package let crmReportProgram = Command(
    "crm_report", "Create archive of everything needed when reporting cluster problems",
    usage: ["-f TIME [-t TIME] [DEST]"],
    options: reportOptions + [
        CommandOption("version", "v", "Show the version"), CommandOption("verbose", "V", "Accepted, has no effect"),
        CommandOption("corosync", "C", "Accepted: nothing else is known"),
        CommandOption("cluster", "c", value: "TYPE", choices: ["corosync"], "Accepted: nothing else is known"),
        CommandOption("max-depth", "D", "Accepted, has no effect: nothing is searched for"),
        CommandOption("sos-mode", "Only this node"),
    ], words: [.file], run: makeReport)

private let reportOptions = [
    CommandOption("from", "f", value: "TIME", "From then on: 2h (ago), 20:14, 2026-12-23 20:14 (12h)"),
    CommandOption("to", "t", value: "TIME", "Up to then (now)"),
    CommandOption("nodes", "n", value: "NODES", "These nodes instead of all"),
    CommandOption("node", value: "NODE", "The same"),
    CommandOption("single-node", "S", "Only this node"),
    CommandOption("logfile", "l", value: "FILE", "Another log to take along"),
    CommandOption("no-logs", "M", "Without the daemon's own log"),
    CommandOption("hide", "p", value: "PATTERN", "Also hide values with such names"),
    CommandOption("find", "L", value: "PATTERN", "Also name log lines in which this is found"),
    CommandOption("user", "u", value: "USER", "Who asks the other nodes (root)"),
    CommandOption("rsh", "e", value: "COMMAND", "What asks them (ssh -T)"),
    CommandOption("as-directory", "d", "Leave a folder, no archive"),
    CommandOption("dest", value: "DEST", "Where to"),
]

private func makeReport(_ session: Session, _ arguments: Arguments) throws {
    let order = try ReportOrder(session, arguments)
    var template = Array("/tmp/report.XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { throw CommandFailure(.cannotCreate, "/tmp: \(systemError())") }
    let work = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    defer { _ = runShellLine("rm -rf '\(work)'") }
    let folder = "\(work)/\(order.name)"
    try makeFolder(folder)
    let collection = ReportCollection(session, order, folder: "\(folder)/\(order.localNode)")
    try collection.collect()
    // Another node asked for this one's part, and unpacks it.
    if order.destination == "-" {
        guard runShellLine("tar -C '\(folder)' -cf - .") else { throw CommandFailure(.ioError, "tar failed") }
        return
    }
    for node in order.otherNodes {
        session.console.progress("Asking \(node) …")
        if !order.fetch(node, into: folder) {
            session.console.progress("")
            session.console.warning("\(node) did not answer; type there: crm report --single-node")
        }
    }
    session.console.progress("")
    session.console.print("Collected results are available in \(try order.deliver(folder))")
}
