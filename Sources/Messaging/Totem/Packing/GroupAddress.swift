/// Encodes and decodes the name of the Totem group that a message is addressed to, which precedes the message's
/// payload. These groups are not CPG process groups: Corosync has one for its services and one for its synchronization
/// protocol.
///
/// - Source: `totempg_groups_mcast_joined` in Corosync 3. The format is a 16-bit count of groups, a 16-bit length for
///   each group name, the names, and the payload.
package enum GroupAddress {
    /// The group that Corosync's services use.
    package static let services: [UInt8] = Array("a".utf8)
    /// The group that Corosync's synchronization protocol uses.
    package static let synchronization: [UInt8] = Array("sync".utf8)

    /// Returns the prefix that addresses a payload to one group. The name must have 1 to 65535 bytes.
    package static func prefix(for group: [UInt8]) -> [UInt8] {
        let length = UInt16(clamping: group.count)
        return [1, 0, UInt8(truncatingIfNeeded: length), UInt8(truncatingIfNeeded: length >> 8)] + group
    }

    /// Splits a message into its group and payload. Returns `nil` if it is malformed or is addressed to several groups.
    package static func split(_ message: ArraySlice<UInt8>) -> (group: ArraySlice<UInt8>, payload: ArraySlice<UInt8>)? {
        guard message.count >= 4 else { return nil }
        let start = message.startIndex
        let bytes = message[start..<start + 4].map { Int($0) }
        // The group count is always 1, so it reveals the sender's byte order.
        let length: Int
        switch (bytes[0], bytes[1]) {
        case (1, 0): length = bytes[2] | bytes[3] << 8
        case (0, 1): length = bytes[2] << 8 | bytes[3]
        default: return nil
        }
        guard message.count >= 4 + length else { return nil }
        return (message[start + 4..<start + 4 + length], message[(start + 4 + length)...])
    }
}
