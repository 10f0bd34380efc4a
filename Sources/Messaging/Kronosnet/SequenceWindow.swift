/// The sequence numbers seen from one node, so that a packet sent over two links is delivered only once.
///
/// The window covers the last 4096 numbers. A number further than that from the newest, in either direction, resets the
/// window, because numbers wrap at 16 bits and a restarted node begins again at 1.
///
/// - Source: kronosnet 1.25 (KNET_CBUFFER_SIZE). Numbers skip 0 when they wrap, which can shorten the window by one.
struct SequenceWindow: Equatable {
    static let length = 4096

    private var newest: UInt16?
    private var seen = [UInt64](repeating: 0, count: length / 64)

    /// Returns whether the sequence number `number` was seen before. As a side effect, slides the window of remembered
    /// numbers forward to include it.
    mutating func contains(_ number: UInt16) -> Bool {
        guard let newest else {
            self.newest = number
            return false
        }
        let age = Int(newest &- number)
        if age < Self.length { return bit(number) }
        let step = Int(number &- newest)
        if step < Self.length {
            for index in 1...step { clear(newest &+ UInt16(truncatingIfNeeded: index)) }
        } else {
            forget()
        }
        self.newest = number
        return false
    }

    mutating func insert(_ number: UInt16) { seen[Self.word(number)] |= Self.mask(number) }

    mutating func remove(_ number: UInt16) { clear(number) }

    /// Whether no number has been seen.
    var isEmpty: Bool { newest == nil }

    mutating func forget() {
        newest = nil
        for index in seen.indices { seen[index] = 0 }
    }

    private func bit(_ number: UInt16) -> Bool { seen[Self.word(number)] & Self.mask(number) != 0 }
    private mutating func clear(_ number: UInt16) { seen[Self.word(number)] &= ~Self.mask(number) }
    private static func word(_ number: UInt16) -> Int { Int(number) % length / 64 }
    private static func mask(_ number: UInt16) -> UInt64 { 1 << UInt64(number % 64) }
}
