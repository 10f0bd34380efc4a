internal import Basics
internal import WitnessProtocol

/// A step of a `PairModel`.
enum PairEvent: Equatable {
    enum Action: Equatable {
        case losePower, crash, shutDown, announceHandover, exit
        /// A clean shutdown in which the resources stay active, as in maintenance mode.
        case shutDownLeavingResources
        /// The handover is not on disk in time, so the node turns to the witness.
        case giveUpOnDisk
        case start(NodeState.Defect)
        case receiveToken, receiveDuplicateToken, leaveRing, synchronize, receiveHandover
        case failToStoreCIB, storeCIB
        case stopResources, reportStop, confirmPeerDown, writeMemory
        case pingWithoutLease, pingLate
        /// Sends the arbiter's next request. In a model without time, `hasLease` is a free choice.
        case send(hasLease: Bool)
        /// A whole exchange in one step.
        case exchange(hasLease: Bool)
        case reachWitness, retransmit
        case receiveReply(hasLease: Bool)
        /// The exchange times out. Its request is lost, or stays in the network.
        case giveUp(leavesRequest: Bool)
    }

    enum RecordLoss: CaseIterable { case missing, copy, rollback }

    case node(UInt8, Action)
    case formRing(firstReceiver: UInt8)
    /// One tick passes, except on the clock and the watchdog of the slow node.
    case tick(slowNode: UInt8?)
    case strayRequestArrives
    case loseRecord(RecordLoss)

    static func of(_ node: Int, _ action: Action) -> PairEvent { .node(UInt8(node), action) }

    /// Describes the step for a trace, given the states before and after it.
    func text(from old: PairState, to new: PairState) -> String {
        var parts = [summary]
        if new.record != old.record { parts.append("the record is now \(Self.text(of: new.record))") }
        for node in 0...1 {
            let name = Self.name(node)
            if case .tick = self, old[node].isArmed, !new[node].isArmed { parts.append("\(name) is reset") }
            if case .sent(.replace(_, let record)) = new[node].exchange, old[node].exchange == .idle {
                parts.append("it asks for \(Self.text(of: record))")
            }
            if let standing = new[node].standing, standing != old[node].standing, standing != .undecided {
                parts.append("\(name) stands as \(standing.rawValue)")
            }
            if new[node].runsResources, !old[node].runsResources { parts.append("\(name) starts resources") }
            if old[node].hasLatestCIB, !new[node].hasLatestCIB {
                parts.append("\(Self.name(1 - node)) acknowledges a change")
            }
        }
        return parts.joined(separator: "; ")
    }

    static func name(_ node: Int) -> String { node == 0 ? "A" : "B" }

    private static func text(of record: WitnessRecord?) -> String {
        guard let record else { return "missing" }
        let owner = record.owner.map { "owner \(name(Int($0.rawValue) - 1))" } ?? "open"
        return
            "(version \(record.version), \(owner)\(record.stoppedAfterRing.map { ", stopped after ring \($0)" } ?? ""))"
    }

    private var summary: String {
        switch self {
        case .node(let node, let action): "\(Self.name(Int(node))) \(Self.summary(of: action))"
        case .formRing: "the nodes begin to form a ring"
        case .tick(let slow):
            "a tick passes" + (slow.map { ", but not on the slow clock of \(Self.name(Int($0)))" } ?? "")
        case .strayRequestArrives: "the delayed request reaches the witness"
        case .loseRecord(.missing): "the witness loses its record"
        case .loseRecord(.copy): "the witness's file is restored from a backup"
        case .loseRecord(.rollback): "the witness is reverted to an old snapshot"
        }
    }

    private static func summary(of action: Action) -> String {
        switch action {
        case .losePower: "loses power"
        case .crash: "has a daemon crash"
        case .shutDown: "stops its resources to shut down"
        case .shutDownLeavingResources: "shuts down, and leaves its resources active"
        case .giveUpOnDisk: "stops waiting for its disk"
        case .announceHandover: "announces its handover"
        case .exit: "disarms its watchdog and exits"
        case .start(.none): "starts"
        case .start(.noWatchdog): "starts without a working watchdog"
        case .start(.shorterTimers): "starts with shorter timers"
        case .receiveToken: "receives the token"
        case .receiveDuplicateToken: "receives a duplicate of the token"
        case .leaveRing: "forms a ring of its own"
        case .synchronize: "learns which nodes have the ring's CIB on disk"
        case .failToStoreCIB: "cannot write the ring's CIB to disk"
        case .storeCIB: "writes the ring's CIB to disk after all"
        case .receiveHandover: "receives the handover"
        case .stopResources: "stops its resources"
        case .reportStop: "tells its arbiter that its resources are stopped"
        case .confirmPeerDown: "is told by an administrator that its peer is down"
        case .writeMemory: "writes its memory to disk"
        case .pingWithoutLease: "pings without a lease"
        case .pingLate: "resumes from a pause, and sends the ping that it had checked before"
        case .send(let hasLease): "sends a request" + (hasLease ? "" : " without a lease")
        case .exchange(let hasLease): "asks the witness" + (hasLease ? "" : " without a lease")
        case .reachWitness: "reaches the witness with its request"
        case .retransmit: "misses the reply and repeats its request"
        case .receiveReply: "receives the reply"
        case .giveUp(let leavesRequest): "gives up its request" + (leavesRequest ? ", which stays in the network" : "")
        }
    }
}
