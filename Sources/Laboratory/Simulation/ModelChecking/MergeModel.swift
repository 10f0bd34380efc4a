/// An abstract model of CIB replication on two or three nodes. It is used to check that a configuration change is never
/// lost once it has been acknowledged as durable.
///
/// These events can occur in any order: partitions and merges, one configuration change, disk writes, crashes, clean
/// shutdowns, fencing and its result, and restarts.
///
/// Disks can hang, so a write may complete at any later time, or never if the node dies. The model has no separate case
/// for a write that completes when the node already has newer data, because no decision depends on data being absent
/// from a disk. With two nodes, both disks may lag. With three nodes, only one disk lags at a time, to limit the number
/// of states.
///
/// Forming a ring is one atomic step, and comparing the CIB copies is another. A node may die between the two steps. On
/// disk, the result is the same as if it had died just after the comparison. It still matters in a two-node cluster,
/// because the survivor has now seen its peer, which satisfies `wait_for_all`.
struct MergeModel: Sendable {
    let nodeCount: Int
    let rule: MergeRule
    /// Whether one disk may be replaced.
    var replacesDisk = false
    /// Whether a quorum device decides which of two nodes may continue alone.
    var hasDevice = false
    /// The initial state. By default, all nodes are off and have the same CIB, without the change under test.
    var initialState = MergeState()

    /// An event and the state that results from it.
    typealias Step = (event: MergeEvent, state: MergeState)

    /// Returns whether the model checker can skip a state. That is the case if the change under test has disappeared
    /// from all nodes before it was acknowledged, which is allowed.
    func isOver(_ state: MergeState) -> Bool {
        state.isMade && !state.isAcknowledged
            && (0..<nodeCount).allSatisfy { !state[$0].memory.hasChange && !state[$0].disk.hasChange }
    }

    private var all: NodeSet { .all(nodeCount) }

    /// Returns whether an acknowledged change has been lost: it is missing from the CIB of a partition that is allowed
    /// to act for the cluster (a primary membership).
    func isLost(_ state: MergeState) -> Bool {
        guard state.isAcknowledged else { return false }
        return (0..<nodeCount).contains { node in
            state[node].power == .on && !state[node].memory.hasChange && isRingIntact(node, in: state)
                && (isPrimary(node, in: state) || state[node].members == all || hasDevice && isQuorate(node, in: state))
        }
    }

    /// Returns whether a majority of nodes has the change under test on disk but still cannot acknowledge it as
    /// durable. The model checker treats that as a failure.
    func cannotAcknowledge(_ state: MergeState) -> Bool {
        guard state.isMade, !state.isAcknowledged else { return false }
        return (0..<nodeCount).contains { node in
            let members = state[node].members
            guard members == all || withIntactDisks(members, in: state).count * 2 > nodeCount,
                isRingIntact(node, in: state), state[node].memory.hasChange
            else { return false }
            let isStill = (0..<nodeCount).allSatisfy { member in
                !members.contains(member)
                    || state[member].disk == state[member].memory && adoptLineage(member, in: state) == nil
            }
            return isStill && acknowledge(at: node, in: state) == nil
        }
    }

    func steps(from state: MergeState) -> [Step] {
        var steps: [Step] = []
        for node in 0..<nodeCount {
            switch state[node].power {
            case .off:  // The node starts as part of forming a ring, possibly alone.
                if replacesDisk, !state.hasNewDisk {
                    var replaced = state
                    replaced[node].disk = MergeState.Copy(isSecondHand: true)
                    replaced.hasNewDisk = true
                    steps.append((.diskReplaced(node), replaced))
                }
            case .leaving: steps.append((.vanished(node), powerOff(node, in: state)))
            case .on:
                steps.append((.died(node), powerOff(node, in: state)))
                steps += writes(of: node, in: state)
                steps += fencings(by: node, in: state)
                guard isRingIntact(node, in: state) else { continue }
                if hasDevice, state[node].ring != all { steps += askDevice(about: node, in: state) }
                steps += leave(node, in: state)
                if !state.isMade { steps += change(at: node, in: state) }
                if let taken = adoptLineage(node, in: state) { steps.append(taken) }
                if let answered = acknowledge(at: node, in: state) { steps.append(answered) }
            }
        }
        for bits in 1...all.bits { addRingFormations(of: NodeSet(bits), in: state, to: &steps) }
        if nodeCount == 2 { steps += (0..<nodeCount).compactMap { crashBeforeComparison($0, in: state) } }
        if nodeCount > 2 { steps = steps.flatMap { limitToOneLaggingDisk($0, after: state) } }
        for index in steps.indices {
            simplify(&steps[index].state)
            steps[index].state.normalize()
        }
        return steps
    }

