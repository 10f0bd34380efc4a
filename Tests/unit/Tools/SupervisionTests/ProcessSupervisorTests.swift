import Basics
import Testing

@testable import Supervision

/// A test harness that feeds timed events to a supervisor and returns the effects of each.
private struct SupervisorHarness {
    var supervisor: Supervisor
    var now = Instant.origin

    init(_ change: (inout SupervisionSettings) -> Void = { _ in }) {
        var settings = SupervisionSettings(warningSignal: 15)
        settings.interval = .seconds(2)
        settings.grace = .seconds(3)
        settings.pause = .seconds(1)
        change(&settings)
        supervisor = Supervisor(settings)
    }

    mutating func tell(_ event: SupervisorEvent, after delay: Duration = .zero) -> [SupervisorEffect] {
        now = now + delay
        return supervisor.receive(event, at: now)
    }

    /// Until the first instance runs.
    mutating func begin() {
        _ = tell(.began(isQuorate: true))
        _ = tell(.instanceStarted)
    }
}

/// The effects that follow the exit of any instance.
private let tidied: [SupervisorEffect] = [.cancelTimer(.health), .cancelTimer(.grace), .abandonCheck]
private let done: [SupervisorEffect] = SupervisorTimer.allCases.map { .cancelTimer($0) }

@Suite struct ProcessSupervisorTests {
    @Test func supervisorExitsWhenTheCommandSucceeds() {
        var harness = SupervisorHarness()
        #expect(harness.tell(.began(isQuorate: false)) == [.startInstance(number: 1)])
        #expect(harness.tell(.instanceStarted) == [.publish(.running)])
        #expect(harness.tell(.instanceEnded(.exited(0))) == tidied + done + [.withdraw, .end(status: 0)])
    }

