import Glibc
import Linux
import Testing

/// A directory that is removed when the test ends.
final class TemporaryDirectory {
    let path: String

    init() throws {
        var template = Array("/tmp/lockstep-system-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    deinit { _ = try? Subprocess("/bin/rm", ["-rf", path]).run() }
}

private func status(_ path: String) -> stat {
    var status = stat()
    lstat(path, &status)
    return status
}

@Suite struct FileTests {
    let directory: TemporaryDirectory
    var path: String { directory.path + "/file" }

    init() throws { directory = try TemporaryDirectory() }

    @Test func readingFileLargerThanTheLimitFails() throws {
        let content = (0..<200_000).map { UInt8(truncatingIfNeeded: $0) }
        try File.write(content, to: path)
        #expect(try File.read(path) == content)
        #expect(try File.read(path, limit: content.count) == content)
        #expect(throws: SystemCallFailure("cannot read \(path)", code: EFBIG)) {
            try File.read(path, limit: content.count - 1)
        }
        let start = try File.input(path).read(upTo: 3)
        #expect(start == [0, 1, 2])
    }

    private static let systemFile = "/sys/devices/system/cpu/online"

    @Test(.enabled(if: File.isRegular(systemFile))) func limitAppliesToTheContentOfAFileInSysfs() throws {
        #expect(try File.readText(Self.systemFile, limit: 256).first == "0")
    }

    @Test func errorsIncludeThePathAndErrno() {
        #expect(throws: SystemCallFailure("cannot open \(path)", code: ENOENT)) { try File.read(path) }
        #expect(throws: SystemCallFailure("cannot write /dev/full", code: ENOSPC)) {
            try File.write([1], to: "/dev/full")
        }
    }

    @Test(arguments: [File.Temporary.recreated, .reused, .perProcess])
    func atomicReplaceCreatesNewFileAndLeavesNoTemporaryFile(temporary: File.Temporary) throws {
        try File.write(Array("old and longer".utf8), to: path)
        if temporary != .perProcess { try File.write(Array("left by a crash".utf8), to: path + ".new") }
        let old = try File.input(path)
        try File.replace(path, with: Array("new".utf8), via: temporary)
        let oldContent = try old.readAll()
        #expect(oldContent == Array("old and longer".utf8))
        #expect(try File.readText(path) == "new")
        #expect(Directory.names(in: directory.path) == ["file"])
    }

    @Test func failedReplaceKeepsTheOldFile() throws {
        try File.write([1], to: path)
        try #require(symlink("/dev/full", path + ".new") == 0)
        #expect(throws: SystemCallFailure.self) { try File.replace(path, with: [2], via: .reused) }
        #expect(try File.read(path) == [1])
        #expect(Directory.names(in: directory.path) == ["file"])
    }

    @Test func replaceDoesNotFollowSymlinkAtTheTemporaryPath() throws {
        let victim = directory.path + "/victim"
        try File.write([1], to: victim)
        for name in [path + ".new", path + ".new.\(getpid())"] { try #require(symlink(victim, name) == 0) }
        try File.replace(path, with: [2])
        #expect(throws: SystemCallFailure.self) { try File.replace(path, with: [3], via: .perProcess) }
        #expect(try File.read(victim) == [1])
    }

    @Test func replacingAFileAppliesTheRequestedPermissionPolicy() throws {
        try File.replace(path, with: [1], permissions: .preserved(orNew: 0o666))
        #expect(status(path).st_mode & 0o777 == 0o666)
        let group = geteuid() == 0 ? 4711 : getegid()
        try #require(chown(path, geteuid(), group) == 0)
        let cases: [(before: mode_t, isSecret: Bool, after: mode_t)] = [
            (0o600, false, 0o600), (0o664, false, 0o664), (0o644, true, 0o640),
        ]
        for (before, isSecret, after) in cases {
            chmod(path, before)
            try File.replace(path, with: [2], permissions: .preserved(orNew: 0o644, isSecret: isSecret))
            #expect(status(path).st_mode & 0o777 == after && status(path).st_gid == group)
        }
        try File.replace(path, with: [3], permissions: .exactly(0o400))
        #expect(status(path).st_mode & 0o777 == 0o400 && status(path).st_gid == getegid())
    }

    @Test func directoryEntriesAreListedInSortedOrder() throws {
        let inner = directory.path + "/a/b"
        try Directory.create(inner + "/subdirectory", mode: 0o700, isDurable: true)
        #expect(status(inner + "/subdirectory").st_mode & 0o777 == 0o700)
        for name in ["b", "a", ".c"] { try File.write([], to: inner + "/" + name) }
        #expect(Directory.names(in: inner) == [".c", "a", "b", "subdirectory"])
        #expect(Directory.regularFiles(in: inner) == [".c", "a", "b"].map { inner + "/" + $0 })
        #expect(Directory.regularFiles(in: inner + "/missing").isEmpty)
        try #require(symlink(inner, path) == 0)
        #expect(Directory.names(in: path).count == 4 && Directory.names(in: path, followingLink: false).isEmpty)
    }
}