    /// Reduces the number of states by letting only one disk lag behind its node's memory. All other disks complete
    /// their writes at once. A disk that was already lagging continues to lag; otherwise there is one result for each
    /// possible disk.
    private func limitToOneLaggingDisk(_ step: Step, after former: MergeState) -> [Step] {
        func isBehind(_ node: Int, in state: MergeState) -> Bool {
            state[node].power != .off && state[node].disk != state[node].memory
        }
        let behind = (0..<nodeCount).filter { isBehind($0, in: step.state) }
        if behind.count < 2 { return [step] }
        let hanging = behind.filter { isBehind($0, in: former) }
        return (hanging.isEmpty ? behind : hanging).map { slow in
            var state = step.state
            for node in behind where node != slow { state[node].disk = state[node].memory }
            return (step.event, state)
        }
    }

    /// Clears state that cannot affect later steps.
    private func simplify(_ state: inout MergeState) {
        let original = state
        for node in 0..<nodeCount where state[node].power == .on && !isRingIntact(node, in: original) {
            state[node].ring = .none
            // A membership survives only if all its members move to the next ring together.
            let members = state[node].members
            let mayStay = (0..<nodeCount).allSatisfy {
                !members.contains($0) || state[$0].power == .on && state[$0].members == members
            }
            if !mayStay { state[node].members = .none }
        }
        for node in 0..<nodeCount {
            if !rule.dependsOnInstallRing { state[node].isInstalledHere = false }
            if nodeCount > 2, state[node].members.count * 2 <= nodeCount { state[node].mayReserve = false }
        }
    }

}

// MARK: - Preconditions

extension MergeModel {
    /// Returns whether all members of the node's ring are still in it. Messages are delivered only in that case.
    private func isRingIntact(_ node: Int, in state: MergeState) -> Bool {
        let own = state[node]
        guard own.power == .on, own.ring.contains(node) else { return false }
        return (0..<nodeCount).allSatisfy { other in
            !own.ring.contains(other)
                || state[other].power != .off && state[other].ring == own.ring
        }
    }

    private func isQuorate(_ node: Int, in state: MergeState) -> Bool {
        let ring = state[node].ring
        if hasDevice { return ring == all || state[node].hasDeviceVote }
        return ring.count * 2 > nodeCount || nodeCount == 2 && state[node].hasMetAll
    }

    /// Returns the members that remember the cluster's history, meaning those whose disks have not been replaced. In a
    /// new cluster, which has no history yet, it returns all members.
    private func withIntactDisks(_ members: NodeSet, in state: MergeState) -> NodeSet {
        if (0..<nodeCount).allSatisfy({ !members.contains($0) || state[$0].memory.reserved == 0 }) { return members }
        var withIntactDisks = members
        for node in 0..<nodeCount where state[node].memory.isSecondHand {
            withIntactDisks = withIntactDisks.subtracting(NodeSet(node: node))
        }
        return withIntactDisks
    }

    private func isPrimary(_ node: Int, in state: MergeState) -> Bool {
        let own = state[node]
        return rule.isPrimary(
            own.members, withIntactDisks: withIntactDisks(own.members, in: state), on: own.ring,
            isInstalledOnIt: own.isInstalledHere,
            isQuorate: isQuorate(node, in: state),
            othersAreDown: all.subtracting(own.members).isSubset(of: own.knownOff))
    }

