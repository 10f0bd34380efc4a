import Testing

@testable import XMLTree

/// Parsing with libxml2. A document type declaration that only gives a name has no effect.
struct Libxml2ParsingTests {
    private static let documents = [
        "<a/>",
        "<a b=\"1 &amp; 2 &#38; &lt;&#x41;&quot;&apos;&gt;\" c=''/>",
        "<a b='&#38;amp; &amp;#38; line&#10;end'/>",
        "<a>  text <!-- no --> more  <b/>\n  <c>x</c>\n tail </a>",
        "<a>one<![CDATA[ & two ]]>three &amp; four&#9;</a>",
        "<a> <![CDATA[  ]]> </a>",
        "<a><?target data?> <b/>  <!-- x -->  </a>",
        "<n:a xmlns:n='urn:x' n:b='1' c='2'><n:d/></n:a>",
        "<n:a n:b='1'><m:c/></n:a>",
        "<a xml:lang='en' xmlns='urn:y'><b/></a>",
        "<a>\n<b\n c='1'/>\n\n<d/></a>",
        "<a b='grün € 😀'>é</a>",
        "<a b='a long value that repeats itself' c='a long value that repeats itself' d='a long value that differs.....'/>",
    ]

    @Test(arguments: documents)
    func doctypeWithoutInternalDeclarationsIsIgnored(_ text: String) throws {
        let plain = try XMLElement(parsing: text)
        let declared = try XMLElement(parsing: "<!DOCTYPE a SYSTEM 'a.dtd' >" + text)
        #expect(plain == declared)
        #expect(lines(plain) == lines(declared))
    }

    @Test func doctypeWithEntityDeclarationsIsRejected() {
        let failure = #expect(throws: XMLFailure.self) {
            try XMLElement(parsing: "<!DOCTYPE a [<!ENTITY e 'value'>]><a b='&e;'/>")
        }
        #expect(failure?.message.contains("DOCTYPE") == true)
    }

    @Test(arguments: documents)
    func untrustedInputWithAnyDoctypeIsRejected(_ text: String) throws {
        #expect(try XMLElement(parsingUntrusted: Array(text.utf8)) == XMLElement(parsing: text))
        #expect(throws: XMLFailure.self) { try XMLElement(parsingUntrusted: Array(("<!DOCTYPE a>" + text).utf8)) }
    }

    @Test func untrustedInputIsAlwaysDecodedAsUTF8() throws {
        let wide: [UInt8] = [0xFF, 0xFE, 0x3C, 0, 0x61, 0, 0x2F, 0, 0x3E, 0]  // <a/> in UTF-16
        #expect(throws: XMLFailure.self) { try XMLElement(parsingUntrusted: wide) }
        let declared = "<?xml version='1.0' encoding='ISO-8859-1'?><a b='ü'/>"
        #expect(try XMLElement(parsingUntrusted: Array(declared.utf8))["b"] == "ü")
    }

    @Test func untrustedElementWithOver500AttributesIsRejected() throws {
        func element(_ count: Int) -> [UInt8] {
            Array(("<a" + (0..<count).map { " a\($0)='\">'" }.joined() + "/>").utf8)
        }
        #expect(try XMLElement(parsingUntrusted: element(500)).attributes.count == 500)
        let failure = #expect(throws: XMLFailure.self) { try XMLElement(parsingUntrusted: element(501)) }
        #expect(failure?.code == .limitExceeded)
    }

    @Test func truncatedOrMalformedXMLIsRejected() {
        #expect(throws: XMLFailure.self) { try XMLElement(parsing: "<a><b>") }
        #expect(throws: XMLFailure.self) { try XMLElement(parsing: "<a b='&unknown;'/>") }
        #expect(throws: XMLFailure.self) { try XMLElement(parsing: "<a/><b/>") }
        #expect(throws: XMLFailure.self) { try XMLElement(parsing: "<!-- nothing -->") }
    }

    @Test func excessiveNestingIsRejectedWithTheLineNumber() throws {
        let text = String(repeating: "<a>\n", count: XMLLimits.depth + 1)
        let failure = #expect(throws: XMLFailure.self) {
            try XMLElement(parsing: text + String(repeating: "</a>", count: XMLLimits.depth + 1))
        }
        #expect(failure?.code == .limitExceeded)
        #expect(failure?.line == XMLLimits.depth + 1)
    }

    private func lines(_ element: XMLElement) -> [Int32] { [element.line] + element.children.flatMap(lines) }
}
