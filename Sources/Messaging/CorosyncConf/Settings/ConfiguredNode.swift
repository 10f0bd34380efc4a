package import Basics

/// A `node` section of the `nodelist` of corosync.conf(5).
package struct ConfiguredNode: Sendable, Equatable {
    /// The maximum number of nodes in a ring: Corosync's `PROCESSOR_COUNT_MAX`.
    package static let countLimit = 384

    package struct LinkAddress: Sendable, Equatable {
        /// The link number, from 0 to 7.
        package var link: Int
        /// An IP address or a host name, exactly as it appears in `ringX_addr`.
        package var address: String
    }

    package var id: NodeID
    /// The node's `name`, or its first link address if it has none.
    package var name: String
    /// Whether corosync.conf gives the node a name, either in `name` or by using a host name as its address. If false,
    /// `name` is the node's numeric address. The node replaces that with its own host name at runtime.
    package var isNamed = true
    /// The node's address on each link, sorted by link number.
    package var addresses: [LinkAddress]
    /// The node's `quorum_votes`. Default 1. A node with 0 votes never counts toward quorum.
    package var votes = 1
    /// The line of corosync.conf on which this node's section starts.
    package var line = 0
}
