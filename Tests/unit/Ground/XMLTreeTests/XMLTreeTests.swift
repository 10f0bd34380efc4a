import Testing
import XMLTree

@Suite struct XMLParsingTests {
    @Test func parserPreservesAttributeOrderAndLineNumbers() throws {
        let root = try XMLElement(parsing: "<a>\n  <b z='1' y='&lt;&quot;&#10;'/>\n  <!-- no -->\n</a>")
        #expect(root.children.count == 1)
        #expect(root.children[0].attributes == [.init("z", "1"), .init("y", "<\"\n")])
        #expect(root.children[0].line == 2)
    }

    @Test func malformedXMLIsRejectedWithTheLineNumber() {
        #expect { try XMLElement(parsing: "<a>\n<b>\n</a>") } throws: { error in
            (error as? XMLFailure)?.code == .malformed && ((error as? XMLFailure)?.line ?? 0) >= 2
        }
        #expect(throws: XMLFailure.self) { try XMLElement(parsing: "") }
    }

    @Test func excessiveNestingIsRejected() {
        let deep = String(repeating: "<a>", count: 251) + String(repeating: "</a>", count: 251)
        #expect { try XMLElement(parsing: deep) } throws: { _ in true }
    }

    @Test func serializedTreeParsesBackUnchanged() throws {
        let root = XMLElement("a", ["x": "<&>\"\t\n\r"], children: [XMLElement("b", text: "1 < 2")])
        #expect(try XMLElement(parsing: root.formatted()) == root)
        #expect(try XMLElement(parsing: root.compact()) == root)
    }

    @Test func commentsKeepTheirPositionsThroughEditsAndSerialization() throws {
        let text = "<a><!-- 1 --><b/><!--2--><!--3--><c><!--4--></c><!--5--></a>"
        var root = try XMLElement(parsing: text)
        #expect(root.compact() == text)
        #expect(try XMLElement(parsing: root.formatted()) == root)
        root.removeChild(at: 0)
        root.insert(.element(XMLElement("d")), at: 3)
        root.append(.element(XMLElement("e")))
        #expect(root.compact() == "<a><!-- 1 --><!--2--><!--3--><d/><c><!--4--></c><!--5--><e/></a>")
        root.comments = ["-a--b-"]
        #expect(root.compact() == "<a><!---a- -b- --><d/><c><!--4--></c><e/></a>")
        #expect(try XMLElement(parsing: root.compact()).children.count == 3)
    }
}

@Suite struct MessageDigestTests {
    @Test func md5DigestMatchesTheKnownTestVector() {
        #expect(md5Digest(of: Array("abc".utf8)) == "900150983cd24fb0d6963f7d28e17f72")
    }
}
