/// A batch of byte strings that share one block of memory.
///
/// Messages arrive by the hundred, and sharing a block avoids an allocation and a reference count for each. Two batches
/// are equal if their strings are equal, regardless of where those are stored.
package struct ByteStrings: Sendable {
    package private(set) var block: ArraySlice<UInt8>
    /// The position of each byte string, as a range of indices into `block`.
    package private(set) var ranges: [Range<Int>]

    /// Creates a batch with one byte string for each of the `ranges`, which are ranges of indices into `block`.
    package init(in block: ArraySlice<UInt8>, at ranges: [Range<Int>] = []) {
        self.block = block
        self.ranges = []
        self.ranges.reserveCapacity(ranges.count)
        for range in ranges { append(range) }
    }

    /// Creates a batch with a single string.
    package init(_ string: ArraySlice<UInt8>) {
        block = string
        ranges = [string.indices]
    }

    package init(_ string: [UInt8]) { self.init(string[...]) }

    /// Adds a byte string to the batch. Its bytes must already be in the shared `block`, at the indices in `range`.
    package mutating func append(_ range: Range<Int>) {
        precondition(range.lowerBound >= block.startIndex && range.upperBound <= block.endIndex)
        ranges.append(range)
    }
}

extension ByteStrings: RandomAccessCollection {
    package var startIndex: Int { 0 }
    package var endIndex: Int { ranges.count }
    package subscript(index: Int) -> ArraySlice<UInt8> { block[ranges[index]] }
}

extension ByteStrings: Equatable {
    package static func == (left: Self, right: Self) -> Bool { left.elementsEqual(right) }
}
