import Glibc
import Linux
import Synchronization
import Testing

@Suite struct WorkQueueTests {
    private final class Shared: Sendable {
        let isOpen = Atomic(false)
        let done = Mutex<[Int]>([])
    }

    @Test func fullWorkQueueRejectsNonessentialJobsInsteadOfBlocking() throws {
        let (queue, shared) = (try WorkQueue(name: "test", limit: 3), Shared())
        queue.submit { while !shared.isOpen.load(ordering: .acquiring) { usleep(1000) } }
        let accepted = (1...4).map { number in
            queue.submit(isEssential: number == 4) { shared.done.withLock { $0.append(number) } }
        }
        #expect(accepted == [true, true, false, true])
        queue.drain(within: .milliseconds(1))
        shared.isOpen.store(true, ordering: .releasing)
        queue.drain(within: .seconds(600))
        #expect(shared.done.withLock { $0 } == [1, 2, 4])
    }
}
