import AISServices
import Basics
import JSONText
import Testing

/// Each test starts with three sessions on three nodes, which have resource "a" open as handle 1.
@Suite struct LockServiceTests {
    private func opened() -> LockFixture {
        var locks = LockFixture()
        for session in [SessionID.first, .second, .third] { locks.open("a", session) }
        return locks
    }

    @Test func lockResourceIsDeletedWhenItsLastHandleCloses() throws {
        var locks = LockFixture()
        _ = try locks.summary(by: .watch)
        #expect(locks.open("a", .first, creates: false) == .notExist)
        #expect(locks.open("", .first) == .invalidParameter)
        #expect(locks.open("a", .first) == nil)
        #expect(locks.open("b", .first) == .badHandle)
        #expect(locks.send(.close, .second, 1) == .badHandle)
        #expect(locks.send(.close, .first, 1) == nil)
        #expect(locks.open("a", .first, creates: false) == .notExist)
        locks.end(.observer)
        #expect(locks.isEmpty)
    }

    @Test func waiterIsGrantedTheLockWhenTheHolderReleasesIt() {
        var locks = opened()
        #expect(locks.lock(.first, 1, .exclusive) == .granted)
        #expect(locks.lock(.second, 1, .exclusive, timeout: 50) == .waiting)
        #expect(locks.lock(.third, 1, .shared, flags: .noQueue) == .status(.notQueued))
        #expect(locks.send(.release, .third, 1) == .notExist)
        locks.send(.release, .first, 1)
        let reply = locks.outputs.last { $0.session == .second }
        #expect(reply?.frame.result == LockResult(status: .granted, token: locks.token))
        #expect(locks.service.nextDeadline == nil)
    }

    @Test func sharedLockRequestOvertakesExclusiveWaiterOnlyInTheHandleBasedAPI() {
        var locks = opened()
        locks.lock(.first, 1, .shared)
        locks.acquire(.second, 1, .exclusive)
        #expect(locks.acquire(.third, 1, .shared, noWait: true) == .status(.notQueued))
        #expect(locks.acquire(.third, 2, .shared) == .waiting)
        #expect(locks.lock(.first, 2, .shared) == .granted)
        locks.end(.first)
        #expect(locks.outcome(.second, 1) == .granted)
        #expect(locks.outcome(.third, 2) == .waiting)
        locks.end(.second)
        #expect(locks.outcome(.third, 2) == .granted)
    }

    @Test func timedOutRequestUnblocksTheRequestsQueuedBehindIt() {
        var locks = opened()
        #expect(locks.acquire(.first, 1, .shared, timeout: 0) == .granted)
        locks.acquire(.second, 1, .exclusive, timeout: 50)
        locks.acquire(.third, 1, .shared)
        locks.advance(by: 49)
        #expect(locks.outcome(.second, 1) == .waiting)
        locks.advance(by: 1)
        #expect(locks.outcome(.second, 1) == .failed(.timeout))
        #expect(locks.outcome(.third, 1) == .granted)
    }

    @Test func unlockOrHandleCloseCancelsPendingLockRequest() {
        var locks = opened()
        locks.lock(.first, 1, .exclusive)
        locks.lock(.second, 1, .exclusive)
        locks.lock(.third, 1, .exclusive)
        locks.send(.release, .second, 1)
        locks.send(.close, .third, 1)
        locks.end(.first)
        #expect(locks.outcome(.second, 1) == .failed(.interrupt))
        #expect(locks.outcome(.third, 1) == .failed(.badHandle))
    }

    @Test func closingOneHandleKeepsTheLocksOfOtherHandles() {
        var locks = opened()
        locks.open("a", .first, handle: 2)
        locks.lock(.first, 1, .exclusive)
        locks.send(.close, .first, 2)
        #expect(locks.lock(.second, 1, .shared) == .waiting)
    }

