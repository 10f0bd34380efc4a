internal import CIB
internal import ClusterTypes
internal import LocalServices
internal import Messaging

/// One machine: what it runs while it is up, and what its disk keeps when it is not.
///
/// A class, because half of the time would go into copies of so large a value.
final class SimulatedNode {
    let id: NodeID
    /// `nil` while the machine is down.
    var messaging: MessagingDaemon?
    /// Counts the lives of the machine; what was meant for an earlier one is ignored.
    var life: UInt32 = 0
    /// Grows with every arming of a timer, so that an old expiry is recognised.
    var timers: [DaemonTimer: UInt32] = [:]
    /// The machine does nothing before this moment.
    var pausedUntil = Instant.origin
    /// Its daemon does nothing before this moment.
    var daemonSleepsUntil = Instant.origin
    /// Until then nobody knows its address, and its machine rejects what comes to the old one.
    var rejectsUntil = Instant.origin
    /// How long the others cannot reach the node once it has read of its new address; `nil` when it has none.
    var isolationByMoving: Duration?
    /// How long the machine stays away after a clean stop, if not for the usual time, and cannot reach the others afterwards.
    var absence: Duration?
    var isolation = Duration.zero
    var isAskedToStop = false
    /// What was on its disk is lost, and the machine has not started since.
    var hasNewDisk = false
    /// Whether the machine was told that its links to each other machine are up.
    var reachable: [Bool]
    /// Whether its transport trusts the link to each other machine: it sends nothing on others.
    var trustedLinks: [Bool]
    /// Grows with every change of a link, so that an old one is recognised.
    var linkGeneration: [UInt32]
    /// The number of the last ring that is on the disk.
    var storedRingSequence: UInt64 = 0
    /// Nothing comes to the disk before this moment.
    var diskHangsUntil = Instant.origin
    /// When everything is written that the machine asked for.
    var diskIsFreeAt = Instant.origin
    /// The most votes ever expected, on the disk.
    var storedExpectedVotes: UInt32 = 0
    /// The resource manager of the daemon, when whole nodes are simulated.
    var manager: SimulatedManager?
    /// The resource manager's last life.
    var lastMember: GroupMember?
    var machine = MachineState()
    /// The configuration that is on the disk.
    var storedDocument: CIBDocument?
    var storedLineage = CIBLineage.none
    /// The clock's own reading at the world's origin, and how fast it runs.
    private let clockOffset: Duration
    private let clockRate: Double
    var clients: [LoadClient] = []
    var ringWatch = RingWatch()
    var watchdog = SimulatedWatchdog()

    init(id: NodeID, nodeCount: Int, clockOffset: Duration, clockRate: Double) {
        self.id = id
        reachable = Array(repeating: false, count: nodeCount)
        trustedLinks = reachable
        linkGeneration = Array(repeating: 0, count: nodeCount)
        self.clockOffset = clockOffset
        self.clockRate = clockRate
    }

    /// What the machine's clock shows.
    func localTime(_ now: Instant) -> Instant {
        Instant(nanoseconds: Int64(Double(now.nanoseconds) * clockRate)) + clockOffset
    }

    /// How long the world waits for a duration of the machine's clock; rounded up, for no timer expires early.
    func worldDuration(_ duration: Duration) -> Duration {
        .nanoseconds(Int64((Double(duration.nanoseconds) / clockRate).rounded(.up)) + 2)
    }

    var isUp: Bool { messaging != nil }
}

/// A client that joins a group, sends numbered messages, and leaves.
struct LoadClient {
    var member: GroupMember
    var group: GroupName
    var isJoined = false
    var isLeaving = false
    /// A delivery that the world keeps back, when it lies.
    var keptBack: GroupMessage?
}
