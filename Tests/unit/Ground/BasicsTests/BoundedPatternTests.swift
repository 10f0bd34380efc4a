import Basics
import Testing

@Suite struct BoundedPatternTests {
    private static let texts = [
        "", "a", "b", "ab", "abab", "aab", "node1", "node12", "NODE-3", "fail-count-web#start_0", "a b", "a]", "a-",
        "x)",
    ]

    @Test(arguments: [
        "", "a", "^a$", "^(ab)+$", "^(a|b)*$", "a|^$", "^a{2}b", "^a{1,2}b$", "^a{,1}b", "(ab){2,}", "^a?b?$",
        "node[0-9]+$",
        "^[^a-m]", "[[:upper:]]-[[:digit:]]", "[]]", "a[x-]", "^fail-count-.*#", "\\.", "\\w\\W\\w", "\\<b", "a\\>",
        "a\\b",
        "x)", "(|a)b", "[[.a.]]b", "[", "(a", "a{2,1}", "[b-a]", "[[:none:]]", "a\\",
    ])
    func regexMatchingAgreesWithTheCLibrary(pattern: String) {
        let ours = try? BoundedPattern(pattern)
        guard let theirs = PatternExpression(pattern) else {
            #expect(ours == nil)
            return
        }
        for text in Self.texts {
            let expected = theirs.captures(in: text) != nil
            #expect(ours?.matches(text) == expected, "\(text)")
        }
    }

    @Test func oversizedPatternsAndBackreferencesAreRejected() {
        let nested = String(repeating: "(", count: 40) + "a" + String(repeating: ")", count: 40)
        for pattern in [String(repeating: "a", count: 5000), "a{5000}", "(a{70}){70}", nested] {
            #expect(throws: BoundedPattern.Failure.tooLarge) { try BoundedPattern(pattern) }
        }
        #expect(throws: BoundedPattern.Failure.backReference) { try BoundedPattern("(a)\\1") }
    }
}
