/// The packing header of a frame: the lengths of its messages, and whether the first and last are fragments.
///
/// - Source: `struct totempg_mcast` in Corosync 3: version, type, fragmented, continuation and count, followed by the
///   length of each message and then the messages.
struct PackedFrame: Sendable, Equatable {
    static let fixedSize = 8
    static let lengthSize = 2

    /// If the last message in this frame continues in a later frame, the number of this fragment of it. Otherwise 0.
    var fragment: UInt8
    /// If the first message in this frame began in an earlier frame, the number of that message's previous fragment.
    /// Otherwise 0.
    var continuation: UInt8
    /// The length of each message in bytes.
    var lengths: [Int]
    /// The index in the frame at which the message data starts, after the packing header.
    var dataStart: Int

    /// Parses the header, and checks that the message lengths add up to the rest of the frame.
    init(_ frame: ArraySlice<UInt8>, order: ByteOrder) throws(WireFailure) {
        var cursor = frame.startIndex
        guard frame.count >= Self.fixedSize else {
            throw WireFailure(.truncated, field: "the packing header", offset: frame.count)
        }
        fragment = frame[cursor + 4]
        continuation = frame[cursor + 5]
        let count = Int(Self.uint16(frame, cursor + 6, order))
        cursor += Self.fixedSize
        guard frame.endIndex - cursor >= count * Self.lengthSize else {
            throw WireFailure(.truncated, field: "the list of message lengths", offset: frame.count)
        }
        lengths = []
        lengths.reserveCapacity(count)
        var total = 0
        for _ in 0..<count {
            let length = Int(Self.uint16(frame, cursor, order))
            lengths.append(length)
            total += length
            cursor += Self.lengthSize
        }
        guard total == frame.endIndex - cursor else {
            throw WireFailure(
                .inconsistent, field: "the list of message lengths", offset: cursor - frame.startIndex)
        }
        dataStart = cursor
    }

    private static func uint16(_ bytes: ArraySlice<UInt8>, _ index: Int, _ order: ByteOrder) -> UInt16 {
        let (first, second) = (UInt16(bytes[index]), UInt16(bytes[index + 1]))
        return order == .little ? second << 8 | first : first << 8 | second
    }

    /// Appends a packing header. The caller then appends the messages.
    static func append(fragment: UInt8, continuation: UInt8, lengths: [UInt16], to frame: inout [UInt8]) {
        frame.append(contentsOf: [0, 0, 0, 0, fragment, continuation])
        append(UInt16(clamping: lengths.count), to: &frame)
        for length in lengths { append(length, to: &frame) }
    }

    private static func append(_ value: UInt16, to frame: inout [UInt8]) {
        frame.append(UInt8(truncatingIfNeeded: value))
        frame.append(UInt8(truncatingIfNeeded: value >> 8))
    }
}
