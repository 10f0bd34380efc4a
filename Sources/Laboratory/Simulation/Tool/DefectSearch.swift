/// A search for a seed with which a deliberate defect fails the check that is responsible for it.
struct DefectSearch: Sendable {
    let defect: CheckerSelfTest
    /// The defect counts as detected if any of these checks fails.
    let checks: [Violation.Promise]
    private let firstRun: SimulationOptions
    private let lastSeed: UInt64

    /// `firstSeed` only saves time, by starting at a seed that is known to show a rare defect.
    init(
        _ defect: CheckerSelfTest, fails checks: Violation.Promise..., in setting: Setting, from firstSeed: UInt64 = 1
    ) {
        var run = setting.options(seed: firstSeed)
        run.selfTest = defect
        if checks.count == 1 { run.stopAtCheck = checks[0] }
        (self.defect, self.checks, firstRun, lastSeed) = (defect, checks, run, firstSeed + setting.seedCount - 1)
    }

    /// Returns the first seed with which the defect is detected, or `nil` if there is none up to the setting's limit.
    func detectingSeed() -> UInt64? {
        (firstRun.seed...lastSeed).first { seed in
            var run = firstRun
            run.seed = seed
            return simulate(run).violations.contains { checks.contains($0.promise) }
        }
    }

    /// The kind of simulation into which a defect is introduced.
    enum Setting {
        case shortMessaging, messaging, wideArea, cluster, hardPair, watchdog, watchdogAndDevice, witness, ais
        case brokenNetwork, randomOperator
        /// These make frequent what a random operator does too rarely for a short search.
        case deletions, brokenAgents, evacuations

        /// A checker that needs more seeds than this has become too insensitive.
        fileprivate var seedCount: UInt64 {
            switch self {
            case .wideArea: 1
            case .cluster, .deletions, .brokenAgents, .evacuations: 20
            case .shortMessaging, .hardPair: 40
            case .watchdog, .watchdogAndDevice, .witness, .ais, .brokenNetwork, .randomOperator: 100
            case .messaging: 600
            }
        }

        fileprivate func options(seed: UInt64) -> SimulationOptions {
            var run = SimulationOptions(seed: seed)
            run.scope = .cluster
            switch self {
            case .shortMessaging: (run.scope, run.nodeCount, run.faultTime) = (.messaging, 3, .seconds(2))
            case .messaging: run.scope = .messaging
            case .wideArea: (run.scope, run.nodeCount, run.faultTime) = (.wideArea, 2, .seconds(60))
            case .cluster: break
            case .hardPair: (run.isMild, run.nodeCount, run.faultTime) = (false, 2, .seconds(1))
            case .watchdog: (run.hasWatchdogs, run.nodeCount) = (true, 3)
            case .watchdogAndDevice: (run.hasWatchdogs, run.hasQuorumDevice, run.nodeCount) = (true, true, 2)
            case .witness: run.hasWitness = true
            case .ais: run.usesAIS = true
            case .brokenNetwork: run.hasBrokenNetwork = true
            case .randomOperator: (run.hasOperator, run.faultTime) = (true, .seconds(1))
            case .deletions:
                (run.hasOperator, run.resourceCounts) = (true, 2...2)
                (run.operatorCommands, run.wrongAgentKinds) = ([.configureDelete, .configureRename], [.slowStops])
            case .brokenAgents:
                run.hasOperator = true
                (run.operatorCommands, run.wrongAgentKinds) = ([.resourceRefresh], [.vanishing, .rejecting])
            case .evacuations:
                (run.hasOperator, run.resourceCounts, run.limitsMigrations) = (true, 4...4, true)
                (run.operatorCommands, run.wrongAgentKinds) = ([.nodeStandby], [])
            }
            return run
        }
    }

    /// At least one search for each defect.
    static let all: [DefectSearch] = [
        Self(.swapDeliveries, fails: .agreedOrder, in: .shortMessaging),
        Self(.loseDelivery, fails: .virtualSynchrony, in: .shortMessaging),
        Self(.repeatDelivery, fails: .integrity, in: .shortMessaging),
        Self(.forgetRingSequence, fails: .uniqueRings, in: .shortMessaging),
        Self(.miscountVotes, fails: .oneQuorum, in: .shortMessaging),
        Self(.leaveCut, fails: .convergence, in: .shortMessaging),
        Self(.forgeDelivery, fails: .basicDelivery, in: .shortMessaging),
        Self(.hideOwnMessage, fails: .selfDelivery, in: .shortMessaging),
        Self(.swapRingDeliveries, fails: .agreedOrder, in: .shortMessaging),
        Self(.delayCause, fails: .causalOrder, in: .shortMessaging),
        Self(.shortenRing, fails: .virtualSynchrony, in: .shortMessaging),
        Self(.skipTransitional, fails: .configurationChanges, in: .shortMessaging),
        Self(.hideMember, fails: .membership, in: .shortMessaging),
        Self(.promiseSafety, fails: .safeDelivery, in: .messaging, from: 467),
        Self(.suspendNode, fails: .noFalseAlarm, in: .wideArea),
        Self(.neverRelay, fails: .brokenPathsAreBridged, in: .brokenNetwork),
        Self(.ignoreMatrix, fails: .majorityKeepsRing, in: .brokenNetwork, from: 9),
        Self(.fenceNothing, fails: .oneActive, .fencingFirst, in: .cluster),
        Self(.forgetDocuments, fails: .durability, in: .cluster),
        Self(.deafenManager, fails: .equalReplicas, .convergence, in: .cluster),
        Self(.ignoreStops, fails: .truth, in: .randomOperator),
        Self(.hideFacts, fails: .samePlan, in: .deletions),
        Self(.trustAgents, fails: .restraint, in: .brokenAgents),
        Self(.trustAgents, fails: .stoppedAsDefined, in: .deletions),
        Self(.hideMigrationLimit, fails: .actionLimits, in: .evacuations),
        Self(.hideOutages, fails: .trueOutages, in: .randomOperator),
        Self(.waitForDisk, fails: .recoveryWithoutDisk, in: .cluster),
        Self(.restartLate, fails: .harmlessCrash, in: .cluster),
        Self(.trustUsers, fails: .harmlessUsers, in: .cluster),
        Self(.hidePayloadLimit, fails: .messagesFit, in: .hardPair),
        Self(.waitForSilentMember, fails: .noMemberBlocks, in: .hardPair),
        Self(.ignorePowerLoss, fails: .truePredictions, in: .randomOperator),
        Self(.jamWatchdog, fails: .fencedMeansOff, in: .watchdog),
        Self(.shortenWatchdogWait, fails: .fencedMeansOff, in: .watchdogAndDevice),
        Self(.jamWatchdog, fails: .fencedMeansOff, in: .witness),
        Self(.exitUnfenced, fails: .noEndByItself, in: .watchdog),
        Self(.exitUnfenced, fails: .noEndByItself, in: .witness),
        Self(.voteForEveryRing, fails: .oneQuorum, in: .watchdogAndDevice),
        Self(.acceptEveryClaim, fails: .fencedMeansOff, in: .witness, from: 21),
        Self(.fenceNothing, fails: .oneHolder, in: .ais, from: 28),
        Self(.forgetTokens, fails: .growingTokens, in: .ais),
        Self(.alterWrite, fails: .equalAISState, in: .ais),
        Self(.dropWrites, fails: .writesSurvive, in: .ais),
        Self(.dropWrites, fails: .messagesOnce, in: .ais),
        Self(.repeatMessages, fails: .messagesOnce, in: .ais),
    ]
}
