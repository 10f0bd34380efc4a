import Basics
import CorosyncConf
import Testing

@testable import CorosyncServices

@Suite struct WatchdogServiceTests {
    private let load = SystemResource.load15Minutes
    private let device = [SelfMonitoringSettings.deviceKey: MapValue.string("/dev/watchdog")]
    private let process = "resources.process.7."

    private func world(_ keys: [String: MapValue] = [:]) -> WatchdogHarness {
        WatchdogHarness(device.merging(keys) { $1 })
    }

    /// As libsam does.
    private func supervise(
        _ world: inout WatchdogHarness, recovery: String = "quit", period: UInt64 = 1000, state: String = "running"
    ) {
        world.set(process + "recovery", .string(recovery))
        world.set(process + "poll_period", .uint64(period))
        world.set(process + "last_updated", .uint64(0))
        world.set(process + "state", .string(state))
    }

    private func beat(_ world: inout WatchdogHarness) {
        world.set(process + "last_updated", .uint64(UInt64(world.now.nanoseconds)))
    }

    private func isPinged(_ world: inout WatchdogHarness) -> Bool {
        let before = world.pings.count
        world.run(for: .seconds(12))
        return world.pings.count > before
    }

    @Test(arguments: [nil, MapValue.string(""), .string("off"), .uint32(1)])
    func serviceIsInactiveWithoutWatchdogDevice(value: MapValue?) {
        var world = WatchdogHarness(value.map { [SelfMonitoringSettings.deviceKey: $0] } ?? [:])
        world.start()
        supervise(&world, state: "failed")
        world.run(for: .seconds(60))
        #expect(world.requests.isEmpty && world.pings.isEmpty && world.timers.isEmpty && world.reports.isEmpty)
    }

    @Test func watchdogIsPingedTwicePerTimeout() {
        var world = world([SelfMonitoringSettings.timeoutKey: .uint32(4)])
        world.start()
        world.run(for: .seconds(6))
        #expect(world.requests == [.open(path: "/dev/watchdog", timeout: .seconds(4))])
        #expect(world.pings == [.zero, .seconds(2), .seconds(4), .seconds(6)])
    }

    @Test func quorumLossStopsWatchdogPingsOnlyIfWatchdogFencingIsEnabled() {
        for (isForFencing, isPingedWithout) in [(true, false), (false, true)] {
            var world = fenced(by: isForFencing ? WatchdogLease(grace: .seconds(3600)) : nil)
            world.start()
            // Who has never had quorum runs nothing.
            world.quorumChanged(false)
            #expect(isPinged(&world))
            world.quorumChanged(true)
            #expect(isPinged(&world))
            world.quorumChanged(false)
            #expect(isPinged(&world) == isPingedWithout)
            world.quorumChanged(true)
            #expect(isPinged(&world))
            world.set(SelfMonitoringSettings.timeoutKey, .uint32(20))
            #expect((world.requests.last == .setTimeout(.seconds(20))) == isPingedWithout)
        }
    }

    private func fenced(by lease: WatchdogLease?) -> WatchdogHarness {
        WatchdogHarness([SelfMonitoringSettings.deviceKey: .string("/dev/watchdog")], lease: lease)
    }

    @Test func pingsStopWhenQuorumIsNotConfirmedWithinTheGracePeriod() {
        var world = fenced(by: WatchdogLease(grace: .seconds(10)))
        world.start()
        world.quorumChanged(true)
        world.run(for: .seconds(60))
        #expect(world.pings.last == .seconds(9))
        world.confirmQuorum()
        #expect(world.pings.last == .seconds(60))
    }

    @Test func watchdogPingsDoNotResumeAfterTheDaemonStallsBeyondTheGracePeriod() {
        var world = fenced(by: WatchdogLease(grace: .seconds(3)))
        world.start()
        world.quorumChanged(true)
        world.standStill(for: .seconds(4))
        world.run(for: .seconds(10))
        #expect(world.pings == [.zero])
    }

    @Test func watchdogLeftArmedByPreviousDaemonIsNotPingedUntilQuorum() {
        var world = fenced(by: WatchdogLease(grace: .seconds(10), wasLeftArmed: true))
        world.start()
        world.quorumChanged(false)
        world.run(for: .seconds(3))
        #expect(world.requests.isEmpty && world.pings.isEmpty)
        world.quorumChanged(true)
        #expect(world.pings == [.seconds(3)])
    }

    @Test func minimumWaitForWatchdogFencingIsLongerWithAQuorumDevice() {
        let (token, consensus) = (Duration.seconds(1), Duration.milliseconds(1200))
        let plain = WatchdogTimeouts(timeout: .seconds(5), token: token, consensus: consensus, device: nil)
        #expect(plain.shortestSetting == .seconds(10) && plain.shortestWait == .seconds(13))
        let device = WatchdogTimeouts(
            timeout: .seconds(5), token: token, consensus: consensus, device: (.seconds(10), .seconds(30)))
        #expect(device.grace == .milliseconds(32_200))
        #expect(device.shortestSetting == .seconds(66) && device.shortestWait == .seconds(72))
    }

    @Test func pingIntervalFollowsTheTimeoutReportedByTheDevice() {
        var world = world()
        world.device = { if case .open = $0 { .armed(timeout: .seconds(2)) } else { nil } }
        world.start()
        world.run(for: .seconds(2))
        #expect(world.pings == [.zero, .seconds(1), .seconds(2)])
    }

