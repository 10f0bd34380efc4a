internal import Glibc
internal import NetworkAddresses

/// How this machine stands in its networks.
enum NetworkInterfaces {
    /// The address from which this machine would talk to a place; nothing is sent.
    ///
    /// - Parameter place: an IP address; by default one that only a default route leads to.
    static func address(towards place: String? = nil, isIPv6: Bool = false) -> String? {
        // Addresses for documentation, which nobody has.
        let usual = isIPv6 ? "2001:db8::1" : "192.0.2.1"
        guard let target = (try? HostAddress.all(of: place ?? usual, port: 9))?.first else { return nil }
        let descriptor = socket(target.family, Int32(SOCK_DGRAM.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        guard target.withPointer({ connect(descriptor, $0, $1) }) == 0 else { return nil }
        return HostAddress.own(of: descriptor)?.text
    }

    /// Whether nobody has this UDP port at an address; `nil` when it cannot be told.
    static func isFree(port: UInt16, at address: String) -> Bool? {
        guard let own = (try? HostAddress.all(of: address, port: port, isNumber: true))?.first else { return nil }
        let descriptor = socket(own.family, Int32(SOCK_DGRAM.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        if own.withPointer({ bind(descriptor, $0, $1) }) == 0 { return true }
        return errno == EADDRINUSE ? false : nil
    }
}
