internal import Basics
internal import CorosyncServices
internal import Messaging

/// The run of `--broken-network`: the nodes are healthy, and the connectivity between them changes at random.
///
/// 1. While one node can exchange packets with all the others, no member may leave and no resource may stop. The
///    same holds for a short outage of the whole network.
/// 2. A node that is cut off must be replaced, within three token timeouts.
/// 3. With any connectivity, nothing may run twice, and a majority that could form a ring must come to keep one.
struct BrokenNetworkScenario {
    /// Above this size, only the second part runs.
    private static let largestRandomCluster = 9

    private let cluster: SimulatedCluster
    private let transport: SimulatedTransport
    private var generator: SeededGenerator
    private var nodes: Range<Int> { cluster.nodes.indices }

    init(_ cluster: SimulatedCluster, _ transport: SimulatedTransport) {
        self.cluster = cluster
        self.transport = transport
        generator = SeededGenerator(seed: cluster.options.seed ^ 0x6E69_6674)
    }

    mutating func run() {
        cluster.isInFaultPhase = false
        guard cluster.waitUntilSettled(for: .seconds(3)) != nil else { return }
        let isSmall = nodes.count <= Self.largestRandomCluster
        if isSmall, !generator.chance(0.3) || rideOutOutage() { keepRunningWithHub() }
        guard cluster.violations.isEmpty else { return }
        if isSmall, generator.chance(0.75) { breakAnything() } else { cutOffOneNode() }
        transport.faults = [:]
        cluster.repairEverything()
        guard cluster.waitUntilSettled(for: .seconds(2)) != nil else { return }
        cluster.isSending = false
        if cluster.waitUntilSettled(for: .seconds(1)) != nil { cluster.checkReplicas() }
    }

    private func report(_ promise: Violation.Promise, _ text: String) {
        cluster.violations.append(.init(promise, at: cluster.now, text))
    }

    // MARK: Faults

    /// Replaces the faults. The paths to `hub` keep one link that carries packets in both directions.
    private mutating func chooseFaults(hub: Int?) {
        let share = generator.pick([0.1, 0.3, 0.5, 0.7, 1])
        transport.faults = [:]
        for one in nodes {
            for other in nodes where one < other && generator.chance(share) {
                let spared = one == hub || other == hub ? generator.below(transport.linkCount) : nil
                for link in 0..<transport.linkCount {
                    let fault = drawFault(isHarmless: link == spared, mayLose: hub != nil)
                    let ways = generator.pick([[true, false], [true, false], [true], [false]])
                    for isForward in ways {
                        let (from, to) = isForward ? (one, other) : (other, one)
                        transport.faults[.init(from: from, to: to, link: link)] = fault
                    }
                }
            }
        }
        let faults = transport.faults.map { "\($0.key.from + 1)→\($0.key.to + 1)/\($0.key.link) \($0.value)" }
        cluster.traceCluster(
            "hub \(hub.map { "\($0 + 1)" } ?? "none"), faults: \(faults.sorted().joined(separator: ", "))")
        cluster.outcome.faultCount += 1
    }

    private mutating func drawFault(isHarmless: Bool, mayLose: Bool) -> SimulatedTransport.Fault? {
        switch generator.below(12) {
        case 0: return .mtu(generator.pick([600, 1280, 1400]))
        case 1 where mayLose: return .loss(isHarmless ? 0.03 : generator.pick([0.1, 0.3, 0.7]))
        default: return isHarmless ? nil : .cut
        }
    }

    // MARK: Parts

    /// Lets time pass, and returns whether the cluster was unharmed throughout.
    private func isUnharmed(for duration: Duration, although reason: String) -> Bool {
        let placement = cluster.nodes.map(\.machine.active)
        let (starts, fencings) = (cluster.activityChecker.startCount, cluster.outcome.fencingCount)
        var harm: String? {
            if cluster.outcome.fencingCount > fencings { return "a node was fenced" }
            if cluster.nodes.map(\.machine.active) != placement || cluster.activityChecker.startCount > starts {
                return "a resource was stopped"
            }
            let lacking = cluster.nodes.first { $0.messaging?.node.quorumView?.members.count != nodes.count }
            return lacking.map { "the ring of \($0.id) lost a member" }
        }
        cluster.advance(by: .milliseconds(50), atMost: duration) { harm != nil }
        if let harm { report(.brokenPathsAreBridged, "\(harm), although \(reason)") }
        return harm == nil
    }

