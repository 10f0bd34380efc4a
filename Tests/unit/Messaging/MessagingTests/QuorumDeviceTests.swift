import Basics
import CorosyncConf
import Testing

@testable import Messaging

/// Clusters of two or more nodes in which a quorum device breaks ties.
@Suite struct QuorumDeviceTests {
    /// A cluster in one ring, with the device's program on every node; it votes for all.
    private func cluster(_ count: UInt32, deviceVotes: UInt32 = 1) -> QuorumScenario {
        var cluster = QuorumScenario(count, expected: count + deviceVotes) { $0.device = .init(votes: deviceVotes) }
        cluster.form(Array(1...count))
        for node in 1...count {
            cluster.ask(node, .register(name: "Qdevice"))
            cluster.deviceWords[node] = true
            cluster.poll(node, true)
        }
        return cluster
    }

    @Test func onlyThePartitionWithTheDeviceVoteStaysQuorate() {
        var pair = cluster(2)
        #expect(pair.status(1)?.view.votes == 3)
        pair.deviceWords[2] = false
        pair.form([1], [2])
        #expect(pair.quorate == [1])
        #expect(pair.status(1)?.view.votes == 2)
        pair.deviceWords[2] = true
        pair.form([1, 2])
        #expect(pair.quorate == [1, 2])
        pair.form([2])
        #expect(pair.quorate == [2])
    }

    @Test func evenSplitIsInquorateUntilTheDeviceVotes() {
        var pair = cluster(2)
        pair.deviceWords = [:]
        pair.form([1], [2])
        #expect(pair.quorate == [])
        #expect(pair.reports.contains { $0.contains("lost contact with the quorum device Qdevice") })
        pair.poll(2, true)
        #expect(pair.quorate == [2])
    }

    @Test func twoNodeClusterStaysQuorateWhenOnlyTheDeviceIsLost() {
        var pair = cluster(2)
        pair.loseDevice(1)
        pair.loseDevice(2)
        #expect(pair.quorate == [1, 2])
        #expect(pair.status(1)?.view.votes == 2)
        #expect(pair.losses == [])
    }

    @Test func deviceVoteOnOneNodeCountsForTheWholePartition() {
        var cluster = cluster(4)
        cluster.deviceWords = [1: true, 3: false, 4: false]
        cluster.form([1, 2], [3, 4])
        #expect(cluster.quorate == [1, 2])
    }

    /// The node that had the vote may have failed unnoticed, and the device has since voted for the other partition.
    @Test func partitionLosesTheDeviceVoteIfAnyOfItsNodesIsDeniedTheVote() {
        var cluster = cluster(4)
        cluster.form([1, 2], [3, 4])
        cluster.poll(2, false)
        #expect(cluster.quorate == [3, 4])
        #expect(cluster.status(1)?.view.votes == 2)
    }

    @Test func lastNodeStaysQuorateWhenTheDeviceCastsEnoughVotes() {
        var cluster = cluster(4, deviceVotes: 3)
        cluster.form([3])
        #expect(cluster.quorate == [3])
        #expect(cluster.numbers(3) == [7, 1, 4])
        cluster.poll(3, false)
        #expect(cluster.quorate == [])
        cluster.ask(3, .setWins(name: "Qdevice", true))
        cluster.poll(3, true)
        #expect(cluster.quorate == [3])
    }

    @Test func invalidQuorumDeviceRequestsAreRefusedWithTheReason() {
        var pair = cluster(2)
        let old = pair.nodes[1]?.ring ?? ring
        pair.form([1], [2])
        func refusal(_ request: QuorumDeviceRequest) -> QuorumDeviceRefusal? { pair.nodes[1]?.refusal(of: request) }
        #expect(refusal(.poll(name: "Qdevice", castsVote: true, ring: old)) == .otherRing)
        #expect(refusal(.register(name: "disk")) == .otherDevice("Qdevice"))
        #expect(refusal(.unregister(name: "disk")) == .otherDevice("Qdevice"))
        pair.ask(1, .unregister(name: "Qdevice"))
        #expect(refusal(.setWins(name: "Qdevice", true)) == .notRegistered)
        #expect(refusal(.register(name: "disk")) == nil)

        let strict = QuorumScenario(2) { $0.tieBreaker = .lowestNode }
        #expect(strict.nodes[1]?.refusal(of: .register(name: "Qdevice")) == .notWithTheseRules)
    }

    @Test func deviceCanBeAddedAndRemovedAtRuntimeWithoutLosingQuorum() {
        var pair = QuorumScenario(2) { $0.isTwoNode = true }
        pair.form([1, 2])
        for node: UInt32 in [1, 2] {
            pair.reload(node) {
                $0.isTwoNode = false
                $0.device = .init(votes: 1)
                $0.expectedVotes = 3
            }
        }
        for node: UInt32 in [1, 2] {
            pair.ask(node, .register(name: "Qdevice"))
            pair.deviceWords[node] = true
            pair.poll(node, true)
        }
        #expect(pair.numbers(1) == [3, 2, 2])
        #expect(pair.status(2)?.view.votes == 3)
        #expect(pair.losses == [])
        for node: UInt32 in [1, 2] { pair.ask(node, .unregister(name: "Qdevice")) }
        for node: UInt32 in [1, 2] {
            pair.reload(node) {
                $0.isTwoNode = true
                $0.device = nil
                $0.expectedVotes = 2
            }
        }
        #expect(pair.quorate == [1, 2])
        #expect(pair.status(1)?.deviceName == "")
        #expect(pair.losses == [])
    }

    @Test(arguments: [
        VoteQuorumMessage.deviceRegistration(isOn: true, name: "Qdevice"),
        .deviceRegistration(isOn: false, name: "Qdevice"), .deviceRenaming("Qdevice", to: "disk"),
    ])
    func encodedDeviceMessagesDecodeUnchanged(message: VoteQuorumMessage) throws {
        let opened = try GroupEnvelope.open(message.encoded()[...])
        var reader = WireReader(opened.payload, isSwapped: false)
        let header = try ServiceHeader(from: &reader)
        #expect(try VoteQuorumMessage(function: header.function, &reader) == message)
        #expect(reader.rest.isEmpty)
    }
}
