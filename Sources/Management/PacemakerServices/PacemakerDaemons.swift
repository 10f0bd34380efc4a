package import APIMessages
package import Basics
internal import CIB
internal import DequeModule
package import Executor
package import Fencing
package import ResourceManager
package import XMLTree

/// Emulates Pacemaker's daemons for their clients, using this node's resource manager.
///
/// This is a pure state machine. It takes client messages and resource manager responses, and produces resource manager
/// requests and messages to clients. It makes the same requests as local API clients, with the same permissions. Agent
/// runs and scheduler runs that clients request for themselves (`ClientJob`) never reach the resource manager.
///
/// - Source: The messages exchanged between the clients and daemons of Pacemaker 2.1.5.
package struct PacemakerDaemons: Sendable {
    package enum Event: Sendable {
        case connected(PacemakerClient)
        /// The client with the connection ID `by` sent a message. `number` is the message number if the client is
        /// waiting for a response, and otherwise `nil`.
        case clientSent(XMLElement, by: UInt64, number: Int32?)
        /// The client with the connection ID `by` sent a message so large that the user's ACLs must be checked before
        /// it is parsed. A `.resumeReading` or `.disconnect` effect follows.
        case largeMessageArrived(bytes: Int, by: UInt64)
        case disconnected(UInt64)
        /// Sets the identity of the client with this connection ID. It is used for clients on remote nodes, whose name
        /// arrives with each message.
        case identified(ClientIdentity, UInt64)
        /// A message from a client on a remote node, forwarded by that node's daemon.
        case remoteClientSent(XMLElement, of: String)
        /// The connection to a remote node has ended.
        case remoteLeft(String)
        /// The response to an `.ask` effect.
        case responded(RequestID, ClientResponse)
        case published(ClusterEvent)
        /// A job that a `.work` effect started for a client, such as an agent run, has finished.
        case jobFinished(ClientJob.Outcome)
    }

    package enum Effect: Sendable {
        case respond(ClientMessageBody, to: UInt64, number: Int32)
        case tell(ClientMessageBody, to: UInt64)
        /// A request to the resource manager. A `.responded` event follows eventually.
        case ask(RequestID, ClientRequest, by: ClientIdentity)
        case disconnect(UInt64, reason: String)
        /// A message for a client on a remote node.
        case sendToRemote(XMLElement, of: String)
        case work(ClientJob)
        /// The ACL check for a large message (see `.largeMessageArrived`) has succeeded, so the message may now be
        /// parsed. The value is the client's connection ID.
        case resumeReading(UInt64)
    }

    /// A client message that is waiting for the resource manager.
    private struct Conversation {
        var call: ClientCall
        /// The message number to use in the response, or `nil` if the client is not waiting for one.
        var number: Int32?
        var request: ClientRequest
        var then: @Sendable (ClientResponse) -> Step
    }

    /// A client's request to run the scheduler on a CIB.
    private struct Computation {
        var call: ClientCall
        var document: XMLElement
        var then: @Sendable (ScheduleOutcome) -> Step
    }

    /// The maximum number of pending scheduler runs for all clients together. Each holds a whole CIB in memory.
    private static let computationLimit = 8
    /// The maximum number of outstanding requests per client.
    private static let pendingRequestLimit = 10_000

    /// The maximum number of notification types that a client may subscribe to, and the maximum length of a type's
    /// name. Real clients stay far below both.
    private static let topicLimit = 64

    private let node: String
    private var ipcClients: [UInt64: PacemakerClient] = [:]
    private var remotes = RemoteClients()
    private var conversations: [RequestID: Conversation] = [:]
    private var watches = CIBChangeWatches()
    /// The most recently searched CIB. It is cached because the tools that agents call make several queries in quick
    /// succession.
    private var searched: XPathDocument?
    private var executor: ClientExecutor
    /// The pending scheduler runs in order of arrival. The first is in progress.
    private var computations = Deque<Computation>()
    private var lastSchedule: UInt64 = 0
    private var lastRequest = RequestID.firstOfPacemakerClients
    private var time = WallTime(seconds: 0)
    private var effects: [Effect] = []

    /// Creates the emulated daemons, with no clients.
    ///
    /// - Parameters:
    ///   - executor: The node name and the settings for running resource agents.
    ///   - fencer: The settings for running fence agents.
    package init(executor: ExecutorSettings, fencer: FencerSettings) {
        node = executor.nodeName
        self.executor = ClientExecutor(executor: executor, fencer: fencer)
    }

    /// Handles one event, and appends the effects that the caller must carry out to `effects`, in order.
    package mutating func receive(_ event: Event, at now: Instant, wallTime: WallTime, into effects: inout [Effect]) {
        time = wallTime
        (executor.now, executor.wallTime) = (now, wallTime)
        handle(event)
        forwardExecutorEffects()
        for effect in self.effects { effects.append(remotes.translate(effect)) }
        self.effects.removeAll(keepingCapacity: true)
    }

    private mutating func handle(_ event: Event) {
        switch event {
        case .connected(let ipcClient): ipcClients[ipcClient.id] = ipcClient
        case .clientSent(let content, let id, let number):
            guard let ipcClient = ipcClients[id] else { break }
            let call = ClientCall(ipcClient: ipcClient, content: content, node: ipcClient.remote ?? node, time: time)
            // A remote node's message is parsed before its sender is known, so its size can only be checked now.
            let bytes = ipcClient.remote == nil ? 0 : content.compact().utf8.count
            let step =
                bytes > RequestLimits.smallRequest ? Self.checkSize(bytes) { Self.serve(call) } : Self.serve(call)
            proceed(step, call, number)
        case .largeMessageArrived(let bytes, let id):
            guard let ipcClient = ipcClients[id] else { break }
            let call = ClientCall(ipcClient: ipcClient, content: XMLElement("announcement"), node: node, time: time)
            proceed(Self.checkSize(bytes) { .resumeReading }, call, nil)
        case .disconnected(let id):
            if ipcClients.removeValue(forKey: id)?.service == .executor { executor.pacemakerClientLeft(id) }
            computations =
                Deque(computations.prefix(1)) + computations.dropFirst().filter { $0.call.ipcClient.id != id }
        case .identified(let identity, let id): ipcClients[id]?.identity = identity
        case .remoteClientSent(let message, let remote):
            switch remotes.handle(message, of: remote) {
            case .events(let events): for event in events { handle(event) }
            case .refused(let farewell): effects.append(.sendToRemote(farewell, of: remote))
            }
        case .remoteLeft(let remote): for id in remotes.forget(remote) { ipcClients[id] = nil }
        case .responded(let id, let response): handle(response, to: id)
        case .published(let event): notifyOfFencing(event)
        case .jobFinished(.agentFinished(let run, let outcome)): executor.agentFinished(run, outcome)
        case .jobFinished(.timerFired(let timer)): executor.timerFired(timer)
        case .jobFinished(.scheduleComputed(let outcome)): conclude(outcome)
        }
    }

    private static func checkSize(_ bytes: Int, then next: @escaping @Sendable () -> Step) -> Step {
        .ask(.checkSize(bytes: bytes)) { response in
            if case .refused(let failure) = response { .disconnect(reason: failure.message) } else { next() }
        }
    }

    private static func serve(_ call: ClientCall) -> Step {
        switch call.ipcClient.service {
        case .launcher: PacemakerdCalls.serve(call)
        case .configuration, .configurationToRead: CIBManagerCalls.serve(call)
        case .attributes: AttributeCalls.serve(call)
        case .controller: ControllerCalls.serve(call)
        case .fencing: FencingCalls.serve(call)
        case .executor: ExecutorCalls.serve(call)
        case .scheduler: SchedulerCalls.serve(call)
        }
    }

    private mutating func ask(_ request: ClientRequest, by identity: ClientIdentity) -> RequestID {
        lastRequest = lastRequest.next
        effects.append(.ask(lastRequest, request, by: identity))
        return lastRequest
    }

    private mutating func handle(_ response: ClientResponse, to id: RequestID) {
        if let identity = watches.close(id) { return documentChanged(response, for: identity) }
        guard let conversation = conversations.removeValue(forKey: id) else { return }
        let ipcClient = conversation.call.ipcClient
        guard ipcClients[ipcClient.id] != nil else { return }
        ipcClients[ipcClient.id]?.pendingRequestCount -= 1
        // A query made on behalf of another user does not update this client's view of the CIB.
        if ipcClient.service.returnsWholeCIB, conversation.call["cib_user"] == nil,
            case .queryCIB(xpath: nil) = conversation.request, case .elements(let found) = response,
            let root = found.first
        {
            // Notify subscribers first, so that they see every change before any client can query its result.
            sendCIBChanges(root, to: ipcClient.identity)
            ipcClients[ipcClient.id]?.known = root
        }
        proceed(conversation.then(response), conversation.call, conversation.number)
    }

    private mutating func proceed(_ first: Step, _ call: ClientCall, _ waiting: Int32?) {
        var (step, number) = (first, waiting)
        let id = call.ipcClient.id
        while true {
            switch step {
            case .ask(let request, let then):
                guard let ipcClient = ipcClients[id] else { return }
                guard ipcClient.pendingRequestCount < Self.pendingRequestLimit else {
                    step = .disconnect(reason: "the client has too many outstanding requests")
                    continue
                }
                ipcClients[id]?.pendingRequestCount += 1
                let identity = ipcClient.identity
                let asker = CIBManagerCalls.identity(of: call, identity)
                conversations[ask(request, by: asker)] = Conversation(
                    call: call, number: number, request: request, then: then)
                return
            case .select(let expression, let root, let then):
                step = then(select(expression, in: root, isRestricted: call.ipcClient.identity.subject != nil))
            case .resumeReading: return effects.append(.resumeReading(id))
            case .disconnect(let reason):
                // No disconnect event will arrive for a client on a remote node.
                if call.ipcClient.remote != nil { ipcClients[id] = nil }
                return effects.append(.disconnect(id, reason: reason))
            case .execute(let command): step = .answer(executor.handle(command, by: id))
            case .schedule(let document, let then):
                return enqueue(Computation(call: call, document: document, then: then))
            case .answer(let saying, let next):
                effects.append(number.map { .respond(saying, to: id, number: $0) } ?? .tell(saying, to: id))
                (step, number) = (next, nil)
            case .acknowledge(let element, let next):
                if let number { effects.append(.respond(.element(element), to: id, number: number)) }
                (step, number) = (next, nil)
            case .tell(let element, let next):
                effects.append(.tell(.element(element), to: id))
                step = next
            case .follow(let topic, let isWanted, let next):
                let fits = max(topic.utf8.count, call.ipcClient.topics.count) < Self.topicLimit
                if isWanted, fits {
                    ipcClients[id]?.topics.insert(topic)
                } else if !isWanted {
                    ipcClients[id]?.topics.remove(topic)
                }
                if isWanted, call.ipcClient.service.returnsWholeCIB { watch(for: call.ipcClient.identity) }
                step = next
            case .introduce(let name, let next):
                ipcClients[id]?.identity.client = name
                step = next
            case .end:
                // Do not leave a client waiting forever.
                if let number { effects.append(.respond(.element(acknowledgement(1)), to: id, number: number)) }
                return
            }
        }
    }
}

