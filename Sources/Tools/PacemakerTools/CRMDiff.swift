internal import CIB
internal import CRMCommands
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `crm_diff`: compares two configurations and prints a patch for `cibadmin --patch`, or applies a patch.
///
/// Pacemaker's front ends make all configuration changes this way.
///
/// - Source: crm_diff(8); exit codes match Pacemaker 2.1.5.
let crmDiffProgram = Command(
    "crm_diff", "Compare two configurations, or apply a patch to one",
    usage: ["-o FILE -n FILE [-u]", "-o FILE -p FILE"],
    options: [
        CommandOption("original", "o", value: "FILE", "Read the original XML from FILE (- for standard input)"),
        CommandOption("original-string", "O", value: "XML", "Use this string as the original XML"),
        CommandOption("new", "n", value: "FILE", "Read the new XML from FILE"),
        CommandOption("new-string", "N", value: "XML", "Use this string as the new XML"),
        CommandOption("patch", "p", value: "FILE", "Apply this patch to the original and print the result"),
        CommandOption("no-version", "u", "Omit version information from the patch"),
        CommandOption("stdin", "s", "Read the unspecified input from standard input"),
        CommandOption("cib", "c", "Ignored (accepted for compatibility)"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    try wrapOutput(session, arguments) {
        try compareOrPatch(session, arguments)
    } in: { text in
        XMLElement(arguments.has("patch") ? "updated" : "patchset", text: text)
    }
}

private func compareOrPatch(_ session: Session, _ arguments: Arguments) throws {
    guard var old = try configuration("original", arguments) else {
        throw CommandFailure.usage("no original configuration specified: use --original FILE")
    }
    if let path = arguments.value("patch") {
        let patch: CIBPatch
        do { patch = try CIBPatch(try XMLElement(parsing: try readFile(path))) } catch {
            throw CommandFailure(.dataError, "\(path): \(error)")
        }
        session.console.write(try old.patched(by: patch).root.formatted())
        return
    }
    guard let new = try configuration("new", arguments) else {
        throw CommandFailure.usage("no new configuration specified: use --new FILE")
    }
    if arguments.has("no-version") { old.version = new.version }
    // Fragments and test suite files have no feature set. Pacemaker compares those in its legacy mode, which ignores
    // order.
    let ordersCount = old.root["crm_feature_set"] != nil
    var patch = CIBPatch(from: old, to: new)
    guard patch.changes.contains(where: { !$0.isMove || ordersCount }) else { return }
    if arguments.has("no-version") { (patch.source, patch.target) = (nil, nil) }
    session.console.write(patch.xml(resultingIn: new).formatted())
    throw ProgramExit(status: ExitCode.failure.rawValue)
}

/// Returns the CIB given as a file, as a string or on standard input, or `nil` if none is given.
private func configuration(_ option: String, _ arguments: Arguments) throws -> CIBDocument? {
    if let text = arguments.value(option + "-string") { return try CIBDocument(parsing: Array(text.utf8)) }
    return try (arguments.value(option) ?? (arguments.has("stdin") ? "-" : nil)).map(readDocument)
}
