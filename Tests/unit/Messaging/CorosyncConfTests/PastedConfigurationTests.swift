import Basics
import CorosyncConf
import Testing

/// corosync.conf as editors and web pages leave it.
@Suite struct PastedConfigurationTests {
    private let clean = """
        quorum {
            provider: corosync_votequorum
        }
        totem {
            version: 2
            cluster_name: web
        }
        nodelist {
            node {
                nodeid: 1
                ring0_addr: n1
            }
        }

        """

    private func problems(_ text: String) -> [String] {
        do { return try ClusterSettings.parse(text, file: "c").warnings.map(\.description) } catch {
            return error.description.textLines().map(String.init)
        }
    }

    @Test func markLineEndsIndentationAndCommentsChangeNothing() throws {
        let latin = try UserText.decode(Array((clean + "# caf").utf8) + [0xe9], replacesInvalid: true)
        let expected = try ClusterSettings.parse(clean, file: "c")
        for text in [
            "\u{feff}" + clean, clean.replacing("\n", with: "\r\n"), clean.replacing(" ", with: "\u{a0}"), latin,
        ] {
            let read = try ClusterSettings.parse(text, file: "c")
            #expect(read.settings == expected.settings && read.warnings == expected.warnings)
        }
    }

    @Test func lookalikesAndInvalidBytesAreNamed() {
        #expect(
            problems(clean.replacing("web", with: "“web”")).contains("c:6: warning: the line has a curly quote (“)"))
        let indented = problems(clean.replacing("    provider", with: "\u{fffd}provider"))
        #expect(indented.contains { $0.hasPrefix("c:2: error: the line has bytes that are not valid UTF-8") })
    }

    @Test func errorsRepeatNeitherTheKeyNorTheFile() {
        #expect(!problems(clean + "key = marlin\n").joined().contains("marlin"))
        #expect(problems(String(repeating: "x", count: 100_000) + ": 1\n" + clean).joined().count < 1000)
        #expect(problems(String(repeating: "x\n", count: 1000)).count == 51)
    }

    @Test func numberOfLinesIsLimited() {
        let limit = "c: error: the file has more than the limit of 20000 lines"
        #expect(!problems(clean + String(repeating: "#\n", count: 19_987)).contains(limit))
        #expect(problems(clean + String(repeating: "#\n", count: 19_988)).contains(limit))
    }
}
