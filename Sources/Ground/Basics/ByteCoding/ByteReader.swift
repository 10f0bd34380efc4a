/// An error in a binary message, with its position.
package struct DecodingFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package var message: String
    /// The position in bytes from the start of the message.
    package var offset: Int

    package init(message: String, offset: Int) {
        self.message = message
        self.offset = offset
    }

    package var description: String { "\(message) at byte \(offset)" }
}

/// Reads untrusted binary data, checking every length against the remaining bytes.
///
/// The throwing methods decode what `ByteWriter` wrote. The decoders for Corosync's formats build on `integer` and
/// `take`.
package struct ByteReader: Sendable {
    @usableFromInline let bytes: ArraySlice<UInt8>
    @usableFromInline var position: Int

    @inlinable package init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
        position = bytes.startIndex
    }

    /// The number of bytes read so far.
    @inlinable package var offset: Int { position - bytes.startIndex }
    @inlinable package var remainingCount: Int { bytes.endIndex - position }
    @inlinable package var remaining: ArraySlice<UInt8> { bytes[position...] }

    @usableFromInline package func failure(_ message: String) -> DecodingFailure {
        DecodingFailure(message: message, offset: offset)
    }

    /// Reads an integer in the given byte order. Returns `nil`, consuming nothing, if too few bytes remain.
    ///
    /// Inlinable so that it is specialized in other modules, which read thousands of numbers.
    @inlinable package mutating func integer<Number: FixedWidthInteger & BitwiseCopyable>(isBigEndian: Bool) -> Number?
    {
        guard remainingCount >= MemoryLayout<Number>.size else { return nil }
        let start = offset
        position += MemoryLayout<Number>.size
        let raw = bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: start, as: Number.self) }
        return isBigEndian ? Number(bigEndian: raw) : Number(littleEndian: raw)
    }

    /// Reads `count` bytes. Returns `nil`, consuming nothing, if `count` is negative or too few bytes remain.
    @inlinable package mutating func take(_ count: Int) -> ArraySlice<UInt8>? {
        guard count >= 0, count <= remainingCount else { return nil }
        position += count
        return bytes[position - count..<position]
    }

    /// Reads a little-endian integer.
    @inlinable package mutating func read<Number: FixedWidthInteger & BitwiseCopyable>(
        _: Number.Type = Number.self
    ) throws(DecodingFailure) -> Number {
        if let number: Number = integer(isBigEndian: false) { return number }
        throw failure("the message ends inside a \(MemoryLayout<Number>.size)-byte number")
    }

    package mutating func readFlag() throws(DecodingFailure) -> Bool {
        switch try read(UInt8.self) {
        case 0: return false
        case 1: return true
        case let other: throw failure("expected a flag (0 or 1), found \(other)")
        }
    }

    package mutating func readText() throws(DecodingFailure) -> String {
        let length = try read(UInt32.self)
        guard let count = Int(exactly: length), count <= remainingCount else {
            throw failure("a string of \(length) bytes extends past the end of the message")
        }
        guard let text = try? UTF8Span(validating: bytes[position..<position + count].span) else {
            throw failure("a string is not UTF-8")
        }
        position += count
        return String(copying: text)
    }

    package mutating func readOptionalText() throws(DecodingFailure) -> String? {
        try readFlag() ? try readText() : nil
    }

    package mutating func readDuration() throws(DecodingFailure) -> Duration { .nanoseconds(try read(Int64.self)) }

    /// Reads the element count that precedes a list. Each element takes at least `size` bytes. Throws if the remaining
    /// data is too short for that many elements, so that a forged count cannot cause a large allocation.
    package mutating func readCount(eachAtLeast size: Int) throws(DecodingFailure) -> Int {
        let number = try read(UInt32.self)
        guard let count = Int(exactly: number), count <= remainingCount / size else {
            throw failure("\(number) elements extend past the end of the message")
        }
        return count
    }

    package mutating func readList<Element>(
        eachAtLeast size: Int = 1, _ body: (inout ByteReader) throws(DecodingFailure) -> Element
    ) throws(DecodingFailure) -> [Element] {
        let count = try readCount(eachAtLeast: size)
        var elements: [Element] = []
        for _ in 0..<count { elements.append(try body(&self)) }
        return elements
    }

    package func expectEnd() throws(DecodingFailure) {
        guard position == bytes.endIndex else { throw failure("\(remainingCount) extra bytes") }
    }
}
