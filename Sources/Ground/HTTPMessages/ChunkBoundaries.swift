/// Tracks where the data of a chunked body is, so that the decoder can be given a whole chunk at a time.
///
/// It validates nothing: the decoder sees every byte, and rejects a malformed body.
///
/// - Source: RFC 9112, section 7.1.
struct ChunkBoundaries {
    private enum Position {
        /// In a size line. The digits have ended once any other byte has been seen.
        case sizeLine(size: Int, digitsHaveEnded: Bool)
        case data(remaining: Int)
        case lineAfterData
        case trailer
    }

    private var position = Position.sizeLine(size: 0, digitsHaveEnded: false)

    /// The number of data bytes that come next, or `nil` if a line of framing does.
    var remainingData: Int? {
        if case .data(let remaining) = position { remaining } else { nil }
    }

    /// Advances past at most `remainingData` bytes, or else past at most one line.
    mutating func advance(past piece: ArraySlice<UInt8>) {
        let endsLine = piece.last == UInt8(ascii: "\n")
        switch position {
        case .sizeLine(var size, let digitsHaveEnded):
            let digits = digitsHaveEnded ? [] : piece.map(Self.hexValue).prefix { $0 != nil }.compactMap { $0 }
            for digit in digits { size = min(size, .max >> 4) << 4 | digit }
            if endsLine {
                position = size == 0 ? .trailer : .data(remaining: size)
            } else {
                position = .sizeLine(size: size, digitsHaveEnded: digits.count < piece.count)
            }
        case .data(let remaining):
            position = piece.count < remaining ? .data(remaining: remaining - piece.count) : .lineAfterData
        case .lineAfterData where endsLine: position = .sizeLine(size: 0, digitsHaveEnded: false)
        case .lineAfterData, .trailer: break
        }
    }

    private static func hexValue(_ byte: UInt8) -> Int? { Character(Unicode.Scalar(byte)).hexDigitValue }
}
