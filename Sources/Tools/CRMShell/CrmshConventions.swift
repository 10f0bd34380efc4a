internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport

/// What `crm --version` reports: the crmsh release whose commands the shell follows. Programs choose their commands by
/// this number.
let crmshVersion = "5.1.0"

/// Reads command-line arguments as one line of the shell's language, as crmsh does.
///
/// Quotes and backslashes are interpreted, and a quoted value may span several arguments. An argument that contains a
/// space is taken literally.
///
/// - Throws: for an empty argument, except the value in `set NAME VALUE`. crmsh drops it, so that a command for one resource or
///   node applies to all.
func rereadArguments(_ words: [String]) throws(CommandFailure) -> [String] {
    if let index = words.indices.first(where: { words[$0].isEmpty && words[..<$0].dropLast().last != "set" }) {
        throw .usage(
            "the argument after \"\(words[..<index].last ?? "crm")\" is empty",
            advice: "Nothing was changed. If it comes from a variable, check that the variable is set.")
    }
    let parts = words.map { word in
        // Without its inner quotes, the XPath of an ACL would silently match something else.
        let isXPath = word.hasPrefix("xpath:/")
        return word.contains(" ") || isXPath || word.isEmpty ? shellWord(word) : word
    }
    let statements = LineSplitter.statements(in: parts.joined(separator: " "), from: .arguments)
    if let failure = statements.last?.failure {
        // Past a limit, there are no words.
        if statements.last?.words.isEmpty == true { throw failure }
        throw .usage(
            "the arguments contain an unterminated quote",
            advice:
                "To pass a quote as part of a value, put a backslash before it, or call \"lockstep\" instead of \"crm\"."
        )
    }
    return statements.flatMap(\.words)
}

/// Returns the arguments, which begin with the level, without what a web page has added to a configuration statement.
///
/// - Throws: If a value may have been changed by pasting it.
func cleanArguments(_ words: [String], of level: CommandLevel, _ session: Session) throws(CommandFailure) -> [String] {
    guard level.name == configureLevel.name, words.count > 2 else { return words }
    let keyword = level.command(Abbreviations(session).expanded(words[1], in: level))?.name
    guard let keyword, statementKeywords.contains(keyword) else { return words }
    return [words[0]] + (try statementWords(ofArguments: Array(words.dropFirst())))
}

/// `options NAME VALUE` and `options set NAME VALUE`: sets one of crmsh's preferences for the rest of a script.
func runOptionsCommand(_ words: ArraySlice<String>, _ session: Session) throws(CommandFailure) {
    let words = Array(words.first == "set" ? words.dropFirst() : words)
    guard words.count == 2, !["show", "list"].contains(words[0]) else {
        throw .usage(
            "options: expected NAME VALUE, because preferences are not stored",
            advice: "Set EDITOR in the environment, and use the options --color, --force and --wait.")
    }
    guard session.isShell else {
        return session.console.warning("preferences are not stored, so setting \(words[0]) has no effect")
    }
    try setPreference(words[0], to: words[1], session)
}

/// Applies a crmsh preference such as `core.wait`, or warns that it has no effect.
func setPreference(_ name: String, to value: String, _ session: Session) throws(CommandFailure) {
    switch (name.split(separator: ".").last, Bool(flagText: value)) {
    case ("wait", let flag?): session.options.waits = flag
    case ("force", let flag?): session.options.forces = flag
    case ("wait", nil), ("force", nil): throw .usage("invalid value \"\(value)\" for \(name), expected yes or no")
    default: session.console.warning("the crmsh preference \(name) has no effect")
    }
}
