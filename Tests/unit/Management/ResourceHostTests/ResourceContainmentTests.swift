import Agents
import Basics
import Foundation
import Linux
import Testing

@testable import ResourceHost

/// Runs real agents. They get a control group if the test may create one, and the results must be the same either way.
@Suite struct ResourceContainmentTests {
    private final class Bench {
        let loop: EventLoop
        let directory = FileManager.default.temporaryDirectory.path + "/contain-\(UUID().uuidString)"
        let ledger: ProcessLedger
        let containment: ResourceContainment
        private var outcome: AgentOutcome?
        private var started: [ProcessStatus] = []
        private lazy var runner = AgentRunner<Int>(loop: loop) { [unowned self] in outcome = $1 }

        init() throws {
            loop = try EventLoop()
            try Directory.create(directory, mode: 0o700)
            ledger = ProcessLedger(labels: ProcessLabels(node: "n1", root: directory))
            containment = try ResourceContainment(
                ledger: ledger, loop: loop, warn: { _ in }, monitorSucceeded: { _ in })
        }

        deinit {
            for process in started where isRunning(process) { kill(process.id, SIGKILL) }
            for _ in 0..<500 where started.contains(where: isRunning) { usleep(10_000) }
            containment.close()
            try? FileManager.default.removeItem(atPath: directory)
        }

        func wait(until condition: () -> Bool) throws {
            for _ in 0..<6000 where !condition() { loop.runOnce(waitingAtMost: .milliseconds(10)) }
            try #require(condition())
        }

        /// Runs a script in `directory` as an agent's operation, or outside the cluster if `operation` is `nil`.
        func run(
            _ operation: String?, _ script: String = "", agent: String = "nginx", setting: String? = nil
        ) throws {
            var invocation = AgentInvocation(
                executables: ["/bin/sh"], arguments: ["-c", "cd \(directory); \(script)"],
                environment: [.init("PATH", AgentInvocation.standardPath)], timeout: .seconds(60))
            let agent = AgentReference(.ocf, provider: "heartbeat", agent)
            invocation.containment = operation.flatMap {
                ProcessContainment(resource: "db:0", agent: agent, operation: $0)
            }
            invocation.containment?.leftovers = KnownAgent(agent).leftovers(setting: setting)
            outcome = nil
            containment.prepare(invocation) { [unowned self] in runner.run(1, $0, conclude: $1) }
            try wait { outcome != nil }
            #expect(outcome?.ending == .exited(0))
        }

        /// Returns the process whose ID a script has written to a file, once it has the given command name.
        func process(_ file: String, named name: String = "sleep") throws -> ProcessStatus {
            var found: ProcessStatus?
            try wait {
                found = (try? File.readText("\(directory)/\(file)")).flatMap { Int32($0.dropLast()) }.flatMap(
                    ProcessStatus.init)
                return found?.name == name
            }
            started.append(try #require(found))
            return try #require(found)
        }

        /// Does what the watcher does while the resource is running.
        func observe(pidFile: String, of resource: String = "db:0") {
            _ = ledger.census(
                of: resource, in: ProcessSnapshot(labels: ledger.labels), pidFiles: ["\(directory)/\(pidFile)"])
        }

        func isRunning(_ process: ProcessStatus) -> Bool {
            ProcessStatus(process.id).map { $0.startTime == process.startTime && !$0.hasExited } == true
        }
    }

    private static let daemon = "sh -c 'echo $$ >pid; exec sleep 600' &"
    private static let masterAndWorker =
        "setsid sh -c 'env -i sleep 600 & echo $! >worker; echo $$ >pid; exec sleep 600' &"

    @Test(arguments: ["", "setsid", "env -i", "trap '' TERM;"]) func stopEndsWhatTheAgentHasLeft(launcher: String)
        throws
    {
        let (bench, otherNode) = (try Bench(), try Bench())
        for node in [bench, otherNode] { try node.run("start", "\(launcher) \(Self.daemon)") }
        let (own, foreign) = (try bench.process("pid"), try otherNode.process("pid"))
        try bench.run("stop")
        #expect(!bench.isRunning(own) && bench.isRunning(foreign))
    }

    @Test func processThatShutsDownOnSIGTERMIsNotInterrupted() throws {
        let bench = try Bench()
        try bench.run(
            "start", "sh -c 'trap \"sleep 0.5 && : >clean; exit\" TERM; sleep 600 & echo $! >pid; wait' >&- 2>&- &")
        _ = try bench.process("pid")
        try bench.run("stop")
        #expect(File.isRegular(bench.directory + "/clean"))
    }

