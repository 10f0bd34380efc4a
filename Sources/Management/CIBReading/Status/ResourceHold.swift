/// What a node's inventory knows about a resource after an operation, whatever the agent has answered.
///
/// Each history entry that a Lockstep executor writes has it as the attribute `hold`. Entries of Pacemaker and of
/// release 1.0.0 have none, and neither do those of fence devices and remote connections.
///
/// Invariants:
///
/// - Only a successful stop, fencing or a reboot ends a hold (`isHeld`).
/// - Only a resource that a node holds can get it fenced.
///
/// - Source: docs/explanation/guarantees.md, "What a node holds".
package enum ResourceHold: String, Sendable {
    /// The node has nothing to stop.
    case none
    /// The node has neither started the resource nor seen it running, but its agent has failed instead of saying so.
    case suspected
    /// The node holds the resource, but it does not seem to run: a probe has not found it, it has migrated away, or it
    /// is about to arrive.
    case unseen
    /// The node has started the resource, or seen it running.
    case started
    /// The same, and it is promoted.
    case promoted

    package static let attribute = "hold"

    /// Whether the resource must be stopped on this node, or the node fenced, before it may start elsewhere.
    package var isHeld: Bool { self != .none && self != .suspected }

    /// Whether the resource is not known to run, but needs a stop nevertheless.
    package var isInDoubt: Bool { self == .suspected || self == .unseen }
}
