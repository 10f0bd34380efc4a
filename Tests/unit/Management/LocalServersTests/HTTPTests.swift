import APIClient
import APIMessages
import Basics
import Glibc
import ResourceManager
import Synchronization
import Testing

@testable import LocalServers

/// The local API's behavior with generic HTTP clients.
@Suite(.serialized) struct HTTPTests {
    /// Every request is done, and every question of the CIB answered by a large document.
    private func makeServer(_ change: (inout LocalServer.Settings) -> Void = { _ in }) throws -> TestServer {
        try TestServer(change) { request, _ in
            guard case .queryCIB = request else { return .done }
            return .refused(ClientFailure(.notFound, String(repeating: "x", count: 2 << 20)))
        }
    }

    private func heads(_ answers: String) -> [Substring] {
        answers.split(separator: "\r\n").filter { $0.contains("HTTP/1.1 ") }.map { $0.drop { $0 != "H" } }
    }

    @Test func pipelinedRequestsAreAnsweredInOrder() throws {
        let server = try makeServer()
        defer { server.stop() }
        let fencing = "POST /v1/fencing/forget HTTP/1.1\r\nHost: x\r\n"
        let answers = server.exchange(
            Array(
                (fencing + "Content-Length: 2\r\n\r\n{}" + "DELETE /v1/status HTTP/1.1\r\nHost: x\r\n\r\n"
                    + fencing + "Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n1\r\n}\r\n0\r\n\r\n"
                    + "GET /v1/nothing HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n" + fencing + "\r\n").utf8))
        #expect(
            heads(answers) == [
                "HTTP/1.1 200 OK", "HTTP/1.1 405 Method Not Allowed", "HTTP/1.1 200 OK", "HTTP/1.1 404 Not Found",
            ])
    }

    @Test func headRequestGetsHeadersWithoutBody() throws {
        let server = try makeServer()
        defer { server.stop() }
        for (place, field) in [("status", "Content-Length: 3"), ("events", "Transfer-Encoding: chunked")] {
            let answer = server.exchange(
                Array("HEAD /v1/\(place) HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".utf8))
            #expect(answer.hasPrefix("HTTP/1.1 200 OK\r\n") && answer.contains(field) && answer.hasSuffix("\r\n\r\n"))
        }
    }

    @Test func http10ConnectionIsClosedUnlessKeepAliveIsRequested() throws {
        let server = try makeServer()
        defer { server.stop() }
        let answer = server.exchange(Array("GET /v1/status HTTP/1.0\r\n\r\nGET /v1/status HTTP/1.0\r\n\r\n".utf8))
        #expect(
            heads(answer).count == 1 && answer.contains("Connection: close\r\n") && answer.hasSuffix("\r\n\r\n{}\n"))
        let kept = "GET /v1/status HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n"
        #expect(heads(server.exchange(Array((kept + kept).utf8))).count == 2)
    }

    @Test func serverAnswersTheHTTPExpectHeaderWithTheMatchingStatus() throws {
        let server = try makeServer { $0.bodyLimit = 10 }
        defer { server.stop() }
        func expecting(_ expectation: String, length: Int) -> [Substring] {
            let head = "POST /v1/shutdown HTTP/1.1\r\nHost: x\r\nExpect: \(expectation)\r\nContent-Length: \(length)"
            return heads(server.exchange(Array((head + "\r\n\r\n{}").utf8)))
        }
        #expect(expecting("100-continue", length: 2) == ["HTTP/1.1 100 Continue", "HTTP/1.1 200 OK"])
        #expect(expecting("100-continue", length: 11) == ["HTTP/1.1 413 Content Too Large"])
        #expect(expecting("wonders", length: 2) == ["HTTP/1.1 417 Expectation Failed"])
    }

    /// The response waits for a client that is still sending an unwanted body.
    @Test func status413ReachesTheClientWhileItIsStillSendingTheBody() throws {
        let server = try makeServer { $0.bodyLimit = 1000 }
        defer { server.stop() }
        let head = "POST /v1/cib/changes HTTP/1.1\r\nHost: x\r\nContent-Length: 5000000\r\n\r\n"
        let answer = server.exchange(Array(head.utf8) + [UInt8](repeating: 32, count: 5_000_000))
        #expect(answer.hasPrefix("HTTP/1.1 413 "))
    }

    @Test func refusalOfAMalformedRequestQuotesLittleOfIt() throws {
        let server = try makeServer()
        defer { server.stop() }
        let body =
            #"{"operations":[{"op":"create","xml":"<a/>","section":"\#(String(repeating: "x", count: 50_000))"}]}"#
        let head =
            "POST /v1/cib/changes HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
        let answer = server.exchange(Array((head + body).utf8))
        #expect(answer.hasPrefix("HTTP/1.1 422 ") && answer.contains("expected") && answer.count < 1000)
    }

    /// The client does not slow down other clients, and receives everything when it finally reads.
    @Test func slowReaderGetsItsFullResponseAndDoesNotBlockOtherClients() throws {
        let server = try makeServer()
        defer { server.stop() }
        let slow = try #require(server.connected())
        defer { close(slow) }
        let request = Array("GET /v1/cib HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".utf8)
        #expect(send(slow, request, request.count, 0) == request.count)
        for _ in 0..<10 { try server.client.send(.shutDown) }
        var (count, buffer) = (0, [UInt8](repeating: 0, count: 1 << 20))
        while case let piece = recv(slow, &buffer, buffer.count, 0), piece > 0 { count += piece }
        #expect(count > 2 << 20)
    }

    @Test func eventSubscriberThatStopsReadingIsDisconnected() throws {
        let server = try makeServer { $0.eventBacklogLimit = 10 }
        defer { server.stop() }
        let reader = try #require(server.connected())
        defer { close(reader) }
        let request = Array("GET /v1/events HTTP/1.1\r\nHost: x\r\n\r\n".utf8)
        #expect(send(reader, request, request.count, 0) == request.count)
        var buffer = [UInt8](repeating: 0, count: 65536)
        #expect(recv(reader, &buffer, buffer.count, 0) > 0)
        let name = String(repeating: "n", count: 100_000)
        for _ in 0..<100 {
            server.server.publish(ClusterEvent(time: WallTime(seconds: 1), kind: .nodeLost(node: name)))
        }
        // Answered after all events were published, to a reader who has read none.
        try server.client.send(.shutDown)
        // The socket holds some; after those the connection ends.
        while recv(reader, &buffer, buffer.count, 0) > 0 {}
    }
}
