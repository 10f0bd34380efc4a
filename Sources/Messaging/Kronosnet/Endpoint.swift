/// An IP address and port, stored as integers for fast comparison.
package struct Endpoint: Hashable, Sendable {
    /// The first 8 bytes of an IPv6 address, in network byte order; 0 for IPv4. The last 8 bytes, or the whole IPv4
    /// address, are in `low`.
    package var high: UInt64
    package var low: UInt64
    package var port: UInt16
    package var isIPv6: Bool

    package init(high: UInt64 = 0, low: UInt64, port: UInt16, isIPv6: Bool = false) {
        self.high = high
        self.low = low
        self.port = port
        self.isIPv6 = isIPv6
    }

    /// The address alone, with port 0.
    package var host: Endpoint { Endpoint(high: high, low: low, port: 0, isIPv6: isIPv6) }
}

extension Endpoint: CustomStringConvertible {
    package var description: String {
        func byte(_ index: Int) -> UInt64 { (index < 8 ? high : low) >> UInt64(index % 8 * 8) & 0xFF }
        if !isIPv6 { return (8..<12).map { String(byte($0)) }.joined(separator: ".") + ":\(port)" }
        let groups = (0..<8).map { String(byte(2 * $0) << 8 | byte(2 * $0 + 1), radix: 16) }
        return "[\(groups.joined(separator: ":"))]:\(port)"
    }
}
