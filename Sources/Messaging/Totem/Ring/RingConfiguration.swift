package import Basics

/// A membership change, which the Totem protocol calls a configuration change. Each new ring is reported in two steps:
///
/// 1. The transitional configuration lists the members that move together from this node's old ring to the new ring.
///   The last messages of the old ring are delivered after it.
/// 2. The regular configuration lists all members of the new ring.
///
/// - Source: Amir et al. 1995, section 3; Moser et al., "Extended Virtual Synchrony", 1994.
package struct RingConfiguration: Sendable, Equatable {
    package enum Kind: Sendable, Equatable { case transitional, regular }

    package var kind: Kind
    /// The ID of the new ring. A transitional configuration has the same ID as the regular configuration that follows
    /// it.
    package var ring: RingID
    /// The members of this configuration, in ascending order.
    package var members: [NodeID]
    /// The members of the old ring that left, in ascending order. Only a transitional configuration lists them.
    package var left: [NodeID]
    /// The members that were not in this node's old ring, in ascending order. Only a regular configuration lists them.
    package var joined: [NodeID]
}

/// The condition under which a message may be delivered.
///
/// - Source: Amir et al. 1995, section 3.
package enum Guarantee: Sendable, Equatable {
    /// The message is delivered once all earlier messages have been delivered.
    case agreed
    /// The message is delivered once all earlier messages have been delivered and every member is known to have
    /// received it.
    case safe
}
