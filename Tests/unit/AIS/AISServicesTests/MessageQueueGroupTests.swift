import AISServices
import Basics
import Testing

struct MessageQueueGroupTests {
    let test = QueueHarness()
    let alpha = QueueHarness.alpha
    let beta = QueueHarness.beta

    /// Creates the group "g" with the queues "a" and "b" on alpha's node and "c" on beta's.
    private func createMembers(_ policy: QueueGroupPolicy) {
        test.createGroup(policy)
        test.open("a", as: 1)
        test.open("b", as: 2)
        test.open("c", from: beta)
        for name in ["a", "b", "c"] { test.call(.insertMember, "g", name) }
    }

    private var contents: [String] { [test.drain(1), test.drain(2), test.drain(from: beta)].map { $0.joined() } }

    /// Returns the member lists that a session was sent, with each member's name followed by its change.
    private func changes(_ session: SessionID) throws -> [String] {
        try test.callbacks(.groupChanged, to: session).map { body in
            var reader = ByteReader(body.dropFirst(13))
            var text = ""
            for _ in 0..<(try reader.read(UInt32.self)) {
                text += "\(try AISName(from: &reader))\(try reader.read(UInt8.self))"
            }
            return text
        }
    }

    @Test(arguments: [
        (QueueGroupPolicy.roundRobin, ["xx14", "2", "3"]), (.localRoundRobin, ["xx13", "24", ""]),
        (.localBestQueue, ["xx3", "124", ""]), (.broadcast, ["xx1234", "1234", "1234"]),
    ])
    func groupPolicySelectsTheDestinationQueue(policy: QueueGroupPolicy, expected: [String]) {
        createMembers(policy)
        test.send("xx", to: "a")
        for text in ["1", "2", "3", "4"] { test.send(text, to: "g") }
        #expect(contents == expected)
    }

    @Test(arguments: QueueGroupPolicy.allCases) func sendToGroupSkipsFullQueues(policy: QueueGroupPolicy) {
        createMembers(policy)
        let remote = SessionID(node: NodeID(3), number: 1)
        for name in ["a", "b"] { test.send("0123456789", to: name) }
        #expect(test.send("abcdef", to: "g", from: remote) == nil)
        #expect(test.send("abcdef", to: "g", from: remote) == .queueFull)
        #expect(contents.last == "abcdef")
    }

    @Test func roundRobinSkipsNoQueueAfterMemberIsRemoved() {
        createMembers(.roundRobin)
        test.send("1", to: "g")
        test.call(.removeMember, "g", "a")
        test.send("2", to: "g")
        #expect(contents == ["1", "2", ""])
    }

    @Test func invalidGroupRequestsReturnErrors() {
        test.createGroup(.broadcast)
        #expect(test.send("x", to: "g") == .queueNotAvailable)
        #expect(test.open("g") == .exist)
        test.open()
        #expect(test.createGroup(.roundRobin, "q") == .exist)
        #expect(test.call(.removeMember, "g", "q") == .notExist)
        test.call(.insertMember, "g", "q")
        #expect(test.call(.insertMember, "g", "q") == .exist)
        #expect(test.reply(test.ask("x", to: "g"))?.error == .invalidParameter)
        #expect(test.track(flags: 6) == .badFlags)
    }

    @Test func trackingClientsAreNotifiedWhenQueueGroupMembershipChanges() throws {
        createMembers(.roundRobin)
        #expect(test.track(flags: 3, bufferSize: 2) == .noSpace)
        #expect(test.call(.stopTracking, "g") == .notExist)
        test.track(flags: 3)
        test.track(flags: 4, from: beta)
        test.call(.removeMember, "g", "a")
        test.call(.unlink, "b")
        test.open("d", as: 4, QueueAttributes(isPersistent: false, size: 1, retention: 5))
        test.call(.insertMember, "g", "d")
        test.close(4)
        test.advance(5)
        #expect(try changes(alpha) == ["a1b1c1", "a3b1c1", "b3c1", "c1d2", "c1d3"])
        #expect(try changes(beta) == ["a3", "b3", "d2", "d3"])
        test.end([beta])
        test.call(.deleteGroup, "g")
        #expect(test.callbacks(.groupDeleted).count == 1)
        #expect(test.callbacks(.groupDeleted, to: beta).isEmpty)
    }

    @Test func callbacksToTrackingClientsShareOneMemberListBuffer() {
        let harness = QueueHarness()
        harness.open()
        harness.createGroup(.roundRobin)
        for session in [QueueHarness.alpha, QueueHarness.beta] { harness.track(flags: 2, from: session) }
        harness.call(.insertMember, "g", "q")
        let bodies = harness.outputs.filter { $0.frame.kind == .callback }.map(\.frame.body)
        #expect(bodies.count == 2)
        #expect(Set(bodies.map { $0.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } }).count == 1)
    }
}
