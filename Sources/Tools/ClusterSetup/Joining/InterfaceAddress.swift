internal import CommandLineSupport
internal import NetworkAddresses

extension InterfaceAddress {
    var isIPv6: Bool { address.contains(":") }

    /// Whether another address is in the same net; of IPv6 nobody can tell here.
    func isNeighbour(of other: String) -> Bool {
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

/// What a person says of the addresses that a node shall have.
struct AddressSelection: Sendable, Equatable {
    /// Given as they are: one a link.
    var addresses: [String] = []
    /// Those of interfaces: one a link.
    var interfaces: [String] = []
    var wantsIPv6 = false

    var isEmpty: Bool { addresses.isEmpty && interfaces.isEmpty }

    /// The addresses that the wish names, in its order.
    ///
    /// - Parameters:
    ///   - machine: all addresses that this machine has, but those of loopback.
    ///   - usual: the one from which the machine talks to the world, when there is one.
    func chosen(from machine: [InterfaceAddress], usual: String?) throws(CommandFailure) -> [InterfaceAddress] {
        let known = machine.map { "\($0.address) (\($0.interface))" }.joined(separator: ", ")
        let fitting = machine.filter { $0.isIPv6 == wantsIPv6 }
        var chosen: [InterfaceAddress] = []
        for wish in addresses {
            guard let found = machine.first(where: { $0.address == wish }) else {
                throw .noSuchObject(
                    "this host does not have the address \(wish); available addresses: \(known.isEmpty ? "none" : known)"
                )
            }
            chosen.append(found)
        }
        for wish in interfaces {
            guard let found = fitting.first(where: { $0.interface == wish }) else {
                throw .noSuchObject(
                    "interface \(wish) has no IPv\(wantsIPv6 ? 6 : 4) address; available addresses: \(known.isEmpty ? "none" : known)"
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
