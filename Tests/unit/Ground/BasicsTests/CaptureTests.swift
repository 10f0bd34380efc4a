import Basics
import Testing

@Suite struct CaptureTests {
    @Test(arguments: [
        "^web-(.*)$", "([a-z]+)-?([0-9]*)", "(.*)-(.*)", "(db|db-main)", "^(x)?(web)", "((e)|(b))+", "b\\d", "[0-9]+$",
        "",
    ])
    func capturesAreThoseOfTheCLibrary(pattern: String) throws {
        let bounded = try BoundedPattern(pattern, isForCaptures: true)
        guard let reference = PatternExpression(pattern) else { throw BoundedPattern.Failure.invalid }
        for text in ["web-1", "db-main-22", "web1", "webd", "x", ""] {
            let expected = reference.captures(in: text)
            #expect(bounded.captures(in: text).map { Array($0.prefix(expected?.count ?? 0)) } == expected, "\(text)")
        }
    }
}
