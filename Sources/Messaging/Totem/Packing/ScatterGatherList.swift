/// A scatter-gather list: byte ranges that will be concatenated, but are still in their original buffers.
///
/// Pieces refer to their buffer by index, so that many pieces of one buffer cost only one reference count update.
struct ScatterGatherList: Sendable, Equatable {
    private struct Piece: Sendable, Equatable {
        var block: Int
        var range: Range<Int>
    }

    private var blocks: [ArraySlice<UInt8>] = []
    private var pieces: [Piece] = []
    private(set) var count = 0

    /// Registers a buffer and returns its index for `append`.
    mutating func add(_ block: ArraySlice<UInt8>) -> Int {
        blocks.append(block)
        return blocks.count - 1
    }

    /// Appends a range of a registered buffer.
    mutating func append(_ range: Range<Int>, ofBlock block: Int) {
        pieces.append(Piece(block: block, range: range))
        count += range.count
    }

    /// Copies all pieces to the end of `string`.
    func append(to string: inout [UInt8]) {
        for piece in pieces { string.append(contentsOf: blocks[piece.block][piece.range]) }
    }
}