    @Test func failureToOpenTheDeviceIsLoggedAndDisablesTheWatchdog() {
        var world = world()
        world.device = { _ in .failed("/dev/watchdog: No such file or directory") }
        world.start()
        supervise(&world)
        #expect(world.reports == ["the watchdog is unavailable on this node: /dev/watchdog: No such file or directory"])
        #expect(!isPinged(&world) && world.timers.isEmpty)
    }

    @Test func timeoutCanBeChangedAtRuntimeButInvalidValuesAreReverted() {
        var world = world()
        world.start()
        world.set(SelfMonitoringSettings.timeoutKey, .uint32(20))
        #expect(world.requests.last == .setTimeout(.seconds(20)))
        for value in [MapValue.uint32(1), .uint32(121), .uint64(20), .string("20")] {
            world.set(SelfMonitoringSettings.timeoutKey, value)
            #expect(world.map.map[SelfMonitoringSettings.timeoutKey] == .uint32(20))
        }
        world.delete(SelfMonitoringSettings.timeoutKey)
        #expect(world.map.map[SelfMonitoringSettings.timeoutKey] == .uint32(20))
        #expect(world.reports.count == 5 && world.requests.count == 2)
        let beginning = world.pings.count
        world.run(for: .seconds(20))
        #expect(world.pings.count == beginning + 2)
    }

    @Test func excessiveLoadStopsWatchdogPingsOnlyIfTheRecoveryKeyIsSetToWatchdog() {
        for (recovery, isPingedAfterwards) in [("watchdog", false), ("none", true)] {
            var world = world([load.key("max"): .string("80"), load.key("recovery"): .string(recovery)])
            world.start()
            #expect(isPinged(&world))
            world.set(load.key("max"), .string("0.1"))
            world.run(for: .seconds(3))
            #expect(isPinged(&world) == isPingedAfterwards)
            // Nothing brings them back: the machine is about to be reset.
            world.set(load.key("max"), .string("80"))
            #expect(isPinged(&world) == isPingedAfterwards)
        }
    }

    @Test func pingsStopWhenSupervisedProcessStopsSendingHeartbeats() {
        var world = world()
        world.start()
        supervise(&world)
        // It has not begun: no hurry.
        #expect(isPinged(&world))
        for _ in 0..<20 {
            beat(&world)
            world.run(for: .seconds(1))
        }
        #expect(world.reports.isEmpty)
        world.run(for: .seconds(3))
        #expect(world.reports.contains { $0.contains("was last updated") })
        #expect(!isPinged(&world))
    }

    @Test(arguments: [
        ("failed", "quit", false), ("disabled", "quit", false), ("failed", "restart", true), ("stopped", "quit", true),
    ])
    func failedProcessStopsWatchdogPingsOnlyIfItsRecoveryKeyIsSetToQuit(
        state: String, recovery: String, isPingedAfterwards: Bool
    ) {
        var world = world()
        world.start()
        supervise(&world, recovery: recovery)
        beat(&world)
        world.set(process + "state", .string(state))
        world.run(for: .seconds(12))
        #expect(isPinged(&world) == isPingedAfterwards)
    }

    @Test func watchdogPingsContinueWithoutHeartbeatsFromAnInactiveProcess() {
        for change in ["stopped", "waiting for quorum", nil] {
            var world = world()
            world.start()
            supervise(&world)
            beat(&world)
            if let change { world.set(process + "state", .string(change)) } else { world.delete(process + "state") }
            world.run(for: .seconds(60))
            #expect(isPinged(&world))
        }
    }

    @Test func processListedInCmapAtStartupIsSupervisedOnlyIfItHasARecoveryKey() {
        var world = world([
            process + "state": .string("failed"), process + "recovery": .string("quit"),
            process + "last_updated": .uint64(0), "resources.process.8.state": .string("failed"),
            "resources.other.9.state": .string("failed"), "resources.process.8.extra.state": .string("failed"),
        ])
        world.start()
        #expect(world.map.map[process + "poll_period"] == .uint64(6000))
        #expect(world.timers[.watchedResource(process)] == world.now + .seconds(12))
        #expect(world.timers[.watchedResource("resources.process.8.")] == nil)
        world.run(for: .seconds(13))
        #expect(!isPinged(&world))
    }

    @Test func stallOfTheDaemonItselfDoesNotCountAsMissedHeartbeats() {
        var world = world([load.key("max"): .string("80"), load.key("recovery"): .string("watchdog")])
        world.start()
        supervise(&world)
        for _ in 0..<20 {
            world.standStill(for: .seconds(10))
            beat(&world)
            world.run(for: .milliseconds(900))
            beat(&world)
        }
        #expect(world.reports.isEmpty && !world.pings.isEmpty)
        world.run(for: .seconds(5))
        #expect(world.reports.contains { $0.contains("reset this node: resources.process.7 has failed") })
    }

    @Test func pingsStopWhenTheDeviceIsDisarmed() {
        var world = world()
        world.device = { request in
            switch request {
            case .open: .armed(timeout: .seconds(6))
            case .ping: .disarmed
            case .setTimeout, .pingBefore, .disarm: nil
            }
        }
        world.start()
        #expect(!isPinged(&world))
    }
}
