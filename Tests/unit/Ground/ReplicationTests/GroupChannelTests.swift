import Basics
import Testing

@testable import Replication

@Suite struct DeliveryTests {
    @Test func messagesOfVaryingSizesArriveIntact() {
        var group = TestGroup(serving: 2)
        let texts = (0..<200).map { String(repeating: "x", count: $0) }
        for text in texts { group.send(Note(text), from: 1) }
        group.settle()
        #expect(group[1].delivered == texts)
        #expect(group[2].delivered == texts)
    }

    @Test(arguments: 0..<16)
    func membershipChangeNeitherLosesNorDuplicatesMessages(afterFrames count: Int) {
        var group = TestGroup(serving: 3)
        let texts = ["a", "b", "c"].map { String(repeating: $0, count: 150) }
        for text in texts { group.send(Note(text), from: 1) }
        for _ in 0..<count { group.deliverNext() }
        group.remove(3)
        group.settle()
        #expect(group[1].delivered == texts)
        #expect(group[2].delivered == texts)
    }

    @Test func messageValidOnlyInTheCurrentMembershipIsDroppedOnMembershipChange() {
        var group = TestGroup(serving: 2)
        group.send(Note("order", .view), from: 1)
        group.changeGroup()
        group.settle()
        #expect(group[1].failures == [.viewEnded])
        #expect(group[2].delivered.isEmpty)
    }

    @Test func stateTransferIsSentBeforePendingMessagesAfterAMembershipChange() {
        var group = TestGroup(serving: 2)
        group.send(Note("third"), from: 1)
        group.changeGroup()
        group.nodes[1]?.channel.resend([Note("second")])
        group.send(Note("first", .state), from: 1)
        group.settle()
        #expect(group[2].delivered == ["first", "second", "third"])
    }

    @Test func invalidMessageFailsOnTheSenderWithoutAffectingTheGroup() {
        var group = TestGroup(serving: 2)
        for text in [String(repeating: "x", count: 10_000), "poison", "next"] { group.send(Note(text), from: 1) }
        group.settle()
        #expect(group[1].failures.count == 2)
        #expect(group[1].failures.first == .tooLarge(size: 10_005, limit: 10_000))
        #expect(group[1].delivered == ["next"])
        #expect(group[2].delivered == ["next"])
        #expect(group[2].members == [1, 2])
    }
}

@Suite struct VersionNegotiationTests {
    @Test func rollingUpgradeUsesTheHighestCommonProtocolVersion() {
        var group = TestGroup(serving: 2)
        for (node, expected) in [(2, 1), (1, 2)] as [(UInt32, ProtocolVersion)] {
            group.remove(node)
            group.join(node, versions: 1...2)
            group.send(Note("from \(node)"), from: node)
            group.settle()
            #expect(group[1].channel.version == expected)
            #expect(group[2].channel.version == expected)
            #expect(group[3 - node].delivered.last == "from \(node)")
        }
    }

    @Test func pendingMessageIsReencodedWhenTheProtocolVersionDrops() {
        var group = TestGroup(serving: 2, versions: 1...2)
        group.send(Note("hello"), from: 1)
        group.join(3)
        group.settle()
        #expect(group[3].delivered == ["hello"])
    }

    @Test(arguments: [1...1, 4...5] as [ClosedRange<ProtocolVersion>])
    func joiningNodesWithIncompatibleVersionCannotEvictActiveMember(versions: ClosedRange<ProtocolVersion>) {
        var group = TestGroup(serving: 1, versions: 2...3)
        group.join(2, versions: versions)
        group.join(3, versions: versions)
        group.send(Note("work"), from: 1)
        group.settle()
        #expect(group[1].members == [1])
        #expect(group[1].delivered == ["work"])
        #expect(group[1].channel.view?.left.map(\.reason) == [.left, .left])
        #expect(group[2].channel.view == nil)
        guard case .incompatible(let greeting, let others) = group[2].excluded.first?.cause else {
            Issue.record("node 2 was not told why")
            return
        }
        #expect(greeting.versions == versions && others == 2...3)
    }

    @Test func mostSeniorMemberWinsATieInProtocolVersionNegotiation() {
        let negotiation = VersionNegotiation([
            (TestGroup.member(1), Greeting(versions: 2...2, seniority: 5)),
            (TestGroup.member(2), Greeting(versions: 1...1, seniority: 9)),
        ])
        #expect(negotiation.version == 1)
        #expect(negotiation.refused.map(\.change) == [GroupMembershipChange(TestGroup.member(1), .processDown)])
    }
}

@Suite struct MemberExclusionTests {
    /// The number of heartbeat intervals in the timeout of a small group.
    private let timeout = 10

    @Test func largeGroupSendsItsHeartbeatsTogetherAndStillExcludesASilentMember() {
        var group = TestGroup(serving: 5)
        group.wait(intervals: 1)
        group.nodes[5]?.isHung = true
        for round in 1...6 {
            #expect(group[2].excluded.isEmpty)
            group.now = group.now + .seconds(6)
            group.sendHeartbeat(from: UInt32(1 + round % 4))
            group.deliverNext()
            #expect(round == 6 || Set(group.queue.map(\.sender)).count == 3, "the others follow at once")
            group.settle()
        }
        #expect(group[2].excluded == [Exclusion(TestGroup.member(5), .silent)])
    }

