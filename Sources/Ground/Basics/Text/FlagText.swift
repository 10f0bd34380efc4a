extension Bool {
    /// Parses a boolean as the CIB and agent metadata write it: `true`, `on`, `yes`, `y`, `1` or their opposites,
    /// ignoring case. Returns `nil` for anything else.
    ///
    /// - Source: behavior of Pacemaker 2.1.5.
    package init?(flagText text: String) {
        switch text.lowercased() {
        case "true", "on", "yes", "y", "1": self = true
        case "false", "off", "no", "n", "0": self = false
        default: return nil
        }
    }
}
