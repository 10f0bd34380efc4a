package import Basics

/// The limits that the timeouts in corosync.conf impose on watchdog fencing. The messaging layer derives them in
/// `WatchdogTimeouts`.
package struct WatchdogLimits: Sendable, Equatable {
    /// The hardware watchdog's timeout (`watchdog_timeout` in corosync.conf).
    package var timeout: Duration
    /// The lowest `stonith-watchdog-timeout` that is accepted.
    package var shortestSetting: Duration
    /// The minimum time to wait for a lost node's watchdog to reset it, counted from the moment a membership forms
    /// without that node. A lower `stonith-watchdog-timeout` cannot shorten this wait.
    package var shortestWait: Duration
    /// Whether a witness decides when a lost node has been reset. `stonith-watchdog-timeout` then only enables that.
    package var hasWitness = false

    package init(timeout: Duration, shortestSetting: Duration, shortestWait: Duration) {
        self.timeout = timeout
        self.shortestSetting = shortestSetting
        self.shortestWait = shortestWait
    }

    /// Creates the limits of a pair with a witness, whose winner waits for `takeover`.
    package init(timeout: Duration, witnessTakeover takeover: Duration) {
        self.init(timeout: timeout, shortestSetting: timeout * 2, shortestWait: takeover)
        hasWitness = true
    }
}

/// The properties of this node's partition (its Totem ring) that watchdog fencing depends on.
package struct FencingPartition: Sendable, Equatable {
    let ring: RingID
    /// The names of all nodes in the ring, including those whose resource manager has not joined.
    let nodes: [String]
    /// Whether this partition has so many votes that no other can be quorate. Only then is a lost node certain to stop
    /// pinging its watchdog.
    let hasMajority: Bool
    let witness: WitnessStanding?

    package init(_ view: QuorumView, names: [String]) {
        ring = view.ring
        nodes = names
        // With `two_node`, even a minority of the votes is quorate.
        let hasMostVotes = view.votes * 2 > view.expectedVotes && view.expectedVotes - view.votes < view.quorum
        hasMajority = view.witness.map { $0 != .lost } ?? hasMostVotes
        witness = view.witness
    }
}

/// The watchdog fencing that this node is timing: for each target, it waits until the target's watchdog must have reset
/// it.
///
/// A wait counts only while this node stays in the same Totem ring and that ring has a majority. Between two rings, the
/// target may have regained quorum and pinged its watchdog.
struct WatchdogWaits: Sendable {
    private var partition: FencingPartition?
    private var steps: [FencingStep] = []

    var hasMajority: Bool { partition?.hasMajority ?? false }

    /// Whether a witness has established that the other node of this pair runs no resources.
    var isPeerDown: Bool { partition?.witness?.isPeerDown == true }

    var hasWitness: Bool { partition?.witness != nil }

    /// Starts to wait for the step's target.
    ///
    /// - Parameter objection: Why the wait would prove nothing, if that is already known.
    mutating func begin(_ step: FencingStep, objection: String?) -> [Fencer.Effect] {
        guard hasMajority else { return [Self.giveUp(step)] }
        if let objection { return [.reportStep(step.id, .failed(reason: objection))] }
        steps.append(step)
        return [.arm(.reset(step.id), after: step.timeout)]
    }

    mutating func partitionChanged(_ new: FencingPartition) -> [Fencer.Effect] {
        defer { partition = new }
        guard new.hasMajority else {
            defer { steps = [] }
            return steps.flatMap { [.cancel(.reset($0.id)), Self.giveUp($0)] }
        }
        return new.ring == partition?.ring ? [] : steps.map { .arm(.reset($0.id), after: $0.timeout) }
    }

    mutating func timerFired(_ id: FencingStep.ID, _ context: FencerContext) -> [Fencer.Effect] {
        guard let index = steps.firstIndex(where: { $0.id == id }) else { return [] }
        // With a witness, the time alone proves nothing.
        if partition?.witness == .undecided || partition?.witness == .won {
            return [.arm(.reset(id), after: steps[index].timeout)]
        }
        return [.reportStep(id, result(of: steps.remove(at: index), context))]
    }

    private func result(of step: FencingStep, _ context: FencerContext) -> FencingStep.Result {
        let present = context.incarnation(of: step.target)
        if step.targetIncarnation.isSpared(at: present) {
            return .unable(reason: "\(step.target) has rejoined the cluster")
        }
        guard present == nil, partition?.nodes.contains(step.target) == false else {
            return .failed(reason: "\(step.target) is still running; its watchdog has not reset it")
        }
        // A node that was asked to reset itself may have shut down instead.
        return context.holdings.objectionToWatchdog(of: step.target, hasWitness: hasWitness).map { .failed(reason: $0) }
            ?? .succeeded
    }

    private static func giveUp(_ step: FencingStep) -> Fencer.Effect {
        .reportStep(step.id, .unable(reason: noMajority))
    }

    static let noMajority = "watchdog fencing requires more than half of the votes"
}
