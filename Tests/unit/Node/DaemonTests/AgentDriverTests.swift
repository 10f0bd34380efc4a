import Agents
import Basics
import Glibc
import Linux
import ResourceHost
import ResourceManager
import StateStorage
import Synchronization
import Testing

@testable import Daemon

/// An agent driver on the test's thread, with real processes and a real secrets directory.
private final class Bench {
    private final class Outcomes: Sendable { let all = Mutex<[AgentOutcome]>([]) }

    let directory: TemporaryDirectory
    let driver: AgentDriver
    let loop: EventLoop
    private let log: Log
    private let outcomes = Outcomes()

    init() throws {
        directory = try TemporaryDirectory()
        loop = try EventLoop()
        log = try Log(Log.Settings(node: "alpha"))
        driver = try AgentDriver(
            secrets: SecretDirectory(path: directory.path + "/secrets"),
            addresses: AddressGuard(path: directory.path + "/addresses") { _ in },
            ledger: ProcessLedger(labels: ProcessLabels(node: "n1", root: directory.path)), loop: loop, log: log,
            callbacks: .init(
                finished: { [outcomes] _, outcome in outcomes.all.withLock { $0.append(outcome) } },
                secretsRead: { _ in }, respond: { _, _ in }))
    }

    deinit { log.close() }

    /// Orders a script that has the secret `password` of the resource `db`.
    func run(_ number: UInt64, _ script: String) {
        var invocation = AgentInvocation(
            executables: ["/bin/sh"], arguments: ["-c", script],
            environment: [.init("OCF_RESKEY_password", Secret.placeholder)], timeout: .seconds(600))
        invocation.secretsResource = "db"
        driver.receive(.run(.executor(AgentRunID(number)), invocation))
    }

    func store(password: String) {
        let secret = Secret(resource: "db", parameter: "password", value: password, changed: .now())
        driver.receive(.storeSecret(secret, isCopy: false, nil))
    }

    var answered: [AgentOutcome] { outcomes.all.withLock { $0 } }

    /// Each run answers: at the latest its timeout sees to that.
    func outcome() -> AgentOutcome {
        while answered.isEmpty { loop.runOnce(waitingAtMost: nil) }
        return outcomes.all.withLock { $0.removeFirst() }
    }
}

@Suite struct AgentDriverTests {
    @Test func resourceAgentReceivesTheLatestValueOfASecretParameter() throws {
        let bench = try Bench()
        bench.run(1, "true")
        #expect(bench.outcome().ending == .notStarted(.secretMissing("password")))
        for (number, password) in [(UInt64(2), "first-word"), (3, "second-word")] {
            bench.store(password: password)
            bench.run(number, "echo is $OCF_RESKEY_password; test $OCF_RESKEY_password = \(password)")
            let outcome = bench.outcome()
            #expect(outcome.ending == .exited(0))
            #expect(outcome.output.hasPrefix("is ") && !outcome.output.contains(password))
        }
    }

    /// Opening a FIFO without a reader blocks as a frozen file system does.
    @Test func resourceAgentReceivesANewSecretEvenIfSavingItToDiskHangs() throws {
        let bench = try Bench()
        let fifo = bench.directory.path + "/secrets/db/password.new"
        try Directory.create(bench.directory.path + "/secrets/db", mode: 0o700)
        try #require(mkfifo(fifo, 0o600) == 0)
        bench.store(password: "new-word")
        bench.run(1, "test $OCF_RESKEY_password = new-word")
        #expect(bench.outcome().ending == .exited(0))
        // Lets the write continue, and reads until it has ended.
        _ = try File.read(fifo, limit: 100)
    }

    /// The manager does not wait for the driver, so it may give up a run that has already answered.
    @Test func terminatingFinishedAgentHasNoEffect() throws {
        let bench = try Bench()
        bench.store(password: "word")
        bench.run(1, "exit 7")
        #expect(bench.outcome().ending == .exited(7))
        bench.driver.receive(.terminate(.executor(AgentRunID(1))))
        #expect(bench.answered.isEmpty)
    }

    /// The orders that the manager gave before it heard of its own fencing may still wait in the inbox.
    @Test func noAgentIsStartedOnceTheNodeIsShuttingDown() throws {
        let bench = try Bench()
        bench.driver.ending.begin()
        bench.run(1, "true")
        bench.loop.runOnce(waitingAtMost: .milliseconds(50))
        #expect(bench.answered.isEmpty, "without its secret a run that is begun answers at once")
    }
}
