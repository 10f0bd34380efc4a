import AISClient
import JSONText
import Testing

@testable import AISCommands

@Suite struct AISListingTests {
    private func lines(_ listing: Listing, _ report: String, width: Int? = nil) throws -> [String] {
        listing.tables(of: try JSON(parsing: report.utf8)).flatMap { $0.lines(width: width) }
    }

    @Test func lockListTruncatesLabelsAndReplacesControlCharacters() throws {
        let report =
            #"[{"name":"a\nb","holders":[{"node":"n1","pid":5,"mode":"shared","token":9,"label":"\u001b[2J and more text"}]}]"#
        let expected = [
            "a?b:", "  STATE  MODE    NODE  PID  TOKEN  COMMAND", "  held   shared  n1    5    9      ?[2J and mo…",
        ]
        #expect(try lines(.locks, report, width: 47) == expected)
    }

    @Test func componentListShowsEachAssignmentOnItsOwnLine() throws {
        let report = """
            {"components":[{"name":"c","state":"registered","pid":5,
             "assignments":[{"state":"active","csi":"a"},{"state":"standby","csi":"b"}]}]}
            """
        let expected = [
            "c:", "  STATE       PID  DETAILS", "  registered  5    active for a", "                   standby for b",
        ]
        #expect(try lines(.components, report) == expected)
    }

    @Test func queueListShowsMessageQueuesAndQueueGroups() throws {
        let report = """
            {"queues":[{"name":"q","unlinked":true,"messages":2,"persistent":false,"owner":{"node":"n1","pid":5}}],
             "groups":[{"name":"g","policy":"broadcast","members":["q"]}]}
            """
        let expected = [
            "QUEUE         MESSAGES  PERSISTENT  NODE  PID", "q (unlinked)  2         no          n1    5",
            "GROUP  POLICY     QUEUES", "g      broadcast  1",
        ]
        #expect(try lines(.queues, report) == expected)
    }
}
