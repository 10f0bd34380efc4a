/// A 64-bit hash that is the same on every host and in every version, unlike the standard library's hash values.
///
/// It detects accidental differences. It is not cryptographic and offers no protection against an attacker.
///
/// - Source: Fowler, Noll, Vo and Eastlake, "The FNV Non-Cryptographic Hash Algorithm" (FNV-1a).
package struct FNV1a: Sendable {
    package var value: UInt64 = 0xCBF2_9CE4_8422_2325

    package init() {}

    package init(_ bytes: some Sequence<UInt8>) { add(bytes) }

    package mutating func add(_ bytes: some Sequence<UInt8>) {
        // A fast path for contiguous bytes, because every message is hashed and this generic code is not specialized.
        if bytes.withContiguousStorageIfAvailable({ add(UnsafeRawBufferPointer($0)) }) != nil { return }
        for byte in bytes { mix(byte) }
    }

    private mutating func add(_ bytes: UnsafeRawBufferPointer) { for byte in bytes { mix(byte) } }

    private mutating func mix(_ byte: UInt8) { value = (value ^ UInt64(byte)) &* 0x100_0000_01B3 }

    /// Adds a number in little-endian byte order.
    package mutating func add(_ number: some FixedWidthInteger) {
        withUnsafeBytes(of: number.littleEndian) { bytes in for byte in bytes { mix(byte) } }
    }
}
