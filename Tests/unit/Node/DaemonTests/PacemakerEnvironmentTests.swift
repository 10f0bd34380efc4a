import CorosyncConf
import Foundation
import Testing

@testable import Daemon

/// Each variable in /etc/default/pacemaker either takes effect or causes a warning at startup.
@Suite struct PacemakerEnvironmentTests {
    /// All that Debian's file of 2.1.5 describes, with a value that is not the usual one.
    private static let known = [
        "PCMK_debug": "yes", "PCMK_logfile": "/log", "PCMK_logfile_mode": "0660", "PCMK_logfacility": "local3",
        "PCMK_logpriority": "error", "PCMK_trace_functions": "f", "PCMK_trace_files": "f.c", "PCMK_trace_formats": "x",
        "PCMK_trace_tags": "t", "PCMK_trace_blackbox": "f:1", "PCMK_blackbox": "yes",
        "PCMK_node_start_state": "standby",
        "PCMK_schema_directory": "/schemas", "PCMK_fail_fast": "yes", "PCMK_panic_action": "crash",
        "PCMK_authkey_location": "/key", "PCMK_remote_address": "192.0.2.1", "PCMK_remote_port": "7777",
        "PCMK_tls_priorities": "SECURE256", "PCMK_dh_min_bits": "2048", "PCMK_dh_max_bits": "4096",
        "PCMK_ipc_type": "socket",
        "PCMK_ipc_buffer": "1000000", "PCMK_valgrind_enabled": "yes", "PCMK_callgrind_enabled": "yes",
    ]

    private func variables(_ values: [String: String]) -> PacemakerEnvironment {
        PacemakerEnvironment(values.flatMap { Array("\($0.key)=\($0.value)".utf8) + [0] })
    }

    @Test(arguments: known.keys.sorted()) func everyPCMKVariableTakesEffectOrCausesWarning(name: String) {
        let read = variables([name: Self.known[name] ?? ""])
        #expect(read != variables([:]))
        #expect(read.remarks.allSatisfy { $0.hasPrefix("\(name) has no effect: ") && !$0.contains("unknown variable") })
    }

    @Test func sysconfigParserListsVariables() {
        let text = "# TZ=UTC\nPCMK_debug=yes\n  https_proxy=\"http://proxy:3128\"\nnonsense\nTZ=CET\n"
        for form in [text, text.replacing("\n", with: "\r\n")] {
            let file = EnvironmentFile(Array(form.utf8), path: "f")
            #expect(file.names == ["PCMK_debug", "https_proxy", "TZ"] && file.warnings.isEmpty)
        }
    }

    @Test func environmentFileNamesWhatTheServiceManagerMisreads() {
        func warnings(_ bytes: some Sequence<UInt8>) -> [String] { EnvironmentFile(Array(bytes), path: "f").warnings }
        #expect(warnings("\u{feff}A=1\n".utf8) == [])
        #expect(warnings("\nA=“1”\n".utf8) == ["f:2: a curly quote (“) is part of the value of A"])
        #expect(warnings([0xff, 0xfe, 0x41, 0]).first?.contains("UTF-16") == true)
        let latin = EnvironmentFile(Array("# caf".utf8) + [0xe9] + Array("=\nA=1\n".utf8), path: "f")
        #expect(latin.names == ["A"] && latin.warnings.isEmpty)
    }

    @Test func fileWithByteOrderMarkSetsWhatTheCleanFileWould() {
        func corrections(_ texts: String...) -> [String: String] {
            EnvironmentFile.missedValues(in: texts.map { EnvironmentFile(Array($0.utf8), path: "f") })
        }
        let marked = "\u{feff}A = one two \r\nB='x\\y' \"\\$\\z\nw\"\n;C=1\nD=a\\\n\\ \"b\"\nE F=1\nG\n"
        #expect(corrections(marked) == ["A": "one two", "B": "x\\y$\\z\nw", "D": "a \"b\""])
        #expect(corrections("\u{feff}# it's A=\"1\nB=2") == ["B": "2"])
        #expect(corrections("A=0\nZ=0", "\u{feff}A=1\nB=1\nB=2\nC=1", "C=2") == ["A": "1", "B": "2"])
        let read = PacemakerEnvironment(
            Array("PCMK_remote_port=many\0".utf8), corrections: corrections("\u{feff}PCMK_remote_port=7"))
        #expect(read.remotePort == 7 && read.remarks.isEmpty)
    }

    /// What the machine's own file describes is known here.
    @Test(.enabled(if: FileManager.default.fileExists(atPath: "/etc/default/pacemaker")))
    func everyPCMKVariableInTheInstalledSysconfigFileHasATestCaseWithTestPackages() throws {
        let text = try String(contentsOfFile: "/etc/default/pacemaker", encoding: .utf8)
        let names = text.split(separator: "\n").compactMap { line in
            line.prefixMatch(of: /#? ?(PCMK_\w+)=/).map { String($0.output.1) }
        }
        #expect(Set(names).subtracting(Self.known.keys) == [])
    }

    @Test func unknownVariableOrInvalidValueCausesWarning() {
        #expect(
            variables(["PCMK_logfiel": "/log"]).remarks == ["PCMK_logfiel has no effect: unknown variable"])
        #expect(
            variables(["PCMK_remote_port": "many"]).remarks == ["PCMK_remote_port=many has no effect: expected a port"])
        #expect(variables(["HOME": "/root", "PCMK_logfile": ""]) == variables([:]))
    }

    @Test func corosyncConfLoggingOverridesPCMKVariables() throws {
        let read = variables(["PCMK_logfile": "/log", "PCMK_logfacility": "local3", "PCMK_debug": "yes"])
        let text = """
            totem {
            version: 2
            }
            nodelist {
            node {
            ring0_addr: 10.0.0.1
            nodeid: 1
            }
            }
            logging {
            logfile: /other
            }
            """
        let settings = try ClusterSettings.parse(text, file: "c", logging: read.logging).settings.logging
        #expect(settings.logFile == "/other" && settings.syslogFacility == .local3 && settings.isVerbose)
        #expect(
            read.overrideWarnings(by: settings) == ["PCMK_logfile has no effect: logfile in corosync.conf overrides it"]
        )
    }
}
