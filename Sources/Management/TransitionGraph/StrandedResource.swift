package import Basics

/// A resource that should run, but has no node left because of its own failures, or only nodes on which the link of its
/// address is dead. The controller retries it.
///
/// - Source: docs/explanation/recovery.md, "Retries".
package struct StrandedResource: Sendable, Equatable {
    /// A failure that bans the resource from a node.
    package struct Ban: Sendable, Equatable {
        package var node: String
        /// When the operation failed, by that node's clock.
        package var failedAt: WallTime
        /// Whether the resource has been stopped there. Until then, the failure must stay in the history.
        package var isStopped: Bool
        /// Whether clearing it would move running resources that the resource is colocated with.
        package var movesOthers: Bool

        package init(node: String, failedAt: WallTime, isStopped: Bool, movesOthers: Bool = false) {
            (self.node, self.failedAt, self.isStopped, self.movesOthers) = (node, failedAt, isStopped, movesOthers)
        }
    }

    /// The primitive's ID, without an instance number unless it is part of a globally unique clone.
    package var id: String
    /// Never empty.
    package var bans: [Ban]
    /// Whether it is running, but behind a dead link. Only the scheduler needs this, so it is not part of the XML.
    package var isRunning: Bool

    package init(id: String, bans: [Ban], isRunning: Bool = false) {
        (self.id, self.bans, self.isRunning) = (id, bans, isRunning)
    }
}
