package import ClusterTypes

/// A `node` section of the `nodelist` of corosync.conf(5).
package struct ConfiguredNode: Sendable, Equatable {
    /// The maximum number of nodes in a ring: Corosync's `PROCESSOR_COUNT_MAX`.
    package static let countLimit = 384

    package struct LinkAddress: Sendable, Equatable {
        /// 0 to 7.
        package var link: Int
        /// An IP address or a host name, as written.
        package var address: String

        package init(link: Int, address: String) {
            self.link = link
            self.address = address
        }
    }

    package var id: NodeID
    /// The node's `name`, or its first link address if it has none.
    package var name: String
    /// False if `name` is only a numeric address. Such a node takes its host name, which only the node itself knows.
    package var isNamed = true
    /// Sorted by link number.
    package var addresses: [LinkAddress]
    /// Default 1. A node with 0 votes never counts toward quorum.
    package var votes: Int
    /// The line on which the section starts.
    package var line: Int

    package init(id: NodeID, name: String, addresses: [LinkAddress], votes: Int = 1, line: Int = 0) {
        self.id = id
        self.name = name
        self.addresses = addresses
        self.votes = votes
        self.line = line
    }
}
