import Agents
import Basics
import Fencing
import Testing
import XMLTree

/// The fencers of several nodes on a totally ordered message bus. Fence agents run until the test completes them.
struct Site {
    var fencers: [String: Fencer] = [:]
    private(set) var members: [String] = []
    private var incarnations: [String: UInt64] = [:]
    var now = Instant.origin
    /// Agents that run, with what they read on standard input.
    var runs: [(node: String, id: AgentRunID, input: [String])] = []
    var timers: [(node: String, timer: Fencer.Timer, due: Instant)] = []
    /// What the members have learned, by the name of each.
    var learned: [String: [FencingOutcome]] = [:]
    var terminated: [AgentRunID] = []
    var operations: [AgentRunID: AgentOutcome] = [:]
    var steps: [(device: String, executor: String)] = []
    /// What came of checks of devices; an empty text where nothing is wrong.
    var checks: [String] = []
    private var bus: [(sender: String, event: Fencer.Event)] = []
    /// Whether messages wait until the test releases them.
    var isHolding = false { didSet { deliver() } }

    init(
        _ members: [String] = ["a", "b"], _ configuration: FencingConfiguration, metadata: String? = Self.metadata
    ) {
        for (index, name) in members.enumerated() {
            fencers[name] = Fencer(
                settings: FencerSettings(nodeName: name), generator: SeededGenerator(seed: UInt64(index)))
        }
        change(to: members)
        tell(.configurationChanged(configuration))
        guard let metadata else { return }
        while let run = runs.first(where: { $0.input == ["action=metadata"] }) {
            end(run.id, on: run.node, .exited(0), metadata)
        }
    }

    static let metadata = """
        <resource-agent name="fence_x"><parameters><parameter name="plug"/></parameters>
        <actions><action name="on"/><action name="off"/><action name="reboot"/><action name="list"/><action name="status"/>
        <action name="monitor"/></actions></resource-agent>
        """

    /// What the first member has learned.
    var outcomes: [FencingOutcome] { members.first.flatMap { learned[$0] } ?? [] }

    /// Sets the members; the first is the DC. Undelivered messages of other nodes are lost. A joining node has either restarted
    /// or was only partitioned.
    mutating func change(to new: [String], isQuorate: Bool = true, wereCutOff: Bool = false) {
        var knowledge = FencingSyncState()
        for name in new {
            // Who was no member has not followed what the others began.
            let operations = members.contains(name) ? fencers[name]?.operations : nil
            knowledge.add(
                operations ?? [], holdings: fencers[name]?.holdings.all ?? [], reportedBy: name)
        }
        for name in new where !members.contains(name) && !wereCutOff { incarnations[name, default: 0] += 1 }
        for name in members where !new.contains(name) {
            runs.removeAll { $0.node == name }
            timers.removeAll { $0.node == name }
        }
        members = new
        bus.removeAll { !new.contains($0.sender) }
        let event = Fencer.Event.membersChanged(
            new.map {
                FencingMember(
                    $0, incarnation: incarnations[$0] ?? 0,
                    details: .init(host: nil, hasWatchdog: true))
            }, controller: new.first ?? "",
            isQuorate: isQuorate)
        for name in new {
            send(name, .operationsSynced(knowledge))
            send(name, event)
        }
    }

    /// A node's daemon ends and starts so soon that the others never were without it.
    mutating func restart(_ name: String, _ configuration: FencingConfiguration) {
        runs.removeAll { $0.node == name }
        timers.removeAll { $0.node == name }
        incarnations[name, default: 0] += 1
        start(name, configuration)
        change(to: members)
    }

    /// A node's daemon starts, which knows nothing yet.
    mutating func start(_ name: String, _ configuration: FencingConfiguration) {
        fencers[name] = Fencer(settings: FencerSettings(nodeName: name), generator: SeededGenerator(seed: 9))
        send(name, .configurationChanged(configuration))
        while let run = runs.first(where: { $0.node == name && $0.input == ["action=metadata"] }) {
            end(run.id, on: name, .exited(0), Self.metadata)
        }
    }

