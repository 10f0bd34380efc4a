package import Basics

/// The Totem single-ring protocol for one node: membership, total ordering, recovery and flow control. At this layer,
/// each message is a single frame.
///
/// This is a pure state machine without access to a clock, the network or the disk. `RingPhase` describes its phases.
///
/// Deviations from Corosync:
/// - A node whose daemon has exited is considered failed at once, and an unreachable one after
///   `TotemTimeouts.unreachableWait`, however often the gather phase restarts.
/// - A node that stops answering is suspected at once, and evidence that it is down ends the wait for the token.
/// - A join message that matches the lists that this node has just learned counts as agreement immediately.
/// - Each recovered message is sent by one member instead of all.
/// - Safe delivery is implemented. In a pair, the token then waits briefly at the sender of the message.
/// - A single node holds its token instead of rotating it.
/// - The link matrix prevents merges that cannot succeed, and chooses which node leaves.
/// - Without Corosync nodes, an idle ring rests sooner, and timeouts do not grow with it; see `RingTiming`.
///
/// - Source: Amir, Moser, Melliar-Smith, Agarwal, Ciarfella: "The Totem Single-Ring Ordering and Membership Protocol",
///   1995.
package struct RingProtocol: Sendable {
    package enum Event: Sendable, Equatable {
        case started
        case packetReceived([UInt8], from: NodeID?)
        case timerFired(RingTimer)
        /// Frames were added with `enqueue`.
        case framesQueued
        case reachabilityChanged(NodeID, isReachable: Bool)
        case connectivityChanged(Connectivity)
        /// A node has answered a `probe`.
        case probeAnswered(NodeID)
        /// There is evidence that a suspected node is down.
        case failureProved(Suspicion, FailureEvidence)
        case ringSequenceStored(UInt64)
        case synchronizationCompleted(RingID)
        case settingsChanged(RingSettings)
        case newRingRequested
        case leaveRequested
    }

    package enum Effect: Sendable, Equatable {
        case send([UInt8], to: NodeID)
        case broadcast([UInt8])
        /// Broadcasts a message whose last retransmission was lost too, so the transport should try another way.
        case rebroadcast([UInt8])
        case arm(RingTimer, after: Duration)
        case cancel(RingTimer)
        /// Delivers the payload of a message, along with the sender's byte order.
        case deliver(from: NodeID, ArraySlice<UInt8>, ByteOrder)
        /// See `PackedRing.Effect.deliveriesSafe`.
        case deliveriesSafe
        case configurationChanged(RingConfiguration)
        case storeRingSequence(UInt64)
        /// Asks the transport to ping a node at once. A transport that cannot do so ignores this.
        case probe(NodeID)
        case detected(FailureDetectionEvent)
        case report(RingReport)
    }

    /// `RingPhase` without its payloads, which is cheap to compare.
    enum State: Sendable, Equatable { case idle, gathering, committing, recovering, operational, left }

    /// The settings, with the timeouts that are in effect.
    var settings: RingSettings
    var timing: RingTiming
    var phase = RingPhase.idle
    package internal(set) var statistics = RingStatistics()
    private(set) var now = Instant.origin
    var timers = DeadlineTimers()

    // Membership.
    var gathering: Gathering
    var links: PeerLinks
    /// The nodes that have sent a leave message since the last ring was installed.
    var leftGracefully = NodeSet()
    var failureDetector = FailureDetector()
    var successorMonitor = SuccessorMonitor()
    var mergeBackoff = MergeBackoff()
    var lastJoinAt = Instant.origin
    /// The last ring that this node agreed to form, whether or not it was installed.
    var currentRing: RingID
    var numbers: RingSequenceGenerator
    /// The members of `currentRing`.
    var ringMembers = NodeSet()

    // Ordering.
    var installed: MessageLog
    /// The sequence number up to which all members of the current ring are known to have received every message.
    /// Messages with the `safe` guarantee may be delivered up to this number.
    var safeUpTo: SequenceNumber
    var queues = SendQueues()
    var budget: TokenFlowControl
    var token = TokenTracking()

    /// Packets from this node to itself, in a single-node ring.
    private var loopback: [[UInt8]] = []
    private var nextRejectionReport = Instant.origin

    package init(settings: RingSettings) {
        self.settings = settings
        timing = RingTiming(configured: settings.timeouts)
        let first = SequenceNumber(settings.firstSequence)
        let none = RingID(representative: NodeID(0), sequence: 0)
        numbers = RingSequenceGenerator(after: settings.storedRingSequence)
        currentRing = RingID(representative: settings.node, sequence: numbers.first)
        gathering = Gathering(processors: NodeSet([settings.node]))
        links = PeerLinks(reachable: settings.reportsReachability ? NodeSet() : NodeSet(settings.peers))
        installed = MessageLog(ring: none, members: NodeSet(), first: first)
        safeUpTo = first
        budget = TokenFlowControl(windowSize: settings.windowSize, messagesPerToken: settings.messagesPerToken)
    }

    /// Handles one event and appends the resulting effects in order.
    package mutating func receive(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        let previous = self.now
        self.now = now
        detectStall(since: previous, into: &effects)
        switch (state, event) {
        case (.left, _), (.gathering, .started), (.committing, .started), (.recovering, .started),
            (.operational, .started):
            return  // The node has left, or was started twice.
        case (.idle, .started):
            effects.append(.storeRingSequence(numbers.stored))
        case (.idle, .ringSequenceStored(let sequence)):
            if sequence >= numbers.stored { enterGather(.started, into: &effects) }
        case (_, .reachabilityChanged(let node, let isReachable)):
            changeReachability(of: node, to: isReachable, into: &effects)
        case (_, .connectivityChanged(let connectivity)):
            changeConnectivity(to: connectivity, into: &effects)
        case (_, .probeAnswered(let node)):
            heard(from: node, into: &effects)
        case (_, .failureProved(let suspicion, let evidence)):
            failureProved(suspicion, by: evidence, into: &effects)
        case (_, .framesQueued):
            wakeToken(into: &effects)
        case (_, .ringSequenceStored):
            return  // Only the first ring waits for the disk.
        case (_, .settingsChanged(let changed)):
            change(to: changed, into: &effects)
        case (_, .leaveRequested):
            leave(into: &effects)
        case (.operational, .newRingRequested):
            enterGather(.requested, into: &effects)
        case (.gathering, .newRingRequested), (.committing, .newRingRequested), (.recovering, .newRingRequested):
            return  // A ring is already forming.
        case (.idle, .packetReceived), (.idle, .timerFired), (.idle, .synchronizationCompleted),
            (.idle, .newRingRequested):
            return  // The node has not started yet.
        case (_, .packetReceived(let packet, let source)):
            process(packet, from: source, isLoopback: false, into: &effects)
        case (_, .timerFired(let timer)):
            fire(timer, into: &effects)
        case (_, .synchronizationCompleted(let ring)):
            synchronizationCompleted(ring, into: &effects)
        }
        drainLoopback(into: &effects)
        RingInvariants.checkAfterEvent(self)
    }

    /// Whether a member is holding the token because the ring is idle. Queuing a frame releases it.
    package var isTokenHeld: Bool { state == .operational && (token.isHeld || token.lingering != nil) }

    /// Whether the send queue has fewer frames than this node may send with one token (`max_messages`). If so, a partly
    /// filled frame should be queued too, instead of waiting for more messages.
    package var wantsFrames: Bool { queues.count < settings.messagesPerToken }

    /// Returns whether a packet is the Totem token. The caller should queue any partly filled frame before passing in a
    /// token, so that the frame can be sent with it.
    package static func isToken(_ packet: [UInt8]) -> Bool {
        packet.count > 3 && packet[3] == PacketKind.token.rawValue
    }

    /// The total size of the queued application frames, in bytes.
    package var waitingByteCount: Int { queues.applicationByteCount }

    /// Returns the header of a frame. The caller appends a payload of at most `framePayloadLimit` bytes.
    package func framePrefix(_ guarantee: Guarantee, payloadCapacity: Int) -> [UInt8] {
        RingMessage.packet(
            from: settings.node, encapsulation: .notEncapsulated, guarantee: guarantee,
            payloadCapacity: payloadCapacity)
    }

    /// The maximum payload size, which leaves room for the message header and for its encapsulation during recovery.
    package var framePayloadLimit: Int {
        max(1000, min(settings.packetSizeLimit, WireLimits.packetSize)) - 2 * RingMessage.headerSize
    }

    /// Whether this node is the only member of its ring and no other node is reachable.
    package var isAlone: Bool { ringMembers.count == 1 && !hasOutsiders }

    var state: State { phase.state }

    mutating func enter(_ next: RingPhase) {
        RingInvariants.checkTransition(from: state, to: next.state)
        phase = next
        statistics.entered(state)
    }

    /// Reports a malformed packet, at most once per second.
    mutating func reject(from source: NodeID?, _ failure: WireFailure, into effects: inout [Effect]) {
        guard nextRejectionReport <= now else { return }
        nextRejectionReport = now + .seconds(1)
        effects.append(.report(.packetRejected(from: source, failure)))
    }

    var isRepresentative: Bool { currentRing.representative == settings.node }

    /// Sends a packet to the next member. A packet to this node itself bypasses the transport.
    mutating func sendToNext(_ packet: [UInt8], _ next: NodeID, into effects: inout [Effect]) {
        if next == settings.node { loopback.append(packet) } else { effects.append(.send(packet, to: next)) }
    }

    private mutating func drainLoopback(into effects: inout [Effect]) {
        var next = 0
        while next < loopback.count {
            let packet = loopback[next]
            next += 1
            process(packet, from: settings.node, isLoopback: true, into: &effects)
        }
        loopback.removeAll(keepingCapacity: true)
    }

    /// Applies new settings. Running timers keep their deadlines.
    private mutating func change(to changed: RingSettings, into effects: inout [Effect]) {
        settings.adopt(changed)
        timing.configured = changed.timeouts
        updateTimeouts()
        budget.resize(windowSize: changed.windowSize, messagesPerToken: changed.messagesPerToken)
        announceSuccessor(into: &effects)
        if !settings.reportsReachability { links.assumeReachable(NodeSet(settings.peers)) }
        for node in links.reachable.nodes where !settings.peers.contains(node) {
            changeReachability(of: node, to: false, into: &effects)
        }
    }

    /// Applies a change of `timing`.
    mutating func updateTimeouts() { settings.timeouts = timing.timeouts(for: installed.members, node: settings.node) }

    package mutating func resetStatistics() { statistics = RingStatistics() }

    private mutating func leave(into effects: inout [Effect]) {
        if state != .idle {
            let leaving = NodeSet([settings.node])
            let message = JoinMessage(
                isLeave: true, sender: settings.node, processors: gathering.processors.subtracting(leaving),
                failed: gathering.failed.union(leaving), ringSequence: currentRing.sequence)
            effects.append(.broadcast(message.packet()))
        }
        enter(.left)
        timers.cancelAll(into: &effects)
    }
}
