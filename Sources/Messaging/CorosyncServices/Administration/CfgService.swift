package import Basics
package import Messaging

/// The cfg service: node and cluster administration for libcfg clients.
///
/// - Source: corosync_cfg_…(3), and cfg.c for the response to each request.
package struct CfgService: LocalService {
    /// How long clients have to respond to a shutdown request: `cfg.shutdown_timeout`. Default 5 s.
    package var shutdownTimeout: Duration = .seconds(5)

    private let localNode: NodeID
    private var members: [NodeID] = []
    /// The clients to consult before a shutdown, in order of subscription.
    private var trackers: [ClientID] = []
    private var vote: ShutdownVote?
    /// The requests that are waiting for the transport's link status.
    private var waiting: [(client: ClientID, request: CfgRequest)] = []
    /// The local clients whose reload requests are still pending.
    private var reloads: [ClientID] = []
    private var isObserving = false
    private var keyRotation = KeyRotation()

    package init(localNode: NodeID) { self.localNode = localNode }

    package mutating func connected(
        _ client: LocalClient, node: borrowing MessagingNode, into effects: inout [ServiceEffect]
    ) {}

    package mutating func disconnected(_ client: LocalClient, into effects: inout [ServiceEffect]) {
        trackers.removeAll { $0 == client.id }
        waiting.removeAll { $0.client == client.id }
        reloads.removeAll { $0 == client.id }
        if vote?.requester == client.id {
            vote = nil
            effects.append(.cancel(.shutdownVote))
        }
        vote?.left(client.id)
        decide(into: &effects)
    }

    package mutating func requested(
        _ request: LocalRequest, by client: LocalClient, node: borrowing MessagingNode,
        into effects: inout [ServiceEffect]
    ) {
        do {
            answer(try CfgRequest(request), client.id, into: &effects)
        } catch {
            let answer = CfgRequest.answer(to: request.function)
            effects.append(.respond(ResponseHeader.status(answer, .invalidParameter), to: client.id))
        }
    }

    private mutating func answer(
        _ request: CfgRequest, _ client: ClientID, into effects: inout [ServiceEffect]
    ) {
        typealias Answer = CfgRequest.Answer
        func respond(_ answer: UInt32, _ error: ServiceError = .ok) {
            effects.append(.respond(ResponseHeader.status(answer, error), to: client))
        }
        switch request {
        case .linkStatus, .addresses, .nodeStatus:
            waiting.append((client, request))
            if !isObserving { effects.append(.daemon(.observeTransport)) }
            isObserving = true
        case .reenableLinks: respond(Answer.reenableLinks, .notSupported)
        case .killNode(let node, let reason):
            if members.contains(node) {
                effects.append(.messaging(.administered(.killNode(node, reason: reason))))
                respond(Answer.killNode)
            } else {
                respond(Answer.killNode, .notExist)
            }
        case .tryShutdown(let flags): tryShutdown(flags, client, into: &effects)
        case .replyToShutdown(let isAgreed):
            respond(Answer.replyToShutdown, vote == nil ? .access : .ok)
            vote?.answered(client, isAgreed: isAgreed)
            decide(into: &effects)
        case .localNode: effects.append(.respond(CfgResponse.localNode(localNode), to: client))
        case .reload:
            reloads.append(client)
            effects.append(.messaging(.administered(.reload(requester: client.rawValue))))
        case .reopenLogs:
            effects.append(.daemon(.reopenLogs))
            respond(Answer.reopenLogs)
        case .startTracking:
            respond(Answer.startTracking)
            track(client, into: &effects)
        case .stopTracking:
            respond(Answer.stopTracking)
            trackers.removeAll { $0 == client }
            vote?.left(client)
            decide(into: &effects)
        }
    }

    package mutating func received(
        _ notice: ServiceNotice, node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        switch notice {
        case .synchronized(let membership):
            members = membership.members
            advanceKeys(into: &effects)
        case .administration(let message, let sender): react(message, from: sender, into: &effects)
        case .statisticsGathered(let transport, _): answerWaiting(transport, into: &effects)
        case .timerFired(.shutdownVote):
            vote?.timedOut()
            decide(into: &effects)
        case .votingBegan, .quorumChanged, .flowControlChanged, .groupEvent, .groupMessages, .groupFragment,
            .bufferRead,
            .configurationVersion,
            .timerFired:
            break
        }
    }

    /// Sends the result of this node's configuration reload to the local client with the ID `requester`. Does nothing
    /// if that client is not waiting for a reload.
    package mutating func reloaded(
        requester: UInt64, isSuccessful: Bool, into effects: inout [ServiceEffect]
    ) {
        guard let place = reloads.firstIndex(of: ClientID(requester)) else { return }
        let client = reloads.remove(at: place)
        let error: ServiceError = isSuccessful ? .ok : .invalidParameter
        effects.append(
            .respond(ResponseHeader.status(CfgRequest.Answer.reload, error), to: client))
    }
}

