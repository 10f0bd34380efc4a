import Agents
import Basics
import Foundation
import Linux
import Testing

@testable import ResourceHost

/// Watches real processes. They are started as daemons, because the watcher ignores its own process's descendants.
@Suite struct ResourceWatcherTests {
    private final class Bench {
        let loop: EventLoop
        let resource = "r\(UUID().uuidString)"
        let directory = FileManager.default.temporaryDirectory.path + "/watch-\(UUID().uuidString)"
        let ledger = ProcessLedger(labels: ProcessLabels(node: "n1", root: "/watcher-tests"))
        var events: [ResourceEvent] = []
        var reasons: [String] { events.map(\.reason) }
        private var daemons: [Int32] = []
        lazy var watcher = ResourceWatcher(
            loop: loop, ledger: ledger, warn: { Issue.record("\($0)") },
            trigger: { [unowned self] in events.append($0) })

        init() throws {
            loop = try EventLoop()
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        }

        deinit {
            for daemon in daemons { kill(-daemon, SIGKILL) }
            try? FileManager.default.removeItem(atPath: directory)
        }

        /// Runs a script as a daemon in its own session and in `directory`, and returns its PID.
        func daemon(_ script: String, marker: String? = nil) throws -> Int32 {
            let file = "\(directory)/\(daemons.count).pid"
            var launcher = Subprocess(
                "/usr/bin/setsid", ["--fork", "sh", "-c", "cd \(directory); echo $$ >new; mv new \(file); \(script)"],
                environment: ["PATH=/usr/bin:/bin"] + (marker.map { ["OCF_RESOURCE_INSTANCE=\($0)"] } ?? []))
            (launcher.input, launcher.output, launcher.errorOutput) = (.null, .null, .null)
            _ = try Subprocess.wait(for: launcher.start())
            try wait { FileManager.default.fileExists(atPath: file) }
            daemons.append(try #require(Int32(File.readText(file).dropLast())))
            return daemons[daemons.count - 1]
        }

        func wait(until condition: () -> Bool) throws {
            for _ in 0..<6000 {
                if condition() { return }
                loop.runOnce(waitingAtMost: .milliseconds(10))
            }
            try #require(condition())
        }

        func find(_ parameters: [String: String] = [:], launch: ClosedRange<Instant>? = nil) -> (
            main: [Int32], children: [Int32]
        ) {
            let watch = ResourceWatch(
                resource: resource, agentType: "no-such-name", parameters: parameters, launch: launch)
            // A ledger would remember the PID files of earlier searches.
            var finder = ProcessFinder(ledger: ProcessLedger(labels: ledger.labels))
            let found = finder.processes(of: watch, limit: 1000)
            return (found.filter { $0.main == nil }.map(\.id), found.filter { $0.main != nil }.map(\.id))
        }

        /// Starts watching, and waits until a pidfd refers to each of the processes.
        func watch(_ processes: [Int32], parameters: [String: String] = [:]) throws {
            watcher.watch(ResourceWatch(resource: resource, agentType: "no-such-name", parameters: parameters))
            try wait { processes.allSatisfy(Self.isWatched) }
        }

        static func isWatched(_ process: Int32) -> Bool {
            Directory.names(in: "/proc/self/fdinfo").contains {
                (try? File.readText("/proc/self/fdinfo/\($0)"))?.contains("\nPid:\t\(process)\n") == true
            }
        }
    }

    @Test func watcherFindsResourceProcessesByEnvironmentOrByPathParameters() throws {
        let bench = try Bench()
        let unmarked = try bench.daemon("exec sleep 600")
        _ = try bench.daemon("exec sleep 600", marker: "other")
        #expect(bench.find().main.isEmpty)
        #expect(bench.find(["pidfile": "\(bench.directory)/0.pid"]).main == [unmarked])
        #expect(bench.find(["pgdata": bench.directory + "/"]).main == [unmarked], "by its working directory")
        let marked = try bench.daemon("sleep 600 & wait", marker: bench.resource)
        try bench.wait { bench.find().children.count == 1 }
        #expect(bench.find(["pgdata": bench.directory]).main == [marked], "no guessing if there is a trace")
    }

    @Test func watcherFindsTheDaemonLaunchedDuringTheStartOperation() throws {
        let (bench, before) = (try Bench(), Instant.now())
        let daemon = try bench.daemon("exec sleep 600")
        #expect(bench.find(launch: before...Instant.now()).main.contains(daemon))
        #expect(!bench.find(launch: (before + .seconds(-9))...(before + .seconds(-8))).main.contains(daemon))
    }

