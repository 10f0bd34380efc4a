package import EventLoop
package import Glibc

/// Where the socket of a service is.
package enum SocketPlace: Sendable, Equatable, CustomStringConvertible {
    /// A name without a file, which belongs to a network namespace: where libqb's clients look.
    case abstract(String)
    case file(String)

    /// `nil` when the name is too long for a socket.
    package var address: sockaddr_un? {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        let room = MemoryLayout.size(ofValue: address.sun_path)
        // libqb's clients connect with the whole length of the address: the zeros after an abstract name are part of it.
        let bytes: [UInt8]
        switch self {
        case .abstract(let name): bytes = [0] + Array(name.utf8)
        case .file(let path): bytes = Array(path.utf8)
        }
        guard bytes.count < room else { return nil }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        return address
    }

    /// Makes the socket, which does not block, and listens. Everybody may connect: rights follow the peer's user, wherever it is.
    package func listen(backlog: Int32) throws(SystemCallFailure) -> Int32 {
        guard var address else { throw SystemCallFailure("the local socket \(self)", code: ENAMETOOLONG) }
        let descriptor = Self.makeSocket()
        if descriptor < 0 { throw .latest("socket for \(self)") }
        let size = socklen_t(MemoryLayout<sockaddr_un>.size)
        let isBound = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, size) == 0 }
        }
        guard isBound, isOpenToAll(), Glibc.listen(descriptor, backlog) == 0 else {
            let failure = SystemCallFailure.latest("the local socket \(self)")
            close(descriptor)
            throw failure
        }
        return descriptor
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
