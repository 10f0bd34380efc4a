import Basics
import JSONText
import Testing

@testable import AISServices

struct CheckpointServiceTests {
    let cluster = Harness()

    @Test func retentionTimerStartsAtTheLastCloseAndIsCancelledByReopening() {
        var attributes = CheckpointAttributes.small
        attributes.retention = 5 * second
        #expect(cluster.open("c", attributes) == nil)
        #expect(cluster.open("c", attributes, from: bob) == nil)
        #expect(cluster.create("a", "kept") == nil)
        cluster.end([bob])
        #expect(cluster.service.nextDeadline == nil)
        #expect(cluster.call(.close, .u64(1)) == nil)
        cluster.advance(by: 4 * second)
        #expect(cluster.open() == nil)
        cluster.advance(by: 60 * second)
        cluster.end([alice])
        cluster.advance(by: 5 * second - 1)
        #expect(cluster.get("a") == "kept")
        cluster.advance(by: 1)
        #expect(cluster.service.memory == 0)
    }

    @Test func unlinkedCheckpointIsSeparateFromNewOneWithTheSameName() {
        #expect(cluster.open() == nil)
        #expect(cluster.create("a", "old") == nil)
        #expect(cluster.call(.unlink, .text("c")) == nil)
        #expect(cluster.call(.put, .text("c"), .text("a"), .text("new"), .u8(0)) == nil)
        #expect(cluster.call(.read, .u64(1), .u32(1), .text("a"), .u64(0), .flag(false)) == nil)
        #expect(cluster.replyBody == Field.encode([.u32(1), .text("old")]))
        #expect(cluster.call(.close, .u64(1)) == nil)
        #expect(cluster.get("a") == "new")
    }

    @Test func eachSessionHasItsOwnCheckpointHandlesAndAccessModes() {
        #expect(cluster.open() == nil)
        #expect(cluster.open("other") == .badHandle)
        #expect(cluster.call(.close, .u64(1), from: bob) == .badHandle)
        #expect(cluster.call(.open, .u64(1), .text("c"), .u32(1), .flag(false), from: bob) == nil)
        #expect(cluster.call(.deleteSection, .u64(1), .text("a"), from: bob) == .access)
    }

    @Test func sectionsExpireOnTimeEvenIfTheWallClockJumps() {
        #expect(cluster.open() == nil)
        #expect(cluster.create("a", expiring: cluster.wallTime + second) == nil)
        #expect(cluster.create("b", expiring: cluster.wallTime + second) == nil)
        #expect(cluster.call(.setExpiration, .u64(1), .text("b"), .time(cluster.wallTime + 2 * second)) == nil)
        cluster.wallTimeOffset += 3600 * second
        cluster.advance(by: second - 1)
        #expect(cluster.get("a") == "")
        cluster.advance(by: 1)
        #expect(cluster.get("a") == nil)
        #expect(cluster.get("b") == "")
        #expect(cluster.service.nextDeadline == Instant(nanoseconds: 2 * second))
    }

    @Test func vectorWriteStopsAtTheFirstFailedElement() {
        #expect(cluster.open() == nil)
        #expect(cluster.create("a", "1") == nil)
        let error = cluster.call(
            .write, .u64(1), .u32(3), .text("a"), .u64(2), .text("x"), .text("a"), .u64(.max), .text("y"), .text("a"),
            .u64(0), .text("z"))
        #expect(error == .noResources)
        #expect(cluster.replyBody == Field.encode([.u32(1)]))
        #expect(cluster.get("a") == "1\0x")
    }

    @Test func generatedSectionIDsSkipIDsInUse() {
        #expect(cluster.open() == nil)
        #expect(cluster.create("\0\0\0\u{1}") == nil)
        #expect(cluster.call(.createSection, .u64(1), .flag(true), .text(""), .time(.max), .text("")) == nil)
        #expect(cluster.replyBody == Field.encode([.data([0, 0, 0, 2])]))
    }

    @Test func checkpointSectionKeepsItsOldDataUntilChunkedUploadIsCommitted() {
        #expect(cluster.open() == nil)
        #expect(cluster.create("a", "old") == nil)
        #expect(cluster.call(.upload, .u64(1), .u64(0), .text("abandoned")) == nil)
        #expect(cluster.call(.upload, .u64(1), .u64(0), .text("ne")) == nil)
        #expect(cluster.call(.upload, .u64(1), .u64(3), .text("w")) == .invalidParameter)
        #expect(cluster.call(.upload, .u64(1), .u64(2), .text("w")) == nil)
        #expect(cluster.get("a") == "old")
        #expect(cluster.call(.overwriteWithUpload, .u64(1), .text("a")) == nil)
        #expect(cluster.get("a") == "new")
    }

