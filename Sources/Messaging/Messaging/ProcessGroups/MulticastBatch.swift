internal import Basics
internal import Totem

// Fast paths for batches of messages from one process to its group, whose headers differ only in two size fields.
extension CPGMessage {
    /// The sizes and offsets, in bytes, within an encoded CPG multicast message as `head(source:)` writes it. Offsets
    /// count from the start of the `GroupEnvelope` prefix.
    private enum Layout {
        /// The size of everything before the payload.
        static let headSize = 189
        /// The offset of the field that holds the size of the whole message, excluding the `GroupEnvelope` prefix.
        static let sizeField = 13
        /// The offset of the payload size.
        static let countField = 157
        static let envelopeSize = 5
        /// The header bytes that are identical in all messages from one process to one group. They hold the
        /// `GroupEnvelope` prefix, the service ID, the message type, the group and the sender.
        static let fixedFields = [0..<sizeField, 21..<countField, 165..<headSize]
    }

    /// Encodes a batch of messages from a process to a group.
    ///
    /// - Parameter source: this node's ID, which Corosync receivers check.
    static func run(_ group: GroupName, processID: UInt32, _ payloads: ByteStrings, source: NodeID) -> MessageBatch {
        var head = CPGMessage.multicast(group, processID: processID, payload: []).head(source: source)
        precondition(head.count == Layout.headSize)
        var heads: [UInt8] = []
        heads.reserveCapacity(payloads.count * Layout.headSize)
        for range in payloads.ranges {
            head.put(UInt32(clamping: range.count), at: Layout.countField)
            head.put(UInt32(clamping: Layout.headSize - Layout.envelopeSize + range.count), at: Layout.sizeField)
            heads.append(contentsOf: head)
        }
        return MessageBatch(heads: heads, payloads: payloads)
    }

    /// Locates a message's payload without decoding the message, by comparing its header with that of an earlier
    /// message.
    ///
    /// - Parameters:
    ///   - message: the message's range in `block`.
    ///   - first: the range in `block` of an earlier CPG multicast message that has been fully decoded.
    /// - Returns: the payload's range in `block`, if both messages have the same sender and group. Otherwise `nil`, and
    ///   the message must be fully decoded.
    static func payload(of message: Range<Int>, like first: Range<Int>, in block: ArraySlice<UInt8>) -> Range<Int>? {
        guard message.count >= Layout.headSize, first.count >= Layout.headSize else { return nil }
        let start = block.startIndex
        let length: UInt32? = block.withUnsafeBytes { bytes in
            let message = UnsafeRawBufferPointer(
                rebasing: bytes[message.lowerBound - start..<message.upperBound - start])
            let first = UnsafeRawBufferPointer(rebasing: bytes[first.lowerBound - start..<first.upperBound - start])
            // The first two bytes show the byte order. Messages in the opposite order take the slow path.
            guard message[0] == 1, message[1] == 0,
                Layout.fixedFields.allSatisfy({ Self.isSame($0, in: message, as: first) })
            else { return nil }
            return UInt32(littleEndian: message.loadUnaligned(fromByteOffset: Layout.countField, as: UInt32.self))
        }
        guard let length, let count = Int(exactly: length), count <= message.count - Layout.headSize else { return nil }
        let place = message.lowerBound + Layout.headSize
        return place..<place + count
    }

    /// Returns whether two messages have the same bytes in the range `field`. Compares eight bytes at a time.
    private static func isSame(
        _ field: Range<Int>, in message: UnsafeRawBufferPointer, as first: UnsafeRawBufferPointer
    ) -> Bool {
        var place = field.lowerBound
        while place + 8 <= field.upperBound {
            let word = message.loadUnaligned(fromByteOffset: place, as: UInt64.self)
            if word != first.loadUnaligned(fromByteOffset: place, as: UInt64.self) { return false }
            place += 8
        }
        return (place..<field.upperBound).allSatisfy { message[$0] == first[$0] }
    }
}

extension [UInt8] {
    fileprivate mutating func put(_ number: UInt32, at place: Int) {
        withUnsafeMutableBytes { $0.storeBytes(of: number.littleEndian, toByteOffset: place, as: UInt32.self) }
    }
}

/// Consecutive CPG messages from one process to its group, which arrived packed together in one frame. They all have
/// the same local recipients, so the recipients are determined only once, for the first message.
struct DeliveryBatch {
    /// The bytes of the received frame that contains the messages.
    let block: ArraySlice<UInt8>
    /// The range of the batch's first message in `block`.
    let first: Range<Int>
    private(set) var count = 1
    /// The messages to deliver; `nil` if no local process receives them.
    private(set) var delivery: GroupDelivery?
    let processIDs: [UInt32]

    /// Starts a batch with its first message.
    ///
    /// - Parameters:
    ///   - first: the range of the first message in its frame.
    ///   - message: the decoded first message.
    ///   - asked: the effects that `ProcessGroups` returned for it.
    /// - Returns: `nil` if each message must be handled individually.
    init?(
        beginningWith first: Range<Int>, in block: ArraySlice<UInt8>, _ message: CPGMessage,
        _ asked: [ProcessGroups.Effect]
    ) {
        guard case .multicast(_, _, let payload) = message else { return nil }
        switch asked.first {
        case nil: processIDs = []
        case .deliverMessages(let processIDs, var delivery) where asked.count == 1:
            delivery.payloads = ByteStrings(in: block)
            delivery.payloads.append(payload.indices)
            self.delivery = delivery
            self.processIDs = processIDs
        case .multicast, .multicastBatch, .deliver, .deliverMessages, .deliverFragment, .pacemakerGroupChanged, .report:
            return nil
        }
        self.first = first
        self.block = block
    }

    /// Adds the message at `range` in `block` to the batch, if it has the same sender and group as the first message.
    /// Returns whether it was added.
    mutating func take(_ range: Range<Int>) -> Bool {
        guard let payload = CPGMessage.payload(of: range, like: first, in: block) else { return false }
        delivery?.payloads.append(payload)
        count += 1
        return true
    }
}
