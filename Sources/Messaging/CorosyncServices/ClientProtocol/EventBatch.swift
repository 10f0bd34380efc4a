package import Basics

/// A batch of client events that differ only in their payloads. One header is rewritten in place for each event.
package struct EventBatch: Sendable, Equatable {
    /// The header for the payload that was last passed to `describe`.
    package private(set) var header: [UInt8]
    package let payloads: ByteStrings
    /// The offset of the payload size within the header.
    private let countField: Int

    /// Creates a batch with one event for each of `payloads`.
    ///
    /// - Parameters:
    ///   - header: a header template that starts with a ``ResponseHeader``.
    ///   - countField: the offset of the 32-bit payload size within the header.
    init(header: [UInt8], countField: Int, payloads: ByteStrings) {
        self.header = header
        self.countField = countField
        self.payloads = payloads
    }

    /// Prepares `header` for the event with this payload, by writing the payload size and the total size into it.
    package mutating func describe(_ payload: Range<Int>) {
        let size = UInt32(clamping: header.count + payload.count)
        let count = UInt32(clamping: payload.count)
        header.withUnsafeMutableBytes {
            $0.storeBytes(of: size.littleEndian, toByteOffset: ResponseHeader.sizeField, as: UInt32.self)
            $0.storeBytes(of: count.littleEndian, toByteOffset: countField, as: UInt32.self)
        }
    }
}
