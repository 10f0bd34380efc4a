import Basics
import CIB
import CIBReading
import Executor
import XMLTree

/// Holds back the applications whose data this node is supposed to have, but cannot have.
///
/// A node's own copy of the CIB is on the same disk as such data. If that copy did not know that an application stays on this node,
/// then the disk is not the one on which the application has run.
enum MissingData {
    /// Returns the changes to make when another member's CIB has replaced this node's. They precede its `JoinReport`, for
    /// which the scheduler waits.
    ///
    /// - Parameters:
    ///   - former: The configuration that this node had.
    ///   - inventory: What this node runs. An application that it has started itself has its data.
    static func holds(after former: XMLElement, _ inventory: Inventory, in cluster: ClusterView) -> [CIBOperation] {
        func ownHomes(in configuration: XMLElement) -> [DataHome] {
            DataHome.all(in: configuration).filter { NodeName($0.node).matches(cluster.settings.nodeName) }
        }
        let known = ownHomes(in: former).filter { $0.hold == nil }.map(\.id)
        return ownHomes(in: cluster.document.configuration).filter {
            $0.hold == nil && !known.contains($0.id) && !inventory.contains($0.resource)
        }.map { .modify($0.newHold, in: .section(.constraints), allowsCreation: true) }
    }
}