    /// Models how a partition that may act for the cluster reserves a new lineage number (the generation number of its
    /// CIB). The number is higher than any that the members know.
    ///
    /// - Returns: The possible next states. There are two if a node outside the partition already has a higher number
    ///   than the members know: the new number may be equal to that node's number or lower.
    private func reserve(_ members: NodeSet, in state: MergeState) -> [MergeState] {
        let drawing = (0..<nodeCount).filter {
            members.contains($0) && state[$0].mayReserve && rule.raisesLineage && isPrimary($0, in: state)
        }
        if drawing.isEmpty { return [state] }
        var (known, highest): (UInt8, UInt8) = (0, 0)
        for node in 0..<nodeCount {
            let own = state[node]
            if members.contains(node) { known = max(known, own.memory.reserved) }
            highest = max(highest, own.memory.reserved, own.disk.reserved)
        }
        return (known + 1...(known < highest ? known + 2 : known + 1)).map { number in
            var reserved = state
            for node in drawing {
                reserved[node].mayReserve = false
                reserved[node].memory.reserved = number
                reserved[node].memory.isSecondHand = false
                if !rule.waitsForDisks { reserved[node].memory.lineage = number }
            }
            return reserved
        }
    }

    /// Models how a partition starts using its reserved lineage number (the generation number of its CIB). Returns
    /// `nil` unless all members have that number on disk.
    private func adoptLineage(_ node: Int, in state: MergeState) -> Step? {
        let own = state[node]
        guard own.memory.lineage < own.memory.reserved, !own.mayReserve, isPrimary(node, in: state) else { return nil }
        let isEverywhere = (0..<nodeCount).allSatisfy {
            !own.members.contains($0) || state[$0].disk.reserved >= own.memory.reserved
        }
        guard isEverywhere else { return nil }
        var state = state
        // The message that announces the lineage reaches all members.
        for member in 0..<nodeCount
        where own.members.contains(member) && state[member].memory.reserved == own.memory.reserved {
            state[member].memory.lineage = own.memory.reserved
        }
        return (.lineageTaken(own.members), state)
    }
}

// MARK: - Events

extension MergeModel {
    private func powerOff(_ node: Int, in state: MergeState) -> MergeState {
        var state = state
        var off = MergeState.Node()
        off.disk = state[node].disk
        state[node] = off
        return state
    }

    private func writes(of node: Int, in state: MergeState) -> [Step] {
        let own = state[node]
        if own.disk == own.memory { return [] }
        var state = state
        // The CIB is written before its lineage numbers.
        if own.disk.hasChange != own.memory.hasChange {
            state[node].disk.hasChange = own.memory.hasChange
            return [(.documentWritten(node), state)]
        }
        state[node].disk = own.memory
        return [(.numbersWritten(node), state)]
    }

    private func change(at node: Int, in state: MergeState) -> [Step] {
        let members = state[node].members
        return reserve(members, in: state).map { state in
            var state = state
            for member in 0..<nodeCount where members.contains(member) { state[member].memory.hasChange = true }
            state.isMade = true
            return (.changed(members), state)
        }
    }

    private func acknowledge(at node: Int, in state: MergeState) -> Step? {
        let own = state[node]
        guard state.isMade, !state.isAcknowledged, own.memory.hasChange, isPrimary(node, in: state),
            rule.promises(own.members, own.ring)
        else { return nil }
        guard !rule.raisesLineage || !own.mayReserve && own.memory.lineage == own.memory.reserved else { return nil }
        let isEverywhere = (0..<nodeCount).allSatisfy { member in
            !own.members.contains(member)
                || state[member].disk.hasChange && state[member].disk.lineage >= own.memory.lineage
        }
        guard isEverywhere else { return nil }
        var state = state
        state.isAcknowledged = true
        return (.acknowledged(node), state)
    }

    /// Grants or withdraws the quorum device's vote. The device votes for only one node at a time, and only for an
    /// isolated one.
    private func askDevice(about node: Int, in state: MergeState) -> [Step] {
        var changed = state
        changed[node].hasDeviceVote.toggle()
        if state[node].hasDeviceVote { return [(.deserted(node), changed)] }
        if state[1 - node].hasDeviceVote { return [] }
        return reserve(state[node].members, in: changed).map { (.chosen(node), $0) }
    }

    /// Models a clean shutdown: the resource manager leaves its group first, and the daemon leaves the ring later.
    private func leave(_ node: Int, in state: MergeState) -> [Step] {
        var state = state
        let others = state[node].members.subtracting(NodeSet(node: node))
        for other in 0..<nodeCount where others.contains(other) {
            state[other].members = others
            state[other].mayReserve = true
            state[other].isInstalledHere = true
            if nodeCount == 2 { state[other].knownOff = NodeSet(node: node) }
        }
        state[node].power = .leaving
        state[node].members = .none
        return reserve(others, in: state).map { (.stopped(node), $0) }
    }

