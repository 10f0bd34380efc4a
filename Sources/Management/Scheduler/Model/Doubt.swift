import CIBReading

/// A node on which a resource is not known to run, but may: see `ResourceHold.isInDoubt`.
///
/// The resource counts as stopped there, so a healthy copy elsewhere and its dependents are not disturbed. The node gets
/// a stop of its own (`Task.cleanupStop`).
///
/// Invariant: the resource is not started, promoted or migrated until that stop has succeeded.
struct Doubt: Sendable {
    let resource: ResourceIndex
    let node: NodeIndex
    /// Whether the node holds the resource, or only suspects it.
    let isHeld: Bool
    /// Whether only the source of a migration knows of it.
    var isImplied = false
    /// The entry of the stop that has failed there, if one has.
    var failedStop: RecordedOperation?
    /// What keeps the stop from running now, if anything does.
    var obstacle: HeldBackResource.Obstacle?
}

/// A resource that cannot start, because it may be running where the cluster cannot stop it now.
package struct HeldBackResource: Sendable, Equatable {
    package enum Obstacle: Sendable, Equatable {
        /// The stop has failed, with this exit reason, which may be empty.
        case stopFailed(String)
        /// The resource or the node is in maintenance mode, or the resource is unmanaged.
        case maintenance
        /// The resource is blocked on another node.
        case blocked
        /// The node, or one that may still be sending the resource there, must be fenced first.
        case fencing
    }

    /// Its ID, with an instance number only in a globally unique clone.
    package let name: String
    package let node: String
    /// Whether that node has started it or seen it running.
    package let isHeld: Bool
    package let obstacle: Obstacle
}
