package import ClusterTypes
package import EventLoop
internal import Glibc

/// The sockets by which local programs reach services of this daemon: accepts them, carries their requests in order, and
/// delivers answers and events; contains nothing of any service.
///
/// Confined to the thread of its loop. The names are abstract Unix sockets, which belong to a network namespace, not to a
/// directory: one host a namespace.
///
/// - Source: the side of a server in libqb's IPC (qbipcs.h) with rings in shared memory.
/// - Deviations: a server of libqb believes positions and sizes in memory that the program shares, announces every event with a
///   system call of its own, and keeps any number of events for a program that does not read; this one does not.
package final class ServiceHost {
    package enum Event {
        case connected(IPCClient)
        case requested(ByteStrings, by: IPCClient)
        case disconnected(IPCClient)
        /// For the log.
        case reported(String)
        /// The events that came together since the last one of these have been given: `flush` now.
        case paused
    }

    let loop: EventLoop
    let access: (_ user: UInt32, _ group: UInt32) -> Bool
    private let clusterUser: UInt32?
    let handler: (Event) -> Void
    let limits: Limits
    var listeners: [Int32: Listener] = [:]
    /// Files of sockets, which are removed at the end.
    private var socketFiles: [String] = []
    /// Programs that have not said yet what they want, by descriptor.
    var newcomers: [Int32: Newcomer] = [:]
    var connections: [UInt64: Connection] = [:]
    /// The numbers of the services whose requests wait.
    private var held: Set<UInt32> = []
    private var dirty: [Connection] = []
    /// The connections that had requests since the last `takeRequests`.
    private var busy: [UInt64] = []
    var lastID: UInt64 = 0
    private var retryTimer: TimerID?
    let budget = ClientBudget.ofThisProcess()
    var folder: RingFolder?
    var quota: ConnectionQuota
    /// Of each connection.
    var places: [UInt64: ConnectionQuota.Place] = [:]
    private var complaints = ComplaintLimiter()
    /// For sockets whose names unprivileged processes hold.
    private var openTimers: [String: TimerID] = [:]

    /// What programs get at most.
    package struct Limits: Sendable {
        /// A program that asks for larger messages than this is refused, in bytes. Default: 4 MiB; corosync's libraries ask for 1 MiB.
        package var message = 4 << 20
        /// So many programs at a time, where other hosts share the process; `nil` for as many as the process can serve.
        package var clients: Int?

        package init(message: Int = 4 << 20, clients: Int? = nil) {
            self.message = message
            self.clients = clients
        }
    }

    struct Listener {
        var service: IPCService
        /// The size of messages that a program gets even when it asks for less, in bytes.
        var leastMessage: () -> Int
    }

    struct Peer {
        var (process, user, group) = (pid_t(0), uid_t(0), gid_t(0))
    }

    struct Newcomer {
        var listener: Listener
        var peer: Peer
        var place: ConnectionQuota.Place
        var bytes: [UInt8] = []
        var timer: TimerID
    }

    /// The time in which a program must say what it wants.
    static let patience: Duration = .seconds(5)
    /// Requests of one program that are served in one round, and their bytes (one larger request is served by itself), so that
    /// others have their turn, and the token. Small ones fill a frame of the ring; of large ones there are three frames, so that
    /// what a round costs by itself counts less, also where it makes messages that are cut.
    private static let requestsInOneRound = 128
    private static let bytesInOneRound = 186 << 10
    /// How long events wait for room before the next attempt.
    private static let retryInterval: Duration = .milliseconds(1)
    /// So many more than can be served are heard, so that they get the refusal in answer to their request.
    static let waitingRoom = 64
    /// How often a name that an unprivileged process holds is tried again.
    private static let openInterval: Duration = .seconds(1)

    /// - Parameters:
    ///   - clusterUser: `hacluster`, for whom connections are kept free; see ``ConnectionQuota``.
    ///   - access: whether a user or group may connect; root and the daemon's own user always may.
    ///   - handler: runs on the loop's thread.
    package init(
        loop: EventLoop, limits: Limits = Limits(), clusterUser: UInt32? = nil,
        access: @escaping (_ user: UInt32, _ group: UInt32) -> Bool,
        handler: @escaping (Event) -> Void
    ) {
        self.loop = loop
        self.limits = limits
        self.clusterUser = clusterUser
        quota = ConnectionQuota(limit: min(budget.clientLimit, limits.clients ?? .max) + Self.waitingRoom)
        self.access = access
        self.handler = handler
    }

    // MARK: Beginning and end

    /// Opens the socket of a service.
    ///
    /// Any user can bind an abstract name. If an unprivileged one holds it, that is reported and the socket is opened when the name
    /// is free.
    ///
    /// - Parameter leastMessage: the size of messages that a program gets even when it asks for less, in bytes; asked for each one.
    /// - Throws: `EADDRINUSE` when another daemon offers the service in this network namespace; `operation` names its process.
    package func open(
        _ service: IPCService, at place: SocketPlace, leastMessage: @escaping () -> Int = { 0 }
    ) throws(SystemCallFailure) {
        let listener = Listener(service: service, leastMessage: leastMessage)
        do { try listen(listener, at: place) } catch {
            guard error.code == EADDRINUSE, let holder = place.holder else { throw error }
            guard rank(ofPrivileged: holder.user) == nil else {
                throw SystemCallFailure("\(holder) holds the local socket \(place)", code: EADDRINUSE)
            }
            handler(
                .reported(
                    "\(holder) holds the local socket \(place) and is not a cluster daemon. Clients of \(service.name) reach that "
                        + "process instead of this node until it ends"
                        + (holder.processID == 0 ? "" : ". To end it, run: kill \(holder.processID)")))
            listenLater(listener, at: place)
        }
    }

    private func listenLater(_ listener: Listener, at place: SocketPlace) {
        openTimers[place.description] = loop.schedule(after: Self.openInterval) { [unowned self] in
            openTimers[place.description] = nil
            guard (try? listen(listener, at: place)) != nil else { return listenLater(listener, at: place) }
            handler(.reported("the local socket \(place) is free again, and this node serves it now"))
        }
    }

    /// `nil` for users who are neither root, the daemon's own, nor the cluster's.
    func rank(ofPrivileged user: UInt32) -> ConnectionQuota.Rank? {
        user == 0 || user == geteuid() ? .administrator : user == clusterUser ? .cluster : nil
    }

    /// Reports something that a client can cause as often as it likes: once a minute for each `kind`.
    func complain(of kind: String, _ text: @autoclosure () -> String) {
        if complaints.admits(kind, at: .now()) { handler(.reported(text())) }
    }

    private func listen(_ listener: Listener, at place: SocketPlace) throws(SystemCallFailure) {
        var file: String?
        if case .file(let path) = place { file = path }
        // Of a daemon that was killed: the directory is locked by the one that runs.
        if let file { unlink(file) }
        // Long, so that a user who connects in a loop does not fill it between two rounds of the loop.
        let descriptor = try place.listen(backlog: 1024)
        if let file { socketFiles.append(file) }
        listeners[descriptor] = listener
        try loop.watch(descriptor, for: .readable) { [unowned self] _ in accept(on: descriptor, listener) }
    }

    /// Closes all sockets and connections; no event follows.
    package func close() {
        for descriptor in listeners.keys {
            loop.unwatch(descriptor)
            Glibc.close(descriptor)
        }
        listeners = [:]
        for file in socketFiles { unlink(file) }
        socketFiles = []
        for timer in openTimers.values { loop.cancel(timer) }
        openTimers = [:]
        for descriptor in newcomers.keys { dismiss(descriptor) }
        for connection in connections.values { loop.unwatch(connection.descriptor) }
        connections = [:]
        folder = nil
        dirty = []
        if let retryTimer { loop.cancel(retryTimer) }
    }

    /// Who is connected under that number; `nil` when it has gone.
    package func client(_ id: UInt64) -> IPCClient? { connections[id]?.client }

    // MARK: Effects

    /// The largest message that a program agreed to, in bytes; `nil` when it has gone.
    package func messageLimit(of client: UInt64) -> Int? { connections[client]?.chunkLimit }

    /// Answers the request that a program waits for; the answer may be in two parts.
    package func respond(_ bytes: [UInt8], _ rest: ArraySlice<UInt8> = [], to client: UInt64) {
        guard let connection = connections[client] else { return }
        attempt(connection) { (connection) throws(Connection.Failure) in try connection.respond(bytes, rest) }
    }

    /// Gives a program an event, which may be in two parts, at the latest with the next `flush`.
    package func send(_ event: [UInt8], _ rest: ArraySlice<UInt8> = [], to client: UInt64) {
        guard let connection = connections[client] else { return }
        attempt(connection) { (connection) throws(Connection.Failure) in try connection.send(event, rest) }
        flushLater(connection)
    }

    /// The same for events that come together: each is what `event` returns for a piece, in two parts.
    package func send(
        _ pieces: [Range<Int>], to client: UInt64, event: (Range<Int>) -> (head: [UInt8], rest: ArraySlice<UInt8>)
    ) {
        guard let connection = connections[client] else { return }
        attempt(connection) { (connection) throws(Connection.Failure) in
            for piece in pieces {
                let (head, rest) = event(piece)
                try connection.send(head, rest)
            }
        }
        flushLater(connection)
    }

    private func flushLater(_ connection: Connection) {
        if !connection.isDirty {
            connection.isDirty = true
            dirty.append(connection)
        }
    }

    /// Ends a connection; the `disconnected` event follows at once.
    package func disconnect(_ client: UInt64, reason: String) {
        guard let connection = connections[client] else { return }
        drop(connection, because: reason)
    }

    /// Lets the requests of a service's programs wait in their rings, or no longer.
    package func hold(service: UInt32, _ isHeld: Bool) {
        if isHeld { held.insert(service) } else { held.remove(service) }
        for id in connections.keys.sorted() {
            guard let connection = connections[id], connection.client.service.number == service else { continue }
            updateWatch(connection)
            if !isHeld, connection.announcedRequests > 0 { serveLater(id) }
        }
    }

    /// Announces the events that were sent since the last time: one system call a program.
    package func flush() {
        guard !dirty.isEmpty else { return }
        var due: [Connection] = []
        swap(&due, &dirty)
        for connection in due where connection.isOpen {
            connection.isDirty = false
            attempt(connection) { (connection) throws(Connection.Failure) in try connection.flush() }
            if connection.isOpen { updateWatch(connection) }
        }
        scheduleRetry(due)
    }

    private func scheduleRetry(_ due: [Connection]) {
        for connection in due where connection.hasWaitingEvents && connection.isOpen {
            connection.isDirty = true
            dirty.append(connection)
        }
        guard !dirty.isEmpty, retryTimer == nil else { return }
        retryTimer = loop.schedule(after: Self.retryInterval) { [unowned self] in
            retryTimer = nil
            flush()
        }
    }

    private func attempt(_ connection: Connection, _ work: (Connection) throws(Connection.Failure) -> Void) {
        do { try work(connection) } catch { fail(connection, error) }
    }

    private func fail(_ connection: Connection, _ failure: Connection.Failure) {
        switch failure {
        case .ended: drop(connection, because: nil)
        case .broken(let reason): drop(connection, because: reason)
        }
    }

    private func drop(_ connection: Connection, because reason: String?) {
        guard connections.removeValue(forKey: connection.client.id) != nil else { return }
        connection.isOpen = false
        if connection.isBusy { busy.removeAll { $0 == connection.client.id } }
        loop.unwatch(connection.descriptor)
        let client = connection.client
        let place = places.removeValue(forKey: client.id)
        if let place { quota.release(place) }
        if let reason {
            let text = "\(client.service.name): process \(client.processID) is disconnected: \(reason)"
            if place?.rank == .administrator {
                handler(.reported(text))
            } else {
                complain(of: "disconnected \(client.userID)", text)
            }
        }
        handler(.disconnected(client))
    }
}

