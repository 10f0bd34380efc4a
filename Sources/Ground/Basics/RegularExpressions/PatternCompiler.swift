/// Translates an extended regular expression into the states of a `BoundedPattern`.
struct PatternCompiler {
    typealias State = BoundedPattern.State
    typealias Failure = BoundedPattern.Failure

    private var rest: ArraySlice<UInt8>
    private let isForCaptures: Bool
    private var groupCount = 0

    static func compile(_ text: String, isForCaptures: Bool) throws(Failure) -> [State] {
        guard text.utf8.count <= BoundedPattern.sizeLimit else { throw .tooLarge }
        var compiler = PatternCompiler(rest: Array(text.utf8)[...], isForCaptures: isForCaptures)
        return try compiler.alternatives(depth: 0)
    }

    private var next: Unicode.Scalar? { rest.first.map { Unicode.Scalar($0) } }

    private mutating func takes(_ token: String) -> Bool {
        guard rest.starts(with: token.utf8) else { return false }
        rest = rest.dropFirst(token.utf8.count)
        return true
    }

    private static func check(size: Int) throws(Failure) {
        if size > BoundedPattern.sizeLimit { throw .tooLarge }
    }

    private mutating func alternatives(depth: Int) throws(Failure) -> [State] {
        guard depth <= BoundedPattern.depthLimit else { throw .tooLarge }
        var states = try branch(depth: depth)
        while takes("|") {
            let other = try branch(depth: depth)
            states.insert(.fork(1, states.count + 2), at: 0)
            states.append(.fork(other.count + 1, other.count + 1))
            states += other
            try Self.check(size: states.count)
        }
        return states
    }

    private mutating func branch(depth: Int) throws(Failure) -> [State] {
        var states: [State] = []
        // Outside a group a closing parenthesis is an ordinary character.
        while let next, next != "|", next != ")" || depth == 0 {
            var piece = try atom(depth: depth)
            while let (least, most) = try repetition() { piece = try Self.repeating(piece, least, most) }
            states += piece
            try Self.check(size: states.count)
        }
        return states
    }

    /// Parses a repetition operator (`*`, `+`, `?` or `{m,n}`), and returns its minimum and maximum count. `most` is
    /// `nil` if there is no maximum. Returns `nil` if there is no such operator at the current position.
    private mutating func repetition() throws(Failure) -> (least: Int, most: Int?)? {
        if takes("*") { return (0, nil) }
        if takes("+") { return (1, nil) }
        if takes("?") { return (0, 1) }
        guard takes("{") else { return nil }
        let least = try count()
        let isRange = takes(",")
        let most = isRange ? try count() : least
        guard takes("}"), isRange || least != nil, least ?? 0 <= most ?? .max else { throw .invalid }
        return (least ?? 0, most)
    }

    private mutating func count() throws(Failure) -> Int? {
        let digits = rest.prefix { (0x30...0x39).contains($0) }
        if digits.isEmpty { return nil }
        rest = rest[digits.endIndex...]
        let count = Int(String(decoding: digits, as: UTF8.self)) ?? .max
        try Self.check(size: count)
        return count
    }

    private static func repeating(_ piece: [State], _ least: Int, _ most: Int?) throws(Failure) -> [State] {
        try check(size: (piece.count + 1) * (most ?? least + 1))
        var states = Array(repeatElement(piece, count: least).joined())
        let optional = [State.fork(1, piece.count + 1)] + piece
        guard let most else { return states + optional + [.fork(-optional.count, 1)] }
        for _ in least..<most { states += optional }
        return states
    }

    private mutating func atom(depth: Int) throws(Failure) -> [State] {
        guard let byte = rest.popFirst() else { throw .invalid }
        switch Unicode.Scalar(byte) {
        case "(":
            groupCount += 1
            let group = groupCount
            let inner = try alternatives(depth: depth + 1)
            guard takes(")") else { throw .invalid }
            if isForCaptures, group < BoundedPattern.captureLimit {
                return [.save(group * 2)] + inner + [.save(group * 2 + 1)]
            }
            // A group has a state of its own, so that repeating an empty one counts towards the limit.
            return [.fork(1, 1)] + inner
        case "[": return [.byte(in: try bracket())]
        case ".": return [.byte(in: ByteSet().inverted)]
        case "^": return [.anchor(.start)]
        case "$": return [.anchor(.end)]
        case "\\": return [try escape()]
        case "*", "+", "?", "{": throw .invalid
        default: return [.byte(in: ByteSet(byte...byte))]
        }
    }

    private mutating func escape() throws(Failure) -> State {
        guard let byte = rest.popFirst() else { throw .invalid }
        let set: ByteSet?
        switch Unicode.Scalar(byte) {
        case "1"..."9": throw .backReference
        case "b": return .anchor(.wordBoundary)
        case "B": return .anchor(.notWordBoundary)
        case "<": return .anchor(.wordStart)
        case ">": return .anchor(.wordEnd)
        case "w", "W": set = .word
        case "s", "S": set = ByteSet.classes["space"]
        case "d", "D": set = isForCaptures ? nil : ByteSet.classes["digit"]
        default: set = nil
        }
        guard let set else { return .byte(in: ByteSet(byte...byte)) }
        return .byte(in: byte >= UInt8(ascii: "a") ? set : set.inverted)
    }

    /// Parses a bracket expression, starting after the opening bracket.
    private mutating func bracket() throws(Failure) -> ByteSet {
        let isInverted = takes("^")
        var set = ByteSet()
        // As the first member a closing bracket is an ordinary character.
        repeat {
            if takes("[:") {
                let name = rest.prefix { $0 != UInt8(ascii: ":") }
                rest = rest[name.endIndex...]
                guard takes(":]"), let named = ByteSet.classes[String(decoding: name, as: UTF8.self)] else {
                    throw .invalid
                }
                set.add(named)
                continue
            }
            let first = try member()
            let last = !rest.starts(with: "-]".utf8) && takes("-") ? try member() : first
            guard first <= last else { throw .invalid }
            set.add(ByteSet(first...last))
        } while !takes("]")
        return isInverted ? set.inverted : set
    }

    private mutating func member() throws(Failure) -> UInt8 {
        let closing = takes("[.") ? ".]" : takes("[=") ? "=]" : ""
        guard let byte = rest.popFirst(), takes(closing) else { throw .invalid }
        return byte
    }
}
