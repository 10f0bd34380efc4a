import Basics
import Glibc
import Linux
import Testing
import XMLTree

@testable import Daemon

struct NodeFilesTests {
    @Test func schedulerInputsAreCompressedAndPrunedBySize() throws {
        let directory = try TemporaryDirectory()
        var archive = SchedulerInputArchive(directory: directory.path, sizeLimit: 1)
        let document = XMLElement("cib", children: Array(repeating: XMLElement("primitive"), count: 1000))
        for number: UInt64 in 1...3 {
            archive.keep(document, number: number, series: .ordinary, limit: 500, at: WallTime(seconds: 0))
        }
        #expect(Directory.regularFiles(in: directory.path) == [directory.path + "/pe-input-3.bz2"])
        #expect(try File.read(directory.path + "/pe-input-3.bz2", limit: 1000).starts(with: "BZh".utf8))
    }

    @Test func secondDaemonIsRefusedWithThePIDOfTheLockHolder() throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/lock"
        let first = try NodeLock(path: path)
        let failure = #expect(throws: DaemonFailure.self) { _ = try NodeLock(path: path) }
        #expect(failure?.status == .unavailable)
        #expect(failure?.description.contains("process \(getpid())") == true)
        withExtendedLifetime(first) {}
    }

    @Test func otherUsersCannotOpenTheDaemonLock() throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/lock"
        _ = try NodeLock(path: path)
        var entry = stat()
        #expect(stat(path, &entry) == 0 && entry.st_mode & 0o077 == 0)
    }

    @Test func daemonLockCanBeAcquiredAgainAfterRelease() throws {
        let directory = try TemporaryDirectory()
        do { _ = try NodeLock(path: directory.path + "/lock") }
        _ = try NodeLock(path: directory.path + "/lock")
    }

    @Test func schedulerInputFilesKeepTheirNumberingAcrossRestarts() throws {
        let directory = try TemporaryDirectory()
        #expect(SchedulerInputArchive(directory: directory.path).lastNumber == nil)
        let inputs: [(UInt64, SchedulerInputSeries)] = [
            (3, .ordinary), (9, .ordinary), (10, .warning), (11, .ordinary),
        ]
        for (number, series) in inputs {
            // Another process each time, as after a crash.
            var archive = SchedulerInputArchive(directory: directory.path)
            archive.keep(XMLElement("cib"), number: number, series: series, limit: 2, at: WallTime(seconds: 0))
        }
        try File.replace(directory.path + "/pe-input-x.xml", with: [])
        #expect(SchedulerInputArchive(directory: directory.path).lastNumber == 11)
        let names = Directory.regularFiles(in: directory.path).map { $0.split(separator: "/").last ?? "" }
        #expect(names == ["pe-input-11.bz2", "pe-input-9.bz2", "pe-input-x.xml", "pe-warn-10.bz2"])
        #expect(SchedulerInputArchive(directory: directory.path + "/none").lastNumber == nil)
    }

    @Test func exitStatusDistinguishesAMissingCorosyncConfFromAnInvalidOne() throws {
        let directory = try TemporaryDirectory()
        var options = DaemonOptions()
        options.root = directory.path
        let missing = #expect(throws: DaemonFailure.self) { _ = try NodeSettings(options) }
        #expect(missing?.status == .noInput)
        try Directory.create(directory.path + "/etc", mode: 0o755)
        let path = directory.path + "/etc/corosync.conf"
        try File.replace(path, with: Array("totem {\n version: 2\n token: soon\n}\n".utf8))
        let wrong = #expect(throws: DaemonFailure.self) { _ = try NodeSettings(options) }
        #expect(wrong?.status == .configuration)
        #expect(wrong?.description.contains("\(path):3") == true)
    }
}
