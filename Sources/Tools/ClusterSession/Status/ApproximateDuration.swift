/// Formats the magnitude of a time span in the largest unit that gives at least 2, such as `3 days`.
package func roughly(_ seconds: Int64) -> String {
    let size = seconds.magnitude
    for (unit, length) in [("days", UInt64(86_400)), ("hours", 3600), ("minutes", 60)] where size >= 2 * length {
        return "\(size / length) \(unit)"
    }
    return "\(size) s"
}
