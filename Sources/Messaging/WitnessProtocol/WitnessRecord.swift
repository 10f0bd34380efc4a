package import Basics

/// All that a witness stores for one cluster. See docs/how-to/witness.md.
package struct WitnessRecord: Sendable, Hashable {
    /// Grows with every write, so that a node notices a witness that has gone back in time.
    package var version: UInt64
    /// A random number that identifies the run of the daemon that wrote the record.
    package var author: UInt64
    /// The only node that may run the cluster alone, or `nil` if the record is open, so that either node may claim it.
    package var owner: NodeID?
    /// Set by the node that is not the owner once it has stopped all its resources. The value is the sequence number of
    /// the last ring that the two nodes shared.
    package var stoppedAfterRing: UInt64?
    /// Set by the witness if it finds that the record's file is a copy, such as one from a backup. Nodes never set it.
    package var isRestored: Bool

    package init(
        version: UInt64, author: UInt64, owner: NodeID?, stoppedAfterRing: UInt64? = nil, isRestored: Bool = false
    ) {
        self.version = version
        self.author = author
        self.owner = owner
        self.stoppedAfterRing = stoppedAfterRing
        self.isRestored = isRestored
    }
}

/// A request to a witness, which is a durable compare-and-swap register without a clock. Its reply is always the
/// record that it holds afterwards, or `nil` if it has none.
///
/// Requests may be lost, repeated or delayed for any time.
package enum WitnessRequest: Sendable, Hashable {
    case read
    /// Replaces the record if it is exactly the given one. `nil` stands for no record.
    case replace(WitnessRecord?, with: WitnessRecord)

    /// Returns the record that a witness must hold, on disk, before it replies to this request.
    package func applied(to current: WitnessRecord?) -> WitnessRecord? {
        if case .replace(let expected, let new) = self, expected == current { new } else { current }
    }
}

/// What a node keeps on its own disk about the witness.
package struct WitnessMemory: Sendable, Hashable {
    /// The highest version of the record that the node has seen.
    package var version: UInt64
    /// Whether the node may claim the record. This is false until it has the same CIB as its peer, and after it has
    /// handed the cluster over in a clean shutdown.
    package var mayClaim: Bool
    /// A digest of the witness settings to which `mayClaim` applies.
    package var settings: UInt32

    package init(version: UInt64 = 0, mayClaim: Bool = false, settings: UInt32 = 0) {
        self.version = version
        self.mayClaim = mayClaim
        self.settings = settings
    }

    /// Returns the memory with which a daemon starts. If its settings have changed, it may not claim, because its peer
    /// may still be running with a longer watchdog timeout or another witness.
    package func forSettings(_ digest: UInt32) -> WitnessMemory {
        WitnessMemory(version: version, mayClaim: mayClaim && digest == settings, settings: digest)
    }
}
