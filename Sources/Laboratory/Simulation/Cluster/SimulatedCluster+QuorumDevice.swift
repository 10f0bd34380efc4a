internal import Basics
internal import CorosyncServices
internal import Messaging

/// A simulated corosync-qnetd server, which the quorum device of each node connects to.
///
/// - Source: the `ffsplit` algorithm in corosync-qnetd(8). Only one partition has the device's votes at a time. They
///   move to another partition only after all nodes outside that partition have stopped counting them.
struct SimulatedQnetd {
    /// The server is unavailable until this time.
    var isGoneUntil = Instant.origin
    /// The ring that each node's client last reported, by node index.
    var rings: [RingID?]

    /// The corosync-qdevice process of each node, by node index.
    var clients: [Client]
    /// Whether the server has timed out a node that was alive, as qnetd does when heartbeats stop.
    var hasTimedOutLiveNode = false

    /// The state of the corosync-qdevice process on one node, which is a client of the qnetd server.
    struct Client {
        /// The period during which this client cannot reach the server, if any.
        var cutOff: Range<Instant>?
        /// The period during which this client is stalled, if any.
        var stalled: Range<Instant>?
        /// The last vote that this client reported to its node's daemon, if any.
        var lastVote: (ring: RingID, isCast: Bool)?

        /// Resets the client, which restarts together with its daemon.
        mutating func restart() { (stalled, lastVote) = (nil, nil) }

        /// Returns how long the server has had no heartbeat from this client, or `nil` if heartbeats are arriving.
        func silence(at now: Instant) -> Duration? {
            [cutOff, stalled].compactMap { $0?.contains(now) == true ? $0.map { now - $0.lowerBound } : nil }.max()
        }
    }

    init(nodeCount: Int) {
        rings = Array(repeating: nil, count: nodeCount)
        clients = Array(repeating: Client(), count: nodeCount)
    }

    /// Returns the ring that gets the votes: the largest one or, in a tie, the one with the lowest node ID.
    ///
    /// - Parameter alive: the nodes that are up, in ascending order.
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

    /// Notifies the node's quorum device of a new ring.
    func votingBegan(_ ring: RingID, on node: Int) {
        guard qnetd != nil else { return }
        qnetd?.rings[node] = ring
        quorumChecker.entered(ring, on: nodes[node].id)
        schedule(
            .quorumDevicePolls(node: node, incarnation: nodes[node].incarnation, repeats: false),
            after: adversary.duration(in: .milliseconds(1)...(.milliseconds(60))))
    }

    func quorumDevicePolls(_ node: Int, repeats: Bool) {
        guard let qnetd else { return }
        if repeats {
            schedule(
                .quorumDevicePolls(node: node, incarnation: nodes[node].incarnation, repeats: true), after: token / 2)
        }
        if isInFaultPhase, qnetd.isGoneUntil <= now, adversary.chance(0.01) {
            self.qnetd?.isGoneUntil = now + adversary.duration(in: token...token * 20)
            traceCluster("the quorum device's server is temporarily unavailable")
        }
        guard qnetd.isGoneUntil <= now || !isInFaultPhase else {
            // A client that is cut off when the server returns must not revive the vote that it had before.
            self.qnetd?.clients[node].lastVote = nil
            return
        }
        guard let ring = qnetd.rings[node], let castsVote = vote(for: ring, on: node, qnetd) else { return }
        self.qnetd?.clients[node].lastVote = (ring, castsVote)
        if !isRegistered(node) { feed(node, .quorumDeviceRequested(.register(name: Self.quorumDevice))) }
        feed(node, .quorumDeviceRequested(.poll(name: Self.quorumDevice, castsVote: castsVote, ring: ring)))
    }

    /// Returns the vote that the node's quorum device reports to its daemon now, or `nil` if it reports nothing.
    ///
    /// - Source: corosync-qdevice(8) and corosync-qnetd(8): the heartbeat interval is 0.8 times the timeout. qnetd
    ///   drops a client after 1.5 intervals, and the client gives up on qnetd after at most 2.
    private func vote(for ring: RingID, on node: Int, _ qnetd: SimulatedQnetd) -> Bool? {
        let heartbeat = (votes.device?.timeout ?? .zero) * 8 / 10
        func silence(_ node: Int) -> Duration? { isInFaultPhase ? qnetd.clients[node].silence(at: now) : nil }
        if let silence = silence(node) {
            let client = qnetd.clients[node]
            if client.stalled?.contains(now) == true { return nil }
            if silence >= heartbeat * 2 { return false }
            return client.lastVote?.ring == ring ? client.lastVote?.isCast : nil
        }
        let alive = nodes.indices.filter { nodes[$0].isUp }
        let responsive = alive.filter { silence($0) ?? .zero < heartbeat * 3 / 2 }
        // The server decides on a new ring only after every client has reported or timed out.
        if qnetd.clients[node].lastVote?.ring != ring, responsive.contains(where: { silence($0) != nil }) { return nil }
        for silent in alive where !responsive.contains(silent) { timeOut(silent, after: silence(silent) ?? .zero) }
        if options.selfTest == .voteForEveryRing, qnetd.hasTimedOutLiveNode { return true }
        let chosen = qnetd.chosen(among: responsive)
        return ring == chosen && !responsive.contains { qnetd.rings[$0] != chosen && countsDeviceVote($0) }
    }

    /// Makes the server give up on a running node, which cannot know that yet.
    private func timeOut(_ node: Int, after silence: Duration) {
        guard let device = votes.device else { return }
        qnetd?.hasTimedOutLiveNode = true
        // A daemon counts the vote of a silent device for one timeout. If a new ring forms just before that ends, the
        // daemon keeps its previous quorum while it waits for the device.
        let remaining = device.timeout + device.synchronizationTimeout - silence
        quorumChecker.allowStaleVote(on: nodes[node].id, until: now + remaining)
    }

    /// Makes the node's quorum device lose its server, stall, or both, either now or after a short delay.
    func disturbQuorumDevice(of node: Int, for duration: Duration) {
        func period() -> Range<Instant> {
            let delay = generator.chance(0.6) ? .zero : generator.duration(in: .zero...duration / 3)
            return now + delay..<now + duration
        }
        let (cutOff, stalled) = (generator.chance(0.7) ? period() : nil, generator.chance(0.5) ? period() : nil)
        // Restarting the silence would revive a vote that has already timed out.
        guard qnetd?.clients[node].silence(at: now) == nil else { return }
        qnetd?.clients[node].cutOff = cutOff
        qnetd?.clients[node].stalled = stalled
        trace(
            node,
            "its quorum device is cut off \(cutOff?.description ?? "never"), stalls \(stalled?.description ?? "never")")
    }

    private func word(_ node: Int) -> QuorumDevice.StatusFlags {
        nodes[node].messaging?.node.quorumStatus.nodes.first { $0.id == nodes[node].id }?.device ?? []
    }

    private func countsDeviceVote(_ node: Int) -> Bool { word(node).contains(.castsVote) }
    private func isRegistered(_ node: Int) -> Bool { word(node).contains(.isRegistered) }
}
