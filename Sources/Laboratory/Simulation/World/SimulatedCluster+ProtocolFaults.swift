internal import ClusterTypes
internal import Replication
internal import ResourceManager

/// What strains the protocol between resource managers in a hard world: tiny multicasts, mixed versions and hung members.
///
/// It has its own generator, so that it does not change what else a seed draws.
struct ProtocolFaults {
    /// Short enough for a hang to outlast it within a run.
    static let memberTimeout = Duration.seconds(3)

    private var generator: SeededGenerator
    /// The largest multicast that the group accepts, in bytes.
    let payloadLimit: Int
    /// Every start of a daemon is an upgrade or a downgrade.
    private let mixesVersions: Bool
    let hangsManagers: Bool
    /// When all is well again, one node comes back with a release that has no version in common with the others.
    let triesIncompatibleNode: Bool
    /// The node that has that release now.
    var incompatibleNode: Int?
    /// By node, until when its resource manager hangs or last hung. A restart of the daemon clears it.
    var hangs: [Int: Instant] = [:]

    init(seed: UInt64, isHard: Bool) {
        var generator = SeededGenerator(seed: seed ^ 0x7072_6F74_6F)
        payloadLimit = isHard && generator.chance(0.25) ? 100 + generator.below(900) : MessageLimits.payload
        mixesVersions = isHard && generator.chance(0.3)
        hangsManagers = isHard && generator.chance(0.25)
        triesIncompatibleNode = isHard && generator.chance(0.15)
        self.generator = generator
    }

    /// Adapts the settings of a daemon that is starting.
    mutating func configure(_ settings: inout ReplicationSettings, node: Int) {
        hangs[node] = nil
        settings.payloadLimit = min(settings.payloadLimit, payloadLimit)
        if hangsManagers { settings.memberTimeout = Self.memberTimeout }
        let own = settings.versions
        if mixesVersions { settings.versions = own.lowerBound...own.upperBound + ProtocolVersion(generator.below(3)) }
        if node == incompatibleNode { settings.versions = own.upperBound + 5...own.upperBound + 6 }
    }

    /// Now and then, a node and how long its resource manager hangs: some hangs are within the timeout, some beyond it.
    mutating func drawHang(nodeCount: Int) -> (node: Int, duration: Duration)? {
        guard hangsManagers, generator.chance(0.3) else { return nil }
        return (drawNode(of: nodeCount), generator.duration(in: Self.memberTimeout / 4...Self.memberTimeout * 2))
    }

    mutating func drawNode(of count: Int) -> Int { generator.below(count) }

    /// Whether a daemon has a reason to exit by itself.
    func explains(_ reason: ExitReason, of node: Int) -> Bool {
        switch reason {
        case .incompatible: node == incompatibleNode
        case .failed: hangs[node] != nil
        case .shutDown, .fenced: false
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

    /// The resource manager handles no event for some time, while the node's messaging and agents go on.
    func hangManager(_ node: Int, for duration: Duration) {
        guard nodes[node].manager != nil, hangEnd(node) == nil else { return }
        trace(node, "its resource manager hangs for \(duration)")
        protocolFaults.hangs[node] = now + duration
        groundTruth.disturbed(nodes[node].id, for: duration, at: now)
    }

    /// When the node's resource manager goes on; `nil` if it is not hanging.
    func hangEnd(_ node: Int) -> Instant? { protocolFaults.hangs[node].flatMap { $0 > now ? $0 : nil } }

    /// In a settled cluster, one member stops cooperating. The others must still recover resources.
    ///
    /// - Returns: whether they did.
    func outlastBadMembers() -> Bool {
        // A hung daemon's own exit, which its watchdog depends on, is not simulated.
        if protocolFaults.hangsManagers, !options.hasWatchdogs, !outlastSilentMember() { return false }
        return !protocolFaults.triesIncompatibleNode || outlastIncompatibleMember()
    }

    private func outlastSilentMember() -> Bool {
        let node = protocolFaults.drawNode(of: nodes.count)
        let life = nodes[node].life
        hangManager(node, for: .seconds(3600))
        fencingChecker.isWanted(nodes[node].id)
        for other in nodes.indices where other != node { breakResource(other) }
        defer { groundTruth.allMended(at: now) }
        return expect("a hung member is not fenced and replaced") { nodes[node].life != life && isSettled }
    }

    private func outlastIncompatibleMember() -> Bool {
        let node = protocolFaults.drawNode(of: nodes.count)
        let others = nodes.indices.filter { $0 != node }
        let life = nodes[node].life
        protocolFaults.incompatibleNode = node
        stopCleanly(node, .zero)
        // Its daemon is started again and again, and must be turned away each time.
        guard expect("an incompatible member is not turned away", until: { nodes[node].life > life + 1 }) else {
            return false
        }
        for other in others { breakResource(other) }
        let hasRecovered = expect("resources are not recovered beside an incompatible member") {
            others.reduce(0) { $0 + nodes[$1].machine.active.count } == resourceCount
        }
        guard hasRecovered, expect("an incompatible member stays", until: { nodes[node].manager == nil }) else {
            return false
        }
        protocolFaults.incompatibleNode = nil
        return expect("a member with the right version again does not rejoin") { isSettled }
    }

    private func expect(_ failure: String, until isDone: () -> Bool) -> Bool {
        if advance(by: .milliseconds(50), atMost: .seconds(40), until: isDone) { return true }
        violations.append(.init(.noMemberBlocks, at: now, "\(failure): \(unsettled)"))
        return false
    }
}
