/// So many seconds, before or after, in the largest unit of which they are two: `3 days`.
package func roughly(_ seconds: Int64) -> String {
    let size = seconds.magnitude
    for (unit, length) in [("days", UInt64(86_400)), ("hours", 3600), ("minutes", 60)] where size >= 2 * length {
        return "\(size / length) \(unit)"
    }
    return "\(size) s"
}
