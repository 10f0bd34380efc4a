import APIClient
import APIMessages
import Basics
import CIB
import Fencing
import Glibc
import JSONText
import ResourceManager
import Synchronization
import Testing
import XMLTree

@testable import LocalServers

private let status = NodeStatus(
    node: .init(id: NodeID(1), name: "a"), phase: .member, members: [.init(id: NodeID(1), name: "a")], isQuorate: true,
    controller: "a", activity: .transition(id: 2, completed: 1, actions: 4),
    pendingActions: [.init(operation: "web_start_0", node: "a")],
    cibVersion: CIBVersion(adminEpoch: 0, epoch: 5, updates: 3))

@Suite(.serialized) struct LocalServerTests {
    @Test func requestsAndResponsesRoundTripBetweenClientAndServer() throws {
        let asked = Mutex<[ClientRequest]>([])
        let server = try TestServer { request, identity in
            asked.withLock { $0.append(request) }
            #expect(identity.client == "tester/1")
            switch request {
            case .status: return .status(status)
            case .queryCIB(let xpath):
                let node = XMLElement("node", ["id": xpath])
                return .elements(xpath == nil ? [CIBDocument().root] : [node, node])
            case .changeCIB(let operations, _):
                return operations == [.bump]
                    ? .changed(CIBVersion(adminEpoch: 0, epoch: 6, updates: 0), isDurable: true)
                    : .refused(ClientFailure(.versionConflict, "the CIB is at 0.6.0"))
            default: return .done
            }
        }
        defer { server.stop() }
        let report = try server.client.status()
        #expect(
            report.activity == .transition(id: 2, completed: 1, actions: 4)
                && report.cibVersion == CIBVersion("0.5.3"))
        #expect(report.pendingActions.map(\.operation) == ["web_start_0"] && report.controller == "a")
        #expect(try XMLElement(parsing: server.client.xml()).name == "cib")
        #expect(
            try XMLElement(parsing: server.client.xml(.queryCIB(xpath: "//x"))).children.map(\.id) == ["//x", "//x"])
        let answer = try server.client.send(.changeCIB([.bump], expectedVersion: nil))
        #expect(answer == .changed(CIBVersion(adminEpoch: 0, epoch: 6, updates: 0), isDurable: true))
        #expect(throws: RequestFailure(.versionConflict, "the CIB is at 0.6.0")) {
            try server.client.send(.changeCIB([.erase], expectedVersion: nil))
        }
        let fence = ClientRequest.fence(node: "b", action: .off)
        #expect(try server.client.send(fence) == .done && asked.withLock { $0.last } == fence)
    }

    /// A client that asks as soon as the socket is there is answered, however long the starting thread still waits.
    @Test func clientThatConnectsAsSoonAsTheSocketExistsIsAnswered() async throws {
        for _ in 0..<50 {
            var first: Task<Bool, Never>?
            let server = try TestServer(beforeStart: { path in
                let client = NodeClient(socketPath: path, clientName: "tester/1", timeout: .seconds(60))
                first = Task.detached {
                    while access(path, F_OK) != 0 { sched_yield() }
                    while !Task.isCancelled {
                        do {
                            _ = try client.status()
                            return true
                        } catch {
                            // Made, but not listened to yet.
                            if (error as? RequestFailure)?.code != .notRunning { return false }
                        }
                    }
                    return false
                }
            }) { _, _ in .status(status) }
            defer { server.stop() }
            #expect(await first?.value == true)
        }
    }

    @Test func publishedEventsReachSubscribersInOrder() throws {
        let server = try TestServer { _, _ in .status(status) }
        defer { server.stop() }
        var events = try server.client.events()
        // The stream's head is sent after the reader is entered, so nothing published now is missed.
        let time = WallTime(seconds: 1_700_000_000, nanoseconds: 250_000_000)
        server.server.publish(ClusterEvent(time: time, kind: .membershipChanged(members: ["a", "b"])))
        server.server.publish(ClusterEvent(time: time, kind: .nodeLost(node: "b")))
        let first = try events.next(timeout: .seconds(60))
        #expect(first?.seconds == 1_700_000_000.25 && first?.name == "membership-changed")
        #expect(first?.fields["members"]?.array?.count == 2)
        let second = try events.next(timeout: .seconds(60))
        #expect(second?.name == "node-lost" && second?.fields["node"]?.string == "b")
    }

    /// Root asks in the name of a user whom rules restrict; after a change of the configuration they no longer permit the stream.
    @Test func eventStreamRequiresACLPermissionAndClosesWhenItIsRevoked() throws {
        let isPermitted = Mutex(false)
        let server = try TestServer { request, identity in
            #expect(request == .followEvents && identity.subject?.user == "guest" && identity.user == "guest")
            return isPermitted.withLock { $0 } ? .done : .refused(ClientFailure(.forbidden, "no"))
        }
        defer { server.stop() }
        let client = NodeClient(socketPath: server.path, clientName: "tester/1", user: "guest")
        #expect { _ = try client.events() } throws: { $0 as? RequestFailure == RequestFailure(.forbidden, "no") }
        isPermitted.withLock { $0 = true }
        var events = try client.events()
        let change = ClusterEvent.Kind.configurationChanged(version: "0.2.0", user: "root", client: "crm")
        server.server.publish(ClusterEvent(time: WallTime(seconds: 1), kind: change))
        #expect(try events.next(timeout: .seconds(60))?.name == "configuration-changed")
        isPermitted.withLock { $0 = false }
        server.server.publish(ClusterEvent(time: WallTime(seconds: 2), kind: change))
        #expect(try events.next(timeout: .seconds(60))?.seconds == 2)
        #expect(throws: RequestFailure.self) {
            if try events.next(timeout: .seconds(60)) == nil { throw RequestFailure(.badAnswer, "the end") }
        }
    }

    /// The body is no JSON, so 422 shows that it was parsed.
    @Test(
        arguments: [(ClientFailure.Code.forbidden, 403), (.invalid, 413), (nil, 422)] as [(ClientFailure.Code?, Int)],
        [true, false])
    func aclsAreCheckedBeforeTheRequestBodyIsParsed(outcome: (code: ClientFailure.Code?, status: Int), isChunked: Bool)
        throws
    {
        let server = try TestServer { request, _ in
            #expect(request == .checkSize(bytes: isChunked ? RequestLimits.smallRequest : 3))
            return outcome.code.map { .refused(ClientFailure($0, "no")) } ?? .done
        }
        defer { server.stop() }
        let body =
            isChunked ? "Transfer-Encoding: chunked\r\n\r\n3\r\nxxx\r\n0\r\n\r\n" : "Content-Length: 3\r\n\r\nxxx"
        let answer = server.exchange(
            Array("POST /v1/cib/changes HTTP/1.1\r\nHost: x\r\nLockstep-User: guest\r\n\(body)".utf8))
        #expect(answer.hasPrefix("HTTP/1.1 \(outcome.status)"))
    }

    /// Groups cost a look into the account database: only access rules ask for them.
    @Test func serverLooksUpTheGroupsOfTheUserOnlyWhenACLsNeedThem() throws {
        let areWanted = Mutex(false)
        let asked = Mutex<[Bool]>([])
        let server = try TestServer { request, identity in
            if request == .shutDown { asked.withLock { $0.append(identity.hasGroups) } }
            return request == .shutDown && areWanted.withLock { $0 } && !identity.hasGroups ? .groupsRequired : .done
        }
        defer { server.stop() }
        let client = NodeClient(socketPath: server.path, clientName: "tester/1", timeout: .seconds(60), user: "guest")
        try client.send(.shutDown)
        areWanted.withLock { $0 = true }
        for _ in 0..<2 { try client.send(.shutDown) }
        #expect(asked.withLock { $0 } == [false, false, true, true])
    }

    @Test func serverKeepsWorkingAfterReceivingRandomBytes() throws {
        let server = try TestServer { _, _ in .done }
        defer { server.stop() }
        var generator = SeededGenerator(seed: 7)
        for _ in 0..<50 {
            let noise =
                (0..<(1 + generator.below(300))).map { _ in UInt8(generator.below(256)) } + Array("\r\n\r\n".utf8)
            let answer = server.exchange(noise)
            #expect(answer.isEmpty || answer.hasPrefix("HTTP/1.1 4") || answer.hasPrefix("HTTP/1.0 4"))
        }
        #expect(server.exchange(Array("garbage\r\n\r\n".utf8)).contains(" 400 "))
        try server.client.send(.shutDown)
    }

    @Test func bodyOverTheSizeLimitGetsStatus413() throws {
        let server = try TestServer({ $0.bodyLimit = 1000 }) { _, _ in .done }
        defer { server.stop() }
        let body = String(repeating: "x", count: 5000)
        let answer = server.exchange(
            Array("POST /v1/cib/changes HTTP/1.1\r\nHost: x\r\nContent-Length: 5000\r\n\r\n\(body)".utf8))
        #expect(answer.hasPrefix("HTTP/1.1 413 "))
    }

    @Test func serverKeepsWorkingAfterRespondingToDisconnectedClient() throws {
        let server = try TestServer { request, _ in request == .status ? nil : .done }
        defer { server.stop() }
        let descriptor = try #require(server.connected())
        let text = Array("GET /v1/status HTTP/1.1\r\nHost: x\r\n\r\n".utf8)
        _ = send(descriptor, text, text.count, 0)
        close(descriptor)
        server.server.respond(RequestID(1), .done)
        server.server.respond(RequestID(99), .done)
        try server.client.send(.shutDown)
    }

    @Test func connectionsOverTheLimitAreClosed() throws {
        let server = try TestServer({ $0.connectionLimit = 2 }) { _, _ in .done }
        let held = [server.connected(), server.connected()].compactMap { $0 }
        defer { server.stop() }
        #expect(held.count == 2)
        #expect(throws: RequestFailure.self) { try server.client.send(.shutDown) }
        for descriptor in held { close(descriptor) }
    }

    @Test func serverStartupErrorNamesTheSocketPathThatCannotBeCreated() {
        let server = LocalServer(settings: .init(socketPath: "/nonexistent/lockstep.sock")) { _, _, _ in }
        #expect { try server.start() } throws: { "\($0)".contains("/nonexistent/lockstep.sock") }
    }
}
