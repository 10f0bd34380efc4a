/// The parts of an operation key such as `web_monitor_10000`.
package struct OperationName: Sendable, Hashable {
    package var resource: String
    package var task: String
    /// The interval in milliseconds, or 0 for a non-recurring operation.
    package var interval: UInt32

    /// Parses an operation key. The resource ID may contain underscores. Returns `nil` if the key is malformed.
    package init?(_ key: some StringProtocol) {
        guard let last = key.lastIndex(of: "_"), let interval = UInt32(key[key.index(after: last)...]),
            let start = Self.endOfResource(key[..<last])
        else { return nil }
        self.interval = interval
        task = String(key[key.index(after: start)..<last])
        resource = String(key[..<start])
    }

    /// Returns the index of the underscore between resource ID and action in text such as `web_monitor`. This is the
    /// last underscore, unless the action itself contains one, as `migrate_to` does.
    private static func endOfResource<Text: StringProtocol>(_ text: Text) -> Text.Index? {
        for task in ["_migrate_to", "_migrate_from", "_pre_notify", "_post_notify"] where text.hasSuffix(task) {
            return text.index(text.endIndex, offsetBy: -task.count)
        }
        return text.lastIndex(of: "_")
    }
}
