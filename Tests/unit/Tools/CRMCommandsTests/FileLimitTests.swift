import Agents
import CIB
import Foundation
import NodeSupport
import Testing
import XMLTree

/// The commands hold files and agents' metadata to limits.
@Suite struct FileLimitTests {
    private static let nested = String(repeating: "(", count: 40) + "a" + String(repeating: ")", count: 40)
    private static let location = "<rsc_location id='l' rsc-pattern='\(nested)' node='n1' score='1'/>"

    /// Runs commands with a file, which `FILE` stands for.
    private func outcomes(_ lines: String..., file text: String, on cluster: TestCluster? = nil) throws -> [Outcome] {
        try withDirectory { directory in
            try text.write(toFile: directory + "/file", atomically: true, encoding: .utf8)
            return try lines.map { line in
                try run(line.replacing("FILE", with: directory + "/file"), on: cluster ?? TestCluster())
            }
        }
    }

    private func cib(constraint: String) throws -> String {
        var root = CIBDocument().root
        let element = try XMLElement(parsing: constraint)
        root.withChild("configuration") { $0.withChild("constraints") { $0.children = [element] } }
        return root.formatted()
    }

    @Test func verifyRefusesAValueThatTheClusterWouldRefuse() throws {
        let text = "primitive a lsb:x\nprimitive b lsb:x params size=\(String(repeating: "x", count: (4 << 20) + 1))\n"
        let outcome = try outcomes("configure verify FILE", file: text)[0]
        #expect(outcome.status != 0 && outcome.errors.contains(":2: error: a value of 4194305 bytes exceeds the limit"))
    }

    @Test func commandsThatCheckACIBFileRefuseWhatTheClusterWouldRefuse() throws {
        for outcome in try outcomes(
            "configure verify FILE", "--file FILE configure verify", "explain --xml-file FILE",
            file: cib(constraint: Self.location))
        {
            #expect(outcome.status != 0 && outcome.errors.contains("32 levels of nesting"), "\(outcome.errors)")
        }
    }

    @Test func changesToACIBFileAreLimited() throws {
        let found = try outcomes(
            "--file FILE configure location l \"/\(Self.nested)/\" 1: n1",
            "--file FILE configure property a=\"x\u{FFFE}\"",
            file: CIBDocument().root.formatted())
        #expect(found[0].status != 0 && found[0].errors.contains("32 levels of nesting"), "\(found[0].errors)")
        #expect(found[1].status != 0 && found[1].errors.contains("U+FFFE"), "\(found[1].errors)")
    }

    @Test func storedCIBThatExceedsALimitOpensAndCanBeRepaired() throws {
        for outcome in try outcomes(
            "--file FILE configure show", "--file FILE status", "--file FILE configure delete l",
            "--file FILE configure verify", file: cib(constraint: Self.location))
        {
            #expect(outcome.status == 0, "\(outcome.errors)")
        }
    }

    @Test(arguments: ["group gN missingN", "primitve pN"])
    func checkEndsAfterAHundredFaultyStatements(template: String) throws {
        let text = (1...150).map { template.replacing("N", with: String($0)) + "\n" }.joined()
        let errors = try outcomes("configure verify FILE", file: text)[0].errors
        #expect(errors.contains(":100: error: the check has ended at its limit of 100") && !errors.contains(":101:"))
    }

    @Test func loadingXMLReplacesMovesAndAddsResources() throws {
        let cluster = try TestCluster(["a", "b", "c"].map { "primitive \($0) lsb:x" } + ["group g a b"])
        let primitives = ["a", "b", "c", "d"].map { "<primitive id='\($0)' class='lsb' type='y'/>" }
        let text =
            "<resources><group id='g'>\(primitives[0] + primitives[2])</group>\(primitives[1] + primitives[3])</resources>"
        let outcome = try outcomes("-F configure load xml update FILE", file: text, on: cluster)[0]
        #expect(try cluster.stored.section(.resources) == XMLElement(parsing: text), "\(outcome.errors)")
    }

    @Test(arguments: [
        ("yes", "limit of 1 MiB"),
        ("echo '<resource-agent'; seq -f 'a%g=\"\"' 501; echo '/>'", "limit of 500 attributes"),
    ])
    func metadataOverALimitIsReadOnceAndTheLimitIsNamed(script: String, phrase: String) throws {
        try withDirectory { directory in
            try FileManager.default.createDirectory(
                atPath: directory + "/resource.d/test", withIntermediateDirectories: true)
            let path = directory + "/resource.d/test/agent"
            try "#!/bin/sh\necho run >>\(directory)/runs\n\(script)\n".write(
                toFile: path, atomically: true, encoding: .utf8)
            try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
            let agents = InstalledAgents(directories: AgentDirectories(ownDirectory: nil, ocfRoot: directory))
            let agent = AgentReference(.ocf, provider: "test", "agent")
            _ = agents.metadataText(of: agent)
            #expect(agents.metadata(of: agent) == nil && agents.metadataFault(of: agent)?.contains(phrase) == true)
            #expect(try String(contentsOfFile: directory + "/runs", encoding: .utf8) == "run\n")
        }
    }
}
