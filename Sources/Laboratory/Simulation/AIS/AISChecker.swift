internal import AISServices
internal import Basics

/// Checks what the AIS services tell their clients. It knows nothing of their internal state.
///
/// The services keep their state in memory, so it is lost with the last daemon that has it. The checker tracks those
/// daemons, and starts a new generation of expectations when none is left.
struct AISChecker {
    private(set) var violations: [Violation] = []
    private(set) var successCount = 0
    private(set) var generation = 0
    /// The latest value of the counter that has been acknowledged in this generation.
    private(set) var counter: UInt64 = 0
    /// The running daemons that have everything that has been acknowledged.
    private var keepers: Set<GroupMember> = []
    private var latestIndex: UInt64 = 0
    private var holders: [String: SessionID] = [:]
    private var tokens: [String: UInt64] = [:]
    private var increments: Set<UInt64> = []
    private var lastMessage: UInt64 = 0
    /// Messages up to this one were sent in an earlier generation.
    private var lastOldMessage: UInt64 = 0
    private var sent: Set<UInt64> = []
    private var received: Set<UInt64> = []
    /// How many messages may have been taken by clients that failed before they got the reply.
    private var interruptedReceives = 0

    mutating func report(_ promise: Violation.Promise, at now: Instant, _ text: String) {
        if !violations.contains(where: { $0.promise == promise }) { violations.append(.init(promise, at: now, text)) }
    }

    /// Records a successful request.
    ///
    /// - Parameters:
    ///   - index: how many log entries the node had applied.
    ///   - group: the running daemons that the node was replicating with.
    mutating func acknowledged(at index: UInt64, in group: [GroupMember]) {
        successCount += 1
        if index >= latestIndex { (latestIndex, keepers) = (index, Set(group)) }
    }

    /// Returns whether the state may have been lost with this daemon.
    mutating func daemonStopped(_ member: GroupMember) -> Bool {
        guard keepers.remove(member) != nil, keepers.isEmpty else { return false }
        generation += 1
        (latestIndex, counter, increments) = (0, 0, [])
        (lastOldMessage, sent, interruptedReceives) = (lastMessage, [], 0)
        return true
    }

    // MARK: - Locks

    /// Records the grant of a lock with its token, or of a queue without one.
    mutating func granted(_ name: String, to session: SessionID, token: UInt64?, at now: Instant) {
        if let holder = holders.updateValue(session, forKey: name) {
            report(.oneHolder, at: now, "\(name) was granted on \(session.node) while it was held on \(holder.node)")
        }
        guard let token else { return }
        if let last = tokens.updateValue(token, forKey: name), token <= last {
            report(.growingTokens, at: now, "\(name) has token \(token) after \(last)")
        }
    }

    mutating func released(by session: SessionID) { holders = holders.filter { $0.value != session } }

    // MARK: - Checkpoints

    /// Records a read of the counter that began when its value was at least `floor`.
    mutating func read(_ value: UInt64, floor: UInt64, at now: Instant) {
        if value < floor { report(.writesSurvive, at: now, "the counter is \(value) after \(floor) was acknowledged") }
    }

    mutating func incremented(to value: UInt64, at now: Instant) {
        if !increments.insert(value).inserted {
            report(.writesSurvive, at: now, "the counter was incremented to \(value) twice")
        }
        counter = max(counter, value)
    }

    // MARK: - Queues

    mutating func newMessage() -> UInt64 {
        lastMessage += 1
        return lastMessage
    }

    mutating func queued(_ message: UInt64) { if message > lastOldMessage { sent.insert(message) } }

    mutating func received(_ message: UInt64, at now: Instant) {
        if !received.insert(message).inserted, message > lastOldMessage {
            report(.messagesOnce, at: now, "message \(message) was received twice")
        }
    }

    mutating func receiveInterrupted() { interruptedReceives += 1 }

    /// Checks that no message is missing. The queue must be empty.
    mutating func checkMessages(at now: Instant) {
        let lost = sent.subtracting(received).sorted()
        if lost.count > interruptedReceives {
            report(
                .messagesOnce, at: now, "messages \(lost) were lost, but only \(interruptedReceives) receivers failed")
        }
    }
}
