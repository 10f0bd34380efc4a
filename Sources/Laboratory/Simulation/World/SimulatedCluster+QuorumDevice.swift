internal import ClusterTypes
internal import LocalServices
internal import Messaging

/// The third place that the quorum devices of a simulated cluster ask.
///
/// - Source: `ffsplit` of corosync-qnetd(8): one part of the cluster has the votes, and another gets them only when nobody counts them
///   any more who is not of it.
struct SimulatedArbiter {
    /// It answers nobody before this moment.
    var isGoneUntil = Instant.origin
    /// By node index: the ring that its program has told last.
    var rings: [RingID?]

    /// By node index.
    var programs: [Program]
    /// It has stopped waiting for a node that was alive, as qnetd does when it hears no heartbeat.
    var hasGivenUpOnLiveNode = false

    /// corosync-qdevice on one node.
    struct Program {
        /// When it cannot reach the arbiter.
        var cutOff: Range<Instant>?
        /// When it does nothing at all.
        var stalled: Range<Instant>?
        /// What it told the daemon last.
        var lastVote: (ring: RingID, isCast: Bool)?

        /// It starts again with its daemon.
        mutating func restart() { (stalled, lastVote) = (nil, nil) }

        /// For how long the arbiter has not heard from it; `nil` while it does.
        func silence(at now: Instant) -> Duration? {
            [cutOff, stalled].compactMap { $0?.contains(now) == true ? $0.map { now - $0.lowerBound } : nil }.max()
        }
    }

    init(nodeCount: Int) {
        rings = Array(repeating: nil, count: nodeCount)
        programs = Array(repeating: Program(), count: nodeCount)
    }

    /// The ring that gets the votes: that of the most nodes, or of two as large the one with the lowest node.
    ///
    /// - Parameter alive: the nodes that are up, ascending.
    func chosen(among alive: [Int]) -> RingID? {
        var (best, size): (RingID?, Int) = (nil, 0)
        for node in alive {
            guard let ring = rings[node], ring != best else { continue }
            let count = alive.count { rings[$0] == ring }
            if count > size { (best, size) = (ring, count) }
        }
        return best
    }
}

extension SimulatedCluster {
    static let quorumDevice = "Qdevice"

    /// The device's program on a node hears of a new ring.
    func votingBegan(_ ring: RingID, on node: Int) {
        guard arbiter != nil else { return }
        arbiter?.rings[node] = ring
        schedule(
            .deviceSpeaks(node: node, life: nodes[node].life, repeats: false),
            after: adversary.duration(in: .milliseconds(1)...(.milliseconds(60))))
    }

    func deviceSpeaks(_ node: Int, repeats: Bool) {
        guard let arbiter else { return }
        if repeats { schedule(.deviceSpeaks(node: node, life: nodes[node].life, repeats: true), after: token / 2) }
        if isBreaking, arbiter.isGoneUntil <= now, adversary.chance(0.01) {
            self.arbiter?.isGoneUntil = now + adversary.duration(in: token...token * 20)
            traceWorld("the quorum device's third place is gone for a while")
        }
        guard arbiter.isGoneUntil <= now || !isBreaking, let ring = arbiter.rings[node] else { return }
        guard let castsVote = vote(for: ring, on: node, arbiter) else { return }
        self.arbiter?.programs[node].lastVote = (ring, castsVote)
        if !isRegistered(node) { feed(node, .quorumDeviceRequested(.register(name: Self.quorumDevice))) }
        feed(node, .quorumDeviceRequested(.poll(name: Self.quorumDevice, castsVote: castsVote, ring: ring)))
    }

    /// What the program on a node tells its daemon now; `nil` for nothing.
    ///
    /// - Source: corosync-qdevice(8) and corosync-qnetd(8): heartbeats every 0.8 timeouts; qnetd gives a client up after one and a
    ///   half of them, the client gives qnetd up after two at most.
    private func vote(for ring: RingID, on node: Int, _ arbiter: SimulatedArbiter) -> Bool? {
        let heartbeat = (votes.device?.timeout ?? .zero) * 8 / 10
        func silence(_ node: Int) -> Duration? { isBreaking ? arbiter.programs[node].silence(at: now) : nil }
        if let silence = silence(node) {
            let program = arbiter.programs[node]
            if program.stalled?.contains(now) == true { return nil }
            if silence >= heartbeat * 2 { return false }
            return program.lastVote?.ring == ring ? program.lastVote?.isCast : nil
        }
        let alive = nodes.indices.filter { nodes[$0].isUp }
        let heard = alive.filter { silence($0) ?? .zero < heartbeat * 3 / 2 }
        // It answers about a new ring only when every client has reported, or is given up.
        if arbiter.programs[node].lastVote?.ring != ring, heard.contains(where: { silence($0) != nil }) { return nil }
        if heard != alive { self.arbiter?.hasGivenUpOnLiveNode = true }
        let chosen = arbiter.chosen(among: heard)
        return ring == chosen && !heard.contains { arbiter.rings[$0] != chosen && countsDeviceVote($0) }
    }

    /// The program on a node loses the arbiter, stalls, or both, at once or a little later.
    func disturbQuorumDevice(of node: Int, for duration: Duration) {
        func period() -> Range<Instant> {
            let delay = generator.chance(0.6) ? .zero : generator.duration(in: .zero...duration / 3)
            return now + delay..<now + duration
        }
        let (cutOff, stalled) = (generator.chance(0.7) ? period() : nil, generator.chance(0.5) ? period() : nil)
        arbiter?.programs[node].cutOff = cutOff
        arbiter?.programs[node].stalled = stalled
        trace(
            node,
            "its quorum device is cut off \(cutOff?.description ?? "never"), stalls \(stalled?.description ?? "never")")
    }

    private func word(_ node: Int) -> QuorumDevice.Word {
        nodes[node].messaging?.node.quorumStatus.nodes.first { $0.id == nodes[node].id }?.device ?? []
    }

    private func countsDeviceVote(_ node: Int) -> Bool { word(node).contains(.castsVote) }
    private func isRegistered(_ node: Int) -> Bool { word(node).contains(.isRegistered) }
}
