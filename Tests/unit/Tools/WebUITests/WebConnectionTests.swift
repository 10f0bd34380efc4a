import Glibc
import Testing

@testable import WebUI

@Suite struct WebConnectionTests {
    @Test func connectionIsClosedAtItsDeadlineUnlessRequestIsBeingProcessed() throws {
        var pair: [Int32] = [-1, -1]
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &pair) == 0)
        defer { for socket in pair { close(socket) } }
        let connections = OpenConnections()
        let (start, hour) = (ContinuousClock.now, Duration.seconds(3600))
        #expect(connections.admit(pair[0], from: "a", for: hour))
        #expect(connections.closeOverdue(at: start))
        #expect(connections.withoutDeadline(pair[0], then: hour) { connections.closeOverdue(at: start + hour * 9) })
        #expect(connections.address(of: pair[0]) == "a")
        #expect(!connections.closeOverdue(at: start + hour * 9))
        #expect(connections.address(of: pair[0]) == nil)
        var byte: UInt8 = 0
        #expect(recv(pair[1], &byte, 1, Int32(MSG_DONTWAIT)) == 0)
    }

    @Test(arguments: [1, 7, 1000]) func eventStreamStopsOnceTheClientIsNoLongerAuthorized(size: Int) {
        var batches = [[ServerSentEvent("a", data: "1"), .keepAlive], [], [ServerSentEvent("secret", data: "2")]][...]
        let stream = EventStreamBody(isAllowed: { !batches.isEmpty }, nextEvents: { batches.popFirst() })
        var sent: [UInt8] = []
        while let bytes = stream.read(upTo: size) {
            #expect((1...size).contains(bytes.count))
            sent += bytes
        }
        #expect(String(decoding: sent, as: UTF8.self) == "retry: 300\n\nevent: a\ndata: 1\n\n:\n\n")
    }
}
