import Glibc
import LocalIPC
import Testing

@Suite struct ConnectionQuotaTests {
    /// Takes all that a user gets.
    private func fill(_ quota: inout ConnectionQuota, _ user: UInt32, _ rank: ConnectionQuota.Rank) -> Int {
        (0..<1000).count { _ in quota.take(user: user, rank: rank) != nil }
    }

    @Test func unauthorizedUsersCannotUseUpSlotsOfAuthorizedUsers() {
        var quota = ConnectionQuota(limit: 256)
        #expect((2000..<2100).map { fill(&quota, $0, .unauthorized) }.reduce(0, +) == 32)
        #expect(fill(&quota, 1000, .member) == 64)
    }

    @Test func ordinaryUsersCannotUseUpSlotsOfClusterUserOrRoot() {
        var quota = ConnectionQuota(limit: 256)
        #expect((1000..<1004).map { fill(&quota, $0, .member) } == [64, 64, 32, 16])
        for user in UInt32(1004)..<1100 { _ = fill(&quota, user, .member) }
        #expect(fill(&quota, 189, .cluster) == 32)
        #expect(fill(&quota, 0, .administrator) == 32)
    }

    @Test(arguments: [ConnectionQuota.Rank.administrator, .member, .unauthorized])
    func releasedConnectionSlotCanBeReused(rank: ConnectionQuota.Rank) throws {
        var quota = ConnectionQuota(limit: 256)
        let first = quota.take(user: 7, rank: rank)
        _ = fill(&quota, 7, rank)
        quota.release(try #require(first))
        #expect(fill(&quota, 7, rank) == 1)
    }

    @Test(arguments: [true, false]) func processThatOwnsAnAbstractSocketIsIdentifiedEvenIfItIsNotListening(
        isListening: Bool
    ) throws {
        let place = UnixSocketAddress.abstract("lockstep-test-\(getpid())-\(isListening)")
        #expect(place.holder == nil)
        var address = try #require(place.address)
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(descriptor) }
        let result = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
            }
        }
        try #require(result == 0 && (!isListening || listen(descriptor, 1) == 0))
        #expect(place.holder?.processID == getpid() && place.holder?.user == geteuid())
    }
}
