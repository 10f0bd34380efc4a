import Glibc
import Linux
import Testing

private func shell(_ script: String, mode: Subprocess.Mode = .attached) -> Subprocess {
    Subprocess("/bin/sh", ["-c", script], mode: mode)
}

private func output(of child: Subprocess, includingErrors: Bool = false) throws -> String {
    String(decoding: try child.capture(includingErrors: includingErrors).output, as: UTF8.self)
}

@Suite struct SubprocessTests {
    @Test func exitCodeAndTerminatingSignalAreReported() throws {
        #expect(try shell("exit 7").run() == .exited(7))
        #expect(try shell("kill -KILL $$").run().shellStatus == 128 + SIGKILL)
    }

    @Test func executableIsLookedUpInPATHOnlyWhenRequested() throws {
        var child = Subprocess("true")
        #expect(throws: SystemCallFailure("true", code: ENOENT)) { try child.start() }
        child.searchesPath = true
        #expect(try child.run() == .exited(0))
    }

    @Test func argumentsAndEnvironmentArePassedUnchanged() throws {
        #expect(try output(of: Subprocess("/bin/echo", ["it's", "$HOME;", ""])) == "it's $HOME; \n")
        #expect(try output(of: Subprocess("/usr/bin/env", environment: ["A=b c"])) == "A=b c\n")
        #expect(try output(of: Subprocess("/usr/bin/env")).contains("PATH="))
    }

    @Test func standardStreamsAndExtraDescriptorCanBeRedirected() throws {
        var child = Subprocess("/bin/cat")
        let text = String(repeating: "more than a pipe holds\n", count: 20_000)
        child.input = .bytes(Array(text.utf8))
        #expect(try output(of: child) == text)
        #expect(try output(of: shell("echo a; echo b >&2"), includingErrors: true) == "a\nb\n")

        let directory = try TemporaryDirectory()
        child = shell("echo a; echo b >&3", mode: .supervised)
        (child.output, child.extraDescriptor) = (
            .appendingTo(directory.path + "/log"), .appendingTo(directory.path + "/log")
        )
        #expect(try child.run() == .exited(0))
        #expect(try File.readText(directory.path + "/log") == "a\nb\n")
    }

    @Test func childIsKilledOnTimeoutOrExcessiveOutput() {
        #expect(throws: SystemCallFailure("/bin/sleep", code: ETIMEDOUT)) {
            try Subprocess("/bin/sleep", ["1000"]).capture(timeout: .milliseconds(20))
        }
        #expect(throws: SystemCallFailure("/usr/bin/yes", code: EFBIG)) {
            try Subprocess("/usr/bin/yes").capture(limit: 1000)
        }
    }

    @Test(arguments: [Subprocess.Mode.attached, .detached, .supervised, .isolated])
    func childInheritsSignalMaskAndSessionOnlyInTheModesThatAllowIt(mode: Subprocess.Mode) throws {
        let leaked = fcntl(STDERR_FILENO, F_DUPFD, 100)
        defer { close(leaked) }
        var (blocked, before) = (sigset_t(), sigset_t())
        sigaddset(&blocked, SIGUSR1)
        pthread_sigmask(SIG_SETMASK, &blocked, &before)
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }

        let status = try output(of: Subprocess("/bin/cat", ["/proc/self/status"], mode: mode))
        #expect(status.contains("SigBlk:\t0000000000000000") == [.supervised, .isolated].contains(mode))
        let fields = try output(of: Subprocess("/bin/cat", ["/proc/self/stat"], mode: mode)).split(separator: " ")
        let leadsSession = fields[0] == fields[5]
        #expect(leadsSession == [.detached, .isolated].contains(mode))
        let hasLeaked = try shell("test -e /proc/self/fd/\(leaked)", mode: mode).run() == .exited(0)
        #expect(hasLeaked == (mode != .isolated))
        if mode == .isolated { #expect(try output(of: shell("umask; pwd", mode: mode)) == "0026\n/\n") }
    }
}
