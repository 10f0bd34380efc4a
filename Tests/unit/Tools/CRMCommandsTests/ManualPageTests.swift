import Testing

@testable import CRMShell
@testable import CommandSession

/// The manual pages that are installed.
@Suite struct ManualPageTests {
    @Test func manPageHasHeadingForEveryVisibleCommand() throws {
        let page = try run("__man", on: TestCluster()).output
        let headings = page.split(separator: "\n").filter { $0.hasPrefix(".SS ") }.map { $0.dropFirst(4) }
        let commands =
            plainCommands.filter { !$0.isHidden }.map(\.name)
            + commandLevels.flatMap { level in level.commands.map { level.name + " " + $0.name } }
        for command in commands {
            #expect(headings.contains { $0 == command.replacing("-", with: "\\-") }, "\(command) has no heading")
        }
        #expect(!page.contains("__"))
    }

    @Test func helpTextIsConvertedToRoff() {
        var page = ManualPage("frob", "Frobs")
        page.help(
            """
            Usage:
              frob [-x]

            A frob is a
            sentence. C:\\x

            Options:
              -x, --long=NAME   What it
                                means
              --bare
            \t-q\tLess
            'quoted'
            """.split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
        #expect(
            page.text.hasSuffix(
                """
                .SS Usage
                .PP
                .nf
                  frob [\\-x]
                .fi
                .PP
                A frob is a sentence. C:\\ex
                .SS Options
                .TP
                \\fB\\-x, \\-\\-long=NAME\\fR
                What it means
                .TP
                \\fB\\-\\-bare\\fR
                .TP
                \\fB\\-q\\fR
                Less
                .PP
                \\&'quoted'

                """))
    }
}
