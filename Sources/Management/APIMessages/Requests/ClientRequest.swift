package import CIB
package import ClusterTypes
package import Fencing
package import XMLTree

/// The sender of a request to the local API.
package struct ClientIdentity: Sendable, Equatable {
    /// The peer's user name, or its numeric ID if it has no name.
    package var user: String
    /// The name that the client program reports (`crm_resource`, `lockstep`), or empty if it is unknown.
    package var client: String
    /// The user and groups that ACLs apply to, or `nil` for an unrestricted user.
    package var subject: AccessSubject?
    /// Whether the subject's groups have been looked up. That is done only when ACLs are in effect.
    package var hasGroups = false

    package init(user: String, client: String = "", subject: AccessSubject? = nil) {
        self.user = user
        self.client = client
        self.subject = subject
    }
}

/// A request from a client of this node.
package enum ClientRequest: Sendable, Equatable {
    case status
    /// Asks whether the client may read the cluster's timeline. The answer is `.done` or `.refused`.
    case followEvents
    /// Asks whether the client may send a request of this size. The answer is `.done` or `.refused`. For a client with
    /// a subject, this is asked before the request is parsed.
    case checkSize(bytes: Int)
    /// Asks for the fencing results since this node joined.
    case fencingHistory
    /// Asks for the elements that `xpath` selects, or the whole CIB if it is `nil`. The answer is `.elements`.
    case queryCIB(xpath: String?)
    /// Asks for the whole CIB, with the registered fence devices and levels added to its configuration. The answer is
    /// `.elements`.
    case fencingConfiguration
    /// Registers a fence device (`primitive`) or a fencing level (`fencing-level`) on all members, outside the
    /// configuration. An element without an agent or devices is unregistered. Only root and `hacluster` may do this.
    case registerFencing(XMLElement)
    /// Asks for the whole CIB as soon as its version differs from this one. The answer is `.document`.
    case awaitCIB(after: CIBVersion)
    /// Applies all operations or none. With `expectedVersion`, the CIB must be at that version. The answer is
    /// `.changed` once the change is stable on every member.
    case changeCIB([CIBOperation], expectedVersion: CIBVersion?)
    /// Clears the recorded failures of a resource on a node, so that it is probed and scheduled again. `nil` means all
    /// resources or all nodes.
    case cleanup(resource: String?, node: String?)
    /// Like `cleanup`, but also clears the successful history, so that the resource is always probed again.
    case refresh(resource: String?, node: String?)
    /// Makes the cluster recover a resource as if it had failed on the node.
    case reportFailure(resource: String, node: String)
    /// Answered when every member has received the change. The CIB is updated then, later or never, as the change
    /// specifies.
    case setAttribute(NodeAttributeChange)
    /// Asks for all transient attributes, including private and dampened ones. The answer is `.elements`, with a
    /// `node_state` for each node.
    case attributes
    /// Stores a parameter's value outside the CIB on every member, or deletes it if `value` is `nil`. Only root and
    /// `hacluster` may do this.
    case setSecret(resource: String, parameter: String, value: String?)
    /// Copies this node's secrets to the members that have older ones.
    case shareSecrets
    /// Makes the same file change on all members or on none. Only root and `hacluster` may do this.
    case changeFiles(ClusterFileChange)
    /// Fences a node. `timeout` overrides `stonith-timeout`. `delay` is added to the device's own delay, and `nil`
    /// disables all delays.
    case fence(
        node: String, action: FencingAction, isTrial: Bool = false, timeout: Duration? = nil, delay: Duration? = .zero)
    /// Makes a member query a fence device for the status of a node. A refusal describes the problem.
    case checkDevice(String, target: String, from: String)
    /// Clears the fencing history of one node, or of all nodes, on every member.
    case forgetFencing(node: String?)
    /// The administrator confirms that the node is down.
    case confirmFenced(node: String)
    /// Shuts this node down cleanly.
    case shutDown
}

/// Sets a node attribute, or deletes it if `value` is `nil`.
package struct NodeAttributeChange: Sendable, Equatable {
    package enum Lifetime: String, Sendable {
        /// A permanent attribute, stored in the `nodes` section of the configuration.
        case forever
        /// A transient attribute, stored in the status section until the node leaves.
        case reboot
    }

    /// The part of the attribute that changes.
    package enum Part: String, Sendable {
        case value, delay, both
        /// Changes nothing, but writes dampened values to the CIB without waiting for their delay.
        case refresh
    }

    package var node: String
    package var name: String
    package var value: String?
    package var lifetime: Lifetime
    package var part = Part.value
    /// The dampening delay: how long the attribute must be unchanged before it is written to the CIB. A change of the
    /// value alone sets the delay only for a new attribute. Like `isPrivate` and `set`, it applies only to transient
    /// attributes.
    package var delay: Duration?
    /// Whether a new attribute is never written to the CIB.
    package var isPrivate = false
    /// The ID of the set for a new attribute in the CIB, or `nil` for the default set.
    package var set: String?
    /// Whether this is a utilization attribute. Those are always written to the CIB at once.
    package var isUtilization = false
    /// Whether the node may be unknown to the cluster. All members then remember the attribute, and the node gets it
    /// when it joins.
    package var allowsUnknownNode = false

    package init(node: String, name: String, value: String?, lifetime: Lifetime) {
        self.node = node
        self.name = name
        self.value = value
        self.lifetime = lifetime
    }
}

extension ClientRequest {
    /// Returns the same request with its node names spelled as the cluster spells them.
    package func spellingNodeNames(as spelling: (NodeName) -> String) -> ClientRequest {
        func spelled(_ name: String) -> String { spelling(NodeName(name)) }
        switch self {
        case .cleanup(let resource, let node): return .cleanup(resource: resource, node: node.map(spelled))
        case .refresh(let resource, let node): return .refresh(resource: resource, node: node.map(spelled))
        case .reportFailure(let resource, let node): return .reportFailure(resource: resource, node: spelled(node))
        case .setAttribute(var change):
            change.node = spelled(change.node)
            return .setAttribute(change)
        case .fence(let node, let action, let isTrial, let timeout, let delay):
            return .fence(node: spelled(node), action: action, isTrial: isTrial, timeout: timeout, delay: delay)
        case .checkDevice(let device, let target, let member):
            return .checkDevice(device, target: spelled(target), from: spelled(member))
        case .forgetFencing(let node): return .forgetFencing(node: node.map(spelled))
        case .confirmFenced(let node): return .confirmFenced(node: spelled(node))
        default: return self
        }
    }
}
