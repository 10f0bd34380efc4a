import Foundation
import TestSupport
import Testing

/// Each file in `Transcripts` lists steps and the log messages they must cause. `LOCKSTEP_RECORD=1` records the current
/// output and fails the test, so that the change gets reviewed.
@Suite struct RingTranscriptTests {
    struct Transcript: CustomTestStringConvertible {
        let file: URL
        var testDescription: String { file.deletingPathExtension().lastPathComponent }

        static let all: [Transcript] = {
            let directory = URL(filePath: checkout + "/Tests/unit/Messaging/TotemTests/Transcripts")
            let names = (try? FileManager.default.contentsOfDirectory(atPath: directory.path())) ?? []
            return names.filter { $0.hasSuffix(".txt") }.sorted().map {
                Transcript(file: directory.appending(path: $0))
            }
        }()
    }

    @Test(arguments: Transcript.all)
    func replayingAScenarioReproducesItsRecordedTranscript(_ transcript: Transcript) throws {
        let text = try String(contentsOf: transcript.file, encoding: .utf8)
        let replayed = try RingTranscript.replayed(text)
        if ProcessInfo.processInfo.environment["LOCKSTEP_RECORD"] != nil {
            try replayed.write(to: transcript.file, atomically: true, encoding: .utf8)
            Issue.record("recorded")
        }
        #expect(replayed == text)
    }

    @Test func transcriptReplayRegeneratesTheLogInsteadOfCopyingIt() throws {
        #expect(Transcript.all.count >= 10)
        let told = try RingTranscript.replayed("nodes 2\nstart\n- 0.1 s n1: nothing happened")
        #expect(told.contains("members: 1 2") && !told.contains("nothing happened"))
        #expect(throws: RingTranscript.Unreadable.self) { try RingTranscript.replayed("nodes 2\nexplode") }
    }
}
