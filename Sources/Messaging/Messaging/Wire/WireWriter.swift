package import Basics

/// Encodes a message in little-endian byte order, as Corosync does on a little-endian host.
///
/// The buffer is zero-filled in advance, so padding costs nothing.
package struct WireWriter {
    private var room: [UInt8]
    /// Bytes written so far.
    package private(set) var count = 0

    /// Creates an empty writer. `capacity` is the expected size in bytes; the actual size may be larger or smaller.
    package init(capacity: Int) {
        room = []
        room.reserveCapacity(max(0, capacity))
        extend(to: capacity)
    }

    /// The bytes written so far.
    package var bytes: [UInt8] { count == room.count ? room : Array(room[..<count]) }

    /// Reserves the next `size` bytes and returns their offset.
    private mutating func claim(_ size: Int) -> Int {
        let place = count
        count += size
        if count > room.count { extend(to: max(count, 2 * room.count)) }
        return place
    }

    /// Grows the buffer to `size` bytes by appending zeros. It copies them in blocks, which is much faster than
    /// appending them one by one or as a repeated element.
    private mutating func extend(to size: Int) {
        while room.count < size {
            room.append(contentsOf: Self.zeroBlock.prefix(size - room.count))
        }
    }

    private static let zeroBlock = [UInt8](repeating: 0, count: 256)

    package mutating func uint16(_ value: UInt16) { integer(value) }
    package mutating func uint32(_ value: UInt32) { integer(value) }
    package mutating func uint64(_ value: UInt64) { integer(value) }

    private mutating func integer(_ value: some FixedWidthInteger & BitwiseCopyable) {
        let place = claim(MemoryLayout.size(ofValue: value))
        room.withUnsafeMutableBytes { $0.storeBytes(of: value.littleEndian, toByteOffset: place, as: type(of: value)) }
    }

    // These are separate overloads because a generic function, called from another module, would copy byte by byte.
    package mutating func append(_ more: [UInt8]) { more.withUnsafeBytes { put($0) } }
    package mutating func append(_ more: ArraySlice<UInt8>) { more.withUnsafeBytes { put($0) } }

    private mutating func put(_ source: UnsafeRawBufferPointer) {
        let place = claim(source.count)
        room.withUnsafeMutableBytes { target in
            UnsafeMutableRawBufferPointer(rebasing: target[place..<place + source.count]).copyMemory(from: source)
        }
    }

    package mutating func zeros(_ count: Int) {
        if count > 0 { _ = claim(count) }
    }

    /// Pads with zeros so that the next field starts at a multiple of 8 bytes after `start`.
    package mutating func align(from start: Int) {
        let remainder = (count - start) % 8
        if remainder > 0 { zeros(8 - remainder) }
    }

    /// Writes a number, padded to 8 bytes.
    package mutating func padded(_ value: UInt32) {
        uint64(UInt64(value))
    }

    /// Writes a NUL-terminated string in a field of `room` bytes.
    package mutating func text(_ text: String, room: Int) {
        let bytes = Array(text.utf8.prefix(max(0, room - 1)))
        append(bytes)
        zeros(room - bytes.count)
    }

    package mutating func ring(_ ring: RingID) {
        uint32(ring.representative.rawValue)
        uint64(ring.sequence)
    }

    package mutating func groupName(_ name: GroupName) {
        padded(UInt32(name.bytes.count))
        append(name.bytes)
        zeros(GroupName.lengthLimit - name.bytes.count)
    }
}
