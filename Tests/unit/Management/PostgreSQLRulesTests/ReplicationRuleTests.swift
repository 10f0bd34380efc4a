import CIBReading
import ClusterTypes
import PostgreSQLRules
import Testing

private let first = ReplicationRecord(choosing: "a", system: "7", after: nil, at: 100)
private let record = first.next(promoting: "a").next(standbys: ["b"], isAsynchronous: false)

private func data(on node: String) -> LocalData { LocalData(system: "7", label: DataLabel(node: node, era: 100)) }

private func facts(on node: String, _ record: ReplicationRecord = record, members: [String] = ["a", "b"])
    -> ClusterFacts
{
    var (primary, standby) = (NodeReport(.primary), NodeReport(.standby))
    (primary.hasLatestRecord, standby.follows) = (true, record.term)
    let reports = ["a": primary, "b": standby].filter { members.contains($0.key) }
    return ClusterFacts(node: node, nodeCount: 2, members: members, record: record, reports: reports, mayRecord: true)
}

@Suite struct ReplicationTextTests {
    @Test func recordsReportsAndLabelsSurviveTheirText() {
        let handover = record.next(standbys: ["c", "b"], isAsynchronous: true, handover: 5)
        #expect(record.description == "primary=a standbys=b version=100.3 term=100.2 system=7")
        #expect(ReplicationRecord(handover.description) == handover)
        #expect(ReplicationRecord("primary=a version=100.18446744073709551615 term=100.2 system=7") == nil)
        var report = NodeReport(.copying)
        (report.timeline, report.port, report.follows, report.needsRepair) = (3, 5433, record.term, true)
        #expect(NodeReport(report.description) == report)
        for label in [DataLabel(node: "a", written: record), DataLabel(node: "b", era: 9, repair: .rewound)] {
            #expect(DataLabel(label.description) == label)
        }
    }

    @Test func onlyOurOwnFormOfTheSettingCountsAsWaiting() {
        #expect(AwaitedStandbys(["b", "c"]).setting == #"FIRST 2 ("b", "c")"#)
        #expect(AwaitedStandbys(setting: #"FIRST 2 ("b", "c")"#)?.nodes == ["b", "c"])
        #expect(AwaitedStandbys(setting: "") == AwaitedStandbys.none)
        for other in ["*", "b", #"ANY 1 ("b", "c")"#, #"FIRST 1 ("b", "c")"#] {
            #expect(AwaitedStandbys(setting: other) == nil)
        }
    }

    @Test func laterChoiceOutranksAnEarlierOneEvenIfTheClockWentBack() {
        #expect(ReplicationRecord(choosing: "b", system: "7", after: record.version, at: 5).version > record.version)
    }
}

@Suite struct PromotionRuleTests {
    private func obstacle(
        _ facts: ClusterFacts, _ data: LocalData, position: WALPosition = 9, mode: ReplicationPolicy.Mode = .synchronous
    )
        -> ClusterFacts.Obstacle?
    {
        facts.obstacle(data: data, position: position, policy: ReplicationPolicy(mode: mode))
    }

    @Test func nodeInTheRecordMustStillHaveItsData() {
        let (facts, sound) = (facts(on: "b"), data(on: "b"))
        #expect(obstacle(facts, sound) == nil)
        #expect(obstacle(facts, LocalData(system: nil, label: nil)) == .data(.missing))
        #expect(obstacle(facts, LocalData(system: "8", label: sound.label)) == .data(.otherDatabase))
        #expect(obstacle(facts, data(on: "a")) == .data(.unlabeled))
        #expect(obstacle(facts, LocalData(system: "7", label: sound.label, isBackup: true)) == .data(.restored))
        #expect(obstacle(facts, LocalData(system: "7", label: DataLabel(node: "b", era: 99))) == .data(.overruled))
    }

    @Test func labelRestoresALostRecordButNotThatOfAnotherDatabase() {
        let later = record.next(promoting: "b")
        #expect(
            facts(on: "b").lostRecord(given: LocalData(system: "7", label: DataLabel(node: "b", written: later)))
                == later)
        let other = ReplicationRecord(choosing: "b", system: "8", after: nil, at: 200)
        #expect(
            facts(on: "b").lostRecord(given: LocalData(system: "8", label: DataLabel(node: "b", written: other))) == nil
        )
    }

    @Test func nodeThatStartedAloneWaitsForTheOtherHolder() {
        #expect(obstacle(facts(on: "b", members: ["b"]), data(on: "b")) == .unconfirmed(["a"]))
    }

    @Test func asynchronousStandbyCountsOnlyInThatModeAndPastTheHandover() {
        let facts = facts(on: "b", record.next(standbys: ["b"], isAsynchronous: true, handover: 9))
        #expect(obstacle(facts, data(on: "b"), position: 10) == .notHolder)
        #expect(obstacle(facts, data(on: "b"), position: 9, mode: .asynchronous) == .beforeHandover)
        #expect(obstacle(facts, data(on: "b"), position: 10, mode: .asynchronous) == nil)
    }
}

