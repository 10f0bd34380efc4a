internal import APIMessages
internal import CLinux
internal import Glibc
internal import Linux
internal import LocalIPC
internal import ResourceManager

/// Tracks the open connections, their pending requests and the event subscribers. Confined to the server's thread.
final class ConnectionTable {
    let settings: LocalServer.Settings
    private let loop: EventLoop
    private let listener: SocketListener
    private let submit: @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
    private var rights: Rights
    private var quota: ConnectionQuota
    private var places: [ObjectIdentifier: ConnectionQuota.Place] = [:]
    private var nextRequest: UInt64 = 1
    private var waiting: [RequestID: (connection: Connection, request: ClientRequest, identity: ClientIdentity)] = [:]
    private var readers: [ObjectIdentifier: Connection] = [:]
    private var connections: [ObjectIdentifier: Connection] = [:]
    /// The receive buffer, shared by all connections.
    private var buffer = [UInt8](repeating: 0, count: 64 << 10)

    /// Creates the socket. Clients are served once the loop is running.
    init(
        _ settings: LocalServer.Settings, loop: EventLoop,
        submit: @escaping @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
    ) throws {
        self.settings = settings
        self.loop = loop
        self.submit = submit
        rights = Rights(group: settings.group)
        quota = ConnectionQuota(limit: settings.connectionLimit)
        listener = try SocketListener(path: settings.socketPath, loop: loop)
        try listener.serve { [unowned self] in welcome($0) }
    }

    private func welcome(_ descriptor: Int32) {
        var peer = PeerCredentials()
        guard lockstep_peer_credentials(descriptor, &peer.processID, &peer.user, &peer.group) == 0,
            let place = quota.take(user: peer.user, rank: rank(of: peer))
        else {
            close(descriptor)
            return
        }
        let connection = Connection(descriptor, peer: peer, table: self, loop: loop)
        connections[ObjectIdentifier(connection)] = connection
        places[ObjectIdentifier(connection)] = place
        connection.begin()
    }

    private func rank(of peer: PeerCredentials) -> ConnectionQuota.Rank {
        if peer.user == 0 || peer.user == geteuid() { return .administrator }
        guard rights.check(peer).isAllowed else { return .unauthorized }
        return peer.user == rights.clusterUser ? .cluster : .member
    }

    /// How many bytes of responses an unprivileged user may leave unread before further large responses are refused.
    static let unreadLimit = 32 << 20

    func mayQueue(_ bytes: Int, for peer: PeerCredentials) -> Bool {
        guard bytes > RequestLimits.smallRequest, rank(of: peer) == .member else { return true }
        return connections.values.filter { $0.peer.user == peer.user }.reduce(0) { $0 + $1.outgoing.size }
            < Self.unreadLimit
    }

    /// Reads up to one buffer of data from a client and passes it to `take`.
    ///
    /// - Returns: The result of recv(2).
    func receive(from descriptor: Int32, _ take: (ArraySlice<UInt8>) -> Void) -> Int {
        let count = buffer.withUnsafeMutableBytes { recv(descriptor, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT)) }
        if count > 0 { take(buffer[..<count]) }
        return count
    }

    func remove(_ connection: Connection) {
        connections[ObjectIdentifier(connection)] = nil
        readers[ObjectIdentifier(connection)] = nil
        if let place = places.removeValue(forKey: ObjectIdentifier(connection)) { quota.release(place) }
        if let pendingRequest = connection.pendingRequest { waiting[pendingRequest] = nil }
    }

    func receive(_ message: LocalServer.Message) {
        switch message {
        case .answer(let id, let response): answer(id, response)
        case .publish(let event): publish(event)
        case .stop:
            listener.close()
            // Any output that a client has not read yet is discarded.
            for connection in connections.values { connection.close() }
            loop.stop()
        }
    }

    func admit(_ peer: PeerCredentials) -> PeerUser { rights.check(peer) }

    /// Submits a request to the resource manager and returns its ID.
    func ask(_ request: ClientRequest, by identity: ClientIdentity, for connection: Connection) -> RequestID {
        let id = RequestID(nextRequest)
        nextRequest += 1
        let identity = rights.present(identity)
        waiting[id] = (connection, request, identity)
        submit(id, request, identity)
        return id
    }

    private func answer(_ id: RequestID, _ response: ClientResponse) {
        guard let (connection, request, identity) = waiting.removeValue(forKey: id) else { return }
        if rights.learn(from: response, to: identity) { return connection.ask(again: request, by: identity) }
        if case .checkSize = request { return connection.sizeChecked(response) }
        if case .followEvents = request { return connection.decide(response) }
        connection.answer(EncodedResponse(response, to: request))
    }

    func addReader(_ connection: Connection) { readers[ObjectIdentifier(connection)] = connection }

    private func publish(_ event: ClusterEvent) {
        guard !readers.isEmpty else { return }
        let line = event.line
        lazy var restricted = event.withoutOutput.line
        // The order does not matter, because subscribers are independent of each other.
        for reader in readers.values { reader.sendEvent(reader.seesOutput ? line : restricted) }
        if event.kind.concernsConfiguration {
            rights.configurationChanged()
            for reader in readers.values { reader.checkEventStreamAccess() }
        }
    }
}
