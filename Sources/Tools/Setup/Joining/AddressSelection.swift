internal import Linux
internal import ToolSupport

extension InterfaceAddress {
    var isIPv6: Bool { address.contains(":") }

    /// Returns whether another IPv4 address is in the same subnet. Always false for IPv6.
    func isInSameSubnet(of other: String) -> Bool {
        guard let own = Self.number(address), let other = Self.number(other), (1...32).contains(prefixLength) else {
            return false
        }
        return (own ^ other) >> UInt32(32 - prefixLength) == 0
    }

    private static func number(_ text: String) -> UInt32? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false).map { UInt8($0) }
        guard parts.count == 4 else { return nil }
        return parts.reduce(UInt32?(0)) { sum, part in part.flatMap { byte in sum.map { $0 << 8 | UInt32(byte) } } }
    }
}

/// The addresses or interfaces that the user selected for a node.
struct AddressSelection: Sendable, Equatable {
    /// Explicit addresses, one per link.
    var addresses: [String] = []
    /// Interface names, one per link.
    var interfaces: [String] = []
    var wantsIPv6 = false

    var isEmpty: Bool { addresses.isEmpty && interfaces.isEmpty }

    /// Returns the selected addresses in order, or a default address if none were selected.
    ///
    /// - Parameters:
    ///   - machine: All of this host's addresses, except loopback.
    ///   - usual: The source address of the default route, if there is one.
    func chosen(from machine: [InterfaceAddress], usual: String?) throws(CommandFailure) -> [InterfaceAddress] {
        let known = machine.map { "\($0.address) (\($0.interface))" }.joined(separator: ", ")
        let fitting = machine.filter { $0.isIPv6 == wantsIPv6 }
        var chosen: [InterfaceAddress] = []
        for requested in addresses {
            guard let found = machine.first(where: { $0.address == requested }) else {
                throw .noSuchObject(
                    "this host does not have the address \(requested); available addresses: \(known.isEmpty ? "none" : known)"
                )
            }
            chosen.append(found)
        }
        for requested in interfaces {
            guard let found = fitting.first(where: { $0.interface == requested }) else {
                throw .noSuchObject(
                    "interface \(requested) has no IPv\(wantsIPv6 ? 6 : 4) address; available addresses: \(known.isEmpty ? "none" : known)"
                )
            }
            chosen.append(found)
        }
        if !chosen.isEmpty { return chosen }
        guard let found = fitting.first(where: { $0.address == usual }) ?? fitting.first else {
            throw .noSuchObject(
                "this host has no IPv\(wantsIPv6 ? 6 : 4) address that other nodes could reach",
                advice: known.isEmpty ? nil : "Available addresses: \(known). Choose one with --address or -i.")
        }
        return [found]
    }
}
