internal import Basics
internal import Totem

// Checks each node's configuration changes, and the guarantees for nodes that move to the next ring together.
extension RingChecker {
    mutating func enterTransitional(_ change: RingConfiguration, _ incarnation: Int, at time: Instant) {
        let node = incarnations[incarnation].node
        if incarnations[incarnation].transitional != nil {
            report(.configurationChanges, at: time, "\(node) received two transitional configurations in a row")
        }
        incarnations[incarnation].transitional = change
        let members = Set(change.members)
        guard let old = incarnations[incarnation].configuration else {
            if !members.subtracting([node]).isEmpty {
                report(
                    .membership, at: time,
                    "\(node) has no previous ring, but reports transitional members \(change.members)")
            }
            return
        }
        if !members.contains(node) || !members.isSubset(of: old.members) {
            report(
                .membership, at: time,
                "\(node) moves from ring \(old.ring) of \(old.members) to \(change.ring) with \(change.members)")
        }
        if Set(change.left) != Set(old.members).subtracting(members) {
            report(
                .membership, at: time,
                "\(node) reports that \(change.left) left when \(old.members) became \(change.members)")
        }
    }

    mutating func enterRegular(_ change: RingConfiguration, _ incarnation: Int, at time: Instant) {
        let node = incarnations[incarnation].node
        guard let transitional = incarnations[incarnation].transitional, transitional.ring == change.ring else {
            report(
                .configurationChanges, at: time,
                "\(node) entered ring \(change.ring) without a transitional configuration")
            return install(change, incarnation)
        }
        checkMembers(of: change, transitional, node, at: time)
        if let old = incarnations[incarnation].configuration {
            leave(old.ring, for: change.ring, transitional, incarnation, at: time)
        }
        install(change, incarnation)
    }

    private mutating func install(_ change: RingConfiguration, _ incarnation: Int) {
        let node = incarnations[incarnation].node
        incarnations[incarnation].configuration = change
        incarnations[incarnation].transitional = nil
        incarnations[incarnation].position = 0
        incarnations[incarnation].tail = []
        incarnations[incarnation].hasDiverged = false
        rings[change.ring, default: Ring(members: change.members)].incarnations[node] = incarnation
        highestSequence[node] = max(highestSequence[node] ?? 0, change.ring.sequence)
    }

    private mutating func checkMembers(
        of change: RingConfiguration, _ transitional: RingConfiguration, _ node: NodeID, at time: Instant
    ) {
        let ring = change.ring
        let members = Set(change.members)
        if !members.contains(node) || !members.isSuperset(of: transitional.members)
            || change.members.first != ring.representative
        {
            report(
                .membership, at: time,
                "\(node) entered ring \(ring) of \(change.members) with transitional members \(transitional.members)")
        }
        if Set(change.joined) != members.subtracting(transitional.members) {
            report(
                .membership, at: time, "\(node) reports that \(change.joined) joined ring \(ring) of \(change.members)")
        }
        if let known = rings[ring]?.members, known != change.members {
            report(
                .membership, at: time,
                "ring \(ring) has the members \(change.members) on \(node) and \(known) elsewhere")
        }
        if let highest = highestSequence[node], ring.sequence <= highest {
            report(
                .membership, at: time,
                "\(node) entered ring \(ring) after a ring with sequence number \(String(highest, radix: 16))")
        }
    }

    /// Checks the messages that a node delivered in the Totem ring `old`, now that it has moved to the ring `next` and
    /// will deliver no more of them.
    private mutating func leave(
        _ old: RingID, for next: RingID, _ transitional: RingConfiguration, _ incarnation: Int, at time: Instant
    ) {
        let (node, position, tail) = (
            incarnations[incarnation].node, incarnations[incarnation].position, incarnations[incarnation].tail
        )
        let departed = Departed(node: node, position: position, tail: tail)
        for place in rings[old]?.safe ?? [] {
            guard let message = rings[old]?.order[place] else { continue }
            checkSafety(of: place, message, departed, old, at: time)
        }
        rings[old]?.departed.append(departed)
        checkTail(tail, after: position, of: old, node, at: time)
        checkOrigins(transitional.members, old, next, node, at: time)
        let move = Move(from: old, to: next)
        guard let other = moves[move] else {
            moves[move] = Moved(by: node, transitional: transitional.members, position: position, tail: tail)
            return
        }
        if other.transitional != transitional.members {
            report(
                .membership, at: time,
                "the members moving from ring \(old) to \(next) are \(transitional.members) on \(node) but \(other.transitional) on \(other.by)"
            )
        } else if other.position != position || other.tail != tail {
            report(
                .virtualSynchrony, at: time,
                "\(node) and \(other.by) moved from ring \(old) to \(next) together, but delivered \(position)+\(tail.count) "
                    + "and \(other.position)+\(other.tail.count) regular+transitional messages\(other.tail == tail ? "" : ", which differ")"
            )
        }
    }

    /// Checks the last messages that a node delivered from a ring, during the transition to the next ring (Totem's
    /// transitional configuration). They must be in the same order as on other nodes, but some may be missing.
    private mutating func checkTail(
        _ tail: [Message], after position: Int, of ring: RingID, _ node: NodeID, at time: Instant
    ) {
        guard !tail.isEmpty, let order = rings[ring]?.order, position < order.count else { return }
        var next = position
        // A node's heartbeats are identical, so an earlier message with the same bytes may be a different message.
        var matched: Set<Int> = []
        for message in tail {
            if let place = order[next...].firstIndex(of: message) {
                matched.insert(place)
                next = place + 1
            } else if (position..<next).contains(where: { order[$0] == message && !matched.contains($0) }) {
                report(
                    .agreedOrder, at: time,
                    "\(node) delivered the last messages of ring \(ring) in a different order than other nodes")
                return
            }
        }
    }

    /// Checks that the nodes that are reported as moving to a new ring together (Totem's transitional configuration)
    /// really all came from the same previous ring.
    private mutating func checkOrigins(
        _ members: [NodeID], _ old: RingID, _ next: RingID, _ node: NodeID, at time: Instant
    ) {
        for member in members {
            guard let known = origins[next]?[member] else {
                origins[next, default: [:]][member] = (old, node)
                continue
            }
            if known.ring != old {
                report(
                    .membership, at: time,
                    "\(member) entered ring \(next) from \(old) according to \(node), but from \(known.ring) according to \(known.reporter)"
                )
            }
        }
    }
}
