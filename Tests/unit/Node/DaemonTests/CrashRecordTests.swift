import Basics
import Linux
import ResourceHost
import Testing

@testable import Daemon

@Suite struct CrashRecordTests {
    private let directory: TemporaryDirectory
    private var report: String { directory.path + "/report" }

    init() throws { directory = try TemporaryDirectory() }

    @discardableResult private func start(at seconds: Int, boot: UInt64 = 1) throws -> CrashRecord {
        try CrashRecord(
            journal: ActionJournal(directory: directory.path, boot: boot), report: report,
            now: .origin + .seconds(seconds))
    }

    @Test func neitherAnExitNorARebootIsACrash() throws {
        try start(at: 0).close()
        #expect(try start(at: 1).reportOfPredecessor == nil)
        #expect(try start(at: 2).reportOfPredecessor == report)
        #expect(try start(at: 3, boot: 2).reportOfPredecessor == nil)
    }

    @Test func fifthCrashInTwoMinutesKeepsTheDaemonDownUntilItIsStartedAgain() throws {
        for second in stride(from: 0, through: 310, by: 31) { try start(at: second) }
        #expect(throws: DaemonFailure.self) { try start(at: 311) }
        #expect(try File.readText(report).hasPrefix("lockstepd, process"))
        try start(at: 312)
    }
}