    /// Lets a quorate node fence its missing peer. The result arrives in a later step, possibly after the peer has
    /// rejoined.
    private func fencings(by node: Int, in state: MergeState) -> [Step] {
        guard nodeCount == 2, isRingIntact(node, in: state) else { return [] }
        let other = 1 - node
        var steps: [Step] = []
        if state[node].unconfirmedFencing.contains(other) {
            var state = state
            state[node].unconfirmedFencing = .none
            if !state[node].members.contains(other) {
                state[node].knownOff = NodeSet(node: other)
            }
            steps += reserve(state[node].members, in: state).map { (.fencingLearned(by: node), $0) }
        }
        if isQuorate(node, in: state), !state[node].members.contains(other), !state[node].knownOff.contains(other) {
            var state = powerOff(other, in: state)
            state[node].unconfirmedFencing = NodeSet(node: other)
            steps.append((.fenced(by: node), state))
        }
        return steps
    }

    /// Models two nodes forming a ring, after which one dies before they have compared their copies.
    private func crashBeforeComparison(_ victim: Int, in state: MergeState) -> Step? {
        let other = 1 - victim
        if state[0].power == .leaving || state[1].power == .leaving || state[other].ring == all { return nil }
        var state = powerOff(victim, in: state)
        if state[other].power == .off { state[other].memory = state[other].disk }
        state[other].power = .on
        state[other].ring = .none
        state[other].members = .none
        state[other].knownOff = .none
        state[other].unconfirmedFencing = .none
        state[other].hasDeviceVote = false
        if !rule.waitsForComparison { state[other].hasMetAll = true }
        return (.crashedBeforeComparison(victim), state)
    }

    /// Adds the steps in which exactly these nodes form a ring, regardless of their previous rings.
    private func addRingFormations(of nodes: NodeSet, in state: MergeState, to steps: inout [Step]) {
        var state = state
        for node in 0..<nodeCount where nodes.contains(node) {
            if state[node].power == .leaving || state[node].ring == nodes && isRingIntact(node, in: state) { return }
            if state[node].power == .off {
                state[node].power = .on
                state[node].memory = state[node].disk
            }
        }
        var formed = state
        // If the nodes are exactly the previous membership, they keep it and only the ring is new.
        var staysTogether = true
        var best = MergeState.Copy()
        var highestDrawn: UInt8 = 0
        for node in 0..<nodeCount where nodes.contains(node) {
            formed[node].ring = nodes
            formed[node].isInstalledHere = false
            formed[node].hasDeviceVote = false
            if nodeCount == 2, nodes == all { formed[node].hasMetAll = true }
            if state[node].members != nodes { staysTogether = false }
            if best.isWorse(than: state[node].memory) { best = state[node].memory }
            highestDrawn = max(highestDrawn, state[node].memory.reserved)
        }
        if staysTogether {
            steps += reserve(nodes, in: formed).map { (.met(nodes, winnerHasChange: nil), $0) }
            return
        }
        // Among copies with the same lineage numbers, any one may have the highest version.
        let winners = (0..<nodeCount).filter { nodes.contains($0) && !state[$0].memory.isWorse(than: best) }
        let outcomes = Set(winners.map { state[$0].memory.hasChange })
        for hasChange in [false, true] where outcomes.contains(hasChange) {
            var merged = formed
            for node in 0..<nodeCount where nodes.contains(node) {
                merged[node].members = nodes
                merged[node].mayReserve = true
                merged[node].isInstalledHere = true
                merged[node].memory.hasChange = hasChange
                merged[node].memory.lineage = best.lineage
                merged[node].memory.reserved = highestDrawn
                merged[node].knownOff = state[node].knownOff.subtracting(nodes)
                // Fencing a node before it rejoined proves nothing about its current incarnation.
                merged[node].unconfirmedFencing = state[node].unconfirmedFencing.subtracting(nodes)
            }
            let winner = outcomes.count > 1 ? hasChange : nil
            steps += reserve(nodes, in: merged).map { (.met(nodes, winnerHasChange: winner), $0) }
        }
    }
}
