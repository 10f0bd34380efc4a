import Glibc
import Linux
import Synchronization
import Testing
import Totem

@testable import Daemon

/// Storing the ring sequence number on a disk that temporarily fails.
struct RingStateStoreTests {
    private final class Stored: Sendable {
        let numbers = Mutex<[UInt64]>([])
    }

    /// A missing directory simulates a full disk.
    @Test func retryOfAFailedWriteDoesNotLowerTheStoredRingSequenceNumber() throws {
        let directory = try TemporaryDirectory()
        let ringPath = directory.path + "/ring"
        let disk = RingStateStore(directory: ringPath, retryInterval: .milliseconds(50))
        let loopWorker = try LoopWorker<RingStateStore.Request>()
        let stored = Stored()
        var settings = Log.Settings(node: "n1")
        settings.usesStandardError = false
        disk.serve(loopWorker, log: try Log(settings)) { number in stored.numbers.withLock { $0.append(number) } }

        loopWorker.mailbox.post(.ringSequence(300))
        loopWorker.mailbox.post(.expectedVotes(7))
        loopWorker.loop.runOnce(waitingAtMost: .seconds(1))
        #expect(stored.numbers.withLock { $0 } == [])
        #expect(RingSettings.newNodeSequences.contains(try disk.load().ringSequence))

        try #require(mkdir(ringPath, 0o700) == 0)
        loopWorker.mailbox.post(.ringSequence(500))
        while try stored.numbers.withLock({ $0.count }) < 2 || disk.load().expectedVotes == 0 {
            loopWorker.loop.runOnce(waitingAtMost: .seconds(1))
        }
        #expect(stored.numbers.withLock { $0.sorted() } == [300, 500], "both who wait are told")
        #expect(try disk.load().ringSequence == 500, "what came later was stored first")
        #expect(try disk.load().expectedVotes == 7)
    }

    /// Simulates a full disk with a directory in place of the new file, because tests run as root.
    @Test func existingSequenceFileIsOverwrittenInPlace() throws {
        let directory = try TemporaryDirectory()
        let number = StoredNumber(path: directory.path + "/sequence", meaning: "a number", remedy: "none")
        try File.replace(number.path, with: Array("45\n".utf8))
        #expect(try number.load() == 45, "as older versions wrote it")
        try number.store(300)
        try #require(mkdir(number.path + ".new", 0o700) == 0)
        try number.store(.max)
        #expect(try number.load() == .max)
        try number.store(7)
        #expect(try number.load() == 7)
    }

    @Test(
        arguments: ["", "x", String(repeating: "\0", count: 21), "\(UInt64.max)\n"])
    func corruptRingSequenceIsReplacedWithWarning(content: String) throws {
        let directory = try TemporaryDirectory()
        try File.replace(directory.path + "/sequence", with: Array(content.utf8))
        var warnings: [String] = []
        let stored = try RingStateStore(directory: directory.path).load { warnings.append($0) }
        #expect(RingSettings.newNodeSequences.contains(stored.ringSequence) && warnings.count == 1)
    }
}
