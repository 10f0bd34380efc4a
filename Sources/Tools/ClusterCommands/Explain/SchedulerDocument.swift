internal import BZip2
internal import CIB
internal import ClusterClient
internal import ClusterConfiguration
internal import ClusterStore
internal import ClusterTypes
internal import Glibc
internal import JSONText
internal import Scheduler
internal import SystemAccess
internal import ToolReports
internal import XMLTree

/// The options that say which document a schedule is made from.
let documentOptions: [CommandOption] = [
    CommandOption("xml-file", "x", value: "FILE", "A CIB in a file"),
    CommandOption("live", "L", "The running cluster (the default), whatever CIB_file says"),
    CommandOption("transition", value: "N", "A past transition, as this node decided it when it was controller"),
    CommandOption("at", value: "TIME", "The last transition before then: 2h (ago), 20:14, 2026-12-23 20:14"),
]

/// The document and time that the options name: the running cluster's, a file's, or those of a past transition.
///
/// A document that carries the time it was scheduled at (`execution-date`) is judged at that time.
func schedulerInput(_ session: Session, _ arguments: Arguments) throws -> SchedulerInput {
    let sources = ["xml-file", "live", "transition", "at"].filter { arguments.has($0) }
    guard sources.count <= 1 else {
        throw CommandFailure.usage("--\(sources.joined(separator: " and --")) exclude each other")
    }
    var document: XMLElement
    if let path = arguments.value("xml-file") {
        document = try readXMLFile(path)
    } else if let text = arguments.value("transition") {
        document = try readXMLFile(try pathOfTransition(text, session))
    } else if let text = arguments.value("at") {
        document = try readXMLFile(try pathOfTransition(before: Period.pastMoment(text), session))
    } else {
        if arguments.has("live") { session.options.place = .cluster }
        document = try session.currentDraft().edited
    }
    guard document.name == "cib" else {
        throw CommandFailure(.dataError, "the document is a \"\(document.name)\" element, expected \"cib\"")
    }
    if document.child("status") == nil { document.children.append(XMLElement("status")) }
    if isOfRunningCluster(session, arguments) {
        // As the cluster itself reads it; a document in a file is judged as it stands, whatever may run it.
        do throws(CIBFailure) {
            let cib = try CIBDocument(document)
            document = RunningConfiguration(cib).snapshot(of: cib)
        } catch { throw CommandFailure(error) }
    } else {
        document = CIBDocument.presentRoot(of: document)
    }
    let saved = document["execution-date"].flatMap { Int64($0) }.flatMap { $0 == 0 ? nil : WallTime(seconds: $0) }
    // Passwords are often blanked in files that people pass on: that they differ then says nothing.
    let options = SchedulerOptions(isSanitized: arguments.has("xml-file"))
    return SchedulerInput(cib: document, now: saved ?? session.facilities.now(), options: options)
}

/// Whether the options name the running cluster as it is now.
func isOfRunningCluster(_ session: Session, _ arguments: Arguments) -> Bool {
    !["xml-file", "transition", "at"].contains { arguments.has($0) } && session.place == .cluster
}

/// A CIB in a file, compressed or not.
func readXMLFile(_ path: String) throws -> XMLElement {
    let bytes = try readFile(path)
    do {
        return try XMLElement(parsing: isBZip2(bytes) ? decompressBZip2(bytes, limit: XMLLimits.documentSize) : bytes)
    } catch {
        throw CommandFailure(.dataError, "\(path): \(error)")
    }
}

private func pathOfTransition(_ text: String, _ session: Session) throws -> String {
    guard let number = UInt64(text) else {
        throw CommandFailure.usage("--transition is \"\(text)\", expected the number of a transition")
    }
    let folder = NodeDirectory(root: session.root).schedulerInputs
    let saved = savedInputs(in: folder)
    guard let input = saved.first(where: { $0.number == number }) else {
        let known =
            saved.isEmpty ? "none is saved there" : "saved are \(saved[0].number) to \(saved[saved.count - 1].number)"
        throw CommandFailure(
            .noInput, "\(folder): no transition \(number) on this node; \(known)",
            advice: "The node that was controller at that time keeps it.")
    }
    return input.path
}

/// The input of the decision that held at a moment, in seconds since 1970.
private func pathOfTransition(before moment: Double, _ session: Session) throws(CommandFailure) -> String {
    let when = TimeText.local.local(Int64(exactly: moment.rounded(.down)) ?? 0)
    let events = try SavedTimeline(root: session.root).events
    let (before, next) = (events.filter { $0.seconds < moment + 1 }, events.first { $0.seconds >= moment + 1 })
    let own = events.last { $0.name == "daemon-started" }?.fields["node"]?.string
    if let own, let controller = before.last(where: { $0.name == "controller-changed" })?.fields["node"]?.string,
        controller != own
    {
        throw CommandFailure(
            .noInput, "at \(when) the controller was \(controller), and it keeps what it decided",
            advice:
                "Type the same on \(controller). What was done, this node knows too: \(session.programName) history events"
        )
    }
    let folder = NodeDirectory(root: session.root).schedulerInputs
    let earlier = savedInputs(in: folder).filter { Double($0.time) <= moment }
    guard let input = earlier.max(by: { ($0.time, $0.number) < ($1.time, $1.number) }) else {
        throw CommandFailure(
            .noInput, "\(folder): no transition of before \(when) is kept on this node",
            advice: "Those that are: \(session.programName) history transitions")
    }
    if next?.name == "daemon-started" {
        session.console.warning("this node may have been off at \(when): what was decided without it, the others know")
    }
    session.console.note("as decided in transition \(input.number), on \(TimeText.local.local(input.time))")
    return input.path
}

/// The inputs of schedules that a folder has, in the order of their numbers, with the time of each in seconds since 1970.
func savedInputs(in folder: String) -> [(number: UInt64, time: Int64, path: String)] {
    folderEntries(folder).compactMap { name in
        let path = "\(folder)/\(name)"
        guard let input = SchedulerInputName.parse(name), let time = File.modificationTime(of: path) else { return nil }
        return (input.number, Int64(time), path)
    }.sorted { $0.0 < $1.0 }
}