// Requests.
extension ServiceHost {
    /// Watches a connection's socket for what can be used now.
    func updateWatch(_ connection: Connection) {
        connection.isHeld =
            held.contains(connection.client.service.number) || connection.waitingBytes > Connection.patience
        var wanted: Readiness = connection.isHeld ? [] : .readable
        if connection.mustAnnounce { wanted.insert(.writable) }
        wanted.insert(.hangup)
        guard wanted != connection.watched else { return }
        connection.watched = wanted
        let id = connection.client.id
        do {
            try loop.watch(connection.descriptor, for: wanted) { [unowned self] readiness in ready(id, readiness) }
        } catch { drop(connection, because: error.description) }
    }

    private func ready(_ id: UInt64, _ readiness: Readiness) {
        guard let connection = connections[id] else { return }
        if readiness.contains(.hangup) { return drop(connection, because: nil) }
        if readiness.contains(.writable) {
            attempt(connection) { (connection) throws(Connection.Failure) in try connection.flush() }
            guard connections[id] != nil else { return }
            updateWatch(connection)
        }
        if readiness.contains(.readable), !connection.isHeld {
            attempt(connection) { (connection) throws(Connection.Failure) in try connection.takeAnnouncements() }
            serve(id)
        }
    }

    /// Serves the programs that had requests lately, without waiting for the loop to find that they have more.
    ///
    /// For a moment at which a batch ends: what was asked for by now still belongs to it.
    package func takeRequests() {
        var due: [UInt64] = []
        swap(&due, &busy)
        for id in due {
            guard let connection = connections[id] else { continue }
            connection.isBusy = false
            if connection.isHeld { continue }
            attempt(connection) { (connection) throws(Connection.Failure) in try connection.takeAnnouncements() }
            if connection.announcedRequests > 0 { serve(id) }
        }
    }

