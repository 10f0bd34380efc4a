internal import AISClient
internal import AISServices
internal import Basics
package import CommandSession
internal import JSONText
internal import ToolSupport

/// The `ais` level.
package let aisLevel = CommandLevel(
    "ais", [], "Show application locks, queues and channels; edit checkpoints",
    Listing.allCases.map(\.command) + [sectionsCommand, getCommand, putCommand, deleteCommand, unlinkCommand],
    defaultCommand: Listing.status.rawValue)

private let idHelp =
    "In a section ID, %XX stands for the byte with that hexadecimal value. The default section has the ID \"\"."

private let sectionsCommand = Command(
    "sections", "List the sections of a checkpoint", usage: ["CHECKPOINT [--output-as json]"], details: idHelp,
    options: [formatOption]
) { session, arguments in
    try arguments.expectWords(atMost: 1)
    let checkpoint = try arguments.name(of: "checkpoint")
    var sections: [SectionPage.Section] = []
    try AISConnector(session).withClient { client in
        while true {
            let request = SectionRequest(.list(after: sections.last?.id), checkpoint)
            let page = try decode(try AISConnector(session).perform(request, with: client), SectionPage.init(from:))
            sections += page.sections
            if !page.hasMore { return }
        }
    }
    if arguments.wantsJSON { return session.console.print(JSON.array(sections.map(\.json)).text) }
    let rows = sections.map(\.json).map { section in
        let times = ["updated", "expires"].map { section[$0]?.integer.map(TimeText.local.local) ?? "never" }
        return [section["id"] == .string("") ? "\"\"" : section.cell("id"), section.cell("size")] + times
    }
    session.console.print(Table(heading: ["SECTION", "BYTES", "UPDATED", "EXPIRES"], rows: rows))
}

private let getCommand = Command(
    "get", "Print the data of a checkpoint section", usage: ["CHECKPOINT SECTION"],
    details: "The data is written to standard output unchanged. The exit status is 105 if the section does not exist.\n"
        + idHelp
) { session, arguments in
    let (checkpoint, id) = try arguments.section(wordLimit: 2)
    let data = try decodeBytes(try AISConnector(session).perform(.get(id), checkpoint))
    try writeFile("-", data, mode: nil)
    if session.console.isTerminal, data.last != UInt8(ascii: "\n") { session.console.print() }
}

private let putCommand = Command(
    "put", "Write a checkpoint section", usage: ["[OPTIONS] CHECKPOINT SECTION [VALUE]"],
    details: """
        Without VALUE, the data is read from standard input. A missing checkpoint or section is created.
        When the command succeeds, all members have the data. Checkpoints are lost when all nodes stop.
        If a condition does not hold, nothing is written and the exit status is 103.
        \(idHelp)

          ais put settings mode fast
          ais put --if-equal 41 counters visits 42
        """,
    options: [
        CommandOption("if-absent", "Write only if the section does not exist"),
        CommandOption("if-equal", value: "VALUE", "Write only if the section has exactly this value"),
    ]
) { session, arguments in
    let (checkpoint, id) = try arguments.section(wordLimit: 3)
    var condition = arguments.has("if-absent") ? SectionRequest.Condition.ifAbsent : .always
    if let expected = arguments.value("if-equal") {
        guard condition == .always else { throw CommandFailure.usage("--if-absent and --if-equal cannot be combined") }
        condition = .ifEqual(Array(expected.utf8))
    }
    let data = try arguments.word(2).map { Array($0.utf8) } ?? readFile("-")
    try AISConnector(session).perform(.put(id, data: data, condition), checkpoint)
}

private let deleteCommand = Command(
    "delete", "Delete a checkpoint section", usage: ["CHECKPOINT SECTION"], details: idHelp
) { session, arguments in
    let (checkpoint, id) = try arguments.section(wordLimit: 2)
    try AISConnector(session).perform(.delete(id), checkpoint)
}

private let unlinkCommand = Command(
    "unlink", "Delete a checkpoint and all its sections", usage: ["CHECKPOINT"],
    details: "Applications that have the checkpoint open can use it until they close it."
) { session, arguments in
    try arguments.expectWords(atMost: 1)
    let checkpoint = try arguments.name(of: "checkpoint")
    try AISConnector(session).perform(.unlink, checkpoint)
}

extension Arguments {
    /// Returns the checkpoint and the section ID that the first two positional arguments name.
    fileprivate func section(wordLimit: Int) throws(CommandFailure) -> (checkpoint: AISName, id: [UInt8]) {
        try expectWords(atMost: wordLimit)
        let checkpoint = try name(of: "checkpoint")
        guard let text = word(1) else { throw .usage("the ID of a section is required") }
        guard let id = PercentEncoding.decode(text.utf8) else {
            throw .usage("invalid section ID \"\(text)\": write a percent sign as %25")
        }
        return (checkpoint, id)
    }
}

extension AISConnector {
    @discardableResult
    fileprivate func perform(_ action: SectionRequest.Action, _ checkpoint: AISName) throws -> [UInt8] {
        try withClient { try perform(SectionRequest(action, checkpoint), with: $0) }
    }

    fileprivate func perform(_ request: SectionRequest, with client: AISClient) throws -> [UInt8] {
        do { return try client.call(.checkpoints, request.operation, request.body, timeout: requestTimeout) } catch {
            guard case .refused(let reason) = error, let message = request.explanation(of: reason) else { throw error }
            switch reason {
            case .notExist:
                throw CommandFailure.noSuchObject(
                    message, advice: "To list the checkpoints, run: \(programName) ais checkpoints")
            case .failedOperation: throw CommandFailure(.outdated, message)
            default:
                throw CommandFailure(
                    .dataError, message,
                    advice: "To see the limits, run: \(programName) ais checkpoints --output-as json")
            }
        }
    }
}
