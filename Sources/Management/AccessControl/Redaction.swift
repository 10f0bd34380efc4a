package import Agents
internal import Basics
package import XMLTree

/// Removes passwords and keys from what leaves the cluster in a report or a web page. Beyond the `SecretValues`, it hides
/// whatever follows a sensitive name.
package struct Redaction {
    private static let mask = SecretValues.mask

    private let isExtraName: (String) -> Bool
    private let secretNames: Set<String>
    private var values: SecretValues
    /// The parameters that have held a command with arguments, any of which can be a password.
    private var commandNames: Set<String> = []

    /// Creates a redactor for one report.
    ///
    /// - Parameters:
    ///   - secrets: The secret resource parameters stored on this node. Older CIBs may contain them in plain text, and
    ///     agents may have logged them.
    ///   - isExtraName: Selects additional parameters whose values must be redacted.
    package init(secrets: [Secret] = [], isExtraName: @escaping (String) -> Bool = { _ in false }) {
        self.isExtraName = isExtraName
        secretNames = Set(secrets.map(\.parameter))
        values = SecretValues(secrets.compactMap(\.value))
    }

    private func isHidden(_ name: String) -> Bool {
        SecretValues.isSensitive(name) || secretNames.contains(name) || isExtraName(name)
    }

    // MARK: Values to look for

    /// Remembers a sensitive value, so that it is also redacted where it appears without its name.
    package mutating func learn(value: String) { if SecretValues.isDistinctive(value) { values.insert(value) } }

    /// Remembers the sensitive values in a CIB.
    package mutating func learn(from element: XMLElement) {
        if element.name == "configuration" { for value in SecretValues.passwords(in: element) { learn(value: value) } }
        if element.name == "nvpair", let name = element["name"], let value = element["value"] {
            let hasArguments = CommandSecrets.isCommand(name) && CommandSecrets.withoutArguments(value) != value
            if hasArguments { commandNames.insert(name) }
            if hasArguments || isHidden(name) { learn(value: value) }
        }
        for child in element.children { learn(from: child) }
    }

    // MARK: Hiding

    /// Redacts the sensitive values in a CIB, even where they are part of another value or of an agent's message.
    package func hide(in element: inout XMLElement) {
        for attribute in ["value", "exit-reason", "description"] {
            guard let value = element[attribute] else { continue }
            let name = attribute == "value" ? element["name"] : nil
            let shown = name.map(CommandSecrets.isCommand) == true ? CommandSecrets.withoutArguments(value) : value
            let hidden = name.map(isHidden) == true ? Self.mask : text(shown)
            if hidden != value { element[attribute] = hidden }
        }
        for index in element.children.indices { hide(in: &element.children[index]) }
    }

    /// Returns the text of corosync.conf with secret keys redacted, even in comments. Settings named `token…` are kept,
    /// because they are timeouts, not secrets.
    package func configuration(_ text: String) -> String {
        text.textLines(keepingEmpty: true).map { line in
            guard let colon = line.firstIndex(of: ":") else { return String(line) }
            let name = line[..<colon].filter { !$0.isWhitespace && $0 != "#" }.lowercased()
            let isHarmless = name.hasPrefix("token") || name.hasSuffix("_token") || name == "keyfile"
            return isHidden(name) && !isHarmless ? line[...colon] + " " + Self.mask : conceal(String(line))
        }.joined(separator: "\n")
    }

    /// Redacts a log or command output. The rest of the line after a sensitive name is removed, because the end of the
    /// value is unknown.
    package func text(_ text: String) -> String {
        let lines = Array(conceal(text).utf8).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let cut = lines.map { line in
            line.indices.first { startsSecret(after: $0, in: line) }.map { line[...$0] + Self.mask.utf8 } ?? line
        }
        return String(decoding: Array(cut.joined(separator: [UInt8(ascii: "\n")])), as: UTF8.self)
    }

    /// Hides the known sensitive values in `text` and leaves the rest of each line intact, so that JSON remains valid.
    package func conceal(_ text: String) -> String { values.masking(text) }

    /// Returns whether a sensitive value starts right after the byte at `index`.
    ///
    /// A value is sensitive if it follows one of these prefixes, where NAME is a sensitive name such as `password`:
    /// - `NAME=`, `"NAME":`, `name="NAME"` or `--NAME`
    /// - `cluster join`, which is followed by an invitation token
    /// - `scheme://user:` in a URL
    private func startsSecret(after index: Int, in line: ArraySlice<UInt8>) -> Bool {
        let before = line[..<index]
        switch line[index] {
        case UInt8(ascii: "="):
            let name = String(decoding: Self.lastName(of: before), as: UTF8.self)
            return isHidden(name) || commandNames.contains(name)
        case UInt8(ascii: " "):
            let name = Self.lastName(of: before)
            if name.starts(with: "--".utf8) { return isHidden(String(decoding: name.dropFirst(2), as: UTF8.self)) }
            return Self.ends(before, with: "cluster join") || endsWithHiddenName(before, after: "name=\"")
        case UInt8(ascii: ":"):
            if endsWithHiddenName(before, after: "\"") { return true }
            let rest = line[index...].prefix { $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: " ") }
            return Self.ends(before.dropLast(Self.lastName(of: before).count), with: "://")
                && rest.contains(UInt8(ascii: "@"))
        default: return false
        }
    }

    /// Returns whether `bytes` ends with the sequence: `opening`, a sensitive parameter name, `"`. An example is
    /// `name="password"`.
    private func endsWithHiddenName(_ bytes: ArraySlice<UInt8>, after opening: String) -> Bool {
        guard bytes.last == UInt8(ascii: "\"") else { return false }
        let name = Self.lastName(of: bytes.dropLast())
        return Self.ends(bytes.dropLast(name.count + 1), with: opening)
            && isHidden(String(decoding: name, as: UTF8.self))
    }

    private static func ends(_ bytes: ArraySlice<UInt8>, with text: String) -> Bool {
        bytes.suffix(text.utf8.count).elementsEqual(text.utf8)
    }

    private static func lastName(of bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let end = bytes.lastIndex { byte in
            !(UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte || UInt8(ascii: "a")...UInt8(ascii: "z") ~= byte | 0x20
                || "_-.".utf8.contains(byte))
        }
        return end.map { bytes[($0 + 1)...] } ?? bytes
    }
}
