import Basics
import Glibc
import Linux
import Synchronization
import Testing

struct EventLoopTests {
    /// Runs rounds until `isDone`, or for a minute.
    private func run(_ loop: EventLoop, until isDone: () -> Bool) {
        let deadline = Instant.now() + .seconds(60)
        while !isDone(), Instant.now() < deadline { loop.runOnce(waitingAtMost: .milliseconds(100)) }
    }

    @Test func eventLoopHandlesMessagesForDifferentHandlersInTheOrderPosted() throws {
        let loop = try EventLoop()
        var seen: [Int] = []
        let odd = loop.makeMailbox { (number: Int) in seen.append(number) }
        let even = loop.makeMailbox { (number: Int) in seen.append(number) }
        for number in 0..<100 { (number % 2 == 0 ? even : odd).post(number) }
        run(loop) { seen.count == 100 }
        #expect(seen == Array(0..<100))
    }

    @Test func messagesFromAnotherThreadArriveInOrder() throws {
        let loop = try EventLoop()
        var seen: [Int] = []
        let mailbox = loop.makeMailbox { (number: Int) in seen.append(number) }
        let thread = try EventLoopThread.start(name: "sender") { other in
            for number in 0..<1000 { mailbox.post(number) }
            other.stop()
            other.handle.stop()
            return nil
        }
        run(loop) { seen.count == 1000 }
        thread.join()
        #expect(seen == Array(0..<1000))
    }

    @Test func timeoutDoesNotCountAPauseAndCanStillBeCancelled() throws {
        let loop = try EventLoop()
        var fired: [String] = []
        loop.scheduleTimeout(after: .seconds(1)) { fired.append("timeout") }
        let cancelled = loop.scheduleTimeout(after: .milliseconds(900)) { fired.append("cancelled") }
        usleep(1_200_000)
        loop.runOnce(waitingAtMost: .zero)
        #expect(fired.isEmpty)
        loop.cancel(cancelled)
        run(loop) { !fired.isEmpty }
        #expect(fired == ["timeout"])
    }

    @Test func timersFireInDeadlineOrderAndNeverEarly() throws {
        let loop = try EventLoop()
        let start = Instant.now()
        var fired: [(name: String, after: Duration)] = []
        loop.schedule(at: start + .milliseconds(12)) { fired.append(("late", .now() - start)) }
        loop.schedule(at: start + .milliseconds(4)) { fired.append(("early", .now() - start)) }
        let cancelled = loop.schedule(after: .milliseconds(1)) { fired.append(("cancelled", .zero)) }
        loop.cancel(cancelled)
        run(loop) { fired.count == 2 }
        #expect(fired.map(\.name) == ["early", "late"])
        #expect(fired[0].after >= .milliseconds(4))
        #expect(fired[1].after >= .milliseconds(12))
    }

    @Test func eventLoopDropsThePendingEventOfADescriptorThatIsNoLongerWatched() throws {
        let loop = try EventLoop()
        var first: [Int32] = [0, 0]
        var second: [Int32] = [0, 0]
        try #require(pipe(&first) == 0 && pipe(&second) == 0)
        var calls = 0
        // Whichever handler runs first ends the other's watch: both are ready in the same round.
        try loop.watch(first[0], for: .readable) { readiness in
            #expect(readiness == .readable)
            calls += 1
            loop.unwatch(second[0])
            loop.unwatch(first[0])
        }
        try loop.watch(second[0], for: .readable) { _ in
            calls += 1
            loop.unwatch(first[0])
            loop.unwatch(second[0])
        }
        write(first[1], "x", 1)
        write(second[1], "x", 1)
        loop.runOnce(waitingAtMost: .seconds(1))
        loop.runOnce(waitingAtMost: .zero)
        #expect(calls == 1)
        for descriptor in first + second { close(descriptor) }
    }

    @Test func closingTheOtherEndOfPipeIsReportedAsHangup() throws {
        let loop = try EventLoop()
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        var seen: Readiness = []
        try loop.watch(ends[0], for: .readable) { seen = $0 }
        close(ends[1])
        run(loop) { !seen.isEmpty }
        #expect(seen.contains(.hangup))
        loop.unwatch(ends[0])
        close(ends[0])
    }

    @Test func workPostedAfterTheLoopStopsIsDiscarded() throws {
        let ran = Mutex<[String]>([])
        let loop = try EventLoop()
        loop.handle.post { _ in ran.withLock { $0.append("before") } }
        loop.handle.stop()
        loop.run()
        loop.handle.post { _ in ran.withLock { $0.append("after") } }
        loop.runOnce(waitingAtMost: .zero)
        #expect(ran.withLock { $0 } == ["before"])
    }

    @Test func watchedSignalIsDeliveredToItsHandler() throws {
        // In a thread of its own, so that the mask of the test process stays as it is.
        let received = Mutex<[Int32]>([])
        let thread = try EventLoopThread.start(name: "signals") { loop in
            try? loop.watchSignals([SIGUSR2]) { signal in
                received.withLock { $0.append(signal.number) }
                #expect(!signal.isFromKernel)
                loop.stop()
            }
            pthread_kill(pthread_self(), SIGUSR2)
            return nil
        }
        thread.join()
        #expect(received.withLock { $0 } == [SIGUSR2])
    }
}
