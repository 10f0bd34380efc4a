import Foundation
import TestSupport
import Testing

/// The rules for the tests themselves.
@Suite struct TestRules {
    private let files = (FileManager.default.subpaths(atPath: checkout + "/Tests/unit") ?? []).filter {
        $0.hasSuffix(".swift") && !$0.hasPrefix("TestSupport/") && !$0.hasPrefix("SourceTests/")
    }

    private func files(containing text: String) throws -> [String] {
        try files.filter {
            try String(contentsOfFile: "\(checkout)/Tests/unit/\($0)", encoding: .utf8)[...].includes(text)
        }
    }

    /// Otherwise, nothing would run more than its first case.
    @Test func everySweepIsAlsoAnOptimizedTest() throws {
        let shared = checkout + "/Tests/slow/Shared/"
        let linked = try FileManager.default.contentsOfDirectory(atPath: shared).map {
            try FileManager.default.destinationOfSymbolicLink(atPath: shared + $0)
        }
        let sweeps = try files(containing: " sweep(")
        #expect(!sweeps.isEmpty)
        for file in sweeps { #expect(linked.contains("../../unit/" + file), "add a link in Tests/slow/Shared") }
    }

    @Test func testsFindTheirFilesThroughTheCheckout() throws {
        #expect(try files(containing: "#filePath") == [], "use TestSupport's checkout")
    }
}
