internal import CLinux
internal import Glibc
internal import Linux

// Accepts, admits and refuses new clients.
extension ServiceHost {
    /// Accepts a connection on a listening socket. The kernel reports the client's user ID immediately, so the per-user
    /// connection quota applies even before the handshake.
    func accept(on socket: Int32, _ listener: Listener) {
        let descriptor = lockstep_accept(socket)
        guard descriptor >= 0 else {
            if errno == EMFILE || errno == ENFILE { pause(socket, listener) }
            return
        }
        var peer = Peer()
        guard lockstep_peer_credentials(descriptor, &peer.process, &peer.user, &peer.group) == 0 else {
            return refuse(descriptor, errno)
        }
        let rank = rank(of: peer)
        if rank == .unauthorized {
            logRateLimited(
                of: "unauthorized \(peer.user)",
                "\(listener.service.name): user \(peer.user), group \(peer.group) may not connect (process \(peer.process))"
            )
        }
        guard let place = quota.take(user: peer.user, rank: rank) else {
            // An unauthorized user gets no reply here. It may be connecting in a loop, so each attempt must be cheap.
            if rank == .unauthorized { return refuse(descriptor, nil) }
            reportClientLimit(listener.service, peer, rank)
            return refuse(descriptor, EMFILE)
        }
        let timer = loop.schedule(after: Self.handshakeTimeout) { [unowned self] in dismiss(descriptor) }
        pendingClients[descriptor] = PendingClient(listener: listener, peer: peer, place: place, timer: timer)
        do {
            try loop.watch(descriptor, for: .readable) { [unowned self] _ in hear(descriptor) }
        } catch { dismiss(descriptor) }
    }

    private func rank(of peer: Peer) -> ConnectionQuota.Rank {
        let privileged = rank(ofPrivileged: peer.user)
        guard privileged == .administrator || peer.group == 0 || access(peer.user, peer.group) else {
            return .unauthorized
        }
        return privileged ?? .member
    }

    private var clientLimit: Int { quota.limit - Self.refusalSlots }

    private func reportClientLimit(_ service: IPCService, _ peer: Peer, _ rank: ConnectionQuota.Rank) {
        let reason =
            rank == .administrator
            ? limits.clients.map { "the limit is \($0)" } ?? budget.bottleneck
            : "user \(peer.user) has used up its share of the \(clientLimit) connections (process \(peer.process))"
        logRateLimited(
            of: "limit \(peer.user)",
            "\(service.name): refusing new clients because \(quota.count) are connected: \(reason)")
    }

    /// Returns the directory for the clients' ring buffers, creating it on first use.
    private func ringDirectory() throws(SystemCallFailure) -> RingBufferDirectory {
        if let directory { return directory }
        let made = try RingBufferDirectory()
        directory = made
        return made
    }

    /// Stops accepting connections on a listening socket for one second, because the process has run out of file
    /// descriptors. Without a free descriptor, a client can be neither accepted nor refused.
    private func pause(_ socket: Int32, _ listener: Listener) {
        logRateLimited(of: "descriptors", "\(listener.service.name): cannot accept clients: out of file descriptors")
        loop.unwatch(socket)
        loop.schedule(after: .seconds(1)) { [unowned self] in
            guard listeners[socket] != nil else { return }
            try? loop.watch(socket, for: .readable) { [unowned self] _ in accept(on: socket, listener) }
        }
    }

    private func forget(_ descriptor: Int32) -> PendingClient? {
        guard let pendingClient = pendingClients.removeValue(forKey: descriptor) else { return nil }
        loop.cancel(pendingClient.timer)
        loop.unwatch(descriptor)
        return pendingClient
    }

    /// Closes the connection of a client that was not admitted.
    func dismiss(_ descriptor: Int32) {
        guard let pendingClient = forget(descriptor) else { return }
        quota.release(pendingClient.place)
        Glibc.close(descriptor)
    }

    private func hear(_ descriptor: Int32) {
        guard let pendingClient = pendingClients[descriptor] else { return }
        var buffer = [UInt8](repeating: 0, count: Handshake.requestSize - pendingClient.bytes.count)
        let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        if count < 0, errno == EAGAIN || errno == EINTR { return }
        guard count > 0 else { return dismiss(descriptor) }
        pendingClients[descriptor]?.bytes += buffer.prefix(count)
        guard pendingClient.bytes.count + count == Handshake.requestSize else { return }
        let bytes = pendingClient.bytes + buffer.prefix(count)
        guard let limit = Handshake.messageLimit(of: bytes) else { return dismiss(descriptor) }
        let asked = Int(clamping: limit)
        if let code = refusal(of: pendingClient, asking: asked) {
            answer(descriptor, Handshake.refused(code))
            return dismiss(descriptor)
        }
        welcome(descriptor, pendingClient, asking: asked)
    }

    /// Decides whether to admit a new client that requests a maximum message size of `size` bytes. Returns `nil` to
    /// admit the client, or the error number (see errno(3)) to refuse it with.
    private func refusal(of pendingClient: PendingClient, asking size: Int) -> Int32? {
        if pendingClient.place.rank == .unauthorized { return EACCES }
        if size > limits.message { return EMSGSIZE }
        guard connections.count >= clientLimit else { return nil }
        reportClientLimit(pendingClient.listener.service, pendingClient.peer, .administrator)
        return EMFILE
    }

    private func welcome(_ descriptor: Int32, _ pendingClient: PendingClient, asking asked: Int) {
        let (listener, service) = (pendingClient.listener, pendingClient.listener.service)
        let (process, user, group) = (pendingClient.peer.process, pendingClient.peer.user, pendingClient.peer.group)
        let limit = max(asked, min(listener.minimumMessageSize(), limits.message), Handshake.responseSize)
        do {
            let rings = try SharedRings(
                service: service.name, in: ringDirectory(), user: user, group: group, chunkLimit: limit)
            lastID += 1
            let client = IPCClient(
                id: lastID, service: service, processID: process, userID: user, groupID: group,
                processName: processName(process))
            let response = Handshake.accepted(messageLimit: limit, connection: lastID, names: rings.names)
            guard answer(descriptor, response) else { return dismiss(descriptor) }
            places[client.id] = forget(descriptor)?.place
            let connection = Connection(client, descriptor: descriptor, rings: rings, chunkLimit: limit)
            connections[client.id] = connection
            updateWatch(connection)
            handler(.connected(client))
        } catch {
            logRateLimited(of: "failed \(user)", "\(service.name): cannot serve process \(process): \(error)")
            answer(descriptor, Handshake.refused(error.code))
            dismiss(descriptor)
        }
    }

    private func refuse(_ descriptor: Int32, _ code: Int32?) {
        if let code { answer(descriptor, Handshake.refused(code)) }
        Glibc.close(descriptor)
    }

    @discardableResult
    private func answer(_ descriptor: Int32, _ bytes: [UInt8]) -> Bool {
        Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_DONTWAIT) | Int32(MSG_NOSIGNAL)) == bytes.count
    }
}
