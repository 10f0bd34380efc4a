import Basics
import Testing
import XMLTree

@testable import Daemon

/// The scheduler worker receives CIB changes, and its copy must match the daemon's CIB after each one.
struct WorkerCIBCopyTests {
    private let now = WallTime(seconds: -5, nanoseconds: 999_999_999)
    private var daemon = WorkerCIBCopy()
    private var worker = WorkerCIBCopy()

    private static func document(resources: Int) -> XMLElement {
        let histories = (0..<resources).map { number in
            let operation = XMLElement("lrm_rsc_op", ["id": "r\(number)_last_0", "operation": "start", "rc-code": "0"])
            return XMLElement("lrm_resource", ["id": "r\(number)", "type": "Dummy"], children: [operation])
        }
        return XMLElement("cib", children: [XMLElement("configuration"), XMLElement("status", children: histories)])
    }

    /// One edit somewhere; few names and ids, so that siblings are often alike.
    private static func edit(_ element: inout XMLElement, _ generator: inout SeededGenerator) {
        let count = element.children.count
        let place = Int.random(in: 0..<max(1, count), using: &generator)
        let word = ["a", "b", "c"][Int.random(in: 0..<3, using: &generator)]
        switch Int.random(in: 0..<20, using: &generator) {
        case 0: element[word] = generator.chance(0.5) ? "<\(word)>" : nil
        case 1: element.text = generator.chance(0.5) ? word : ""
        case 2: element.insert(.comment(word), at: place)
        case 3: element.children.shuffle(using: &generator)
        case 4 where count > 0: element.children.remove(at: place)
        case 5: element.name = word
        case 6...8:
            let leaf = XMLElement("leaf", ["id": generator.chance(0.5) ? word : nil])
            let child = XMLElement(word, ["id": generator.chance(0.5) ? word : nil], children: [leaf])
            element.children.insert(child, at: place)
        default: if count > 0 { edit(&element.children[place], &generator) }
        }
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    mutating func schedulerWorkerKeepsAnExactCopyOfTheCIBThroughRandomEdits(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var document = Self.document(resources: 5)
        for number in 0..<60 as Range<UInt64> {
            let taken = try worker.take(daemon.request(number, for: document, now: now))
            try #require(taken.document == document && taken.now == now)
            for _ in 0..<number % 4 { Self.edit(&document, &generator) }
        }
    }

    @Test mutating func smallChangeToLargeCIBIsSentAsSmallDiff() {
        var document = Self.document(resources: 1000)
        let whole = daemon.request(1, for: document, now: now)
        document.children[1].children[500].children[0]["rc-code"] = "7"
        document.children[1].children.remove(at: 3)
        let changes = daemon.request(2, for: document, now: now)
        #expect(changes.content.count * 15 < whole.content.count)
    }

    @Test mutating func cibAttributeValuesReachTheSchedulerWorkerByteForByte() throws {
        for value in ["\u{1}", "/mnt/e\u{301}", "/mnt/\u{E9}"] {
            let document = XMLElement("cib", children: [XMLElement("nvpair", ["id": "a", "value": value])])
            let taken = try worker.take(daemon.request(1, for: document, now: now))
            #expect(taken.document.children.first?["value"].map { Array($0.utf8) } == Array(value.utf8))
        }
    }

    @Test mutating func schedulerWorkerRejectsACIBDiffThatItCannotApply() throws {
        let whole = daemon.request(1, for: Self.document(resources: 2), now: now)
        let changes = daemon.request(2, for: Self.document(resources: 3), now: now)
        #expect(throws: DecodingFailure.self) { try worker.take(changes) }
        for length in 0..<changes.content.count {
            _ = try worker.take(whole)
            var short = changes
            short.content = Array(changes.content.prefix(length))
            #expect(throws: DecodingFailure.self) { try worker.take(short) }
        }
    }
}
