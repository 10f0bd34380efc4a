internal import APIClient
internal import CIB
internal import CRMCommands
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport
internal import XMLTree

/// `crm_shadow`: manages shadow CIBs.
///
/// - Source: crm_shadow(8); exit codes and the output that scripts parse match Pacemaker 2.1.5.
let crmShadowProgram = Command(
    "crm_shadow", "Test configuration changes in a shadow CIB",
    usage: ["-w|-p|-E|-d|-F", "-c|-e|-r|-s|-C|-D NAME [-b] [-f]"],
    options: [
        CommandOption("which", "w", "Show the name of the active shadow CIB"),
        CommandOption("display", "p", "Print the active shadow CIB"),
        CommandOption("edit", "E", "Edit the active shadow CIB in $EDITOR"),
        CommandOption("diff", "d", "Show its changes; exit with status 1 if there are any"),
        CommandOption("file", "F", "Show the path of its file"),
        CommandOption("create", "c", value: "NAME", "Create a shadow CIB from the live CIB"),
        CommandOption("create-empty", "e", value: "NAME", "Create an empty shadow CIB"),
        CommandOption("commit", "C", value: "NAME", "Replace the live configuration with a shadow CIB"),
        CommandOption("delete", "D", value: "NAME", "Delete a shadow CIB"),
        CommandOption("reset", "r", value: "NAME", "Reset a shadow CIB to the live CIB"),
        CommandOption("switch", "s", value: "NAME", "Switch to a shadow CIB"),
        CommandOption("force", "f", "Proceed despite warnings"),
        CommandOption("batch", "b", "Do not start a new shell"),
        CommandOption("all", "a", "With --commit: include the status section"),
        CommandOption("validate-with", "v", value: "SCHEMA", "With --create-empty: the schema to use"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    try wrapOutput(session, arguments) {
        try runShadowCommand(session, arguments)
    } in: { text in
        var shadow = XMLElement("shadow", ["instance": session.environment["CIB_shadow"]])
        switch queries.first(where: arguments.has) {
        case nil: return XMLElement("instruction", text: trimmed(text))
        case "file": shadow["file"] = trimmed(text)
        case "display": shadow.children = [XMLElement("content", text: text)]
        case "diff": shadow.children = [XMLElement("xml-patchset", text: text)]
        default: break
        }
        return shadow
    }
}

private let queries = ["which", "display", "edit", "diff", "file"]

private func runShadowCommand(_ session: Session, _ arguments: Arguments) throws {
    let active = session.environment["CIB_shadow"].flatMap { $0.isEmpty ? nil : $0 }
    let isXML = arguments.value("output-as") == "xml"
    if let query = queries.first(where: arguments.has) {
        guard let active else {
            throw CommandFailure.noSuchObject("no shadow CIB is active: CIB_shadow is not set")
        }
        return try answer(query, active, session, isXML: isXML)
    }
    let commands = ["create", "create-empty", "commit", "delete", "reset", "switch"]
    guard let command = commands.first(where: arguments.has), let name = arguments.value(command) else {
        session.console.write(session.dispatcher.help(for: crmShadowProgram, in: session))
        throw ProgramExit(status: ExitCode.usage.rawValue)
    }
    let isForced = session.options.forces
    if !isForced, command == "commit" || command == "delete" {
        throw CommandFailure.usage("--\(command) cannot be undone, so it requires --force")
    }
    if !isForced, let active, active != name, command != "create", command != "switch" {
        throw CommandFailure.usage("\(name) is not the active shadow CIB (\(active)); to proceed anyway, use --force")
    }
    switch command {
    case "create": try ShadowTransfer(session).create(name, replacing: isForced)
    case "create-empty":
        var root = CIBDocument().root
        if let schema = arguments.value("validate-with") { root["validate-with"] = schema }
        try ShadowTransfer(session).create(name, of: try CIBDocument(root), replacing: isForced)
    case "reset":
        _ = try session.shadows.file(of: name)
        try ShadowTransfer(session).create(name, replacing: true)
    case "commit": try ShadowTransfer(session).replaceLiveCIB(name, withStatus: arguments.has("all"))
    case "delete": try session.shadows.delete(name)
    default: _ = try session.shadows.file(of: name)
    }
    guard command != "commit", command != "delete" else {
        session.console.print("To return to the live CIB, paste this into your shell:\n  unset CIB_shadow")
        return
    }
    if !arguments.has("batch"), !isXML, session.console.isTerminal { startShell(using: name, session) }
    session.console.print(
        "To use this shadow CIB, paste this into your shell:\n  CIB_shadow=\(name) ; export CIB_shadow")
}

private func answer(_ query: String, _ name: String, _ session: Session, isXML: Bool) throws {
    let shadows = session.shadows
    switch query {
    case "which": session.console.print(name)
    case "file": session.console.print(shadows.directory.file(of: name))
    case "display": session.console.write(try shadows.read(name).root.formatted())
    case "edit":
        guard let editor = session.environment["EDITOR"] else {
            throw CommandFailure(.configuration, "the EDITOR environment variable is not set")
        }
        guard runEditor(editor, try shadows.file(of: name)) else {
            throw CommandFailure(.failure, "the editor \"\(editor)\" failed")
        }
    default:
        let patch = try ShadowTransfer(session).changes(ofShadow: name)
        guard !patch.changes.isEmpty else { return }
        session.console.write(isXML ? try patch.xml(resultingIn: shadows.read(name)).formatted() : patch.text)
        throw ProgramExit(status: ExitCode.failure.rawValue)
    }
}

/// Replaces this process with a shell that uses the shadow CIB. Returns only if no shell can be started.
private func startShell(using name: String, _ session: Session) {
    guard let shell = session.environment["SHELL"] else { return }
    session.console.print("Commands now use shadow CIB \(name). Press Ctrl-D to leave this shell.")
    setenv("CIB_shadow", name, 1)
    setenv("PS1", "shadow[\(name.prefix(40))] # ", 1)
    // Skip bash's startup files, which would override the prompt.
    let options = shell.hasSuffix("bash") ? ["--norc", "--noprofile"] : []
    _ = Subprocess.execute(shell, options)
}
