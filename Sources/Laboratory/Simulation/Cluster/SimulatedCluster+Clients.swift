internal import Basics
internal import Messaging
internal import ResourceManager

private let groupNames = ["red", "blue"].compactMap { GroupName($0) }

extension SimulatedCluster {
    /// The process ID of the observer, a simulated client that runs on every node. It joins no CPG group and only
    /// reports quorum changes to the checkers.
    static let observer: UInt32 = 1

    func connectClient(_ node: Int) {
        let member = GroupMember(node: nodes[node].id, processID: nextProcessID)
        nextProcessID += 1
        let group = groupNames[generator.below(groupNames.count)]
        nodes[node].clients.append(LoadClient(member: member, group: group))
        feed(node, .clientConnected(processID: member.processID))
        request([.join(group)], by: member, on: node)
    }

    func scheduleClient(_ node: Int) {
        schedule(
            .clientActs(node: node, incarnation: nodes[node].incarnation),
            after: generator.duration(in: .milliseconds(20)...(.milliseconds(400))))
    }

    /// Performs one random client action on a node: usually a message, sometimes a burst, a new client or a departure.
    func actAsClient(_ node: Int) {
        guard isSending else { return }
        defer { scheduleClient(node) }
        if faultInjection.sendsProbes, adversary.chance(0.5) { sendProbe(node) }
        switch generator.below(100) {
        case 0..<4 where nodes[node].clients.count < 3: connectClient(node)
        case 4..<6: disconnectClient(node)
        case 6..<8: leaveAsClient(node)
        case 8..<14: for _ in 0..<generator.below(40) { sendMessage(node) }
        default: sendMessage(node)
        }
    }

    private func joinedClient(_ node: Int) -> Int? {
        let candidates = nodes[node].clients.indices.filter {
            nodes[node].clients[$0].isJoined && !nodes[node].clients[$0].isLeaving
        }
        return candidates.isEmpty ? nil : candidates[generator.below(candidates.count)]
    }

    private func sendMessage(_ node: Int) {
        guard let index = joinedClient(node) else { return }
        let client = nodes[node].clients[index]
        let id = nextMessageID
        nextMessageID += 1
        var size = generator.chance(0.05) ? generator.below(20_000) : generator.below(200)
        if let long = faultInjection.longMessages, adversary.chance(long.share) { size = adversary.below(long.limit) }
        orderChecker.messageSent(id, by: client.member, to: client.group)
        request([.multicast(client.group, NumberedMessage(id: id, size: size).payload)], by: client.member, on: node)
    }

    private func disconnectClient(_ node: Int) {
        guard let index = joinedClient(node) else { return }
        let client = nodes[node].clients.remove(at: index)
        forget(client.member)
        trace(node, "client \(client.member) dies")
        feed(node, .clientDisconnected(processID: client.member.processID))
    }

    /// Tells the checkers that a client has left its group or disconnected, so they no longer expect it to receive
    /// messages.
    func forget(_ client: GroupMember) {
        orderChecker.clientLeft(client)
        viewChecker.clientLeft(client)
        departureChecker.clientLeft(client)
    }

    private func leaveAsClient(_ node: Int) {
        guard let index = joinedClient(node) else { return }
        nodes[node].clients[index].isLeaving = true
        let client = nodes[node].clients[index]
        forget(client.member)
        trace(node, "client \(client.member) leaves \(client.group)")
        request([.leave(client.group)], by: client.member, on: node)
    }

