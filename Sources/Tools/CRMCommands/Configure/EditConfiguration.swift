internal import AccessControl
internal import Basics
internal import CIB
internal import CRMSyntax
internal import CommandSession
internal import Glibc
internal import ToolSupport
internal import XMLTree

/// `configure save [xml] [ID …] FILE`: writes the configuration, or the selected objects, to a file.
func saveConfiguration(_ session: Session, _ arguments: Arguments) throws {
    var words = arguments.words
    let isXML = words.first == "xml"
    if isXML { words.removeFirst() }
    guard let path = words.popLast() else {
        throw CommandFailure.usage("configure save: expected [xml] [ID …] FILE")
    }
    let draft = try session.editor.draft()
    let text =
        isXML && words.isEmpty
        ? draft.edited.withoutStatus.formatted() : ObjectText(try select(words, in: draft), draft, isXML, session).text
    try save(text, of: draft.configuration, to: path, session)
}

/// Writes the text of a configuration to a file, or prints it if `path` is `-`.
func save(_ text: String, of configuration: XMLElement, to path: String, _ session: Session) throws {
    if path == "-" { return session.console.write(text) }
    try requireNoNewerExport(at: path)
    if !SecretValues.passwords(in: configuration).isEmpty { withdrawOthersAccess(to: path) }
    try writeFile(path, Array(text.utf8), mode: nil)
}

/// `configure edit [xml] [ID …]`: opens the objects in `$EDITOR` and applies the result.
func editConfiguration(_ session: Session, _ arguments: Arguments) throws {
    var words = arguments.words
    let isXML = words.first == "xml"
    if isXML { words.removeFirst() }
    let draft = try session.editor.draft()
    let present = ObjectText(try select(words, in: draft), draft, isXML, session)
    let directory = try TemporaryDirectory(environment: session.environment)
    defer { directory.remove() }
    let path = directory.path + (isXML ? "/configuration.xml" : "/configuration.crm")
    try writeFile(path, Array(present.text.utf8), mode: 0o600)
    let editor = session.environment["VISUAL"] ?? session.environment["EDITOR"] ?? "vi"
    while true {
        guard runEditor(editor, path) else {
            throw CommandFailure(.failure, "the editor \"\(editor)\" failed; nothing was changed")
        }
        do { return try present.replace(by: try readFile(path), from: "the edited text", session) } catch let failure
            as CommandFailure where session.console.isTerminal && failure.code != .failure
        {
            // Offer to edit again, so that a mistake does not lose the user's edits.
            _ = report(session) { throw failure }
            guard session.console.confirms("Edit it again?") else {
                throw CommandFailure(.failure, "nothing was changed")
            }
        }
    }
}

/// `configure filter PROGRAM [xml] [ID …]`: pipes the objects through a program, one per line, and replaces them with
/// its output.
func filterConfiguration(_ session: Session, _ arguments: Arguments) throws {
    var words = arguments.words
    guard !words.isEmpty else { throw CommandFailure.usage("configure filter: expected PROGRAM [xml] [ID …]") }
    let program = words.removeFirst()
    let isXML = words.first == "xml"
    if isXML { words.removeFirst() }
    let draft = try session.editor.draft()
    let present = ObjectText(try select(words, in: draft), draft, isXML, session, breaksLines: false)
    let directory = try TemporaryDirectory(environment: session.environment)
    defer { directory.remove() }
    let (input, output) = (directory.path + "/input", directory.path + "/output")
    try writeFile(input, Array(present.text.utf8), mode: 0o600)
    guard runShellLine("{ \(program)\n} <\"$1\" >\"$2\"", input, output) else {
        throw CommandFailure(.failure, "the filter \"\(program)\" failed; nothing was changed")
    }
    try present.replace(by: try readFile(output), from: "the filter output", session)
}

/// The text form of selected objects, for editing or filtering.
private struct ObjectText {
    let objects: [ConfigurationObject]
    let text: String

    init(
        _ objects: [ConfigurationObject], _ draft: ConfigurationDraft, _ isXML: Bool, _ session: Session,
        breaksLines: Bool = true
    ) {
        self.objects = objects
        if isXML {
            text = configuration(of: objects).formatted()
        } else {
            let renderer = session.configurationText(of: draft.configuration, breaksLines: breaksLines)
            text = objects.map { renderer.render($0) + "\n" }.joined()
        }
    }

    /// Replaces the objects with the edited text, deleting any that it omits.
    func replace(by edited: [UInt8], from source: String, _ session: Session) throws {
        if edited == Array(text.utf8) { return session.console.note("nothing was changed") }
        guard edited.contains(where: { $0 > 0x20 }) else {
            throw CommandFailure(
                .dataError, "\(source) is empty; nothing was changed",
                advice: "To delete everything, run: \(session.programName) configure erase")
        }
        let content = try decodeConfiguration(edited, from: source)
        try session.editor.edit(consequences: .confirm) { draft throws(CommandFailure) in
            draft.replaysSavedState = true
            // Loading merges options into their sets, so clear the sets first to remove deleted options.
            for object in objects where isSetOfOptions(object) { draft.clear(object) }
            let kept = try draft.load(content, from: source, session)
            for object in objects where !kept.contains(object.name) {
                // Nodes reflect cluster membership, so omitting one does not delete it.
                guard object.section != "nodes", draft.object(object.name) != nil else { continue }
                // An option set without an ID refers to the default set.
                if isSetOfOptions(object), kept.contains(object.element.name) { continue }
                _ = try draft.delete(object.name)
            }
        }
    }

    private func isSetOfOptions(_ object: ConfigurationObject) -> Bool {
        ["cluster_property_set", "meta_attributes"].contains(object.element.name)
    }
}

extension ConfigurationDraft {
    fileprivate mutating func clear(_ object: ConfigurationObject) {
        configuration.withChild(object.section) { section in
            if let index = section.childIndex(object.element.name, id: object.element.id) {
                section.children[index].nodes = []
            }
        }
    }
}

/// Runs `EDITOR FILE` through the shell, because `$EDITOR` may include options. Returns whether it exited with status
/// 0.
package func runEditor(_ editor: String, _ path: String) -> Bool { runShellLine(editor + " \"$1\"", path) }
