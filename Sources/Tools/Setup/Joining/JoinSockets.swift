internal import Glibc
internal import Linux

/// Opens TCP connections and listening sockets for joining a cluster.
enum JoinSockets {
    /// Opens a TCP connection, trying each address of `host`, and returns the socket.
    ///
    /// - Throws: The last error, if no address accepts the connection.
    static func open(to host: String, port: UInt16) throws(JoinConnectionError) -> Int32 {
        var reason = "the host name has no address"
        for address in try addresses(of: host, port: port) {
            do throws(AddressFailure) {
                let descriptor = try address.connect()
                guard let failure = outcome(of: descriptor) else { return descriptor }
                reason = failure
                close(descriptor)
            } catch { reason = error.description }
        }
        throw JoinConnectionError(reason)
    }

    /// Waits up to 10 s for a connection, because connect(2) alone would wait for two minutes.
    ///
    /// - Returns: The reason for the failure, or `nil` on success.
    private static func outcome(of descriptor: Int32) -> String? {
        var entry = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        return poll(&entry, 1, 10_000) > 0 ? HostAddress.failure(of: descriptor) : "connection timed out after 10 s"
    }

    /// Listens on a local address at `port`, or at a random port if that one is in use.
    static func listen(at host: String, port: UInt16) throws(JoinConnectionError) -> (descriptor: Int32, port: UInt16) {
        guard let address = try addresses(of: host, port: port).first else {
            throw JoinConnectionError("\(host) has no address")
        }
        let descriptor = socket(address.family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { throw JoinConnectionError(SystemCallFailure.latest("socket").reason) }
        var isOn: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        if address.withPointer({ bind(descriptor, $0, $1) }) == 0, Glibc.listen(descriptor, 8) == 0 {
            return (descriptor, port)
        }
        let code = errno
        close(descriptor)
        if code == EADDRINUSE, port != 0 {
            let other = UInt16.random(in: 49152...65535)
            return try listen(at: host, port: other)
        }
        throw JoinConnectionError("\(host): " + String(cString: strerror(code)))
    }

    private static func addresses(of host: String, port: UInt16) throws(JoinConnectionError) -> [HostAddress] {
        do throws(AddressFailure) { return try HostAddress.all(of: host, port: port) } catch {
            throw JoinConnectionError("\(host): \(error)")
        }
    }
}
