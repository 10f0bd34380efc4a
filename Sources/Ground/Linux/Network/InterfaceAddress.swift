internal import CLinux
internal import Glibc

/// An IP address of a network interface.
package struct InterfaceAddress: Sendable, Equatable {
    package var interface: String
    package var address: String
    /// The network's prefix length, or 0 if unknown.
    package var prefixLength: Int

    package init(interface: String, address: String, prefixLength: Int) {
        self.interface = interface
        self.address = address
        self.prefixLength = prefixLength
    }

    /// The name of the interface itself. `interface` may be a label of the address, such as `eth0:1`.
    package var link: String { String(interface.prefix { $0 != ":" }) }

    /// Returns the addresses of this host.
    ///
    /// - Parameter reachableOnly: whether to return only addresses that other hosts can reach. That excludes loopback
    ///   and link-local addresses, and interfaces that are down.
    package static func ofLocalHost(reachableOnly: Bool = false) -> [InterfaceAddress] {
        (try? read(reachableOnly: reachableOnly)) ?? []
    }

    /// Like `ofLocalHost`, but throws if the kernel cannot be asked. The addresses of one interface are in the kernel's
    /// order.
    package static func read(reachableOnly: Bool = false) throws(AddressFailure) -> [InterfaceAddress] {
        var result: [InterfaceAddress] = []
        try forEachEntry { entry in
            guard let address = entry.ifa_addr, let text = text(of: address) else { return }
            let flags = UInt32(entry.ifa_flags)
            let (isUp, isLoopback) = (flags & 1 != 0, flags & 8 != 0)
            if reachableOnly, !isUp || isLoopback || entry.ifa_netmask == nil || text.hasPrefix("fe80:") { return }
            result.append(
                InterfaceAddress(
                    interface: String(cString: entry.ifa_name), address: text,
                    prefixLength: entry.ifa_netmask.map { prefixLength(of: $0) } ?? 0))
        }
        return result
    }

    /// Returns, for each network interface of this host, whether it is up and has a carrier.
    package static func carrierStates() -> [String: Bool] {
        var states: [String: Bool] = [:]
        try? forEachEntry { states[String(cString: $0.ifa_name)] = $0.ifa_flags & 0x40 != 0 }  // IFF_RUNNING
        return states
    }

    /// Returns the MAC address of a network interface, as in `52:54:00:12:34:56`, or `nil` if it has none.
    package static func hardwareAddress(of interface: String) -> String? {
        var result: String?
        try? forEachEntry { entry in
            guard let address = entry.ifa_addr, Int32(address.pointee.sa_family) == AF_PACKET,
                String(cString: entry.ifa_name) == interface
            else { return }
            // In a sockaddr_ll, the length is at offset 11, and the address follows it. See packet(7).
            let raw = UnsafeRawPointer(address)
            let bytes = UnsafeRawBufferPointer(
                start: raw + 12, count: Int(raw.load(fromByteOffset: 11, as: UInt8.self)))
            result = bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
        }
        return result
    }

    private static func forEachEntry(_ body: (ifaddrs) -> Void) throws(AddressFailure) {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else {
            throw AddressFailure(description: "getifaddrs: \(String(cString: strerror(errno)))")
        }
        defer { freeifaddrs(list) }
        var next = list
        while let entry = next?.pointee {
            body(entry)
            next = entry.ifa_next
        }
    }

    /// Returns an IP address in numeric form, or `nil` for any other kind of address.
    private static func text(of address: UnsafePointer<sockaddr>) -> String? {
        switch Int32(address.pointee.sa_family) {
        case AF_INET: HostAddress(address, length: MemoryLayout<sockaddr_in>.size).text
        case AF_INET6: HostAddress(address, length: MemoryLayout<sockaddr_in6>.size).text
        default: nil
        }
    }

    private static func prefixLength(of mask: UnsafePointer<sockaddr>) -> Int {
        let raw = UnsafeRawPointer(mask)
        let bytes =
            Int32(mask.pointee.sa_family) == AF_INET6
            ? UnsafeRawBufferPointer(start: raw + 8, count: 16) : UnsafeRawBufferPointer(start: raw + 4, count: 4)
        return bytes.reduce(0) { $0 + $1.nonzeroBitCount }
    }
}

/// Empties a socket from `lockstep_open_network_events`. The kernel drops notifications under load, so it is safer to
/// read its tables again than to interpret them.
package func discardNetworkEvents(from descriptor: Int32) {
    var byte: UInt8 = 0
    for _ in 0..<1000 { if recv(descriptor, &byte, 1, 0) < 0, errno != ENOBUFS { break } }
}
