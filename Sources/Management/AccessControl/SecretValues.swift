package import Agents
internal import Basics
package import XMLTree

/// Passwords and keys, and the masking of them in text.
///
/// The daemon applies this to the output of a program as soon as it arrives. The log, the CIB, the status, events,
/// alerts and notifications are all made from the masked text.
package struct SecretValues: Sendable {
    /// What replaces a value.
    package static let mask = "******"

    /// How much of a value must remain at the end of a shortened line to be recognized, in bytes.
    private static let shortestFragment = 8
    /// Nothing shortens a line to fewer bytes than this. Pacemaker Remote keeps 128 of an exit reason.
    private static let shortestCutLine = 120

    /// By their first two bytes.
    private var values: [UInt16: Set<[UInt8]>] = [:]

    package init(_ values: some Sequence<String> = []) { for value in values { insert(value) } }

    /// Adds a value. One of under three bytes is ignored: it also occurs in ordinary words, where the asterisks would
    /// give it away.
    package mutating func insert(_ value: String) {
        // Logs are read and shown line by line.
        for line in value.split(whereSeparator: \.isNewline).map({ Array($0.utf8) }) where line.count > 2 {
            values[Self.key(line[...]), default: []].insert(line)
        }
    }

    private static func key(_ bytes: ArraySlice<UInt8>) -> UInt16 {
        UInt16(bytes[bytes.startIndex]) << 8 | UInt16(bytes[bytes.startIndex + 1])
    }

    /// Returns the text with asterisks in place of the values, even where they overlap.
    package func masking(_ text: String) -> String {
        guard !values.isEmpty, text.utf8.count > 2 else { return text }
        let bytes = Array(text.utf8)
        var (result, maskedUntil, lineStart) = ([UInt8](), 0, 0)
        for index in bytes.indices {
            if bytes[index] == UInt8(ascii: "\n") { lineStart = index + 1 }
            let length = index + 2 < bytes.count ? length(ofValueAt: bytes[index...], column: index - lineStart) : 0
            if index >= maskedUntil {
                if length > 0 { result += Self.mask.utf8 } else { result.append(bytes[index]) }
            }
            maskedUntil = max(maskedUntil, index + length)
        }
        return String(decoding: result, as: UTF8.self)
    }

    private func length(ofValueAt text: ArraySlice<UInt8>, column: Int) -> Int {
        values[Self.key(text)]?.reduce(0) { longest, value in
            guard text.starts(with: value.prefix(Self.shortestFragment)) else { return longest }
            let rest = text.prefix(value.count).prefix { $0 != UInt8(ascii: "\n") }
            // The rest of a fragment is not compared, or the writer of a log could guess the value byte by byte.
            let isCut = rest.count < value.count && column + rest.count >= Self.shortestCutLine
            return isCut || rest.elementsEqual(value) ? max(longest, rest.count) : longest
        } ?? 0
    }

    /// Returns an outcome with its standard error masked. Standard output can be data, such as a fence device's list of
    /// hosts, and is masked where it is shown.
    package func masking(_ outcome: AgentOutcome) -> AgentOutcome {
        var outcome = outcome
        outcome.errorOutput = masking(outcome.errorOutput)
        return outcome
    }

    // MARK: - Recognizing passwords

    /// Returns whether a parameter name suggests a secret.
    package static func isSensitive(_ name: some StringProtocol) -> Bool { SensitiveName.matches(name) }

    /// Returns whether a value with a sensitive name is worth masking. Flags and short numbers would match all over a log.
    static func isDistinctive(_ value: String) -> Bool {
        value.count > 3 && value != Secret.placeholder && Bool(flagText: value) == nil
            && (value.count > 5 || Int(value) == nil)
    }

    /// Returns the passwords that a `configuration` element has in plain text: the parameters of resources and alerts
    /// that have sensitive names, the passwords in URLs and commands, and the URLs of alerts.
    package static func passwords(in configuration: XMLElement) -> Set<String> {
        var (found, verdicts) = (Set<String>(), [String: Bool]())
        var keys: Set<String> = []
        for section in configuration.children where ["resources", "alerts"].contains(section.name) {
            section.forEachDescendant { parent in
                for element in parent.children {
                    guard let value = element["value"], case let name = element["name"] ?? "" else { continue }
                    // Otherwise, an operator could have any word masked in the logs.
                    guard ["instance_attributes", "alert"].contains(parent.name) || name == "health-check" else {
                        continue
                    }
                    if value.utf8.contains(UInt8(ascii: "@")) { found.formUnion(passwords(inURLsOf: value)) }
                    if section.name == "alerts", isWebURL(value) { found.formUnion(secretParts(ofWebhook: value)) }
                    if value.utf8.contains(UInt8(ascii: " ")), CommandSecrets.isCommand(name) {
                        found.formUnion(CommandSecrets.passwords(in: value))
                        keys.formUnion(CommandSecrets.possibleKeys(in: value))
                    }
                    if verdicts[name] == nil { verdicts[name] = isSensitive(name) }
                    // The path of a key file is no secret, and an error message is useless without it.
                    let isPath =
                        value.hasPrefix("/") && !["password", "passwd", "secret"].contains(where: name.hasSuffix)
                    if verdicts[name] == true, !isPath { found.insert(value) }
                }
            }
        }
        // The name of a node or resource is no secret, and no message could do without it.
        if !keys.isEmpty { configuration.forEachDescendant { keys.subtract([$0.id, $0["uname"]].compactMap(\.self)) } }
        return found.union(keys).filter(isDistinctive)
    }

    /// Returns whether a value is the URL of a web server. That of a webhook serves as its password.
    package static func isWebURL(_ value: String) -> Bool {
        ["http://", "https://"].contains(where: value.lowercased().hasPrefix)
    }

    /// A program may log the path alone. A short one is no token, and would match ordinary text.
    private static func secretParts(ofWebhook url: String) -> [String] {
        let parts: [Substring] = url.split(maxSplits: 2, whereSeparator: { $0 == "/" })
        return parts.count == 3 && parts[2].count >= 16 ? [url, String(parts[2])] : [url]
    }

    private static func passwords(inURLsOf text: String) -> [String] {
        text.split(separator: "://").dropFirst().compactMap { rest in
            let authority = rest.prefix { $0 != "/" && !$0.isWhitespace }
            return authority.lastIndex(of: "@").map { String(authority[..<$0].drop { $0 != ":" }.dropFirst()) }
        }
    }
}
