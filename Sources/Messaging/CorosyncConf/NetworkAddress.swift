/// Parses IP addresses without any name lookup.
enum NetworkAddress {
    /// Returns the 32-bit value of a dotted IPv4 address such as `10.0.0.1`, or `nil` for any other text.
    static func number(_ text: String) -> UInt32? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 4 else { return nil }
        var number: UInt32 = 0
        for part in parts {
            guard part.utf8.count <= 3, part.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let byte = UInt8(part)
            else { return nil }
            number = number << 8 | UInt32(byte)
        }
        return number
    }

    /// Returns whether the text is a numeric IP address rather than a host name.
    static func isNumeric(_ text: String) -> Bool { text.contains(":") || number(text) != nil }
}

/// Resolves a host name to numeric IP addresses. Returns an empty array for an unknown host.
package typealias HostLookup = (String) -> [String]