    @Test func failedCommandIsRestartedAfterDelay() {
        var harness = SupervisorHarness()
        harness.begin()
        #expect(
            harness.tell(.instanceEnded(.exited(3)))
                == tidied + [
                    .say("the command exited with status 3"), .publish(.stopped), .setTimer(.pause, after: .seconds(1)),
                ])
        #expect(harness.tell(.timerExpired(.pause)) == [.startInstance(number: 2)])
    }

    @Test func supervisorExitsWithTheFailedCommandsStatusWhenRecoveryPolicyIsQuit() {
        var harness = SupervisorHarness { $0.recovery = .quit }
        harness.begin()
        #expect(
            harness.tell(.instanceEnded(.killed(signal: 9)))
                == tidied + [.say("the command was killed by signal 9")] + done + [
                    .publish(.failed), .end(status: 137),
                ])
    }

    @Test func supervisorGivesUpAfterTooManyRestartsWithinTheWindow() {
        var harness = SupervisorHarness { $0.restartLimit = RestartLimit(count: 2, window: .seconds(60)) }
        harness.begin()
        for _ in 0..<2 {
            #expect(harness.tell(.instanceEnded(.exited(1))).last == .setTimer(.pause, after: .seconds(1)))
            _ = harness.tell(.timerExpired(.pause))
            _ = harness.tell(.instanceStarted)
        }
        let end = harness.tell(.instanceEnded(.exited(4)), after: .seconds(59))
        #expect(end.contains(.say("2 restarts within 1min: giving up")))
        #expect(end.suffix(2) == [.publish(.failed), .end(status: 4)])
    }

    @Test func restartsOutsideTheWindowDoNotCountTowardTheLimit() {
        var harness = SupervisorHarness { $0.restartLimit = RestartLimit(count: 1, window: .seconds(60)) }
        harness.begin()
        for _ in 0..<5 {
            #expect(
                harness.tell(.instanceEnded(.exited(1)), after: .seconds(60)).last
                    == .setTimer(.pause, after: .seconds(1)))
            _ = harness.tell(.timerExpired(.pause))
            _ = harness.tell(.instanceStarted)
        }
    }

    @Test func successfulExitCausesRestartWhenConfiguredToCountAsFailure() {
        var harness = SupervisorHarness { $0.treatsSuccessAsFailure = true }
        harness.begin()
        #expect(harness.tell(.instanceEnded(.exited(0))).last == .setTimer(.pause, after: .seconds(1)))
    }

    @Test func commandThatCannotBeExecutedIsNotRetried() {
        var harness = SupervisorHarness()
        _ = harness.tell(.began(isQuorate: false))
        #expect(
            harness.tell(.instanceNotStarted(reason: "x: no such file", status: 127))
                == [.say("x: no such file")] + done + [.publish(.failed), .end(status: 127)])
    }

    // MARK: Health

    @Test func missedHeartbeatSendsSIGTERMThenSIGKILLThenRestarts() {
        var harness = SupervisorHarness { $0.healthCheck = .heartbeat }
        _ = harness.tell(.began(isQuorate: false))
        #expect(harness.tell(.instanceStarted) == [.publish(.running), .setTimer(.health, after: .seconds(2))])
        #expect(harness.tell(.heartbeatReceived) == [.publishHealth, .setTimer(.health, after: .seconds(2))])
        #expect(
            harness.tell(.timerExpired(.health))
                == [
                    .say("no heartbeat for 2s"), .cancelTimer(.health), .abandonCheck, .sendSignal(15),
                    .setTimer(.grace, after: .seconds(3)),
                ])
        #expect(harness.tell(.heartbeatReceived).isEmpty, "too late")
        #expect(
            harness.tell(.timerExpired(.grace)) == [
                .say("the command did not exit in time: sending SIGKILL"), .cancelTimer(.grace), .kill,
            ])
        #expect(
            harness.tell(.instanceEnded(.killed(signal: 9)))
                == tidied + [.publish(.stopped), .setTimer(.pause, after: .seconds(1))])
    }

    @Test func startupPeriodDelaysTheFirstHealthCheck() {
        var beating = SupervisorHarness {
            $0.healthCheck = .heartbeat
            $0.startup = .seconds(30)
        }
        _ = beating.tell(.began(isQuorate: false))
        #expect(beating.tell(.instanceStarted).last == .setTimer(.health, after: .seconds(32)))
        var checked = SupervisorHarness {
            $0.healthCheck = .command("true")
            $0.startup = .seconds(30)
        }
        _ = checked.tell(.began(isQuorate: false))
        #expect(checked.tell(.instanceStarted).last == .setTimer(.health, after: .seconds(30)))
    }

    @Test func healthCheckRepeatsUntilTheFirstFailure() {
        var harness = SupervisorHarness { $0.healthCheck = .command("true") }
        harness.begin()
        #expect(harness.tell(.timerExpired(.health)) == [.runCheck])
        #expect(harness.tell(.checkEnded(failure: nil)) == [.publishHealth, .setTimer(.health, after: .seconds(2))])
        _ = harness.tell(.timerExpired(.health))
        #expect(harness.tell(.checkEnded(failure: "status 7")).first == .say("the health check failed: status 7"))
    }

    @Test func supervisorExitsWithFailureEvenIfTheUnhealthyCommandExitsWithZero() {
        var harness = SupervisorHarness {
            $0.healthCheck = .heartbeat
            $0.recovery = .quit
        }
        harness.begin()
        _ = harness.tell(.timerExpired(.health))
        #expect(harness.tell(.instanceEnded(.exited(0))).last == .end(status: 1))
    }

    // MARK: Quorum

    @Test func commandThatRequiresQuorumStartsOnlyOnceQuorate() {
        var harness = SupervisorHarness { $0.followsQuorum = true }
        #expect(
            harness.tell(.began(isQuorate: false)) == [
                .say("not quorate: waiting for quorum"), .publish(.waitingForQuorum),
            ])
        #expect(harness.tell(.quorumChanged(isQuorate: true)) == [.say("quorate"), .startInstance(number: 1)])
    }

    @Test func commandStopsOnQuorumLossAndRestartsWhenQuorumReturns() {
        var harness = SupervisorHarness { $0.followsQuorum = true }
        harness.begin()
        #expect(harness.tell(.quorumChanged(isQuorate: false)).contains(.sendSignal(15)))
        #expect(
            harness.tell(.instanceEnded(.killed(signal: 15)))
                == tidied + [.say("not quorate: waiting for quorum"), .publish(.waitingForQuorum)])
        #expect(harness.tell(.quorumChanged(isQuorate: true)).last == .startInstance(number: 2))
    }

    @Test func commandRestartsImmediatelyIfQuorumReturnsWhileItIsStopping() {
        var harness = SupervisorHarness { $0.followsQuorum = true }
        harness.begin()
        _ = harness.tell(.quorumChanged(isQuorate: false))
        #expect(harness.tell(.quorumChanged(isQuorate: true)).isEmpty)
        #expect(harness.tell(.instanceEnded(.exited(0))).last == .startInstance(number: 2))
    }

    @Test func quitPolicyExitsWithFailureOnQuorumLoss() {
        var harness = SupervisorHarness {
            $0.followsQuorum = true
            $0.recovery = .quit
        }
        harness.begin()
        _ = harness.tell(.quorumChanged(isQuorate: false))
        #expect(harness.tell(.instanceEnded(.exited(0))).suffix(2) == [.publish(.failed), .end(status: 1)])
    }

    @Test func quorumLossIsIgnoredWhenTheCommandDoesNotRequireQuorum() {
        var harness = SupervisorHarness()
        harness.begin()
        #expect(harness.tell(.quorumChanged(isQuorate: false)).isEmpty)
    }

    @Test func supervisorPostponesRestartIfQuorumIsLostDuringTheRestartDelay() {
        var harness = SupervisorHarness { $0.followsQuorum = true }
        harness.begin()
        _ = harness.tell(.instanceEnded(.exited(1)))
        #expect(harness.tell(.quorumChanged(isQuorate: false)).isEmpty)
        #expect(harness.tell(.timerExpired(.pause)).last == .publish(.waitingForQuorum))
    }

    // MARK: Requests

    @Test func shutdownRequestStopsTheCommandAndExitsWithItsStatus() {
        var harness = SupervisorHarness()
        harness.begin()
        #expect(
            harness.tell(.endRequested(signal: 15, isDelivered: false))
                == [.cancelTimer(.health), .abandonCheck, .sendSignal(15), .setTimer(.grace, after: .seconds(3))])
        #expect(
            harness.tell(.instanceEnded(.exited(5))) == tidied + done + [.withdraw, .end(status: 5)],
            "nothing follows, though it failed")
    }

    @Test func supervisorKillsTheCommandOnTheSecondCtrlC() {
        var harness = SupervisorHarness()
        harness.begin()
        #expect(!harness.tell(.endRequested(signal: 2, isDelivered: true)).contains(.sendSignal(2)))
        #expect(harness.tell(.endRequested(signal: 2, isDelivered: true)) == [.cancelTimer(.grace), .kill])
    }

    @Test func shutdownRequestDuringRecoveryPreventsTheRestart() {
        var harness = SupervisorHarness { $0.healthCheck = .heartbeat }
        harness.begin()
        _ = harness.tell(.timerExpired(.health))
        #expect(harness.tell(.endRequested(signal: 15, isDelivered: false)).isEmpty)
        #expect(harness.tell(.instanceEnded(.killed(signal: 15))).last == .end(status: 143))
    }

    @Test func shutdownRequestWhileWaitingForQuorumExitsImmediately() {
        var harness = SupervisorHarness { $0.followsQuorum = true }
        _ = harness.tell(.began(isQuorate: false))
        #expect(harness.tell(.endRequested(signal: 15, isDelivered: false)) == done + [.withdraw, .end(status: 143)])
    }

    @Test func nonShutdownSignalsAreForwardedOnlyWhileTheCommandRuns() {
        var harness = SupervisorHarness()
        harness.begin()
        #expect(harness.tell(.signalReceived(1)) == [.sendSignal(1)])
        _ = harness.tell(.instanceEnded(.exited(1)))
        #expect(harness.tell(.signalReceived(1)).isEmpty)
    }
}
