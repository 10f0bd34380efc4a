import Basics
import CorosyncConf
import Linux
import Synchronization
import TestSupport
import Testing
import WitnessProtocol

@testable import WitnessAccess

@Suite(.serialized) struct SharedDirectoryTests {
    let site: Site
    let path: String

    init() throws {
        site = try Site()
        path = site.path + "/pair"
        try Directory.create(path, mode: 0o700)
    }

    private func advance(_ versions: ClosedRange<UInt64>) throws {
        let directory = SharedDirectory(path: path)
        for version in versions {
            _ = try directory.exchange(.replace(directory.exchange(.read), with: record(version)))
        }
    }

    @Test func missingWitnessDirectoryIsReportedAsAnError() {
        let client = WitnessClient(WitnessSettings(location: .directory(site.path), id: "other"), keyFile: "")
        #expect(failure(of: client).contains("does not exist"))
    }

    @Test(arguments: ["b667c719", "8e4405f8", "f467be1e"]) func recordOfAnEarlierBuildIsRead(commit: String) throws {
        let bytes = try File.read("\(checkout)/Tests/samples/\(commit)/witness/record")
        try WitnessRecordFile.requireReadable(bytes, at: commit)
        let file = try #require(WitnessRecordFile(bytes: bytes))
        #expect(file.record.version > 0 && file.record.owner == nil)
    }

    @Test func recordOfALaterReleaseIsRefusedAndKept() throws {
        try advance(1...1)
        let names = Directory.names(in: path)
        let file = "\(path)/\(try #require(names.first))"
        var bytes = try File.read(file)
        bytes[4] += 1
        try File.write(bytes, to: file)
        let refusal = #expect(throws: WitnessFailure.self) {
            try SharedDirectory(path: path).exchange(.replace(nil, with: record(2)))
        }
        #expect(refusal?.description.contains("has format 2") == true)
        #expect(try Directory.names(in: path) == names && File.read(file) == bytes)
    }

    @Test func onlyOneConcurrentWriterCommitsEachVersionOfTheWitnessRecord() throws {
        let wins = Mutex<[UInt64]>([])
        let queues = [try WorkQueue(name: "one"), try WorkQueue(name: "two")]
        for (owner, queue) in queues.enumerated() {
            queue.submit { [path] in
                let directory = SharedDirectory(path: path)
                for _ in 0..<100 {
                    let old = try? directory.exchange(.read)
                    let new = record((old?.version ?? 0) + 1, owner: UInt32(owner + 1))
                    if (try? directory.exchange(.replace(old, with: new))) == new {
                        wins.withLock { $0.append(new.version) }
                    }
                }
            }
        }
        for queue in queues { queue.drain(within: .seconds(300)) }
        let versions = wins.withLock { $0 }
        #expect(!versions.isEmpty && Set(versions).count == versions.count)
    }

    @Test func delayedWriterCannotCommitAnObsoleteVersionOfTheWitnessRecord() throws {
        try advance(1...2)
        let seen = try SharedDirectory(path: path).latest()
        try advance(3...20)
        #expect(Directory.names(in: path).count == Int(SharedDirectory.keptFiles))
        #expect(try SharedDirectory(path: path).write(record(3, owner: 1), after: seen) == record(20))
        // This listing looks fresh, but hides the newer files.
        let misled = SharedDirectory(path: path) { Directory.names(in: $0).filter { $0.hasPrefix("t") } + ["record.3"] }
        let late = try misled.latest()
        #expect(late.record == record(3, owner: 1))
        try advance(21...21)
        #expect(throws: SystemCallFailure.self) { try misled.write(record(3, owner: 2), after: seen) }
    }

    @Test func readingTheWitnessRecordFailsWhenTheDirectoryListingIsStale() throws {
        try advance(1...1)
        let cached = Directory.names(in: path)
        try advance(2...2)
        #expect(throws: WitnessFailure.self) { try SharedDirectory(path: path) { _ in cached }.exchange(.read) }
    }
}
