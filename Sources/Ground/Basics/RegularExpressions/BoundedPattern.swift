/// A POSIX extended regular expression that is safe for untrusted patterns. Its size is limited, and matching takes at
/// most `size` steps per byte of text.
///
/// It works on bytes, as the C locale does. It supports `\w`, `\s`, `\d`, their upper-case negations, and the word
/// boundaries `\b`, `\B`, `\<` and `\>`.
///
/// - Source: regex(7); Thompson 1968.
package struct BoundedPattern: Sendable {
    package enum Failure: Error, Sendable, Equatable, CustomStringConvertible {
        /// The text is not a valid regular expression.
        case invalid
        case tooLarge
        /// The pattern contains a back reference. These are rejected because matching them can take exponential time.
        case backReference

        package var description: String {
            switch self {
            case .invalid: "is not a regular expression"
            case .tooLarge:
                "exceeds the limit of \(BoundedPattern.sizeLimit) bytes or states, or of \(BoundedPattern.depthLimit) levels of nesting"
            case .backReference: "has a back reference, which is not supported"
            }
        }
    }

    /// A state of the automaton that the pattern is compiled to. States refer to each other by relative offsets, so a
    /// sequence of states can be copied unchanged to implement a repetition.
    enum State: Sendable {
        case byte(in: ByteSet)
        case anchor(Anchor)
        /// A branch: matching continues at the states at both of these relative offsets. The first is preferred.
        case fork(Int, Int)
        /// Notes the position as the start (`2 * n`) or the end (`2 * n + 1`) of group `n`.
        case save(Int)
    }

    enum Anchor: Sendable { case start, end, wordStart, wordEnd, wordBoundary, notWordBoundary }

    /// The maximum length of a pattern in bytes, and the maximum number of states after repetitions are expanded.
    static let sizeLimit = 4096
    /// The maximum nesting depth of groups.
    static let depthLimit = 32

    /// The number of captures that are reported, counting the whole match.
    static let captureLimit = 10

    private let states: [State]

    /// - Parameter isForCaptures: Whether `captures(in:)` will be called. As in the C library, which Pacemaker uses for
    ///   such patterns, `\d` then stands for the letter.
    package init(_ text: String, isForCaptures: Bool = false) throws(Failure) {
        states = try PatternCompiler.compile(text, isForCaptures: isForCaptures)
    }

    /// The maximum number of matching steps per byte.
    package var size: Int { states.count + 1 }

    /// Whether the pattern matches anywhere in the text.
    package func matches(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        var lastVisit = [Int](repeating: -1, count: states.count)
        var pending: [Int] = []
        for position in 0...bytes.count {
            var advanced: [Int] = []
            pending.append(0)
            while let index = pending.popLast() {
                if index == states.count { return true }
                if lastVisit[index] == position { continue }
                lastVisit[index] = position
                switch states[index] {
                case .byte(let set):
                    if position < bytes.count, set.contains(bytes[position]) { advanced.append(index + 1) }
                case .anchor(let anchor): if Self.holds(anchor, at: position, in: bytes) { pending.append(index + 1) }
                case .fork(let one, let other):
                    pending.append(index + one)
                    pending.append(index + other)
                case .save: pending.append(index + 1)
                }
            }
            pending = advanced
        }
        return false
    }

    /// Returns the leftmost longest match, followed by its first nine groups, or `nil` if the pattern does not match. A
    /// group that has not matched is empty. Where a match is ambiguous, earlier repetitions take as much as they can.
    package func captures(in text: String) -> [String]? {
        guard matches(text) else { return nil }
        let bytes = Array(text.utf8)
        var lastVisit = [Int](repeating: -1, count: states.count)
        var threads: [(index: Int, saved: [Int])] = []
        var best: [Int]?
        for position in 0...bytes.count {
            if best == nil { threads.append((0, [position] + [Int](repeating: -1, count: Self.captureLimit * 2 - 1))) }
            var pending = Array(threads.reversed())
            threads = []
            while var (index, saved) = pending.popLast() {
                if index == states.count {
                    saved[1] = position
                    if best.map({ (saved[0], -position) < ($0[0], -$0[1]) }) ?? true { best = saved }
                    continue
                }
                if lastVisit[index] == position { continue }
                lastVisit[index] = position
                index += 1
                switch states[index - 1] {
                case .byte(let set):
                    if position < bytes.count, set.contains(bytes[position]) { threads.append((index, saved)) }
                case .anchor(let anchor):
                    if Self.holds(anchor, at: position, in: bytes) { pending.append((index, saved)) }
                case .fork(let one, let other): pending += [(index - 1 + other, saved), (index - 1 + one, saved)]
                case .save(let slot):
                    saved[slot] = position
                    pending.append((index, saved))
                }
            }
        }
        guard let best else { return nil }
        return (0..<Self.captureLimit).map { group in
            let (start, end) = (best[group * 2], best[group * 2 + 1])
            return start < 0 || end < start ? "" : String(decoding: bytes[start..<end], as: UTF8.self)
        }
    }

    private static func holds(_ anchor: Anchor, at position: Int, in bytes: [UInt8]) -> Bool {
        let followsWord = position > 0 && ByteSet.word.contains(bytes[position - 1])
        let precedesWord = position < bytes.count && ByteSet.word.contains(bytes[position])
        return switch anchor {
        case .start: position == 0
        case .end: position == bytes.count
        case .wordStart: !followsWord && precedesWord
        case .wordEnd: followsWord && !precedesWord
        case .wordBoundary: followsWord != precedesWord
        case .notWordBoundary: followsWord == precedesWord
        }
    }
}

/// A set of bytes.
struct ByteSet: Sendable {
    static let word = ByteSet(ranges: "azAZ09__")
    /// The character classes of the C locale.
    static let classes = [
        "alpha": "azAZ", "digit": "09", "alnum": "azAZ09", "upper": "AZ", "lower": "az", "xdigit": "09afAF",
        "space": "\t\r  ", "blank": "\t\t  ", "punct": "!/:@[`{~", "print": " ~", "graph": "!~",
        "cntrl": "\0\u{1F}\u{7F}\u{7F}",
    ].mapValues { ByteSet(ranges: $0) }

    private var words = SIMD4<UInt64>()

    init() {}

    init(_ range: ClosedRange<UInt8>) { for byte in range { words[Int(byte >> 6)] |= 1 << UInt64(byte & 63) } }

    /// Creates a set from pairs of characters that give the first and last byte of each range, such as `azAZ`.
    private init(ranges: String) {
        let bytes = Array(ranges.utf8)
        for index in stride(from: 0, to: bytes.count, by: 2) { add(ByteSet(bytes[index]...bytes[index + 1])) }
    }

    mutating func add(_ other: ByteSet) { words |= other.words }

    func contains(_ byte: UInt8) -> Bool { words[Int(byte >> 6)] >> UInt64(byte & 63) & 1 == 1 }

    var inverted: ByteSet {
        var set = self
        set.words = ~words
        return set
    }
}
