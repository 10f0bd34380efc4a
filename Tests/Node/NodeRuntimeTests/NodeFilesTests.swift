import ClusterTypes
import EventLoop
import Glibc
import Testing
import XMLTree

@testable import NodeRuntime

struct NodeFilesTests {
    @Test("a file is replaced whole, and a directory made with its parents")
    func replacing() throws {
        let directory = try TemporaryDirectory()
        try FileAccess.makeDirectory(directory.path + "/a/b/c", mode: 0o700)
        let path = directory.path + "/a/b/c/file"
        try FileAccess.replace(path, with: Array("old".utf8))
        try FileAccess.replace(path, with: Array("new content".utf8))
        #expect(try FileAccess.read(path, limit: 100) == Array("new content".utf8))
        #expect(throws: SystemCallFailure.self) { _ = try FileAccess.read(path, limit: 5) }
    }

    @Test("a replaced file keeps its mode and owner, but a secret is never readable by all")
    func access() throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/file"
        try FileAccess.replace(path, with: [1])
        let group = geteuid() == 0 ? 4711 : getegid()
        try #require(chown(path, geteuid(), group) == 0)
        let cases: [(before: mode_t, isSecret: Bool, after: mode_t)] = [
            (0o600, false, 0o600), (0o664, false, 0o664), (0o644, true, 0o640),
        ]
        for (before, isSecret, after) in cases {
            chmod(path, before)
            try FileAccess.replace(path, with: [2], mode: 0o644, isSecret: isSecret)
            var status = stat()
            #expect(stat(path, &status) == 0 && status.st_mode & 0o777 == after && status.st_gid == group)
        }
    }

    @Test("scheduler inputs are compressed and limited by size")
    func inputSize() throws {
        let directory = try TemporaryDirectory()
        var archive = InputArchive(folder: directory.path, sizeLimit: 1)
        let document = XMLElement("cib", children: Array(repeating: XMLElement("primitive"), count: 1000))
        for number: UInt64 in 1...3 {
            archive.keep(document, number: number, series: .ordinary, limit: 500, at: WallTime(seconds: 0))
        }
        #expect(FileAccess.regularFiles(in: directory.path) == [directory.path + "/pe-input-3.bz2"])
        #expect(try FileAccess.read(directory.path + "/pe-input-3.bz2", limit: 1000).starts(with: "BZh".utf8))
    }

    @Test("a folder's regular files are listed by name, without folders")
    func listing() throws {
        let directory = try TemporaryDirectory()
        try FileAccess.makeDirectory(directory.path + "/d/folder", mode: 0o700)
        for name in ["b", "a", ".c"] { try FileAccess.replace(directory.path + "/d/\(name)", with: []) }
        let names = [".c", "a", "b"].map { directory.path + "/d/" + $0 }
        #expect(FileAccess.regularFiles(in: directory.path + "/d") == names)
        #expect(FileAccess.regularFiles(in: directory.path + "/none").isEmpty)
    }

    @Test("a second daemon on one node is refused, and told which process has it")
    func lock() throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/lock"
        let first = try NodeLock(path: path)
        let failure = #expect(throws: DaemonFailure.self) { _ = try NodeLock(path: path) }
        #expect(failure?.status == .unavailable)
        #expect(failure?.description.contains("process \(getpid())") == true)
        withExtendedLifetime(first) {}
    }

    @Test("the lock goes with its owner")
    func release() throws {
        let directory = try TemporaryDirectory()
        do { _ = try NodeLock(path: directory.path + "/lock") }
        _ = try NodeLock(path: directory.path + "/lock")
    }

    @Test("recorded schedules are numbered on from the last one that is kept")
    func numbering() throws {
        let directory = try TemporaryDirectory()
        #expect(InputArchive(folder: directory.path).lastNumber == nil)
        let inputs: [(UInt64, InputSeries)] = [(3, .ordinary), (9, .ordinary), (10, .warning), (11, .ordinary)]
        for (number, series) in inputs {
            // Another process each time, as after a crash.
            var archive = InputArchive(folder: directory.path)
            archive.keep(XMLElement("cib"), number: number, series: series, limit: 2, at: WallTime(seconds: 0))
        }
        try FileAccess.replace(directory.path + "/pe-input-x.xml", with: [])
        #expect(InputArchive(folder: directory.path).lastNumber == 11)
        let names = FileAccess.regularFiles(in: directory.path).map { $0.split(separator: "/").last ?? "" }
        #expect(names == ["pe-input-11.bz2", "pe-input-9.bz2", "pe-input-x.xml", "pe-warn-10.bz2"])
        #expect(InputArchive(folder: directory.path + "/none").lastNumber == nil)
    }

    @Test("bad configurations are refused with the place and what was expected")
    func configuration() throws {
        let directory = try TemporaryDirectory()
        var options = DaemonOptions()
        options.root = directory.path
        let missing = #expect(throws: DaemonFailure.self) { _ = try NodeSettings(options) }
        #expect(missing?.status == .noInput)
        try FileAccess.makeDirectory(directory.path + "/etc", mode: 0o755)
        let path = directory.path + "/etc/corosync.conf"
        try FileAccess.replace(path, with: Array("totem {\n version: 2\n token: soon\n}\n".utf8))
        let wrong = #expect(throws: DaemonFailure.self) { _ = try NodeSettings(options) }
        #expect(wrong?.status == .configuration)
        #expect(wrong?.description.contains("\(path):3") == true)
    }
}
