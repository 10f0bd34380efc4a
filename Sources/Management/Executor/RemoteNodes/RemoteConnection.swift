package import Agents
package import XMLTree

/// This node's connection to one remote node, and the operations that run through it.
///
/// This is a pure state machine; the I/O layer opens sockets and carries the messages. The connection is an
/// `ocf:pacemaker:remote` resource whose operations are implemented here: start connects and stop disconnects.
///
/// - Source: Pacemaker Remote, "Remote Nodes"; the behavior of Pacemaker 2.1.5.
package struct RemoteConnection: Sendable {
    package enum Event: Sendable, Equatable {
        /// Requests an operation on the connection resource itself. An `.operated` effect with the result follows
        /// within the operation's timeout.
        case operationRequested(AgentRunID, OperationRequest)
        /// Requests an operation on a resource that runs on the remote node. An `.executed` effect with the result
        /// always follows.
        case executionRequested(AgentRunID, OperationRequest)
        case socketChanged(RemoteSocketEvent)
        case timerFired(Timer)
        /// The cluster has a message for the remote daemon, such as the reply to a client on the remote node. It is
        /// sent if the connection is open.
        case answered(XMLElement)
    }

    package enum Effect: Sendable, Equatable {
        case socket(RemoteSocketRequest)
        case arm(Timer, after: Duration)
        case cancel(Timer)
        case operated(AgentRunID, DelegatedOutcome)
        case executed(AgentRunID, DelegatedOutcome)
        /// The remote node is connected.
        case joined(Arrival)
        /// The connection resource is being stopped.
        case left(Departure)
        /// The connection resource has finished starting, or has finished stopping after the connection was lost.
        /// `isConnected` gives the remote node's new state, which the scheduler can now act on.
        case settled(isConnected: Bool)
        /// The connection was lost.
        case lost(reason: String)
        /// The remote daemon is shutting down and asks for its resources to be moved away.
        case shutdownWanted
        /// A client on the remote node sent a request to the cluster.
        case remoteClientRequested(XMLElement)
    }

    package enum Arrival: Sendable {
        /// The connection migrated from another member, and the node's resource history is still valid.
        case takenOver
        /// The remote daemon has kept running since an earlier connection.
        case reconnected
        /// This is the first connection since the remote daemon started.
        case restarted
    }

    package enum Departure: Sendable {
        /// Another connection has replaced this one.
        case handedOver
        case closed
        /// The connection had already been lost, or was never established.
        case lost
    }

    package enum Timer: Hashable, Sendable {
        /// A connection attempt has timed out, or the next one is due.
        case attempt
        case operation(AgentRunID)
        case execution(AgentRunID)
    }

    /// The timeout of one connection attempt. It is short, so that a host that comes back is not delayed by TCP
    /// retransmission backoff.
    private static let attemptTimeout = Duration.seconds(5)
    private static let pause = Duration.seconds(1)
    /// A start operation gives up connecting this long before its timeout, because a later attempt would have no time
    /// to succeed. It always tries for at least half of its timeout.
    private static let lastAttemptMargin = Duration.seconds(3)
    /// The extra time to wait for a result beyond an operation's timeout, which the remote daemon enforces itself.
    private static let answerGrace = Duration.seconds(20)

    /// A start operation in progress.
    private struct Opening: Sendable {
        var run: AgentRunID
        var address: RemoteAddress
        var isTakeover: Bool
        /// Why the last attempt failed.
        var reason = "no response"
    }

    private enum Phase: Sendable {
        case closed
        /// A start operation is trying to connect. `hasSocket` is true during an attempt and false in the pause between
        /// attempts.
        case opening(Opening, hasSocket: Bool)
        case open(client: String)
    }

    private enum Asked: Sendable {
        case registration
        case poke(AgentRunID)
        case execution(AgentRunID)
    }

    private let node: String
    private let defaultRemotePort: UInt16
    private var phase = Phase.closed
    private var lastSocketNumber: UInt64 = 0
    private var lastCommand = 0
    private var asked: [Int: Asked] = [:]
    private var executions: Set<AgentRunID> = []
    /// The resources registered with the remote daemon.
    private var registered: [String: AgentReference] = [:]
    private var awaitsSuccessor = false
    private var hasSuccessor = false
    /// The connection on which the remote daemon last requested shutdown, or `nil` if it never has. Further requests on
    /// the same connection are ignored.
    private var shutdownSocket: RemoteSocketID?

    /// Creates the state for a remote node that is not connected yet.
    ///
    /// - Parameters:
    ///   - node: The name of the remote node, which is also the ID of its connection resource.
    ///   - defaultRemotePort: The port to use if the resource does not specify one.
    package init(node: String, defaultRemotePort: UInt16 = RemoteAddress.standardPort) {
        self.node = node
        self.defaultRemotePort = defaultRemotePort
    }

    package var isOpen: Bool { if case .open = phase { true } else { false } }

    package mutating func receive(_ event: Event) -> [Effect] {
        switch event {
        case .operationRequested(let run, let request): return operate(run, request)
        case .executionRequested(let run, let request): return execute(run, request)
        case .socketChanged(let change):
            guard change.socket == socket else { return [] }
            switch change {
            case .opened: return socketOpened()
            case .received(_, let element): return take(RemoteMessage(element))
            case .closed(_, let reason): return socketClosed(reason)
            }
        case .timerFired(let timer): return elapse(timer)
        case .answered(let element): return isOpen ? [.socket(.send(socket, numbered(element)))] : []
        }
    }

    /// Closes the connection without an operation. The operations that run through it get no results.
    package mutating func abandon() -> [Effect] {
        disconnect().filter { if case .executed = $0 { false } else { true } }
    }

    private var socket: RemoteSocketID { RemoteSocketID(node: node, number: lastSocketNumber) }

    // MARK: - Operations on the connection resource

    private mutating func operate(_ run: AgentRunID, _ request: OperationRequest) -> [Effect] {
        switch request.operation {
        case "start", "migrate_from":
            guard let address = RemoteAddress(of: request, defaultRemotePort: defaultRemotePort) else {
                return [
                    .operated(
                        run,
                        DelegatedOutcome(
                            .done, .invalidParameter, exitReason: "\"\(request["port"] ?? "")\" is not a valid port"))
                ]
            }
            // Drop the operations of a previous connection first, so that closing it is not reported as their failure.
            let effects = (isOpen ? [.left(.handedOver)] : []) + disconnect()
            (awaitsSuccessor, hasSuccessor) = (false, false)
            let opening = Opening(run: run, address: address, isTakeover: request.operation == "migrate_from")
            // An attempt that begins just before the timeout has no time to succeed.
            let limit = max(request.timeout - Self.lastAttemptMargin, request.timeout / 2)
            return effects + [.arm(.operation(run), after: limit)] + dial(opening)
        case "stop":
            let isHandedOver = awaitsSuccessor && hasSuccessor
            (awaitsSuccessor, hasSuccessor) = (false, false)
            let wasLost = !isOpen
            let departure: Departure = isHandedOver ? .handedOver : wasLost ? .lost : .closed
            return [.left(departure)] + disconnect() + [.operated(run, DelegatedOutcome(.done, .ok))]
                + (wasLost ? [.settled(isConnected: false)] : [])
        case "monitor" where request.interval == .zero:
            return [.operated(run, DelegatedOutcome(.done, isOpen ? .ok : .notRunning))]
        case "monitor" where !isOpen: return [.operated(run, Self.lost)]
        case "monitor":
            return [.arm(.operation(run), after: request.timeout), send(.poke(run)) { $0.poke() }]
        case "migrate_to":
            guard isOpen else { return [.operated(run, Self.lost)] }
            awaitsSuccessor = true
            return [.operated(run, DelegatedOutcome(.done, .ok))]
        case "reload", "reload-agent": return [.operated(run, DelegatedOutcome(.done, .ok))]
        default: return [.operated(run, DelegatedOutcome(.done, .unimplemented))]
        }
    }

    private static let lost = DelegatedOutcome(
        .error, .genericError, exitReason: "Lost connection to remote executor")

    // MARK: - Connecting

    private mutating func dial(_ opening: Opening) -> [Effect] {
        lastSocketNumber += 1
        phase = .opening(opening, hasSocket: true)
        return [.socket(.open(socket, opening.address)), .arm(.attempt, after: Self.attemptTimeout)]
    }

    private mutating func socketOpened() -> [Effect] {
        guard case .opening = phase else { return [] }
        return [send(.registration) { $0.register(as: "lockstep") }]
    }

    private mutating func socketClosed(_ reason: String) -> [Effect] {
        switch phase {
        case .closed: return []
        case .opening(var opening, _):
            opening.reason = reason
            phase = .opening(opening, hasSocket: false)
            return [.arm(.attempt, after: Self.pause)]
        case .open: return [.lost(reason: reason)] + close()
        }
    }

    private mutating func registered(_ code: Int, as client: String?, isFirst: Bool) -> [Effect] {
        guard case .opening(let opening, _) = phase else { return [] }
        guard code == 0, let client else {
            phase = .closed
            return [
                .socket(.close(socket)), .cancel(.attempt), .cancel(.operation(opening.run)),
                .operated(
                    opening.run,
                    DelegatedOutcome(
                        .error, .genericError,
                        exitReason:
                            "the remote daemon at \(opening.address) refused this client (error \(code)); its protocol version may be incompatible"
                    )),
            ]
        }
        phase = .open(client: client)
        let arrival: Arrival = opening.isTakeover ? .takenOver : isFirst ? .restarted : .reconnected
        return [
            .cancel(.attempt), .cancel(.operation(opening.run)), .joined(arrival),
            .operated(opening.run, DelegatedOutcome(.done, .ok)), .settled(isConnected: true),
        ]
    }

    private mutating func elapse(_ timer: Timer) -> [Effect] {
        switch (timer, phase) {
        case (.attempt, .opening(var opening, let hasSocket)):
            var effects: [Effect] = []
            if hasSocket {
                effects.append(.socket(.close(socket)))
                opening.reason = "no response"
            }
            return effects + dial(opening)
        case (.attempt, _): return []
        case (.operation(let run), .opening(let opening, let hasSocket)) where opening.run == run:
            phase = .closed
            return (hasSocket ? [.socket(.close(socket))] : []) + [
                .cancel(.attempt),
                .operated(
                    run,
                    DelegatedOutcome(
                        .timedOut, .genericError,
                        exitReason: "cannot connect to \(opening.address): \(opening.reason)")),
            ]
        case (.operation(let run), _):
            return [
                .operated(
                    run, DelegatedOutcome(.timedOut, .genericError, exitReason: "the remote daemon is not responding"))
            ]
        case (.execution(let run), _):
            guard executions.remove(run) != nil else { return [] }
            return [
                .executed(
                    run, DelegatedOutcome(.timedOut, .genericError, exitReason: "\(node) did not report a result"))
            ]
        }
    }

    /// Closes the connection or abandons the connection attempt.
    private mutating func disconnect() -> [Effect] {
        if case .closed = phase { return [] }
        return [.socket(.close(socket)), .cancel(.attempt)] + close()
    }

    /// Resets the connection state and fails all pending operations, whose results can no longer arrive.
    private mutating func close() -> [Effect] {
        phase = .closed
        registered = [:]
        let open = executions.sorted()
        executions = []
        var effects: [Effect] = []
        for case .poke(let run) in asked.sorted(by: { $0.key < $1.key }).map(\.value) {
            effects += [.cancel(.operation(run)), .operated(run, Self.lost)]
        }
        asked = [:]
        return effects + open.flatMap { run in [.cancel(.execution(run)), .executed(run, Self.lost)] }
    }

    // MARK: - Operations on the remote node

    private mutating func execute(_ run: AgentRunID, _ request: OperationRequest) -> [Effect] {
        guard case .open(let client) = phase else { return [.executed(run, Self.lost)] }
        var effects: [Effect] = []
        if registered[request.resource] != request.agent {
            registered[request.resource] = request.agent
            effects.append(send(.registration) { $0.register(request) })
        }
        executions.insert(run)
        effects.append(send(.execution(run)) { $0.execute(request, label: "\(client).\(run.rawValue)") })
        return effects + [.arm(.execution(run), after: request.timeout + Self.answerGrace)]
    }

    /// Unregisters the resources that are no longer needed, unless an operation is running.
    package mutating func forgetResources(unless isNeeded: (String) -> Bool) -> [Effect] {
        guard executions.isEmpty else { return [] }
        return registered.keys.filter { !isNeeded($0) }.sorted().map { resource in
            registered[resource] = nil
            return send(.registration) { $0.unregister(resource) }
        }
    }

    private func run(labeled label: String) -> AgentRunID? {
        guard case .open(let client) = phase, label.hasPrefix(client + ".") else { return nil }
        return UInt64(label.dropFirst(client.count + 1)).map { AgentRunID($0) }
    }

    // MARK: - Messages

    private mutating func take(_ message: RemoteMessage) -> [Effect] {
        switch message {
        case .reply(let command, let code, let client, let isFirst):
            switch asked.removeValue(forKey: command) {
            case nil: return []
            case .registration: return registered(code, as: client, isFirst: isFirst)
            case .poke(let run): return [.cancel(.operation(run)), .operated(run, DelegatedOutcome(.done, .ok))]
            case .execution(let run):
                guard code < 0, executions.remove(run) != nil else { return [] }
                return [
                    .cancel(.execution(run)),
                    .executed(
                        run,
                        DelegatedOutcome(
                            .error, .genericError,
                            exitReason: "the remote daemon on \(node) rejected the operation (error \(code))")),
                ]
            }
        case .finished(let label, let outcome):
            guard let run = run(labeled: label), executions.remove(run) != nil else { return [] }
            return [.cancel(.execution(run)), .executed(run, outcome)]
        case .otherClientConnected:
            hasSuccessor = true
            return []
        case .shutdownWanted:
            guard shutdownSocket != socket else { return [] }
            shutdownSocket = socket
            return [.shutdownWanted]
        case .ipcMessage(let element): return [.remoteClientRequested(element)]
        case .unknown: return []
        }
    }

    private mutating func send(_ purpose: Asked, _ make: (RemoteCommand) -> XMLElement) -> Effect {
        lastCommand += 1
        asked[lastCommand] = purpose
        var command = RemoteCommand(number: lastCommand)
        if case .open(let client) = phase { command.client = client }
        return .socket(.send(socket, make(command)))
    }

    /// Gives an outgoing message a request ID. The daemon's reply to it is ignored.
    private mutating func numbered(_ element: XMLElement) -> XMLElement {
        lastCommand += 1
        var element = element
        element["lrmd_remote_msg_id"] = String(lastCommand)
        element["lrmd_remote_msg_type"] = "request"
        return element
    }
}

extension RemoteAddress {
    /// Reads the address from a connection resource's parameters. Returns `nil` if the port is invalid.
    ///
    /// - Source: The `server` and `port` parameters of `ocf:pacemaker:remote`. For a guest node, the scheduler passes
    ///   `addr` instead.
    fileprivate init?(of request: OperationRequest, defaultRemotePort: UInt16) {
        let host = request["server"] ?? request["addr"] ?? ""
        guard let port = request["port"].map({ UInt16($0) }) ?? defaultRemotePort, port > 0 else { return nil }
        self.init(host: host.isEmpty ? request.resource : host, port: port)
    }
}
