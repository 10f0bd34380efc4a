import Scheduler

extension ResourceManagerNode {
    /// What runs now: `web on n1`, `db promoted on n2`. A node that was away can know no more of it.
    var activeResources: [String] {
        readClusterStatus(schedulerInput).instances.filter { $0.role > .stopped }.flatMap { resource in
            let role = resource.role == .promoted ? " promoted" : ""
            return resource.places.map { "\(resource.name)\(role) on \($0.node)" }
        }
    }
}
