/// A batch of byte strings that share one block of memory.
///
/// Messages arrive by the hundred, and sharing a block avoids an allocation and a reference count for each. Two batches
/// are equal if their strings are equal, regardless of where those are stored.
package struct ByteStrings: Sendable {
    package private(set) var block: ArraySlice<UInt8>
    /// The range of each string, in the indices of `block`.
    package private(set) var ranges: [Range<Int>]

    /// Creates one string for each range of the block.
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

    /// Adds the string at this range of the block.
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
