package import Basics

/// The name of a checkpoint, lock resource, channel, queue or component. It consists of arbitrary bytes, like `SaNameT`.
package struct AISName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The longest name, in bytes. `SaNameT` holds 256 bytes, but OpenSAF's extended names can be this long.
    package static let lengthLimit = 2048

    package let bytes: [UInt8]

    package init(_ text: String) { bytes = Array(text.utf8) }

    /// Decodes a name.
    ///
    /// - Throws: `DecodingFailure` if the name is longer than `lengthLimit`.
    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        bytes = try reader.readBytes()
        guard bytes.count <= Self.lengthLimit else { throw reader.failure("a name has \(bytes.count) bytes") }
    }

    package func write(to writer: inout ByteWriter) { writer.writeBytes(bytes) }

    /// The name as text. Invalid UTF-8 is replaced.
    package var description: String { String(decoding: bytes, as: UTF8.self) }

    // Names can be long and have a long common prefix, so they are hashed and compared in blocks instead of by the byte.

    package func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }

    package static func < (left: AISName, right: AISName) -> Bool {
        let (one, other) = (left.bytes.span.bytes, right.bytes.span.bytes)
        var offset = 0
        while offset + 8 <= min(one.byteCount, other.byteCount),
            one.unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self)
                == other.unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self)
        { offset += 8 }
        return left.bytes[offset...].lexicographicallyPrecedes(right.bytes[offset...])
    }
}

extension ByteReader {
    /// Reads a byte string that has a 32-bit length prefix.
    package mutating func readBytes() throws(DecodingFailure) -> [UInt8] {
        let count = try readCount(eachAtLeast: 1)
        return Array(take(count) ?? [])
    }
}

extension ByteWriter {
    /// Writes a byte string with a 32-bit length prefix.
    package mutating func writeBytes(_ string: [UInt8]) {
        write(UInt32(clamping: string.count))
        append(string)
    }
}
