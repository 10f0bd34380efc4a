import Agents
import Basics
import CLinux
import Glibc
import Linux
import ResourceHost
import Synchronization
import Testing

/// Runs one agent invocation on a private event loop and returns its outcome.
private func outcome(
    of invocation: AgentInvocation, whileRunning: ((AgentRunner<Int>, EventLoop) -> Void)? = nil
) throws -> AgentOutcome {
    let loop = try EventLoop()
    var result: AgentOutcome?
    let runner = AgentRunner<Int>(loop: loop) { key, outcome in
        #expect(key == 1 && result == nil)
        result = outcome
    }
    runner.run(1, invocation)
    #expect(result == nil, "an answer must not come from within the call")
    whileRunning?(runner, loop)
    let deadline = Instant.now() + .seconds(30)
    while result == nil && Instant.now() < deadline { loop.runOnce(waitingAtMost: .seconds(1)) }
    #expect(runner.runningCount == 0)
    return try #require(result, "no answer in 30 seconds")
}

private func shell(
    _ script: String, input: String = "", timeout: Duration = .seconds(20), outputLimit: Int = 64 << 10
) -> AgentInvocation {
    AgentInvocation(
        executables: ["/bin/sh"], arguments: ["-c", script],
        environment: [.init("PATH", "/usr/bin:/bin"), .init("X", "a b")],
        standardInput: Array(input.utf8), timeout: timeout, killGrace: .milliseconds(50), outputLimit: outputLimit)
}

/// Blocks the event loop, and with it the timeout, until the agent has reached its `exec sleep`.
private func awaitSleep(_ runner: AgentRunner<Int>, _: EventLoop) {
    for agent in runner.processIDs {
        while lives(agent), (try? File.readText("/proc/\(agent)/comm")) != "sleep\n" { usleep(1000) }
    }
}

