internal import Basics
internal import Totem

// Support for checkers that verify the ring's delivery guarantees.
extension MessagingNode {
    /// Starts recording the messages that the services send to the ring and receive from it, for tests.
    /// `takeObservations` returns the recording.
    package mutating func observeRing() { observations = [] }

    package mutating func takeObservations() -> [RingObservation] {
        guard let taken = observations, !taken.isEmpty else { return [] }
        observations = []
        return taken
    }

    /// Builds a test message that all services ignore, because it is addressed to a Totem group name that none of them
    /// uses.
    static func probe(_ payload: [UInt8]) -> [UInt8] {
        GroupAddress.prefix(for: Array("lockstep.probe".utf8)) + payload
    }

    mutating func observeSending(_ run: MessageBatch, _ guarantee: Guarantee, _ lane: PackedRing.Lane) {
        guard observations != nil else { return }
        for index in 0..<run.count {
            let digest = RingObservation.digest(of: run.head(index), run.payloads[index])
            observations?.append(.sent(digest: digest, guarantee, lane))
        }
    }

    mutating func observeDelivery(_ message: ArraySlice<UInt8>, from sender: NodeID) {
        observations?.append(.delivered(digest: RingObservation.digest(of: message), from: sender))
    }
}
