import Basics
import JSONText
import TestSupport
import Testing

@testable import WebUI

@Suite struct MetricsTextTests {
    /// The three escapes of a label are those of JSON, which also needs one for CR and for the tab.
    @Test func labelStaysOnItsLineAndReadsBack() throws {
        var random = SeededGenerator(seed: 1)
        for _ in 0..<500 {
            let value = awkwardText { random.below($0) }
            var metrics = MetricsText()
            metrics.add(["a": value], 1.0)
            #expect(metrics.text.utf8.count { $0 == 10 } == 1)
            let label = String(metrics.text.unicodeScalars.dropFirst(3).dropLast(4))
            let read = try JSON(parsing: "[\(label.escaping(["\r": "\\r", "\t": "\\t"]))]".utf8).array?.first?.string
            #expect(read.map { Array($0.utf8) } == Array(value.utf8))
        }
    }
}
