/// An unplanned event that begins an incident or adds to one.
package struct Failure: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case resourceFailed(String, operation: String)
        case nodeLost
        case nodeFenced
        case fencingFailed
        /// An address has left the node, because its interface has no carrier.
        case linkDown(address: String)
    }

    let kind: Kind
    let node: String
    /// Why it happened or how it was detected. It may be empty.
    var reason: String
    /// How often it has happened during the incident.
    var count = 1
    /// For how many seconds the resource had been of no use before the cluster reacted.
    package var unnoticedSeconds = 0.0

    package init(_ kind: Kind, on node: String, reason: String = "") {
        self.kind = kind
        self.node = node
        self.reason = String(reason.prefix(300))
    }

    var resource: String? {
        switch kind {
        case .resourceFailed(let resource, _), .linkDown(let resource): resource
        case .nodeLost, .nodeFenced, .fencingFailed: nil
        }
    }

    /// What is at fault. Failures with the same subject count as repetitions.
    var subject: String {
        switch kind {
        case .resourceFailed(let resource, _): "resource \(resource)"
        case .nodeLost, .nodeFenced, .fencingFailed: "node \(node)"
        case .linkDown: "link \(node)"
        }
    }

    var summary: String {
        switch kind {
        case .resourceFailed(let resource, "monitor"): "\(resource) failed on \(node)"
        case .resourceFailed(let resource, let operation): "\(resource) failed to \(operation) on \(node)"
        case .nodeLost: "\(node) was lost"
        case .nodeFenced: "\(node) was fenced"
        case .fencingFailed: "\(node) could not be fenced"
        case .linkDown(let address): "\(node) lost the network link of \(address)"
        }
    }
}
