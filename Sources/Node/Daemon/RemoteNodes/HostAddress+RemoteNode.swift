internal import Executor
internal import Glibc
internal import Linux

extension HostAddress {
    /// Resolves a remote node's host name to its IP addresses. If `isNumber` is true, only a numeric address is
    /// accepted, so the call never blocks.
    static func all(of address: RemoteAddress, isNumber: Bool = false) throws(RemoteSocketError) -> [HostAddress] {
        do throws(AddressFailure) { return try all(of: address.host, port: address.port, isNumber: isNumber) } catch {
            throw RemoteSocketError("cannot resolve \"\(address.host)\": \(error)")
        }
    }

    /// Starts connecting to the address, and returns a non-blocking socket with keepalives enabled.
    func open() throws(RemoteSocketError) -> Int32 {
        do throws(AddressFailure) { return try connect(Self.enableKeepalive) } catch {
            throw RemoteSocketError(error.description)
        }
    }

    /// Configures a socket so that the connection fails after 30 seconds without a response from the host, even when
    /// idle.
    private static func enableKeepalive(_ descriptor: Int32) {
        func set(_ level: Int32, _ option: Int32, _ value: Int32) {
            var value = value
            _ = setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
        }
        let tcp = Int32(IPPROTO_TCP)
        set(SOL_SOCKET, SO_KEEPALIVE, 1)
        set(tcp, TCP_KEEPIDLE, 10)
        set(tcp, TCP_KEEPINTVL, 5)
        set(tcp, TCP_KEEPCNT, 4)
        set(tcp, TCP_USER_TIMEOUT, 30_000)
        // Messages are small and latency-sensitive.
        set(tcp, TCP_NODELAY, 1)
    }
}
