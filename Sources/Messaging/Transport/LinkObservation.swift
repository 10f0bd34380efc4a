package import Basics
package import CorosyncConf

/// A snapshot of the status and counters of one link to a node.
package struct LinkObservation: Sendable, Equatable {
    package var node: NodeID
    /// The link number, from 0 to 7.
    package var number: Int
    package var isEnabled: Bool
    package var isConnected: Bool
    /// The link's MTU, in bytes.
    package var mtu: UInt32
    /// The average round-trip time.
    package var latency: Duration
    /// The link's local IP address: 4 bytes for IPv4, or 16 for IPv6.
    package var source: [UInt8]
    package var destination: [UInt8]
    /// The counters under Corosync's key names, without the node and link prefix.
    package var counters: [ConfigurationMap.Entry]

    package init(
        node: NodeID, number: Int, isEnabled: Bool, isConnected: Bool, mtu: UInt32, latency: Duration, source: [UInt8],
        destination: [UInt8], counters: [ConfigurationMap.Entry]
    ) {
        self.node = node
        self.number = number
        self.isEnabled = isEnabled
        self.isConnected = isConnected
        self.mtu = mtu
        self.latency = latency
        self.source = source
        self.destination = destination
        self.counters = counters
    }
}
