import AccessControl
import CIB
import Linux
import Testing
import ToolSupport

@testable import Setup

/// Files, arguments and secrets as editors and web pages leave them.
@Suite struct PastedInputTests {
    private let statement = "primitive app ocf:heartbeat:Dummy op monitor interval=10s\r\n"

    private func cluster() throws -> TestCluster {
        try TestCluster(["primitive web ocf:heartbeat:Dummy params password=lrm:// state=\"old \""])
    }

    @Test(arguments: ["configure load update", "configure verify", "verify", "configure diff"])
    func everyReaderOfStatementsDecodesAlike(_ command: String) throws {
        try withDirectory { directory in
            func outcome(_ bytes: [UInt8]) throws -> String {
                try File.write(bytes, to: directory + "/my cluster.crm")
                let outcome = try run("\(command) '\(directory)/my cluster.crm'", on: cluster())
                return "\(outcome.status) \(outcome.output) \(outcome.errors)"
            }
            let clean = try outcome(Array(statement.utf8))
            #expect(!clean.contains("unexpected argument"))
            #expect(try outcome(Array(("\u{feff}" + statement).utf8)) == clean)
            #expect(try outcome([0xff, 0xfe] + statement.utf8.flatMap { [$0, 0] }).contains("UTF-16"))
            #expect(try outcome(Array((statement + "# caf").utf8) + [0xe9]).contains("2: "))
        }
    }

    @Test(arguments: [
        ("resource param web set state '“x”'", "a curly quote"),
        ("crm_resource -r web -p state -v '“a' 'b”'", "a curly quote"),
        ("crm_attribute -n note -v '5\u{a0}'", "no-break"),
        ("resource meta web set priority '–5'", "a typographic dash"),
        ("configure primitive b Dummy meta 'target–role=Stopped'", "typographic dash"),
    ])
    func alteredArgumentIsRefusedByName(_ line: String, _ cause: String) throws {
        let cluster = try cluster()
        let before = cluster.stored.configuration
        let outcome = try run(line, on: cluster)
        #expect(outcome.status != 0 && outcome.errors.contains(cause), "\(outcome)")
        #expect(cluster.stored.configuration == before)
    }

    @Test func proseForcedValuesAndAgentsKeepTheirCharacters() throws {
        let line = "crm_resource -r web -p state -v"
        #expect(try run("\(line) 'the “old” rack – left'", on: cluster()).status == 0)
        #expect(try run("\(line) '“x”' --force", on: cluster()).status == 0)
        #expect(try run("\(line) '“x”'", on: cluster(), environment: ["OCF_RESOURCE_INSTANCE": "a"]).status == 0)
    }

    @Test(arguments: [["marlin "], ["marlin\t"], ["mar\u{1}lin"], ["marlin\u{fffd}"], ["marlin", "more"], []])
    func secretThatWouldChangeIsRefusedBeforeItIsSent(_ input: [String]) throws {
        for line in ["resource secret web set password", "cibsecret -C set web password"] {
            let cluster = try cluster()
            let outcome = try run(line, on: cluster, input: input)
            #expect(outcome.status != 0 && !outcome.errors.contains("marlin") && cluster.calls.isEmpty, "\(outcome)")
        }
    }

    @Test func stashKeepsAValueThatCannotBeASecret() throws {
        let cluster = try cluster()
        let outcome = try run("resource secret web stash state", on: cluster)
        #expect(outcome.errors.contains("ends with a space") && cluster.calls.isEmpty, "\(outcome)")
    }

    @Test func crmDoesNotDropABackslashOfASecret() throws {
        let cluster = try cluster()
        #expect(try run(#"resource secret web set password 'a\b'"#, on: cluster, asCrmsh: true).status != 0)
        #expect(cluster.calls.isEmpty)
        #expect(try run("resource secret web set password", on: cluster, input: [#" a\b"#], asCrmsh: true).status == 0)
        #expect(cluster.calls == [#"secret password of web:  a\b"#])
    }

    @Test func pastedTokenIsReadAndNeverRepeated() throws {
        let token = InvitationToken(secret: InvitationToken.secret(from: Array(0..<24)), host: "10.0.0.1")
        #expect(try InvitationToken(reading: "\u{a0}\(token.text.replacing("-", with: "‑")) \r") == token)
        for text in [token.text + "x", "“\(token.text)”", token.text + token.text] {
            let failure = #expect(throws: CommandFailure.self) { try InvitationToken(reading: text) }
            #expect(failure?.description.contains(token.text.prefix(5)) == false)
        }
    }

    @Test func stonithAdminSplitsHostListsAsTheFencerDoes() throws {
        let cluster = try TestCluster(["primitive f stonith:fence_dummy params pcmk_host_map=\"n1=1;n2=2\""])
        #expect(try run("stonith_admin -l n2", on: cluster).output.hasPrefix("f\n"))
    }

    @Test func reportHidesTheKeyInAFileWithWindowsLineEnds() {
        #expect(!Redaction().configuration("totem {\r\n token: 1\r\n key: marlin\r\n}\r\n").contains("marlin"))
    }
}
