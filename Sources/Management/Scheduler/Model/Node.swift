import Basics

typealias NodeIndex = Index<Node>

/// A node's configuration and recorded state.
struct Node: Sendable {
    enum Kind: Sendable { case cluster, remote }

    /// The `id` of the node entry, which Pacemaker calls the node's UUID.
    let id: String
    let name: String
    let kind: Kind
    /// The score that every resource starts with on this node: the `score` of its `node` element, or -INFINITY if the
    /// node is down or shutting down.
    var score: Score
    /// The default `resource-discovery` mode on this node. It is `never` for a bundle node, where only the bundled
    /// resource is probed.
    var probeMode = ProbeMode.always
    var attributes: [String: String] = [:]
    /// The node's fail count attributes.
    var failures = FailureAttributes()
    /// The connection resource of a remote or guest node.
    var connection: ResourceIndex?
    var runningResources: [ResourceIndex] = []
    /// The node's position when all nodes are sorted bytewise by name. It is the final tie-breaker in placement.
    var nameRank: Int32 = 0
    /// The hash of the node's ID, used to reproduce the order in which Pacemaker iterates over nodes (see
    /// `NodeTableOrder`).
    var tableHash: UInt32 = 0
    /// The sum of the priorities of the resources running on the node, for `priority-fencing-delay`.
    var priority = 0

    var isRemoteKind: Bool { kind == .remote }
}
