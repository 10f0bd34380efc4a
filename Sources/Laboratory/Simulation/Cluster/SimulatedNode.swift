internal import Basics
internal import CIB
internal import CorosyncServices
internal import Fencing

/// A simulated node: its daemon's state while it is up, and the data on its disk, which survives a crash.
///
/// This is a class for speed. As a struct, it is so large that copying it would take half of the simulator's run time.
final class SimulatedNode {
    /// It changes if the host is removed from the cluster and joins again.
    var id: NodeID
    /// The host's corosync.conf if the cluster has a random operator, unless the host has discarded it.
    var file: SimulatedCorosyncFile?
    /// The daemon's messaging layer, or `nil` while the daemon is down.
    var messaging: MessagingDaemon?
    /// The number of times that the node's daemon has started. Scheduled events carry this number, so that events meant
    /// for an earlier run of the daemon can be ignored.
    var incarnation: UInt32 = 0
    /// A unique number for each running timer, which changes whenever the timer is restarted. An expiry event with a
    /// different number is out of date and is ignored.
    var timers: [DaemonTimer: UInt32] = [:]
    /// The whole node is paused until this time.
    var pausedUntil = Instant.origin
    /// The daemon is suspended until this time.
    var daemonSuspendedUntil = Instant.origin
    /// How long the node is unreachable after it applies its new address, or `nil` if no address change is pending.
    var addressChangeIsolation: Duration?
    /// How long the node stays down after its next clean shutdown, or `nil` for a random time. After it restarts, it is
    /// cut off from the network for the time `isolation`.
    var absence: Duration?
    var isolation = Duration.zero
    var isAskedToStop = false
    /// Whether the node's disk has been replaced and the node has not started since.
    var hasNewDisk = false
    /// For each peer, whether the link to it is up, according to the latest notification scheduled for this node. The
    /// node may not have received that notification yet.
    var reachable: [Bool]
    /// For each peer, whether this node's transport believes that the link is up. Packets are sent only over such
    /// links.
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
    /// The resource manager that has last switched the node's access to the storage.
    var fencedBy: GroupMember?
    /// The CIB stored on disk.
    var storedDocument: CIBDocument?
    var storedLineage = CIBLineage.none
    /// The offset of the node's clock at the start of the simulation. `clockRate` is its speed relative to simulated
    /// time.
    private let clockOffset: Duration
    private let clockRate: Double
    private let serialNumber: UInt64
    var clients: [LoadClient] = []
    var withheld = WithheldObservation()
    var watchdog = SimulatedWatchdog()

    init(id: NodeID, nodeCount: Int, clockOffset: Duration, clockRate: Double) {
        self.id = id
        serialNumber = UInt64(id.rawValue)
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

    /// The host's hardware and current boot. Both are unique in the cluster.
    var identity: HostIdentity {
        HostIdentity(
            machine: serialNumber << 16 + UInt64(machine.cloneCount),
            boot: serialNumber << 32 + UInt64(machine.powerCycle))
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
