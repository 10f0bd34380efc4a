internal import AISNode
internal import AISServices
internal import Basics
internal import CLinux
internal import DequeModule
internal import Glibc
internal import Linux
internal import LocalIPC

/// A connected socket, and the credentials of the client that it serves.
package struct NewClient: Sendable {
    let descriptor: Int32
    let process: Int32
    let user: UInt32
    let group: UInt32

    package init(descriptor: Int32, process: Int32, user: UInt32, group: UInt32) {
        self.descriptor = descriptor
        self.process = process
        self.user = user
        self.group = group
    }
}

/// Accepts the clients of the AIS socket, and exchanges frames with them. It is confined to its loop's thread.
final class ClientServer {
    struct Callbacks {
        /// Asks for a user's rank, which must be passed to `authorized`, now or later.
        var authorize: (_ user: UInt32, _ group: UInt32) -> Void
        var report: (AISNode.Event) -> Void
        var warn: (String) -> Void
    }

    private static let connectionLimit = 1024
    /// The most bytes that may be buffered for all clients together. Beyond it, the user who has the most loses a
    /// connection.
    private static let bufferLimit = 128 << 20
    /// How long a client that will be refused has to send its first request.
    private static let refusalTimeout = Duration.seconds(5)

    private let node: NodeID
    private let loop: EventLoop
    private let callbacks: Callbacks
    private var listener: SocketListener?
    private var quota = ConnectionQuota(limit: connectionLimit)
    private var lastSession: UInt64
    /// The clients whose rights have not been checked yet. The first one's check is under way.
    private var candidates = Deque<NewClient>()
    private var connections: [SessionID: ClientConnection] = [:]
    private var unflushed: Set<SessionID> = []
    private var bufferedBytes = 0
    private var warnings = LogRateLimiter()
    private lazy var buffer = [UInt8](repeating: 0, count: 64 << 10)

    /// Creates the socket. Sessions are numbered upwards from `firstSession`.
    init(
        path: String, node: NodeID, firstSession: UInt64, loop: EventLoop, callbacks: Callbacks
    ) throws(SystemCallFailure) {
        self.node = node
        self.loop = loop
        self.callbacks = callbacks
        lastSession = firstSession
        listener = try SocketListener(path: path, loop: loop)
        try listener?.serve { [unowned self] in accepted($0) }
    }

    /// Stops listening and disconnects all clients.
    func close() {
        listener.take()?.close()
        while let candidate = candidates.popLast() { Glibc.close(candidate.descriptor) }
        for session in connections.keys.sorted() { disconnect(session) }
    }

    // MARK: - New clients

    private func accepted(_ descriptor: Int32) {
        var peer: (process: Int32, user: UInt32, group: UInt32) = (0, 0, 0)
        guard lockstep_peer_credentials(descriptor, &peer.process, &peer.user, &peer.group) == 0 else {
            Glibc.close(descriptor)
            return
        }
        adopt(NewClient(descriptor: descriptor, process: peer.process, user: peer.user, group: peer.group))
    }

    func adopt(_ client: NewClient) {
        let isAdministrator = client.user == 0 || client.user == geteuid()
        guard listener != nil, isAdministrator || candidates.count < Self.connectionLimit else {
            Glibc.close(client.descriptor)
            return
        }
        if isAdministrator { return admit(client, as: .administrator) }
        candidates.append(client)
        listener?.pause()
        if candidates.count == 1 { callbacks.authorize(client.user, client.group) }
    }

    func authorized(_ rank: ConnectionQuota.Rank) {
        guard !candidates.isEmpty else { return }
        admit(candidates.removeFirst(), as: rank)
        if let next = candidates.first { callbacks.authorize(next.user, next.group) } else { listener?.resume() }
    }

    private func admit(_ client: NewClient, as rank: ConnectionQuota.Rank) {
        let (descriptor, process, user, group) = (
            client.descriptor, UInt32(clamping: client.process), client.user, client.group
        )
        let admission = rank == .unauthorized ? nil : quota.take(user: user, rank: rank)
        var refusal: AISError?
        if rank == .unauthorized {
            refusal = .access
            warn("user \(user), group \(group) may not connect; to allow it, add a uidgid section to corosync.conf")
        } else if admission == nil {
            refusal = .noResources
            warn("user \(user) has used up its share of the \(quota.limit) connections")
        }
        guard let place = admission ?? quota.take(user: user, rank: .unauthorized) else {
            Glibc.close(descriptor)
            return
        }
        // Any user who could predict a session's marker could bind it, and so keep the session's locks forever.
        lastSession &+= .random(in: 1...1 << 36)
        let session = SessionID(node: node, number: lastSession, processID: process)
        let connection = ClientConnection(descriptor, session: session, place: place, refusal: refusal)
        connections[session] = connection
        if refusal == nil {
            callbacks.report(.connected(session))
        } else {
            connection.refusalTimer = loop.schedule(after: Self.refusalTimeout) { [unowned self] in disconnect(session)
            }
        }
        watch(connection)
    }

