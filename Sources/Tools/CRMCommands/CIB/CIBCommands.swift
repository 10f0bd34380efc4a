package import CIB
internal import CRMSyntax
package import CommandSession
package import ToolSupport
internal import XMLTree

/// `cib …`: queries and changes the CIB as XML, and manages shadow CIBs.
package let cibLevel = CommandLevel(
    "cib", [], "Query or change the CIB as XML, and manage shadow CIBs",
    shadowCommands + [
        Command(
            "query", ["show"], "Print the CIB, a section, or the matches of an XPath",
            options: [
                scopeOption, CommandOption("xpath", "A", value: "XPATH", "Select elements with an XPath expression"),
            ],
            run: queryCIB),
        Command(
            "replace", "Replace the CIB, or the element with the same name and ID", usage: ["[FILE]"],
            options: changeOptions,
            words: [.file]
        ) {
            try replace($0, $1)
        },
        Command("create", "Add an element", usage: ["[FILE]"], options: changeOptions, words: [.file]) {
            try change($0, $1) { element, scope, _ in .create(element, in: scope) }
        },
        Command(
            "modify", "Merge XML into the element with the same name and ID", usage: ["[FILE]"],
            options: changeOptions + [CommandOption("allow-create", "c", "Create the element if it does not exist")],
            words: [.file]
        ) {
            try change($0, $1) { element, scope, creates in .modify(element, in: scope, allowsCreation: creates) }
        },
        Command(
            "delete", "Delete an element or a shadow CIB", usage: ["[FILE]", "SHADOW"],
            options: changeOptions + [
                CommandOption("xpath", "A", value: "XPATH", "Delete the first element that matches"),
                CommandOption("all", "With --xpath, delete all matching elements"),
            ], words: [.file], run: deleteFromCIB),
        Command("erase", "Erase the configuration and the status section") { session, _ in
            try confirm(session, "This will erase the entire configuration.")
            try session.editor.store(.erase, consequences: .show)
        },
        Command("bump", "Increment the epoch without changing anything else") { session, _ in
            _ = try session.connection().change([.bump], expecting: nil)
        },
        Command(
            "upgrade", "Upgrade the CIB to a newer schema", usage: ["[SCHEMA]"],
            details:
                "SCHEMA defaults to the schema used for new CIBs. Settings that it does not support are converted or dropped."
        ) { session, arguments in
            _ = try session.connection().change([.upgrade(to: arguments.word(0))], expecting: nil)
        },
        Command(
            "verify", "Check the live CIB or a CIB file for errors", usage: ["[FILE]"], words: [.file], run: verifyCIB),
        Command(
            "diff", "Show the changes in a shadow CIB, or compare two CIB files",
            usage: ["[SHADOW]", "OLD NEW"], words: [.copy, .file], run: diffCIB),
        Command(
            "patch", "Apply a patch", usage: ["[FILE]"],
            options: [
                CommandOption("xml-text", "X", value: "XML", "Use this XML as the patch"),
                CommandOption("xml-file", "x", value: "FILE", "Read the patch from FILE (- for standard input)"),
            ], words: [.file],
            run: patchCIB),
        Command("md5", ["digest"], "Print the on-disk digest of the CIB") { session, _ in
            session.console.print(storageDigest(of: try session.connection().document().root))
        },
    ])

private let scopeOption = CommandOption(
    "scope", "o", value: "SECTION", choices: CIBSection.allCases.map(\.rawValue),
    "Limit the command to this CIB section")

private let changeOptions = [
    scopeOption, CommandOption("xml-text", "X", value: "XML", "Use this XML as the element"),
    CommandOption("xml-file", "x", value: "FILE", "Read the element from FILE (- for standard input)"),
]

private func scope(_ arguments: Arguments) -> CIBScope {
    arguments.value("scope").flatMap(CIBSection.init(rawValue:)).map(CIBScope.section) ?? .document
}

