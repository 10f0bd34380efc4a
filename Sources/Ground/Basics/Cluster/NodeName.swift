/// A node's name. Names are equal regardless of ASCII case, as host names are (RFC 4343) and as in Pacemaker.
///
/// Use this type to compare any name that comes from a user, a client or a configuration value. After finding the
/// matching node, use the spelling from the cluster configuration when storing, sending or showing its name.
package struct NodeName: Hashable, Sendable, ExpressibleByStringLiteral, CustomStringConvertible {
    /// The name as it was written.
    package let description: String

    package init(_ name: some StringProtocol) { description = String(name) }
    package init(stringLiteral name: String) { description = name }

    /// Returns whether a string names this node. `nil` never matches.
    package func matches(_ other: String?) -> Bool {
        guard let other, other.utf8.count == description.utf8.count else { return false }
        return description.utf8.elementsEqual(other.utf8) { Self.folded($0) == Self.folded($1) }
    }

    /// Returns the spelling of this name in a list of known nodes, or the original spelling if it is not listed.
    package func spelling(among known: [String]) -> String { known.first(where: matches) ?? description }

    package static func == (left: NodeName, right: NodeName) -> Bool { left.matches(right.description) }

    package func hash(into hasher: inout Hasher) { for byte in description.utf8 { hasher.combine(Self.folded(byte)) } }

    private static func folded(_ byte: UInt8) -> UInt8 { (0x41...0x5a).contains(byte) ? byte | 0x20 : byte }
}