    // MARK: - Connected clients

    /// Queues a frame for the next `flush`.
    func send(_ frame: ServerFrame, to session: SessionID) {
        guard let connection = connections[session] else { return }
        unflushed.insert(session)
        measuring(connection) { connection.send(frame) }
        enforceBufferLimit()
    }

    func flush() {
        for session in unflushed { connections[session].map(flush) }
        unflushed.removeAll(keepingCapacity: true)
    }

    func setReading(_ session: SessionID, _ isReading: Bool) {
        connections[session]?.isReading = isReading
        connections[session].map(watch)
    }

    func disconnect(_ session: SessionID) {
        guard let connection = connections.removeValue(forKey: session) else { return }
        bufferedBytes -= connection.bufferedBytes
        connection.refusalTimer.map(loop.cancel)
        connection.flush()
        loop.unwatch(connection.descriptor)
        Glibc.close(connection.descriptor)
        if connection.refusal == nil {
            awaitClose(of: session, place: connection.place)
        } else {
            quota.release(connection.place)
        }
    }

    /// Reports the end of a session once its marker has disappeared. Until then, the client may still rely on its locks.
    func awaitClose(of session: SessionID, place: ConnectionQuota.Place? = nil, interval: Duration = .milliseconds(2)) {
        guard UnixSocketAddress.abstract(session.marker).isInUse else {
            if let place { quota.release(place) }
            return callbacks.report(.disconnected(session))
        }
        loop.schedule(after: interval) { [unowned self] in
            awaitClose(of: session, place: place, interval: min(interval * 2, .milliseconds(250)))
        }
    }

    private func flush(_ connection: ClientConnection) {
        measuring(connection) { connection.flush() }
        watch(connection)
    }

    private func watch(_ connection: ClientConnection) {
        guard connection.wanted != connection.watched else { return }
        connection.watched = connection.wanted
        do {
            try loop.watch(connection.descriptor, for: connection.wanted) { [unowned self] readiness in
                if readiness.canWrite { flush(connection) }
                // A hangup is reported even while reading is paused. The socket's buffer limits what is left to read.
                if readiness.canRead, connections[connection.session] != nil { receive(from: connection) }
            }
        } catch { drop(connection, error.description) }
    }

    private func receive(from connection: ClientConnection) {
        do {
            let received = try measuring(connection) { try connection.receive(using: &buffer) }
            guard let frames = received else { return disconnect(connection.session) }
            if let refusal = connection.refusal, let hello = frames.first {
                send(ServerFrame(.reply, id: hello.id, code: refusal.rawValue), to: connection.session)
                return disconnect(connection.session)
            }
            for frame in frames { pass(frame, from: connection) }
            enforceBufferLimit()
        } catch { drop(connection, "it sent an invalid request") }
    }

    private func pass(_ frame: ClientFrame, from connection: ClientConnection) {
        guard !ComponentAccess.permits(frame, from: connection.session.processID, at: connection.place) else {
            return callbacks.report(.requested(frame, by: connection.session))
        }
        guard frame.id != 0 else { return }
        measuring(connection) { connection.send(ServerFrame(.reply, id: frame.id, code: AISError.access.rawValue)) }
        flush(connection)
    }

    private func measuring<Result>(_ connection: ClientConnection, _ work: () throws -> Result) rethrows -> Result {
        let before = connection.bufferedBytes
        defer { bufferedBytes += connection.bufferedBytes - before }
        return try work()
    }

    private func enforceBufferLimit() {
        while bufferedBytes > Self.bufferLimit {
            func total(_ group: [ClientConnection]) -> Int { group.reduce(0) { $0 + $1.bufferedBytes } }
            let heaviestUser = Dictionary(grouping: connections.values, by: \.place.user).values.max {
                total($0) < total($1)
            }
            guard let connection = heaviestUser?.max(by: { $0.bufferedBytes < $1.bufferedBytes }) else { return }
            drop(connection, "clients have left more than \(Self.bufferLimit >> 20) MiB unread or incomplete")
        }
    }

    private func drop(_ connection: ClientConnection, _ reason: String) {
        let text = "disconnected a client of user \(connection.place.user): \(reason)"
        warn(text, detail: " (process \(connection.session.processID))")
        disconnect(connection.session)
    }

    private func warn(_ text: String, detail: String = "") {
        if warnings.admits(text, at: .now()) { callbacks.warn("AIS: " + text + detail) }
    }
}
