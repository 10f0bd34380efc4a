package import APIMessages
internal import EventLoop
internal import Glibc
package import ResourceManager
internal import Synchronization

/// Serves the local API of a node: HTTP/1.1 on a Unix socket, described in docs/local-api.yaml.
///
/// Runs on a thread of its own. Requests go to the resource manager through a closure; answers and events come back
/// through `respond` and `publish`, from any thread. A slow or hostile client costs its own connection only.
package final class LocalServer: Sendable {
    package struct Settings: Sendable {
        /// Where the socket is made, mode 666: rights follow the peer's user. At most 107 bytes.
        package var socketPath: String
        /// Beside root and the daemon's own user, members of this group may do everything. Default: `haclient`.
        package var group = "haclient"
        /// The largest body of a request, in bytes. Default: 64 MiB, a CIB of some 100,000 resources.
        package var bodyLimit = 64 << 20
        /// Connections at a time; further ones are closed at once. `ConnectionQuota` shares them among users. Default: 256.
        package var connectionLimit = 256
        /// Events kept for a reader of the event stream that does not read; then it is disconnected. Default: 4096.
        package var eventBacklogLimit = 4096

        package init(socketPath: String) { self.socketPath = socketPath }
    }

    /// What the server's thread is told.
    enum Message: Sendable {
        case answer(RequestID, ClientResponse)
        case publish(ClusterEvent)
        case stop
    }

    private struct Service {
        var mailbox: Mailbox<Message>
        /// `nil` until it runs.
        var thread: EventLoopThread?
    }

    private let settings: Settings
    private let submit: @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
    private let service = Mutex<Service?>(nil)

    /// - Parameter submit: hands a request to the resource manager's thread and returns at once. `respond` with the same
    ///   number must follow, sooner or later.
    package init(
        settings: Settings, submit: @escaping @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
    ) {
        self.settings = settings
        self.submit = submit
    }

    /// Makes the socket (in place of a stale one) and begins to serve.
    ///
    /// - Throws: an error that says what could not be done, where.
    package func start() throws {
        do {
            let station = try LoopWorker<Message>()
            let mailbox = station.mailbox
            let table = try ConnectionTable(settings, loop: station.loop, submit: submit)
            station.settle { table.receive($0) }
            // Before the thread runs: a client may ask, and be answered, while this one still waits.
            service.withLock { $0 = Service(mailbox: mailbox) }
            let thread = try LoopWorker.start(station, name: "local API")
            service.withLock { $0?.thread = thread }
        } catch {
            service.withLock { $0 = nil }
            throw (error as? LocalServerFailure)
                ?? LocalServerFailure(path: settings.socketPath, reason: String(describing: error))
        }
    }

    /// Answers a request. An answer to a client that is gone is dropped.
    package func respond(_ request: RequestID, _ response: ClientResponse) { post(.answer(request, response)) }

    /// Sends an event to all readers of the event stream.
    package func publish(_ event: ClusterEvent) { post(.publish(event)) }

    private func post(_ message: Message) { service.withLock { $0 }?.mailbox.post(message) }

    /// Closes all connections, removes the socket, ends the thread. Answers given before this are still sent.
    package func stop() {
        let stopped = service.withLock { service in
            defer { service = nil }
            return service
        }
        guard let stopped else { return }
        unlink(settings.socketPath)
        stopped.mailbox.post(.stop)
        stopped.thread?.join()
    }
}

/// Why the local API cannot be served.
package struct LocalServerFailure: Error, Sendable, CustomStringConvertible {
    package var path: String
    package var reason: String

    package var description: String { "cannot serve the local API at \(path): \(reason)" }
}
