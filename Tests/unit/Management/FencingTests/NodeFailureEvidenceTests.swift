import Agents
import Basics
import Fencing
import Testing
import XMLTree

@Suite struct NodeFailureEvidenceTests {
    /// The fencer of n1, which watches n2.
    private struct Watcher {
        var fencer = Fencer(settings: FencerSettings(nodeName: "n1"), generator: SeededGenerator(seed: 1))
        /// The exit status of each device's `status`, or of fence_kdump's `off`. A device without one hangs.
        var answers: [String: Int32]
        /// The agent runs, such as "pdu status".
        var calls: [String] = []
        var effects: [Fencer.Effect] = []
        private var now = Instant.origin
        private var timer: Instant?

        init(_ answers: [String: Int32], level: [String] = [], edit: (inout FencingConfiguration) -> Void = { _ in }) {
            self.answers = answers
            let devices = answers.keys.sorted().map {
                FencingDevice(id: $0, agent: "fence_\($0)", parameters: [.init("pcmk_host_list", "n2")])
            }
            var configuration = FencingConfiguration(
                devices: devices,
                levels: level.isEmpty ? [] : [TopologyLevel(index: 1, target: .node(NodeName("n2")), devices: level)])
            edit(&configuration)
            send(.configurationChanged(configuration))
            send(
                .membersChanged(
                    [FencingMember("n1", incarnation: 1), FencingMember("n2", incarnation: 1)], controller: "n1"))
            send(.successorChanged("n2"))
            wait(.seconds(10))
        }

        var evidence: [FailureEvidence] {
            effects.compactMap { if case .failureProved(_, let evidence) = $0 { evidence } else { nil } }
        }

        mutating func suspect(for duration: Duration = .seconds(1)) {
            send(.suspicionChanged(Suspicion(NodeID(2), number: 1)))
            wait(duration)
        }

        mutating func wait(_ duration: Duration) {
            let end = now + duration
            while let due = timer, due <= end {
                (now, timer) = (due, nil)
                send(.timerFired(.evidence))
            }
            now = end
        }

        mutating func send(_ event: Fencer.Event) {
            let new = fencer.receive(event, at: now, wallTime: WallTime(seconds: 0))
            effects += new
            for case .arm(.evidence, let delay) in new { timer = now + delay }
            for case .run(let run, let invocation) in new {
                let device = String(invocation.executables[0].split(separator: "_").last ?? "")
                let action = String(
                    String(decoding: invocation.standardInput, as: UTF8.self).dropFirst(7).prefix { $0 != "\n" })
                guard action != "metadata" else {
                    let actions = device == "kdump" ? "" : "<action name='status'/>"
                    let text = "<resource-agent name='x'><parameters/><actions>\(actions)</actions></resource-agent>"
                    send(.agentFinished(run, AgentOutcome(.exited(0), output: text)))
                    continue
                }
                calls.append("\(device) \(action)")
                if let status = answers[device] { send(.agentFinished(run, AgentOutcome(.exited(status)))) }
            }
        }
    }

    @Test func powerStatusChangingFromOnToOffIsEvidenceOfNodeFailure() {
        var watcher = Watcher(["pdu": 0])
        watcher.wait(.seconds(3000))
        #expect(watcher.calls.count == 6, "an idle cluster verifies the device every ten minutes")
        watcher.suspect(for: .milliseconds(50))
        #expect(watcher.evidence.isEmpty)
        watcher.answers["pdu"] = 2
        watcher.wait(.seconds(1))
        #expect(watcher.evidence == [.poweredOff(devices: ["pdu"])])
    }

    @Test func deviceThatReportedOffForRunningNodeIsNotTrusted() {
        var watcher = Watcher(["pdu": 2])
        watcher.suspect()
        #expect(watcher.evidence.isEmpty && watcher.calls.count == 1)
        #expect(watcher.effects.contains { if case .log(.warning, _) = $0 { true } else { false } })
    }

    @Test(arguments: [false, true]) func fenceDeviceIsNoLongerTrustedAfterItFailsReverification(rejoins: Bool) {
        var watcher = Watcher(["pdu": 0])
        watcher.answers["pdu"] = 2
        if rejoins { for name in [nil, "n2"] { watcher.send(.successorChanged(name)) } }
        watcher.wait(.seconds(rejoins ? 1 : 600))
        watcher.suspect()
        #expect(watcher.evidence.isEmpty)
    }

    @Test func nodeIsNotReportedAsPoweredOffUntilAllItsPowerSuppliesAreOff() {
        var watcher = Watcher(["a": 0, "b": 0], level: ["a", "b"])
        watcher.answers["a"] = 2
        watcher.suspect(for: .milliseconds(200))
        #expect(watcher.evidence.isEmpty)
        watcher.answers["b"] = 2
        watcher.wait(.seconds(2))
        #expect(watcher.evidence == [.poweredOff(devices: ["a", "b"])])
    }

    @Test func ineligibleFenceDeviceIsNotQueriedForPowerStatus() {
        let edits: [(inout FencingConfiguration) -> Void] = [
            { $0.devices[0].unfences = true }, { $0.devices[0].bannedNodes = ["n1"] }, { $0.seeksEvidence = false },
        ]
        for edit in edits {
            var watcher = Watcher(["pdu": 0], edit: edit)
            watcher.suspect()
            #expect(watcher.calls.isEmpty)
        }
    }

    @Test(arguments: ["lpar", "rhevm", "ibmz", "ilo5_ssh", "vmware_rest", "pve"])
    func agentThatTakesAnUnknownStateForOffIsNoEvidence(agent: String) {
        var watcher = Watcher([agent: 0])
        watcher.answers[agent] = 2
        watcher.suspect()
        #expect(watcher.evidence.isEmpty == (agent != "pve"))
    }

    @Test func powerStatusQueriesAreRateLimited() {
        var watcher = Watcher(["pdu": 0])
        for _ in 0..<600 {
            watcher.suspect(for: .milliseconds(100))
            watcher.send(.suspicionChanged(nil))
        }
        #expect((7...11).contains(watcher.calls.count), "in one minute")
    }

    @Test func hungPowerStatusQueryDoesNotDelayFencing() throws {
        var watcher = Watcher(["pdu": 0])
        watcher.answers = [:]
        watcher.suspect()
        let request = FencingRequest(id: .init("a"), target: "n2", action: .off, origin: "n1", client: "test")
        watcher.send(.fencingRequested(request))
        let step = try #require(
            watcher.effects.compactMap { if case .requestStep(let step, _) = $0 { step } else { nil } }.first)
        watcher.send(.stepRequested(step, executor: "n1"))
        #expect(watcher.calls == ["pdu status", "pdu status", "pdu off"], "before the query has exited")
        #expect(!watcher.effects.contains { if case .terminate = $0 { true } else { false } })
    }

    @Test func fenceKdumpMessageIsEvidenceOfKernelPanic() {
        var watcher = Watcher(["kdump": 0])
        #expect(watcher.calls.isEmpty)
        watcher.suspect()
        #expect(watcher.evidence == [.kernelPanic(device: "kdump")])
    }
}
