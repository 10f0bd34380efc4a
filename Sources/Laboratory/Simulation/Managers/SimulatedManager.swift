internal import ClusterTypes
internal import Messaging
internal import ResourceManager

/// The resource manager in a running daemon: gone with it.
struct SimulatedManager {
    var core: ResourceManagerNode
    let member: GroupMember
    /// Grows with every arming of a timer, so that an old expiry is recognised.
    var timers: [ResourceManagerNode.Timer: UInt32] = [:]
    /// Requests to the messaging layer that wait to be sent together, as in the daemon.
    var unsent: [MessagingRequest] = []
    var pace = SendBatching()
    /// Runs whose outcome is still to come.
    var openRuns: Set<AgentRun> = []
    /// The newest request for a schedule; older ones need no answer.
    var wantedSchedule: ScheduleID?
    /// In which life each node was met last.
    var met: [NodeID: GroupMember] = [:]
}

/// What the agents of a machine are doing and have done, whether or not the daemon lives.
struct MachineState {
    /// Counts the machine's power cycles; what ran in an earlier one has no effect.
    var powerCycle: UInt32 = 0
    /// It has power, whether or not a daemon runs.
    var isOn = false
    /// The resources that run here, ascending.
    var active: [String] = []

    mutating func activate(_ resource: String) {
        let place = place(of: resource)
        if place == active.count || active[place] != resource { active.insert(resource, at: place) }
    }

    mutating func deactivate(_ resource: String) {
        let place = place(of: resource)
        if place < active.count, active[place] == resource { active.remove(at: place) }
    }

    func runs(_ resource: String) -> Bool {
        let place = place(of: resource)
        return place < active.count && active[place] == resource
    }

    /// Where the resource is among those that run, or would be.
    private func place(of resource: String) -> Int {
        var (low, high) = (0, active.count)
        while low < high {
            let middle = (low + high) / 2
            if active[middle] < resource { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
