/// The byte order of a packet. Corosync sends in host byte order, and the receiver detects it from the magic number.
package enum ByteOrder: Sendable, Equatable {
    case little, big

    /// The byte order that Lockstep sends in on all architectures.
    static let ours = ByteOrder.little
}
