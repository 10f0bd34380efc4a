internal import CRMSyntax
internal import Linux
internal import ToolSupport

/// The variables that the administrator has given a server, and so its archive commands and extensions.
///
/// - Source: pg_ctlcluster(1), whose file `environment` has the syntax of `postgresql.conf`.
struct ServerEnvironment: Equatable {
    /// These describe the session or the program that has started a server.
    private static let incidental: Set = [
        "_", "DBUS_SESSION_BUS_ADDRESS", "DISPLAY", "HOME", "HOSTNAME", "INVOCATION_ID", "JOURNAL_STREAM", "LOGNAME",
        "LS_COLORS", "MAIL",
        "NOTIFY_SOCKET", "OLDPWD", "PG_GRANDPARENT_PID", "PGDATA", "PGLOCALEDIR", "PGSYSCONFDIR", "PWD", "SHELL",
        "SHLVL", "TERM", "USER",
    ]
    private static let incidentalPrefixes = [
        "HA_", "LISTEN_", "LOCKSTEP_", "MEMORY_PRESSURE_", "OCF_", "PCMK_", "PG_OOM_", "SSH_", "SUDO_", "SYSTEMD_",
        "WATCHDOG_", "XDG_",
    ]

    private(set) var variables: [String: String] = [:]

    /// Reads lines such as `NAME = 'value'`.
    init(text: String) {
        for line in text.split(separator: "\n").map({ $0.drop(while: \.isWhitespace) }) {
            let name = line.prefix(while: Self.isOfName)
            var rest = line.dropFirst(name.count).drop { $0.isWhitespace || $0 == "=" }
            guard !name.isEmpty else { continue }
            var value = String(rest.prefix { !$0.isWhitespace && $0 != "#" })
            if rest.popFirst() == "'" {
                value = ""
                while let next = rest.popFirst(), next != "'" || rest.first == "'" {
                    value.append("'\\".contains(next) ? rest.popFirst() ?? next : next)
                }
            }
            variables[String(name)] = value
        }
    }

    /// Takes those `NAME=value` entries of a running server that `known` does not account for.
    init(entries: [String], beyond known: Set<String>) {
        for (name, value) in entries.compactMap(splitPair)
        where !known.contains(name) && !Self.incidental.contains(name)
            && !Self.incidentalPrefixes.contains(where: name.hasPrefix)
            && name.allSatisfy(Self.isOfName) && !value.contains("\n")
        {
            variables[name] = value
        }
    }

    private static func isOfName(_ character: Character) -> Bool {
        character.isLetter || character.isNumber || character == "_"
    }

    var text: String { variables.map { "\($0.key) = \(settingLiteral($0.value))\n" }.sorted().joined() }
}

extension LocalServer {
    private var debianEnvironment: String {
        user.text(of: parentDirectory(of: settings.configFile) + "/environment") ?? ""
    }

    var environment: [String: String] {
        ServerEnvironment(text: (user.text(of: settings.environmentFile) ?? "") + "\n" + debianEnvironment).variables
    }

    /// What the running server has from elsewhere than Debian's tools, such as its systemd unit.
    var inheritedEnvironment: ServerEnvironment {
        let entries = postmaster.map { procStrings("/proc/\($0.id)/environ") } ?? []
        let known =
            ServerEnvironment(text: debianEnvironment).variables.keys + (settings.debianInstance == nil ? [] : ["LANG"])
        return ServerEnvironment(entries: entries.map { String(decoding: $0, as: UTF8.self) }, beyond: Set(known))
    }
}
