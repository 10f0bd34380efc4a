package import Executor
internal import Glibc
package import Linux
package import TLSSessions

/// The I/O layer for connections to remote nodes. It handles sockets, TLS and framing on one event loop, and makes no
/// decisions.
package final class RemoteSockets {
    /// The state of a connection.
    private enum Stage {
        /// The host name is being resolved.
        case resolving
        /// A TCP connection is being opened. `rest` holds the addresses to try if it fails.
        case connecting(rest: [HostAddress])
        case handshaking(TLSSession)
        case open(TLSSession)
    }

    private struct Connection {
        var stage: Stage
        var descriptor: Int32 = -1
        var traffic = RemoteSocketBuffers()
        /// Whether a message was delivered and `handled` has not been called yet. Reading is paused in the meantime.
        var isPaused = false
    }

    /// A name resolution request. It runs on a separate thread, because it may block.
    package struct Lookup: Sendable {
        var socket: RemoteSocketID
        var address: RemoteAddress
    }

    package struct Found: Sendable {
        var socket: RemoteSocketID
        var addresses: Result<[HostAddress], RemoteSocketError>
    }

    private let loop: EventLoop
    private let security: TLSPolicy
    /// Reads the authkey. It is read for every connection, because administrators can change it while the daemon is
    /// running.
    private let readKey: () throws -> [UInt8]
    private let lookUp: (Lookup) -> Void
    private let deliver: (RemoteSocketEvent) -> Void
    private var connections: [RemoteSocketID: Connection] = [:]
    private var buffer = [UInt8](repeating: 0, count: 64 << 10)

    /// Creates the I/O layer, with no connections.
    ///
    /// - Parameters:
    ///   - lookUp: Must call `RemoteSockets.answer` on a thread that may block, and pass the result to `receive`.
    ///   - deliver: Receives the events in order. After `.received`, the connection is paused until `handled` is
    ///     called.
    package init(
        loop: EventLoop, security: TLSPolicy = TLSPolicy(), readKey: @escaping () throws -> [UInt8],
        lookUp: @escaping (Lookup) -> Void, deliver: @escaping (RemoteSocketEvent) -> Void
    ) {
        self.loop = loop
        self.security = security
        self.readKey = readKey
        self.lookUp = lookUp
        self.deliver = deliver
    }

    package func receive(_ request: RemoteSocketRequest) {
        switch request {
        case .open(let socket, let address):
            if let addresses = try? HostAddress.all(of: address, isNumber: true) {
                connect(socket, addresses, reason: "")
            } else {
                connections[socket] = Connection(stage: .resolving)
                lookUp(Lookup(socket: socket, address: address))
            }
        case .send(let id, let message):
            guard connections[id] != nil else { return }
            do throws(RemoteSocketError) {
                try connections[id]?.traffic.add(message)
            } catch { return end(id, error.description) }
            if case .open(let session) = connections[id]?.stage { flush(id, session) }
        case .close(let id):
            if case .open(let session) = connections[id]?.stage { session.sendCloseNotify() }
            forget(id)
        }
    }

    /// Resumes reading after a message was processed. This keeps a remote node from sending faster than this node can
    /// work.
    package func handled(_ id: RemoteSocketID) {
        guard case .open(let session) = connections[id]?.stage else { return }
        connections[id]?.isPaused = false
        read(id, session)
        flush(id, session)
    }

    package static func answer(_ lookup: Lookup) -> Found {
        Found(
            socket: lookup.socket,
            addresses: Result { () throws(RemoteSocketError) in try HostAddress.all(of: lookup.address) })
    }

    package func receive(_ found: Found) {
        guard case .resolving = connections[found.socket]?.stage else { return }
        switch found.addresses {
        case .success(let addresses): connect(found.socket, addresses, reason: "")
        case .failure(let failure): end(found.socket, failure.description)
        }
    }

    // MARK: Opening

    private func connect(_ id: RemoteSocketID, _ addresses: [HostAddress], reason: String) {
        var rest = addresses
        var reason = reason
        while !rest.isEmpty {
            let address = rest.removeFirst()
            do throws(RemoteSocketError) {
                let descriptor = try address.open()
                connections[id] = Connection(stage: .connecting(rest: rest), descriptor: descriptor)
                watch(id, for: .writable)
                return
            } catch { reason = error.description }
        }
        end(id, reason)
    }

    private func connected(_ id: RemoteSocketID, _ descriptor: Int32, rest: [HostAddress]) {
        if let reason = HostAddress.failure(of: descriptor) {
            forget(id)
            connect(id, rest, reason: reason)
            return
        }
        do {
            let session = try TLSSession(descriptor: descriptor, key: try readKey(), security: security)
            connections[id]?.stage = .handshaking(session)
            performHandshake(id, session)
        } catch { end(id, "\(error)") }
    }

    private func performHandshake(_ id: RemoteSocketID, _ session: TLSSession) {
        switch session.performHandshake() {
        case .done:
            connections[id]?.stage = .open(session)
            watch(id, for: .readable)
            deliver(.opened(id))
        case .waits(let readiness): watch(id, for: readiness)
        case .failed(let reason):
            end(id, "the TLS handshake failed (\(reason)). Check that both nodes have the same authkey")
        }
    }

    // MARK: Traffic

    private func ready(_ id: RemoteSocketID) {
        guard let socket = connections[id] else { return }
        switch socket.stage {
        case .resolving: break
        case .connecting(let rest): connected(id, socket.descriptor, rest: rest)
        case .handshaking(let session): performHandshake(id, session)
        case .open(let session):
            read(id, session)
            flush(id, session)
        }
    }

    private func read(_ id: RemoteSocketID, _ session: TLSSession) {
        while connections[id]?.isPaused == false {
            do throws(RemoteSocketError) {
                if let message = try connections[id]?.traffic.nextReceived() {
                    connections[id]?.isPaused = true
                    return deliver(.received(id, message))
                }
            } catch { return end(id, error.description) }
            switch session.receive(into: &buffer) {
            case .nothing: return
            case .ended(let reason): return end(id, reason)
            case .bytes(let count): connections[id]?.traffic.append(received: buffer[..<count])
            }
        }
    }

    private func flush(_ id: RemoteSocketID, _ session: TLSSession) {
        guard let isPaused = connections[id]?.isPaused else { return }
        let reading: Readiness = isPaused ? [] : .readable
        do throws(RemoteSocketError) {
            if case .waits(let readiness) = try connections[id]?.traffic.flush(session) {
                watch(id, for: reading.union(readiness))
            } else {
                watch(id, for: reading)
            }
        } catch { end(id, error.description) }
    }

    private func watch(_ id: RemoteSocketID, for readiness: Readiness) {
        guard let descriptor = connections[id]?.descriptor else { return }
        do throws(SystemCallFailure) {
            try loop.watch(descriptor, for: readiness) { [unowned self] _ in ready(id) }
        } catch { end(id, error.description) }
    }

    // MARK: Closing

    private func end(_ id: RemoteSocketID, _ reason: String) {
        forget(id)
        deliver(.closed(id, reason: reason))
    }

    private func forget(_ id: RemoteSocketID) {
        guard let socket = connections.removeValue(forKey: id), socket.descriptor >= 0 else { return }
        loop.unwatch(socket.descriptor)
        close(socket.descriptor)
    }
}
