import Basics
import CorosyncConf
import Glibc
import Linux
import Synchronization
import Testing
import WitnessProtocol

@testable import WitnessAccess

/// These tests block their thread, so they run one at a time.
@Suite(.serialized) struct WitnessServerTests {
    let site: Site
    var recordFile: String { site.state + "/pair/record" }

    init() throws {
        site = try Site()
        try site.run("add", "pair")
    }

    @Test func witnessRecordSurvivesAServerCrash() throws {
        try site.start()
        let client = site.client()
        #expect(try client.answer(to: .read) == nil)
        #expect(client.clockDifference.map { $0 <= .zero && $0 > .seconds(-3600) } == true)
        #expect(try client.answer(to: .replace(nil, with: record(1, owner: 1))) == record(1, owner: 1))
        #expect(try site.run("--port", "0").text.contains("already serving"))
        site.kill()
        #expect(failure(of: client).contains("is refused"))
        try site.start()
        #expect(try client.answer(to: .replace(nil, with: record(1, owner: 2))) == record(1, owner: 1))
        #expect(try site.run("list").text.contains("pair  node 1"))
    }

    @Test func witnessServerDetectsThatItsRecordWasRestoredFromABackup() throws {
        try site.start()
        let client = site.client()
        _ = try client.answer(to: .replace(nil, with: record(1)))
        let backup = try File.read(recordFile)
        _ = try client.answer(to: .replace(record(1), with: record(2, owner: 1)))
        try File.write(backup, to: recordFile)
        var restored = record(1)
        restored.isRestored = true
        #expect(try client.answer(to: .replace(record(1), with: record(2, owner: 2))) == restored)
        #expect(try client.answer(to: .replace(restored, with: record(3))) == record(3))
        #expect(try client.answer(to: .read) == record(3))
        try File.write(backup.dropLast(), to: recordFile)
        #expect(try client.answer(to: .read) == nil)
    }

    @Test(arguments: [false, true]) func replayedWriteRequestCannotRecreateADeletedWitnessRecord(restarts: Bool) throws
    {
        try site.start()
        let challenge = try send(.read, challenge: 0).challenge
        let request = WitnessRequest.replace(nil, with: record(1))
        _ = try send(request, challenge: challenge)
        #expect(try site.client().answer(to: .read) == record(1))
        if restarts { site.kill() }
        unlink(recordFile)
        if restarts { try site.start() }
        for _ in 0..<2 { _ = try send(request, challenge: challenge) }
        #expect(try site.client().answer(to: .read) == nil)
    }

