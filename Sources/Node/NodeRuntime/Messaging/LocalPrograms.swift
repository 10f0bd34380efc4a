internal import ClusterTypes
internal import CorosyncIPC
internal import EventLoop
internal import Glibc
internal import LocalIPC
internal import LocalServices

/// The programs on this machine that use the messaging as they would use corosync: their connections, on the messaging thread.
final class LocalPrograms {
    private let log: Log
    private let inbox: (MessagingDaemon.Event) -> Void
    private let requestsPaused: () -> Void
    private var host: ServiceHost?
    private var buffers = SharedBufferFiles()
    /// Which other daemon serves the programs of this machine, in words; `nil` when none does.
    private(set) var rival: String?

    /// Opens the sockets; what another daemon offers in this network namespace is reported and left to it.
    ///
    /// - Parameters:
    ///   - places: where programs look for the sockets.
    ///   - clusterUser: `hacluster`, for whom connections are kept free.
    ///   - access: whether a user or group other than root may connect.
    ///   - inbox: takes what the programs do, in order.
    ///   - requestsPaused: the requests that came together have all been given.
    init(
        at places: [ServicePlace], clusterUser: UInt32?, loop: EventLoop, log: Log,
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

    private func open(_ service: LocalServiceKind, at place: ServicePlace, _ host: ServiceHost) {
        do { try host.open(IPCService(service), at: place.socket(of: service)) } catch {
            switch (place, error.code) {
            case (.machine, EADDRINUSE):
                rival = rival ?? error.operation
                log.warning(
                    "programs of corosync cannot use \(service.name) of this node: another daemon, such as corosync, "
                        + "offers it on this machine (\(error.operation))")
            case (.machine, _): log.error("programs of corosync cannot use \(service.name): \(error)")
            case (.folder, _): log.warning("tools of corosync cannot use \(service.name) of this node: \(error)")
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

    /// Performs an effect that is about a program's connection.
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

    /// Takes what the programs that are busy sending have asked for until now.
    func takeRequests() { host?.takeRequests() }

    /// Announces to the programs what was sent to them.
    func flush() { host?.flush() }

    func close() { host?.close() }
}
