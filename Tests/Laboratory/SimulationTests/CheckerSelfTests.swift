import Simulation
import Testing

/// Verifies the checkers themselves: each deliberate defect must be reported by the check that it violates.
@Suite struct CheckerSelfTests {
    @Test(arguments: [
        (CheckerSelfTest.swapDeliveries, Violation.Promise.agreedOrder), (.loseDelivery, .virtualSynchrony),
        (.repeatDelivery, .integrity), (.forgetRingSequence, .uniqueRings), (.miscountVotes, .oneQuorum),
        (.leaveCut, .convergence), (.forgeDelivery, .basicDelivery), (.hideOwnMessage, .selfDelivery),
        (.swapRingDeliveries, .agreedOrder), (.delayCause, .causalOrder), (.shortenRing, .virtualSynchrony),
        (.skipTransitional, .configurationChanges), (.hideMember, .membership), (.promiseSafety, .safeDelivery),
    ])
    func aLieIsNoticed(lie: CheckerSelfTest, promise: Violation.Promise) {
        // One world in a hundred loses a message that was promised to be safe: the search begins with one that does, as it was drawn.
        let isRare = lie == .promiseSafety
        let seeds: ClosedRange<UInt64> = isRare ? 4...200 : 1...40
        let isNoticed = seeds.contains { seed in
            var options = SimulationOptions(seed: seed)
            options.nodeCount = isRare ? nil : 3
            options.faultTime = isRare ? nil : .seconds(2)
            options.selfTest = lie
            options.stopAtCheck = promise
            return simulate(options).violations.contains { $0.promise == promise }
        }
        #expect(isNoticed)
    }
}

@Suite struct MessagingSimulationTests {
    @Test(arguments: UInt64(1)...3)
    func whatMustHoldHolds(seed: UInt64) {
        var options = SimulationOptions(seed: seed)
        options.faultTime = .seconds(2)
        let outcome = simulate(options)
        #expect(outcome.violations == [])
        #expect(outcome.convergenceTime != nil)
    }

    /// Seeds that once found something; the cause is told where it was repairTime.
    @Test(arguments: [UInt64(16), 17])
    func fixedBugsStayFixed(seed: UInt64) {
        #expect(simulate(SimulationOptions(seed: seed)).violations == [])
    }

    @Test func theSameSeedGivesTheSameRun() {
        let lines = { () -> [String] in
            let collected = LineCollector()
            var options = SimulationOptions(seed: 3)
            options.faultTime = .seconds(1)
            options.trace = { collected.append($0) }
            _ = simulate(options)
            return collected.lines
        }
        let first = lines()
        #expect(first.count > 1000)
        #expect(first == lines())
    }
}

@Suite struct ClusterSimulationTests {
    private func options(_ seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        options.scope = .cluster
        options.nodeCount = 3
        options.faultTime = .seconds(3)
        return options
    }

    @Test(arguments: UInt64(1)...3)
    func wholeNodesKeepTheirPromises(seed: UInt64) {
        let outcome = simulate(options(seed))
        #expect(outcome.violations == [])
        #expect(outcome.settlingTime != nil)
        #expect(outcome.startCount > 0)
    }

    @Test(arguments: [
        (CheckerSelfTest.fenceNothing, [Violation.Promise.oneActive, .fencingFirst]), (.forgetDocuments, [.durability]),
        (.deafenManager, [.equalReplicas, .convergence]), (.waitForDisk, [.recoveryWithoutDisk]),
        (.trustUsers, [.harmlessUsers]),
    ])
    func aLieIsNoticed(lie: CheckerSelfTest, promises: [Violation.Promise]) {
        let isNoticed = (UInt64(1)...20).contains { seed in
            // As long as its seed says: what a disk forgets is missed when others come back after it.
            var options = SimulationOptions(seed: seed)
            options.scope = .cluster
            options.selfTest = lie
            return simulate(options).violations.contains { promises.contains($0.promise) }
        }
        #expect(isNoticed)
    }
}
