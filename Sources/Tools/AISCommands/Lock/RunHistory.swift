internal import AISServices

/// The periods in which a command has been started under a lock with `--once-per`.
///
/// A period is identified by the clock of the node that asks. Cron starts a job at the same local time on every node,
/// so all nodes name the same period however much their clocks differ. Recent periods are kept, not just the latest,
/// so that a node whose clock is far ahead does not block the others.
struct RunHistory {
    /// The checkpoint that has one section for each lock.
    static let checkpoint = AISName("lockstep-once-per")
    static let lengthLimit = 256

    /// The start of each period in seconds since 1970, and the token of the lock under which it was claimed.
    private var runs: [(start: Int64, token: UInt64)]

    /// Parses a section with one line for each run, oldest first. Returns `nil` if it has any other content.
    init?(_ section: [UInt8]) {
        runs = []
        for line in String(decoding: section, as: UTF8.self).split(separator: "\n") {
            let words = line.split(separator: " ")
            guard words.count == 2, let start = Int64(words[0]), let token = UInt64(words[1]) else { return nil }
            runs.append((start, token))
        }
    }

    var bytes: [UInt8] { runs.flatMap { "\($0.start) \($0.token)\n".utf8 } }

    /// Returns the token under which a period was claimed, if it was.
    func token(ofPeriodAt start: Int64) -> UInt64? { runs.first { $0.start == start }?.token }

    mutating func claim(periodAt start: Int64, token: UInt64) {
        runs = runs.suffix(Self.lengthLimit - 1) + [(start, token)]
    }
}
