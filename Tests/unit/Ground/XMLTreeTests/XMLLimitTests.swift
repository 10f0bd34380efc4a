import Testing

@testable import XMLTree

@Suite struct XMLLimitTests {
    private func failure(_ text: String) -> XMLFailure? {
        #expect(throws: XMLFailure.self) { try XMLElement(parsing: text) }
    }

    /// An ASCII value is for the fast parser, and the other one for libxml2.
    @Test(arguments: ["u", "ü"])
    func attributesOfOneElementAreLimitedExceptInTheDaemonsOwnText(value: String) throws {
        func text(_ count: Int) -> String { "<a>\n<b" + (0..<count).map { " a\($0)='\(value)'" }.joined() + "/></a>" }
        #expect(try XMLElement(parsing: text(500)).children[0].attributes.count == 500)
        #expect(failure(text(501))?.description == "line 2: more than the limit of 500 attributes in one element")
        #expect(try XMLElement(parsingOwn: Array(text(501).utf8)).children[0].attributes.count == 501)
    }

    @Test func namespaceDeclarationsAreLimited() {
        let text = "<a>" + String(repeating: "<b xmlns:n='urn:x'/>", count: 501) + "</a>"
        #expect(failure(text)?.message.contains("500 namespace declarations") == true)
    }

    @Test(arguments: ["<bN/>", "<b cN = ''/>"])
    func differentNamesAreLimited(template: String) {
        let elements = (0..<XMLLimits.names).map { template.replacing("N", with: String($0)) }
        #expect(failure("<a>\(elements.joined())</a>")?.message.contains("10000 different names") == true)
    }

    @Test func valuesAndCommentsDoNotCountAsNames() throws {
        let elements = (0...XMLLimits.names).map { "<!--c\($0) d\($0)'s--><b c='x\($0)=1'>t\($0)=1</b>" }
        #expect(try XMLElement(parsing: "<a>\(elements.joined())</a>").children.count == elements.count)
    }

    @Test func tagsAreLimited() {
        #expect(failure(String(repeating: "<", count: XMLLimits.tags + 1))?.message.contains("2000000 tags") == true)
    }

    @Test(arguments: [
        "<a v='x&marlin;'/>", "<a v='x' marlin'/>", "<a><!-- marlin -- --></a>", "<a><b v='x<marlin'/></a>",
        "<a><![CDATA[marlin and more", "<a><!-- ä marlin and more",
    ])
    func syntaxErrorQuotesNoValueOrComment(text: String) throws {
        let message = try #require(failure(text)).message
        #expect(!message.contains("marlin") && !message.contains("\n"))
    }

    @Test func syntaxErrorIsTheFirstOneAndShort() throws {
        let error = try #require(failure("<a>\n<\(String(repeating: "b", count: 40_000))></c>\n\n"))
        #expect(error.line == 2 && error.message.hasPrefix("Opening and ending tag mismatch"))
        #expect(error.message.count < 200)
    }
}