// Administrative messages, which reach all nodes.
extension CfgService {
    private mutating func react(
        _ message: CfgMessage, from sender: NodeID, into effects: inout [ServiceEffect]
    ) {
        switch message {
        case .killNode(let node, let reason):
            guard node == localNode else {
                effects.append(
                    .report(.init(.notice, "node \(sender) is killing the daemon on node \(node): \(reason)")))
                break
            }
            effects.append(.daemon(.end(reason: "killed by node \(sender): \(reason)")))
        case .shutDown:
            effects.append(.report(.init(.notice, "node \(sender) was shut down by an administrator")))
            if sender == localNode { effects.append(.daemon(.leave)) }
        case .reload(let requester):
            effects.append(.report(.init(.notice, "node \(sender) requested a reload of corosync.conf on all nodes")))
            keyRotation.began()
            effects.append(.daemon(.reload(requester: sender == localNode ? requester : 0)))
        case .changeKeys(let phase):
            keyRotation.reached(phase: phase, by: sender)
            let missing = keyRotation.missing(of: members, localNode: localNode).map(\.description)
            if phase == 1, !missing.isEmpty {
                let names = missing.joined(separator: ", ")
                effects.append(
                    .report(.init(.notice, "the new authkey will be used once these nodes have loaded it: \(names)")))
            }
            advanceKeys(into: &effects)
        case .reenableLinks: break
        }
    }

    private mutating func advanceKeys(into effects: inout [ServiceEffect]) {
        while let step = keyRotation.next(members: members, localNode: localNode) {
            switch step {
            case .use: effects.append(.daemon(.changeKeys(phase: 1)))
            case .forget: effects.append(.daemon(.changeKeys(phase: 2)))
            }
        }
    }
}

// Shutdown.
extension CfgService {
    private mutating func tryShutdown(
        _ flags: CfgRequest.ShutdownFlags, _ client: ClientID, into effects: inout [ServiceEffect]
    ) {
        let answer = CfgRequest.Answer.tryShutdown
        let asked = trackers.filter { $0 != client }
        if flags == .immediate || (vote == nil && asked.isEmpty) {
            effects.append(.respond(ResponseHeader.status(answer, .ok), to: client))
            effects.append(.messaging(.administered(.shutDown)))
            return
        }
        guard vote == nil else {
            effects.append(.respond(ResponseHeader.status(answer, .exist), to: client))
            return
        }
        vote = ShutdownVote(requester: client, ignoresVetoes: flags == .regardless, asked: asked)
        effects.append(.arm(.shutdownVote, after: shutdownTimeout))
        for tracker in asked { ask(tracker, .ok, into: &effects) }
    }

    private mutating func track(_ client: ClientID, into effects: inout [ServiceEffect]) {
        guard !trackers.contains(client) else { return }
        trackers.append(client)
        guard vote != nil, vote?.requester != client else { return }
        vote?.ask(client)
        ask(client, .ok, into: &effects)
    }

    private func ask(_ client: ClientID, _ error: ServiceError, into effects: inout [ServiceEffect]) {
        var writer = ResponseHeader.begin(CfgRequest.Answer.testShutdown, error, bodySize: 8)
        writer.padded(vote?.ignoresVetoes == true ? 1 : 0)
        effects.append(.sendEvent(writer.bytes, to: client))
    }

    private mutating func decide(into effects: inout [ServiceEffect]) {
        guard let vote, vote.decision != .undecided else { return }
        let answer = CfgRequest.Answer.tryShutdown
        let isAgreed = vote.decision == .agreed
        effects.append(.cancel(.shutdownVote))
        effects.append(.respond(ResponseHeader.status(answer, isAgreed ? .ok : .busy), to: vote.requester))
        self.vote = nil
        if isAgreed { effects.append(.messaging(.administered(.shutDown))) }
    }
}

// Requests that need the transport's link status.
extension CfgService {
    private mutating func answerWaiting(_ transport: TransportObservation, into effects: inout [ServiceEffect]) {
        isObserving = false
        let waiting = waiting
        self.waiting = []
        for (client, request) in waiting {
            effects.append(.respond(response(to: request, transport), to: client))
        }
    }

    private func response(to request: CfgRequest, _ transport: TransportObservation) -> [UInt8] {
        let answer = CfgRequest.Answer.nodeStatus
        switch request {
        case .linkStatus: return CfgResponse.linkStatus(transport, localNode: localNode)
        case .nodeStatus(let id, let version):
            guard let node = transport.node(id) else { return ResponseHeader.status(answer, .failedOperation) }
            guard version == 1 else { return ResponseHeader.status(answer, .notSupported) }
            return CfgResponse.nodeStatus(node)
        case .addresses(let id):
            let isLocal = id == NodeID(0) || id == localNode
            guard let node = transport.node(isLocal ? localNode : id) else {
                return CfgResponse.addresses([])
            }
            return CfgResponse.addresses(node.links.map { isLocal ? $0.source : $0.destination })
        case .reenableLinks, .killNode, .tryShutdown, .replyToShutdown, .localNode, .reload, .reopenLogs,
            .startTracking, .stopTracking:
            preconditionFailure("this request is answered immediately and never waits for the transport")
        }
    }
}
