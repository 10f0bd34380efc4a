import Basics
import Testing
import XMLTree

/// What is printed reads back as the same tree.
@Suite struct XMLRoundTripTests {
    private static let pieces = [
        "a", " ", "\t", "\n", "\r", "\r\n", "-", "--", "-->", "<!--", "<", ">", "&", "&amp;", "&#38;", "\"", "'", "]]>",
        "\\", "ü", "\u{301}", "\u{7F}", "\u{85}", "\u{A0}", "\u{BF}", "\u{2028}", "\u{FEFF}", "\u{FFFD}", "😀",
    ]

    private func text(_ generator: inout SeededGenerator) -> String {
        (0..<generator.below(6)).map { _ in Self.pieces[generator.below(Self.pieces.count)] }.joined()
    }

    /// - Parameter comment: Makes a comment from random text.
    private func element(_ generator: inout SeededGenerator, depth: Int = 0, comment: (String) -> String) -> XMLElement
    {
        var element = XMLElement("e\(generator.below(3))")
        for index in 0..<generator.below(3) { element["a\(index)"] = text(&generator) }
        // Text that is only white space counts as indentation.
        if generator.chance(0.3) { element.text = text(&generator) + "t" + text(&generator) }
        for _ in 0..<(depth < 3 ? generator.below(4) : 0) {
            let isComment = generator.chance(0.3)
            element.append(
                isComment
                    ? .comment(comment(text(&generator)))
                    : .element(self.element(&generator, depth: depth + 1, comment: comment)))
        }
        return element
    }

    @Test func randomTreesReadBackUnchanged() throws {
        for seed in UInt64(0)..<500 {
            var generator = SeededGenerator(seed: seed)
            let root = element(&generator) { text in
                "-" + String(String.UnicodeScalarView(text.unicodeScalars.filter { $0 != "-" && $0 != "\r" })) + "c"
            }
            for text in [root.formatted(), root.compact()] {
                #expect(try XMLElement(parsing: text) == root, "seed \(seed)")
                #expect(try XMLElement(parsingUntrusted: Array(text.utf8)) == root, "seed \(seed)")
            }
        }
    }

    /// XML has no way to write `--` or a carriage return in a comment, so they change on their way into a CIB.
    @Test func anyCommentIsStableAfterItHasBeenWrittenOnce() throws {
        for seed in UInt64(0)..<200 {
            var generator = SeededGenerator(seed: seed)
            let root = element(&generator) { $0 }
            let stored = try XMLElement(parsing: root.compact())
            #expect(stored.elementCount == root.elementCount && stored.compact() == root.compact(), "seed \(seed)")
            #expect(try XMLElement(parsing: stored.formatted()) == stored, "seed \(seed)")
        }
    }

    @Test func forbiddenCharactersAreExactlyThoseThatDoNotReadBack() throws {
        for scalar in (Array(0..<0x100) + Array(0xFFFC...0x10000)).compactMap({ Unicode.Scalar(UInt32($0)) }) {
            let element = XMLElement("a", ["b": String(scalar)])
            let readsBack = try XMLElement(parsing: element.compact()) == element
            #expect(XMLText.forbiddenCharacter(in: String(scalar)) == (readsBack ? nil : scalar))
        }
    }
}
