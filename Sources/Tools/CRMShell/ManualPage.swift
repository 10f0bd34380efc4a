internal import Basics
internal import CommandSession
internal import PacemakerTools
internal import ToolSupport

/// Builds a manual page in man(7) format.
struct ManualPage {
    private(set) var text: String

    init(_ name: String, _ summary: String) {
        text = """
            .TH \(Self.escaped(name.uppercased())) 8 "" "Lockstep \(lockstepVersion)" "High availability"
            .SH NAME
            \(Self.escaped(name)) \\- \(Self.escaped(summary))

            """
    }

    mutating func section(_ title: String) { text += ".SH " + Self.escaped(title.uppercased()) + "\n" }
    mutating func part(_ title: String) { text += ".SS " + Self.escaped(title) + "\n" }
    mutating func paragraph(_ words: String) { text += ".PP\n" + Self.escaped(words) + "\n" }
    mutating func example(_ lines: [String]) {
        text += ".PP\n.nf\n" + lines.map { Self.escaped($0) + "\n" }.joined() + ".fi\n"
    }
    mutating func entry(_ name: String, _ meaning: String) {
        text += ".TP\n\\fB\(Self.escaped(name))\\fR\n" + (meaning.isEmpty ? "" : Self.escaped(meaning) + "\n")
    }

    /// Converts a program's help output to headings, option entries, examples and paragraphs.
    mutating func help(_ lines: [String]) {
        var lines = lines.map { $0.replacing("\t", with: "    ") }[...]
        while let line = lines.first {
            if line.allSatisfy(\.isWhitespace) {
                lines.removeFirst()
            } else if Self.isHeading(line) {
                lines.removeFirst()
                part(String(line.dropLast()))
            } else if let (name, words) = Self.entry(in: line) {
                lines.removeFirst()
                var meaning = [words]
                while let more = lines.first, more.hasPrefix("        "), Self.entry(in: more) == nil {
                    meaning.append(trimmed(more))
                    lines.removeFirst()
                }
                entry(name, meaning.filter { !$0.isEmpty }.joined(separator: " "))
            } else {
                // Keep indented or tabular lines verbatim, and join other lines into a paragraph.
                let isExample = Self.isExample(line)
                var block: [String] = []
                while let next = lines.first, !next.allSatisfy(\.isWhitespace), Self.isExample(next) == isExample,
                    block.isEmpty || !Self.isHeading(next), Self.entry(in: next) == nil
                {
                    block.append(next)
                    lines.removeFirst()
                }
                if isExample { example(block) } else { paragraph(block.joined(separator: " ")) }
            }
        }
    }

    /// Returns whether the line is a few words ending in a colon, such as `Files to save:`.
    private static func isHeading(_ line: String) -> Bool {
        !line.hasPrefix(" ") && line.hasSuffix(":") && line.split(separator: " ").count < 5
    }

    private static func isExample(_ line: String) -> Bool { line.hasPrefix(" ") || line.contains("  ") }

    /// Parses a line such as `  -x, --long=VALUE    Description`. Returns `nil` for other lines.
    private static func entry(in line: String) -> (name: String, meaning: String)? {
        let content = trimmed(line)
        guard content.hasPrefix("-") else { return nil }
        guard let gap = content.firstRange(of: "  ") else { return line.hasPrefix(" ") ? (content, "") : nil }
        return (String(content[..<gap.lowerBound]), trimmed(String(content[gap.lowerBound...])))
    }

    /// Escapes text so that it cannot start a roff request, and so that hyphens can be copied and pasted.
    private static func escaped(_ line: String) -> String {
        let plain = line.reduce(into: "") { text, character in
            switch character {
            case "\\": text += "\\e"
            case "-": text += "\\-"
            default: text.append(character)
            }
        }
        return plain.hasPrefix(".") || plain.hasPrefix("'") ? "\\&" + plain : plain
    }
}

/// `__man [NAME]`: prints a manual page for the installer. With NAME, converts that program's help from standard input.
let manualCommand = Command("__man", "Print a manual page", words: [.anything]) { session, arguments in
    guard let name = arguments.word(0) else { return session.console.write(manual(session)) }
    var lines: [String] = []
    while let line = try session.console.readLine() { lines.append(line) }
    // ArgumentParser puts a label before the first sentence.
    if let first = lines.first { lines[0] = String(first.trimmingPrefix("OVERVIEW: ")) }
    // For a program that is not in the command tables, use the first sentence of its help as the summary.
    let sentence = lines.first { $0.hasSuffix(".") && !$0.hasPrefix(" ") }.map { String($0.dropLast()) }
    let summary =
        session.hosted.first { $0.answers(to: name) }?.summary ?? pacemakerTools.first { $0.name == name }?.summary
        ?? sentence
    guard let summary, !lines.isEmpty else {
        throw CommandFailure.usage("__man \(name): expected the program's help text on standard input")
    }
    var page = ManualPage(name, summary)
    if let start = lines.firstIndex(where: { $0.hasPrefix("USAGE: ") }) {
        let usage = lines[start...].prefix { !$0.isEmpty }
        lines.removeSubrange(usage.indices)
        page.section("Synopsis")
        page.example(usage.map { trimmed(String($0.trimmingPrefix("USAGE: "))) })
    }
    page.section("Description")
    page.help(lines)
    page.section("See also")
    page.paragraph("lockstep(8)")
    session.console.write(page.text)
}

/// Returns the manual page for all commands.
private func manual(_ session: Session) -> String {
    var page = ManualPage(session.programName, programSummary)
    page.section("Synopsis")
    page.example([session.programName + " [OPTIONS] COMMAND …"])
    page.section("Options")
    for option in globalOptions { page.entry(option.form, option.summary) }
    page.section("Commands")
    for command in plainCommands where !command.isHidden { page.add(command, subject: command.name, session) }
    for program in session.hosted {
        page.part(program.name)
        page.paragraph(program.summary + ".")
        for option in program.options { page.entry(option.form, option.summary) }
    }
    for level in commandLevels {
        page.section(level.name)
        page.paragraph(level.summary + ".")
        for command in level.commands { page.add(command, subject: level.name + " " + command.name, session) }
    }
    page.section("See also")
    page.paragraph("lockstepd(8)")
    return page.text
}

extension ManualPage {
    fileprivate mutating func add(_ command: Command, subject: String, _ session: Session) {
        part(subject)
        paragraph(command.summary + ".")
        example(command.usage.map { "\(session.programName) \(subject) \($0)" })
        if !command.aliases.isEmpty { paragraph("Aliases: " + command.aliases.joined(separator: ", ")) }
        help(command.details(as: session).split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
        for option in command.options { entry(option.form, option.summary) }
    }
}