    @Test func processSearchDoesNotHangWhenThePIDFileIsNamedPipe() throws {
        let bench = try Bench()
        mkfifo("\(bench.directory)/pipe", 0o600)
        #expect(bench.find(["pid": "\(bench.directory)/pipe"]).main.isEmpty)
    }

    @Test func rateLimitOnWorkerExitsDoesNotHideTheExitOfTheMainProcess() throws {
        let bench = try Bench()
        let main = try bench.daemon(
            "for i in 1 2 3 4 5 6 7 8; do sleep 600 & done; wait; exec sleep 600", marker: bench.resource)
        try bench.wait { bench.find().children.count == 8 }
        let workers = bench.find().children
        try bench.watch([main] + workers)
        let workerExits = Set(workers.map { "process \($0) exited" })
        for worker in workers { kill(worker, SIGKILL) }
        try bench.wait { bench.find().children.isEmpty && bench.reasons.count >= 2 }
        kill(main, SIGKILL)
        try bench.wait { bench.reasons.contains("process \(main) exited") }
        #expect(bench.reasons.count(where: workerExits.contains) <= 3)
    }

    @Test func replacementMainProcessIsWatchedAfterTheOriginalExits() throws {
        let bench = try Bench()
        let first = try bench.daemon("exec sleep 600", marker: bench.resource)
        try bench.watch([first])
        let second = try bench.daemon("exec sleep 600", marker: bench.resource)
        kill(first, SIGKILL)
        try bench.wait { Bench.isWatched(second) }
        bench.watcher.unwatch(bench.resource)
        #expect(!Bench.isWatched(second))
    }

    @Test(arguments: [(SIGTERM, .orderlyStop), (SIGKILL, nil)] as [(Int32, OutsideActivity?)])
    func exitAndItsFollowUpTellAStopFromACrash(signal: Int32, activity: OutsideActivity?) throws {
        let bench = try Bench()
        let main = try bench.daemon("trap 'rm 0.pid; exit' TERM; while :; do : >ready; sleep 0.1; done")
        try bench.wait { File.isRegular(bench.directory + "/ready") }
        try bench.watch([main], parameters: ["pid": bench.directory + "/0.pid"])
        kill(main, signal)
        try bench.wait { bench.reasons.count { $0 == "process \(main) exited" } >= 2 }
        #expect(bench.events.filter { $0.reason == "process \(main) exited" }.allSatisfy { $0.activity == activity })
    }

    @Test func crashUnderASupervisorIsACrashOnlyOnceTheSupervisorExitsToo() throws {
        let bench = try Bench()
        let supervisor = try bench.daemon(
            "sleep 600 & echo $! >server.pid; wait; exec sleep 600", marker: bench.resource)
        try bench.wait { (try? File.readText(bench.directory + "/server.pid"))?.isEmpty == false }
        let server = try #require(bench.find().children.first)
        try bench.watch([supervisor, server], parameters: ["pid": bench.directory + "/server.pid"])
        kill(server, SIGKILL)
        try bench.wait { bench.events.count >= 2 }
        #expect(bench.events.allSatisfy { $0.activity == .supervisor })
        kill(supervisor, SIGKILL)
        try bench.wait { bench.reasons.contains("process \(supervisor) exited") }
        #expect(bench.events.last?.activity == nil)
    }

    @Test func addressAnnouncerAndItsShellAreNotWatched() throws {
        let bench = try Bench()
        let shell = try bench.daemon("ln -s /bin/sleep send_arp; ./send_arp 600; :", marker: bench.resource)
        try bench.wait { ProcessStatus.all().contains { $0.parent == shell && $0.name == "send_arp" } }
        #expect(bench.find().main.isEmpty)
    }

    @Test func resourceParametersAreNormalizedToMatchKernelNetworkAndMountEntries() {
        #expect(KernelTable.network.name(for: "2001:DB8:0::1/64") == "2001:db8::1")
        #expect(KernelTable.network.name(for: "lo") == "lo")
        #expect(KernelTable.network.name(for: "24") == nil && KernelTable.network.name(for: "ext4") == nil)
        #expect(KernelTable.mounts.name(for: "/srv//data/") == "/srv/data")
        #expect(KernelTable.mounts.read()["/proc"] != nil)
    }
}
