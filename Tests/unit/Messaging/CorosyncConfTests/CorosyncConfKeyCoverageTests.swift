import Basics
import Foundation
import Testing

@testable import CorosyncConf

/// Every key in corosync.conf(5) and votequorum(5) must either change the settings or cause a warning.
@Suite struct CorosyncConfKeyCoverageTests {
    /// A key where it may stand, with values of which at least one is not what holds anyway.
    struct Key: CustomTestStringConvertible, Sendable {
        var section: String
        var name: String
        var values: [String]
        var transport = "knet"
        var testDescription: String { "\(section) \(name)" }
    }

    private static func keys(_ section: String, transport: String = "knet", _ values: [String: [String]]) -> [Key] {
        values.map { Key(section: section, name: $0.key, values: $0.value, transport: transport) }.sorted {
            $0.name < $1.name
        }
    }

    private static let totem = keys(
        "totem",
        [
            "version": ["1"], "cluster_name": ["other"], "config_version": ["7"], "transport": ["udpu"],
            "ip_version": ["ipv4-6"],
            "link_mode": ["active"], "secauth": ["on"], "crypto_model": ["openssl"], "crypto_cipher": ["aes256"],
            "crypto_hash": ["sha1"], "key": ["abc"], "keyfile": ["/key"], "token": ["7000"], "token_coefficient": ["7"],
            "token_retransmit": ["77"], "token_warning": ["50"], "token_retransmits_before_loss_const": ["7"],
            "hold": ["77"],
            "join": ["70"], "send_join": ["7"], "consensus": ["9999"], "merge": ["777"], "downcheck": ["777"],
            "fail_recv_const": ["77"], "seqno_unchanged_const": ["7"], "heartbeat_failures_allowed": ["7"],
            "max_network_delay": ["77"], "window_size": ["77"], "max_messages": ["7"], "miss_count_const": ["7"],
            "netmtu": ["1400"],
            "block_unlisted_ips": ["no"], "cancel_token_hold_on_retransmit": ["yes"], "clear_node_high_bit": ["yes"],
            "knet_pmtud_interval": ["7"], "knet_mtu": ["1400"], "knet_compression_model": ["zlib"],
            "knet_compression_threshold": ["777"], "knet_compression_level": ["7"], "ip_dscp": ["7"], "threads": ["2"],
            "vsftype": ["none"], "ssl": ["on"], "autojoin": ["yes"], "rrp_mode": ["passive"], "nodeid": ["1"],
        ])
    private static let interface =
        keys(
            "interface",
            [
                "linknumber": ["1"], "knet_link_priority": ["7"], "knet_ping_interval": ["777"],
                "knet_ping_timeout": ["7777"],
                "knet_ping_precision": ["7"], "knet_pong_count": ["7"], "knet_transport": ["sctp"],
                "mcastport": ["7777"],
            ])
        + keys(
            "interface", transport: "udp",
            [
                "bindnetaddr": ["10.0.0.0"], "broadcast": ["yes"], "mcastaddr": ["239.1.1.1"], "mcastport": ["7777"],
                "ttl": ["7"],
            ])
    private static let others =
        keys("node", ["ring0_addr": ["10.0.0.7"], "nodeid": ["7"], "name": ["other"], "quorum_votes": ["7"]])
        + keys(
            "quorum",
            [
                "provider": ["none", "corosync_votequorum"], "expected_votes": ["7"], "two_node": ["1"],
                "wait_for_all": ["1"],
                "auto_tie_breaker": ["1"], "auto_tie_breaker_node": ["highest"], "last_man_standing": ["1"],
                "last_man_standing_window": ["777"], "allow_downscale": ["1"], "expected_votes_tracking": ["1"],
                "votes": ["7"],
                "leaving_timeout": ["7"],
            ])
        + keys("device", ["model": ["disk"], "votes": ["7"], "timeout": ["777"], "sync_timeout": ["777"]])
        + keys(
            "logging",
            [
                "timestamp": ["off"], "fileline": ["on"], "function_name": ["on"], "blackbox": ["on"],
                "to_stderr": ["no"],
                "to_logfile": ["no"], "to_syslog": ["no"], "logfile": ["/log"], "logfile_priority": ["err"],
                "syslog_facility": ["local7"], "syslog_priority": ["err"], "debug": ["on"],
            ])
        + keys(
            "logger_subsys", ["subsys": ["QUORUM"], "debug": ["on"], "logfile": ["/log"], "syslog_priority": ["err"]])
        + keys("logging_daemon", ["name": ["corosync-qdevice"], "subsys": ["QUORUM"], "debug": ["on"]])
        + keys(
            "system",
            [
                "qb_ipc_type": ["socket"], "sched_rr": ["no"], "priority": ["7"], "move_to_root_cgroup": ["yes"],
                "allow_knet_handle_fallback": ["yes"], "state_dir": ["/state"], "run_dir": ["/run"],
            ])
        + keys(
            "resources", ["watchdog_device": ["/dev/other"], "watchdog_fencing": ["yes"], "watchdog_timeout": ["7777"]])
        + keys("memory_used", ["max": ["much"], "poll_period": ["1"], "recovery": ["prayer"]])
        + keys(
            "nozzle",
            ["name": ["nozzle0"], "ipaddr": ["10.7.0.0"], "ipprefix": ["24"], "macaddr": ["54:54:01:00:00:00"]])
        + keys("uidgid", ["uid": ["ann"], "gid": ["staff"]]) + keys("qb", ["ipc_type": ["shm"]])

