package import Basics
package import Messaging

/// The cpg service: closed process groups for libcpg clients.
///
/// Each connection is one library handle. It joins at most one group, under the PID that the client states, and
/// receives the group's changes and messages in agreed order.
///
/// - Source: cpg_overview(3) and its pages; corosync's cpg.c for responses and their order.
/// - Deviations: (1) a handle that has left may join again; (2) member lists are limited to the 128 entries that the
///   library can hold; (3) a client cannot claim the daemon's own PID.
package struct CPGService: LocalService {
    enum State: Equatable { case unjoined, joining, joined, leaving }

    struct Handle {
        var state = State.unjoined
        var group: GroupName?
        var processID: UInt32 = 0
        /// Whether the client asked to be sent the current ring membership as soon as it has joined its group.
        var wantsRing = false
        /// The number of group changes delivered to this handle.
        var changeCount = 0
        /// The value of `changeCount` when the client sent the first fragment of its current message. If the group
        /// changes before the last fragment, the client must start the message again.
        var changeCountAtFirstFragment = 0
        /// The remaining items of each open iteration, by iteration handle.
        var iterations: [UInt64: [CPGIteration.Item]] = [:]
        var buffers = SharedBuffers()
    }

    let localNode: NodeID
    let daemonProcessID: UInt32
    var handles = ClientTable<Handle>()
    /// All connections, oldest first. Events are sent in this order.
    private var order: [ClientID] = []
    /// For each client PID, the connections that are in a process group, including those that are still joining or
    /// leaving it.
    private var handlesOfProcess: [UInt32: [ClientID]] = [:]
    var lastIteration: UInt64 = 0

    package init(localNode: NodeID, daemonProcessID: UInt32) {
        self.localNode = localNode
        self.daemonProcessID = daemonProcessID
    }

    // MARK: Clients

    package mutating func connected(
        _ client: LocalClient, node: borrowing MessagingNode, into effects: inout [ServiceEffect]
    ) {
        handles[client.id] = Handle()
        order.append(client.id)
    }

    package mutating func disconnected(_ client: LocalClient, into effects: inout [ServiceEffect]) {
        guard let handle = handles.removeValue(forKey: client.id) else { return }
        order.removeAll { $0 == client.id }
        guard let group = handle.group else { return }
        handlesOfProcess[handle.processID]?.removeAll { $0 == client.id }
        if handlesOfProcess[handle.processID]?.isEmpty == true { handlesOfProcess[handle.processID] = nil }
        if handle.state != .unjoined {
            effects.append(.messaging(.groupRequested(.ended(group, processID: handle.processID))))
        }
    }

    package mutating func requested(
        _ request: LocalRequest, by client: LocalClient, node: borrowing MessagingNode,
        into effects: inout [ServiceEffect]
    ) {
        if request.function == CPGRequest.multicastFunction {
            _ = multicast(ByteStrings(request.bytes), from: 0, by: client.id, into: &effects)
            return
        }
        let answer: [UInt8]
        do { answer = try self.answer(CPGRequest(request), client, node, &effects) } catch let error
            as ServiceError
        {
            answer = ResponseHeader.failure(error)
        } catch { answer = ResponseHeader.failure(.invalidParameter) }
        if !answer.isEmpty { effects.append(.respond(answer, to: client.id)) }
    }

    /// Handles a libcpg request. Returns the response, or an empty array if it will be sent later.
    private mutating func answer(
        _ request: CPGRequest, _ client: LocalClient, _ node: borrowing MessagingNode,
        _ effects: inout [ServiceEffect]
    ) throws -> [UInt8] {
        switch request {
        case .join(let group, let processID, let flags):
            let error = join(group, processID, flags, client.id, node, &effects)
            return ResponseHeader.status(CPGResponse.join, error)
        case .leave:
            return ResponseHeader.status(CPGResponse.leave, leave(client.id, &effects))
        case .membership(let group): return CPGResponse.membership(node.members(of: group))
        case .localNode: return CPGResponse.localNode(localNode)
        case .beginIteration(let kind, let group): return try beginIteration(kind, group, client.id, node)
        case .nextOfIteration(let number): return nextOfIteration(number, client.id)
        case .endIteration(let number):
            let known = handles[client.id]?.iterations.removeValue(forKey: number) != nil
            return ResponseHeader.status(CPGResponse.endIteration, known ? .ok : .library)
        case .finalize: return ResponseHeader.status(CPGResponse.finalize, .ok)
        case .multicastFragment(let place, let messageSize, let payload):
            let error = multicastFragment(place, messageSize, payload, client.id, &effects)
            return ResponseHeader.status(CPGResponse.fragmentSent, error)
        case .shareBuffer(let path, let size):
            return shareBuffer(path, size, client, &effects)
        case .unshareBuffer(let ticket):
            handles[client.id]?.buffers.remove(ticket)
            effects.append(.unshareBuffer(ticket, of: client.id))
            return ResponseHeader.failure(.ok)
        case .multicastBuffer(let ticket): return multicastBuffer(ticket, client.id, &effects)
        }
    }

    // MARK: Joining and leaving

    private mutating func join(
        _ group: GroupName, _ processID: UInt32, _ flags: UInt32, _ client: ClientID, _ node: borrowing MessagingNode,
        _ effects: inout [ServiceEffect]
    ) -> ServiceError {
        guard let handle = handles[client] else { return .badHandle }
        guard processID != daemonProcessID else { return .access }
        if self.handle(of: processID, in: group) != nil { return .exist }
        switch handle.state {
        case .joining, .joined: return .exist
        case .leaving: return .busy
        case .unjoined: break
        }
        // An earlier process with this PID is still being removed from the group.
        if node.members(of: group).contains(GroupMember(node: localNode, processID: processID)) { return .tryAgain }
        handles[client]?.state = .joining
        handles[client]?.group = group
        handles[client]?.processID = processID
        handles[client]?.wantsRing = flags & CPGRequest.wantsRingFlag != 0
        handlesOfProcess[processID, default: []].append(client)
        effects.append(.messaging(.groupRequested(.join(group, processID: processID))))
        return .ok
    }

    private mutating func leave(_ client: ClientID, _ effects: inout [ServiceEffect]) -> ServiceError {
        guard let handle = handles[client], let group = handle.group else { return .notExist }
        switch handle.state {
        case .unjoined, .leaving: return .notExist
        case .joining: return .busy
        case .joined:
            handles[client]?.state = .leaving
            effects.append(.messaging(.groupRequested(.leave(group, processID: handle.processID))))
            return .ok
        }
    }

    private func handle(of processID: UInt32, in group: GroupName) -> ClientID? {
        handlesOfProcess[processID]?.first { handles.read($0) { $0.group == group } == true }
    }

    // MARK: Sending

    /// Multicasts the consecutive cpg_mcast_joined requests that start at index `first`. Clients do not wait for a
    /// response to these, so they often arrive in batches.
    ///
    /// - Returns: the number of requests consumed; 0 if the first one is of another kind.
    mutating func multicast(
        _ requests: ByteStrings, from first: Int, by client: ClientID, into effects: inout [ServiceEffect]
    ) -> Int {
        var payloads = ByteStrings(in: requests.block)
        var isSound = true
        var next = first
        while isSound, next < requests.count,
            LocalRequest.function(of: requests[next]) == CPGRequest.multicastFunction
        {
            if let payload = CPGRequest.payload(ofMulticast: requests[next]) {
                payloads.append(payload)
            } else {
                isSound = false
            }
            next += 1
        }
        if next == first { return 0 }
        let (state, group, processID) =
            handles.read(client) { ($0.state, $0.group, $0.processID) } ?? (.unjoined, nil, 0)
        let mayMulticast = state == .joined || state == .joining
        if mayMulticast, let group, !payloads.isEmpty {
            effects.append(.messaging(.groupRequested(.multicast(group, processID: processID, payloads))))
        }
        if !mayMulticast || !isSound {
            effects.append(
                .report(
                    .init(.warning, "dropped a CPG message: the client has not joined a group, or the size is invalid"))
            )
        }
        return next - first
    }

    private mutating func multicastFragment(
        _ place: GroupMessageFragment.Place, _ messageSize: UInt32, _ payload: ArraySlice<UInt8>, _ client: ClientID,
        _ effects: inout [ServiceEffect]
    ) -> ServiceError {
        guard let handle = handles[client], let group = handle.group,
            handle.state == .joined || handle.state == .joining
        else { return .notExist }
        if place == .first { handles[client]?.changeCountAtFirstFragment = handle.changeCount }
        // Members that joined in between would receive only part of the message, so the client must start over.
        guard place == .first || handle.changeCountAtFirstFragment == handle.changeCount else { return .interrupt }
        effects.append(
            .messaging(
                .groupRequested(
                    .multicastFragment(
                        group, processID: handle.processID, place, messageSize: messageSize, payload: payload))))
        return .ok
    }

    // MARK: Deliveries

    package mutating func received(
        _ notice: ServiceNotice, node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        switch notice {
        case .groupMessages(let messages, let processIDs):
            let clients = processIDs.compactMap { handle(of: $0, in: messages.group) }
            if !clients.isEmpty { effects.append(.sendEvents(CPGResponse.messages(messages), to: clients)) }
        case .groupEvent(.groupChanged(let change), let processID):
            groupChanged(change, processID, node, &effects)
        case .groupFragment(let piece, let processID):
            guard let client = handle(of: processID, in: piece.group) else { return }
            effects.append(.sendEvents(CPGResponse.piece(piece), to: [client]))
        case .synchronized(let membership):
            let event = CPGResponse.ring(membership)
            for client in order { effects.append(.sendEvent(event, to: client)) }
        case .flowControlChanged(let isBlocked): effects.append(.holdRequests(.processGroups, isBlocked))
        case .bufferRead(let outcome, let client): bufferRead(outcome, client, &effects)
        case .groupEvent, .votingBegan, .quorumChanged, .administration, .configurationVersion, .statisticsGathered,
            .timerFired:
            break
        }
    }

    private mutating func groupChanged(
        _ change: GroupConfiguration, _ processID: UInt32, _ node: borrowing MessagingNode,
        _ effects: inout [ServiceEffect]
    ) {
        guard let client = handle(of: processID, in: change.group) else { return }
        let member = GroupMember(node: localNode, processID: processID)
        if change.joined.contains(where: { $0.member == member }) { handles[client]?.state = .joined }
        handles[client]?.changeCount += 1
        effects.append(.sendEvent(CPGResponse.change(change), to: client))
        if handles[client]?.wantsRing == true {
            handles[client]?.wantsRing = false
            if let membership = node.membership {
                effects.append(.sendEvent(CPGResponse.ring(membership), to: client))
            }
        }
        guard change.left.contains(where: { $0.member == member }) else { return }
        handles[client]?.state = .unjoined
        handles[client]?.group = nil
        handlesOfProcess[processID]?.removeAll { $0 == client }
    }
}
