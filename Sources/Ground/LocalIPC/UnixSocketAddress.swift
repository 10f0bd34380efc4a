package import Glibc
package import Linux

/// The address of a service's socket.
package enum UnixSocketAddress: Sendable, Equatable, CustomStringConvertible {
    /// An abstract name, which belongs to a network namespace. libqb clients connect to these.
    case abstract(String)
    case file(String)

    /// The socket address, or `nil` if the name is too long.
    package var address: sockaddr_un? {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        let room = MemoryLayout.size(ofValue: address.sun_path)
        // libqb clients connect with the full address length, so the zeros after an abstract name are part of the name.
        let bytes: [UInt8]
        switch self {
        case .abstract(let name): bytes = [0] + Array(name.utf8)
        case .file(let path): bytes = Array(path.utf8)
        }
        guard bytes.count < room else { return nil }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        return address
    }

    /// Creates a non-blocking listening socket. Any user may connect, because access is decided by the peer's
    /// credentials.
    package func listen(backlog: Int32) throws(SystemCallFailure) -> Int32 {
        guard address != nil else { throw SystemCallFailure("cannot listen on \(self)", code: ENAMETOOLONG) }
        let descriptor = Self.makeSocket()
        if descriptor < 0 { throw .latest("cannot create a socket for \(self)") }
        guard bind(descriptor), isOpenToAll(), Glibc.listen(descriptor, backlog) == 0 else {
            let failure = SystemCallFailure.latest("cannot listen on \(self)")
            close(descriptor)
            throw failure
        }
        return descriptor
    }

    /// Gives a socket this address, and returns whether that succeeded.
    package func bind(_ descriptor: Int32) -> Bool {
        guard var address else { return false }
        let size = socklen_t(MemoryLayout<sockaddr_un>.size)
        return withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { Glibc.bind(descriptor, $0, size) == 0 }
        }
    }

    /// Whether a socket has this abstract address. It is also `true` if that cannot be checked.
    package var isInUse: Bool {
        let descriptor = Self.makeSocket()
        if descriptor < 0 { return true }
        defer { close(descriptor) }
        return !bind(descriptor)
    }

    private func isOpenToAll() -> Bool {
        if case .file(let path) = self { chmod(path, 0o666) == 0 } else { true }
    }

    package var description: String {
        switch self {
        case .abstract(let name): "@" + name
        case .file(let path): path
        }
    }
}
