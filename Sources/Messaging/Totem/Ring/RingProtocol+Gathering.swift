internal import ClusterTypes

// The gather phase, from a suspected membership change to consensus on the new membership.
extension RingProtocol {
    /// Leaves the current ring, if any, and starts or restarts the search for the members of the next one.
    ///
    /// - Parameter join: A join message whose sender counts as agreeing if its lists match this node's new lists.
    mutating func enterGather(
        _ reason: GatherReason, answering join: JoinMessage? = nil, into effects: inout [Effect]
    ) {
        let since = gatheringSince ?? now
        enter(.gathering(since: since, linkDeadline: linkDeadline, interruptedAt: interruptedAt))
        token.isHeld = false
        token.forwarded = []
        gathering.add(settings.node)
        // Other nodes accept this node's failure reports only for members of its own ring.
        gathering.fail(links.lost.intersection(installed.members), .unreachable)
        gathering.restartAgreement(of: settings.node)
        if let join { gathering.noteAgreement(of: join) }
        effects.append(.report(.gathering(reason)))
        for timer in RingTimer.needingRing { timers.clear(timer) }
        timers.set(.consensus, at: now + settings.timeouts.consensus, now: now, into: &effects)
        watchSilence(into: &effects)
        let earliest = lastJoinAt + minimumJoinInterval
        if gathering.candidates.nodes == [settings.node], lastJoinAt > since {
            // A node that continues alone sends no final join message. That message would list all other nodes as
            // failed, and could reach them just as they invite this node to join.
            timers.clear(.join)
        } else if settings.timeouts.sendJoin > .zero {
            delayJoin(into: &effects)
        } else if earliest <= now {
            sendJoin(into: &effects)
        } else {
            timers.set(.join, at: earliest, now: now, into: &effects)
        }
        formRingIfAgreed(into: &effects)
    }

    /// When this node began to gather; `nil` in other phases.
    @inline(never)  // The optimizer of Swift 6.3.1 fails on this accessor when it is inlined.
    var gatheringSince: Instant? { if case .gathering(let since, _, _) = phase { since } else { nil } }

    /// The time until which a starting node waits for its links to come up; `nil` if it does not wait, or has already
    /// committed to a ring.
    private var linkDeadline: Instant? {
        if case .gathering(_, let deadline, _) = phase { return deadline }
        let waits = state == .idle && settings.reportsReachability && !settings.peers.isEmpty
        return waits ? now + settings.timeouts.consensus / 2 : nil
    }

    /// The estimated time at which the previous ring stopped working. A lost node failed between the last token and the
    /// next one that was due, so the estimate is halfway between them.
    private var interruptedAt: Instant? {
        state == .operational ? min(now, token.lastSeenAt + holdTime / 2) : phase.interruptedAt
    }

    /// Delays the join message by up to `send_join`. The delay differs for each node and ring, which spreads out the
    /// messages of a large cluster.
    private mutating func delayJoin(into effects: inout [Effect]) {
        var generator = SeededGenerator(seed: UInt64(settings.node.rawValue) << 32 ^ currentRing.sequence)
        let delay = generator.duration(in: .zero...settings.timeouts.sendJoin)
        timers.set(.join, at: now + delay, now: now, into: &effects)
    }

    /// The minimum time between two join messages, which batches changes. Without it, each node of a large cluster
    /// would broadcast one join message for every join message that it receives.
    private var minimumJoinInterval: Duration {
        settings.peers.count <= Self.smallRing ? .zero : .microseconds(500) * settings.peers.count
    }

    /// The interval at which a gathering node repeats its join message. It is longer in large clusters, which would
    /// otherwise spend all their time on join messages.
    var joinInterval: Duration {
        settings.peers.count <= Self.smallRing
            ? settings.timeouts.join : max(settings.timeouts.join, .milliseconds(2) * settings.peers.count)
    }

    private static let smallRing = 16

    /// Returns whether to ignore a non-member's request to join a large ring that has only just been installed.
    /// Otherwise, each of many nodes that start in quick succession would cause a new ring.
    func defersJoin(_ node: NodeID) -> Bool {
        guard case .operational(let since) = phase else { return false }
        return ringMembers.count > Self.smallRing && !ringMembers.contains(node)
            && now < since + .milliseconds(5) * ringMembers.count
    }

    private mutating func sendJoin(into effects: inout [Effect]) {
        lastJoinAt = now
        let join = JoinMessage(
            sender: settings.node, processors: gathering.processors, failed: gathering.failed,
            ringSequence: currentRing.sequence)
        effects.append(.broadcast(join.packet()))
        // Repeat the message more often while a single answer decides whether a node is considered dead.
        let isDeciding = timers.isSet(.silence) && settings.peers.count <= Self.quickJoinPeerLimit
        let interval = isDeciding ? settings.timeouts.join / 3 : joinInterval
        timers.set(.join, at: now + interval, now: now, into: &effects)
    }

    mutating func joinTimerExpired(into effects: inout [Effect]) {
        guard state == .gathering else { return }
        sendJoin(into: &effects)
        formRingIfAgreed(into: &effects)
    }

    /// Marks the nodes that did not agree in time as failed. If all agreed and only the commit token is missing, starts
    /// another round of consensus instead.
    mutating func consensusTimerExpired(into effects: inout [Effect]) {
        guard state == .gathering else { return }
        if gathering.isAgreed {
            gathering.restartAgreement(of: settings.node)
            timers.set(.consensus, at: now + settings.timeouts.token, now: now, into: &effects)
        } else {
            gathering.fail(gathering.unreliable(silentSince: silentSince), .disagreed)
            enterGather(.consensusTimedOut, into: &effects)
        }
    }

