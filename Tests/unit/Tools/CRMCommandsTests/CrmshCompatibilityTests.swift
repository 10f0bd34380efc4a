import CIB
import Foundation
import Testing
import XMLTree

extension Trait where Self == ConditionTrait {
    /// Skips the test unless the program is installed.
    fileprivate static func requires(_ path: String) -> Self {
        .enabled(if: FileManager.default.isExecutableFile(atPath: path), "\(path) is not installed")
    }
}

/// Compares our results with those of the reference programs, if they are installed.
@Suite(.serialized) struct CrmshCompatibilityTests {
    /// The same lines give the same XML as the crm shell makes of them, ids included.
    @Test(.requires("/usr/sbin/crm")) func sameCommandsProduceTheSameXMLAsCrmshWithTestPackages() throws {
        try withDirectory { directory in
            let path = directory + "/cib.xml"
            try empty.formatted().write(toFile: path, atomically: true, encoding: .utf8)
            let script = "configure\n" + wholeConfiguration + "\nshow xml\n"
            let theirs = try #require(
                try runProcess(
                    "/usr/sbin/crm", ["-f", "-"], environment: ["CIB_file": path, "HOME": directory], input: script))
            let start = try #require(theirs.output.range(of: "<cib "))
            let end = try #require(theirs.output.range(of: "</cib>"))
            let shell = try XMLElement(parsing: String(theirs.output[start.lowerBound..<end.upperBound]))
            let ours = try TestCluster([wholeConfiguration]).stored.configuration
            for section in ["resources", "constraints", "rsc_defaults", "op_defaults", "tags"] {
                #expect(
                    canonical(ours.child(section)) == canonical(shell.child("configuration")?.child(section)),
                    "\(section)")
            }
        }
    }

    @Test(.requires("/usr/sbin/crm_verify")) func pacemakerCrmVerifyAcceptsTheGeneratedCIBWithTestPackages() throws {
        try withDirectory { directory in
            let path = directory + "/cib.xml"
            try TestCluster([wholeConfiguration]).stored.root.formatted().write(
                toFile: path, atomically: true, encoding: .utf8)
            let result = try #require(try runProcess("/usr/sbin/crm_verify", ["--xml-file", path]))
            #expect(result.status == 0)
        }
    }

    @Test(.requires("/bin/bash")) func bashCompletionScriptCompletesSubcommands() throws {
        try withDirectory { directory in
            let script = try run("completion bash", on: TestCluster()).output
            let program = "#!/bin/sh\nshift 2\necho start\necho stop\n"
            try program.write(toFile: directory + "/crm", atomically: true, encoding: .utf8)
            try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: directory + "/crm")
            let body = """
                \(script)
                PATH="\(directory):$PATH"
                COMP_LINE="crm resource st"; COMP_POINT=${#COMP_LINE}; COMP_WORDS=(crm resource st); COMP_CWORD=2
                _lockstep_complete
                echo "${COMPREPLY[*]}"
                """
            let result = try runProcess("/bin/bash", ["-c", body])
            #expect(result?.output == "start stop\n")
        }
    }

    private var empty: XMLElement { get throws { try TestCluster().stored.root } }

    private func canonical(_ element: XMLElement?) -> XMLElement? {
        guard var copy = element else { return nil }
        copy.attributes.sort { $0.name < $1.name }
        copy.children = copy.children.compactMap(canonical)
        return copy
    }
}
