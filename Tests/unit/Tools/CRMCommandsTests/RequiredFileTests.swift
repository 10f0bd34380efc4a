import APIMessages
import Agents
import Foundation
import Linux
import Testing

@testable import Applications
@testable import NodeTasks

@Suite struct RequiredFileTests {
    @Test func filesThatDifferOrAreMissingAreNamed() {
        func files(_ details: String...) -> [NodeFinding] {
            details.map { NodeFinding(subject: "app", kind: .file, detail: $0) }
        }
        let differences = FileDifference.all(in: [
            "n1": files("/a\t1", "/b\t1", "/c\t1"), "n2": files("/a\t1", "/b\t2"), "n3": [],
        ])
        #expect(differences.map(\.problem) == ["/b and /c differ between n1 and n2"])
    }

    @Test func copyKeepsTheOldFileAndFollowsNoLink() throws {
        try withDirectory { top in
            try Directory.create(top + "/conf", mode: 0o755)
            try File.write([1], to: top + "/conf/a")
            let file = try #require(RequiredFile.all(under: [top]).last)
            try File.write([2], to: top + "/conf/a")
            try file.install([1], under: top, backups: top + "/old")
            #expect(try File.read(top + "/conf/a") == [1] && File.read(top + "/old" + top + "/conf/a") == [2])
            try File.rename(top + "/conf", to: top + "/other")
            symlink(top + "/other", top + "/conf")
            #expect(throws: (any Error).self) { try file.install([1], under: top, backups: top + "/old") }
        }
    }

    @Test func fileThatHasChangedSinceTheComparisonIsNotEmptied() throws {
        try withDirectory { top in
            try File.write([1], to: top + "/a")
            let file = try #require(RequiredFile.all(under: [top]).last)
            try File.write([2], to: top + "/a")
            #expect(throws: (any Error).self) { try file.install([], under: top, backups: top + "/old") }
            #expect(try File.read(top + "/a") == [2])
        }
    }

    @Test(.enabled(if: geteuid() == 0)) func usersLinkRevealsNoFilesOrLogsWithRoot() throws {
        try withDirectory { top in
            try File.write(Array("confidential".utf8), to: top + "/a")
            try #require(symlink(top, top + "/conf") == 0 && lchown(top + "/conf", 65534, 0) == 0)
            #expect(RequiredFile.all(under: [top + "/conf", top + "/conf/a"]).isEmpty)
            #expect(RequiredFile.refusal(of: top + "/conf")?.contains("namei") == true)
            #expect(ApplicationOutput.file(top + "/conf/a").recent().map { $0.text.contains("namei") } == [true])
        }
    }

    @Test func whatIsNotComparedIsNamed() throws {
        try withDirectory { top in
            func omissions(_ path: String) -> [String] {
                RequiredFile.all(under: [path]).compactMap { RequiredFile($0.json) }.findings(about: "app")
                    .filter { $0.kind == .notCompared }.map(\.detail)
            }
            try Directory.create(top + "/many", mode: 0o755)
            for number in 1000..<1999 { try File.write([], to: "\(top)/many/\(number)") }
            #expect(omissions(top + "/many") == [])
            try File.write([], to: top + "/many/wp-config.php")
            #expect(omissions(top + "/many") == ["only the first 1,000 are looked at, up to \(top)/many/1998"])
            try File.write([], to: top + "/large")
            try #require(truncate(top + "/large", 17 << 20) == 0 && symlink("large", top + "/link") == 0)
            #expect(omissions(top + "/large") == ["\(top)/large is larger than 16 MiB"])
            #expect(omissions(top + "/link").map { $0.contains("only a link") } == [true])
            try Directory.create(top + "/latin", mode: 0o755)
            try #require(mkdir(((top + "/latin/").utf8 + [0xe4, 0]).map { CChar(bitPattern: $0) }, 0o755) == 0)
            #expect(omissions(top + "/latin").map { $0.contains("is not UTF-8") } == [true])
            rmdir(((top + "/latin/").utf8 + [0xe4, 0]).map { CChar(bitPattern: $0) })
        }
    }

    @Test func resourceWhoseFilesFindNoRoomIsNamed() {
        let findings = ["a", "b"].flatMap { id in
            (0..<1000).map { NodeFinding(subject: id, kind: .file, detail: "/\($0)\t1") }
        }
        let warnings = fileWarnings(["n1": ReadinessCheck.withinLimit(findings)], programName: "crm")
        #expect(warnings.map { $0.hasPrefix("Not all files of b are compared") } == [true])
    }

    @Test func fileBehindAPrivateDirectoryIsNotPublic() throws {
        try withDirectory { top in
            try Directory.create(top + "/private/inner", mode: 0o755, parentMode: 0o700)
            try File.write([1], to: top + "/private/inner/key")
            try #require(chmod(top, 0o755) == 0 && symlink(top + "/private/inner", top + "/link") == 0)
            #expect(
                RequiredFile.all(under: [top + "/private/inner/key", top + "/link/key"]).map(\.isPublic) == [
                    false, false,
                ])
        }
    }

    @Test(arguments: [
        ([:], true), (["configfile": "/etc/nginx/nginx.conf"], true), (["configfile": "/srv/n.conf"], false),
    ])
    func onlyThePackagesOwnInstanceCompetesWithItsUnit(parameters: [String: String], competes: Bool) {
        let agent = AgentReference(.ocf, provider: "heartbeat", "nginx")
        #expect(PackagedService.isMeant(by: parameters, of: agent) == competes)
    }

    @Test func outputCannotControlTheTerminal() {
        #expect(printable("\u{1b}[31merror\u{1b}[0m\u{7}\u{9b}") == "error  ")
    }
}
