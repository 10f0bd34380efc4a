import ClusterTypes
import Simulation
import Testing

/// A simulator that no longer finds what it once found proves little: each mended fault, put back, must be found within its bound.
@Suite struct RelapseTests {
    struct Entry: Sendable, CustomTestStringConvertible {
        var fault: Relapse
        /// What it breaks.
        var promise: Violation.Promise
        /// The search begins near a seed that finds it: some need a rare moment.
        var seeds: ClosedRange<UInt64>
        var nodeCount: Int?
        /// `cluster`: in hard worlds.
        var scope = SimulationOptions.Scope.messaging
        var testDescription: String { fault.rawValue }
    }

    static let entries = [
        Entry(fault: .joiningOneByOne, promise: .sameViews, seeds: 1...10),
        Entry(fault: .unnoticedAbsence, promise: .noticedAbsence, seeds: 125...131),
        Entry(fault: .mixedFragments, promise: .selfDelivery, seeds: 10...14),
        Entry(fault: .leftoverAttributes, promise: .noEndByItself, seeds: 1...6, nodeCount: 3, scope: .cluster),
        Entry(fault: .emptyNodeLeads, promise: .failuresRemembered, seeds: 283...283, nodeCount: 3, scope: .cluster),
        Entry(fault: .departureCostsQuorum, promise: .honestAnswers, seeds: 4...8, nodeCount: 3, scope: .cluster),
        Entry(fault: .countersDecide, promise: .durability, seeds: 169...169, nodeCount: 2, scope: .cluster),
        Entry(fault: .fencingGivesUp, promise: .fencingGoesOn, seeds: 77...77, nodeCount: 2, scope: .cluster),
        Entry(fault: .successorFencesAgain, promise: .oneFencing, seeds: 24...24, nodeCount: 3, scope: .cluster),
        Entry(fault: .oldNewsEndsNode, promise: .noEndByItself, seeds: 165...171, nodeCount: 3, scope: .cluster),
        Entry(fault: .retransmissionStorm, promise: .noStorm, seeds: 3...10),
    ]

    @Test func eachFaultIsLookedFor() {
        #expect(Set(Self.entries.map(\.fault)) == Set(Relapse.allCases))
    }

    @Test(arguments: entries) func aFaultIsFoundAgain(entry: Entry) {
        let isFound = entry.seeds.contains { seed in
            var options = SimulationOptions(seed: seed)
            options.scope = entry.scope
            options.isMild = false
            options.nodeCount = entry.nodeCount
            options.relapse = entry.fault
            options.soughtPromise = entry.promise
            return simulate(options).violations.contains { $0.promise == entry.promise }
        }
        #expect(isFound)
    }
}
