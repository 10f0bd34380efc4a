/// The test cases that are already known to differ from the reference scheduler or to violate an invariant. They are
/// read from a file with one case per line: the case's name, a space, and the reason. A line that starts with `#` is a
/// comment.
struct KnownCases {
    private var reasons: [String: String] = [:]
    /// How many known cases have occurred in this run, keyed by the reason given in the file.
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

    /// Text to append to the tool's summary line, with the number of known cases that occurred for each reason, such as
    /// `, known: 3 group-stops`. It is empty if none occurred.
    var summary: String {
        met.isEmpty ? "" : ", known: " + met.sorted { $0.key < $1.key }.map { "\($1) \($0)" }.joined(separator: ", ")
    }
}
