package import Basics

/// One node's Totem protocol for messages of up to 1 MiB. It adds packing and fragmentation to `RingProtocol`.
///
/// This is a state machine without I/O. The caller passes in all events in order, and performs all resulting effects in
/// order. Timers and packets may arrive late; stale ones are ignored.
///
/// The caller does not have to loop packets back. `broadcast` means all *other* nodes, and this node's own messages are
/// delivered internally, like all others. If the network does echo a packet back, that is harmless.
///
/// - Source: Amir et al. 1995; Corosync 3's totemsrp and totempg for the packet formats.
package struct PackedRing: Sendable {
    package enum Event: Sendable, Equatable {
        /// Starts the protocol, so that the node looks for other nodes. This must be the first event.
        case started
        /// A packet has arrived. `from` is the sender that the transport authenticated, or `nil` if unknown.
        case packetReceived([UInt8], from: NodeID?)
        case timerFired(RingTimer)
        /// Sends messages to all members. Empty messages, and those larger than `PackedRing.messageSizeLimit`, are
        /// dropped.
        case multicastRequested(MessageBatch, Guarantee, Lane)
        /// A peer's link state has changed. The peer is reachable if at least one link is up.
        case reachabilityChanged(NodeID, isReachable: Bool)
        case connectivityChanged(Connectivity)
        /// A node has answered a `probe`.
        case probeAnswered(NodeID)
        /// There is evidence that a suspected node is down.
        case failureProved(Suspicion, FailureEvidence)
        /// The sequence number of a `storeRingSequence` effect has been written to disk.
        case ringSequenceStored(UInt64)
        /// The services above Totem have finished synchronizing their state in the given ring, so application messages
        /// may be sent again.
        case synchronizationCompleted(RingID)
        /// Updates the peers, timeouts and limits. Settings that cannot change at run time are ignored.
        case settingsChanged(RingSettings)
        /// Forms a new ring even though the membership has not changed.
        case newRingRequested
        /// Sends a leave message and stops. Nothing is sent or delivered afterwards.
        case leaveRequested
    }

    package enum Effect: Sendable, Equatable {
        case send([UInt8], to: NodeID)
        /// Sends a packet to all other nodes.
        case broadcast([UInt8])
        /// The same for a packet that has been lost repeatedly.
        case rebroadcast([UInt8])
        case arm(RingTimer, after: Duration)
        case cancel(RingTimer)
        /// Delivers a batch of complete messages from one sender. All members deliver messages in the same order.
        case deliver(from: NodeID, ByteStrings)
        /// Every member has received all messages that were delivered so far in this ring, and will deliver them unless
        /// it fails. This follows each safe message, except those that are delivered because their ring has ended.
        case deliveriesSafe
        case configurationChanged(RingConfiguration)
        /// Asks the caller to write the ring sequence number to disk, and then to pass in the `ringSequenceStored`
        /// event. The protocol waits for that event only at startup, before it forms its first ring.
        case storeRingSequence(UInt64)
        /// The send queue has become full or has room again. `isBlocked` becomes true when the queued application
        /// messages exceed `queueLimit` bytes, and false when they fall to three quarters of that limit.
        case flowControlChanged(isBlocked: Bool)
        /// Asks the transport to ping a node at once. A transport that cannot do so ignores this.
        case probe(NodeID)
        case detected(FailureDetectionEvent)
        case report(RingReport)
    }

    /// The queue that a message waits in.
    package enum Lane: Sendable, Equatable {
        /// Ordinary messages. After a configuration change, they are not sent until `synchronizationCompleted`.
        case application
        /// Messages with which the services synchronize their state after a membership change. Until
        /// `synchronizationCompleted`, only these messages are sent.
        ///
        /// As in Corosync, any that are still queued at the next membership change are sent in the new ring. Receivers
        /// recognize them as stale by their ring ID.
        case synchronization
    }

    /// The maximum message size in bytes: 1 MiB, like Corosync's `MESSAGE_SIZE_MAX`.
    package static let messageSizeLimit = 1024 * 1024

    /// The size of queued application messages, in bytes, above which `flowControlChanged` reports a blocked queue.
    /// Further messages are still accepted.
    package static let queueLimit = 4 * 1024 * 1024

    /// The ID and members of the ring in which messages are currently delivered; `nil` until the first ring is
    /// installed.
    package private(set) var configuration: RingConfiguration?

    private var ring: RingProtocol
    private var applicationPacker: MessagePacker
    private var synchronizationPacker: MessagePacker
    private var assembler = MessageAssembler()
    private var isBlocked = false
    /// A buffer that is reused between events to avoid allocations.
    private var ringEffects: [RingProtocol.Effect] = []
    /// The frames and configuration changes that are waiting for `proceed` to deliver them, in order. The first
    /// `passedOnCount` have already been delivered.
    private var arrived: [RingProtocol.Effect] = []
    private var passedOnCount = 0

    package init(settings: RingSettings) {
        ring = RingProtocol(settings: settings)
        applicationPacker = MessagePacker(payloadLimit: ring.framePayloadLimit)
        synchronizationPacker = applicationPacker
    }

    /// Returns whether a packet is the Totem token. Callers use this to queue pending messages first, because messages
    /// that are queued after the token has been processed must wait for its next rotation.
    package static func isToken(_ packet: [UInt8]) -> Bool { RingProtocol.isToken(packet) }

    package var statistics: RingStatistics { ring.statistics }

    /// Returns the latest time at which all members were certainly still in the ring `id`. Returns `nil` unless that
    /// ring is operational on this node.
    package func lastConfirmed(_ id: RingID, at now: Instant) -> Instant? { ring.lastConfirmed(id, at: now) }

    package var pairing: RingPairing { RingPairing(ring) }

    package mutating func resetStatistics() { ring.resetStatistics() }

    /// Handles one event and appends the resulting effects in order.
    package mutating func receive(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        begin(event, at: now, into: &effects)
        while proceed(at: now, into: &effects) {}
    }

    /// Handles one event like `receive`, but does not deliver any messages yet. Afterwards, the caller must call
    /// `proceed` until it returns false. For a batch of `multicastRequested` events, it is enough to do that once,
    /// after the last event.
    ///
    /// Splitting the work lets the caller send packets and forward the token before it processes deliveries. The whole
    /// ring waits for the token, whereas only local clients wait for deliveries.
    package mutating func begin(_ event: Event, at now: Instant, into effects: inout [Effect]) {
        switch event {
        case .started:
            pass(.started, at: now, into: &effects)
        case .packetReceived(let packet, let source):
            ring.statistics.received(packet, at: now)
            if Self.isToken(packet) { queuePartialFrame(at: now, into: &effects) }
            pass(.packetReceived(packet, from: source), at: now, into: &effects)
        case .timerFired(let timer):
            pass(.timerFired(timer), at: now, into: &effects)
        case .multicastRequested(let run, let guarantee, let lane):
            multicast(run, guarantee, lane, at: now, into: &effects)
        case .reachabilityChanged(let node, let isReachable):
            pass(.reachabilityChanged(node, isReachable: isReachable), at: now, into: &effects)
        case .connectivityChanged(let connectivity):
            pass(.connectivityChanged(connectivity), at: now, into: &effects)
        case .probeAnswered(let node):
            pass(.probeAnswered(node), at: now, into: &effects)
        case .failureProved(let suspicion, let evidence):
            pass(.failureProved(suspicion, evidence), at: now, into: &effects)
        case .ringSequenceStored(let sequence):
            pass(.ringSequenceStored(sequence), at: now, into: &effects)
        case .synchronizationCompleted(let ring):
            pass(.synchronizationCompleted(ring), at: now, into: &effects)
        case .settingsChanged(let settings):
            pass(.settingsChanged(settings), at: now, into: &effects)
        case .newRingRequested:
            pass(.newRingRequested, at: now, into: &effects)
        case .leaveRequested:
            pass(.leaveRequested, at: now, into: &effects)
        }
        // A held token can be released as soon as there is a message. In a single-node ring, that would cost one
        // rotation for each message, so `proceed` sends the whole batch instead.
        if ring.isTokenHeld, !ring.isAlone { queuePartialFrame(at: now, into: &effects) }
        updateFlowControl(into: &effects)
    }

    /// Delivers the next frame or membership change that `begin` has deferred. Returns false if there is none left.
    package mutating func proceed(at now: Instant, into effects: inout [Effect]) -> Bool {
        if passedOnCount == arrived.count, ring.isTokenHeld, hasPartialFrame {
            queuePartialFrame(at: now, into: &effects)
            updateFlowControl(into: &effects)
        }
        guard passedOnCount < arrived.count else { return false }
        let next = arrived[passedOnCount]
        passedOnCount += 1
        if passedOnCount == arrived.count {
            arrived.removeAll(keepingCapacity: true)
            passedOnCount = 0
        }
        switch next {
        case .configurationChanged(let change):
            assembler.configurationChanged(change)
            if change.kind == .regular { configuration = change }
            effects.append(.configurationChanged(change))
        case .deliver(let sender, let frame, let order):
            do {
                try assembler.receive(frame, from: sender, order: order) {
                    effects.append(.deliver(from: sender, $0))
                }
            } catch {
                effects.append(.report(.packetRejected(from: sender, error)))
            }
        case .deliveriesSafe: effects.append(.deliveriesSafe)
        case .send, .broadcast, .rebroadcast, .arm, .cancel, .storeRingSequence, .probe, .detected, .report:
            invariant(false, "a deferred effect is neither a delivery nor a membership change")
        }
        return true
    }

    private mutating func multicast(
        _ run: MessageBatch, _ guarantee: Guarantee, _ lane: Lane, at now: Instant, into effects: inout [Effect]
    ) {
        // Outside synchronization, only one lane may be used, or receivers could not reassemble fragmented messages.
        let lane = ring.queues.isSynchronizing ? lane : .application
        var frames: [MessagePacker.Frame] = []
        switch lane {
        case .application: applicationPacker.add(run, guarantee) { frames.append($0) }
        case .synchronization: synchronizationPacker.add(run, guarantee) { frames.append($0) }
        }
        for frame in frames { queue(frame, lane, at: now, into: &effects) }
    }

    private var hasPartialFrame: Bool { applicationPacker.hasPartial || synchronizationPacker.hasPartial }

    /// Queues the partly filled frame for sending. If `max_messages` frames are already queued, it could not be sent
    /// with the next token anyway, so it stays open for more messages.
    private mutating func queuePartialFrame(at now: Instant, into effects: inout [Effect]) {
        guard ring.wantsFrames else { return }
        if ring.queues.isSynchronizing {
            if let frame = synchronizationPacker.flush() { queue(frame, .synchronization, at: now, into: &effects) }
        } else if let frame = applicationPacker.flush() {
            queue(frame, .application, at: now, into: &effects)
        }
    }

    private mutating func queue(
        _ frame: MessagePacker.Frame, _ lane: Lane, at now: Instant, into effects: inout [Effect]
    ) {
        let size = PackedFrame.fixedSize + PackedFrame.lengthSize * frame.lengths.count + frame.content.count
        var packet = ring.framePrefix(frame.guarantee, payloadCapacity: size)
        PackedFrame.append(
            fragment: frame.fragment, continuation: frame.continuation, lengths: frame.lengths, to: &packet)
        frame.content.append(to: &packet)
        ring.enqueue(consume packet, in: lane)
        pass(.framesQueued, at: now, into: &effects)
    }

    private mutating func pass(_ event: RingProtocol.Event, at now: Instant, into effects: inout [Effect]) {
        ring.receive(event, at: now, into: &ringEffects)
        for effect in ringEffects { translate(effect, into: &effects) }
        ringEffects.removeAll(keepingCapacity: true)
    }

    private mutating func translate(_ effect: RingProtocol.Effect, into effects: inout [Effect]) {
        switch effect {
        case .send(let packet, let node):
            ring.statistics.sent(packet)
            effects.append(.send(packet, to: node))
        case .broadcast(let packet):
            ring.statistics.sent(packet)
            effects.append(.broadcast(packet))
        case .rebroadcast(let packet):
            ring.statistics.sent(packet)
            effects.append(.rebroadcast(packet))
        case .arm(let timer, let delay): effects.append(.arm(timer, after: delay))
        case .cancel(let timer): effects.append(.cancel(timer))
        case .storeRingSequence(let sequence): effects.append(.storeRingSequence(sequence))
        case .probe(let node): effects.append(.probe(node))
        case .detected(let event): effects.append(.detected(event))
        case .report(let report):
            if case .gathering(let reason) = report { ring.statistics.gathered(because: reason) }
            if case .packetRejected = report { ring.statistics.rejectedPackets &+= 1 }
            effects.append(.report(report))
        case .configurationChanged, .deliver, .deliveriesSafe: arrived.append(effect)
        }
    }

    private mutating func updateFlowControl(into effects: inout [Effect]) {
        let waiting = ring.waitingByteCount + applicationPacker.waitingByteCount
        let blocks = isBlocked ? waiting > Self.queueLimit / 4 * 3 : waiting > Self.queueLimit
        if blocks != isBlocked {
            isBlocked = blocks
            effects.append(.flowControlChanged(isBlocked: blocks))
        }
    }
}
