internal import CorosyncServices
internal import Messaging

/// A scheduled event in the simulation. Nodes are identified by index.
enum SimulationEvent {
    case packetArrives(node: Int, from: Int, [UInt8])
    /// A packet of the `SimulatedTransport` reaches a node.
    case datagramArrives(node: Int, from: Int, link: UInt8, [UInt8])
    /// A ping that the transport sent on demand, or the answer to it, reaches a node.
    case probeArrives(node: Int, from: Int, isAnswer: Bool)
    case timerExpires(node: Int, incarnation: UInt32, DaemonTimer, generation: UInt32)
    case linkChanges(node: Int, incarnation: UInt32, peer: Int, isUp: Bool, generation: UInt32)
    case ringSequenceStored(node: Int, incarnation: UInt32, UInt64)
    /// The configuration has been reloaded.
    case configurationRead(node: Int, incarnation: UInt32)
    case machineStarts(node: Int)
    case clientActs(node: Int, incarnation: UInt32)
    /// An event for a node's resource manager. The case is indirect because its large payload would otherwise make
    /// every queued event that large.
    indirect case manager(node: Int, incarnation: UInt32, ManagerEvent)
    /// A step of a node's daemon. It waits while the daemon is suspended, and is dropped if that has exited.
    case daemonStep(node: Int, incarnation: UInt32, () -> Void)
    /// A step of the witness, or of an application that uses the AIS services.
    case application(() -> Void)
    case operatorActs
    case busyOperatorActs(number: Int)
    /// A user without write access sends a hostile request. The case is indirect because it carries the users' random
    /// generator.
    indirect case hostileUserActs(HostileUsers)
    /// A fence device carries out `action` on the node `target`: it powers the node off, on, or off and on again.
    ///
    /// The other values describe the node `by` at the time when it ran the fence agent: the run of its daemon, its
    /// power cycle, and what it knew about the target.
    case powerSwitched(
        action: String, target: Int, by: Int, incarnation: UInt32, powerCycle: UInt32, targetView: AgentTask.TargetView)
    case failCountCheckIsDue
    case faultIsDue
    case hardFaultIsDue
    case adversaryActs
    /// A node's quorum device polls its server and reports the vote to the daemon, periodically if `repeats` is set.
    case quorumDevicePolls(node: Int, incarnation: UInt32, repeats: Bool)
    /// A watchdog resets its node, unless it has been pinged or disarmed in the meantime.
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