    func deliver(_ event: MessagingEvent, to processID: UInt32, on node: Int) {
        if nodes[node].manager?.member.processID == processID {
            deliverToManager(event, on: node)
            return
        }
        if ais?.deliver(event, to: processID, on: node) == true { return }
        if processID == Self.observer {
            if case .quorumChanged(let view) = event {
                quorumChecker.changed(view, on: nodes[node].id, at: now)
                groundTruth.ringFormed(of: view.members, on: nodes[node].id, at: now)
                fencingChecker.ringFormed(on: nodes[node].id, at: now)
                if view.isQuorate { watchdogChecker.becameQuorate(nodes[node].id) }
                checkWitness(view, on: node)
                note(view, on: nodes[node].id)
            }
            return
        }
        guard let index = nodes[node].clients.firstIndex(where: { $0.member.processID == processID }) else { return }
        let member = nodes[node].clients[index].member
        switch event {
        case .quorumChanged(let view):
            orderChecker.ringChanged(view.ring, for: member, at: now)
            viewChecker.ringChanged(view.ring, for: member, in: nodes[node].clients[index].group)
            trace(
                node,
                "\(member): quorum \(view.isQuorate), \(view.votes) of \(view.expectedVotes), ring \(view.ring) \(view.members)"
            )
        case .groupChanged(let configuration):
            trace(
                node,
                "\(member): \(configuration.group) is \(configuration.members), joined \(configuration.joined.map(\.member)), left \(configuration.left.map(\.member))"
            )
            if configuration.members.contains(member) { nodes[node].clients[index].isJoined = true }
            orderChecker.changed(configuration, for: member, at: now)
            viewChecker.changed(configuration, for: member)
            departureChecker.changed(configuration, for: member)
            if configuration.left.contains(where: { $0.member == member }) { nodes[node].clients.remove(at: index) }
        case .messageDelivered(let message): deliver(message, toClient: index, on: node)
        case .flowControlChanged(let isBlocked): trace(node, "\(member): flow control \(isBlocked)")
        case .failureDetection: break
        case .packetsUnreadable, .pacemakerNodesChanged: break  // All nodes run Lockstep with the same key.
        }
    }

    private func deliverToManager(_ event: MessagingEvent, on node: Int) {
        if options.selfTest == .deafenManager, selfTestIsDue, now > .origin + faultTime, case .messageDelivered = event
        {
            selfTestIsDue = false
            return
        }
        scheduleForManager(node, .input(.messaging(event)))
    }

    /// Delivers a message to a client. In a checker self-test, one delivery is reordered, dropped or duplicated.
    private func deliver(_ message: GroupMessage, toClient index: Int, on node: Int) {
        let member = nodes[node].clients[index].member
        if let first = nodes[node].clients[index].withheldMessage {
            nodes[node].clients[index].withheldMessage = nil
            record(message, to: member, on: node)
            record(first, to: member, on: node)
            return
        }
        // The defect can be detected only if another client receives the same messages.
        if selfTestIsDue, now > .origin + faultTime / 2, let members = orderChecker.members(seenBy: member),
            members.count > 1
        {
            switch options.selfTest {
            case .swapDeliveries:
                selfTestIsDue = false
                nodes[node].clients[index].withheldMessage = message
                return
            case .loseDelivery where message.sender != member:
                selfTestIsDue = false
                return
            case .repeatDelivery:
                selfTestIsDue = false
                record(message, to: member, on: node)
            default: break
            }
        }
        record(message, to: member, on: node)
    }

    private func record(_ message: GroupMessage, to member: GroupMember, on node: Int) {
        let id = NumberedMessage(message.payload)?.id
        trace(node, "\(member): message \(id.map(String.init) ?? "?") from \(message.sender)")
        orderChecker.delivered(id, message, to: member, at: now)
    }
}

/// A payload that identifies its message and makes corruption detectable.
struct NumberedMessage {
    let id: UInt64
    let size: Int

    init(id: UInt64, size: Int) {
        self.id = id
        self.size = size
    }

    /// Parses a payload. Returns `nil` if it is corrupted.
    init?(_ payload: [UInt8]) {
        guard payload.count >= 8 else { return nil }
        id = payload.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        size = payload.count - 8
        let filler = payload[7] &* 31
        guard payload.dropFirst(8).allSatisfy({ $0 == filler }) else { return nil }
    }

    var payload: [UInt8] {
        var bytes = (0..<8).map { UInt8(truncatingIfNeeded: id >> (56 - 8 * UInt64($0))) }
        bytes.append(contentsOf: repeatElement(bytes[7] &* 31, count: size))
        return bytes
    }
}
