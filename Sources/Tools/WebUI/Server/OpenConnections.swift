internal import Glibc
internal import Synchronization

/// The client connections of the server, with their slots and deadlines. A connection is identified by its socket.
///
/// The sockets belong to the accept loop or to libmicrohttpd. This class only shuts them down, which makes the owner close them.
final class OpenConnections: Sendable {
    private struct Connection {
        /// A duplicate of the socket, which remains safe to shut down even if the owner has closed the original.
        let duplicate: Int32
        let address: String
        /// When the connection times out, or `nil` while the client is waiting for the server.
        var deadline: ContinuousClock.Instant?
    }

    private struct State {
        var slots = ConnectionSlots()
        var connections: [Int32: Connection] = [:]

        mutating func remove(_ socket: Int32) {
            guard let connection = connections.removeValue(forKey: socket) else { return }
            slots.leave(socket)
            shutdown(connection.duplicate, Int32(SHUT_RDWR))
            close(connection.duplicate)
        }
    }

    private let state = Mutex(State())

    /// Registers a new connection, evicting another one if necessary. Returns false if no slot is available.
    func admit(_ socket: Int32, from address: String, for timeout: Duration) -> Bool {
        let duplicate = fcntl(socket, F_DUPFD_CLOEXEC, 3)
        guard duplicate >= 0 else { return false }
        return state.withLock { state in
            // When it runs out of memory, the library closes a socket without reporting it, and the number is reused.
            state.remove(socket)
            switch state.slots.enter(socket, from: address) {
            case .admitted: break
            case .replacing(let evicted): state.remove(evicted)
            case .refused:
                close(duplicate)
                return false
            }
            state.connections[socket] = Connection(duplicate: duplicate, address: address, deadline: .now + timeout)
            return true
        }
    }

    /// Returns the client's IP address, or `nil` if the connection was evicted or has timed out.
    func address(of socket: Int32) -> String? { state.withLock { $0.connections[socket]?.address } }

    /// Protects a connection from eviction.
    func authenticate(_ socket: Int32) { state.withLock { $0.slots.authenticate(socket) } }

    /// Sets the deadline of a connection, counted from now. `nil` removes the deadline.
    func setTimeout(_ timeout: Duration?, for socket: Int32) {
        state.withLock { $0.connections[socket]?.deadline = timeout.map { .now + $0 } }
    }

    /// Runs `work` with the connection's timeout suspended, and then gives the client `timeout` for its next step.
    func withoutDeadline<Result>(_ socket: Int32, then timeout: Duration, _ work: () -> Result) -> Result {
        setTimeout(nil, for: socket)
        defer { setTimeout(timeout, for: socket) }
        return work()
    }

    /// Shuts down a connection and releases its slot.
    func remove(_ socket: Int32) { state.withLock { $0.remove(socket) } }

    /// Shuts down the connections whose deadline has passed. Returns whether any connections remain.
    func closeOverdue(at now: ContinuousClock.Instant = .now) -> Bool {
        state.withLock { state in
            for (socket, connection) in state.connections {
                if let deadline = connection.deadline, deadline <= now { state.remove(socket) }
            }
            return !state.connections.isEmpty
        }
    }
}
