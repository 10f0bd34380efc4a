internal import ClusterTypes
internal import LocalServices
internal import Messaging

/// Something that will happen in the simulated world. Nodes are indices.
enum WorldEvent {
    case packetArrives(node: Int, from: Int, [UInt8])
    case timerExpires(node: Int, life: UInt32, DaemonTimer, generation: UInt32)
    case linkChanges(node: Int, life: UInt32, peer: Int, isUp: Bool, generation: UInt32)
    case ringSequenceStored(node: Int, life: UInt32, UInt64)
    /// A machine answers that nobody listens there.
    case packetRejected(node: Int, life: UInt32, by: Int)
    /// The configuration was read again.
    case configurationRead(node: Int, life: UInt32)
    case machineStarts(node: Int)
    case clientActs(node: Int, life: UInt32)
    /// Elsewhere in memory: of all events these are the largest, and the queue moves all of them about.
    indirect case manager(node: Int, life: UInt32, ManagerEvent)
    case operatorActs
    case busyOperatorActs(number: Int)
    /// Elsewhere in memory, as it carries the users' own random generator.
    indirect case hostileUserActs(HostileUsers)
    /// A fence device switches a machine off, and on again when that is what it was asked for.
    case powerSwitched(action: String, target: Int, by: Int, life: UInt32, powerCycle: UInt32, sight: AgentTask.Sight)
    case memoryIsTested
    case faultStrikes
    case hardshipStrikes
    case adversaryActs
    /// The program of the quorum device beside a daemon asks, and tells the daemon; again and again when it repeats.
    case deviceSpeaks(node: Int, life: UInt32, repeats: Bool)
    /// A watchdog resets its machine, unless it was pinged or disarmed since.
    case watchdogExpires(node: Int, generation: UInt32)
    case repaired(Repair)

    /// The end of a fault.
    enum Repair {
        case unblock([(from: Int, to: Int)])
        case goodNetwork
    }
}

/// A timer of a `MessagingDaemon`.
enum DaemonTimer: Hashable {
    case messaging(MessagingNode.Timer)
    case service(ServiceTimer)

    var event: MessagingDaemon.Event {
        switch self {
        case .messaging(let timer): .messaging(.timerFired(timer))
        case .service(let timer): .timerFired(timer)
        }
    }
}
