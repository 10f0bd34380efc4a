internal import ClusterTypes

/// What else goes wrong in a simulated world, beyond the faults that strike one by one; drawn from the seed.
struct FaultInjection {
    /// Safe messages are sent, too.
    var sendsProbes = false
    /// Some messages are as long as many packets, so that rings change in the middle of them.
    var longMessages: LongMessages?
    /// The network repeats packets that it carried long ago, and carries such that are cut short or nonsense.
    var repeatsOldPackets = false
    /// Somebody in the network makes packets that no node sent. Then only two things are promised: nobody traps, and when it ends,
    /// all nodes form one ring again.
    var forgesPackets = false
    /// A daemon that is killed comes back at once, before anybody has missed it.
    var restartsAtOnce = false
    /// The ring's number is on the disk after up to three token timeouts only.
    var hasSlowDisks = false
    /// The ring's number that all disks begin with: 0, or one before the end of 32 bits, or a quarter of 64.
    var firstRingSequence: UInt64 = 0

    /// So many programs run on each machine that a list of them does not fit into a packet.
    var hasManyPrograms = false
    /// What comes for a machine that is paused is lost, as for a virtual one: it hears nothing of what the others did meanwhile.
    var losesWhatSleepersMiss = false

    struct LongMessages {
        /// In bytes.
        var limit: Int
        /// How many of all messages are long.
        var share: Double
    }

    /// - Parameter isCalm: nothing of it.
    init(isCalm: Bool, _ generator: inout SeededGenerator) {
        if isCalm { return }
        sendsProbes = generator.chance(0.5)
        if generator.chance(0.25) { longMessages = LongMessages(limit: 200_000, share: 0.05) }
        repeatsOldPackets = generator.chance(0.4)
        forgesPackets = generator.chance(0.1)
        restartsAtOnce = generator.chance(0.3)
        hasSlowDisks = generator.chance(0.2)
        if generator.chance(0.3) { firstRingSequence = [UInt64(UInt32.max) - 20, UInt64.max / 4][generator.below(2)] }
        // Of a copy: what is drawn next stays what it was before this was added.
        var copy = generator
        hasManyPrograms = copy.chance(0.1)
        // A ring that changes then cuts the list as well as a message.
        if hasManyPrograms { longMessages = LongMessages(limit: 1_000_000, share: 0.2) }
        losesWhatSleepersMiss = copy.chance(0.3)
    }

    var actsInTheNetwork: Bool { repeatsOldPackets || forgesPackets }
}