    private func serve(_ id: UInt64) {
        guard let connection = connections[id] else { return }
        if !connection.isBusy {
            connection.isBusy = true
            busy.append(id)
        }
        if connection.isOpen, !connection.isHeld { takeRound(of: connection) }
        handler(.paused)
        if connection.isOpen, !connection.isHeld, connection.announcedRequests > 0 { serveLater(id) }
    }

    /// Reads the requests of one round, which go on in one block.
    private func takeRound(of connection: Connection) {
        var block: [UInt8] = []
        var ranges: [Range<Int>] = []
        block.reserveCapacity(min(Self.bytesInOneRound, connection.announcedRequests * connection.nextRequestLength))
        var failure: Connection.Failure?
        while failure == nil, ranges.count < Self.requestsInOneRound,
            ranges.isEmpty || block.count + connection.nextRequestLength <= Self.bytesInOneRound
        {
            do {
                guard let range = try connection.nextRequest(into: &block) else { break }
                ranges.append(range)
            } catch { failure = error }
        }
        if !ranges.isEmpty { handler(.requested(ByteStrings(in: block[...], at: ranges), by: connection.client)) }
        if let failure, connection.isOpen { fail(connection, failure) }
    }

    private func serveLater(_ id: UInt64) {
        guard let connection = connections[id], !connection.isServedLater else { return }
        connection.isServedLater = true
        loop.schedule(after: .zero) { [unowned self] in
            guard let connection = connections[id] else { return }
            connection.isServedLater = false
            serve(id)
        }
    }
}
