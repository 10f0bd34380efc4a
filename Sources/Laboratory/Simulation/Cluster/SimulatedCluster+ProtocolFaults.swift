internal import Basics
internal import Replication
internal import ResourceManager

/// Faults that stress the protocol between resource managers in a simulation with `--hard`: a very small multicast size
/// limit, mixed protocol versions and hung members.
///
/// These faults use their own random generator, so that they do not change the other random choices of a run.
struct ProtocolFaults {
    /// The `member_timeout` setting for simulations in which resource managers hang. It is short, so that a hang can
    /// exceed it before the simulation ends.
    static let memberTimeout = Duration.seconds(3)

    private var generator: SeededGenerator
    /// The largest multicast that the group accepts, in bytes.
    let payloadLimit: Int
    /// Whether a daemon may come back with a different range of supported protocol versions after each restart, as in a
    /// rolling upgrade or downgrade.
    private let mixesVersions: Bool
    let hangsManagers: Bool
    /// Whether the run ends with an extra scenario, in which one node restarts with a release that has no protocol
    /// version in common with the other nodes.
    let triesIncompatibleNode: Bool
    /// The node that currently runs the incompatible release.
    var incompatibleNode: Int?
    /// For each node, the end of its resource manager's current or last hang. Restarting the daemon clears the entry.
    var hangs: [Int: Instant] = [:]

    init(seed: UInt64, isHard: Bool) {
        var generator = SeededGenerator(seed: seed ^ 0x7072_6F74_6F)
        payloadLimit = isHard && generator.chance(0.25) ? 100 + generator.below(900) : MessageLimits.payload
        mixesVersions = isHard && generator.chance(0.3)
        hangsManagers = isHard && generator.chance(0.25)
        triesIncompatibleNode = isHard && generator.chance(0.15)
        self.generator = generator
    }

    /// Adjusts the settings of a daemon that is starting.
    mutating func configure(_ settings: inout ReplicationSettings, node: Int) {
        hangs[node] = nil
        settings.payloadLimit = min(settings.payloadLimit, payloadLimit)
        if hangsManagers { settings.memberTimeout = Self.memberTimeout }
        let own = settings.versions
        if mixesVersions { settings.versions = own.lowerBound...own.upperBound + ProtocolVersion(generator.below(3)) }
        if node == incompatibleNode { settings.versions = own.upperBound + 5...own.upperBound + 6 }
    }

    /// Randomly decides whether a resource manager should hang now. Returns the node and the duration of the hang, or
    /// `nil` if none should. The duration can be shorter or longer than `memberTimeout`.
    mutating func drawHang(nodeCount: Int) -> (node: Int, duration: Duration)? {
        guard hangsManagers, generator.chance(0.3) else { return nil }
        return (drawNode(of: nodeCount), generator.duration(in: Self.memberTimeout / 4...Self.memberTimeout * 2))
    }

    mutating func drawNode(of count: Int) -> Int { generator.below(count) }

    /// Returns whether an injected fault justifies the daemon's exit.
    func explains(_ reason: ExitReason, of node: Int) -> Bool {
        switch reason {
        case .incompatible: node == incompatibleNode
        case .failed: hangs[node] != nil
        case .shutDown, .shutDownBeforeJoining, .duplicateHost, .fenced: false
        }
    }
}

extension SimulatedCluster {
    func configureProtocol(_ settings: inout ReplicationSettings, node: Int) {
        protocolFaults.configure(&settings, node: node)
        if options.selfTest == .hidePayloadLimit { settings.payloadLimit = MessageLimits.payload }
        if options.selfTest == .waitForSilentMember { settings.memberTimeout = .seconds(3600) }
    }

    func checkSize(of request: MessagingRequest, on node: Int) {
        guard case .multicast(_, let payload) = request, payload.count > protocolFaults.payloadLimit else { return }
        let text =
            "\(nodes[node].id) multicasts \(payload.count) bytes, and the limit is \(protocolFaults.payloadLimit)"
        violations.append(.init(.messagesFit, at: now, text))
    }

    /// Hangs the resource manager for a while. The node's messaging layer and agents keep running.
    func hangManager(_ node: Int, for duration: Duration) {
        guard nodes[node].manager != nil, hangEnd(node) == nil else { return }
        trace(node, "its resource manager hangs for \(duration)")
        protocolFaults.hangs[node] = now + duration
        groundTruth.disturbed(nodes[node].id, for: duration, at: now)
    }

    /// Returns when the node's resource manager resumes, or `nil` if it is not hung.
    func hangEnd(_ node: Int) -> Instant? { protocolFaults.hangs[node].flatMap { $0 > now ? $0 : nil } }

    /// Makes one member of a stable cluster hang or become incompatible.
    ///
    /// - Returns: whether the other members still recovered resources.
    func surviveFaultyMembers() -> Bool {
        // A hung daemon's own exit, which its watchdog depends on, is not simulated.
        if protocolFaults.hangsManagers, !options.reliesOnWatchdogs, !surviveHungMember() { return false }
        return !protocolFaults.triesIncompatibleNode || surviveIncompatibleMember()
    }

    private func surviveHungMember() -> Bool {
        let node = protocolFaults.drawNode(of: nodes.count)
        let incarnation = nodes[node].incarnation
        hangManager(node, for: .seconds(3600))
        fencingChecker.expectFencing(nodes[node].id)
        for other in nodes.indices where other != node { breakResource(other) }
        defer { groundTruth.allRepaired(at: now) }
        return expect("a hung member is not fenced and replaced") {
            nodes[node].incarnation != incarnation && isSettled
        }
    }

    private func surviveIncompatibleMember() -> Bool {
        let node = protocolFaults.drawNode(of: nodes.count)
        let others = nodes.indices.filter { $0 != node }
        let incarnation = nodes[node].incarnation
        protocolFaults.incompatibleNode = node
        stopCleanly(node, .zero)
        // The daemon restarts repeatedly and must be rejected each time.
        guard expect("an incompatible member is not rejected", until: { nodes[node].incarnation > incarnation + 1 })
        else {
            return false
        }
        for other in others { breakResource(other) }
        let hasRecovered = expect("an incompatible member prevents resource recovery") {
            others.reduce(0) { $0 + nodes[$1].machine.active.count } == resourceCount
        }
        guard hasRecovered, expect("an incompatible member does not exit", until: { nodes[node].manager == nil }) else {
            return false
        }
        protocolFaults.incompatibleNode = nil
        return expect("a member does not rejoin after returning to a compatible version") { isSettled }
    }

    private func expect(_ failure: String, until isDone: () -> Bool) -> Bool {
        if advance(by: .milliseconds(50), atMost: .seconds(40), until: isDone) { return true }
        violations.append(.init(.noMemberBlocks, at: now, "\(failure): \(unsettled)"))
        return false
    }
}
