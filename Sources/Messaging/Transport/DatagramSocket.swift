internal import CLinux
internal import Glibc
internal import Kronosnet

/// A UDP socket bound to one of this node's addresses. All fragments of a packet are sent or received in one system
/// call.
///
/// - Source: udp(7), UDP_SEGMENT and UDP_GRO; ip(7), IP_RECVERR.
final class DatagramSocket {
    /// The socket buffer size that libknet requests: KNET_RING_RCVBUFF.
    private static let bufferSize: Int32 = 8 << 20
    /// The maximum number of bytes to send in one system call, which is the maximum UDP payload over IPv4. A call is
    /// also limited to `segmentLimit` datagrams, a number that all kernels support.
    private static let callLimit = 65507
    private static let segmentLimit = 64
    /// The maximum number of bytes queued while the socket buffer is full. Further packets are dropped, and Totem
    /// retransmits them.
    private static let queueLimit = 4 << 20

    let local: SocketAddress
    let endpoint: Endpoint
    let descriptor: Int32
    /// Whether to use UDP segmentation offload. Some network paths do not support it.
    var canSegment = true
    private var queue: [Waiting] = []
    private var queuedBytes = 0

    private struct Waiting {
        var bytes: [UInt8]
        var segment: Int
        var destination: SocketAddress
    }

    /// Opens a UDP socket and binds it to `local`.
    ///
    /// - Parameter waitsForAddress: whether to bind even if no interface has the address yet. The socket starts working
    ///   when the address appears.
    /// - Throws: if the address is in use, or if it is not local and `waitsForAddress` is false.
    init(_ local: SocketAddress, waitsForAddress: Bool = false) throws(TransportFailure) {
        self.local = local
        endpoint = local.endpoint
        // Store the descriptor only after binding: `deinit` also runs if a fully initialized object throws, and would
        // close it twice.
        let descriptor = lockstep_open_datagrams(local.family, Self.bufferSize)
        if descriptor < 0 { throw .latest("cannot create a socket for \(local)") }
        if waitsForAddress, !local.isLocal {
            var yes: Int32 = 1
            // ip(7); it applies to IPv6 sockets too. If it fails, so does `bind`, which reports it.
            _ = setsockopt(descriptor, Int32(IPPROTO_IP), IP_FREEBIND, &yes, socklen_t(MemoryLayout<Int32>.size))
        }
        let isBound = local.withAddress { bind(descriptor, $0, $1) == 0 }
        guard isBound else {
            let failure = TransportFailure.latest("cannot bind to \(local)")
            Glibc.close(descriptor)
            // Check only after a failure, to get a better message. If an agent were forked during the check, it would
            // briefly hold the port.
            try local.checkIsFree()
            throw failure
        }
        self.descriptor = descriptor
        // Enable UDP GRO. If this fails, datagrams are received one at a time.
        _ = lockstep_join_datagrams(descriptor)
    }

    deinit { Glibc.close(descriptor) }

    /// Sets the DSCP of outgoing packets. As in libknet, 0 selects IPTOS_LOWDELAY.
    ///
    /// - Source: RFC 2474; `ip_dscp` of corosync.conf(5).
    func mark(_ codePoint: Int) {
        let lowDelay: Int32 = 0x10
        _ = lockstep_mark_datagrams(
            descriptor, local.family, codePoint == 0 ? lowDelay : Int32(clamping: codePoint) << 2)
    }

    // MARK: Sending

    enum Outcome: Equatable {
        case sent
        /// The datagrams were queued until the socket buffer has room.
        case queued
        /// The datagrams exceed the interface's MTU.
        case tooLarge
        case failed(Int32)
    }

    var isWaiting: Bool { !queue.isEmpty }

