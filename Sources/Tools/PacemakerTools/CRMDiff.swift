internal import CIB
internal import ClusterCommands
internal import ClusterSession
internal import CommandLineSupport
internal import ToolReports
internal import XMLTree

/// `crm_diff`: what differs between two configurations, as a patch for `cibadmin --patch`; or a patch applied to one.
///
/// The incumbents' front ends make every change of a configuration this way.
///
/// - Source: crm_diff(8); exit codes as Pacemaker 2.1.5 gives them.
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
    ] + commonToolOptions
) { session, arguments in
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
    // Parts, and what test suites expect, say nothing of features: the incumbent compares them as it once did, in any order.
    let ordersCount = old.root["crm_feature_set"] != nil
    var patch = CIBPatch(from: old, to: new)
    guard patch.changes.contains(where: { !$0.isMove || ordersCount }) else { return }
    if arguments.has("no-version") { (patch.source, patch.target) = (nil, nil) }
    session.console.write(patch.xml.formatted())
    throw ProgramExit(status: ExitCode.failure.rawValue)
}

/// A configuration that is named or given; `nil` when it is neither.
private func configuration(_ option: String, _ arguments: Arguments) throws -> CIBDocument? {
    if let text = arguments.value(option + "-string") { return try CIBDocument(parsing: Array(text.utf8)) }
    return try (arguments.value(option) ?? (arguments.has("stdin") ? "-" : nil)).map(readDocument)
}
