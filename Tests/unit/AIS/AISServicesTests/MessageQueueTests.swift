import AISServices
import Basics
import JSONText
import Testing

struct MessageQueueTests {
    let test = QueueHarness()
    let alpha = QueueHarness.alpha
    let beta = QueueHarness.beta
    let never = QueueHarness.never

    @Test func messagesArriveByPriorityAndThenInSendOrder() {
        test.open()
        for (text, priority) in [("a", 3), ("b", 1), ("c", 3), ("d", 0)] { test.send(text, priority: UInt8(priority)) }
        #expect(test.send("e", priority: 4) == .invalidParameter)
        #expect(test.drain() == ["d", "b", "a", "c"])
    }

    @Test func eachPriorityHasItsOwnCapacity() {
        test.open()
        #expect(test.send("0123456789") == nil)
        #expect(test.send("x") == .queueFull)
        #expect(test.send("x", priority: 1) == nil)
        #expect(test.send("0123456789x", priority: 2) == .queueFull)
    }

    @Test func receiveWithTooSmallBufferLeavesTheMessageForTheNextReceiver() {
        test.open()
        let small = test.receive(bufferSize: 2, timeout: never)
        let large = test.receive(slot: 1, timeout: never)
        test.send("abc")
        #expect(test.reply(small)?.error == .noSpace)
        #expect(test.reply(small)?.body.first == 3)
        #expect(test.message(large)?.text == "abc")
    }

    @Test func openFailsIfTheQueueIsInUseOrItsAttributesDiffer() {
        #expect(test.open(flags: []) == .notExist)
        test.open()
        #expect(test.open(from: beta) == .busy)
        #expect(test.open("other") == .badHandle)
        #expect(test.close(from: beta) == .badHandle)
        test.send("a")
        test.close()
        #expect(test.open("q", QueueAttributes(isPersistent: true, size: 11)) == .exist)
        test.mayGrant = false
        #expect(test.open() == .tryAgain)
        test.mayGrant = true
        #expect(test.open(flags: .empty) == nil)
        #expect(test.drain() == [])
    }

    @Test func queueStaysReservedForItsOwnerWhileTheOwnersNodeIsUnreachable() {
        test.open(from: beta)
        let waiting = test.receive(from: beta, timeout: never)
        test.run { $0.clusterChanged(unreachable: [beta.node], in: &$1) }
        #expect(test.send("a") == nil)
        #expect(test.reply(waiting) == nil)
        #expect(test.open() == .busy)
        test.end([beta])
        #expect(test.open() == nil)
        #expect(test.drain() == ["a"])
    }

    @Test func retentionTimerStartsWhenTheQueueIsClosed() {
        test.open("q", QueueAttributes(isPersistent: false, size: 10, retention: 100))
        test.close()
        test.advance(99)
        #expect(test.open(flags: []) == nil)
        test.advance(1000)
        test.call(.setRetention) { for value in [1, 5] as [Int64] { $0.write(value) } }
        test.end([alpha])
        test.advance(4)
        #expect(test.call(.status, "q") == nil)
        test.advance(1)
        #expect(test.call(.status, "q") == .notExist)
    }

    @Test func unlinkedQueueStaysReadableUntilItIsClosed() {
        test.open()
        test.send("old")
        test.call(.unlink, "q")
        #expect(test.send("x") == .notExist)
        test.open(as: 2)
        #expect(test.drain() == ["old"])
        test.close()
        test.send("new")
        #expect(test.drain(2) == ["new"])
        #expect(test.report["queues"]?.array?.count == 1)
    }

    @Test func blockedReceiveCallReturnsAnErrorThatSaysWhyItEnded() {
        test.open()
        let (short, long) = (test.receive(timeout: 10), test.receive(slot: 1, timeout: 20))
        test.advance(10)
        #expect(test.reply(short)?.error == .timeout)
        #expect(test.call(.cancel) { $0.write(UInt64(1)) } == nil)
        #expect(test.reply(long)?.error == .interrupt)
        #expect(test.call(.cancel) { $0.write(UInt64(1)) } == .notExist)
        let last = test.receive(timeout: 10)
        test.close()
        #expect(test.reply(last)?.error == .badHandle)
        #expect(test.service.nextDeadline == nil)
    }

