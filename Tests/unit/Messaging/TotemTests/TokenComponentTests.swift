import Basics
import Testing

@testable import Totem

@Suite struct TokenComponentTests {
    private func token(flowControl: UInt32 = 0, backlog: UInt32 = 0, sequence: UInt32 = 0) -> Token {
        var token = WireFormatTests.token
        token.flowControlCount = flowControl
        token.backlog = backlog
        token.sequence = SequenceNumber(sequence)
        return token
    }

    @Test func sendAllowanceIsCappedByMaxMessagesAndRemainingWindow() {
        var budget = TokenFlowControl(windowSize: 50, messagesPerToken: 17)
        let share = budget.allowance(for: token(), backlog: 100, windowBase: SequenceNumber(0))
        #expect(share == 17)
        let rest = budget.allowance(for: token(flowControl: 40), backlog: 100, windowBase: SequenceNumber(0))
        #expect(rest == 10)
        let none = budget.allowance(for: token(flowControl: 60), backlog: 100, windowBase: SequenceNumber(0))
        #expect(none == 0)
    }

    @Test func tokenFlowControlCountIncludesOnlyTheLatestRotation() {
        var budget = TokenFlowControl(windowSize: 50, messagesPerToken: 17)
        var visiting = token()
        _ = budget.allowance(for: visiting, backlog: 20, windowBase: SequenceNumber(0))
        budget.account(sent: 17, in: &visiting)
        #expect(visiting.flowControlCount == 17)
        #expect(visiting.backlog == 20)
        _ = budget.allowance(for: visiting, backlog: 0, windowBase: SequenceNumber(0))
        budget.account(sent: 3, in: &visiting)
        #expect(visiting.flowControlCount == 3)
        #expect(visiting.backlog == 0)
    }

    @Test func flowControlStopsSendingBeforeTheReceiveWindowOverflows() {
        var budget = TokenFlowControl(windowSize: 50, messagesPerToken: 17)
        let atTheEdge = budget.allowance(for: token(sequence: 16_380), backlog: 9, windowBase: SequenceNumber(0))
        #expect(atTheEdge == 0)
        let wellInside = budget.allowance(for: token(sequence: 16_000), backlog: 9, windowBase: SequenceNumber(0))
        #expect(wellInside > 0)
    }

    @Test func postponingADeadlineDoesNotRearmTheTimerUntilItFires() {
        var timers = DeadlineTimers()
        var effects: [RingProtocol.Effect] = []
        let at = { (milliseconds: Int64) in Instant(nanoseconds: milliseconds * 1_000_000) }
        timers.set(.tokenLoss, at: at(100), now: at(0), into: &effects)
        timers.set(.tokenLoss, at: at(150), now: at(50), into: &effects)
        #expect(effects == [.arm(.tokenLoss, after: .milliseconds(100))])
        let isEarlyExpired = timers.expire(.tokenLoss, now: at(100), into: &effects)
        #expect(isEarlyExpired == nil)
        #expect(effects.last == .arm(.tokenLoss, after: .milliseconds(50)))
        let isExpired = timers.expire(.tokenLoss, now: at(158), into: &effects)
        #expect(isExpired == .milliseconds(8))
        let isExpiredTwice = timers.expire(.tokenLoss, now: at(159), into: &effects)
        #expect(isExpiredTwice == nil)
        effects = []
        timers.set(.join, at: at(300), now: at(200), into: &effects)
        timers.set(.join, at: at(250), now: at(200), into: &effects)
        #expect(effects == [.arm(.join, after: .milliseconds(100)), .arm(.join, after: .milliseconds(50))])
        timers.clear(.join)
        let isClearedExpired = timers.expire(.join, now: at(250), into: &effects)
        #expect(isClearedExpired == nil)
    }

    @Test func derivedTimeoutsMatchCorosync() {
        let standard = TotemTimeouts.derived()
        #expect(standard.tokenRetransmit == .milliseconds(238))
        #expect(standard.tokenHold == .milliseconds(180))
        #expect(standard.consensus == .milliseconds(1200))
        let slow = TotemTimeouts.derived(token: .milliseconds(3000))
        #expect(slow.tokenRetransmit == .milliseconds(714))
        #expect(slow.consensus == .milliseconds(3600))
        #expect(TotemTimeouts.derived(token: .zero).tokenHold > .zero)
    }

    @Test func ringIDsAreNeverReusedAcrossRestarts() {
        var stored: UInt64 = 100
        var used: Set<UInt64> = []
        for run in 0..<50 as Range<UInt64> {
            var numbers = RingSequenceGenerator(after: stored)
            #expect(numbers.first > stored)
            stored = numbers.stored
            var highest = numbers.first
            for ring in 0..<100 as Range<UInt64> {
                let next = numbers.next(above: highest)
                #expect(next > highest && next - highest <= RingSequenceGenerator.startCount)
                #expect(used.insert(next).inserted, "ring \(ring) of run \(run)")
                _ = numbers.store(for: next)
                // Occasionally another node assigns a ring ID.
                highest = next + (ring * run) % 7
            }
        }
    }

    @Test func ringSequenceNumberOnDiskStaysHigherThanAnyInUse() {
        var numbers = RingSequenceGenerator(after: 0)
        #expect(numbers.store(for: numbers.first) == nil)
        let foreign: UInt64 = 1 << 32
        let stored = numbers.store(for: foreign)
        let lastDigits = numbers.first % RingSequenceGenerator.startCount
        #expect(stored.map { $0 > foreign && $0 % RingSequenceGenerator.startCount == lastDigits } == true)
        #expect(numbers.store(for: foreign + 1) == nil)
    }

    @Test func nodeSetBehavesLikeASortedSet() {
        let nodes = { (numbers: [UInt32]) in NodeSet(numbers.map { NodeID($0) }) }
        #expect(nodes([3, 1, 3, 2]).nodes == [NodeID(1), NodeID(2), NodeID(3)])
        #expect(nodes([1, 2]).union(nodes([2, 4])) == nodes([1, 2, 4]))
        #expect(nodes([1, 2, 3]).subtracting(nodes([2])) == nodes([1, 3]))
        #expect(nodes([1]).isSubset(of: nodes([1, 2])))
        #expect(!nodes([1, 5]).isSubset(of: nodes([1, 2])))
        #expect(nodes([]).isEmpty)
    }

    @Test func delayBeforeMergingWithANodeGrowsEachTimeTheNodeIsExcluded() {
        var backoff = MergeBackoff()
        let node = NodeID(3)
        let at = { (milliseconds: Int64) in Instant(nanoseconds: milliseconds * 1_000_000) }
        let exclude = { (backoff: inout MergeBackoff, now: Int64) in
            backoff.ringInstalled(
                without: NodeSet([node]), members: NodeSet([NodeID(1)]), base: .milliseconds(200), now: at(now))
        }
        exclude(&backoff, 0)
        #expect(backoff.isInBackoff(node, now: at(199)))
        #expect(!backoff.isInBackoff(node, now: at(200)))
        exclude(&backoff, 1000)
        #expect(backoff.isInBackoff(node, now: at(1399)))
        backoff.linksChanged(to: node)
        #expect(!backoff.isInBackoff(node, now: at(1399)))
    }
}
