package import Basics

/// What the token proves about the other node of a two-node cluster. A witness bases its leases on this.
package struct RingPairing: Sendable {
    package struct Visit: Sendable, Equatable {
        package let ring: UInt64
        package let at: Instant
    }

    /// The sequence number of the last ring of several nodes whose token arrived here, and when it last arrived. This
    /// includes rings that were never installed.
    package let lastShared: Visit?
    /// A time after which the other node has certainly seen the token, or `nil` unless that ring is operational.
    package let confirmedAt: Instant?
    /// The operational ring, if this node is its only member.
    package let aloneIn: RingID?

    init(_ ring: RingProtocol) {
        let (isOperational, isShared) = (ring.state == .operational, ring.ringMembers.count > 1)
        lastShared = ring.token.lastShared
        confirmedAt = isOperational && isShared ? ring.token.previouslySeenAt : nil
        aloneIn = isOperational && !isShared ? ring.currentRing : nil
    }
}
