internal import Glibc

// Socket features that only the udp and udpu transports need: IP fragmentation, multicast and broadcast.
extension DatagramSocket {
    /// Allows the kernel to fragment datagrams that exceed the MTU. The membership messages of a large cluster need
    /// this.
    func allowFragments() {
        let isSix = local.family == AF_INET6
        _ = set(
            Int32(isSix ? IPPROTO_IPV6 : IPPROTO_IP), isSix ? IPV6_MTU_DISCOVER : IP_MTU_DISCOVER,
            isSix ? IPV6_PMTUDISC_DONT : IP_PMTUDISC_DONT)
    }

    /// Enables sending to multicast and broadcast addresses through the interface that has this socket's address.
    /// `hops` is the multicast TTL.
    func enableMulticast(hops: Int) throws(TransportFailure) {
        var interface = in_addr(s_addr: number)
        let isSet =
            set(SOL_SOCKET, SO_BROADCAST, 1) && set(Int32(IPPROTO_IP), IP_MULTICAST_TTL, Int32(clamping: hops))
            && setsockopt(
                descriptor, Int32(IPPROTO_IP), IP_MULTICAST_IF, &interface, socklen_t(MemoryLayout<in_addr>.size)) == 0
        if !isSet { throw .latest("cannot enable multicast on \(local)") }
    }

    /// Joins a multicast group on `interface`. A broadcast address needs no join.
    func join(_ group: SocketAddress, at interface: SocketAddress) throws(TransportFailure) {
        guard number != INADDR_BROADCAST else { return }
        var request = ip_mreq(
            imr_multiaddr: in_addr(s_addr: number), imr_interface: in_addr(s_addr: Self.number(interface)))
        let size = socklen_t(MemoryLayout<ip_mreq>.size)
        guard setsockopt(descriptor, Int32(IPPROTO_IP), IP_ADD_MEMBERSHIP, &request, size) == 0 else {
            throw .latest("cannot join multicast group \(group) on \(interface)")
        }
    }

    private var number: in_addr_t { Self.number(local) }

    /// Returns an IPv4 address in network byte order.
    private static func number(_ address: SocketAddress) -> in_addr_t {
        address.addressBytes.withUnsafeBytes { $0.count == 4 ? $0.loadUnaligned(as: in_addr_t.self) : 0 }
    }

    private func set(_ level: Int32, _ option: Int32, _ value: Int32) -> Bool {
        var value = value
        return setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size)) == 0
    }
}
