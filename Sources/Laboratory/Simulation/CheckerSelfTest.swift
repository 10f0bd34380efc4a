/// A deliberate defect that the simulator can introduce to verify that its checkers detect it.
package enum CheckerSelfTest: String, Sendable, CaseIterable {
    /// Two messages are delivered to one client in the wrong order.
    case swapDeliveries = "swap-deliveries"
    /// One message is not delivered to one client.
    case loseDelivery = "lose-delivery"
    /// One message is delivered to one client twice.
    case repeatDelivery = "repeat-delivery"
    /// The checker sees a ring deliver a message that was never sent.
    case forgeDelivery = "forge-delivery"
    /// The checker does not see a ring deliver one of a node's own messages.
    case hideOwnMessage = "hide-own-message"
    /// The checker sees a ring deliver two messages in the wrong order on one node.
    case swapRingDeliveries = "swap-ring-deliveries"
    /// The checker sees a ring deliver a message after the messages that it caused.
    case delayCause = "delay-cause"
    /// The checker does not see one node's last delivery before a configuration change.
    case shortenRing = "shorten-ring"
    /// The checker does not see a transitional configuration.
    case skipTransitional = "skip-transitional"
    /// The checker sees a regular configuration with one member missing.
    case hideMember = "hide-member"
    /// Messages are sent with agreed delivery but reported to the checker as safe.
    case promiseSafety = "promise-safety"
    /// Disks acknowledge writes of the ring sequence number but lose them in the next crash.
    case forgetRingSequence = "forget-ring-sequence"
    /// One node considers a single vote enough for quorum.
    case miscountVotes = "miscount-votes"
    /// One network link stays blocked after all other faults are repaired.
    case leaveCut = "leave-cut"
    /// One node is suspended for three token timeouts.
    case suspendNode = "suspend-node"
    /// The fence device reports success without doing anything.
    case fenceNothing = "fence-nothing"
    /// Watchdogs never reset their nodes.
    case jamWatchdog = "jam-watchdog"
    /// An unclean node counts as fenced after twice the watchdog timeout, even if a quorum device can delay its reset
    /// for longer.
    case shortenWatchdogWait = "shorten-watchdog-wait"
    /// Disks acknowledge writes of the CIB but lose them in the next crash.
    case forgetDocuments = "forget-documents"
    /// The scheduler blocks while its node's disk is frozen.
    case waitForDisk = "wait-for-disk"
    /// The resource managers do not know about the reduced multicast size limit.
    case hidePayloadLimit = "hide-payload-limit"
    /// The resource managers wait an hour for an unresponsive member.
    case waitForSilentMember = "wait-for-silent-member"
    /// Requests from a user who is restricted by ACLs are executed as root.
    case trustUsers = "trust-users"
    /// One message is not delivered to one resource manager.
    case deafenManager = "deafen-manager"
}
