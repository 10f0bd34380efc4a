internal import Basics

/// The names under which passwords and keys are configured.
package enum SensitiveName {
    private static let words = ["pass", "pwd", "secret", "key", "token", "community", "credential", "psk"]

    /// Returns whether a parameter name suggests a secret, because it contains a word such as "pass" or "key" in any
    /// letter case.
    package static func matches(_ name: some StringProtocol) -> Bool {
        let bytes = name.utf8.map { $0 | 0x20 }[...]
        return words.contains { bytes.contains(text: $0) }
    }
}
