import Testing

@testable import XMLTree

/// The fast parser must produce the same tree as libxml2, and must not accept anything that libxml2 rejects.
struct FastXMLParserTests {
    private static let ordinary = [
        "<a/>",
        "<?xml version=\"1.0\"?>\n<a b = '1'\tc=\"\"  />\n<!-- end -->\n",
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?><a-1.b_c></a-1.b_c >",
        "<a b=\"1 &amp; 2 &lt;&quot;&apos;&gt;\" c='two\nlines\tand a tab'/>",
        "<a>  text &amp; <!-- no --> more  <b/>\n  <c>x</c>\n tail ] > </a>",
        "<a>\n<b\n c='1'\n/>\n\n<d\n>\n text\n</d><e/></a>",
        """
        <cib epoch="1" num_updates="0"><configuration><crm_config/>
          <nodes>
            <node id="1" uname="n1"/><!-- one
            of two --><node id="2" uname="n2"/>
          </nodes></configuration>
          <status><lrm_rsc_op id="web_monitor_10000" transition-key="4:12:0:c2f8b9c1-6d3e-4a0e-9f51-2a4f0f5f7a11"/></status></cib>
        """,
    ]
    private static let others = [
        "", " ", "text", "<a", "<a>", "<a><b></a></b>", "<a/><b/>", "<a/>text", "<a b='1' b='2'/>", "<a b='1'c='2'/>",
        "<a b=1/>",
        "<a b='<'/>", "<a b='&unknown;'/>", "<a b='&#65;'/>", "<a>&#65;</a>", "<a>]]></a>", "<a><![CDATA[x]]></a>",
        "<a b='ü'/>", "<a>ü</a>",
        "<n:a xmlns:n='urn:x'/>", "<a xmlns='urn:x'/>", "<!DOCTYPE a><a/>", "<?target?><a/>", "<a><?target?></a>",
        "<a>\r\n</a>",
        "<!-- a -- b --><a/>", " <?xml version=\"1.0\"?><a/>", "<1/>", "<a/", "<a></a", "</a>", "<a\u{1}/>",
        "<a b='\u{1}'/>",
    ]

    private func read(_ bytes: [UInt8]) -> XMLElement? { bytes.withUnsafeBytes { FastXMLParser.read($0) } }

    private func readByLibrary(_ bytes: [UInt8]) -> XMLElement? {
        bytes.withUnsafeBytes { bytes in
            guard let start = bytes.bindMemory(to: CChar.self).baseAddress else { return nil }
            return try? parseByLibrary(start, Int32(bytes.count))
        }
    }

    private func lines(_ element: XMLElement) -> [Int32] { [element.line] + element.children.flatMap(lines) }

    @Test(arguments: ordinary)
    func ordinaryXMLYieldsTheSameTreeAsLibxml2(_ text: String) throws {
        let element = try #require(read(Array(text.utf8)))
        let other = try #require(readByLibrary(Array(text.utf8)))
        #expect(element == other)
        #expect(lines(element) == lines(other))
    }

    @Test(arguments: others)
    func unusualOrMalformedXMLFallsBackToLibxml2(_ text: String) { #expect(read(Array(text.utf8)) == nil) }

    @Test func excessiveNestingFallsBackToLibxml2() {
        let text =
            String(repeating: "<a>", count: XMLLimits.depth + 1) + String(repeating: "</a>", count: XMLLimits.depth + 1)
        #expect(read(Array(text.utf8)) == nil)
    }

    /// Damage of all kinds: whatever is still read must be what libxml2 makes of it.
    @Test func fastParserAgreesWithLibxml2OnAnyMutatedXMLThatItAccepts() {
        var state: UInt64 = 0x5EED
        func draw(_ count: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int((state >> 33) % UInt64(count))
        }
        let pieces = [
            "<", ">", "/", "&", ";", "\"", "'", "=", " ", "\n", "-->", "<!--", "]]>", "&amp;", "x", "b='1'", "</a>",
            "<a>", "\r", "?", ":", "-",
        ]
        .map { Array($0.utf8) }
        var readCount = 0
        for _ in 0..<20_000 {
            var bytes = Array(Self.ordinary[draw(Self.ordinary.count)].utf8)
            for _ in 0...draw(3) {
                let place = draw(bytes.count + 1)
                if draw(3) == 0, place < bytes.count {
                    bytes.removeSubrange(place..<min(bytes.count, place + 1 + draw(4)))
                } else {
                    bytes.insert(contentsOf: pieces[draw(pieces.count)], at: place)
                }
            }
            guard let element = read(bytes) else { continue }
            readCount += 1
            let other = readByLibrary(bytes)
            guard element == other, other.map(lines) == lines(element) else {
                Issue.record(
                    "read otherwise than by libxml2: \(String(decoding: bytes, as: UTF8.self).debugDescription)")
                return
            }
        }
        #expect(readCount > 1000)
    }
}
