package import Basics
package import Totem

/// A record of a message sent or delivered on the ring, or of a membership change. Tests use these records to verify
/// the ring's delivery guarantees.
package enum RingObservation: Sendable, Equatable {
    /// A service submitted a message to the ring.
    case sent(digest: UInt64, Guarantee, PackedRing.Lane)
    /// The ring delivered a message to the services.
    case delivered(digest: UInt64, from: NodeID)
    case configurationChanged(RingConfiguration)

    /// Returns a hash that identifies a message.
    static func digest(of head: some Sequence<UInt8>, _ tail: ArraySlice<UInt8> = []) -> UInt64 {
        var digest = FNV1a(head)
        digest.add(tail)
        return digest.value
    }
}
