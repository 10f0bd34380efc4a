internal import Agents
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import ToolReports
internal import XMLTree

/// `resource log RESOURCE`: shows the recent output of the agents of a resource and its children, from this node's log.
func showAgentLog(_ session: Session, _ arguments: Arguments) throws {
    guard let id = arguments.word(0) else { throw CommandFailure.usage("resource log: no resource specified") }
    var ids: Set<String> = [id]
    let draft = try session.currentDraft()
    draft.resource(id)?.forEachDescendant { if isResource($0), let inner = $0.id { ids.insert(inner) } }
    let lines = String(decoding: try session.daemonLog(), as: UTF8.self)
        .split(separator: "\n").compactMap(AgentLogLine.init)
        .filter { ids.contains(baseName($0.operation.resource)) }
    for line in lines.suffix(20) {
        let interval = line.operation.interval > 0 ? " (every \(Double(line.operation.interval) / 1000) s)" : ""
        session.console.printLines(
            "\(line.time) \(line.node) \(line.operation.resource) \(line.operation.task)\(interval): \(line.text)",
            hanging: 4)
    }
    if lines.isEmpty {
        _ = try draft.requireResource(id)
        session.console.note("this node's log contains no output from the agent of \(id)")
    }
    // Each node logs only the output of the agents that it ran.
    let here = try session.localNodeName()
    let elsewhere = try session.status().places(of: id).map(\.node).filter { $0 != here }.uniqued
    for node in elsewhere {
        session.console.hint(
            "\(id) is running on \(node). To see the log there, run: ssh \(node) \(session.programName) resource log \(id)"
        )
    }
}

private struct AgentLogLine {
    var time: String
    var node: String
    var operation: OperationName
    var text: String

    /// Parses `TIME NODE lockstepd[PID] LEVEL: OPERATION printed: TEXT`, where the time is optional.
    init?(_ line: Substring) {
        guard let printed = PrintedLine(logLine: line), let operation = OperationName(printed.operation) else {
            return nil
        }
        let words = line.prefix { $0 != "[" }.split(separator: " ")
        guard words.count >= 2 else { return nil }
        node = String(words[words.count - 2])
        time = words.count > 2 ? CivilTime(words[0].prefix(19) + "Z").map { TimeText.local.local($0.epoch) } ?? "" : ""
        (self.operation, text) = (operation, printed.text)
    }
}

extension Session {
    /// Returns the end of the daemon's log file or, if there is no file, the agent output in the journal.
    fileprivate func daemonLog() throws(CommandFailure) -> [UInt8] {
        let file = logFile
        if fileExists(file) { return Array(try readFile(file).suffix(32 << 20)) }
        let words = ["-q", "-t", "lockstepd", "-g", " printed: ", "-n", "2000", "-o", "short-iso", "--utc"]
        guard root == nil, let journal = runProgram("/bin/journalctl", words, environment: [], limit: .seconds(20)),
            journal.status == 0
        else { throw CommandFailure(.noInput, "\(file) does not exist, and no agent output was found in the journal") }
        return journal.text
    }

}
