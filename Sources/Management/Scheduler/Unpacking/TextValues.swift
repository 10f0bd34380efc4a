package import CIBReading

extension TextValue {
    /// Parses a role's current or legacy name. Returns `nil` for anything else.
    package static func role(_ text: String?) -> Role? {
        switch text?.lowercased() {
        case "stopped": .stopped
        case "started": .started
        case "unpromoted", "slave": .unpromoted
        case "promoted", "master": .promoted
        case "unknown": .unknown
        default: nil
        }
    }
}

/// Converts milliseconds to the nearest whole second. A nonzero input yields at least 1.
func seconds(_ milliseconds: UInt32) -> Int64 {
    milliseconds == 0 ? 0 : max(1, (Int64(milliseconds) + 500) / 1000)
}
