/// An event that begins an incident or adds to one.
package struct Failure: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case resourceFailed(String, operation: String)
        case nodeLost
        /// The cluster daemon has crashed, and has been restarted.
        case daemonCrashed
        case nodeFenced
        case fencingFailed
        /// An address has left the node, because its interface has no carrier.
        case linkDown(address: String)
        /// A node that was lost or fenced is a member again.
        case nodeReturned
        /// A service is down, and no failure explains it. It has a node only if that is out of reach.
        case serviceDown(String)
        /// Services were not running when the node began to observe them.
        case coldStart
        /// A database is running, but its WAL does not reach the archive.
        case archivingFailed(String)
        /// The server or the disk of a copy of replicated data does not work, but has not been ended for that.
        case copyAiling(String)
        /// The node has the only copy of a volume that has every write.
        case copyLost(String)
    }

    let kind: Kind
    let node: String
    /// Why it happened or how it was detected. It may be empty.
    var reason: String
    /// How often it has happened during the incident.
    var count = 1
    /// Whether an administrator has confirmed that the node is down, in place of a fence device.
    package var isConfirmed = false

    package init(_ kind: Kind, on node: String, reason: String = "") {
        self.kind = kind
        self.node = node
        self.reason = String(reason.prefix(300))
    }

    var resource: String? {
        switch kind {
        case .resourceFailed(let resource, _), .linkDown(let resource), .serviceDown(let resource),
            .archivingFailed(let resource), .copyAiling(let resource), .copyLost(let resource):
            resource
        case .nodeLost, .daemonCrashed, .nodeFenced, .fencingFailed, .nodeReturned, .coldStart: nil
        }
    }

    /// Whether the cluster stops no service for it, and cannot repair it.
    var isWarning: Bool {
        switch kind {
        case .archivingFailed, .copyAiling, .copyLost: true
        default: false
        }
    }

    var isUnexplained: Bool { if case .serviceDown = kind { true } else { false } }

    /// What is at fault. Failures with the same subject count as repetitions.
    var subject: String {
        switch kind {
        case .resourceFailed(let resource, _), .serviceDown(let resource): Self.subject(of: resource)
        case .nodeLost, .daemonCrashed, .nodeFenced, .fencingFailed, .nodeReturned: "node \(node)"
        case .coldStart: "start"
        case .archivingFailed(let resource): "archive \(resource)"
        case .copyAiling(let resource): "health \(resource)"
        case .copyLost(let resource): "copies \(resource)"
        case .linkDown: "link \(node)"
        }
    }

    static func subject(of resource: String) -> String { "resource \(resource)" }

    var summary: String {
        switch kind {
        case .resourceFailed(let resource, "monitor"): "\(resource) failed on \(node)"
        case .resourceFailed(let resource, let operation): "\(resource) failed to \(operation) on \(node)"
        case .archivingFailed(let resource): "\(resource) cannot archive its WAL on \(node)"
        case .copyAiling(let resource): "\(resource) does not work properly on \(node)"
        case .copyLost(let resource): "\(resource) has only one copy, on \(node)"
        case .nodeLost: "\(node) was lost"
        case .daemonCrashed: "lockstepd crashed on \(node)"
        case .nodeFenced: isConfirmed ? "\(node) was confirmed to be down" : "\(node) was fenced"
        case .fencingFailed: "\(node) could not be fenced"
        case .linkDown(let address): "\(node) lost the network link of \(address)"
        case .nodeReturned: "\(node) has rejoined the cluster"
        case .serviceDown(let resource):
            node.isEmpty ? "\(resource) was found not running" : "\(resource) became unreachable on \(node)"
        case .coldStart: "\(node) started and found services not running"
        }
    }
}
