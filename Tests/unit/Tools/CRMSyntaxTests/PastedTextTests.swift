import Testing
import XMLTree

@testable import CRMSyntax
@testable import ToolSupport

/// Text as web pages and other systems produce it, and text past the limits.
@Suite struct PastedTextTests {
    private func words(_ text: String) throws -> [[String]] { try splitLines(text).map(\.words) }

    private func failure(_ text: String) -> String {
        #expect(throws: CommandFailure.self) { try words(text).map(parseStatement) }?.description ?? ""
    }

    @Test(arguments: [
        "a b \\\n  c='d\ne'\nf\n", "a b \\\r\n  c='d\r\ne'\r\nf", "a b \\\r  c='d\ne'\rf\r",
        "a\u{a0}b \\\u{a0}\u{200b}\n\u{a0}\u{3000}c='d\ne'\u{202f}\nf", "\u{feff}a b \\\u{2028}c='d\ne'\u{2029}f",
        "a \u{200b}b\u{2060} \u{ad}c=\"d\ne\"\n\u{a0}# “x” – y\rf\u{200e}",
    ])
    func pastedWhiteSpaceGivesTheCleanResult(text: String) throws {
        #expect(try words(text) == [["a", "b", "c=d\ne"], ["f"]])
    }

    @Test func quotesKeepEveryCharacter() throws {
        let value = "“a”\u{a0}–\u{200b}\u{2028}\r\n"
        #expect(try words("x \"\(value)\" '\(value)'\n") == [["x", value, value]])
        #expect(try words("description=l’été–2") == [["description=l’été–2"]])
    }

    @Test(arguments: [
        ("primitive a lsb:x params ip=“10.0.0.1”", "curly quote “"), ("property a=”1″", "curly quote ”"),
        ("primitive a lsb:x description=‘b c’", "curly quote ‘"), ("property a=\"1”\n", "curly quote ”"),
        ("property a=\"1” b=\"2”", "curly quote ”"), ("xml <tag id=“t”/>", "curly quote “"),
        ("location l a –inf: n1", "dash –"), ("rsc_defaults resource\u{2011}stickiness=1", "U+2011"),
        ("property a=\"\u{1b}\"", "U+001B"), ("property a=b\u{ad}c", "U+00AD"),
        ("location l a rule 1: site eq b\u{200c}c", "U+200C"), ("# old\u{2028}property a=b", "line separator"),
    ])
    func lookalikesAreRefusedByName(text: String, cause: String) { #expect(failure(text).contains(cause)) }

    @Test func apostropheNeedsNoQuotes() throws {
        #expect(try words("a=Bob’s") == [["a=Bob’s"]] && statementWords(ofArguments: ["a=Bob’s"]) == ["a=Bob’s"])
    }

    @Test func exportOfTheFirstFormatKeepsTheUnquotedValuesOfItsRules() {
        let read = LineSplitter.statements(in: "site string:ne a–b\u{200c}c\nsite eq “a”", from: .firstFormatExport)
        #expect(read[0].failure == nil && read[0].words.last == "a–b\u{200c}c")
        #expect(read[1].failure != nil)
    }

    @Test func xmlErrorNamesAPastedCharacter() {
        let failure = #expect(throws: XMLFailure.self) { try XMLElement(parsing: "<a>\n<b id=“c”/>\n</a>") }
        #expect(failure?.description.contains("curly quote") == true)
    }

    @Test func escapeOfSystemdKeepsItsBackslashWithoutQuotes() throws {
        #expect(try words(#"systemd:var-app\x2ddata.mount \xyz"#) == [[#"systemd:var-app\x2ddata.mount"#, "xyz"]])
    }

    @Test(arguments: [
        "passwd=hunter2", "primitive a passwd=hunter2", "primitive passwd=hunter2",
        "primitive a lsb:x op passwd=hunter2",
        "primitive a lsb:x params passwd=my hunter2:x", "primitive a lsb:x params passwd = hunter2:x",
        "primitive a lsb:x op start passwd=my hunter2", "property passwd=my hunter2", "order o a passwd=hunter2 b",
        "primitive a lsb:x params passwd=“my hunter2”", "alert a /x https://me:hunter2@host",
        "xml <primitive id='a'><nvpair name='passwd' value='x&hunter2;'/></primitive>", "tag 'a\nhunter2' b",
    ])
    func errorsDoNotRepeatPasswordsOrFurtherLines(text: String) { #expect(!failure(text).contains("hunter2")) }

    @Test(arguments: [
        "%", "primitive 1%", "primitive % a=b", "primitive a %:b", "primitive a lsb:x %", "primitive a lsb:x op % %",
        "order o a:% b", "order o ( a:% ) b", "node %:%", "rsc_ticket t % a", "location l a rule date %", "xml <%/>",
        "xml <a></%>", "tag 1%", "monitor %:% 1", "property %=", "acl_target %",
    ])
    func errorsAreShort(text: String) {
        #expect(failure(text.replacing("%", with: String(repeating: "w", count: 2_000))).count < 500)
    }

    @Test func textPastALimitIsRefusedAsAWhole() {
        let texts = [
            String(repeating: "\n", count: SyntaxLimits.textSize + 1),
            "tag t a\n" + String(repeating: "𝐀", count: SyntaxLimits.statementSize / 4 + 1),
            "tag t" + String(repeating: " a", count: SyntaxLimits.statementWords),
            String(repeating: "\n", count: SyntaxLimits.textLines + 1), "a" + String(repeating: "\u{301}", count: 99),
        ]
        for text in texts {
            let statements = LineSplitter.statements(in: text)
            #expect(statements.count == 1 && statements[0].failure?.message.contains("the limit of") == true)
        }
        let rule = "location l a rule defined x" + String(repeating: " or defined x", count: SyntaxLimits.ruleTerms)
        #expect(failure(rule).contains("the limit of 1000"))
        #expect(failure("bundle b docker" + (0...500).map { " a\($0)=1" }.joined()).contains("the limit of 500"))
    }

    @Test func generatedIDsTakeTheFirstFreeSuffix() {
        var rule = XMLElement("rule", ["id": "r"], children: Array(repeating: XMLElement("expression"), count: 10_000))
        var identifiers = IDGenerator(XMLElement("configuration"))
        identifiers.fill(&rule, prefix: "")
        #expect(rule.children.last?.id == "r-expression-9998")
        identifiers.release(rule.children[6])
        var another = XMLElement("expression")
        identifiers.fill(&another, prefix: "r")
        #expect(another.id == "r-expression-5")
    }
}
