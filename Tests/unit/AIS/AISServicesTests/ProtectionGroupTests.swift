import AISServices
import Basics
import Testing

struct ProtectionGroupTests {
    let sessions = (1...3).map { SessionID(node: NodeID($0), number: 1) }

    private func send(
        _ operation: UInt16, _ body: [UInt8], from session: SessionID, to service: inout ProtectionGroupService
    ) -> [ServiceContext.Output] {
        var context = ServiceContext(localNode: nil, now: Instant(nanoseconds: 0))
        if operation == 0 {
            service.sessionsEnded([session], in: &context)
        } else {
            let body = ByteWriter.bytes { $0.write("csi") } + body
            service.answer(
                ServiceRequest(caller: ClientKey(session, 1), operation: operation, body: body), in: &context)
        }
        return context.outputs
    }

    private func member(_ name: String, state: UInt8) -> [UInt8] {
        ByteWriter.bytes { $0.write(name) } + [state, 1, 0, 0, 0]
    }

    @Test func trackingClientIsNotifiedWhenProtectionGroupMemberDisconnects() {
        var service = ProtectionGroupService()
        _ = send(1, member("a", state: 1), from: sessions[0], to: &service)
        _ = send(1, member("b", state: 2), from: sessions[1], to: &service)
        _ = send(2, [4, 0], from: sessions[2], to: &service)
        let outputs = send(0, [], from: sessions[0], to: &service)
        // One member is left, and the only entry is the removal of "a".
        let counts: [UInt8] = [1, 0, 0, 0, 1, 0, 0, 0]
        #expect(outputs.map(\.session) == [sessions[2]])
        #expect(
            outputs.first?.frame.body == ByteWriter.bytes { $0.write("csi") } + counts + member("a", state: 1) + [3])
    }

    @Test(arguments: 1...3) func replicaRestoredFromSnapshotBehavesLikeTheOriginal(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var (original, replica) = (ProtectionGroupService(), ProtectionGroupService())
        for step in 0..<500 {
            let (operation, session) = (UInt16(random.below(5)), sessions[random.below(3)])
            var body = [UInt8(random.below(8)), UInt8(random.below(2))]
            if operation == 1 { body = member("c\(random.below(5))", state: UInt8(random.below(5))) }
            if random.chance(0.1) { body = (0..<random.below(20)).map { _ in UInt8(random.below(256)) } }
            #expect(
                send(operation, body, from: session, to: &original)
                    == send(operation, body, from: session, to: &replica))
            #expect(ByteWriter.bytes(original.write) == ByteWriter.bytes(replica.write))
            var reader = ByteReader(ByteWriter.bytes(original.write)[...])
            if step % 20 == 0 { replica = try ProtectionGroupService(from: &reader) }
        }
        for session in sessions { _ = send(0, [], from: session, to: &original) }
        #expect(ByteWriter.bytes(original.write) == ByteWriter.bytes(ProtectionGroupService().write))
    }

    @Test func callbacksToTrackingClientsShareOneMemberListBuffer() {
        var service = ProtectionGroupService()
        for session in sessions { _ = send(2, [2, 0], from: session, to: &service) }
        let outputs = send(1, member("a", state: 1), from: sessions[0], to: &service)
        let bodies = outputs.filter { $0.frame.kind == .callback }.map(\.frame.body)
        #expect(bodies.count == 3)
        #expect(Set(bodies.map { $0.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } }).count == 1)
    }
}