    /// The sections around each kind of section.
    private static let places = [
        "interface": "totem", "node": "nodelist", "logger_subsys": "logging", "logging_daemon": "logging",
        "memory_used": "system",
        "system of resources": "resources",
    ]

    private func outcome(_ key: Key, _ value: String?) -> (ClusterSettings?, [String]) {
        let line = value.map { "\(key.name): \($0)\n" } ?? ""
        func inside(_ section: String) -> String { section == key.section ? line : "" }
        func section(_ name: String, _ content: String = "") -> String { "\(name) {\n\(content)\(inside(name))}\n" }
        let text = """
            totem {
            version: 2
            cluster_name: lab
            transport: \(key.transport)
            \(key.section == "interface" ? section("interface") : "")\(inside("totem"))}
            nodelist {
            node {
            ring0_addr: 10.0.0.1
            \(key.transport == "knet" ? "ring1_addr: 10.1.0.1" : "")
            nodeid: 1
            name: anna
            \(inside("node"))}
            }
            quorum {
            provider: corosync_votequorum
            \(key.section == "device" ? section(key.section, key.name == "model" && value != nil ? "" : "model: net\n") : "")\
            \(inside("quorum"))}
            logging {
            \(key.section == "logger_subsys" ? section(key.section, key.name == "subsys" && value != nil ? "" : "subsys: TOTEM\n") : "")\
            \(key.section == "logging_daemon" ? section(key.section, key.name == "name" && value != nil ? "" : "name: corosync\n") : "")\
            \(inside("logging"))}
            resources {
            watchdog_device: /dev/watchdog
            \(key.section == "memory_used" ? "system {\n" + section("memory_used") + "}\n" : "")\(inside("resources"))}
            \(["system", "nozzle", "uidgid", "qb"].contains(key.section) ? section(key.section) : "")
            """
        do {
            let (settings, warnings) = try ClusterSettings.parse(text, file: "c")
            // That it is given twice says nothing of the key.
            return (settings, warnings.map(\.message).filter { !$0.contains("is set again") })
        } catch {
            return (nil, error.problems.map(\.message))
        }
    }

    @Test(arguments: totem + interface + others) func everyCorosyncConfKeyTakesEffectOrCausesDiagnostic(key: Key) {
        let (before, known) = outcome(key, nil)
        let effects = key.values.map { value in
            let (after, said) = outcome(key, value)
            let news = said.filter { !known.contains($0) || $0.contains("section '\(key.section)'") }
            return after != nil && before != nil && after != before
                || news.contains { $0.contains(key.name) || $0.contains(key.section) }
        }
        #expect(effects.contains(true), "\(key.section) { \(key.name) } is read, and has no effect")
    }

    /// The installed manual knows no key that is not tried above.
    @Test(.enabled(if: FileManager.default.fileExists(atPath: "/usr/share/man/man5/corosync.conf.5.gz")))
    func everyKeyInTheInstalledManPageHasATestCaseWithTestPackages() throws {
        let manual = "/usr/share/man/man5/corosync.conf.5.gz"
        let reader = Process()
        let output = Pipe()
        reader.executableURL = URL(filePath: "/bin/zcat")
        reader.arguments = [manual]
        reader.standardOutput = output
        try reader.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        reader.waitUntilExit()
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let names = zip(lines, lines.dropFirst()).filter { $0.0 == ".TP" }.compactMap { line in
            line.1.prefixMatch(of: /[a-zA-Z_]+/).map { String($0.output) }
        }.filter { $0.contains("_") || $0.count > 2 }
        let known = Set((Self.totem + Self.interface + Self.others).map(\.name) + ["ringX_addr"])
        let sections: Set = ["totem", "logging", "quorum", "nodelist", "system", "resources", "nozzle"]
        #expect(names.count > 50)
        #expect(Set(names).subtracting(known).subtracting(sections) == [])
    }
}
