internal import Basics
internal import CorosyncServices
internal import Messaging
internal import Totem

/// A message delivery that is temporarily hidden from `RingChecker`. Self-tests use this to verify that the checker
/// notices late or missing deliveries.
struct WithheldObservation {
    var heldBack: RingObservation?
    /// How many more messages must be delivered before the checker is told about the hidden delivery.
    var remainingDeliveries = 0
}

// Passes each node's ring events to the checker. In a checker self-test, one of them is falsified.
extension SimulatedCluster {
    func watchRing(_ node: Int) {
        let seen = nodes[node].messaging?.takeObservations() ?? []
        for observation in seen { show(observation, of: node) }
    }

    private func tell(_ observation: RingObservation, of node: Int) {
        if case .configurationChanged(let change) = observation, change.kind == .transitional {
            departureChecker.lost(change.left, goingInto: change.ring, on: nodes[node].id)
        }
        ringChecker.observed(observation, on: nodes[node].id, at: now)
    }

    private func show(_ observation: RingObservation, of node: Int) {
        guard options.selfTest != nil, now > .origin + faultTime / 3 else { return tell(observation, of: node) }
        switch observation {
        case .sent(let digest, _, let lane):
            let isPromised = options.selfTest == .promiseSafety && isProbing
            tell(isPromised ? .sent(digest: digest, .safe, lane) : observation, of: node)
        case .delivered(_, let sender): showDelivery(observation, from: sender, of: node)
        case .configurationChanged(let change): showChange(change, of: node)
        }
    }

    private func showDelivery(_ observation: RingObservation, from sender: NodeID, of node: Int) {
        if nodes[node].withheld.heldBack != nil {
            if options.selfTest == .shortenRing {
                // Always stay one message behind, so that the last message of a ring can be dropped.
                release(node)
                nodes[node].withheld.heldBack = observation
                return
            }
            tell(observation, of: node)
            nodes[node].withheld.remainingDeliveries -= 1
            if nodes[node].withheld.remainingDeliveries <= 0 { release(node) }
            return
        }
        let isOwn = sender == nodes[node].id
        guard selfTestIsDue else { return tell(observation, of: node) }
        switch options.selfTest {
        case .forgeDelivery:
            selfTestIsDue = false
            tell(.delivered(digest: 0, from: sender), of: node)
        case .hideOwnMessage where isOwn:
            selfTestIsDue = false
            return
        case .swapRingDeliveries where !isOwn:
            selfTestIsDue = false
            nodes[node].withheld = WithheldObservation(heldBack: observation, remainingDeliveries: 1)
            return
        case .delayCause where !isOwn:
            selfTestIsDue = false
            nodes[node].withheld = WithheldObservation(heldBack: observation, remainingDeliveries: 40)
            return
        case .shortenRing where node == 0:
            nodes[node].withheld.heldBack = observation
            return
        default: break
        }
        tell(observation, of: node)
    }

    private func showChange(_ change: RingConfiguration, of node: Int) {
        if options.selfTest == .shortenRing, selfTestIsDue, change.members.count > 1 {
            if nodes[node].withheld.heldBack != nil { selfTestIsDue = false }
            nodes[node].withheld.heldBack = nil
        }
        release(node)
        var shown = change
        if selfTestIsDue {
            switch (options.selfTest, change.kind) {
            case (.skipTransitional, .transitional):
                selfTestIsDue = false
                return
            case (.hideMember, .regular) where change.members.count > 1:
                selfTestIsDue = false
                shown.members.removeAll { $0 == change.members.last { $0 != nodes[node].id } }
            default: break
            }
        }
        tell(.configurationChanged(shown), of: node)
    }

    private func release(_ node: Int) {
        guard let held = nodes[node].withheld.heldBack else { return }
        nodes[node].withheld.heldBack = nil
        tell(held, of: node)
    }

    /// Sends a test message with Totem's "safe" delivery guarantee. The message is seen by `RingChecker` but not by any
    /// client.
    func sendProbe(_ node: Int) {
        let payload = NumberedMessage(id: nextMessageID, size: 8).payload
        nextMessageID += 1
        isProbing = true
        feed(node, .probeRequested(payload, options.selfTest == .promiseSafety ? .agreed : .safe))
        isProbing = false
    }
}
