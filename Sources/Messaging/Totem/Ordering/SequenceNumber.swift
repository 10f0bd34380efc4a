/// The sequence number of a message or of the token. It wraps around, so numbers are compared by their signed distance.
///
/// The comparison is valid for numbers that are less than 2^31 apart. The limited size of the `ReceiveWindow`
/// guarantees this.
package struct SequenceNumber: Hashable, Sendable, Comparable, CustomStringConvertible {
    package let rawValue: UInt32

    package init(_ rawValue: UInt32) { self.rawValue = rawValue }

    package var next: SequenceNumber { SequenceNumber(rawValue &+ 1) }
    package var previous: SequenceNumber { SequenceNumber(rawValue &- 1) }

    package func advanced(by count: Int) -> SequenceNumber {
        SequenceNumber(rawValue &+ UInt32(truncatingIfNeeded: count))
    }

    /// Returns how far `other` is ahead of this number; negative if it is behind.
    package func distance(to other: SequenceNumber) -> Int {
        Int(Int32(bitPattern: other.rawValue &- rawValue))
    }

    package static func < (left: SequenceNumber, right: SequenceNumber) -> Bool { left.distance(to: right) > 0 }

    package var description: String { String(rawValue, radix: 16) }
}
