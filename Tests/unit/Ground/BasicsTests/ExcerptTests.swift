import Basics
import Testing

@Suite struct ExcerptTests {
    @Test func excerptIsTheStartOfTheFirstLine() {
        #expect(Excerpt.of("grün") == "grün")
        #expect(Excerpt.of("one\r\ntwo") == "one...")
        #expect(Excerpt.of("abcdef", length: 3) == "abc...")
        // A single `Character` can be of any size.
        #expect(Excerpt.of("e" + String(repeating: "\u{301}", count: 10_000)).utf8.count < 300)
    }

    @Test func messageKeepsItsStartAndEnd() {
        let umlauts = String(repeating: "ä", count: 500)
        #expect(Excerpt.ofMessage(umlauts) == umlauts)
        #expect(Excerpt.ofMessage("x=\"a\nb\r\nc\": expected a number") == "x=\"a...c\": expected a number")
        let long = Excerpt.ofMessage("x=" + String(repeating: "y", count: 100_000) + ": expected a number")
        #expect(long.hasPrefix("x=y") && long.hasSuffix("y: expected a number") && long.count < 700)
    }
}