    @Test func lockHolderGetsCallbackForEachWaiter() {
        var locks = opened()
        locks.lock(.first, 1, .exclusive)
        locks.lock(.second, 2, .exclusive)
        locks.lock(.third, 3, .shared)
        #expect(locks.callbacks(.waiter, to: .first).map(\.isDroppable) == [true, true])
        locks.send(.release, .first, 1)
        let expected = ByteWriter.bytes { writer in
            writer.write(UInt64(503))
            writer.write(UInt64(2))
            writer.append([2, 1])
        }
        #expect(locks.callbacks(.waiter, to: .second).map(\.body) == [expected])
    }

    @Test func orphanedLockBlocksRequestsUntilItIsPurged() {
        var locks = opened()
        locks.lock(.first, 1, .exclusive, flags: .orphan)
        locks.send(.close, .first, 1)
        #expect(locks.send(.release, .first, 1) == .notExist)
        locks.end(.first)
        #expect(locks.lock(.second, 1, .shared, flags: .orphan) == .status(.orphaned))
        #expect(locks.lock(.second, 2, .shared) == .waiting)
        locks.send(.purge, .third, 1)
        #expect(locks.outcome(.second, 2) == .granted)
        locks.send(.purge, .third, 1)
        #expect(locks.lock(.third, 1, .exclusive) == .waiting)
    }

    @Test func requestThatConflictsWithTheSessionsOwnLockFailsByDefault() {
        var locks = opened()
        locks.open("a", .first, handle: 2)
        locks.lock(.first, 1, .exclusive)
        #expect(locks.lock(.first, 1, .shared) == .failed(.exist))
        #expect(locks.lock(.first, 2, .exclusive) == .status(.duplicateExclusive))
        #expect(locks.lock(.first, 3, .exclusive, handle: 2) == .status(.deadlock))
        #expect(locks.lock(.first, 4, .shared) == .status(.deadlock))
        #expect(locks.lock(.first, 5, .shared, flags: .waitsForOwnLocks) == .waiting)
    }

    /// Each session holds one lock and waits for the next session's. The last one closes the cycle.
    @Test(arguments: [2, 3, 40]) func circularWaitIsReportedAsDeadlock(length: Int) {
        var locks = LockFixture()
        let sessions = (0..<length).map { SessionID(node: NodeID(1), number: UInt64($0)) }
        for index in 0..<length { locks.acquire(sessions[index], 1, .exclusive, name: "\(index)") }
        for index in 1..<length {
            #expect(locks.acquire(sessions[index - 1], 2, .shared, name: "\(index)") == .waiting)
        }
        #expect(locks.acquire(sessions[length - 1], 2, .shared, name: "0") == .status(.deadlock))
    }

    @Test func deadlockDetectionIncludesEarlierWaitersInTheQueue() {
        var locks = opened()
        locks.acquire(.first, 1, .shared)
        locks.acquire(.second, 1, .exclusive)
        #expect(locks.acquire(.first, 2, .shared) == .status(.deadlock))
    }

    @Test func unreachableNodeKeepsItsLocksButIsGrantedNoNewOnes() {
        var locks = opened()
        locks.acquire(.first, 2, .exclusive, name: "b")
        locks.lock(.second, 1, .exclusive)
        locks.acquire(.second, 2, .exclusive, name: "b")
        locks.lock(.third, 1, .exclusive)
        locks.changeCluster(unreachable: [NodeID(2)])
        locks.end(.first)
        #expect(locks.outcome(.second, 2) == .waiting)
        #expect(locks.acquire(.second, 3, .exclusive, name: "b") == .failed(.tryAgain))
        #expect(locks.outcome(.third, 1) == .waiting)
        locks.end(.second)
        #expect(locks.outcome(.third, 1) == .granted)
    }

    @Test func noLockIsGrantedWhileAnotherPartitionMayBeRunning() {
        var locks = opened()
        locks.lock(.first, 1, .exclusive)
        locks.lock(.second, 1, .exclusive)
        locks.mayGrant = false
        locks.changeCluster()
        #expect(locks.send(.release, .first, 1) == nil)
        #expect(locks.acquire(.third, 1, .shared, name: "b") == .failed(.tryAgain))
        #expect(locks.outcome(.second, 1) == .waiting)
        locks.mayGrant = true
        locks.changeCluster()
        #expect(locks.outcome(.second, 1) == .granted)
    }