    @Test(arguments: [false, true])
    func unresponsiveMemberIsExcludedAfterTheTimeout(beforeItsGreeting: Bool) {
        var group = TestGroup(serving: 3)
        group.nodes[3]?.isHung = true
        if beforeItsGreeting { group.changeGroup() }
        group.send(Note("work"), from: 1)
        group.wait(intervals: timeout)
        #expect(group[1].members == [1, 2, 3])
        group.wait(intervals: 2)
        #expect(group[1].members == [1, 2] && group[2].members == [1, 2])
        #expect(group[2].excluded == [Exclusion(TestGroup.member(3), .silent)])
        #expect(group[2].delivered == ["work"])
    }

    @Test func hungMemberIsExcludedOnTimeDespiteRepeatedMembershipChanges() {
        var group = TestGroup(serving: 2)
        group.nodes[2]?.isHung = true
        for _ in 0..<timeout + 2 {
            group.changeGroup()
            group.wait(intervals: 1)
        }
        #expect(group[1].members == [1])
    }

    @Test func joinCompletesWithoutWaitingForAHungMemberThatWasAlreadyExcluded() {
        var group = TestGroup(serving: 2)
        group.nodes[2]?.isHung = true
        group.wait(intervals: timeout + 2)
        group.join(3)
        group.settle()
        #expect(group[3].members == [1, 3])
        #expect(group[3].channel.version == 1)
    }

    @Test func noMemberIsExcludedWhenMessageDeliveryStallsForTheWholeGroup() {
        var group = TestGroup(serving: 2)
        group.wait(intervals: 3 * timeout, delivering: false)
        group.queue = group.queue.filter { $0.sender == 1 } + group.queue.filter { $0.sender == 2 }
        group.wait(intervals: 3 * timeout)
        #expect(group[1].members == [1, 2])
    }

    @Test func memberThatSendsUndecodableFramesIsExcluded() {
        var group = TestGroup(serving: 2)
        group.queue.append((2, [1, 2, 3]))
        group.settle()
        #expect(group[1].members == [1])
        #expect(group[2].excluded == [Exclusion(TestGroup.member(2), .unreadable)])
    }

    @Test func newMemberLeavesWhenUnableToDecodeFrames() {
        var group = TestGroup(serving: 1)
        group.join(2)
        group.settle()
        for case .multicast(let payload) in group.nodes[2]?.channel.receive([9], from: TestGroup.member(1), at: .origin)
            ?? []
        {
            group.queue.append((2, payload))
        }
        group.settle()
        #expect(group[1].members == [1])
        #expect(group[2].excluded == [Exclusion(TestGroup.member(2), .cannotRead)])
    }

    @Test func corruptFramesDoNotCrashTheChannel() {
        var generator = SeededGenerator(seed: 1)
        for _ in 0..<500 {
            var group = TestGroup(serving: 2)
            group.send(Note(String(repeating: "x", count: 100)), from: 1)
            group.wait(intervals: 1, delivering: false)
            let frame = generator.below(group.queue.count)
            let place = generator.below(group.queue[frame].payload.count)
            group.queue[frame].payload[place] = UInt8(generator.below(256))
            group.settle()
        }
    }
}

/// Every release must be able to read these bytes, which docs/development/protocol.md specifies. Never change them.
@Suite struct FrameFormatTests {
    private static let view: [UInt8] = [8, 7, 6, 5, 4, 3, 2, 1]
    private static let member = GroupMember(node: NodeID(2), processID: 0x1234)
    private static let samples: [(content: Frame.Content, kind: UInt8, body: [UInt8])] = [
        (
            .greeting(Greeting(versions: 1...0x0203, seniority: 9, release: "1.0")), 0x47,
            [1, 0, 3, 2, 9, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0x31, 0x2e, 0x30]
        ),
        (.heartbeat, 0x48, []),
        (.exclusion(Exclusion(member, .silent)), 0x58, [2, 0, 0, 0, 0x34, 0x12, 0, 0, 1]),
        (.exclusion(Exclusion(member, .unreadable)), 0x58, [2, 0, 0, 0, 0x34, 0x12, 0, 0, 2]),
        (.exclusion(Exclusion(member, .cannotRead)), 0x58, [2, 0, 0, 0, 0x34, 0x12, 0, 0, 3]),
        (
            .fragment(.init(version: 1, offset: 2, messageSize: 4, bytes: [5, 6])), 0x46,
            [1, 0, 2, 0, 0, 0, 4, 0, 0, 0, 5, 6]
        ),
    ]

    @Test func frameEncodingMatchesTheProtocolSpecification() throws {
        for (content, kind, body) in Self.samples {
            let frame = Frame(view: GroupView.ID(0x0102_0304_0506_0708), content: content)
            let bytes = [kind] + Self.view + body
            #expect(frame.encoded == bytes)
            #expect(try Frame(decoding: bytes) == frame)
            if kind != 0x46 { #expect(try Frame(decoding: bytes + [42]) == frame, "appended fields are ignored") }
        }
    }

    @Test func membershipViewIDsMatchTheProtocolSpecification() {
        var views = ViewSequence()
        let ring = RingID(representative: NodeID(1), sequence: 8)
        let ids = (0..<2).map { _ in views.next(ring: ring, members: [Self.member], left: []).id.rawValue }
        #expect(ids == [0x74b4_740b_94e0_b634, 0x14af_2013_eb16_72c5])
    }
}
