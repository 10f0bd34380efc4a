package import Basics

/// A failed check and the simulated time at which it failed.
package struct Violation: Sendable, Equatable, CustomStringConvertible {
    /// The properties that the simulator checks.
    package enum Promise: String, Sendable, CaseIterable {
        /// Messages are delivered once, unmodified, only from members, and in each sender's order.
        case integrity
        /// Any two nodes deliver their common messages in the same order.
        case agreedOrder = "agreed order"
        /// Nodes that move to the next configuration together have delivered the same messages in the previous one.
        case virtualSynchrony = "virtual synchrony"
        /// A sender receives its own messages unless it leaves or fails.
        case selfDelivery = "self delivery"
        /// A ring delivers only messages that a member sent, each once and in the order in which they were sent.
        case basicDelivery = "basic delivery"
        /// Totem reports each ring change as a transitional configuration followed by a regular one, and delivers no
        /// message while a node is outside any ring.
        case configurationChanges = "configuration changes"
        /// A message is delivered after all messages that its sender had delivered before sending it.
        case causalOrder = "causal order"
        /// If any node delivers a message with Totem's "safe" guarantee, every other member of that ring also delivers
        /// it, unless that member fails.
        case safeDelivery = "safe delivery"
        /// All members of a ring agree on its membership and on each member's previous ring. Ring sequence numbers only
        /// increase.
        case membership
        /// A ring ID is never reused.
        case uniqueRings = "unique rings"
        /// Two partitions are never quorate at once.
        case oneQuorum = "one quorum"
        /// After the faults stop, all nodes form one quorate ring and agree on the groups within a time limit.
        case convergence
        /// A ring of healthy nodes survives bounded packet loss, delay and reordering.
        case noFalseAlarm = "no false alarm"
        /// While one node can exchange packets with all the others, and during a short outage, no member leaves and no resource stops.
        case brokenPathsAreBridged = "broken paths are bridged"
        /// If a majority of the nodes can form a ring, the others do not keep disturbing it.
        case majorityKeepsRing = "majority keeps ring"
        /// A resource runs on one node at a time.
        case oneActive = "one active"
        /// Resources are not recovered from an unclean node until its fencing is confirmed.
        case fencingFirst = "fencing first"
        /// No node counts as fenced by its watchdog before it has been reset.
        case fencedMeansOff = "fenced means off"
        /// A healthy node is never fenced.
        case noNeedlessFencing = "no needless fencing"
        /// No node is fenced for a resource that it has never run or whose agent it cannot launch, and a refresh restarts
        /// nothing that is healthy.
        case restraint
        /// The crash of a quiet daemon that is restarted at once costs no node, and restarts no resource.
        case harmlessCrash = "harmless crash"
        /// A resource is stopped with its own timeout, even after it has been deleted.
        case stoppedAsDefined = "stopped as defined"
        /// No node runs more live migrations at a time than `migration-limit` allows.
        case actionLimits = "action limits"
        /// No recovery waits for an action that it is not ordered after.
        case noNeedlessWaits = "no needless waits"
        /// A node is fenced only once for the same cause.
        case oneFencing = "one fencing"
        /// Failed fencing is retried until it succeeds, and the cluster then recovers fully.
        case fencingIsRetried = "fencing is retried"
        /// A frozen disk does not block fencing, resource recovery or responses to configuration changes.
        case recoveryWithoutDisk = "recovery without disk"
        /// A daemon exits only when it is shut down or killed, or when watchdog fencing requires it to reset its node.
        case noEndByItself = "no end by itself"
        /// Fail counts survive as long as any node that knew them remains in the cluster.
        case failuresRemembered = "failures remembered"
        /// All members of a group see the same membership changes.
        case sameViews = "same views"
        /// A member whose node briefly left the ring is reported as having left before it is reported as having
        /// rejoined.
        case noticedAbsence = "noticed absence"
        /// Messages are retransmitted only if they were lost.
        case noStorm = "no storm"
        /// A request from a user without a `write` ACL never changes a node's state, causes a message to another node,
        /// or reveals a value that the ACLs hide.
        case harmlessUsers = "harmless users"
        /// The response to a configuration change correctly states whether the change is durable, and which nodes'
        /// disks are failing.
        case honestAnswers = "honest answers"
        /// After the loss of a node, exactly those resources run for which `check survive` had predicted that.
        case truePredictions = "true predictions"
        /// A tool on any member predicts the plan that the DC computes.
        case samePlan = "same plan"
        /// The recorded outages and the notifications match what a client would have seen.
        case trueOutages = "true outages"
        /// After the faults stop, all nodes have the same CIB.
        case equalReplicas = "equal replicas"
        /// No multicast is larger than the group accepts.
        case messagesFit = "messages fit"
        /// A member that is hung, or uses an incompatible protocol version, does not prevent the others from recovering
        /// resources.
        case noMemberBlocks = "no member blocks"
        /// An acknowledged configuration change is never lost from the CIB.
        case durability
        /// In a quiet cluster, the status shows what really runs, and that has the configured parameters.
        case truth
        /// An exclusive AIS lock, or an open queue, has one holder at a time.
        case oneHolder = "one holder"
        /// Each fencing token of a lock is larger than all earlier ones, even after a restart of all nodes.
        case growingTokens = "growing tokens"
        /// An acknowledged checkpoint write is not lost as long as one of the daemons that had it keeps running.
        case writesSurvive = "writes survive"
        /// The same holds for a queued message, and no message is received twice.
        case messagesOnce = "messages once"
        /// After the faults stop, the AIS services work on all nodes and have the same state.
        case equalAISState = "equal AIS state"

        /// The checks that apply only with `--hard`, which adds badly timed failures and administrator actions to the
        /// simulation.
        package static let onlyInHardRuns: [Promise] = [
            .noNeedlessFencing, .oneFencing, .fencingIsRetried, .failuresRemembered, .honestAnswers,
        ]

        /// The checks that assume a fixed node list and configuration, and so do not apply with a random operator. What
        /// they protect is covered by `oneActive`, which looks only at the hosts.
        static let notWithOperator: [Promise] = onlyInHardRuns + [.oneQuorum, .fencingFirst, .fencedMeansOff]
    }

    package let promise: Promise
    package let time: Instant
    package let text: String

    package init(_ promise: Promise, at time: Instant, _ text: String) {
        self.promise = promise
        self.time = time
        self.text = text
    }

    package var description: String { "\(time) ms: \(promise.rawValue): \(text)" }
}
