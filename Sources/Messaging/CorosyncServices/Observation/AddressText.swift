/// Formats IP addresses as text.
package enum AddressText {
    /// Returns an IPv4 (4 bytes) or IPv6 (16 bytes) address as text, in the canonical form of RFC 5952. Returns an
    /// empty string for any other length.
    package static func text(_ address: [UInt8]) -> String {
        switch address.count {
        case 4: address.map(String.init).joined(separator: ".")
        case 16: version6(address)
        default: ""
        }
    }

    private static func version6(_ address: [UInt8]) -> String {
        let groups = stride(from: 0, to: 16, by: 2).map { UInt16(address[$0]) << 8 | UInt16(address[$0 + 1]) }
        let words = groups.map { String($0, radix: 16) }
        // Omit the longest run of two or more zero groups. If runs are equally long, omit the first.
        var longest = 0..<0
        var start = 0
        while start < groups.count {
            let end = groups[start...].firstIndex { $0 != 0 } ?? groups.count
            if end - start > max(1, longest.count) { longest = start..<end }
            start = max(end, start + 1)
        }
        if longest.isEmpty { return words.joined(separator: ":") }
        let (before, after) = (words[..<longest.lowerBound], words[longest.upperBound...])
        return before.joined(separator: ":") + "::" + after.joined(separator: ":")
    }
}