    @Test func undoingTheLatestReceiveCallPutsTheMessageBackInTheQueue() {
        test.open()
        let withdrawn = test.receive(timeout: never)
        test.undo(withdrawn)
        for text in ["a", "b", "c"] { test.send(text) }
        let delivered = test.receive()
        test.undo(delivered + 1)
        let abandoned = test.receive()
        for ticket in [delivered, abandoned, abandoned] { test.undo(ticket) }
        #expect(test.drain() == ["b", "c"])
    }

    @Test func messageReceivedCallbackSkipsMessagesHandedDirectlyToWaitingReceiver() {
        test.open()
        for text in ["a", "b"] { test.send(text) }
        test.close()
        test.open(flags: .receiveCallback)
        #expect(test.drain().count == 2)
        let waiting = test.receive(timeout: never)
        for text in ["c", "d"] { test.send(text) }
        #expect(test.message(waiting)?.text == "c")
        #expect(test.callbacks(.messagesReceived).map { $0[8] } == [2, 1])
    }

    @Test func synchronousSenderGetsAtMostOneReply() throws {
        test.open()
        let calls = [test.ask("a"), test.ask("b", bufferSize: 1), test.ask("c", timeout: 5), test.ask("d")]
        let senders = try calls.map { _ in try #require(test.message(test.receive())).senderID }
        #expect(test.answer(senders[0], "yes") == nil)
        #expect(test.message(calls[0])?.text == "yes")
        #expect(test.answer(senders[1], "yes") == .noSpace)
        #expect(test.reply(calls[1])?.error == .noSpace)
        test.advance(5)
        #expect(test.reply(calls[2])?.error == .timeout)
        test.run { $0.clusterChanged(unreachable: [beta.node], in: &$1) }
        for sender in senders { #expect(test.answer(sender, "late") == .notExist) }
    }

    @Test func queueCapacityFlagFollowsTheHighAndLowThresholds() {
        test.open()
        let set = { (sizes: [UInt64]) in test.call(.setThresholds) { for value in [1] + sizes { $0.write(value) } } }
        let isReached = { test.report["queues"]?.array?.first?["capacity_reached"]?.bool }
        #expect(set([11, 0, 0, 0, 0, 0, 0, 0]) == .invalidParameter)
        #expect(set([3, 0, 0, 0, 4, 0, 0, 0]) == .invalidParameter)
        #expect(set([3, 0, 0, 0, 1, 0, 0, 0]) == nil)
        var states: [Bool?] = []
        for step in 0..<5 {
            if step < 3 { test.send("x") } else { #expect(test.message(test.receive()) != nil) }
            states.append(isReached())
        }
        #expect(states == [false, false, true, true, false])
    }

    @Test func queueServiceRejectsRequestsBeyondItsResourceLimits() {
        #expect(test.open("q", QueueAttributes(isPersistent: true, size: .max)) == .tooBig)
        let large = QueueAttributes(isPersistent: true, size: UInt64(QueueLimits.queueSize / 4))
        test.createGroup(.broadcast)
        for number in 0..<QueueLimits.queues { test.open("q\(number)", as: UInt64(number), large) }
        #expect(test.open(as: .max) == .noResources)
        for number in 0..<40 { test.call(.insertMember, "g", "q\(number)") }
        let text = String(repeating: "x", count: QueueLimits.messageSize)
        #expect(test.send(text + "x", to: "q0") == .tooBig)
        #expect(test.send(text, to: "g") == nil)
        #expect(test.send(text, to: "g") == .noResources)
        for number in 0..<20 { test.call(.unlink, "q\(number)") }
        test.end([alpha])
        #expect(test.send(text, to: "g") == nil)
    }
}