    @Test func watcherIsNotifiedOfEveryChangeInHoldersAndWaiters() throws {
        var locks = LockFixture()
        #expect(try locks.summary(by: .watch) == LockSummary(name: AISName("a")))
        locks.acquire(.first, 1, .exclusive, label: "x" + String(repeating: "é", count: 200))
        let holder = LockSummary.Entry(
            node: NodeID(1), processID: 11, mode: .exclusive, token: locks.token,
            label: "x" + String(repeating: "é", count: 99))
        locks.acquire(.second, 1, .shared)
        locks.open("a", .third)
        locks.end(.third)
        locks.end(.first)
        locks.end(.second)
        let seen = try locks.callbacks(.changed, to: .observer).map { frame in
            var reader = ByteReader(frame.body[...])
            return try LockSummary(from: &reader)
        }
        #expect(seen.first?.holders == [holder])
        #expect(seen.map { $0.holders.map(\.processID) } == [[11], [11], [22], []])
        #expect(seen.map(\.waiters.count) == [0, 1, 0, 0])
    }

    @Test func lockReportShowsWhoHoldsAndWhoAwaitsEachLock() {
        var locks = opened()
        locks.lock(.first, 1, .shared, flags: .orphan)
        locks.acquire(.second, 1, .shared, label: "backup")
        locks.lock(.third, 1, .exclusive)
        locks.end(.first)
        let resource = locks.service.report { "n\($0.rawValue)" }.array?.first
        func first(_ list: String, _ field: String) -> JSON? { resource?[list]?.array?.first?[field] }
        #expect(first("holders", "label") == .string("backup"))
        #expect(first("waiters", "node") == .string("n3"))
        #expect(first("orphans", "token") == .integer(4))
    }

    @Test func sessionAtItsLockLimitDoesNotAffectOtherSessions() {
        var locks = LockFixture()
        for id in 1...UInt64(LockLimits.locksPerSession) {
            locks.open("\(id)", .first, handle: id)
            locks.lock(.first, id, .shared, handle: id)
        }
        #expect(locks.open("a", .first, handle: 5000) == .noResources)
        #expect(locks.lock(.first, 5000, .shared) == .status(.noMore))
        #expect(locks.acquire(.second, 1, .shared, name: "1") == .granted)
        locks.send(.release, .first, 1)
        #expect(locks.lock(.first, 5000, .shared) == .granted)
    }

    @Test func watchersPerLockResourceAreLimited() {
        var locks = LockFixture()
        let errors = (0...LockLimits.watchersPerResource).map { number in
            locks.send(.watch, from: SessionID(node: NodeID(1), number: UInt64(number)), AISName("a").write)?.error
        }
        #expect(errors.compactMap { $0 } == [.noResources])
    }

    @Test func callbacksToWatchersShareOneLockSummaryBuffer() throws {
        var locks = LockFixture()
        for session in [SessionID.first, .second] { _ = try locks.summary(by: .watch, from: session) }
        locks.acquire(.third, 1, .shared)
        let bodies = locks.outputs.filter { $0.frame.kind == .callback }.map(\.frame.body)
        #expect(bodies.count == 2)
        #expect(Set(bodies.map { $0.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } }).count == 1)
    }

    @Test(arguments: [1, 2000]) func deadlockDetectionGivesUpWhenItMustSearchManyLongLockNames(length: Int) {
        var locks = LockFixture()
        locks.acquire(.first, 1, .exclusive)
        locks.acquire(.second, 1, .exclusive, name: "b")
        for id in UInt64(2)..<400 {
            let name = "\(id)" + String(repeating: "x", count: length)
            for session in [SessionID.third, .second] { locks.acquire(session, id, .exclusive, name: name) }
        }
        locks.acquire(.second, 400, .exclusive)
        #expect(locks.acquire(.first, 2, .exclusive, name: "b") == (length == 1 ? .status(.deadlock) : .waiting))
    }
}
