internal import Basics
internal import Totem

// Delivery of the ring's messages to services and processes.
extension MessagingNode {
    /// Processes a frame that the ring has delivered: a group of messages that the node `sender` packed together.
    ///
    /// Consecutive messages from one process to one process group take a fast path. Only the first is fully decoded,
    /// and all of them are delivered with a single effect.
    mutating func delivered(
        _ messages: ByteStrings, from sender: NodeID, at now: Instant, into effects: inout [Effect]
    ) {
        var run: DeliveryBatch?
        for range in messages.ranges {
            if observations != nil { observeDelivery(messages.block[range], from: sender) }
            if run?.take(range) == true { continue }
            end(&run, into: &effects)
            traffic.received(1, like: messages.block[range])
            run = delivered(range, in: messages.block, from: sender, at: now, into: &effects)
        }
        end(&run, into: &effects)
    }

    private mutating func end(_ run: inout DeliveryBatch?, into effects: inout [Effect]) {
        guard let ended = run.take() else { return }
        traffic.received(ended.count - 1, like: ended.block[ended.first])
        if let delivery = ended.delivery { deliver(delivery, to: ended.processIDs, into: &effects) }
    }

    /// Processes one received message, which occupies `range` in the frame's bytes (`block`).
    ///
    /// - Returns: a new batch if this is a process group message, so that the caller can add the following messages and
    ///   deliver them together; `nil` if the message has been fully handled.
    private mutating func delivered(
        _ range: Range<Int>, in block: ArraySlice<UInt8>, from sender: NodeID, at now: Instant,
        into effects: inout [Effect]
    ) -> DeliveryBatch? {
        let message: ServiceMessage
        do { message = try ServiceMessage(block[range]) } catch {
            effects.append(.report(.init(.warning, "dropped a malformed message from node \(sender): \(error)")))
            return nil
        }
        switch message {
        case .synchronization(let message):
            synchronize(.messageDelivered(message, sender: sender), at: now, into: &effects)
        case .processGroups(let message):
            let asked = groups.delivered(message, sender: sender)
            if let run = DeliveryBatch(beginningWith: range, in: block, message, asked) { return run }
            perform(asked, lane: .application, at: now, into: &effects)
        case .voteQuorum(let message):
            guard serviceIDs.contains(UInt32(ServiceID.voteQuorum)) else { return nil }
            perform(quorum.delivered(message, sender: sender), lane: .application, at: now, into: &effects)
        case .configurationMap(let message, let isSwapped):
            let version = message.version(isSwapped: isSwapped)
            versions.delivered(version, isOwn: sender == localNode)
            effects.append(.configurationVersion(version, of: sender))
        case .administration(let message):
            effects.append(.administration(message, from: sender))
        case .foreign: break
        }
        return nil
    }

    /// Delivers process group messages to the local processes `processIDs`. Clients inside this daemon, such as the
    /// resource manager, get one effect per message. All other processes get the whole batch in one effect.
    mutating func deliver(_ messages: GroupDelivery, to processIDs: [UInt32], into effects: inout [Effect]) {
        let own = clients.filter { processIDs.contains($0) }
        if !own.isEmpty {
            for payload in messages.payloads {
                // Copy the payload, so that the message does not keep the whole packet alive.
                let message = GroupMessage(group: messages.group, sender: messages.sender, payload: Array(payload))
                for processID in own {
                    deliver(.deliver(.messageDelivered(message), processID: processID), to: processID, into: &effects)
                }
            }
        }
        let others = own.isEmpty ? processIDs : processIDs.filter { !own.contains($0) }
        if !others.isEmpty { deliver(.deliverMessages(messages, processIDs: others), to: nil, into: &effects) }
    }

    /// Appends a delivery to `effects`. While quorum is still being decided for a new ring, the delivery is postponed
    /// instead.
    ///
    /// - Parameter processID: the recipient, if there is only one. If that process disconnects, its postponed
    ///   deliveries are discarded.
    mutating func deliver(_ effect: Effect, to processID: UInt32?, into effects: inout [Effect]) {
        if isHolding {
            held.append((processID, effect))
        } else {
            effects.append(effect)
        }
    }

    /// Performs the effects of the process groups.
    mutating func perform(
        _ asked: [ProcessGroups.Effect], _ guarantee: Guarantee = .agreed, lane: PackedRing.Lane, at now: Instant,
        into effects: inout [Effect]
    ) {
        for effect in asked {
            switch effect {
            case .multicast(let message):
                send(message.head(source: localNode), tail: message.tail, lane: lane, at: now)
            case .deliver(let processID, let event):
                deliver(.deliver(event, processID: processID), to: processID, into: &effects)
            case .multicastBatch(let group, let processID, let payloads):
                let run = CPGMessage.run(group, processID: processID, payloads, source: localNode)
                send(run, guarantee, lane: lane, at: now)
            case .pacemakerGroupChanged:
                // This event is never delayed, because a client needs it before it acts on the quorum of a new ring.
                let event = MessagingEvent.pacemakerNodesChanged(groups.pacemakerNodes)
                for client in clients { effects.append(.deliver(event, processID: client)) }
            case .deliverMessages(let processIDs, let messages): deliver(messages, to: processIDs, into: &effects)
            case .deliverFragment(let processID, let piece):
                deliver(.deliverFragment(piece, processID: processID), to: processID, into: &effects)
            case .report(let report): effects.append(.report(report))
            }
        }
    }
}
