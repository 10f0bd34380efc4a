internal import Basics
internal import WitnessProtocol

/// One node of a `PairModel`: its real arbiter, and a model of everything around it. Times are in ticks.
struct NodeState: Hashable {
    /// How far the node has come in the latest two-node ring. Each visit of the token advances it, up to `active`.
    enum Stage: UInt8, Comparable {
        case alone, committed, recovering
        /// The ring is installed, so the token renews the lease.
        case operational
        /// The node knows its peer's settings.
        case active
        /// The node knows that both have the same CIB, and which of them have it on disk.
        case synchronized

        static func < (left: Stage, right: Stage) -> Bool { left.rawValue < right.rawValue }
    }

    enum Exchange: Hashable {
        case idle
        case sent(WitnessRequest)
        case answered(WitnessRequest, WitnessRecord?)
    }

    /// What can be wrong with a daemon from its start.
    enum Defect: UInt8 { case none, noWatchdog, shorterTimers }

    /// The progress of a clean shutdown.
    enum Departure: Hashable { case none, storing(ring: UInt64), leaving }

    /// `nil` while the daemon is not running.
    var arbiter: WitnessArbiter?
    var disk = WitnessMemory()
    var exchange = Exchange.idle
    var stage = Stage.alone
    var departure = Departure.none
    var defect = Defect.none
    var isArmed = false
    var runsResources = false
    /// Whether the CIB has the node's `LeftRunningNote`, so that its peer takes over none of its resources.
    var isNotedAsRunning = false
    /// Whether the daemon is shutting down without stopping its resources.
    var leavesResources = false
    /// Whether the node's disk has every change that was acknowledged as durable.
    var hasLatestCIB = true
    /// Whether the resource manager's report that it has stopped everything is on its way to the arbiter.
    var hasStopReport = false
    /// Whether an administrator has confirmed that the node is down, and still keeps it off.
    var isKeptOff = false
    var clocks = Clocks()

    /// The node's standing if its wait is not over.
    var standing: WitnessStanding? { arbiter?.standing(hasWaited: false) }
}

/// The timers of one node. The counters stop once they are past every limit that they are compared with.
struct Clocks: Hashable {
    /// The lease *S* and the watchdog timeout *W*. Each includes its last instant, so both last up to two ticks.
    static let lease: UInt8 = 1, watchdog: UInt8 = 1

    var sinceToken: UInt8 = 0
    var leaseAge: UInt8 = 0
    /// The age of the lease or of the last decision to ping without one, whichever is lower.
    var permitAge: UInt8 = 0
    var sincePing: UInt8 = 0
    /// Whether the watchdog thread may have been paused between its check of the deadline and its ping.
    var mayPingLate = false
    var hasPingedSinceToken = false
    var leaseCoversPings = true

    /// Pings if that is allowed. The watchdog thread always does, which is the worst case for the peer.
    mutating func ping() { if permitAge <= Self.lease { (sincePing, mayPingLate) = (0, true) } }

    mutating func tick(longestWait: UInt8) {
        sinceToken = min(sinceToken + 1, longestWait + 1)
        leaseAge = min(leaseAge + 1, Self.lease + 1)
        permitAge = min(permitAge + 1, Self.lease + 1)
        sincePing += 1
    }
}

/// Two nodes, their witness, and the messages between them.
struct PairState: Hashable {
    struct Handover: Hashable {
        var receiver: Int
        var ring: UInt64
    }

    var first = NodeState()
    var second = NodeState()
    var record: WitnessRecord?
    /// A write whose sender no longer waits for it. It can reach the witness at any time, and repeatedly.
    var strayRequest: WitnessRequest?
    var handover: Handover?
    /// The sequence number of the latest two-node ring.
    var ring: UInt8 = 0
    /// The node that the token is on its way to.
    var tokenReceiver: UInt8?
    /// Whether both nodes have been active in the ring, so that its DC can start resources.
    var isEstablished = false
    /// Whether both nodes have had the same CIB in the ring. It is on their disks, except that of `nodeWithoutCIB`.
    var isCIBShared = false
    var nodeWithoutCIB: UInt8?
    var starts: UInt8 = 0
    var recordLosses: UInt8 = 0
    var slowTicks: UInt8 = 0

    subscript(node: Int) -> NodeState {
        _read { if node == 0 { yield first } else { yield second } }
        _modify { if node == 0 { yield &first } else { yield &second } }
    }
}

extension NodeID {
    init(index: Int) { self.init(UInt32(index + 1)) }
}