@Suite struct SynchronousStandbysTests {
    private func view(_ position: WALPosition, flushed: WALPosition, awaiting nodes: [String] = ["b"]) -> PrimaryView {
        PrimaryView(
            position: position, awaited: AwaitedStandbys(nodes), isAwaitedVerified: false,
            senders: ["b": .init(isStreaming: true, flushed: flushed)])
    }

    private func at(_ seconds: Int) -> Instant { .origin + .seconds(seconds) }

    @Test func slowStandbyStaysButAStalledOneLeavesAndIsHeldDown() {
        var standbys = SynchronousStandbys(policy: ReplicationPolicy())
        for second in 0...20 {
            #expect(standbys.steps(view(100, flushed: UInt64(second)), facts(on: "a"), at: at(second)) == [])
        }
        let alone = record.next(standbys: [], isAsynchronous: false)
        #expect(
            standbys.steps(view(100, flushed: 20), facts(on: "a"), at: at(25)) == [
                .record(alone), .await(.none), .disconnect("b"),
            ])
        let caughtUp = view(100, flushed: 100, awaiting: [])
        #expect(standbys.steps(caughtUp, facts(on: "a", alone), at: at(25)) == [])
        #expect(standbys.steps(caughtUp, facts(on: "a", alone), at: at(26)) == [.await(AwaitedStandbys(["b"]))])
    }

    @Test func commitsKeepWaitingInStrictModeAndWhileTheStandbyMayBeAlive() {
        var (strict, usual) = (
            SynchronousStandbys(policy: ReplicationPolicy(mode: .strict)),
            SynchronousStandbys(policy: ReplicationPolicy())
        )
        var alone = facts(on: "a", members: ["a"])
        #expect(strict.steps(view(9, flushed: 1), alone, at: .origin) == [])
        alone.mayRecord = false
        #expect(usual.steps(view(9, flushed: 1), alone, at: .origin) == [])
    }

    @Test func asynchronousStandbyLeavesAtTheLagLimit() {
        var standbys = SynchronousStandbys(policy: ReplicationPolicy(mode: .asynchronous, lagLimit: 10))
        let lossy = record.next(standbys: ["b"], isAsynchronous: true)
        #expect(standbys.steps(view(5, flushed: 5), facts(on: "a"), at: .origin) == [.record(lossy), .await(.none)])
        #expect(standbys.steps(view(15, flushed: 5, awaiting: []), facts(on: "a", lossy), at: at(60)) == [])
        let steps = standbys.steps(view(16, flushed: 5, awaiting: []), facts(on: "a", lossy), at: at(61))
        #expect(steps.first == .record(lossy.next(standbys: [], isAsynchronous: true)))
    }
}

@Suite struct StandbyViewTests {
    private let alone = facts(on: "b", record.next(standbys: [], isAsynchronous: false))

    private func view(timeline: UInt32, at position: WALPosition) -> StandbyView {
        let history = TimelineHistory(
            file: "1\t0/50\tno recovery target specified\n", current: WALPoint(timeline: 3, position: 0x90))
        return StandbyView(
            data: data(on: "b"), server: .idle(WALPoint(timeline: timeline, position: position)),
            source: .init(history: history, oldestPosition: 0x20))
    }

    @Test func repairDependsOnWhereTheHistoriesPart() {
        #expect(view(timeline: 1, at: 0x50).action(in: alone) == .follow)
        #expect(view(timeline: 1, at: 0x51).action(in: alone) == .rewind)
        #expect(view(timeline: 2, at: 0x60).action(in: alone) == .rewind)
        #expect(
            view(timeline: 1, at: 0x1F).action(in: alone)
                == .copy(reason: "the primary no longer has the WAL that it needs"))
    }

    @Test func standbyFromBeforeTheSetupIsNeverRewound() {
        var adopted = view(timeline: 1, at: 0x51)
        adopted.data.label?.isAdopted = true
        #expect(adopted.action(in: alone) == .copy(reason: "it had other commits before the setup"))
    }

    @Test func dataIsNotTouchedInTheRecordInMaintenanceOrWithoutAPrimary() {
        let diverged = view(timeline: 1, at: 0x51)
        #expect(diverged.action(in: facts(on: "b")) == .leaveRecord)
        var changed = alone
        changed.isUnmanaged = true
        #expect(diverged.action(in: changed) == .wait(reason: "the resource is unmanaged or in maintenance mode"))
        (changed.isUnmanaged, changed.reports["a"]) = (false, nil)
        #expect(diverged.action(in: changed) == .wait(reason: "there is no primary"))
    }
}
