/// A deliberate defect that the simulator can introduce to verify that its checkers detect it.
package enum CheckerSelfTest: String, Sendable, CaseIterable {
    /// Two messages are delivered to one client in the wrong order.
    case swapDeliveries = "swap-deliveries"
    /// One message is not delivered to one client.
    case loseDelivery = "lose-delivery"
    /// One message is delivered to one client twice.
    case repeatDelivery = "repeat-delivery"
    /// The ring checker is told that a message was delivered although it was never sent.
    case forgeDelivery = "forge-delivery"
    /// The ring checker is not told that one of a node's own messages was delivered to it.
    case hideOwnMessage = "hide-own-message"
    /// The ring checker is notified of two deliveries on one node in the wrong order.
    case swapRingDeliveries = "swap-ring-deliveries"
    /// The ring checker is notified of a delivery late, after the deliveries of messages that were sent in response to
    /// it.
    case delayCause = "delay-cause"
    /// The ring checker is not notified of one node's last delivery before a Totem membership change.
    case shortenRing = "shorten-ring"
    /// The ring checker is not notified of one transitional configuration (the intermediate membership between two
    /// Totem rings).
    case skipTransitional = "skip-transitional"
    /// The ring checker is notified of a new Totem ring with one member missing from its member list.
    case hideMember = "hide-member"
    /// Messages are sent with Totem's "agreed" delivery guarantee, but the ring checker is told that they have the
    /// stronger "safe" guarantee.
    case promiseSafety = "promise-safety"
    /// Disks acknowledge writes of the ring sequence number but lose them in the next crash.
    case forgetRingSequence = "forget-ring-sequence"
    /// One node considers a single vote enough for quorum.
    case miscountVotes = "miscount-votes"
    /// One network link stays blocked after all other faults are repaired.
    case leaveCut = "leave-cut"
    /// No node relays packets or reports its links.
    case neverRelay = "never-relay"
    /// The membership protocol is not told what the link matrix shows.
    case ignoreMatrix = "ignore-matrix"
    /// One node is suspended for three token timeouts.
    case suspendNode = "suspend-node"
    /// The fence device reports success without doing anything.
    case fenceNothing = "fence-nothing"
    /// `check survive` is asked about a crash, but the node's BMC loses power too.
    case ignorePowerLoss = "ignore-power-loss"
    /// Watchdogs never reset their nodes.
    case jamWatchdog = "jam-watchdog"
    /// An unclean node counts as fenced after twice the watchdog timeout, even if a quorum device can delay its reset
    /// for longer.
    case shortenWatchdogWait = "shorten-watchdog-wait"
    /// One daemon exits as if it had to reset its node, although no node is fencing it.
    case exitUnfenced = "exit-unfenced"
    /// Once the quorum device's server has timed out a running node, it gives its vote to every partition.
    case voteForEveryRing = "vote-for-every-ring"
    /// The witness accepts every write, whatever its record holds.
    case acceptEveryClaim = "accept-every-claim"
    /// Disks acknowledge writes of the CIB but lose them in the next crash.
    case forgetDocuments = "forget-documents"
    /// The scheduler blocks while its node's disk is frozen.
    case waitForDisk = "wait-for-disk"
    /// The simulation lowers the maximum multicast size but does not tell the resource managers, so they send messages
    /// that are too large.
    case hidePayloadLimit = "hide-payload-limit"
    /// The resource managers wait an hour for an unresponsive member.
    case waitForSilentMember = "wait-for-silent-member"
    /// Requests from a user who is restricted by ACLs are executed as root.
    case trustUsers = "trust-users"
    /// One message is not delivered to one resource manager.
    case deafenManager = "deafen-manager"
    /// Agents report that they have stopped a service, but leave it running.
    case ignoreStops = "ignore-stops"
    /// The scheduler is not told what the nodes hold, nor how deleted resources were defined.
    case trustAgents = "trust-agents"
    /// The tools are given the CIB, but not what the DC knows in addition to it.
    case hideFacts = "hide-facts"
    /// A daemon that has crashed in a quiet cluster is restarted too late.
    case restartLate = "restart-late"
    /// The cluster is not told its `migration-limit`.
    case hideMigrationLimit = "hide-migration-limit"
    /// No outage reaches the timeline.
    case hideOutages = "hide-outages"
    /// Disks lose the reservation of fencing tokens, and clocks are reset at every start.
    case forgetTokens = "forget-tokens"
    /// One node receives a different checkpoint write than the others.
    case alterWrite = "alter-write"
    /// Some checkpoint writes and queued messages are acknowledged without being carried out.
    case dropWrites = "drop-writes"
    /// Each message is put into the queue twice.
    case repeatMessages = "repeat-messages"
}
