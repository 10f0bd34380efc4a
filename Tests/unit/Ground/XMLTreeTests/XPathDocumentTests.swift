import Testing
import XMLTree

@Suite struct XPathDocumentTests {
    private static let text = """
        <a id='a' n='1'><b id='b1' n='2' s=' x  y '/><c id='c'>text<b id='b2' n='3'/><d id='d' n='4.5'/><b id='b3'>7</b></c>\
        <or id='or'/></a>
        """

    /// Expressions, and the ids of what they select. xmllint selects the same.
    static let table: [(String, String)] = [
        ("/", "a"), ("/a", "a"), ("a/c", "c"), ("//b", "b1 b2 b3"), ("//b[1]", "b1 b2"), ("(//b)[2]", "b2"),
        ("//b[last()]", "b1 b3"), ("//b[position() > 1]", "b3"), ("//b[@n][2]", ""), ("//*[@n > 2]", "b2 d"),
        ("//d | //b[@id=\"b1\"] | //d", "b1 d"), ("//@n", "a b1 b2 d"), ("//c/text()", "c"), ("//b/..", "a c"),
        ("//d/ancestor::*", "a c"), ("//d/ancestor-or-self::*[2]", "c"), ("//d/preceding-sibling::*", "b2"),
        ("//b[@id='b3']/preceding-sibling::*[1]", "d"), ("//d/following-sibling::b", "b3"),
        ("//d/following::*", "b3 or"),
        ("//d/preceding::*", "b1 b2"), ("/a/descendant::b[2]", "b2"), ("//c/.//b", "b2 b3"),
        ("//*[self::d or self::or]", "d or"),
        ("//or[not(@n)]", "or"), ("//*[count(*) = 3 and b]", "a c"), ("//*[@n != 2]", "a b2 d"),
        ("//*[@n = //c/*/@n]", "b2 d"),
        ("//*[@n * 2 - 1 = 8]", "d"), ("//*[@n mod 2 = 1]", "a b2"), ("//*[-@n div 2 <= -1.5]", "b2 d"),
        ("//*[. = 7]", "b3"),
        ("//*[. = 'text7']", "a c"), ("//*[starts-with(@id, 'b')]", "b1 b2 b3"), ("//*[contains(name(), 'r')]", "or"),
        ("//*[substring(@id, 2) = '2']", "b2"), ("//*[substring(@id, 0, 2) = 'o']", "or"),
        ("//*[string-length(@id) = 1]", "a c d"),
        ("//*[substring-before(@n, '.') = 4 and substring-after(@n, '.') = 5]", "d"),
        ("//*[normalize-space(@s) = 'x y']", "b1"),
        ("//*[translate(@id, 'b1', 'B') = 'B']", "b1"), ("//*[concat(local-name(), @n, 1 + 1) = 'b32']", "b2"),
        ("//*[sum(*/@n) = 7.5]", "c"), ("//*[round(@n) = 5][floor(@n) = 4][ceiling(@n) = 5]", "d"),
        ("//*[@s = true()]", "b1"),
        ("//b[number(@n) - 1]", "b1"), ("//*[@*='or']", "or"), ("//comment() | id('a')", ""),
        ("( / a / c ) [ @id ]", "c"),
    ]

    @Test(arguments: table) func expressionsSelectTheSameElementsAsXmllint(expression: String, ids: String) throws {
        let root = try XMLElement(parsing: Self.text)
        #expect(try root.select(xpath: expression).compactMap { root.element(at: $0).id }.joined(separator: " ") == ids)
    }

    @Test(arguments: [
        "", "//b[", "/a/", "//", "$x", "n:a", "//b[none()]", "//b[not()]", "1/a", "'a", "count(//b)", "a b",
    ])
    func invalidOrUnsupportedExpressionIsRejected(expression: String) throws {
        let failure = #expect(throws: XMLFailure.self) { try XMLElement(parsing: Self.text).select(xpath: expression) }
        #expect(failure?.code == .expression)
    }

    @Test func excludingElementsFromAnXPathSearchDoesNotShiftTheIndexesOfTheirSiblings() throws {
        let document = XPathDocument(try XMLElement(parsing: Self.text)) { $0.id == "b1" || $0.id == "b2" }
        var budget = WorkBudget.unlimited
        #expect(try document.select(xpath: "//b", budget: &budget) == [[1, 2]])
    }

    @Test func excessivelyComplexXPathExpressionIsRejected() throws {
        let document = XPathDocument(XMLElement("a", children: Array(repeating: XMLElement("b"), count: 200)))
        var budget = WorkBudget(steps: 20_000)
        #expect(try document.select(xpath: "//b", budget: &budget).count == 200)
        let failure = #expect(throws: XMLFailure.self) { try document.select(xpath: "//b[string(/)]", budget: &budget) }
        #expect(failure?.code == .limitExceeded)
        func nested(_ depth: Int) -> String {
            String(repeating: "(", count: depth) + "/a" + String(repeating: ")", count: depth)
        }
        #expect(try document.root.select(xpath: nested(23)) == [[]])
        #expect(throws: XMLFailure.self) { try document.root.select(xpath: nested(24)) }
    }
}