    mutating func tell(_ event: Fencer.Event, from sender: String? = nil) {
        bus.append((sender ?? members.first ?? "", event))
        deliver()
    }

    private mutating func deliver() {
        while !isHolding, !bus.isEmpty { deliverOne() }
    }

    /// Lets one message through to all while others wait.
    mutating func deliverOne() {
        guard !bus.isEmpty else { return }
        let event = bus.removeFirst().event
        for name in members { handle(event, at: name) }
    }

    mutating func send(_ node: String, _ event: Fencer.Event) {
        handle(event, at: node)
        deliver()
    }

    private mutating func handle(_ event: Fencer.Event, at node: String) {
        let effects = fencers[node]?.receive(event, at: now, wallTime: WallTime(seconds: 1000)) ?? []
        for effect in effects { perform(effect, on: node) }
    }

    private mutating func perform(_ effect: Fencer.Effect, on node: String) {
        switch effect {
        case .run(let id, let call):
            let lines = String(decoding: call.standardInput, as: UTF8.self).split(separator: "\n").map(String.init)
            runs.append((node, id, lines))
        case .terminate(let id): terminated.append(id)
        case .arm(let timer, let delay): timers.append((node, timer, now + delay))
        case .cancel(let timer): timers.removeAll { $0.node == node && $0.timer == timer }
        case .requestStep(let step, let executor):
            steps.append((step.device, executor))
            bus.append((node, .stepRequested(step, executor: executor)))
        case .reportStep(let id, let result): bus.append((node, .stepFinished(id, result)))
        case .reportEvidence(let report): bus.append((node, .evidenceReported(report)))
        case .announce(let outcome): bus.append((node, .outcomeAnnounced(outcome)))
        case .concluded(let outcome): learned[node, default: []].append(outcome)
        case .deviceOperationFinished(let asker, let outcome): operations[asker] = outcome
        case .reportCheck(_, let complaint): checks.append(complaint ?? "")
        case .failureProved, .lateNodeIsOff, .log: break
        }
    }

    mutating func end(
        _ id: AgentRunID, on node: String, _ ending: AgentOutcome.Ending, _ output: String = "", error: String = ""
    ) {
        runs.removeAll { $0.id == id && $0.node == node }
        send(node, .agentFinished(id, AgentOutcome(ending, output: output, errorOutput: error)))
    }

    /// Ends the only agent that runs.
    mutating func endRun(_ ending: AgentOutcome.Ending, _ output: String = "", error: String = "") throws {
        try #require(runs.count == 1)
        end(runs[0].id, on: runs[0].node, ending, output, error: error)
    }

    /// Lets time pass up to the next timer and fires it.
    mutating func fireNext() throws {
        let next = try #require(timers.min { $0.due < $1.due })
        now = next.due
        timers.removeAll { $0.node == next.node && $0.timer == next.timer }
        send(next.node, .timerFired(next.timer))
    }

    mutating func fence(
        _ target: String, _ action: FencingAction = .reboot, id: String = "r",
        purpose: FencingRequest.Purpose = .safety,
        delay: Duration? = .zero
    ) {
        let targetIncarnation =
            members.first.flatMap { fencers[$0]?.targetIncarnation(of: target) } ?? TargetIncarnation()
        tell(
            .fencingRequested(
                FencingRequest(
                    id: .init(id), target: target, targetIncarnation: targetIncarnation, purpose: purpose,
                    action: action, timeout: .seconds(60),
                    delay: delay, origin: "a", client: FencingRequest.controller)))
    }
}

func device(_ id: String, _ parameters: [String: String], banned: [String] = []) -> FencingDevice {
    FencingDevice(
        id: id, agent: "fence_x", parameters: parameters.sorted { $0.key < $1.key }.map { .init($0.key, $0.value) },
        bannedNodes: banned)
}

func devices(_ devices: FencingDevice..., levels: [TopologyLevel] = []) -> FencingConfiguration {
    FencingConfiguration(
        devices: devices, levels: levels, nodes: [.init(name: "a"), .init(name: "b"), .init(name: "c")])
}