    /// Sends datagrams that are stored back to back.
    ///
    /// - Parameter segment: the length of each datagram except the last.
    func send(_ bytes: UnsafeRawBufferPointer, segment: Int, to destination: SocketAddress) -> Outcome {
        if isWaiting { return enqueue(bytes, segment, destination) }
        var rest = bytes
        while !rest.isEmpty {
            switch sendSome(rest, segment, destination) {
            case .success(let count): rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(count))
            case .failure(let failure) where failure.code == EAGAIN || failure.code == ENOBUFS:
                return enqueue(rest, segment, destination)
            case .failure(let failure) where failure.code == EMSGSIZE: return .tooLarge
            case .failure(let failure): return .failed(failure.code)
            }
        }
        return .sent
    }

    private struct CallFailure: Error { var code: Int32 }

    /// Sends as much as one system call allows, and returns the number of bytes sent. The kernel can fail a call with
    /// an ICMP error that an earlier datagram caused, so the call is retried after such errors.
    private func sendSome(
        _ bytes: UnsafeRawBufferPointer, _ segment: Int, _ destination: SocketAddress
    ) -> Result<Int, CallFailure> {
        guard let start = bytes.baseAddress, segment > 0 else { return .success(bytes.count) }
        let perCall = min(Self.segmentLimit, max(1, Self.callLimit / segment)) * segment
        var attempts = 8
        while true {
            let usesSegmentation = canSegment && bytes.count > segment
            let length = usesSegmentation ? min(bytes.count, perCall) : bytes.count
            let count = destination.withAddress {
                lockstep_send_datagrams(descriptor, start, length, segment, usesSegmentation ? 1 : 0, $0, $1)
            }
            if count > 0 { return .success(count) }
            let code = errno
            attempts -= 1
            switch code {
            case EINVAL where usesSegmentation, EIO where usesSegmentation, ENOPROTOOPT where usesSegmentation:
                // Either segmentation is unsupported or the datagrams are too large. Sending without it shows which.
                let result = sendPlain(bytes, segment, destination)
                if case .success = result { canSegment = false }
                return result
            case EINTR where attempts > 0: continue
            case ECONNREFUSED where attempts > 0, EHOSTUNREACH where attempts > 0, ENETUNREACH where attempts > 0,
                EHOSTDOWN where attempts > 0, ENONET where attempts > 0, EPROTO where attempts > 0:
                // This error is about an earlier datagram. Retry to see whether it also applies to this one.
                continue
            default: return .failure(CallFailure(code: code))
            }
        }
    }

    private func sendPlain(
        _ bytes: UnsafeRawBufferPointer, _ segment: Int, _ destination: SocketAddress
    ) -> Result<Int, CallFailure> {
        guard let start = bytes.baseAddress else { return .success(0) }
        let count = destination.withAddress {
            lockstep_send_datagrams(descriptor, start, bytes.count, segment, 0, $0, $1)
        }
        return count > 0 ? .success(count) : .failure(CallFailure(code: errno))
    }

    private func enqueue(_ bytes: UnsafeRawBufferPointer, _ segment: Int, _ destination: SocketAddress) -> Outcome {
        guard queuedBytes + bytes.count <= Self.queueLimit else { return .failed(ENOBUFS) }
        queue.append(Waiting(bytes: Array(bytes), segment: segment, destination: destination))
        queuedBytes += bytes.count
        return .queued
    }

    /// Sends the queued datagrams until the socket buffer is full again.
    func sendWaiting() {
        let waiting = queue
        (queue, queuedBytes) = ([], 0)
        for entry in waiting {
            // Datagrams that still do not fit are requeued in order.
            _ = entry.bytes.withUnsafeBytes { send($0, segment: entry.segment, to: entry.destination) }
        }
    }

    // MARK: Network errors

    struct NetworkError {
        var code: Int32
        var isLocal: Bool
        /// The path MTU if `code` is `EMSGSIZE`; 0 if unknown.
        var limit: Int
        var destination: SocketAddress
    }

    /// Returns the errors queued on the socket since the last call.
    func takeErrors() -> [NetworkError] {
        var errors: [NetworkError] = []
        var error = lockstep_datagram_error()
        while errors.count < 64, lockstep_take_datagram_error(descriptor, &error) == 1 {
            errors.append(
                NetworkError(
                    code: error.code, isLocal: error.is_local != 0, limit: Int(error.limit),
                    destination: SocketAddress(error.destination)))
        }
        return errors
    }
}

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