extension PacemakerDaemons {
    private mutating func select(_ expression: String, in root: XMLElement, isRestricted: Bool) -> [XMLIndexPath]? {
        // This comparison is fast for copies of the same CIB, because they share storage.
        if searched?.root != root { searched = XPathDocument(root) }
        var budget = isRestricted ? WorkBudget(forRequestOn: root, isRestricted: true) : .unlimited
        do { return try searched?.select(xpath: expression, budget: &budget) } catch {
            return error.code == .limitExceeded ? nil : []
        }
    }
}

// MARK: - Work requested by clients

extension PacemakerDaemons {
    private mutating func forwardExecutorEffects() {
        if executor.effects.isEmpty { return }
        let listeners = ipcClients.values.filter { $0.service == .executor && $0.topics.contains(ExecutorCalls.topic) }
            .map(\.id).sorted()
        for effect in executor.effects {
            switch effect {
            case .tell(let notice, let only):
                for id in listeners where only ?? id == id { effects.append(.tell(.element(notice), to: id)) }
            case .work(let work): effects.append(.work(work))
            case .registerFencing(let device):
                _ = ask(
                    .registerFencing(device), by: ClientIdentity(user: "root", client: PacemakerService.executor.name))
            }
        }
        executor.effects = []
    }

    private mutating func enqueue(_ computation: Computation) {
        let id = computation.call.ipcClient.id
        guard computations.count < Self.computationLimit else {
            return effects.append(
                .disconnect(id, reason: "\(computations.count) scheduler requests are already pending"))
        }
        computations.append(computation)
        if computations.count == 1 { computeFirst() }
    }