@Suite struct FencingTests {
    @Test func nodeIsFencedByTheDeviceThatHasItInItsHostList() throws {
        var site = Site(
            ["a"],
            devices(device("other", ["pcmk_host_list": "x,y"]), device("d", ["pcmk_host_list": "c b", "ip": "1"])))
        site.fence("b")
        #expect(site.runs.map(\.input) == [["action=reboot", "nodename=b", "plug=b", "ip=1"]])
        #expect(site.outcomes.isEmpty)
        try site.endRun(.exited(0))
        #expect(site.outcomes.map(\.result) == [.succeeded])
        #expect(site.outcomes.first?.devices == ["d"] && site.outcomes.first?.executor == "a")
        #expect(site.timers.isEmpty)
    }

    @Test(arguments: [FencingRequest.Purpose.safety, .order])
    func retryOfFailedFenceAgentIsImmediateUnlessTheAdministratorRequestedFencing(purpose: FencingRequest.Purpose)
        throws
    {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b"])))
        site.fence("b", purpose: purpose)
        try site.endRun(.exited(1), error: "busy")
        #expect(site.runs.isEmpty == (purpose == .order))
        if purpose == .order { try site.fireNext() }
        try site.endRun(.exited(1), error: "busy")
        #expect(site.outcomes.map(\.result) == [.failed(reason: "busy")])
    }

