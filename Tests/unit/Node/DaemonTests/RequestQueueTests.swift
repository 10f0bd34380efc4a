import Basics
import Testing

@testable import Daemon

@Suite struct RequestQueueTests {
    @Test func userWhoFloodsTheRequestQueueCannotMonopolizeTheDaemon() {
        var queue = RequestQueue<Int>()
        let taken = (0..<300).count { queue.add($0, of: "flooder") }
        let isAdded = queue.add(-1, of: "other")
        #expect(taken == RequestQueue<Int>.limit && isAdded)
        #expect(queue.take(at: .origin) == 0)
        queue.served(from: .origin, to: .origin + .seconds(1))
        #expect(queue.take(at: .origin + .milliseconds(1999)) == nil)
        #expect(queue.take(at: .origin + .seconds(2)) == -1)
    }
}
