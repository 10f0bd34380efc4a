import ArgumentParser
import Basics
import Testing

@testable import Simulation

private let red = GroupName("red") ?? .resourceManager
private let one = GroupMember(node: NodeID(1), processID: 10)
private let two = GroupMember(node: NodeID(2), processID: 20)

private func ring(_ sequence: UInt64) -> RingID { RingID(representative: NodeID(1), sequence: sequence) }

private func both(_ sequence: UInt64) -> GroupConfiguration {
    GroupConfiguration(group: red, ring: ring(sequence), members: [one, two], joined: [], left: [])
}

@Suite struct MessageOrderCheckerTests {
    private var checker = OrderChecker()
    private var present: [GroupMember] = []

    init() {
        checker.nodeStarted(NodeID(1))
        checker.nodeStarted(NodeID(2))
        for member in [one, two] { checker.changed(both(4), for: member, at: .origin) }
        for id in UInt64(1)...3 { checker.messageSent(id, by: id == 2 ? two : one, to: red) }
    }

    /// The client's ring changes, and its group: so as if it had lost and found the others, unless they came along.
    private mutating func move(_ member: GroupMember, to sequence: UInt64, without lost: GroupMember? = nil) {
        checker.ringChanged(ring(sequence), for: member, at: .origin)
        guard let lost else { return }
        let alone = GroupConfiguration(
            group: red, ring: ring(sequence), members: [member], joined: [],
            left: [GroupMembershipChange(lost, .nodeDown)])
        checker.changed(alone, for: member, at: .origin)
    }

    private mutating func deliver(_ ids: [UInt64], to member: GroupMember) {
        for id in ids {
            let message = GroupMessage(group: red, sender: id == 2 ? two : one, payload: [])
            checker.delivered(id, message, to: member, at: .origin)
        }
    }

    private mutating func promises() -> Set<Violation.Promise> {
        checker.finish(at: .origin, present: present)
        return Set(checker.violations.map(\.promise))
    }

    @Test mutating func sameDeliveryOrderOnAllNodesIsAccepted() {
        for member in [one, two] {
            deliver([1, 2, 3], to: member)
            move(member, to: 8)
        }
        #expect(promises() == [])
    }

    @Test mutating func differentDeliveryOrdersViolateAgreedOrder() {
        deliver([1, 2, 3], to: one)
        deliver([2, 1, 3], to: two)
        #expect(promises() == [.agreedOrder])
    }

    @Test mutating func deliveringDifferentMessagesBeforeSharedRingChangeViolatesVirtualSynchrony() {
        deliver([1, 2, 3], to: one)
        deliver([1, 2], to: two)
        for member in [one, two] { move(member, to: 8) }
        present = [one, two]
        #expect(promises() == [.virtualSynchrony])
    }

    @Test mutating func deliveringDifferentMessagesByTheEndOfTheRunViolatesVirtualSynchrony() {
        deliver([1, 2, 3], to: one)
        deliver([1, 2], to: two)
        present = [one, two]
        #expect(promises() == [.virtualSynchrony])
    }

    @Test mutating func nodesThatSplitIntoSeparateRingsMayDeliverDifferentMessages() {
        deliver([1, 2, 3], to: one)
        deliver([1, 2], to: two)
        move(one, to: 8)
        move(two, to: 12)
        present = [one, two]
        #expect(promises() == [])
    }

    @Test mutating func nodesThatMergeFromSeparateRingsMayHaveDeliveredDifferentMessages() {
        deliver([1, 2, 3], to: one)
        deliver([1, 2], to: two)
        move(one, to: 8, without: two)
        move(two, to: 8, without: one)
        present = [one, two]
        #expect(promises() == [])
    }

    @Test mutating func failedNodeMayHaveDeliveredMoreMessagesThanTheSurvivor() {
        // The ring changes but the group does not. Then one node delivers a message that the other never receives, and fails.
        for member in [one, two] { move(member, to: 8) }
        deliver([1, 2, 3], to: one)
        deliver([1, 2], to: two)
        for member in [one, two] { checker.changed(both(8), for: member, at: .origin) }
        move(two, to: 12, without: one)
        present = [two]
        #expect(promises() == [])
    }

    @Test mutating func duplicateDeliveryViolatesIntegrity() {
        deliver([1, 2, 2, 3], to: one)
        #expect(promises().contains(.integrity))
    }

    @Test mutating func messageFromNonMemberViolatesIntegrity() {
        let alone = GroupConfiguration(group: red, ring: ring(8), members: [one], joined: [], left: [])
        checker.changed(alone, for: one, at: .origin)
        deliver([1, 2, 3], to: one)
        #expect(promises() == [.integrity, .selfDelivery])
    }

    @Test mutating func alteredPayloadViolatesIntegrity() {
        checker.delivered(nil, GroupMessage(group: red, sender: one, payload: [1]), to: two, at: .origin)
        #expect(promises().contains(.integrity))
        var payload = NumberedMessage(id: 7, size: 100).payload
        #expect(NumberedMessage(payload)?.id == 7)
        payload[50] ^= 1
        #expect(NumberedMessage(payload) == nil)
    }

    @Test mutating func senderMissingItsOwnMessageViolatesSelfDelivery() {
        deliver([1], to: one)
        deliver([2], to: two)
        #expect(promises() == [.selfDelivery])
    }
}

@Suite struct QuorumCheckerTests {
    private func view(_ members: [UInt32], ring sequence: UInt64, isQuorate: Bool) -> QuorumView {
        QuorumView(
            isQuorate: isQuorate, ring: ring(sequence), members: members.map { NodeID($0) }, votes: members.count,
            expectedVotes: 4, quorum: 3)
    }