    @Test func fencingFailsWhenNoDeviceCoversTheTarget() {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "x"])))
        site.fence("b")
        #expect(site.outcomes.map(\.result) == [.noDevice])
    }

    @Test func nextNodeExecutesFencingWhenTheFirstLacksTheFenceAgent() throws {
        var site = Site(["a", "b"], devices(device("d", ["pcmk_host_list": "c"])))
        site.fence("c")
        try site.endRun(.notStarted(.missing("/usr/sbin/fence_x")))
        #expect(site.steps.map(\.executor) == ["a", "b"])
        try site.endRun(.notStarted(.missing("/usr/sbin/fence_x")))
        #expect(site.outcomes.map(\.lackedDevice) == [true])
    }

    @Test func fenceAgentReceivesThePlugAndActionConfiguredForTheDevice() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_map": "b:2;c:3", "pcmk_reboot_action": "cycle"])))
        site.fence("b")
        #expect(site.runs.map(\.input) == [["action=cycle", "nodename=b", "plug=2"]])
    }

    @Test func rebootFallsBackToOffWhenTheAgentDoesNotSupportReboot() throws {
        let metadata =
            "<resource-agent name='x'><actions><action name='off'/><action name='on'/></actions></resource-agent>"
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b"])), metadata: metadata)
        site.fence("b")
        #expect(site.runs.map(\.input) == [["action=off", "nodename=b", "port=b"]])
    }

    @Test func deviceWithoutHostListIsAskedForItsTargetsBeforeFencing() throws {
        var site = Site(["a"], devices(device("d", [:])))
        site.fence("b")
        #expect(site.runs.map(\.input) == [["action=list"]])
        try site.endRun(.exited(0), "b,alias\nc,\n")
        #expect(site.runs.map { $0.input[0] } == ["action=reboot"])
        try site.endRun(.exited(0))
        site.fence("x", id: "r2")
        #expect(site.outcomes.map(\.result) == [.succeeded, .failed(reason: "d cannot fence x")])
        #expect(site.outcomes.map(\.lackedDevice) == [false, true])
    }

    @Test func deviceWithHostCheckSetToStatusIsQueriedBeforeFencing() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_check": "status"])))
        site.fence("b")
        #expect(site.runs.map { $0.input[0] } == ["action=status"])
        try site.endRun(.exited(2))
        #expect(site.runs.map { $0.input[0] } == ["action=reboot"])
    }

    @Test func failedFencingIsRetriedFromEveryNodeBeforeTheNextDeviceIsTried() throws {
        var site = Site(
            ["a", "b"],
            devices(
                device("d", ["pcmk_host_list": "c"]), device("e", ["pcmk_host_list": "c", "pcmk_reboot_retries": "1"])))
        site.fence("c")
        try site.endRun(.exited(1))
        try site.endRun(.exited(1))
        #expect(site.steps.map(\.executor) == ["a", "b"])
        try site.endRun(.exited(1))
        try site.endRun(.exited(1))
        #expect(site.steps.map(\.device) == ["d", "d", "e"])
        try site.endRun(.exited(1), error: "first\nno route to device\n")
        #expect(site.outcomes.isEmpty)
        try site.endRun(.exited(1), error: "no route to device\n")
        #expect(site.outcomes.map(\.result) == [.failed(reason: "no route to device")])
        #expect(site.outcomes.first?.devices == ["d", "e"])
    }

    @Test func fencingTimesOutWhenTheOnlyNodeAllowedToUseTheDeviceDoesNotRespond() throws {
        var site = Site(["a", "b"], devices(device("d", ["pcmk_host_list": "c"], banned: ["a"])))
        site.fence("c")
        #expect(site.steps.map(\.executor) == ["b"])
        site.runs.removeAll()
        try site.fireNext()
        #expect(site.now == .origin + .seconds(74 + 65), "the executor may have had to wait for the device first")
        #expect(site.outcomes.map(\.result) == [.timedOut])
    }

    @Test func anotherNodeTakesOverWhenTheExecutingNodeLeaves() throws {
        var site = Site(["a", "b"], devices(device("d", ["pcmk_host_list": "c"])))
        site.tell(.devicesStarted(["d": ["b"]]))
        site.fence("c")
        #expect(site.steps.map(\.executor) == ["b"])
        site.change(to: ["a"])
        #expect(site.steps.map(\.executor) == ["b", "a"])
        // The device's monitor comes first.
        for _ in 0..<2 { try site.endRun(.exited(0)) }
        #expect(site.outcomes.map(\.result) == [.succeeded])
    }

    @Test func targetFencesItselfOnlyAfterAllOtherNodesHaveFailedToFenceIt() throws {
        var site = Site(["a", "b", "c"], devices(device("d", ["pcmk_host_list": "a", "pcmk_reboot_retries": "1"])))
        site.fence("a")
        try site.endRun(.exited(1))
        try site.endRun(.exited(1))
        #expect(site.steps.map(\.executor) == ["b", "c", "a"])
    }

    @Test func identicalRequestsAreMergedIntoOneFencingAction() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b"])))
        site.fence("b", id: "r1")
        site.fence("b", id: "r2")
        try site.endRun(.exited(0))
        #expect(site.outcomes.map(\.requests) == [[.init("r1"), .init("r2")]])
    }

    @Test func powerOffInProgressSatisfiesRebootRequestFromTheController() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b"])))
        site.fence("b", .off, id: "operator", purpose: .order)
        site.fence("b", .reboot, id: "controller")
        try site.endRun(.exited(0))
        #expect(site.outcomes.map(\.requests) == [[.init("operator"), .init("controller")]])
        #expect(site.runs.isEmpty)
    }

    @Test func requestedFencingDelayIsAddedToTheBaseDelayOfTheDevice() throws {
        let base = ["pcmk_host_list": "b,c", "pcmk_delay_base": "b:5s;c:0"]
        var site = Site(["a"], devices(device("d", base)))
        site.fence("b", delay: .seconds(3))
        #expect(site.runs.isEmpty)
        try site.fireNext()
        #expect(site.now == .origin + .seconds(8))
        try site.endRun(.exited(0))
        site.fence("c", id: "r2")
        #expect(site.runs.count == 1)
        try site.endRun(.exited(0))
        site.fence("b", id: "r3", purpose: .order, delay: nil)
        #expect(site.runs.count == 1)
    }

    @Test func randomDelayStaysBetweenDelayBaseAndDelayMax() throws {
        for seed in 0..<20 as Range<UInt64> {
            var fencer = Fencer(settings: FencerSettings(nodeName: "a"), generator: SeededGenerator(seed: seed))
            let configuration = devices(
                device("d", ["pcmk_host_list": "b", "pcmk_delay_base": "2", "pcmk_delay_max": "9s"]))
            let metadata = fencer.receive(
                .configurationChanged(configuration), at: .origin, wallTime: WallTime(seconds: 0))
            guard case .run(let id, _)? = metadata.first else { return #expect(Bool(false)) }
            _ = fencer.receive(
                .agentFinished(id, AgentOutcome(.exited(1))), at: .origin, wallTime: WallTime(seconds: 0))
            let request = FencingRequest(id: .init("r"), target: "b", action: .reboot, origin: "a", client: "test")
            _ = fencer.receive(.fencingRequested(request), at: .origin, wallTime: WallTime(seconds: 0))
            let step = FencingStep(
                id: .init(request: .init("r"), number: 1), device: "d", target: "b", action: .reboot,
                timeout: .seconds(60), delay: .zero)
            let effects = fencer.receive(
                .stepRequested(step, executor: "a"), at: .origin, wallTime: WallTime(seconds: 0))
            guard case .arm(_, let delay)? = effects.first else { return #expect(Bool(false)) }
            #expect(delay >= .seconds(2) && delay <= .seconds(9))
        }
    }

    @Test func fenceDeviceRunsActionsSequentiallyUnlessItsActionLimitIsRaised() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b,c"])))
        site.fence("b", id: "r1")
        site.fence("c", id: "r2")
        #expect(site.runs.count == 1)
        try site.endRun(.exited(0))
        #expect(site.runs.map { $0.input[1] } == ["nodename=c"])
        var free = Site(["a"], devices(device("d", ["pcmk_host_list": "b,c", "pcmk_action_limit": "-1"])))
        free.fence("b", id: "r1")
        free.fence("c", id: "r2")
        #expect(free.runs.count == 2)
    }

    @Test func fencingPreemptsADeviceMonitorThatDoesNotEndSoon() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b"])))
        site.send(
            "a",
            .deviceOperationRequested(
                AgentRunID(9), DeviceOperation(device: "d", operation: "start", isProbe: false, timeout: .seconds(20))))
        let monitor = try #require(site.runs.first?.id)
        site.fence("b")
        #expect(site.terminated.isEmpty)
        try site.fireNext()
        #expect(site.terminated == [monitor])
        site.end(monitor, on: "a", .terminated)
        #expect(site.runs.map { $0.input[0] } == ["action=reboot"])
        try site.endRun(.exited(0))
        try site.endRun(.exited(0))
        #expect(site.operations[AgentRunID(9)]?.ending == .exited(0))
    }

    @Test func manualConfirmationCompletesTheFencingInProgress() throws {
        var site = Site(["a"], devices(device("d", ["pcmk_host_list": "b"])))
        site.fence("b")
        let word = FencingRequest(id: .init("m"), target: "b", action: .off, origin: "a", client: "operator")
        site.tell(.confirmedManually(word))
        #expect(site.outcomes.map(\.result) == [.succeeded])
        #expect(site.outcomes.first?.requests == [.init("m"), .init("r")])
        #expect(site.terminated.count == 1, "the agent must not reboot the node later")
        try site.endRun(.exited(1))
        #expect(site.outcomes.count == 1)
    }

    @Test func fencingHistoryIsBoundedAndHasNoDuplicates() {
        var fencer = Fencer(
            settings: FencerSettings(nodeName: "a", historyLimit: 2), generator: SeededGenerator(seed: 1))
        for number in [1, 1, 2, 3] {
            let outcome = FencingOutcome(
                requests: [.init("r\(number)")], target: "b", action: .off, result: .succeeded, executor: "a",
                devices: [], origin: "a",
                client: "x", completed: WallTime(seconds: 1))
            _ = fencer.receive(.outcomeAnnounced(outcome), at: .origin, wallTime: WallTime(seconds: 1))
        }
        #expect(fencer.history.map { $0.requests[0].rawValue } == ["r2", "r3"])
    }
}
