internal import APIMessages
internal import Agents
package import CommandSession
internal import JSONText
internal import Linux
internal import Notifications
internal import PostgreSQLAgent
internal import ResourceHost
internal import ToolSupport
internal import XMLTree

/// The hidden commands that the daemon and Lockstep's own agents run.
package let hiddenNodeCommands = [
    taskCommand, healthCommand, virtualIPCommand, postgreSQLAgentCommand, agentFileCommand,
]

/// `__task KIND ARGUMENT…`: carries out a `NodeTask`. The arguments come from a client, so none is taken for an option.
private let taskCommand = Command("__task", "Carry out a task for the daemon") { session, arguments in
    do {
        let input = try File.input("-").readAll()
        let task = NodeTask(
            .init(rawValue: arguments.word(0) ?? ""), Array(arguments.words.dropFirst()),
            input: String(decoding: input, as: UTF8.self))
        session.console.write(try perform(task, session))
    } catch {
        throw failing(session, (error as? CommandFailure)?.message ?? "\(error)")
    }
}.runningProgram(at: 0)

/// Prints the reason for a failure in the form that the daemon reads from agents, and returns the exit to throw.
func failing(_ session: Session, _ reason: String) -> ProgramExit {
    session.console.plainError("ocf-exit-reason:" + reason.split(whereSeparator: \.isNewline).joined(separator: " "))
    return ProgramExit(status: 1)
}

/// Carries out a task on this node.
func perform(_ task: NodeTask, _ session: Session) throws -> String {
    func word(_ index: Int) -> String { index < task.arguments.count ? task.arguments[index] : "" }
    switch task.kind {
    case .log: return try NodeLog(session).recentLines(of: task.arguments).joined(separator: "\n")
    case .lastLines:
        return try NodeLog(session).lastLines(of: word(0), before: Int64(word(1)) ?? .max).joined(separator: "\n")
    case .readiness:
        return JSON.array(try (ServedCertificate.findings(session) + ReadinessCheck(session).findings()).map(\.json))
            .text
    case .inspect:
        let node = try NodeView(session, proposal: try XMLElement(parsing: Array(task.input.utf8)))
        return JSON.array(try Inspection(session, node).findings(aboutProposed: task.arguments).map(\.json)).text
    case .unit: return try changeUnit(word(1), word(0), session)
    case .notify:
        try deliverNotice(task.input, session)
        return ""
    case .postgreSQL: return try DatabaseTask.perform(task.arguments, input: task.input, session)
    case .listFiles:
        if let refusal = task.arguments.compactMap(RequiredFile.refusal).first {
            throw CommandFailure(.failure, refusal)
        }
        return JSON.array(RequiredFile.all(under: task.arguments).map(\.json)).text
    case .readFile: return HexText.text(try RequiredFile.content(of: word(0)))
    case .writeFile:
        guard let json = try? JSON(parsing: task.input.utf8), let file = json["file"].flatMap(RequiredFile.init),
            let content = json["content"]?.string.flatMap(HexText.bytes)
        else { throw CommandFailure(.dataError, "the description of the file is invalid") }
        try file.install(content, under: word(0), backups: replacedFilesDirectory(session))
        return ""
    default: throw CommandFailure(.failure, "this node does not know the task \"\(task.kind.rawValue)\"; upgrade it")
    }
}

private func changeUnit(_ unit: String, _ action: String, _ session: Session) throws(CommandFailure) -> String {
    guard hasServiceManager(session), AgentReference(.systemd, unit).isWellFormed else { return "" }
    switch action {
    case "dependents": return activeDependents(of: unit).joined(separator: " ")
    case "start": try systemctl(["start", "--", unit])
    // A unit that cannot be enabled, such as a generated one, must still be started.
    case "enable-now":
        try systemctl(["start", "--", unit])
        try enableAtBoot(unit)
    default: return try disableAtBoot(unit, alsoStop: action == "disable-now") ? "enabled" : ""
    }
    return ""
}

/// `__virtual-ip ACTION`: carries out an action of `ocf:lockstep:VirtualIP` for a caller other than the daemon.
private let virtualIPCommand = Command("__virtual-ip", "Run an action of the VirtualIP agent") { session, arguments in
    let (outcome, started) = VirtualAddress.perform(
        arguments.word(0) ?? "", parameters: VirtualAddress.parameters(in: session.environment))
    session.console.plainError(outcome.errorOutput, end: "")
    // A process that stayed behind to repeat the announcement could outlive a stop.
    for index in 0..<(started?.announcements ?? 0) {
        if index > 0 { session.facilities.pause(.milliseconds(10)) }
        guard let problem = started?.announce() else { continue }
        session.console.warning(problem)
        break
    }
    if case .exited(let status) = outcome.ending { try ProgramExit.check(status) }
}