    @Test func conditionalWriteToCheckpointSectionFailsUnlessItsConditionHolds() {
        let (absent, equal) = (Field.u8(PutCondition.ifAbsent.rawValue), Field.u8(PutCondition.ifEqual.rawValue))
        #expect(cluster.call(.put, .text("c"), .text("a"), .text("1"), equal, .text("")) == .failedOperation)
        #expect(cluster.service.memory == 0)
        #expect(cluster.call(.put, .text("c"), .text("a"), .text("1"), absent) == nil)
        #expect(cluster.call(.put, .text("c"), .text("a"), .text("2"), absent) == .failedOperation)
        #expect(cluster.call(.put, .text("c"), .text("a"), .text("2"), equal, .text("0")) == .failedOperation)
        #expect(cluster.call(.put, .text("c"), .text("a"), .text("3"), equal, .text("1")) == nil)
        cluster.end([alice])
        #expect(cluster.service.nextDeadline == nil)
        #expect(cluster.get("a") == "3")
        #expect(cluster.call(.remove, .text("c"), .text("a")) == nil)
        #expect(cluster.call(.remove, .text("c"), .text("a")) == .notExist)
    }

    @Test func sectionListIsPaginated() {
        for number in 1000...2000 { _ = cluster.call(.put, .text("c"), .text("\(number)"), .text("x"), .u8(0)) }
        #expect(cluster.call(.list, .text("c"), .flag(false)) == nil)
        #expect(cluster.replyBody?.starts(with: Field.encode([.u32(1000), .text("1000")])) == true)
        #expect(cluster.replyBody?.last == 1)
        #expect(cluster.call(.list, .text("c"), .flag(true), .text("1999")) == nil)
        let page: [Field] = [.u32(1), .text("2000"), .time(.max), .u64(1), .time(cluster.wallTime), .flag(false)]
        #expect(cluster.replyBody == Field.encode(page))
    }

    @Test func trackingSessionIsNotifiedOncePerChange() {
        #expect(cluster.open() == nil)
        #expect(cluster.open(as: 8, from: bob) == nil)
        #expect(cluster.open(as: 7, from: bob) == nil)
        #expect(cluster.call(.track, .flag(true), from: bob) == nil)
        #expect(cluster.create("a", "xyz", expiring: cluster.wallTime + second) == nil)
        #expect(cluster.callbacks.map(\.session) == [bob])
        #expect(cluster.callbacks.first?.frame.body == Field.encode([.u64(7), .u32(1), .text("a"), .u64(0), .u64(3)]))
        cluster.advance(by: second)
        #expect(cluster.callbacks.first?.frame.body == Field.encode([.u64(7), .u32(1), .text("a"), .u64(0), .u64(0)]))
        #expect(cluster.call(.track, .flag(false), from: bob) == nil)
        #expect(cluster.create("b") == nil)
        #expect(cluster.callbacks.isEmpty)
    }

    @Test func writesBeyondTheMemoryLimitFailUntilSpaceIsFreed() {
        var attributes = CheckpointAttributes.small
        attributes.maxSectionSize = .max
        #expect(cluster.open("c", attributes) == nil)
        #expect(cluster.create("a") == nil)
        #expect(cluster.create("b") == nil)
        let size = Field.u64(UInt64(CheckpointLimits.sectionSize))
        #expect(cluster.call(.write, .u64(1), .u32(1), .text("a"), size, .text("x")) == .noResources)
        #expect(cluster.call(.write, .u64(1), .u32(1), .text("a"), size, .text("")) == nil)
        #expect(cluster.call(.write, .u64(1), .u32(1), .text("b"), size, .text("")) == .noResources)
        #expect(cluster.call(.read, .u64(1), .u32(1), .text("a"), .u64(0), .flag(false)) == .noResources)
        #expect(cluster.call(.overwrite, .u64(1), .text("a"), .text("")) == nil)
        #expect(cluster.call(.write, .u64(1), .u32(1), .text("b"), size, .text("")) == nil)
    }

    @Test func reportShowsCheckpointSizesAndClients() throws {
        #expect(cluster.open("z") == nil)
        #expect(cluster.create("a", "123") == nil)
        #expect(cluster.call(.put, .text("c"), .text("a"), .text(""), .u8(0)) == nil)
        let report = try #require(cluster.service.report { "node\($0.rawValue)" }.array)
        #expect(report.map { $0["name"]?.string } == ["c", "z"])
        #expect(report.last?["size"]?.integer == 3)
        #expect(report.last?["users"]?.text == #"[{"node":"node1","pid":10}]"#)
    }

    @Test func clientGetsOneSmallCallbackWhenManySectionsExpireAtOnce() {
        let harness = Harness()
        let sessions = (1...64).map { SessionID(node: NodeID(1), number: $0, processID: 10) }
        for session in sessions { #expect(harness.open("c", as: 1, .standard, from: session) == nil) }
        for number in 0..<1100 {
            let id = "\(number)" + String(repeating: "x", count: 1000)
            #expect(harness.create(id, expiring: harness.wallTime + second) == nil)
        }
        for session in sessions { #expect(harness.call(.track, .flag(true), from: session) == nil) }
        harness.advance(by: second)
        #expect(harness.callbacks.map(\.session) == sessions)
        #expect(harness.callbacks.reduce(0) { $0 + $1.frame.body.count } == 64 * 12)
    }
}
