package import Basics

/// A batch of messages, each consisting of a fixed-size header and a payload.
package struct MessageBatch: Sendable, Equatable {
    /// The headers of all messages, concatenated.
    package let heads: [UInt8]
    package let headSize: Int
    package let payloads: ByteStrings

    /// Creates a batch from payloads and their concatenated headers, which must all have the same size.
    package init(heads: [UInt8], payloads: ByteStrings) {
        headSize = payloads.isEmpty ? 0 : heads.count / payloads.count
        precondition(heads.count == headSize * payloads.count)
        self.heads = heads
        self.payloads = payloads
    }

    /// Creates a batch of one message.
    package init(_ head: [UInt8], tail: ArraySlice<UInt8> = []) {
        self.init(heads: head, payloads: ByteStrings(tail))
    }

    package var count: Int { payloads.count }

    /// Returns the size of a message in bytes.
    package func size(_ index: Int) -> Int { headSize + payloads.ranges[index].count }

    package func head(_ index: Int) -> ArraySlice<UInt8> { heads[index * headSize..<(index + 1) * headSize] }
}
