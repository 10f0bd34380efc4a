internal import ClusterSession
internal import CommandLineSupport
internal import PacemakerTools
internal import ToolReports

/// A page of the manual, in the words of man(7).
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

    /// What a program prints as its help: headings, options with their meaning, examples, and sentences.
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
                    meaning.append(Self.trimmed(more))
                    lines.removeFirst()
                }
                entry(name, meaning.filter { !$0.isEmpty }.joined(separator: " "))
            } else {
                // Lines that belong together: as they stand where the help sets them in or has columns, else one paragraph.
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

    /// A few words with a colon: `Help Options:`.
    private static func isHeading(_ line: String) -> Bool {
        !line.hasPrefix(" ") && line.hasSuffix(":") && line.split(separator: " ").count < 5
    }

    private static func isExample(_ line: String) -> Bool { line.hasPrefix(" ") || line.contains("  ") }

    /// `  -x, --long=VALUE    What it means`; `nil` for any other line.
    private static func entry(in line: String) -> (name: String, meaning: String)? {
        let content = trimmed(line)
        guard content.hasPrefix("-") else { return nil }
        guard let gap = content.firstRange(of: "  ") else { return line.hasPrefix(" ") ? (content, "") : nil }
        return (String(content[..<gap.lowerBound]), trimmed(String(content[gap.lowerBound...])))
    }

    private static func trimmed(_ line: String) -> String {
        String(line.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }

    /// A line never begins as a request does, and a hyphen that somebody copies stays one.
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

/// `__man [NAME]`: a page for the installation. With a name it is that of the program whose help comes on standard input.
let manualCommand = Command("__man", "Print a manual page", words: [.anything]) { session, arguments in
    guard let name = arguments.word(0) else { return session.console.write(manual(session)) }
    var lines: [String] = []
    while let line = session.console.readLine() { lines.append(line) }
    // What the table does not know says in a sentence what it is.
    let sentence = lines.first { $0.hasSuffix(".") && !$0.hasPrefix(" ") }.map { String($0.dropLast()) }
    let summary =
        session.hosted.first { $0.answers(to: name) }?.summary ?? pacemakerTools.first { $0.name == name }?.summary
        ?? sentence
    guard let summary, !lines.isEmpty else {
        throw CommandFailure.usage("__man \(name): expected the program's help text on standard input")
    }
    var page = ManualPage(name, summary)
    page.section("Description")
    page.help(lines)
    page.section("See also")
    page.paragraph("lockstep(8)")
    session.console.write(page.text)
}

/// Everything that the table of commands has.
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
