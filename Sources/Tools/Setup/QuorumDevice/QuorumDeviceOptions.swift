internal import Basics
internal import CorosyncConf
internal import ToolSupport

/// The options of `cluster init qdevice`, under crmsh's names.
struct QuorumDeviceOptions: Equatable {
    static let all = [
        CommandOption("qnetd-hostname", value: "HOST", "For qdevice: the host that runs corosync-qnetd"),
        CommandOption("qnetd-port", value: "PORT", "Same as --qdevice-port"),
        CommandOption("qdevice-port", value: "PORT", "The TCP port that corosync-qnetd listens on (default: 5403)"),
        CommandOption(
            "qdevice-algo", nil, value: "ALGORITHM", choices: ["ffsplit", "lms"], "ffsplit (default) or lms"),
        CommandOption("qdevice-tie-breaker", value: "NODE", "lowest (default), highest, or a node ID"),
        CommandOption(
            "qdevice-tls", nil, value: "MODE", choices: ["required", "on", "off"], "required (default), on or off"),
        CommandOption(
            "qdevice-heuristics", value: "COMMANDS", "Commands that test a node's health, separated by semicolons"),
        CommandOption(
            "qdevice-heuristics-mode", nil, value: "MODE", choices: ["sync", "on", "off"], "sync (default), on or off"),
    ]

    /// The qnetd host as SSH logs in to it: `HOST` or `USER@HOST`.
    let login: String
    let port: UInt16
    let algorithm: String
    private let tieBreaker: String
    private let tls: String
    private let heuristics: [String]
    private let heuristicsMode: String

    /// The name or address at which the nodes reach corosync-qnetd.
    var host: String { login.split(separator: "@").last.map(String.init) ?? "" }
    var usesTLS: Bool { tls != "off" }

    init(_ arguments: Arguments) throws(CommandFailure) {
        guard let login = arguments.value("qnetd-hostname"), !login.isEmpty else {
            throw .usage("cluster init qdevice: no host specified; use --qnetd-hostname HOST")
        }
        let portText = arguments.value("qnetd-port") ?? arguments.value("qdevice-port") ?? "5403"
        guard let port = UInt16(portText), port > 0 else {
            throw .usage("invalid value \"\(portText)\" for --qdevice-port, expected a port number")
        }
        self.login = login
        self.port = port
        algorithm = arguments.value("qdevice-algo") ?? "ffsplit"
        tieBreaker = arguments.value("qdevice-tie-breaker") ?? "lowest"
        tls = arguments.value("qdevice-tls") ?? "required"
        heuristics = (arguments.value("qdevice-heuristics") ?? "").split { $0 == ";" || $0.isNewline }
            .map { trimmed(String($0)) }.filter { !$0.isEmpty }
        heuristicsMode = arguments.value("qdevice-heuristics-mode") ?? "sync"
        if let command = heuristics.first(where: { !$0.hasPrefix("/") }) {
            throw .usage("invalid command \"\(command)\" for --qdevice-heuristics, expected an absolute path")
        }
    }

    /// Returns the contents of the `device` section of corosync.conf for a cluster.
    ///
    /// - Throws: if the tie breaker is not a node of that cluster.
    func section(for settings: ClusterSettings) throws(CommandFailure) -> [String] {
        let tieBreakers = ["lowest", "highest"] + settings.nodes.map { String($0.id.rawValue) }
        guard tieBreakers.contains(tieBreaker) else {
            throw .usage(
                "invalid value \"\(tieBreaker)\" for --qdevice-tie-breaker, expected one of: "
                    + tieBreakers.joined(separator: ", "))
        }
        func subsection(_ name: String, _ lines: [String]) -> [String] {
            ["\(name) {"] + lines.map { "    " + $0 } + ["}"]
        }
        // With lms, the device needs its default of one vote less than the number of nodes.
        var lines = ["model: net"] + (algorithm == "ffsplit" ? ["votes: 1"] : [])
        lines += subsection(
            "net",
            ["host: \(host)", "port: \(port)", "algorithm: \(algorithm)", "tie_breaker: \(tieBreaker)", "tls: \(tls)"])
        guard !heuristics.isEmpty else { return lines }
        let commands = heuristics.enumerated().map { "exec_check\($0 + 1): \($1)" }
        return lines + subsection("heuristics", ["mode: \(heuristicsMode)"] + commands)
    }
}