    private mutating func computeFirst() {
        guard let first = computations.first else { return }
        effects.append(.work(.computeSchedule(ScheduleID(lastSchedule), first.document)))
        lastSchedule += 1
    }

    private mutating func conclude(_ outcome: ScheduleOutcome) {
        guard !computations.isEmpty else { return }
        let done = computations.removeFirst()
        computeFirst()
        if ipcClients[done.call.ipcClient.id] != nil { proceed(done.then(outcome), done.call, nil) }
    }
}

// MARK: - CIB changes

extension PacemakerDaemons {
    private func follows(_ ipcClient: PacemakerClient, _ identity: ClientIdentity) -> Bool {
        ipcClient.identity.subject == identity.subject && !ipcClient.topics.isDisjoint(with: CIBManagerCalls.topics)
    }

    /// Asks the resource manager to report the next CIB change. One request serves all clients with the same user and
    /// groups as `identity`.
    private mutating func watch(for identity: ClientIdentity) {
        guard watches.isMissing(for: identity) else { return }
        let version = watches.version(for: identity)
        watches.open(ask(.awaitCIB(after: version), by: identity), for: identity)
    }

    private mutating func documentChanged(_ response: ClientResponse, for identity: ClientIdentity) {
        guard ipcClients.values.contains(where: { follows($0, identity) }) else { return watches.forget(identity) }
        guard case .document(let root, let version) = response else { return watches.forget(identity) }
        watches.note(version, for: identity)
        sendCIBChanges(root, to: identity)
        watch(for: identity)
    }

    /// Sends each subscribed client the CIB changes since its last notification.
    private mutating func sendCIBChanges(_ root: XMLElement, to identity: ClientIdentity) {
        var patches = PatchCache(root)
        for id in ipcClients.keys.sorted() {
            guard let ipcClient = ipcClients[id], follows(ipcClient, identity) else { continue }
            ipcClients[id]?.known = root
            guard let known = ipcClient.known, let notice = patches.notice(since: known) else { continue }
            effects.append(.tell(.element(notice), to: id))
        }
    }
}

// MARK: - Fencing

extension PacemakerDaemons {
    /// Notifies subscribed clients of a fencing event.
    private mutating func notifyOfFencing(_ event: ClusterEvent) {
        switch event.kind {
        case .fencingSucceeded, .fencingFailed, .fencingRequested: break
        default: return
        }
        for id in ipcClients.keys.sorted() {
            guard let ipcClient = ipcClients[id], ipcClient.service == .fencing, !ipcClient.topics.isEmpty else {
                continue
            }
            let call = ClientCall(ipcClient: ipcClient, content: XMLElement("notify"), node: node, time: time)
            proceed(FencingCalls.notices(of: event, for: call), call, nil)
        }
    }
}
