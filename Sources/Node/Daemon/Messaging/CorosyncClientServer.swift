internal import Basics
internal import CorosyncIPC
internal import CorosyncServices
internal import Glibc
internal import Linux
internal import LocalIPC

/// The connections of local Corosync clients. Confined to the messaging thread.
final class CorosyncClientServer {
    private let log: Log
    private let inbox: (MessagingDaemon.Event) -> Void
    private let requestsPaused: () -> Void
    private var host: ServiceHost?
    private var buffers = SharedBufferFiles()
    /// A description of another daemon that already serves Corosync clients on this host, or `nil` if there is none.
    private(set) var rival: String?

    /// Opens the sockets that Corosync clients connect to. If another daemon in this network namespace already holds
    /// one of them, a warning is logged and that socket is skipped.
    ///
    /// - Parameters:
    ///   - places: where clients look for the sockets.
    ///   - clusterUser: the user ID of `hacluster`. Some connections are reserved for this user.
    ///   - access: returns whether a user or group other than root may connect.
    ///   - inbox: receives client events in order.
    ///   - requestsPaused: called after the last request of a batch.
    init(
        at places: [ServiceSocketLocation], clusterUser: UInt32?, loop: EventLoop, log: Log,
        access: @escaping (_ user: UInt32, _ group: UInt32) -> Bool,
        inbox: @escaping (MessagingDaemon.Event) -> Void, requestsPaused: @escaping () -> Void
    ) {
        self.log = log
        self.inbox = inbox
        self.requestsPaused = requestsPaused
        let host = ServiceHost(loop: loop, clusterUser: clusterUser, access: access) { [unowned self] in take($0) }
        for place in places { for service in LocalServiceKind.allCases { open(service, at: place, host) } }
        self.host = host
    }

    private func open(_ service: LocalServiceKind, at place: ServiceSocketLocation, _ host: ServiceHost) {
        do { try host.open(IPCService(service), at: place.socket(of: service)) } catch {
            switch (place, error.code) {
            case (.machine, EADDRINUSE):
                rival = rival ?? error.operation
                log.warning(
                    "cannot offer the \(service.name) service to Corosync clients: another daemon, such as corosync, "
                        + "already provides it on this host (\(error.operation))")
            case (.machine, _): log.error("cannot offer the \(service.name) service to Corosync clients: \(error)")
            case (.directory, _): log.warning("cannot offer the \(service.name) service to Corosync tools: \(error)")
            }
        }
    }

    private func take(_ event: ServiceHost.Event) {
        switch event {
        case .connected(let client): LocalClient(client).map { inbox(.clientConnected($0)) }
        case .requested(let requests, let client):
            LocalClient(client).map { inbox(.clientRequested(requests, by: $0)) }
        case .disconnected(let client):
            buffers.forget(ClientID(client.id))
            LocalClient(client).map { inbox(.clientDisconnected($0)) }
        case .reported(let text): log.warning(text)
        case .paused: requestsPaused()
        }
    }

    /// Performs an effect on a client connection.
    func perform(_ effect: ServiceEffect) {
        guard let host else { return }
        switch effect {
        case .respond(let bytes, let client): host.respond(bytes, to: client.rawValue)
        case .sendEvent(let bytes, let client): host.send(bytes, to: client.rawValue)
        case .sendEvents(let run, let clients):
            var run = run
            for client in clients {
                host.send(run.payloads.ranges, to: client.rawValue) { payload in
                    run.describe(payload)
                    return (run.header, run.payloads.block[payload])
                }
            }
        case .disconnect(let client, let reason): host.disconnect(client.rawValue, reason: reason)
        case .holdRequests(let service, let isHeld): host.hold(service: service.rawValue, isHeld)
        case .shareBuffer(let ticket, let path, let size, let client):
            let outcome = host.client(client.rawValue).flatMap(LocalClient.init).map {
                buffers.share(ticket, path: path, size: size, with: $0)
            }
            inbox(.bufferRead(outcome ?? .failed, client))
        case .unshareBuffer(let ticket, let client): buffers.unshare(ticket, of: client)
        case .readBuffer(let ticket, let client): inbox(.bufferRead(buffers.read(ticket, of: client), client))
        case .messaging, .arm, .cancel, .report, .daemon: break
        }
    }

    /// Collects the pending requests of clients that are actively sending.
    func takeRequests() { host?.takeRequests() }

    /// Wakes the clients that have new messages.
    func flush() { host?.flush() }

    func close() { host?.close() }
}
