package import APIMessages
internal import Basics
package import Executor
package import Fencing
internal import Glibc
package import Linux
internal import LocalIPC
package import PacemakerServices
package import ResourceManager
package import XMLTree

/// Serves Pacemaker clients on the IPC sockets where Pacemaker's libraries expect its daemons.
///
/// It is confined to the thread of its event loop. Client requests go to the resource manager through a closure, and
/// responses and events come back through `receive`. A slow or hostile client affects only its own connection.
package final class PacemakerIPCServer {
    /// A message from the resource manager.
    package enum Message: Sendable {
        case responded(RequestID, ClientResponse)
        case published(ClusterEvent)
        /// A client on a remote node sent a message. `of` is the node's name.
        case remoteClientSent(XMLElement, of: String)
        /// The connection to a remote node has ended.
        case remoteLeft(String)
        /// A job that was started with `Callbacks.work` has finished.
        case jobFinished(ClientJob.Outcome)
        /// The daemon is exiting, so all connections must be closed.
        case ended
    }

    /// The callbacks through which the server reaches the rest of the daemon. None of them blocks.
    package struct Callbacks {
        package var submit: @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void
        /// Sends a message to a client on the remote node with the given name.
        package var sendToRemote: @Sendable (XMLElement, String) -> Void
        /// Starts a job for a client, such as an agent run. Its outcome always arrives later as `.jobFinished`, never
        /// during the call.
        package var work: (ClientJob) -> Void

        package init(
            submit: @escaping @Sendable (RequestID, ClientRequest, ClientIdentity) -> Void,
            sendToRemote: @escaping @Sendable (XMLElement, String) -> Void, work: @escaping (ClientJob) -> Void
        ) {
            self.submit = submit
            self.sendToRemote = sendToRemote
            self.work = work
        }
    }

    package struct Settings: Sendable {
        /// The node name and the settings for running resource agents.
        package var executor: ExecutorSettings
        package var fencer: FencerSettings
        /// The group whose members may connect, in addition to root and the daemon's own user.
        package var group: String
        /// Whether local clients may connect.
        package var hasSockets: Bool

        package init(executor: ExecutorSettings, fencer: FencerSettings, group: String, hasSockets: Bool) {
            self.executor = executor
            self.fencer = fencer
            self.group = group
            self.hasSockets = hasSockets
        }
    }

    private let callbacks: Callbacks
    private let report: (String) -> Void
    private var daemons: PacemakerDaemons
    private var rights: Rights
    private var writing = IPCMessageWriter()
    private var readings: [UInt64: IPCMessageReader] = [:]
    /// For each client that is subject to ACLs, the large messages that are waiting for an ACL check.
    private var gates: [UInt64: LargeMessageGate] = [:]
    private var lastEvent: Int32 = 0
    /// The unanswered requests of users who are subject to ACLs.
    private var restricted: [RequestID: (request: ClientRequest, identity: ClientIdentity)] = [:]
    private var host: ServiceHost?

    /// The limits for clients. The largest message is a whole CIB.
    private static let limits = ServiceHost.Limits(message: 64 << 20, clients: 500)

    /// Creates the server and, if `settings.hasSockets` is true, opens the IPC sockets.
    ///
    /// - Parameter report: Receives log messages.
    package init(_ settings: Settings, loop: EventLoop, callbacks: Callbacks, report: @escaping (String) -> Void) {
        self.callbacks = callbacks
        self.report = report
        daemons = PacemakerDaemons(executor: settings.executor, fencer: settings.fencer)
        rights = Rights(group: settings.group)
        if settings.hasSockets { open(loop) }
    }

    private func open(_ loop: EventLoop) {
        let host = ServiceHost(
            loop: loop, limits: Self.limits, clusterUser: rights.clusterUser,
            access: { [unowned self] user, group in rights.check(PeerCredentials(user: user, group: group)).isAllowed },
            handler: { [unowned self] event in handle(event) })
        do throws(SystemCallFailure) {
            for service in PacemakerService.allCases {
                try host.open(IPCService(number: service.rawValue, name: service.name), at: .abstract(service.name)) {
                    [unowned self] in service.returnsWholeCIB ? writing.documentMessageSize : 0
                }
            }
            self.host = host
        } catch {
            // Serve all sockets or none. A client that reached both Lockstep and another daemon would mix up two
            // clusters.
            host.close()
            report(
                error.code == EADDRINUSE
                    ? "Pacemaker clients cannot connect to this node: another daemon, such as Pacemaker, is already using the IPC sockets (\(error.operation))"
                    : "Pacemaker clients cannot connect to this node: \(error)")
        }
    }

    /// Handles a message from the resource manager.
    package func receive(_ message: Message) {
        switch message {
        case .published(let event):
            if event.kind.concernsConfiguration { rights.configurationChanged() }
            process(.published(event))
        case .responded(let id, let response):
            if let (request, identity) = restricted.removeValue(forKey: id), rights.learn(from: response, to: identity)
            {
                return ask(id, request, identity)
            }
            process(.responded(id, response))
        case .remoteClientSent(let message, let remote): process(.remoteClientSent(message, of: remote))
        case .remoteLeft(let remote): process(.remoteLeft(remote))
        case .jobFinished(let outcome): process(.jobFinished(outcome))
        case .ended:
            host?.close()
            host = nil
        }
        host?.flush()
    }

    private func handle(_ event: ServiceHost.Event) {
        switch event {
        case .connected(let client): admit(client)
        case .requested(let messages, let client): for message in messages { hear(message, of: client.id) }
        case .disconnected(let client):
            readings[client.id] = nil
            gates[client.id] = nil
            process(.disconnected(client.id))
        case .reported(let text): report(text)
        case .paused: host?.flush()
        }
    }

    private func admit(_ client: IPCClient) {
        let peerUser = rights.check(
            PeerCredentials(processID: client.processID, user: client.userID, group: client.groupID))
        guard peerUser.isAllowed, let service = PacemakerService(rawValue: client.service.number) else {
            host?.disconnect(client.id, reason: "user \(peerUser.name) is not permitted to access the cluster")
            return
        }
        var identity = ClientIdentity(user: peerUser.name, client: client.processName, subject: peerUser.subject)
        // Pacemaker's protocol cannot carry a warning. Agents are exempt, because recovery must not wait for durability.
        identity.requiresDurability = service == .configuration && !isProcess(client.processID, descendantOf: getpid())
        readings[client.id] = IPCMessageReader()
        if peerUser.subject != nil { gates[client.id] = LargeMessageGate() }
        process(
            .connected(
                PacemakerClient(id: client.id, service: service, processID: client.processID, identity: identity)))
    }

    private func hear(_ message: ArraySlice<UInt8>, of id: UInt64) {
        // An earlier message in the same batch may have closed the connection.
        guard let size = readings[id]?.textSize(with: message) else { return }
        switch gates[id]?.handle(message, textSize: size) ?? .open {
        case .open: return read(message, of: id)
        case .ask(let bytes): process(.largeMessageArrived(bytes: bytes, by: id))
        case .held: break
        }
        guard gates.values.reduce(0, { $0 + $1.heldBytes }) > Self.limits.message else { return }
        host?.disconnect(id, reason: "the messages waiting for an access check exceed \(Self.limits.message) bytes")
    }

    private func read(_ message: ArraySlice<UInt8>, of id: UInt64) {
        do {
            guard let (header, content) = try readings[id]?.read(message) else { return }
            process(.clientSent(content, by: id, number: header.requestNumber))
        } catch {
            guard let number = error.requestNumber else {
                host?.disconnect(id, reason: error.description)
                return
            }
            // Reject the message as Pacemaker does. Status 76 is a protocol error.
            let refusal = XMLElement("nack", ["function": "lockstep", "line": "0", "status": "76"])
            say(.element(refusal), to: id, answering: number)
        }
    }

    private func process(_ event: PacemakerDaemons.Event) {
        var effects: [PacemakerDaemons.Effect] = []
        daemons.receive(event, at: .now(), wallTime: .now(), into: &effects)
        for effect in effects {
            switch effect {
            case .respond(let saying, let id, let number): say(saying, to: id, answering: number)
            case .tell(let saying, let id): say(saying, to: id, answering: nil)
            case .ask(let id, let request, let identity): ask(id, request, identity)
            case .disconnect(let id, let reason): host?.disconnect(id, reason: reason)
            case .sendToRemote(let message, let remote): callbacks.sendToRemote(message, remote)
            case .work(let work): callbacks.work(work)
            case .resumeReading(let id): for message in gates[id]?.permit() ?? [] { hear(message[...], of: id) }
            }
        }
    }

    private func ask(_ id: RequestID, _ request: ClientRequest, _ identity: ClientIdentity) {
        let known = rights.present(identity)
        // The groups of a user on a remote node cannot be looked up here.
        if identity.subject != nil, !identity.hasGroups { restricted[id] = (request, known) }
        callbacks.submit(id, request, known)
    }

    private func say(_ saying: ClientMessageBody, to id: UInt64, answering number: Int32?) {
        guard let host, let limit = host.messageLimit(of: id) else { return }
        if number == nil { lastEvent = lastEvent < .max ? lastEvent + 1 : 1 }
        let flags = number == nil ? MessageHeader.Flags.isEvent : MessageHeader.Flags.wantsResponse
        let messages = writing.messages(
            saying, number: number ?? lastEvent, flags: flags, limit: limit,
            inParts: readings[id]?.supportsMultipart ?? false)
        if messages.isEmpty {
            host.disconnect(id, reason: "a message exceeds the client's limit of \(limit) bytes")
        }
        for message in messages {
            if number == nil {
                host.send(message.head, message.rest, to: id)
            } else {
                host.respond(message.head, message.rest, to: id)
            }
        }
    }
}
