internal import ClusterCommands
internal import CommandLineSupport
internal import Glibc

/// The lines that a user has typed in the interactive shell, for the next session: where crmsh keeps them, in the same form.
struct CommandHistory {
    private static let limit = 500

    private let path: String
    private var last = ""
    /// The beginning of a command that goes on in the next line.
    private var unfinished = ""

    /// - Returns: `nil` for a user without a home.
    init?(_ environment: [String: String]) {
        if let caches = environment["XDG_CACHE_HOME"], caches.hasPrefix("/") {
            path = caches + "/crm/history"
        } else if let home = environment["HOME"], home.hasPrefix("/") {
            path = home + "/.cache/crm/history"
        } else {
            return nil
        }
    }

    /// The last lines of former sessions.
    func lines() -> [String] {
        guard fileExists(path), let content = try? readFile(path) else { return [] }
        let lines = String(decoding: content, as: UTF8.self).split(separator: "\n").map(String.init)
        let recent = Array(lines.suffix(Self.limit))
        // Not at each line: other sessions add theirs.
        if lines.count > 2 * Self.limit {
            try? writeFile(path, Array((recent.joined(separator: "\n") + "\n").utf8), mode: 0o600)
        }
        return recent
    }

    /// Adds a line, unless it tells a password. A history that cannot be written is no reason to disturb anybody.
    mutating func add(_ line: String) {
        unfinished += line
        let containsPassword = Self.containsPassword(unfinished)
        if line.hasSuffix("\\") { unfinished += " " } else { unfinished = "" }
        guard !containsPassword, !line.isEmpty, line != last else { return }
        last = line
        if let end = path.lastIndex(of: "/") { try? makeDirectory(String(path[..<end])) }
        try? appendToFile(path, Array((line + "\n").utf8), mode: 0o600)
    }

    /// Whether a command sets a secret (`resource secret web set user VALUE`) or a parameter that is called like a password.
    static func containsPassword(_ command: String) -> Bool {
        let words = command.lowercased().split { $0.isWhitespace || "\"'\\".contains($0) }
        let isAboutPasswords = words.contains { $0.contains("secret") || $0.contains("passw") }
        return isAboutPasswords && words.contains("set")
            || words.contains { word in word.contains("=") && Redaction.isSensitive(word.prefix { $0 != "=" }) }
    }
}