    @Test(
        arguments: [
            ("app", nil, true), ("app", "terminate", false), ("nginx", "keep", true), ("Filesystem", nil, true),
        ]
            as [(String, String?, Bool)])
    func leftoverOfAnUnknownAgentSurvivesUnlessTheResourceSaysOtherwise(
        agent: String, setting: String?, survives: Bool
    ) throws {
        let bench = try Bench()
        try bench.run("start", Self.daemon, agent: agent)
        let daemon = try bench.process("pid")
        try bench.run("stop", agent: agent, setting: setting)
        #expect(bench.isRunning(daemon) == survives)
    }

    @Test func supervisedDaemonThatAnAgentOnlyObservesSurvives() throws {
        let bench = try Bench()
        try bench.run(
            nil, "ln -s /bin/sh mysqld_safe; ./mysqld_safe -c 'sleep 600 & echo $! >pid; wait' >&- 2>&- &")
        let daemon = try bench.process("pid")
        bench.observe(pidFile: "pid")
        try bench.run("stop", agent: "observer", setting: "terminate")
        #expect(bench.isRunning(daemon))
    }

    @Test func daemonThatAnotherResourceUsesSurvives() throws {
        let bench = try Bench()
        try bench.run("start", Self.daemon)
        let daemon = try bench.process("pid")
        bench.observe(pidFile: "pid", of: "other")
        try bench.run("stop")
        #expect(bench.isRunning(daemon))
    }

    @Test(arguments: [true, false]) func workersOfAnAdoptedServiceEndOnlyIfItsMasterHasGone(crashes: Bool) throws {
        let bench = try Bench()
        try bench.run(nil, Self.masterAndWorker)
        let (master, worker) = (try bench.process("pid"), try bench.process("worker"))
        bench.observe(pidFile: "pid")
        if crashes { kill(master.id, SIGKILL) }
        try bench.wait { bench.isRunning(master) != crashes }
        try bench.run("stop")
        #expect(bench.isRunning(worker) != crashes && bench.isRunning(master) != crashes)
    }

    @Test func neitherAStalePIDFileNorTheResourceNameProvesAnything() throws {
        let bench = try Bench()
        try bench.run(nil, "OCF_RESOURCE_INSTANCE=db:0 sleep 600 & echo $! >pid; touch -d '1 hour ago' pid")
        let stranger = try bench.process("pid")
        bench.observe(pidFile: "pid")
        try bench.run("stop", "rm pid")
        #expect(bench.isRunning(stranger))
    }

    @Test(.enabled(if: geteuid() == 0), arguments: [0, 65534])
    func linkToAPIDFileCountsOnlyIfNoOtherUserOwnsItWithRoot(owner: Int) throws {
        let bench = try Bench()
        try bench.run(nil, "ln -s pid link; chown -h \(owner) link; \(Self.daemon)")
        let daemon = try bench.process("pid")
        let named = ProcessSnapshot(labels: bench.ledger.labels).process(namedBy: bench.directory + "/link")
        #expect(named?.id == (owner == 0 ? daemon.id : nil))
    }

    @Test(
        .enabled(if: geteuid() == 0),
        arguments: [
            "ln -s . run; chown -h 65534 run", "install -d -o 65534 run; ln pid run/pid",
            "install -D -m 666 pid run/pid", "install -D -m 664 -g 65534 pid run/pid",
            "install -D -o 65534 pid run/pid",
        ])
    func pidFileThatAnotherUserControlsNamesNoProcessOfRootWithRoot(script: String) throws {
        let bench = try Bench()
        try bench.run(nil, Self.daemon)
        _ = try bench.process("pid")
        try bench.run(nil, script)
        let snapshot = ProcessSnapshot(labels: bench.ledger.labels)
        #expect(snapshot.process(namedBy: bench.directory + "/pid") != nil)
        #expect(snapshot.process(namedBy: bench.directory + "/run/pid") == nil)
    }

    @Test func labelIsAValidUnitNameAndIsRecognizedOnlyByItsNode() {
        let (labels, other) = (ProcessLabels(node: "n1", root: nil), ProcessLabels(node: "n1", root: "/other"))
        for resource in ["web-1:0", "a.service", "größe", String(repeating: "ä", count: 300)] {
            let scope = labels.newScopeName(for: resource)
            #expect(scope.utf8.count <= 255 && scope.allSatisfy(\.isASCII) && scope.count(where: { $0 == "." }) == 1)
            #expect(labels.label(ofGroup: scope[...]) == labels.label(of: resource))
            #expect(other.label(ofGroup: scope[...]) == nil)
        }
    }
}
