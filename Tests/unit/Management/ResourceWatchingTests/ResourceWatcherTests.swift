import Agents
import ClusterTypes
import EventLoop
import Foundation
import SystemAccess
import Testing

@testable import ResourceWatching

/// Watches real processes. They are started as daemons, because the watcher ignores its own process's descendants.
@Suite struct ResourceWatcherTests {
    private final class Bench {
        let loop: EventLoop
        let resource = "r\(UUID().uuidString)"
        let directory = FileManager.default.temporaryDirectory.path + "/watch-\(UUID().uuidString)"
        var reasons: [String] = []
        private var daemons: [Int32] = []
        lazy var watcher = ResourceWatcher(
            loop: loop, warn: { Issue.record("\($0)") }, trigger: { [unowned self] in reasons.append($0.reason) })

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

        func find(_ parameters: [String: String] = [:], launch: ClosedRange<Instant>? = nil) -> ProcessFinder.Found {
            let watch = ResourceWatch(
                resource: resource, agentType: "no-such-name", parameters: parameters, launch: launch)
            return ProcessFinder().processes(of: watch, limit: 16)
        }

        /// Starts watching, and waits until a pidfd refers to each of the processes.
        func watch(_ processes: [Int32]) throws {
            watcher.watch(ResourceWatch(resource: resource, agentType: "no-such-name"))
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
        let watch = ResourceWatch(resource: bench.resource, agentType: "no-such-name", launch: before...Instant.now())
        #expect(ProcessFinder().processes(of: watch, limit: 1000).main.contains(daemon))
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

    @Test func resourceParametersAreNormalizedToMatchKernelNetworkAndMountEntries() {
        #expect(KernelTable.network.name(for: "2001:DB8:0::1/64") == "2001:db8::1")
        #expect(KernelTable.network.name(for: "lo") == "lo")
        #expect(KernelTable.network.name(for: "24") == nil && KernelTable.network.name(for: "ext4") == nil)
        #expect(KernelTable.mounts.name(for: "/srv//data/") == "/srv/data")
        #expect(KernelTable.mounts.read()["/proc"] != nil)
    }
}