    /// Cuts all links for less than the token and consensus timeouts. The nodes return within half a second.
    private mutating func rideOutOutage() -> Bool {
        // Afterwards, a link takes up to a second to come up, and a lost commit token almost as long to be repeated.
        let longest = .seconds(3) + cluster.token * 6 / 5 - .milliseconds(2500)
        let (length, reason) = (generator.duration(in: .seconds(2)...longest), "the outage was short")
        cluster.traceCluster("the network is down for \(length)")
        for from in nodes { for to in nodes { cluster.network.block(from: from, to: to) } }
        guard isUnharmed(for: length, although: reason) else { return false }
        var returned: [Int] = []
        for node in generator.shuffled(Array(nodes)) {
            for other in returned {
                cluster.network.unblock(from: node, to: other)
                cluster.network.unblock(from: other, to: node)
            }
            returned.append(node)
            cluster.advance(to: cluster.now + generator.duration(in: .zero...(.milliseconds(500) / nodes.count)))
        }
        return isUnharmed(for: .seconds(5), although: reason)
    }

    private mutating func keepRunningWithHub() {
        for _ in 0..<1 + generator.below(3) {
            chooseFaults(hub: generator.below(nodes.count))
            let reason = "one node reaches all"
            // A new ring needs more of the network than the token does.
            if generator.chance(0.5) {
                guard isUnharmed(for: generator.duration(in: .zero ... .seconds(2)), although: reason) else { return }
                cluster.feed(generator.below(nodes.count), .newRingRequested)
            }
            guard isUnharmed(for: generator.duration(in: .seconds(2)...(.seconds(8))), although: reason) else {
                return
            }
        }
        transport.faults = [:]
        cluster.advance(to: cluster.now + .seconds(2))
    }

    private mutating func cutOffOneNode() {
        guard let victim = nodes.first(where: { !cluster.nodes[$0].machine.active.isEmpty }) else { return }
        let (others, count) = (nodes.filter { $0 != victim }, cluster.resourceCount)
        cluster.traceCluster("\(victim + 1) is cut off")
        for other in others {
            cluster.network.block(from: victim, to: other)
            cluster.network.block(from: other, to: victim)
        }
        // Times are simulated, so this limit does not depend on the host.
        let limit = cluster.token * 3
        let isReplaced = cluster.advance(by: .milliseconds(50), atMost: limit) { [cluster] in
            others.flatMap { cluster.nodes[$0].machine.active }.count == count
        }
        if !isReplaced { report(.convergence, "the resources of \(victim + 1) have not moved within \(limit)") }
    }

    private mutating func breakAnything() {
        for _ in 0..<1 + generator.below(2) {
            chooseFaults(hub: nil)
            cluster.advance(to: cluster.now + generator.duration(in: .seconds(1)...cluster.token * 3))
        }
        guard hasConnectedMajority else { return }
        var (ring, since): (RingID?, Instant) = (nil, cluster.now)
        let isStable = cluster.advance(by: .milliseconds(50), atMost: cluster.token * 20) { [cluster] in
            // The token must be moving, or the members could be stalled by merges that keep failing.
            let current = cluster.nodes.lazy.compactMap { node -> RingID? in
                let now = node.localTime(cluster.now)
                let confirmed = node.messaging?.node.quorumLastConfirmed(at: now)
                return confirmed.map { now - $0 < .seconds(2) } == true ? node.messaging?.node.quorumView?.ring : nil
            }.first
            if current == nil || current != ring { (ring, since) = (current, cluster.now) }
            return cluster.now - since >= .seconds(10)
        }
        if !isStable { report(.majorityKeepsRing, "no quorate ring lasts, although a majority is connected") }
    }

    /// Whether there is a majority of nodes that all reach each other, directly or through one of them.
    private var hasConnectedMajority: Bool {
        func isOpen(_ from: Int, _ to: Int, _ link: Int) -> Bool {
            if case .cut = transport.faults[.init(from: from, to: to, link: link)] { false } else { true }
        }
        let isDirect = nodes.map { one in
            nodes.map { other in (0..<transport.linkCount).contains { isOpen(one, other, $0) && isOpen(other, one, $0) }
            }
        }
        return (0..<1 << nodes.count).contains { set in
            let group = nodes.filter { set >> $0 & 1 == 1 }
            return group.count * 2 > nodes.count
                && group.allSatisfy { one in
                    group.allSatisfy { other in group.contains { isDirect[one][$0] && isDirect[$0][other] } }
                }
        }
    }
}
