import Fencing
import Testing

@Suite struct HoldingsTests {
    private static let host = HostIdentity(machine: 1, boot: 1)

    private static func member(_ run: UInt64, on host: HostIdentity = host, hasWatchdog: Bool = true) -> FencingMember {
        FencingMember("n2", incarnation: run, details: .init(host: host, hasWatchdog: hasWatchdog))
    }

    /// n2 was a member in ring 8, and is now absent.
    private func holdings(leaving left: [String]? = nil, hasWatchdog: Bool = true) -> Holdings {
        var holdings = Holdings()
        holdings.membersChanged([Self.member(1, hasWatchdog: hasWatchdog)])
        holdings.quorumConfirmed(inRing: 8)
        if let left { holdings.stopped("n2", leftRunning: left) }
        holdings.membersChanged([])
        return holdings
    }

    @Test func lostOrUnknownNodeMayHoldAnything() {
        for name in ["n2", "n3"] { #expect(holdings().mayHoldResources(name) && holdings().mayHoldLocks(name)) }
    }

    @Test(arguments: [Holding.Proof.storageFenced, .watchdog, .poweredOff, .confirmed])
    func everyProofButStorageFencingReleasesLocks(proof: Holding.Proof) {
        var holdings = holdings()
        holdings.release("n2", by: proof)
        #expect(!holdings.mayHoldResources("n2"))
        #expect(holdings.mayHoldLocks("n2") == (proof == .storageFenced))
    }

    @Test func watchdogDoesNotReleaseWhatACleanExitLeftRunning() {
        var holdings = holdings(leaving: ["web"])
        #expect(!holdings.mayHoldLocks("n2"))
        #expect(holdings.objectionToWatchdog(of: "n2", hasWitness: true)?.contains("left web running") == true)
        holdings.release("n2", by: .watchdog)
        #expect(holdings.mayHoldResources("n2"))
        holdings.release("n2", by: .poweredOff)
        #expect(!holdings.mayHoldResources("n2"))
    }

    @Test func nodeThatRanWithoutWatchdogIsNotFencedByWaiting() {
        #expect(holdings(hasWatchdog: false).objectionToWatchdog(of: "n2", hasWitness: false) != nil)
        #expect(holdings().objectionToWatchdog(of: "n2", hasWitness: false) == nil)
    }

    @Test(arguments: [false, true]) func restartedDaemonGuardsLeftResourcesOnlyOnceItHasQuorum(hasQuorum: Bool) {
        var holdings = holdings(leaving: ["web"])
        holdings.membersChanged([Self.member(2)])
        if hasQuorum { holdings.quorumConfirmed(inRing: 12) }
        holdings.membersChanged([])
        #expect((holdings.objectionToWatchdog(of: "n2", hasWitness: false) == nil) == hasQuorum)
    }

    @Test func secondHostIsDuplicateUntilTheFirstHoldsNothing() {
        let (copy, rebooted) = (HostIdentity(machine: 2, boot: 2), HostIdentity(machine: 1, boot: 2))
        var (holdings, ownView) = (holdings(), Holdings())
        ownView.membersChanged([Self.member(2, on: copy)])
        #expect(Holdings.isDuplicate("n2", on: copy, reported: holdings.all + ownView.all))
        #expect(!Holdings.isDuplicate("n2", on: rebooted, reported: holdings.all))
        holdings.release("n2", by: .storageFenced)
        #expect(Holdings.isDuplicate("n2", on: copy, reported: holdings.all))
        holdings.release("n2", by: .poweredOff)
        #expect(!Holdings.isDuplicate("n2", on: copy, reported: holdings.all + ownView.all))
    }

    @Test func mergeKeepsTheRecordFromTheLaterQuorateRing() {
        var (stale, current) = (holdings(), holdings())
        stale.release("n2", by: .poweredOff)
        current.membersChanged([Self.member(2)])
        current.quorumConfirmed(inRing: 16)
        current.membersChanged([])
        let outdated = stale.all
        stale.merge(current.all)
        current.merge(outdated)
        #expect(stale.all == current.all)
        #expect(stale.mayHoldResources("n2"))
    }

    @Test(arguments: [(1, 4, true), (2, 12, true), (0, 4, false)] as [(UInt64, UInt64, Bool)])
    func storedNoteCountsUnlessALaterRunIsKnown(run: UInt64, ring: UInt64, counts: Bool) {
        var holdings = holdings()
        holdings.recall("n2", leftRunning: ["web"], incarnation: run, ring: ring)
        #expect(holdings["n2"]?.leftRunning == (counts ? ["web"] : []))
    }
}