/// Returns whether the process is alive. A zombie does not count as alive.
private func lives(_ process: Int32) -> Bool {
    guard kill(process, 0) == 0, let file = fopen("/proc/\(process)/stat", "r") else { return false }
    defer { fclose(file) }
    var line = [CChar](repeating: 0, count: 512)
    guard fgets(&line, 512, file) != nil else { return false }
    let text = String(decoding: line.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    return !(text.split(separator: ")").last?.hasPrefix(" Z") ?? true)
}

/// Returns whether a killed process exits. The kernel handles SIGKILL asynchronously, so this waits.
private func ends(_ process: Int32) -> Bool {
    let descriptor = lockstep_pidfd_open(process)
    guard descriptor >= 0 else { return errno == ESRCH }
    defer { close(descriptor) }
    var notice = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    return poll(&notice, 1, 10_000) == 1
}

@Suite struct AgentRunnerTests {
    @Test func agentRunsWithOnlyTheGivenEnvironmentAndStandardInput() throws {
        let result = try outcome(of: shell("echo out; echo err >&2; cat; env | sort; pwd; exit 7", input: "line\n"))
        #expect(result.ending == .exited(7))
        #expect(result.output.hasPrefix("out\nline\nPATH=/usr/bin:/bin\nPWD=/\n"))
        #expect(result.output.contains("X=a b\n") && !result.output.contains("HOME="))
        #expect(result.errorOutput == "err\n")
        #expect(!result.isTruncated)
    }

    @Test(.enabled(if: geteuid() == 0)) func agentRunsAsTheRequestedUserAndGroupWithRoot() throws {
        var invocation = shell("id -u; id -g; id -G")
        invocation.account = .init(user: 65534, group: 65533)
        #expect(try outcome(of: invocation).output == "65534\n65533\n65533\n")
    }

    @Test func agentDoesNotInheritTheDaemonsProcessState() throws {
        let leaked = open("/dev/null", O_RDONLY)
        defer { close(leaked) }
        signal(SIGHUP, SIG_IGN)
        defer { signal(SIGHUP, SIG_DFL) }
        let script = """
            for d in /proc/self/fd/*; do echo "${d##*/}"; done | sort -n | head -n 4 | tr '\\n' ' '
            grep -E '^Sig(Blk|Ign)' /proc/self/status | tr -d '\\t' | tr '\\n' ' '
            echo "policy $(cut -d ' ' -f 41 /proc/$$/stat)"
            [ "$(cut -d ' ' -f 6 /proc/$$/stat)" = $$ ] && echo leader
            """
        let result = try outcome(of: shell(script))
        // The fourth is the directory itself, open in the program that lists it.
        #expect(result.output == "0 1 2 3 SigBlk:0000000000000000 SigIgn:0000000000000000 policy 0\nleader\n")
    }

    @Test func outputOverTheLimitIsTruncatedWithoutBlockingTheAgent() throws {
        let result = try outcome(of: shell("head -c 5000000 /dev/zero | tr '\\0' x; echo done >&2", outputLimit: 1000))
        #expect(result.ending == .exited(0))
        #expect(result.output == String(repeating: "x", count: 1000))
        #expect(result.errorOutput == "done\n")
        #expect(result.isTruncated)
    }

    @Test func invalidUTF8InOutputBecomesTheReplacementCharacter() throws {
        let result = try outcome(of: shell("printf 'a\\377b'"))
        #expect(result.output == "a\u{fffd}b")
    }

    @Test func largeStandardInputReachesTheAgentInFull() throws {
        let input = String(repeating: "0123456789", count: 100_000)
        #expect(try outcome(of: shell("cksum | cut -d ' ' -f 2", input: input)).output == "1000000\n")
    }

    @Test func hungAgentTimesOutAndItsPartialOutputIsKept() throws {
        let result = try outcome(
            of: shell("echo begun; exec sleep 600", timeout: .milliseconds(80)), whileRunning: awaitSleep)
        #expect(result.ending == .timedOut)
        #expect(result.output == "begun\n")
    }

    @Test func agentThatIgnoresSIGTERMIsKilledWithItsChildren() throws {
        let script = "trap '' TERM; sleep 600 & echo $!; exec sleep 600"
        let result = try outcome(of: shell(script, timeout: .milliseconds(80)), whileRunning: awaitSleep)
        #expect(result.ending == .timedOut)
        let child = try #require(Int32(result.output.split(separator: "\n").first ?? ""))
        #expect(ends(child))
    }

    @Test func agentCompletesWhileTheDaemonItStartedKeepsRunning() throws {
        let result = try outcome(of: shell("setsid sleep 600 & echo $!"))
        #expect(result.ending == .exited(0))
        let service = try #require(Int32(result.output.split(separator: "\n").first ?? ""))
        #expect(lives(service))
        kill(service, SIGKILL)
    }

    @Test func agentCompletesEvenIfItsChildKeepsWritingOutput() throws {
        let result = try outcome(of: shell("(while :; do echo more; done) & echo $! >&2"))
        #expect(result.ending == .exited(0))
        if let child = Int32(result.errorOutput.split(separator: "\n").first ?? "") { kill(child, SIGKILL) }
    }

    @Test func runningAgentCanBeTerminatedBeforeItsTimeout() throws {
        let result = try outcome(of: shell("sleep 600")) { runner, _ in
            runner.terminate(1)
            runner.terminate(1)
            runner.terminate(2)
        }
        #expect(result.ending == .terminated)
    }

    @Test func agentKilledBySignalIsReportedWithTheSignalNumber() throws {
        #expect(try outcome(of: shell("kill -s KILL $$")).ending == .signaled(9))
    }

    @Test func firstExistingExecutableInTheCandidateListIsRun() throws {
        var call = shell("echo here")
        call.executables = ["/nonexistent/a", "/bin/sh", "/nonexistent/b"]
        #expect(try outcome(of: call).output == "here\n")
        call.executables = ["/nonexistent/a", "/nonexistent/b"]
        #expect(try outcome(of: call).ending == .notStarted(.missing("/nonexistent/b")))
        call.executables = []
        #expect(try outcome(of: call).ending == .notStarted(.missing("")))
    }

    @Test func agentThatCannotBeExecutedIsReportedAsNotStartedWithTheReason() throws {
        var template = Array("/tmp/agent-XXXXXX\0".utf8CString)
        let descriptor = mkstemp(&template)
        let path = String(decoding: template.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        defer { unlink(path) }
        let script = "#!/nonexistent/interpreter\n"
        #expect(write(descriptor, script, script.utf8.count) == script.utf8.count)
        close(descriptor)
        var call = shell("")
        call.executables = [path]
        #expect(try outcome(of: call).ending == .notStarted(.notExecutable(path)))
        chmod(path, 0o755)
        #expect(try outcome(of: call).ending == .notStarted(.interpreterMissing(path)))
        call.executables = ["/tmp"]
        #expect(try outcome(of: call).ending == .notStarted(.notExecutable("/tmp")))
        call = shell("true")
        call.arguments.append("a\0b")
        #expect(
            try outcome(of: call).ending == .notStarted(.refused("an argument or variable contains a NUL byte")))
    }

    @Test func concurrentAgentsEachReportTheirOwnExitCode() throws {
        let loop = try EventLoop()
        var answered: Set<Int> = []
        let runner = AgentRunner<Int>(loop: loop) { key, outcome in
            #expect(outcome.ending == .exited(Int32(key)))
            answered.insert(key)
        }
        for number in 0..<40 { runner.run(number, shell("exit \(number)")) }
        let deadline = Instant.now() + .seconds(30)
        while answered.count < 40 && Instant.now() < deadline { loop.runOnce(waitingAtMost: .seconds(1)) }
        #expect(answered.count == 40)
    }

    /// The preparation blocks as a look-up on a hung file system does.
    @Test func agentThatHangsDuringLaunchTimesOutWithoutDelayingOtherAgents() throws {
        final class Gate: Sendable { let isOpen = Atomic(false) }
        let (loop, gate) = (try EventLoop(), Gate())
        var endings: [Int: AgentOutcome.Ending] = [:]
        let runner = AgentRunner<Int>(loop: loop, startsInBackground: true) { endings[$0] = $1.ending }
        let mark = "/tmp/lockstep-late-start-\(getpid())"
        defer { unlink(mark) }
        runner.run(1, shell("touch \(mark)", timeout: .milliseconds(20))) { _ in
            while !gate.isOpen.load(ordering: .acquiring) { usleep(1000) }
            return nil
        }
        runner.run(2, AgentInvocation(executables: ["/bin/true"], timeout: .seconds(600)))
        while endings.count < 2 { loop.runOnce(waitingAtMost: nil) }
        #expect(endings == [1: .timedOut, 2: .exited(0)])
        gate.isOpen.store(true, ordering: .releasing)
        runner.run(3, shell("test ! -e \(mark)"))
        while endings.count < 3 { loop.runOnce(waitingAtMost: nil) }
        #expect(endings[3] == .exited(0))
    }

    @Test func killingAllAgentsReportsNoResultsForThem() throws {
        let loop = try EventLoop()
        let runner = AgentRunner<Int>(loop: loop) { _, _ in
            Issue.record("the callback ran after the runner was released")
        }
        runner.run(1, shell("sleep 600"))
        runner.killAll()
        #expect(runner.runningCount == 0)
        loop.runOnce(waitingAtMost: .zero)
    }
}

@Suite struct ActionJournalTests {
    /// Starts an action, and returns the process that it has left in the background. The journal is in `directory`.
    private func run(_ launcher: String, in directory: String, isInterrupted: Bool) throws -> Int32 {
        let (loop, file) = (try EventLoop(), directory + "/process")
        try Directory.create(directory + "/journal", mode: 0o700)
        let runner = AgentRunner<Int>(loop: loop, journal: ActionJournal(directory: directory + "/journal", boot: 1)) {
            _, _ in
        }
        var invocation = shell(
            "\(launcher) /bin/sh -c 'echo $$ >\(file); exec /bin/sleep 60' & \(isInterrupted ? "wait" : "")")
        invocation.resourceAction = .init(resource: "db:0", operation: "start")
        runner.run(1, invocation)
        var process: Int32?
        for _ in 0..<3000 where process == nil || !isInterrupted && runner.runningCount > 0 {
            loop.runOnce(waitingAtMost: .milliseconds(10))
            process = (try? File.readText(file)).flatMap { Int32($0.dropLast()) }
        }
        // This is all that the death of the daemon does.
        for agent in runner.processIDs {
            kill(agent, SIGKILL)
            waitpid(agent, nil, 0)
        }
        return try #require(process)
    }

    private func withDirectory(_ body: (String) throws -> Void) throws {
        var template = Array("/tmp/lockstep-journal.XXXXXX".utf8CString)
        let directory = String(cString: try #require(mkdtemp(&template)))
        defer {
            unlink(directory + "/process")
            rmdir(directory + "/journal")
            rmdir(directory)
        }
        try body(directory)
    }

    @Test(arguments: ["", "setsid", "env -i"]) func nextDaemonKillsWhatAnInterruptedActionHasStarted(launcher: String)
        throws
    {
        try withDirectory { directory in
            let process = try run(launcher, in: directory, isInterrupted: true)
            let journal = ActionJournal(directory: directory + "/journal", boot: 1)
            let interrupted = journal.endInterruptedActions()
            #expect(interrupted.map(\.action) == [.init(resource: "db:0", operation: "start")])
            #expect(interrupted.allSatisfy { !$0.hasSurvivors && $0.deadline > .now() })
            #expect(!lives(process))
            #expect(journal.endInterruptedActions() == interrupted)
            journal.note(.settled("db:0"))
            #expect(journal.endInterruptedActions().isEmpty)
        }
    }

    @Test func activeResourcesAreRememberedUntilTheHostReboots() throws {
        try withDirectory { directory in
            let journal = ActionJournal(directory: directory, boot: 1)
            for note in [
                JournalNote.active("a.b", item: "old"), .active("a.b", item: "x\ny"), .active("c", item: "z"),
                .stopped("c"),
            ] { journal.note(note) }
            #expect(journal.inventory() == ["x\ny"])
            #expect(ActionJournal(directory: directory, boot: 2).inventory().isEmpty)
        }
    }

    @Test(arguments: [(false, 1), (true, 2)] as [(Bool, UInt64)])
    func finishedActionsAndThoseOfAnotherBootAreLeftAlone(isInterrupted: Bool, boot: UInt64) throws {
        try withDirectory { directory in
            let process = try run("", in: directory, isInterrupted: isInterrupted)
            #expect(ActionJournal(directory: directory + "/journal", boot: boot).endInterruptedActions().isEmpty)
            #expect(lives(process))
            kill(process, SIGKILL)
        }
    }
}
