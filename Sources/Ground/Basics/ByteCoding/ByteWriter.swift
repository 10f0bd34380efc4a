/// Encodes messages between Lockstep daemons. Numbers are little-endian, and strings and lists have a length prefix.
///
/// Corosync's formats differ in byte order, alignment and padding, so `Totem` and `Messaging` have their own encoders.
package struct ByteWriter: Sendable {
    @usableFromInline package internal(set) var bytes: [UInt8] = []

    package init() {}

    @inlinable package mutating func write(_ number: some FixedWidthInteger) {
        withUnsafeBytes(of: number.littleEndian) { bytes.append(contentsOf: $0) }
    }

    /// Writes bytes as they are, without a length prefix.
    package mutating func append(_ raw: [UInt8]) { bytes.append(contentsOf: raw) }

    package mutating func write(_ flag: Bool) { bytes.append(flag ? 1 : 0) }

    /// Writes a string as a 32-bit length followed by its UTF-8 bytes.
    ///
    /// - Precondition: the string is shorter than 4 GiB, which every parser guarantees.
    package mutating func write(_ text: String) {
        let utf8 = text.utf8
        write(UInt32(utf8.count))
        bytes.append(contentsOf: utf8)
    }

    package mutating func write(_ text: String?) {
        write(text != nil)
        if let text { write(text) }
    }

    package mutating func write(_ duration: Duration) { write(duration.nanoseconds) }

    package mutating func writeList<Element>(_ elements: [Element], _ body: (inout ByteWriter, Element) -> Void) {
        write(UInt32(clamping: elements.count))
        for element in elements { body(&self, element) }
    }
}
