internal import CLinux
package import CorosyncServices
internal import Glibc
internal import LocalIPC

/// A client's connection to one service of a running lockstepd or corosync.
///
/// Requests block until the response arrives, and events are read on demand. It is not thread-safe.
///
/// - Source: the client side of libqb's shared-memory IPC (qbipcc.h).
package final class ServiceConnection: ServiceChannel {
    package let descriptor: Int32
    private let rings: ClientRingBuffers
    private let chunkLimit: Int

    /// The maximum IPC message size, in bytes, that the client asks for when it connects. It easily fits the largest
    /// cmap value with its headers.
    private static let messageLimit: UInt32 = 64 << 10
    /// How long to wait for a response, in milliseconds. While waiting, the client checks that the daemon is still
    /// connected.
    private static let responseTimeout: Int32 = 60_000

    /// Connects to a service with this process's credentials.
    ///
    /// - Parameter place: the location of the sockets. If it is a node directory without a socket for this service, the
    ///   system-wide socket is tried.
    /// - Throws: the same errors as Corosync's libraries: `library` if no daemon is running, or `access` if it denies
    ///   access.
    package init(_ service: LocalServiceKind, at place: ServiceSocketLocation = .machine) throws(ServiceError) {
        let isThere = place.file(of: service).map { Glibc.access($0, F_OK) == 0 } ?? true
        descriptor = try Self.open(service, isThere ? place : .machine)
        do {
            try Self.send(Handshake.request(messageLimit: Self.messageLimit), on: descriptor)
            let response = try Self.receive(Handshake.responseSize, on: descriptor)
            guard let agreed = Handshake.Agreement(response) else { throw ServiceError.library }
            if agreed.error != 0 { throw ServiceError(systemError: agreed.error) }
            guard agreed.isSharedMemory, let limit = Int(exactly: agreed.messageLimit), limit < 1 << 28 else {
                throw ServiceError.notSupported
            }
            chunkLimit = limit
            rings = try ClientRingBuffers(agreed.names, chunkLimit: limit)
        } catch {
            close(descriptor)
            throw error as? ServiceError ?? .library
        }
    }

    deinit { close(descriptor) }

    private static func open(_ service: LocalServiceKind, _ place: ServiceSocketLocation) throws(ServiceError) -> Int32
    {
        guard var address = place.socket(of: service).address else { throw .nameTooLong }
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        if descriptor < 0 { throw ServiceError(systemError: errno) }
        let size = socklen_t(MemoryLayout<sockaddr_un>.size)
        let result = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, size) }
        }
        guard result == 0 else {
            let failure = ServiceError(systemError: errno)
            close(descriptor)
            throw failure
        }
        return descriptor
    }

    private static func send(_ bytes: [UInt8], on descriptor: Int32) throws(ServiceError) {
        let count = Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
        guard count == bytes.count else { throw .library }
    }

    private static func receive(_ count: Int, on descriptor: Int32) throws(ServiceError) -> [UInt8] {
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: count)
        while bytes.count < count {
            guard wait(descriptor, milliseconds: responseTimeout) == .readable else { throw .library }
            let received = recv(descriptor, &buffer, count - bytes.count, 0)
            if received < 0, errno == EINTR { continue }
            guard received > 0 else { throw .library }
            bytes += buffer.prefix(received)
        }
        return bytes
    }

    private enum Waiting { case readable, ended, timedOut }

    private static func wait(_ descriptor: Int32, milliseconds: Int32) -> Waiting {
        var entry = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        let count = poll(&entry, 1, milliseconds)
        if count <= 0 { return .timedOut }
        if entry.revents & Int16(POLLIN) != 0 { return .readable }
        return .ended
    }

    /// Whether the daemon has closed the connection, in which case the socket is readable but has no data.
    private var hasEnded: Bool {
        guard Self.wait(descriptor, milliseconds: 0) != .timedOut else { return false }
        var byte: UInt8 = 0
        return recv(descriptor, &byte, 1, Int32(MSG_PEEK) | Int32(MSG_DONTWAIT)) == 0
    }

    // MARK: Requests

    /// Sends a request and waits for the response.
    ///
    /// - Throws: `library` if the daemon disconnects, or `tryAgain` on timeout. An error code in the response is not
    ///   thrown.
    package func ask(_ request: ServiceRequest) throws(ServiceError) -> ServiceResponse {
        try write(request.bytes)
        try Self.send([0], on: descriptor)
        let step: Int32 = 1000
        for _ in 0..<Self.responseTimeout / step {
            let bytes: [UInt8]?
            do { bytes = try rings.response.read(limit: chunkLimit, waitingAtMost: step) } catch { throw .library }
            if let bytes {
                guard let answer = ServiceResponse(bytes) else { throw .library }
                return answer
            }
            if hasEnded { throw .library }
        }
        throw .tryAgain
    }

    private func write(_ bytes: [UInt8]) throws(ServiceError) {
        guard bytes.count <= chunkLimit else { throw .tooBig }
        // Retry for ten seconds, as clients of Corosync's libraries do.
        for _ in 0..<1000 {
            if !rings.request.isHeld {
                do { if try rings.request.write(bytes) { return } } catch { throw .library }
            }
            if hasEnded { throw .library }
            usleep(10_000)
        }
        throw .tryAgain
    }

    // MARK: Events

    /// Returns the next event, or `nil` on timeout. A timeout of -1 waits indefinitely.
    ///
    /// - Throws: `library` if the daemon has disconnected.
    package func nextEvent(milliseconds: Int32) throws(ServiceError) -> ServiceResponse? {
        guard Self.wait(descriptor, milliseconds: milliseconds) != .timedOut else { return nil }
        var byte: UInt8 = 0
        let count = recv(descriptor, &byte, 1, Int32(MSG_DONTWAIT))
        if count < 0, errno == EAGAIN || errno == EINTR { return nil }
        guard count > 0, let bytes = try? rings.event.read(limit: chunkLimit, waitingAtMost: 1000),
            let event = ServiceResponse(bytes)
        else { throw .library }
        return event
    }
}
