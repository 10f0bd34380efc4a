import Basics
import Replication
import Testing

@testable import ResourceManager

@Suite struct DCElectionTests {
    private func member(_ node: UInt32, _ process: UInt32 = 1) -> GroupMember {
        GroupMember(node: NodeID(node), processID: process)
    }

    private func view(_ members: [GroupMember], ring: UInt64) -> GroupView {
        GroupView(
            id: GroupView.ID(ring), ring: RingID(representative: members[0].node, sequence: ring),
            members: members.sorted())
    }

    private func hello(_ ring: UInt64, incarnation: UInt64 = 1, isController: Bool = false) -> Hello {
        Hello(
            incarnation: incarnation, joined: RingID(representative: NodeID(1), sequence: ring),
            isController: isController)
    }

    private func establishment(_ effects: [DCElection.Effect]) -> DCElection.Establishment? {
        for case .established(let establishment) in effects { return establishment }
        return nil
    }

    /// The roster of node 1 after the members said hello and compared their copies of the CIB.
    ///
    /// - Parameter holders: whose copy was the best; all when `nil`.
    private func establish(
        _ roster: inout DCElection, ring: UInt64, _ hellos: [(GroupMember, Hello)], holders: [GroupMember]? = nil
    ) -> DCElection.Establishment? {
        _ = roster.receive(.viewChanged(view(hellos.map(\.0), ring: ring)))
        var last: DCElection.Establishment?
        for (member, hello) in hellos {
            #expect(last == nil)
            last = establishment(roster.receive(.helloDelivered(member, hello)))
        }
        roster.chooseDC(among: holders ?? hellos.map(\.0))
        return last
    }

    @Test func dcElectionWaitsForHelloMessagesFromAllMembers() {
        var roster = DCElection(own: member(1), incarnation: 1)
        let effects = roster.receive(.viewChanged(view([member(1), member(2)], ring: 4)))
        let expected = Hello(
            incarnation: 1, joined: RingID(representative: NodeID(1), sequence: 4), isController: false)
        #expect(effects == [.say(expected)])
        for speaker in [1, 1, 3] as [UInt32] {
            let effects = roster.receive(.helloDelivered(member(speaker), hello(4)))
            #expect(effects.isEmpty)
        }
        #expect(!roster.isEstablished)
        let last = establishment(roster.receive(.helloDelivered(member(2), hello(4))))
        #expect(last?.joined == [NodeID(1), NodeID(2)])
        #expect(roster.controller == nil)
        roster.chooseDC(among: [member(1), member(2)])
        #expect(roster.controller == NodeID(1))
    }

    @Test func longestStandingMemberBecomesDCAndStaysDCWhenOthersJoin() {
        var roster = DCElection(own: member(1), incarnation: 1)
        _ = establish(&roster, ring: 8, [(member(1), hello(8)), (member(2), hello(4))])
        #expect(roster.controller == NodeID(2))
        let second = establish(
            &roster, ring: 12,
            [(member(1), hello(8)), (member(2), hello(4, isController: true)), (member(3), hello(2))])
        #expect(roster.controller == NodeID(2))
        #expect(second?.joined == [NodeID(3)])
    }

    @Test func olderOfTwoDCsWinsWhenPartitionsMerge() {
        var roster = DCElection(own: member(1), incarnation: 1)
        _ = establish(
            &roster, ring: 20,
            [
                (member(1), hello(8, isController: true)), (member(2), hello(4)),
                (member(3), hello(6, isController: true)),
            ])
        #expect(roster.controller == NodeID(3))
    }

    /// A node that came without memory, and was alone for a moment, has an old ring and calls itself controller.
    @Test func nodeWithOutdatedCIBCannotBecomeDC() {
        var roster = DCElection(own: member(1), incarnation: 1)
        let hellos = [
            (member(1), hello(20)), (member(2), hello(12, isController: true)),
            (member(3), hello(4, isController: true)),
        ]
        _ = establish(&roster, ring: 24, hellos, holders: [member(1), member(2)])
        #expect(roster.controller == NodeID(2))
        _ = establish(&roster, ring: 28, [hellos[0], hellos[2]], holders: [member(1)])
        #expect(roster.controller == NodeID(1))
    }

    @Test func restartedDaemonIsReportedAsBothLostAndJoined() {
        var roster = DCElection(own: member(1), incarnation: 1)
        _ = establish(&roster, ring: 4, [(member(1), hello(4)), (member(2), hello(4, incarnation: 7))])
        let again = establish(
            &roster, ring: 8, [(member(1), hello(4)), (member(2, 9), hello(8, incarnation: 8))])
        #expect(again?.joined == [NodeID(2)])
        #expect(again?.lost == [NodeID(2)])
    }

    @Test func newerDaemonProcessRepresentsTheNodeWhenTwoAreInTheMembership() {
        var roster = DCElection(own: member(1), incarnation: 1)
        let both = establish(
            &roster, ring: 4,
            [(member(1), hello(4)), (member(2, 3), hello(4, incarnation: 9)), (member(2, 5), hello(4, incarnation: 8))])
        #expect(both?.members == [.init(node: NodeID(1), incarnation: 1), .init(node: NodeID(2), incarnation: 9)])
    }
}
