/// A list of cases that are known to differ or to violate an invariant. Each line of the file is `CASE REASON …`, and
/// `#` starts a comment.
struct KnownCases {
    private var reasons: [String: String] = [:]
    /// The number of matches for each reason.
    private(set) var met: [String: Int] = [:]

    init() {}

    /// Reads the list from a file. Returns `nil` if the file cannot be read.
    init?(file: String) {
        guard let bytes = contents(of: file) else { return nil }
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") where !line.hasPrefix("#") {
            let words = line.split(separator: " ", maxSplits: 1)
            if words.count == 2 { reasons[String(words[0])] = String(words[1]) }
        }
    }

    /// Returns whether the case is known, and counts the match if so.
    mutating func covers(_ name: String) -> Bool {
        guard let reason = reasons[name] else { return false }
        met[reason, default: 0] += 1
        return true
    }

    /// A suffix such as `, known: 3 group-stops, 1 reasons`, or an empty string if no case matched.
    var summary: String {
        met.isEmpty ? "" : ", known: " + met.sorted { $0.key < $1.key }.map { "\($1) \($0)" }.joined(separator: ", ")
    }
}