    /// Sends one packet to the server, and returns its reply.
    private func send(_ request: WitnessRequest, challenge: UInt64) throws -> WitnessMessage {
        let message = WitnessMessage(cluster: "pair", nonce: 1, challenge: challenge, body: .request(request))
        var packet = try #require(WitnessKey(text: keyText)?.seal(message))
        let client = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(client) }
        _ = try HostAddress.all(of: "127.0.0.1", port: site.port)[0].withPointer { connect(client, $0, $1) }
        Glibc.send(client, packet, packet.count, 0)
        var waiting = pollfd(fd: client, events: Int16(POLLIN), revents: 0)
        if poll(&waiting, 1, 60_000) == 1 { recv(client, &packet, WitnessMessage.packetSize, 0) }
        return try WitnessMessage(packet: packet)
    }

    @Test func witnessClientReportsADistinctMessageForEachCauseOfFailure() throws {
        try site.start()
        let client = site.client("other")
        #expect(failure(of: client).contains("is not registered"))
        #expect(try site.run("add", "other", input: otherKeyText).status == 0)
        #expect(failure(of: client, .replace(nil, with: record(1))).contains("different key"))
        try File.write(Array(otherKeyText.utf8), to: site.keyFile)
        #expect(try client.answer(to: .read) == nil)
        try Directory.create(site.state + "/other/record.new", mode: 0o700)
        #expect(failure(of: client, .replace(nil, with: record(1))).contains("cannot write to its disk"))
        unlink(site.keyFile)
        #expect(failure(of: site.client()).contains("is unreadable"))
    }

    @Test func registeringAClusterAgainDoesNotReplaceItsKey() throws {
        try site.start()
        #expect(try site.run("add", "pair").status == 0)
        #expect(try site.run("add", "pair", input: otherKeyText).status == 1)
        #expect(try site.run("add", "../pair").status == 64)
        #expect(try site.run("add", "new", input: "0f").status == 64)
        #expect(try site.client().answer(to: .replace(nil, with: record(1))) == record(1))
        #expect(try site.run("remove", "pair").status == 0)
        #expect(Directory.names(in: site.state) == [])
        #expect(failure(of: site.client()).contains("is not registered"))
    }

    @Test func serverRepliesFromTheAddressThatReceivedTheRequest() throws {
        try site.start(on: "0.0.0.0")
        #expect(try site.client(host: "127.0.0.2").answer(to: .read) == nil)
    }

    @Test(arguments: [false, true]) func witnessClientAcceptsOnlyAnAuthenticatedReplyToItsCurrentRequest(
        isAnswered: Bool
    ) throws {
        let server = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        try #require(try HostAddress.all(of: "127.0.0.1")[0].withPointer { bind(server, $0, $1) } == 0)
        _ = HostAddress.own(of: server)?.withPointer { address, _ in
            site.port = UInt16(bigEndian: UnsafeRawPointer(address).loadUnaligned(as: sockaddr_in.self).sin_port)
            return 0
        }
        let (key, otherKey) = (try #require(WitnessKey(text: keyText)), try #require(WitnessKey(text: otherKeyText)))
        let queue = try WorkQueue(name: "impostor")
        queue.submit {
            defer { close(server) }
            let size = WitnessMessage.packetSize
            var (packet, source, length) = ([UInt8](repeating: 0, count: size), sockaddr(), socklen_t(16))
            // The first request is lost.
            for _ in 0..<2 { recvfrom(server, &packet, size, 0, &source, &length) }
            guard let request = try? WitnessMessage(packet: packet) else { return }
            func message(_ body: WitnessMessage.Body, nonce: UInt128 = request.nonce) -> WitnessMessage {
                WitnessMessage(cluster: "pair", nonce: nonce, body: body)
            }
            let packets = [
                packet, key.seal(message(.reply(record(1), clock: .zero), nonce: request.nonce &- 1)),
                otherKey.seal(message(.reply(record(2), clock: .zero))),
                message(.refusal(.unknownCluster)).unauthenticatedPacket,
                isAnswered ? key.seal(message(.reply(record(3), clock: .zero))) : nil,
            ]
            for case let packet? in packets { sendto(server, packet, packet.count, 0, &source, length) }
        }
        #expect((try? site.client().exchange(.read)) == (isAnswered ? record(3) : nil))
    }

    @Test func cachedAddressIsUsedWhileDNSLookupHangs() throws {
        let calls = Atomic(0)
        let pipe = try Subprocess.makePipe()
        defer { close(pipe.write) }
        let resolver = BackgroundResolver { () throws(AddressFailure) in
            switch calls.add(1, ordering: .relaxed).newValue {
            case 1: return try HostAddress.all(of: "no number", isNumber: true)
            case 2: return try HostAddress.all(of: "127.0.0.1")
            default:
                _ = try? File(borrowing: pipe.read, name: "").read(upTo: 1)
                return []
            }
        }
        #expect(throws: WitnessFailure.self) { try resolver.addresses(by: .now() + .seconds(30)) }
        #expect(try resolver.addresses(by: .now() + .seconds(30)).count == 1)
        resolver.startLookup()
        #expect(try resolver.addresses(by: .now() + .seconds(3600)).first?.text == "127.0.0.1")
    }
}
