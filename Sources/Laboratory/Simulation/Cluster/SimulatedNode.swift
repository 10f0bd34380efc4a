internal import CIB
internal import ClusterTypes
internal import LocalServices
internal import Messaging

/// A simulated node: its daemon's state while it is up, and the data on its disk, which survives a crash.
///
/// This is a class because copying such a large value would take half of the simulation time.
final class SimulatedNode {
    let id: NodeID
    /// The daemon's messaging layer, or `nil` while the daemon is down.
    var messaging: MessagingDaemon?
    /// The node's incarnation number. Events for an earlier incarnation are ignored.
    var life: UInt32 = 0
    /// The generation of each armed timer, used to ignore stale expiries.
    var timers: [DaemonTimer: UInt32] = [:]
    /// The whole node is paused until this time.
    var pausedUntil = Instant.origin
    /// The daemon is suspended until this time.
    var daemonSuspendedUntil = Instant.origin
    /// Until this time, the other nodes do not know the node's new address, and it rejects packets sent to the old one.
    var rejectsUntil = Instant.origin
    /// How long the node is unreachable after it applies its new address, or `nil` if no address change is pending.
    var addressChangeIsolation: Duration?
    /// How long the node stays down after its next clean shutdown, or `nil` for a random time. `isolation` is how long
    /// it is then cut off from the network.
    var absence: Duration?
    var isolation = Duration.zero
    var isAskedToStop = false
    /// Whether the node's disk has been replaced and the node has not started since.
    var hasNewDisk = false
    /// For each peer, the link state most recently scheduled to be reported to this node.
    var reachable: [Bool]
    /// For each peer, whether the transport considers the link up. It sends nothing on other links.
    var trustedLinks: [Bool]
    /// For each peer, a counter of link changes, used to ignore stale notifications.
    var linkGeneration: [UInt32]
    /// The ring sequence number stored on disk.
    var storedRingSequence: UInt64 = 0
    /// No disk write completes until this time.
    var diskHangsUntil = Instant.origin
    /// The time at which all queued disk writes are complete.
    var diskIsFreeAt = Instant.origin
    /// The highest expected votes ever seen, as stored on disk.
    var storedExpectedVotes: UInt32 = 0
    /// The daemon's resource manager, in the `cluster` scope.
    var manager: SimulatedManager?
    /// The node ID and process ID of the resource manager that most recently ran on this node.
    var lastMember: GroupMember?
    var machine = MachineState()
    /// The CIB stored on disk.
    var storedDocument: CIBDocument?
    var storedLineage = CIBLineage.none
    /// The offset of the node's clock at the start of the simulation. `clockRate` is its speed relative to simulated
    /// time.
    private let clockOffset: Duration
    private let clockRate: Double
    var clients: [LoadClient] = []
    var withheld = WithheldObservation()
    var watchdog = SimulatedWatchdog()

    init(id: NodeID, nodeCount: Int, clockOffset: Duration, clockRate: Double) {
        self.id = id
        reachable = Array(repeating: false, count: nodeCount)
        trustedLinks = reachable
        linkGeneration = Array(repeating: 0, count: nodeCount)
        self.clockOffset = clockOffset
        self.clockRate = clockRate
    }

    /// Converts simulated time to the node's local clock.
    func localTime(_ now: Instant) -> Instant {
        Instant(nanoseconds: Int64(Double(now.nanoseconds) * clockRate)) + clockOffset
    }

    /// Converts a duration on the node's clock to simulated time. It rounds up so that no timer expires early.
    func simulatedDuration(_ duration: Duration) -> Duration {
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
    /// A delivery that a checker self-test is withholding.
    var withheldMessage: GroupMessage?
}
