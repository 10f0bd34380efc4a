internal import Basics

/// Checks that no resource is started while it runs on another node, or before its previous node has stopped it or been
/// fenced.
struct ActivityChecker {
    /// For each resource, the node that last started it and has not stopped it or been fenced since.
    private var holders: [String: NodeID] = [:]
    private(set) var violations: [Violation] = []
    private(set) var startCount = 0

    /// Records and checks the beginning of a start operation.
    ///
    /// - Parameter otherHosts: the names of the other hosts on which the resource is currently running.
    mutating func startBegan(_ resource: String, on node: NodeID, alsoOn otherHosts: [String], at time: Instant) {
        startCount += 1
        for other in otherHosts {
            violations.append(
                .init(.oneActive, at: time, "\(resource) is started on \(node) while it runs on \(other)"))
        }
        if let holder = holders[resource], holder != node {
            violations.append(
                .init(
                    .fencingFirst, at: time,
                    "\(resource) is started on \(node) without a confirmed stop or fencing on \(holder), where it last ran"
                ))
        }
        holders[resource] = node
    }

    mutating func stopped(_ resource: String, on node: NodeID) { release(resource, from: node) }

    /// Records that an agent found the resource not running.
    mutating func foundInactive(_ resource: String, on node: NodeID) { release(resource, from: node) }

    /// Records which resources are really running on a node that has just rejoined. Any other resource that last ran
    /// there may now be started elsewhere.
    mutating func met(_ node: NodeID, running resources: [String]) {
        for (resource, holder) in holders where holder == node && !resources.contains(resource) {
            holders[resource] = nil
        }
    }

    mutating func fenced(_ node: NodeID) { met(node, running: []) }

    private mutating func release(_ resource: String, from node: NodeID) {
        if holders[resource] == node { holders[resource] = nil }
    }
}