private func queryCIB(_ session: Session, _ arguments: Arguments) throws {
    if let xpath = arguments.value("xpath") {
        let elements = try session.connection().query(xpath: xpath)
        guard !elements.isEmpty else { throw CommandFailure.noSuchObject("no CIB element matches \(xpath)") }
        for element in elements { session.console.write(element.formatted()) }
        return
    }
    if let section = arguments.value("scope").flatMap(CIBSection.init(rawValue:)), try session.connection().isLive,
        let found = try session.connection().query(xpath: (["/cib"] + section.path).joined(separator: "/")).first
    {
        return session.console.write(found.formatted())
    }
    var element = try session.connection().root()
    if let name = arguments.value("scope"), let section = CIBSection(rawValue: name) {
        for part in section.path {
            guard let child = element.child(part) else {
                throw CommandFailure.noSuchObject("the CIB has no section \(name)")
            }
            element = child
        }
    }
    session.console.write(element.formatted())
}

/// Parses the XML given as text, as a file, or on standard input.
private func givenElement(_ arguments: Arguments) throws(CommandFailure) -> XMLElement {
    let bytes: [UInt8]
    let source: String
    if let word = arguments.word(0), arguments.has("xml-text") || arguments.has("xml-file") {
        throw CommandFailure.usage("unexpected argument \"\(word)\", because an option already provides the XML")
    }
    if let text = arguments.value("xml-text") {
        (bytes, source) = (Array(text.utf8), "--xml-text")
    } else {
        let path = arguments.value("xml-file") ?? arguments.word(0) ?? "-"
        (bytes, source) = (try readFile(path), inputName(path))
    }
    do { return try XMLElement(parsing: bytes) } catch { throw CommandFailure(.dataError, "\(source): \(error)") }
}

private func change(
    _ session: Session, _ arguments: Arguments, _ operation: (XMLElement, CIBScope, Bool) -> CIBOperation
) throws {
    let element = try givenElement(arguments)
    try session.editor.store(operation(element, scope(arguments), arguments.has("allow-create")))
}

private func replace(_ session: Session, _ arguments: Arguments) throws {
    let element = try givenElement(arguments)
    do {
        try session.editor.store(
            .replace(element, in: scope(arguments), allowsCreation: arguments.has("allow-create")))
    } catch {
        // Replacing the CIB with an older version is refused. The user almost always wants only its configuration
        // section.
        guard scope(arguments) == .document, element.name == "cib", let present = try? session.connection().document(),
            let given = try? CIBDocument(element), given.version < present.version
        else { throw error }
        throw CommandFailure(
            error.code, error.message,
            advice:
                "To restore only its configuration section, run: crm configure load xml replace FILE"
        )
    }
}

private func deleteFromCIB(_ session: Session, _ arguments: Arguments) throws {
    if let name = arguments.word(0), session.shadows.has(name) { return try deleteShadow(name, session) }
    if let name = arguments.word(0), session.actsAsCrmsh, isIdentifier(name), !fileExists(name) {
        return session.console.note("there is no shadow CIB \(name) to delete")
    }
    if let xpath = arguments.value("xpath") {
        return try session.editor.store(.deleteMatching(xpath: xpath, all: arguments.has("all")))
    }
    try change(session, arguments) { element, scope, _ in .delete(element, in: scope) }
}

package func readDocument(_ path: String) throws(CommandFailure) -> CIBDocument {
    let bytes = try readFile(path)
    do { return try CIBDocument(parsing: bytes) } catch { throw CommandFailure(.dataError, "\(path): \(error)") }
}

private func verifyCIB(_ session: Session, _ arguments: Arguments) throws {
    let document = try arguments.word(0).map(readDocument) ?? session.connection().document()
    try verify(session, ConfigurationDraft(document))
}

private func diffCIB(_ session: Session, _ arguments: Arguments) throws {
    if arguments.words.count < 2 { return try showShadowChanges(arguments.word(0), session) }
    guard let old = arguments.word(0), let new = arguments.word(1) else {
        throw CommandFailure.usage("cib diff: expected OLD NEW")
    }
    let patch = CIBPatch(from: try readDocument(old), to: try readDocument(new))
    if !patch.changes.isEmpty { session.console.write(patch.xml.formatted()) }
}

private func patchCIB(_ session: Session, _ arguments: Arguments) throws {
    let element = try givenElement(arguments)
    let patch: CIBPatch
    do { patch = try CIBPatch(element) } catch { throw CommandFailure(error) }
    // A patch on standard input comes from a front end, which has already shown its own warnings.
    try session.editor.store(.patch(patch), warnsAboutIneffectiveSettings: arguments.value("xml-file") != "-")
}
