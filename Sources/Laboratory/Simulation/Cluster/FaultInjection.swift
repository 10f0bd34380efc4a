internal import Basics

/// Additional faults and load for the messaging layer, on top of the basic random faults. They are chosen from the
/// seed.
struct FaultInjection {
    /// Whether nodes also send test messages with Totem's "safe" delivery guarantee, which no real service uses.
    var sendsProbes = false
    /// Some messages span many packets, so that the ring can change in the middle of one.
    var longMessages: LongMessages?
    /// The network replays old packets and delivers truncated or random ones.
    var repeatsOldPackets = false
    /// An attacker forges packets. Only two properties are then checked: no node crashes, and all nodes form one ring
    /// again after the attack.
    var forgesPackets = false
    /// A killed daemon restarts immediately, before the other nodes notice.
    var restartsAtOnce = false
    /// Writing the ring sequence number to disk takes up to three token timeouts.
    var hasSlowDisks = false
    /// The initial ring sequence number on all disks: 0, just below the 32-bit limit, or a quarter of the 64-bit range.
    var firstRingSequence: UInt64 = 0

    /// Each node has so many clients that the list of them does not fit in one packet.
    var hasManyClients = false
    /// Packets sent to a paused node are dropped, as for a paused virtual machine.
    var dropsPacketsWhilePaused = false

    struct LongMessages {
        /// The maximum size, in bytes.
        var limit: Int
        /// The fraction of all messages that are long.
        var share: Double
    }

    /// Chooses the faults at random. If `isDisabled` is true, none are chosen.
    init(isDisabled: Bool, _ generator: inout SeededGenerator) {
        if isDisabled { return }
        sendsProbes = generator.chance(0.5)
        if generator.chance(0.25) { longMessages = LongMessages(limit: 200_000, share: 0.05) }
        repeatsOldPackets = generator.chance(0.4)
        forgesPackets = generator.chance(0.1)
        restartsAtOnce = generator.chance(0.3)
        hasSlowDisks = generator.chance(0.2)
        if generator.chance(0.3) { firstRingSequence = [UInt64(UInt32.max) - 20, UInt64.max / 4][generator.below(2)] }
        // Use a copy of the generator, so that existing seeds still produce the same runs.
        var copy = generator
        hasManyClients = copy.chance(0.1)
        // A ring change can then interrupt the client list as well as a message.
        if hasManyClients { longMessages = LongMessages(limit: 1_000_000, share: 0.2) }
        dropsPacketsWhilePaused = copy.chance(0.3)
    }

    var hasNetworkAttacker: Bool { repeatsOldPackets || forgesPackets }
}
