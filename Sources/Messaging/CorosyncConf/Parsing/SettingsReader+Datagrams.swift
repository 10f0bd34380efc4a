internal import Basics

// Settings and restrictions of the udp and udpu transports.
extension SettingsReader {
    /// Reads the multicast or broadcast address for `transport: udp`.
    mutating func readMulticastAddress(
        _ interfaces: [ConfigurationSection], clusterName: String?, line: Int
    ) -> MulticastAddress? {
        func last(_ key: String) -> ConfigurationSection.Entry? {
            interfaces.flatMap(\.entries).last { $0.key == key }
        }
        if last("broadcast")?.value == "yes" { return .broadcast }
        var hops = 1
        if let entry = last("ttl") {
            if let value = Int(entry.value), (0...255).contains(value) {
                hops = value
            } else {
                report(.error, entry.line, "ttl must be a number from 0 to 255, not '\(entry.value)'")
            }
        }
        if let entry = last("mcastaddr") {
            guard let number = NetworkAddress.number(entry.value), number >> 28 == 0xE else {
                report(
                    .error, entry.line,
                    "mcastaddr must be a multicast address from 224.0.0.0 to 239.255.255.255, not '\(entry.value)'")
                return nil
            }
            return MulticastAddress(entry.value, hops: hops)
        }
        if let clusterName { return MulticastAddress(MulticastAddress.derived(from: clusterName), hops: hops) }
        report(
            .error, line,
            "transport udp requires 'mcastaddr: ADDRESS' in section 'interface' or 'cluster_name: NAME' in 'totem'")
        return nil
    }

    /// Returns the ID that Corosync gives a node without a `nodeid`: its IPv4 address as a 32-bit number.
    ///
    /// - Parameter hasHighBit: false to clear the top bit of the ID (`clear_node_high_bit`).
    /// - Returns: `nil` if `address` does not resolve to an IPv4 address, or if the ID would be 0.
    func derivedID(_ address: String, hasHighBit: Bool) -> NodeID? {
        let numbers = ([address] + lookUp(address)).compactMap { NetworkAddress.number($0) }
        return numbers.first.map { NodeID(hasHighBit ? $0 : $0 & 0x7FFF_FFFF) }.flatMap { $0 == NodeID(0) ? nil : $0 }
    }

    /// Switches to knet if the file selects `udpu` or `udp` but also uses features that only knet has. Corosync rejects
    /// such a file.
    mutating func switchToKnetIfRequired(_ settings: inout ClusterSettings, line: Int) {
        let transport = settings.totem.transport
        guard transport != .knet else { return }
        var reasons: [String] = []
        if settings.links.count > 1 { reasons.append("multiple links") }
        if settings.totem.crypto.isRequested { reasons.append("encryption") }
        if reasons.isEmpty { return }
        settings.totem.transport = .knet
        report(
            .warning, line,
            "transport \(transport.rawValue) does not support \(reasons.joined(separator: " or ")), "
                + "which this file configures; using 'transport: knet' instead")
        for node in settings.nodes where node.id.rawValue > UInt32(UInt16.max) {
            report(.error, node.line, "transport knet requires this node to have a nodeid from 1 to \(UInt16.max)")
        }
    }
}
