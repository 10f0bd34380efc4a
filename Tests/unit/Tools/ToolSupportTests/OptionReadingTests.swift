import Testing

@testable import ToolSupport

@Suite struct OptionReadingTests {
    private struct Option: ToolOption {
        var letter: Character?
        var name: String
        var takesValue = false
        var valueIsOptional = false
    }

    private static let options = [
        Option(letter: "1", name: "once"), Option(letter: "r", name: "raw"),
        Option(letter: "n", name: "name", takesValue: true),
        Option(letter: "N", name: "nodes", takesValue: true, valueIsOptional: true),
    ]

    @Test(arguments: [
        ("-1", "once="), ("-1r", "once= raw="), ("-n -5 x", "name=-5 | x"), ("-nval", "name=val"),
        ("--name=a=b", "name=a=b"), ("-N", "nodes="), ("-N -1", "nodes= once="), ("-N all", "nodes=all"),
        ("-- -5", " | -5"), ("--once=x", "once= | x"), ("-1h -Z", "once= ?"), ("--help-all", " ?all"),
        ("-5", "Unknown option -5"), ("-n", "Missing argument for -n"), ("--nam", "Unknown option --nam"),
    ])
    func commandLineIsSplitIntoOptionsAndOperands(_ line: String, _ expected: String) {
        var given: [String] = []
        do throws(UsageFailure) {
            let found = try readOptions(line.split(separator: " ").map(String.init), Self.options, helpTopics: ["all"])
            {
                option, value, _ in given.append(option.name + "=" + value)
            }
            let words = found.words.isEmpty ? "" : " | " + found.words.joined(separator: " ")
            #expect(given.joined(separator: " ") + words + (found.helpTopic.map { " ?" + $0 } ?? "") == expected)
        } catch { #expect(error.message == expected) }
    }
}

@Suite struct ToolHelpTests {
    @Test func longOptionDescriptionsWrapWithHangingIndent() {
        let words = "What it means in rather many words, more than fit into one line"
        let tool = ToolDescription(
            name: "tool", summary: "Does something", ownOptions: [.init(nil, "option", words)], epilogue: "")
        let lines = tool.help(topic: "", width: 50).split(separator: "\n")
        #expect(lines.allSatisfy { $0.count <= 50 })
        let first = lines.firstIndex { $0.hasPrefix("  --option") }.map { lines[$0] } ?? ""
        let column = first.firstRange(of: "What").map { first.distance(from: first.startIndex, to: $0.lowerBound) }
        #expect(lines.contains { $0.prefix { $0 == " " }.count == column })
    }
}
