internal import ClusterTypes
internal import Messaging
internal import ResourceManager

/// The resource manager of a running daemon. It is discarded when the daemon exits.
struct SimulatedManager {
    var core: ResourceManagerNode
    let member: GroupMember
    /// The generation of each armed timer, used to ignore stale expiries.
    var timers: [ResourceManagerNode.Timer: UInt32] = [:]
    /// Requests to the messaging layer that are waiting to be sent in one batch, as in the real daemon.
    var unsent: [MessagingRequest] = []
    var pace = SendBatching()
    /// The agents that have not reported a result yet.
    var openRuns: Set<AgentRun> = []
    /// The latest scheduler request. Earlier requests need no response.
    var wantedSchedule: ScheduleID?
    /// The last incarnation of each node that this manager has seen.
    var met: [NodeID: GroupMember] = [:]
}

/// The power state and active resources of a node, which are independent of whether its daemon is running.
struct MachineState {
    /// The number of power cycles. Agents started in an earlier cycle have no effect.
    var powerCycle: UInt32 = 0
    /// Whether the node is powered on.
    var isOn = false
    /// The resources running on the node, sorted.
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