    @Test func ringIDReusedWithDifferentMembersIsDetected() {
        var checker = QuorumChecker(nodes: (1...4).map { NodeID($0) }, allowsPairs: false)
        checker.changed(view([1, 2], ring: 4, isQuorate: false), on: NodeID(1), at: .origin)
        checker.changed(view([1, 3], ring: 4, isQuorate: false), on: NodeID(3), at: .origin)
        #expect(checker.violations.map(\.promise) == [.uniqueRings])
    }

    @Test func twoQuoratePartitionsAreDetected() {
        var checker = QuorumChecker(nodes: (1...4).map { NodeID($0) }, allowsPairs: false)
        checker.changed(view([1, 2, 3], ring: 4, isQuorate: true), on: NodeID(1), at: .origin)
        #expect(checker.violations == [])
        checker.changed(view([4], ring: 8, isQuorate: true), on: NodeID(4), at: .origin)
        #expect(Set(checker.violations.map(\.promise)) == [.oneQuorum])
    }

    @Test(arguments: [(UInt32(1), 9, true), (1, 10, false), (3, 9, false)])
    func checkerToleratesSecondQuoratePartitionWhileItHoldsStaleQuorumDeviceVote(
        staleNode: UInt32, second: Int, isExcused: Bool
    ) {
        let votes = Dictionary(uniqueKeysWithValues: (1...4).map { (NodeID($0), UInt32(1)) })
        var checker = QuorumChecker(.init(votes: votes, breaksTies: true))
        checker.changed(view([1, 2], ring: 4, isQuorate: true), on: NodeID(1), at: .origin)
        checker.allowStaleVote(on: NodeID(staleNode), until: .origin + .seconds(10))
        checker.changed(view([3, 4], ring: 8, isQuorate: true), on: NodeID(3), at: .origin + .seconds(second))
        #expect(checker.violations.map(\.promise) == (isExcused ? [] : [.oneQuorum]))
    }

    @Test(arguments: [false, true])
    func checkerToleratesOldQuorumOnlyOfNodeThatHasEnteredNewerRing(hasEntered: Bool) {
        var checker = QuorumChecker(.init(votes: [NodeID(1): 1, NodeID(2): 1], breaksTies: true))
        checker.changed(view([2], ring: 4, isQuorate: true), on: NodeID(2), at: .origin)
        checker.entered(view([2], ring: hasEntered ? 8 : 4, isQuorate: true).ring, on: NodeID(2))
        checker.changed(view([1], ring: 12, isQuorate: true), on: NodeID(1), at: .origin)
        #expect(checker.violations.map(\.promise) == (hasEntered ? [] : [.oneQuorum]))
    }
}

@Suite struct EventQueueTests {
    @Test func simulatorEventQueueReturnsEventsInStableTimeOrder() {
        var queue = EventQueue<Int>()
        var generator = SeededGenerator(seed: 3)
        var expected: [(Int64, Int)] = []
        for number in 0..<500 {
            let time = Int64(generator.below(50))
            queue.push(number, at: Instant(nanoseconds: time))
            expected.append((time, number))
        }
        expected.sort { $0 < $1 }
        var popped: [Int] = []
        while let (_, number) = queue.pop(until: Instant(nanoseconds: 1000)) { popped.append(number) }
        #expect(popped == expected.map(\.1))
    }

    @Test func simulatorEventQueueHoldsEachEventUntilItIsDue() {
        var queue = EventQueue<Int>()
        queue.push(1, at: Instant(nanoseconds: 10))
        #expect(queue.pop(until: Instant(nanoseconds: 9)) == nil)
        #expect(queue.pop(until: Instant(nanoseconds: 10))?.payload == 1)
    }
}

@Suite struct SimulatorArgumentsTests {
    @Test func simulatorParsesItsCommandLineOptions() throws {
        let arguments = try SimulatorArguments.parse([
            "--seeds", "5..9", "--jobs", "2", "--self-test", "swap-deliveries",
        ])
        #expect(arguments.seeds == 5...9)
        #expect(arguments.jobCount == 2)
        #expect(arguments.selfTest == .swapDeliveries)
    }

    @Test func seedFileSpecifiesWhichFaultsEachSimulationInjects() throws {
        let arguments = try SimulatorArguments.parse(["--seed-file", "seeds"])
        let listed = try SeedList(parsing: "mild 1\ncluster 2\nwitness 3").runs
        let runs = (UInt64(0)..<3).map { SimulatorTool.options(at: $0, arguments, listed: listed) }
        #expect(runs.map(\.isMild) == [true, false, false])
    }

    @Test func seedFileSpecifiesWhichFeaturesEachSimulationUses() throws {
        let arguments = try SimulatorArguments.parse(["--seed-file", "seeds"])
        let listed = try SeedList(parsing: "ais 1\nquorum-device 2\nwatchdog 3\nkronosnet 4").runs
        let runs = (UInt64(0)..<4).map { SimulatorTool.options(at: $0, arguments, listed: listed) }
        #expect(runs.map(\.usesAIS) == [true, false, false, false])
        #expect(runs.map(\.hasQuorumDevice) == [false, true, false, false])
        #expect(runs.map(\.hasWatchdogs) == [false, false, true, false])
        #expect(runs.map(\.runsTransport) == [false, false, false, true])
    }

    @Test(arguments: [
        ["--seed"], ["--seed", "x"], ["--seeds", "9..5"], ["--jobs", "0"], ["--self-test", "none"], ["-x"],
    ])
    func invalidArgumentsAreRejected(arguments: [String]) {
        #expect(throws: (any Error).self) { try SimulatorArguments.parse(arguments) }
    }
}
