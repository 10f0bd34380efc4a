import Glibc
import Linux
import Testing

@Suite struct PinnedPathTests {
    private let directory: TemporaryDirectory
    private var top: String { directory.path }

    init() throws { directory = try TemporaryDirectory() }

    /// Runs a script next to `root/file` and `user/file`. As root, it can give files to the user with `give`.
    private func prepare(_ script: String) throws {
        let start = """
            cd \(top); umask 022; mkdir root user; echo root >root/file; echo user >user/file
            give() { [ $(id -u) != 0 ] || chown -h 65534 "$@"; }; give user user/file
            """
        try #require(Subprocess("/bin/sh", ["-ec", start + "\n" + script]).run() == .exited(0))
    }

    @Test(
        .enabled(if: geteuid() == 0),
        arguments: [
            ("ln -s ../root/file user/x; give user/x", "user/x"), ("ln -s ../root/file user/x", "user/x"),
            ("ln -s $PWD/root user/x; give user/x", "user/x/file"), ("ln -s root x; give x", "x/file"),
            ("ln -s .. user/x", "user/x"), ("ln root/file user/x", "user/x"),
            ("mkdir -m 1777 tmp; ln root/file tmp/x", "tmp/x"), ("ln -s ../root/new user/x", "user/x"),
            ("ln -s ../root user/x; touch root/\u{301}", "user/x/\u{301}"),
        ])
    func userCannotLeadRootElsewhereWithRoot(script: String, path: String) throws {
        try prepare(script)
        for creation in [PinnedPath.Creation.file, .directories] {
            #expect(throws: PinnedPath.Refusal.self) { try PinnedPath.lookUp("\(top)/\(path)", creating: creation) }
        }
        #expect(access(top + "/root/new", F_OK) != 0)
    }

    @Test(
        .enabled(if: geteuid() == 0),
        arguments: [
            ("ln -s root x", "x/file"), ("mkdir live; ln -s ../root/file live/x", "live/x"), ("ln root/file x", "x"),
            ("ln -s $PWD/user user/x; give user/x", "user/x/file"), ("cp root/file user/x", "user/x"),
            ("ln user/file user/x", "user/x"),
        ])
    func harmlessLinkIsFollowedWithRoot(script: String, path: String) throws {
        try prepare(script)
        #expect(try PinnedPath.lookUp("\(top)/\(path)").open().readAll().count == 5)
    }

    @Test func laterChangeOfThePathHasNoEffect() throws {
        try prepare("")
        let pinned = try PinnedPath.lookUp(top + "/user/file")
        try File.rename(top + "/root/file", to: top + "/user/file")
        #expect(try pinned.open().read(last: 3) == Array("er\n".utf8))
    }

    @Test(arguments: ["mkfifo x", "ln -s /dev/zero x", "ln -s x x"])
    func whatWouldNeverEndIsNotRead(script: String) throws {
        try prepare(script)
        #expect(throws: (any Error).self) { _ = try PinnedPath.lookUp(top + "/x").open() }
        #expect(throws: (any Error).self) { _ = try File.regular(top + "/x") }
    }
}
