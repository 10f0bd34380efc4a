import Foundation
import Testing

/// Each file of `Stories` tells what happens to some nodes, and what they then say. `LOCKSTEP_RECORD=1` writes down what they
/// say now, and fails, so that it is looked at.
@Suite("Stories of the ring")
struct RingStoryTests {
    struct Story: CustomTestStringConvertible {
        let file: URL
        var testDescription: String { file.deletingPathExtension().lastPathComponent }

        static let all: [Story] = {
            let directory = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Stories")
            let names = (try? FileManager.default.contentsOfDirectory(atPath: directory.path())) ?? []
            return names.filter { $0.hasSuffix(".txt") }.sorted().map { Story(file: directory.appending(path: $0)) }
        }()
    }

    @Test("The nodes say what they said", arguments: Story.all)
    func tells(_ story: Story) throws {
        let text = try String(contentsOf: story.file, encoding: .utf8)
        let retold = try RingStory.retold(text)
        if ProcessInfo.processInfo.environment["LOCKSTEP_RECORD"] != nil {
            try retold.write(to: story.file, atomically: true, encoding: .utf8)
            Issue.record("recorded")
        }
        #expect(retold == text)
    }

    @Test("There are stories, and a wrong one is noticed")
    func notices() throws {
        #expect(Story.all.count >= 10)
        let told = try RingStory.retold("nodes 2\nstart\n- 0.1 s n1: nothing happened")
        #expect(told.contains("members: 1 2") && !told.contains("nothing happened"))
        #expect(throws: RingStory.Unreadable.self) { try RingStory.retold("nodes 2\nexplode") }
    }
}