    /// Creates the new ring once all proposed members agree, if this node has the lowest ID and so becomes the
    /// representative.
    mutating func formRingIfAgreed(into effects: inout [Effect]) {
        guard state == .gathering, gathering.isAgreed, isSettled else { return }
        if gathering.hasFailedToReceive {
            gathering = Gathering(processors: NodeSet([settings.node]))
            createRing(NodeSet([settings.node]), into: &effects)
        } else if gathering.candidates.first == settings.node {
            createRing(gathering.candidates, into: &effects)
        }
    }

    /// Whether this node may form a ring now. A starting node first waits until `linkDeadline`, unless it can reach
    /// other nodes and all of them have responded.
    private var isSettled: Bool {
        guard let linkDeadline, now < linkDeadline else { return true }
        return !links.reachable.isEmpty && links.reachable.isSubset(of: gathering.processors)
    }

    // MARK: Failure detection

    private static let quickJoinPeerLimit = 32

    /// Arms the timer that declares silent members dead without waiting for the consensus timeout.
    ///
    /// A live member answers a join message immediately. A member is dead if it does not answer shortly, and has either
    /// been silent for the token timeout or refused a packet. Silence does not count while the member's links are up:
    /// the join message may have used a link that has just failed, and all links go down once the member stops
    /// responding.
    mutating func watchSilence(into effects: inout [Effect]) {
        guard state == .gathering else { return }
        if let deadline = gathering.candidates.nodes.compactMap({ failureDeadline(of: $0) }).min() {
            timers.set(.silence, at: max(now, deadline), now: now, into: &effects)
        } else {
            timers.clear(.silence)
        }
    }

    mutating func silenceTimerExpired(into effects: inout [Effect]) {
        guard state == .gathering else { return }
        let dead = gathering.candidates.filter { failureDeadline(of: $0).map { $0 <= now } ?? false }
        if dead.isEmpty {
            watchSilence(into: &effects)
            return
        }
        let refused = dead.filter(isRefused)
        gathering.fail(refused, .daemonGone)
        gathering.fail(dead.subtracting(refused), .silent)
        enterGather(.nodesSilent(dead.nodes), into: &effects)
    }

    /// Returns when a member will be considered dead unless a packet from it arrives. Returns `nil` for this node, for
    /// a member whose links are up, and before the token rotation time has been measured.
    private func failureDeadline(of node: NodeID) -> Instant? {
        guard node != settings.node, let heard = hearing.lastHeard(node), let rotation = token.shortestRotation,
            let gatheringSince
        else { return nil }
        let answered = gatheringSince + FailureDetector.answerTime + rotation * 2
        if isRefused(node) { return answered }
        if settings.reportsReachability, links.reachable.contains(node) { return nil }
        return max(answered, heard + settings.timeouts.token)
    }

    private func isRefused(_ node: NodeID) -> Bool {
        guard let gatheringSince, let heard = hearing.lastHeard(node), heard < gatheringSince else { return false }
        return hearing.isRefused(node, since: gatheringSince + .seconds(-1))
    }

    /// Checks immediately whether a member that refused a packet is still alive.
    mutating func daemonMissing(_ node: NodeID, into effects: inout [Effect]) {
        guard node != settings.node, ringMembers.contains(node), links.trustsRefusals(at: now) else { return }
        hearing.refused(node, at: now)
        gathering.recordDaemonMissing(of: node)
        switch state {
        case .operational, .committing, .recovering:
            if links.admitRefusalGather(at: now) { enterGather(.daemonGone(node), into: &effects) }
        case .gathering:
            watchSilence(into: &effects)
        case .idle, .left:
            return
        }
    }

    // MARK: Links

    /// Handles a link change. A link failure alone does not end a ring, but once the token is lost, unreachable nodes
    /// are excluded without waiting for them.
    mutating func changeReachability(of node: NodeID, to isReachable: Bool, into effects: inout [Effect]) {
        guard settings.reportsReachability, node != settings.node else { return }
        guard links.change(node, isReachable: isReachable) else { return }
        shunning.linksChanged(to: node)
        switch state {
        case .gathering:
            if isReachable {
                sendJoin(into: &effects)
            } else if gathering.candidates.contains(node) {
                gathering.fail(NodeSet([node]), .unreachable)
                enterGather(.nodesUnreachable([node]), into: &effects)
            } else {
                formRingIfAgreed(into: &effects)
            }
        case .operational:
            if isReachable, !ringMembers.contains(node) {
                effects.append(.send(MergeDetect(sender: settings.node, ring: currentRing).packet(to: node), to: node))
                watchForOtherRings(into: &effects)
            }
        case .committing, .recovering:
            // Any packet that was sent before the link came up was lost.
            if isReachable, node == token.forwardedTo { resendToken(into: &effects) }
        case .idle, .left:
            return
        }
    }

    // MARK: Other rings

    /// Arms the timer for merge detection if this node is the representative and a non-member is reachable.
    mutating func watchForOtherRings(into effects: inout [Effect]) {
        guard state == .operational, isRepresentative, !timers.isSet(.mergeDetect), hasOutsiders else { return }
        timers.set(.mergeDetect, at: now + settings.timeouts.merge, now: now, into: &effects)
    }

    mutating func mergeDetectTimerExpired(into effects: inout [Effect]) {
        guard state == .operational, isRepresentative, hasOutsiders else { return }
        effects.append(.broadcast(MergeDetect(sender: settings.node, ring: currentRing).packet()))
        watchForOtherRings(into: &effects)
    }

    var hasOutsiders: Bool { !links.reachable.isSubset(of: ringMembers) }
}
