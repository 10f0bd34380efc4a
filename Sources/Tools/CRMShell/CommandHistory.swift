internal import AccessControl
internal import Basics
internal import CRMCommands
internal import ToolSupport

/// The interactive shell's history file, with the same location and format as in crmsh.
struct CommandHistory {
    private static let limit = 500

    private let path: String
    private var last = ""
    /// The earlier lines of a command that continues on the next line.
    private var unfinished = ""

    /// Locates the history file under `XDG_CACHE_HOME` or `HOME`. Returns `nil` if neither is set.
    init?(_ environment: [String: String]) {
        if let caches = environment["XDG_CACHE_HOME"], caches.hasPrefix("/") {
            path = caches + "/crm/history"
        } else if let home = environment["HOME"], home.hasPrefix("/") {
            path = home + "/.cache/crm/history"
        } else {
            return nil
        }
    }

    /// Returns the most recent lines from previous sessions.
    func lines() -> [String] {
        guard fileExists(path), let content = try? readFile(path) else { return [] }
        let lines = String(decoding: content, as: UTF8.self).textLines().map(String.init)
        let recent = Array(lines.suffix(Self.limit))
        // Truncate only occasionally, because other sessions append to the same file.
        if lines.count > 2 * Self.limit {
            try? writeFile(path, Array((recent.joined(separator: "\n") + "\n").utf8), mode: 0o600)
        }
        return recent
    }

    /// Appends a line unless it contains a password. Write errors are ignored.
    mutating func add(_ line: String) {
        unfinished += line
        let containsPassword = Self.containsPassword(unfinished)
        if line.hasSuffix("\\") { unfinished += " " } else { unfinished = "" }
        guard !containsPassword, !line.isEmpty, line != last else { return }
        last = line
        if let end = path.lastIndex(of: "/") { try? makeDirectory(String(path[..<end])) }
        try? appendToFile(path, Array((line + "\n").utf8), mode: 0o600)
    }

    /// Returns whether a command sets a secret (`resource secret web set user VALUE`), the URL of a webhook, or a
    /// parameter with a password-like name.
    static func containsPassword(_ command: String) -> Bool {
        let words = command.lowercased().split { $0.isWhitespace || "\"'\\".contains($0) }
        let isAboutPasswords = words.contains { $0.contains("secret") || $0.contains("passw") }
        let hasURL = words.contains { SecretValues.isWebURL(String($0)) }
        if hasURL, words.contains("add") || words.contains("alert") { return true }
        if !CommandSecrets.passwords(in: command.filter { $0 != "'" && $0 != "\"" }).isEmpty { return true }
        return isAboutPasswords && words.contains("set")
            || words.contains { word in word.contains("=") && SecretValues.isSensitive(word.prefix { $0 != "=" }) }
    }
}
