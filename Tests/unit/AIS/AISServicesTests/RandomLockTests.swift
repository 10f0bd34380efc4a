import AISServices
import Basics
import Testing

@Suite struct RandomLockTests {
    private static let names = ["a", "b", "c"]
    private static let sessions = (0..<6).map { SessionID(node: NodeID(UInt32($0 % 3 + 1)), number: UInt64($0)) }

    /// Performs one random action, and returns the unreachable nodes if it has changed them.
    private func act(on locks: inout LockFixture, seed: UInt64) -> Set<NodeID>? {
        var random = SeededGenerator(seed: seed)
        let session = Self.sessions[random.below(Self.sessions.count)]
        let name = Self.names[random.below(Self.names.count)]
        let (id, handle) = (UInt64(1 + random.below(4)), UInt64(1 + random.below(2)))
        let mode: LockMode = random.chance(0.5) ? .shared : .exclusive
        let timeouts: [Int64] = [.min, 0, 30, 1 << 62, .max, .max]
        let timeout = timeouts[random.below(timeouts.count)]
        switch random.below(20) {
        case 0...2: locks.open(name, session, handle: handle)
        case 3: locks.send(.close, session, handle)
        case 4...6:
            let flags = LockFlags(rawValue: UInt32(random.below(5)))
            locks.lock(session, id, mode, handle: handle, flags: flags, timeout: timeout)
        case 7...9: locks.acquire(session, id, mode, name: name, timeout: timeout)
        case 10...12: locks.send(.release, session, id)
        case 13: locks.send(.purge, session, handle)
        case 14: locks.send(.watch, from: session, AISName(name).write)
        case 15: locks.end(session)
        case 16: locks.advance(by: 20)
        case 17:
            let unreachable: Set<NodeID> = random.chance(0.3) ? [session.node] : []
            locks.mayGrant = random.chance(0.8)
            locks.changeCluster(unreachable: unreachable)
            return unreachable
        default:
            let garbage = (0..<random.below(40)).map { _ in random.chance(0.6) ? 0 : UInt8(random.below(256)) }
            locks.send(LockOperation.allCases[random.below(LockOperation.allCases.count)], from: session) {
                $0.append(garbage)
            }
        }
        return nil
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>) func randomRequestsPreserveMutualExclusionAndReplicasAgree(
        seed: UInt64
    ) throws {
        var random = SeededGenerator(seed: seed)
        var locks = LockFixture()
        var replica = locks
        var unreachable: Set<NodeID> = []
        var grants = 0
        for step in 0..<600 {
            if step % 50 == 0 {
                var reader = ByteReader(locks.encoded[...])
                replica.service = try LockService(from: &reader)
            }
            let action = random.next()
            unreachable = act(on: &locks, seed: action) ?? unreachable
            _ = act(on: &replica, seed: action)
            let outputs = locks.takeOutputs()
            try #require(outputs == replica.takeOutputs())
            for output in outputs where output.frame.id < 5 && output.frame.result?.status == .granted {
                grants += 1
                try #require(locks.mayGrant && !unreachable.contains(output.session.node))
                try #require(output.frame.result?.token == locks.token)
            }
            var copy = locks
            for name in Self.names {
                let summary = try copy.summary(name)
                try #require(summary.holders.count <= 1 || summary.holders.allSatisfy { $0.mode == .shared })
                // The oldest request waits only if it must.
                guard locks.mayGrant, let oldest = summary.waiters.first else { continue }
                try #require(summary.holders.contains { $0.mode.conflicts(with: oldest.mode) })
            }
        }
        #expect(grants > 15)
        #expect(locks.encoded == replica.encoded)

        locks.changeCluster()
        for session in Self.sessions { locks.end(session) }
        for name in Self.names {
            locks.open(name, .observer)
            locks.send(.purge, .observer, 1)
            locks.end(.observer)
        }
        #expect(locks.isEmpty)
    }

    @Test func corruptedSnapshotIsRejectedOrLoadsWithoutCrashing() {
        var locks = LockFixture()
        for seed in 0..<60 as Range<UInt64> { _ = act(on: &locks, seed: seed) }
        let intact = locks.encoded
        var rejected = 0
        for index in intact.indices {
            var bytes = intact
            bytes[index] ^= 0x83
            var reader = ByteReader(bytes[...])
            guard let service = try? LockService(from: &reader) else {
                rejected += 1
                continue
            }
            var damaged = LockFixture()
            damaged.service = service
            damaged.step { $0.sessionsEnded(Set(Self.sessions), in: &$1) }
        }
        #expect(rejected > 0)
    }
}
