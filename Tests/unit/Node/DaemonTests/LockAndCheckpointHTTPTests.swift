import AISClient
import AISServices
import APIMessages
import Basics
import LocalServers
import Testing

@testable import Daemon

@Suite struct LockAndCheckpointHTTPTests {
    private let revocation = ServerFrame(.revocation, body: ByteWriter.bytes { $0.write("no quorum") })

    private func reply(_ body: (inout ByteWriter) -> Void) -> ServerFrame {
        ServerFrame(.reply, id: 3, code: AISError.successCode, body: ByteWriter.bytes(body))
    }

    private func line(_ text: String) -> Conversation.Effect { .output(.line(Array((text + "\n").utf8))) }

    private func status(_ effects: [Conversation.Effect]) -> Int? {
        if case .output(.response(let response))? = effects.last { response.status } else { nil }
    }

    @Test func httpClientIsToldItsRevokedLockIsLostOnceTheGracePeriodEnds() throws {
        var conversation = Conversation(try route("POST", "/locks/x"))
        let granted = conversation.receive(reply(LockResult(status: .granted, token: 7).write))
        #expect(granted == [.setTimeout(nil), line(#"{"state":"granted","token":7}"#)])
        let revoked = conversation.receive(revocation)
        #expect(revoked == [line(#"{"state":"revoked","reason":"no quorum"}"#), .setTimeout(.seconds(10))])
        #expect(conversation.timedOut() == [line(#"{"state":"lost"}"#), .output(.endOfStream)])
    }

    @Test func httpStatusOfAFailedLockRequestReflectsTheCause() throws {
        let cases = [
            (revocation, 503), (reply(LockResult(status: .notQueued).write), 409),
            (reply(LockResult(status: .noMore).write), 503), (reply { _ in }, 500),
            (ServerFrame(.reply, id: 3, code: AISError.timeout.rawValue), 409),
            (ServerFrame(.reply, id: 1, code: AISError.access.rawValue), 403),
        ]
        for (frame, expected) in cases {
            var conversation = Conversation(try route("POST", "/locks/x"))
            #expect(status(conversation.receive(frame)) == expected)
        }
    }

    @Test func lockWatcherIsNotifiedOfHolderChangesButNotWaiterChanges() throws {
        var conversation = Conversation(try route("GET", "/locks/x?watch=true"))
        let entry = LockSummary.Entry(node: NodeID(1), processID: 2, mode: .exclusive, token: 3)
        var summary = LockSummary(name: AISName("x"), holders: [entry])
        #expect(conversation.receive(reply(summary.write)).count == 2)
        summary.waiters = [entry]
        #expect(conversation.receive(reply(summary.write)).isEmpty)
        let free = conversation.receive(reply(LockSummary(name: summary.name).write))
        #expect(free.last == line(#"{"name":"x","holders":[],"waiters":[],"orphans":[]}"#))
        #expect(
            conversation.receive(revocation) == [line(#"{"name":"x","error":"no quorum"}"#), .output(.endOfStream)])
    }

    @Test func checkpointWriteWithUnknownOutcomeReturnsGatewayTimeout() throws {
        let conversation = Conversation(try route("PUT", "/checkpoints/c/sections/s"))
        #expect(status(conversation.timedOut()) == 504)
        #expect(status(conversation.failed(.disconnected)) == 504)
    }
}
