internal import Agents
internal import Basics
internal import Messaging
internal import ResourceManager

/// The resource manager of a running daemon. It is discarded when the daemon exits.
struct SimulatedManager {
    var core: ResourceManagerNode
    let member: GroupMember
    let followsCrash: Bool
    /// The resource of each start or stop.
    var startsAndStops: [AgentRun: String] = [:]
    /// A unique number for each running timer, which changes whenever the timer is restarted. An expiry event with a
    /// different number is out of date and is ignored.
    var timers: [ResourceManagerNode.Timer: UInt32] = [:]
    /// Requests to the messaging layer that are waiting to be sent in one batch, as in the real daemon.
    var unsent: [MessagingRequest] = []
    var batching = SendBatching()
    /// The agents that have not reported a result yet.
    var openRuns: Set<AgentRun> = []
    /// The latest scheduler request. Earlier requests need no response.
    var wantedSchedule: ScheduleID?
    /// For each node, the daemon process that this resource manager last saw there as a group member.
    var met: [NodeID: GroupMember] = [:]

    var runsFenceAgent: Bool { openRuns.contains { if case .fencer = $0 { true } else { false } } }
}

/// The power state and active resources of a node, which are independent of whether its daemon is running.
struct MachineState {
    /// The number of times that the node has lost power. An agent that was started before the last power loss has no
    /// effect.
    var powerCycle: UInt32 = 0
    /// Whether the node is powered on.
    var isOn = false
    /// The resources running on the node, sorted.
    var active: [String] = []
    /// For each running resource, the `state` parameters of its copies. As with an address, an agent sees only the copy
    /// that has the parameter with which it is called.
    private(set) var parameters: [String: Set<String>] = [:]
    /// Whether an instance of the promotable clone runs here. It is in `active` only while it is promoted.
    var hasReplica = false
    /// Whether the node can write to the shared storage. Without that, its resources can do no harm.
    var hasStorage = true
    /// The resources that were here while the node had no storage. They are assumed to write nothing until they are
    /// restarted, like a file system after an I/O error. The cluster does not ensure that: it unfences before it probes.
    var cutOff: Set<String> = []
    /// Whether its daemon has exited because the node was fenced, which tells the operator to reboot it.
    var needsReboot = false
    var actions = RunningActions()
    /// The resources that the node has tried to start, or been sent by a migration, since they last stopped there.
    var attempted: Set<String> = []
    /// What `MountGuard` keeps in the journal.
    var mountLedger = MountLedger()
    /// The number of times that the node was replaced by a clone, which has other hardware.
    var cloneCount: UInt32 = 0

    /// The name of the promotable clone's primitive.
    static let replicated = "db"

    /// The resources that run here or are about to.
    var held: [String] { active + actions.pending }

    /// The mount table, in which each copy of `WrongAgents.fileSystem` has an entry.
    var mounts: [MountLedger.Entry] {
        parameters[WrongAgents.fileSystem, default: []].sorted().map { .init(id: "1", directory: $0, source: "disk") }
    }

    func holds(_ resource: String) -> Bool {
        hasStorage && !cutOff.contains(resource) && (runs(resource) || actions.pending.contains(resource))
    }

    /// Cuts the node off from the shared storage, or restores its access. The node keeps running.
    mutating func switchStorage(isOn: Bool) {
        if isOn, !hasStorage { cutOff = Set(held) }
        hasStorage = isOn
    }

    mutating func powerOff() {
        self = MachineState(powerCycle: powerCycle + 1, hasStorage: hasStorage, cloneCount: cloneCount)
    }

    mutating func activate(_ resource: String, with parameter: String) {
        parameters[resource, default: []].insert(parameter)
        let place = place(of: resource)
        if place == active.count || active[place] != resource { active.insert(resource, at: place) }
    }

    /// Ends the copy that has this parameter, or all copies if it is `nil`.
    mutating func deactivate(_ resource: String, with parameter: String? = nil) {
        if let parameter, parameters[resource]?.contains(where: { $0 != parameter }) == true {
            parameters[resource]?.remove(parameter)
            return
        }
        parameters[resource] = nil
        if !actions.pending.contains(resource) { cutOff.remove(resource) }
        let place = place(of: resource)
        if place < active.count, active[place] == resource { active.remove(at: place) }
    }

    func runs(_ resource: String) -> Bool {
        let place = place(of: resource)
        return place < active.count && active[place] == resource
    }

    /// Returns the index in `active` at which the resource is, or would be inserted.
    private func place(of resource: String) -> Int {
        var (low, high) = (0, active.count)
        while low < high {
            let middle = (low + high) / 2
            if active[middle] < resource { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
