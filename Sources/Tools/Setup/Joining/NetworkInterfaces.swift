internal import Glibc
internal import Linux

/// Queries this host's routing and port usage.
enum NetworkInterfaces {
    /// Returns the source address that this host would use to reach a destination. Nothing is sent.
    ///
    /// - Parameter place: An IP address. The default is one that only the default route reaches.
    static func address(towards place: String? = nil, isIPv6: Bool = false) -> String? {
        // These addresses are reserved for documentation, so no real host has them.
        let usual = isIPv6 ? "2001:db8::1" : "192.0.2.1"
        guard let target = (try? HostAddress.all(of: place ?? usual, port: 9))?.first else { return nil }
        let descriptor = socket(target.family, Int32(SOCK_DGRAM.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        guard target.withPointer({ connect(descriptor, $0, $1) }) == 0 else { return nil }
        return HostAddress.own(of: descriptor)?.text
    }

    /// Returns whether a UDP port is free on an address, or `nil` if that cannot be determined.
    static func isFree(port: UInt16, at address: String) -> Bool? {
        guard let own = (try? HostAddress.all(of: address, port: port, isNumber: true))?.first else { return nil }
        let descriptor = socket(own.family, Int32(SOCK_DGRAM.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        if own.withPointer({ bind(descriptor, $0, $1) }) == 0 { return true }
        return errno == EADDRINUSE ? false : nil
    }
}
