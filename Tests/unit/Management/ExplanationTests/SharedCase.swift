import Basics
import Foundation
import Scheduler
import XMLTree

/// CIBs recorded from Pacemaker's scheduler. They are not part of the repository; `make test-recorded` passes their
/// directory in `LOCKSTEP_CASES` and runs the tests whose names end in `InCases`.
enum SharedCase {
    private static let root = ProcessInfo.processInfo.environment["LOCKSTEP_CASES"]
    private static let directory = (root ?? "") + "/xml"

    static var isAvailable: Bool { root != nil }

    /// The names of all cases, or of those that begin with one of some words.
    static func names(beginning words: [String] = []) -> [String] {
        guard let files = try? FileManager.default.contentsOfDirectory(atPath: directory) else { return [] }
        return files.filter { $0.hasSuffix(".xml") }.map { String($0.dropLast(4)) }
            .filter { name in words.isEmpty || words.contains { name.hasPrefix($0) } }.sorted()
    }

    static func input(_ name: String) throws -> SchedulerInput {
        let text = try Data(contentsOf: URL(filePath: "\(directory)/\(name).xml"))
        var cib = try XMLElement(parsing: Array(text))
        if cib.child("status") == nil { cib.children.append(XMLElement("status")) }
        let now = cib["execution-date"].flatMap { Int64($0) } ?? 1_700_000_000
        return SchedulerInput(cib: cib, now: WallTime(seconds: now), options: SchedulerOptions(isSanitized: true))
    }
}
