/// The parameters of a simulation. Everything else is derived from the seed.
package struct SimulationOptions: Sendable {
    package enum Scope: String, Sendable, CaseIterable {
        /// The messaging layer of every node, with clients that send messages and join and leave groups.
        case messaging
        /// The messaging layer of every node for an hour, with default timeouts, on a network with 40 ms delay, 20 ms
        /// jitter and (by default) 5% loss. No node fails, so the ring must not change.
        case wideArea = "wide-area"
        /// Two messaging daemons that receive corrupted packets and client requests. No decoder may crash.
        case decoders
        /// Two Kronosnet nodes that receive corrupted packets, with or without encryption.
        case transport
        /// The client code of our tools, connected to a daemon whose responses are corrupted.
        case tools
        /// Complete nodes: messaging layer, resource manager and scheduler, with simulated agents and fencing.
        case cluster
    }

    package var seed: UInt64
    package var scope = Scope.messaging
    /// The number of nodes, from 2 to 128. If `nil`, a random count from 2 to 5 is used.
    package var nodeCount: Int?
    /// The range from which the number of resources is chosen in the `cluster` scope. The default is 1 to 4.
    package var resourceCounts: ClosedRange<Int>?
    /// The duration of the fault phase. If `nil`, it is chosen at random.
    package var faultTime: Duration?
    /// The packet loss in the `wide-area` scope, in percent.
    package var lossPercent = 5
    /// Simulates two or four nodes with a quorum device, which breaks the tie in an even split.
    package var hasQuorumDevice = false
    /// Whether the cluster uses watchdog fencing instead of a fence device. If it also has a quorum device, the
    /// simulator then makes that device stall and lose contact with its server at times.
    package var hasWatchdogs = false
    /// Simulates a pair with a witness in the `cluster` scope. Some of the runs have a fence device as well.
    package var hasWitness = false
    /// Whether applications use locks, checkpoints and queues in the `cluster` scope.
    package var usesAIS = false
    /// Whether a random operator gives every kind of command in the `cluster` scope (see `RandomOperator`). Such a run is
    /// never mild, and its kind of fencing is chosen from the seed unless another option selects one.
    package var hasOperator = false
    /// The operator's commands, and the ways in which agents are wrong. If `nil`, the seed selects them.
    var operatorCommands: [OperatorCommand]?
    var wrongAgentKinds: [WrongAgents.Kind]?
    /// Whether the operator's resources are guests with a `migration-limit`. If `false`, the seed decides.
    var limitsMigrations = false
    /// Whether the nodes run the real kronosnet protocol; see `SimulatedTransport`. It does not apply with an operator.
    package var runsTransport = false
    /// Whether the only faults in the `cluster` scope are those of `BrokenNetworkScenario`, among 3 to 9 nodes by
    /// default. It implies `runsTransport`.
    package var hasBrokenNetwork = false
    package var selfTest: CheckerSelfTest?
    /// Whether to simulate attacks by users without write access. They occur only with `--hard`, in half of the runs.
    package var allowsHostileUsers = true
    /// The check whose failure ends the run early, or `nil` to always complete the run. Checks that are evaluated only
    /// at the end of a run cannot end it early.
    package var stopAtCheck: Violation.Promise?
    /// Whether the run has only simple random faults and fewer checks. Otherwise it is a "hard" run, which adds the
    /// faults of a `FaultProfile`.
    package var isMild = true
    /// Receives a line for every event as it happens. Tracing is slow.
    package var trace: (@Sendable (String) -> Void)?

    package init(seed: UInt64) { self.seed = seed }

    var reliesOnWatchdogs: Bool { hasWatchdogs || hasWitness }

    /// Whether every other node drops an unreachable member right after the token timeout, and relays nothing.
    var hasImpatientNodes: Bool { seed % 4 == 3 && !hasBrokenNetwork }
}

/// The result and statistics of a simulation.
package struct SimulationOutcome: Sendable {
    package var seed: UInt64
    package var violations: [Violation] = []
    package var nodeCount = 0
    package var simulatedTime: Duration = .zero
    /// The time from the end of the faults until all nodes agree on one membership.
    package var convergenceTime: Duration?
    package var packetCount = 0
    package var deliveredCount = 0
    package var faultCount = 0
    /// The number of commands that the random operator gave.
    package var commandCount = 0
    /// How many predictions of `check survive` were compared with a real fault.
    package var predictionCount = 0
    package var fencingCount = 0
    package var startCount = 0
    package var scheduleCount = 0
    package var acknowledgedCount = 0
    /// The number of AIS requests that succeeded.
    package var aisRequestCount = 0
    /// The time from the formation of the ring until all resources are running and stable.
    package var settlingTime: Duration?

    package init(seed: UInt64) { self.seed = seed }
}
