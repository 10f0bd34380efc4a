import AISServices
import Basics
import JSONText
import Testing

struct RandomQueueTests {
    let sessions = [QueueHarness.alpha, QueueHarness.beta]
    let queues = ["a", "b", "c"]

    /// Performs one random action. Most requests are valid.
    private func act(_ test: QueueHarness, _ random: inout SeededGenerator) {
        let (session, handle) = (sessions[random.below(2)], UInt64(random.below(2)))
        let (queue, destination) = (queues[random.below(3)], (queues + ["g"])[random.below(4)])
        let time = Int64(random.below(50))
        switch random.below(20) {
        case 0, 1, 2:
            let attributes = QueueAttributes(isPersistent: queue == "a", size: 8, retention: time)
            test.open(queue, as: handle, from: session, flags: [.create, .receiveCallback], attributes)
        case 3: test.close(handle, from: session)
        case 4, 5, 6: test.send("\(time)", to: destination, priority: UInt8(random.below(4)), from: session)
        case 7, 8: _ = test.receive(handle, from: session, slot: UInt8(random.below(3)), timeout: time)
        case 9: _ = test.ask("?", to: destination, bufferSize: handle, timeout: time * 4)
        case 10: _ = test.answer(UInt64(random.below(10)), "!")
        case 11: test.createGroup(QueueGroupPolicy.allCases[random.below(4)])
        case 12: test.call(random.chance(0.8) ? .insertMember : .removeMember, "g", queue)
        case 13: test.track(flags: UInt8(random.below(8)), from: session)
        case 14: if random.chance(0.3) { test.call(destination == "g" ? .deleteGroup : .unlink, destination) }
        case 15: if random.chance(0.3) { test.end([session]) }
        case 16: test.advance(time)
        case 17: test.undo(test.receive())
        default:
            test.call(QueueOperation.allCases[random.below(QueueOperation.allCases.count)], from: session) {
                $0.write(handle)
                for _ in 0..<random.below(80) { $0.write(([0, 0, 1, 127, 128, 255] as [UInt8])[random.below(6)]) }
            }
        }
    }

    @Test(arguments: 1...3) func replicaRestoredFromSnapshotBehavesLikeTheOriginal(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let (original, replica) = (QueueHarness(), QueueHarness())
        for step in 0..<600 {
            var copy = random
            act(original, &random)
            act(replica, &copy)
            guard step % 20 == 0 else { continue }
            #expect(replica.state == original.state)
            var reader = ByteReader(original.state[...])
            replica.service = try QueueService(from: &reader)
            #expect(replica.report == original.report)
            #expect(replica.service.nextDeadline == original.service.nextDeadline)
            var damaged = original.state
            damaged[random.below(damaged.count)] ^= 0x81
            reader = ByteReader(damaged[...])
            _ = (try? QueueService(from: &reader))?.report { $0.description }
        }
        #expect(replica.outputs == original.outputs)
        let answered = original.outputs.filter { $0.frame.kind == .reply }.map(\.frame.id)
        #expect(Set(answered).count == answered.count)

        original.end(Set(sessions))
        original.advance(1000)
        original.call(.unlink, "a")
        original.call(.deleteGroup, "g")
        #expect(original.report == QueueHarness().report)
        #expect(original.service.nextDeadline == nil)
    }

    @Test(arguments: 1...3) func acknowledgedMessagesArriveOnceAndInOrder(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let test = QueueHarness()
        let attributes = QueueAttributes(isPersistent: true, size: 12)
        var (acknowledged, receives): ([String], [UInt64]) = ([], [])
        for step in 0..<600 {
            let session = sessions[random.below(2)]
            switch random.below(10) {
            case 0, 1: test.open(from: session, attributes)
            case 2, 3, 4: if test.send("\(step)") == nil { acknowledged.append("\(step)") }
            case 5, 6:
                let (slot, size) = (UInt8(random.below(3)), UInt64(2 + random.below(4)))
                receives.append(test.receive(from: session, slot: slot, bufferSize: size, timeout: 20))
            case 7: test.advance(10)
            case 8: test.undo(test.receive())
            default: if random.chance(0.3) { test.end([session]) }
            }
        }
        test.end(Set(sessions))
        test.open("q", attributes)
        #expect(acknowledged.count > 25)
        #expect(receives.compactMap { test.message($0)?.text } + test.drain() == acknowledged)
    }
}
