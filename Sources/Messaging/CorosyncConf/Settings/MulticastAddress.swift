/// The multicast or broadcast address for `transport: udp`: `mcastaddr`, `broadcast` and `ttl` in corosync.conf(5).
package struct MulticastAddress: Sendable, Equatable {
    /// A numeric IPv4 address.
    package var address: String
    /// The TTL, from 0 to 255. The default of 1 keeps packets on the local network.
    package var hops: Int

    package init(_ address: String, hops: Int = 1) {
        self.address = address
        self.hops = hops
    }

    /// The broadcast address, which reaches every host on the network.
    package static let broadcast = MulticastAddress("255.255.255.255")

    package var isBroadcast: Bool { address == Self.broadcast.address }

    /// Returns the multicast address that Corosync derives from the cluster name if the file has none.
    ///
    /// - Source: behavior of corosync 3.1.7: `totem.interface.0.mcastaddr` of its configuration map.
    static func derived(from clusterName: String) -> String {
        let number = clusterName.utf8.reduce(0 as UInt32) { ($0 << 1) &+ UInt32($1) } & 0xFFFF
        return "239.192.\(number >> 8).\(number % 255)"
    }
}
