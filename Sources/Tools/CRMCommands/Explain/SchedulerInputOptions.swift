internal import APIClient
internal import Basics
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import JSONText
internal import Linux
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// The options that select the CIB to use as scheduler input.
let schedulerInputOptions: [CommandOption] = [
    CommandOption("xml-file", "x", value: "FILE", "Read the CIB from FILE"),
    CommandOption("live", "L", "Use the live cluster (default), ignoring CIB_file"),
    CommandOption("transition", value: "N", "Use past transition N, saved when this node was DC"),
    CommandOption("at", value: "TIME", "Use the last transition before TIME: 2h (ago), 20:14, 2026-12-23 20:14"),
]

/// Returns the scheduler input that the options select: the live CIB, a file, or a past transition.
///
/// A CIB with an `execution-date` is evaluated at that time.
func schedulerInput(_ session: Session, _ arguments: Arguments) throws -> SchedulerInput {
    let sources = ["xml-file", "live", "transition", "at"].filter { arguments.has($0) }
    guard sources.count <= 1 else {
        throw CommandFailure.usage("--\(sources.joined(separator: " and --")) are mutually exclusive")
    }
    var document: XMLElement
    if let path = arguments.value("xml-file") {
        document = try readXMLFile(path)
        do { try CIBLimits.check(cib: document) } catch { throw CommandFailure(.dataError, "\(path): \(error)") }
    } else if let text = arguments.value("transition") {
        document = try readXMLFile(try pathOfTransition(text, session))
    } else if let text = arguments.value("at") {
        document = try readXMLFile(try pathOfTransition(before: Period.parsePastTime(text), session))
    } else {
        if arguments.has("live") { session.options.place = .cluster }
        document = try session.editor.draft().edited
        if session.place != .cluster {
            do { try CIBLimits.checkSize(of: document) } catch { throw CommandFailure(error) }
        }
    }
    guard document.name == "cib" else {
        throw CommandFailure(.dataError, "the root element is \"\(document.name)\", expected \"cib\"")
    }
    if document.child("status") == nil { document.children.append(XMLElement("status")) }
    if selectsLiveCluster(session, arguments) {
        let live: CIBDocument
        do { live = try CIBDocument(document) } catch { throw CommandFailure(error) }
        return try session.cluster.schedulerInput(live)
    }
    // A file is evaluated as it is, because it may come from another cluster manager.
    let saved = document["execution-date"].flatMap { Int64($0) }.flatMap { $0 == 0 ? nil : WallTime(seconds: $0) }
    // Passwords are often masked in shared files, so a changed password there is not significant.
    let options = SchedulerOptions(isSanitized: arguments.has("xml-file"))
    return SchedulerInput(
        cib: CIBDocument.upgradedRoot(of: document), at: CivilClock(local: saved ?? session.facilities.now()),
        options: options)
}

/// Returns whether the options select the live cluster.
func selectsLiveCluster(_ session: Session, _ arguments: Arguments) -> Bool {
    !["xml-file", "transition", "at"].contains { arguments.has($0) } && session.place == .cluster
}

/// Reads a CIB file, which may be compressed with bzip2.
func readXMLFile(_ path: String) throws -> XMLElement {
    let bytes = try readDecompressedFile(path)
    do {
        return try XMLElement(parsing: bytes)
    } catch {
        throw CommandFailure(.dataError, "\(path): \(error)")
    }
}

private func pathOfTransition(_ text: String, _ session: Session) throws -> String {
    guard let number = UInt64(text) else {
        throw CommandFailure.usage("invalid value \"\(text)\" for --transition, expected a transition number")
    }
    let directory = NodeDirectory(root: session.root).schedulerInputs
    let saved = savedInputs(in: directory)
    guard let input = saved.first(where: { $0.number == number }) else {
        let known =
            saved.isEmpty
            ? "no transitions are saved" : "saved transitions: \(saved[0].number) to \(saved[saved.count - 1].number)"
        throw CommandFailure(
            .noInput, "\(directory): transition \(number) was not found on this node; \(known)",
            advice: "Transitions are saved on the node that was DC at the time.")
    }
    return input.path
}

/// Returns the path of the last scheduler input saved before `moment`, in seconds since the epoch.
private func pathOfTransition(before moment: Double, _ session: Session) throws(CommandFailure) -> String {
    let when = TimeText.local.local(Int64(exactly: moment.rounded(.down)) ?? 0)
    let events = try SavedTimeline(root: session.root).events
    let (before, next) = (events.filter { $0.seconds < moment + 1 }, events.first { $0.seconds >= moment + 1 })
    let own = events.last { $0.name == "daemon-started" }?.fields["node"]?.string
    if let own, let controller = before.last(where: { $0.name == "controller-changed" })?.fields["node"]?.string,
        controller != own
    {
        throw CommandFailure(
            .noInput, "the DC at \(when) was \(controller), so the transition is saved on that node",
            advice:
                "Run the same command on \(controller). To see the resulting actions on this node, run: "
                + "\(session.programName) history events"
        )
    }
    let directory = NodeDirectory(root: session.root).schedulerInputs
    let earlier = savedInputs(in: directory).filter { Double($0.time) <= moment }
    guard let input = earlier.max(by: { ($0.time, $0.number) < ($1.time, $1.number) }) else {
        throw CommandFailure(
            .noInput, "\(directory): this node has no saved transition from before \(when)",
            advice: "To list the saved transitions, run: \(session.programName) history transitions")
    }
    if next?.name == "daemon-started" {
        session.console.warning(
            "this node may have been down at \(when); other nodes may have a more recent transition")
    }
    session.console.note("using transition \(input.number) from \(TimeText.local.local(input.time))")
    return input.path
}

/// Returns the scheduler inputs in a directory, sorted by number, with their times in seconds since the epoch.
func savedInputs(in directory: String) -> [(number: UInt64, time: Int64, path: String)] {
    directoryEntries(directory).compactMap { name in
        let path = "\(directory)/\(name)"
        guard let input = SchedulerInputName.parse(name), let time = File.modificationTime(of: path) else { return nil }
        return (input.number, Int64(time), path)
    }.sorted { $0.0 < $1.0 }
}
