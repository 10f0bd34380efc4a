import AISServices
import Basics
import CLinux
import Glibc
import LocalIPC
import Testing

@testable import Daemon

struct AISClientConnectionTests {
    private func place(of user: UInt32, _ rank: ConnectionQuota.Rank) throws -> ConnectionQuota.Place {
        var quota = ConnectionQuota(limit: 16)
        let place = quota.take(user: user, rank: rank)
        return try #require(place)
    }

    private func permits(_ operation: ComponentOperation, user: UInt32, _ rank: ConnectionQuota.Rank) throws -> Bool {
        let frame = ClientFrame(id: 1, service: .components, operation: operation.rawValue, body: [])
        return ComponentAccess.permits(frame, from: UInt32(getpid()), at: try place(of: user, rank))
    }

    @Test(arguments: [
        ComponentOperation.instantiate, .wait, .terminate, .forget, .processExited, .assign, .getWorkload,
    ])
    func onlyAdministratorsMaySendAMFResourceAgentRequests(operation: ComponentOperation) throws {
        #expect(try permits(operation, user: 0, .administrator))
        #expect(try !permits(operation, user: geteuid(), .cluster))
        #expect(try !permits(operation, user: geteuid(), .member))
    }

    @Test func userCannotRegisterAnotherUsersProcessAsComponent() throws {
        #expect(try permits(.register, user: geteuid(), .member))
        #expect(try !permits(.register, user: geteuid() + 1, .member))
        #expect(try permits(.respond, user: geteuid() + 1, .member))
    }

    @Test func connectionReadsBacklogOfIPCRequestsInLimitedBatches() throws {
        var ends: [Int32] = [-1, -1]
        let result = lockstep_socket_pair(&ends)
        try #require(result == 0)
        defer { for end in ends { close(end) } }
        let frames = ([30_000] + Array(repeating: 0, count: 2000)).map {
            ClientFrame(id: 1, service: .session, operation: 0, body: [UInt8](repeating: 1, count: $0))
        }
        let bytes = frames.flatMap { ByteWriter.bytes($0.write) }
        try #require(write(ends[1], bytes, bytes.count) == bytes.count)
        let session = SessionID(node: NodeID(1), number: 1)
        let connection = ClientConnection(ends[0], session: session, place: try place(of: 1, .member), refusal: nil)
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        let batches = try (0..<20).map { _ in try connection.receive(using: &buffer) ?? [] }
        #expect(batches.allSatisfy { $0.count <= 130 })
        #expect(Array(batches.joined()) == frames)
    }
}
