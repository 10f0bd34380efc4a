package import APIMessages
internal import Glibc
internal import Linux
internal import LocalIPC
package import ResourceManager
internal import Synchronization

/// Serves a node's local API: HTTP/1.1 on a Unix socket, as described in docs/local-api.yaml.
///
/// The server runs on its own thread. It passes requests to the resource manager through a closure; responses and
/// events come back through `respond` and `publish`, from any thread. A slow or hostile client affects only its own
/// connection.
package final class LocalServer: Sendable {
    package struct Settings: Sendable {
        /// The path of the socket, at most 107 bytes. Its mode is 666, because access depends on the peer's user ID.
        package var socketPath: String
        /// The group whose members may connect, in addition to root and the daemon's own user. Default: `haclient`.
        package var group = "haclient"
        /// The maximum size of a request body, in bytes. Default: 64 MiB, enough for a CIB of about 100,000 resources.
        package var bodyLimit = 64 << 20
        /// The maximum number of open connections; further ones are closed at once. `ConnectionQuota` divides them
        /// among users. Default: 256.
        package var connectionLimit = 256
        /// How many events may be queued for an event stream subscriber before it is disconnected. Default: 4096.
        package var eventBacklogLimit = 4096
        package var extensions: [APIExtension] = []

        package init(socketPath: String) { self.socketPath = socketPath }
    }

    /// A message to the server's thread.
    enum Message: Sendable {
        case answer(RequestID, ClientResponse)
        case publish(ClusterEvent)
        case stop
    }

    private struct Service {
        var mailbox: Mailbox<Message>
        /// The server's thread, or `nil` until it has started.
        var thread: EventLoopThread?
    }

    private let settings: Settings
    private let submit: @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
    private let service = Mutex<Service?>(nil)

    /// Creates a server that does not listen until `start` is called.
    ///
    /// - Parameter submit: Passes a request to the resource manager's thread and returns at once. `respond` must
    ///   eventually be called with the same request ID.
    package init(
        settings: Settings, submit: @escaping @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
    ) {
        self.settings = settings
        self.submit = submit
    }

    /// Creates the socket, replacing a stale one, and starts serving.
    ///
    /// - Throws: `LocalServerFailure` with the socket path and the reason.
    package func start() throws {
        let path = settings.socketPath
        guard UnixSocketAddress.file(path).address != nil, !path.utf8.contains(0) else {
            throw LocalServerFailure(path: path, reason: "a socket path must not be longer than 107 bytes")
        }
        do {
            let loopWorker = try LoopWorker<Message>()
            let mailbox = loopWorker.mailbox
            let table = try ConnectionTable(settings, loop: loopWorker.loop, submit: submit)
            loopWorker.setReceiver { table.receive($0) }
            // Set this before the thread starts, because a request may need a response before this call returns.
            service.withLock { $0 = Service(mailbox: mailbox) }
            let thread = try LoopWorker.start(loopWorker, name: "local API")
            service.withLock { $0?.thread = thread }
        } catch {
            service.withLock { $0 = nil }
            let reason = (error as? SystemCallFailure).map { String(cString: strerror($0.code)) }
            throw LocalServerFailure(path: path, reason: reason ?? String(describing: error))
        }
    }

    /// Responds to a request. The response is dropped if the client has disconnected.
    package func respond(_ request: RequestID, _ response: ClientResponse) { post(.answer(request, response)) }

    /// Sends an event to all subscribers of the event stream.
    package func publish(_ event: ClusterEvent) { post(.publish(event)) }

    private func post(_ message: Message) { service.withLock { $0 }?.mailbox.post(message) }

    /// Closes all connections, removes the socket and stops the thread. Responses posted earlier are still sent.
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

/// The reason why the local API cannot be served.
package struct LocalServerFailure: Error, Sendable, CustomStringConvertible {
    package var path: String
    package var reason: String

    package var description: String { "cannot serve the local API at \(path): \(reason)" }
}
