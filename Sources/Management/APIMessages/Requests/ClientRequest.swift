package import Basics
package import CIB
package import Fencing
package import XMLTree

/// The sender of a request to the local API.
package struct ClientIdentity: Sendable, Equatable {
    /// The peer's user name, or its numeric ID if it has no name.
    package var user: String
    /// The name that the client program reports (`crm_resource`, `lockstep`), or empty if it is unknown.
    package var client: String
    /// The user and groups whose ACLs restrict this client, or `nil` for a user with full access, such as root.
    package var subject: ACLSubject?
    /// Whether the user's groups have been looked up and added to `subject`. They are looked up only if ACLs are
    /// enabled.
    package var hasGroups = false
    /// Whether a configuration change that may be lost must fail, because a warning would not reach the user.
    package var requiresDurability = false

    package init(user: String, client: String = "", subject: ACLSubject? = nil) {
        self.user = user
        self.client = client
        self.subject = subject
    }
}

/// A request from a client of this node.
package enum ClientRequest: Sendable, Equatable {
    case status
    /// Asks for the link matrix. The answer is `.network`.
    case network
    /// Asks whether the client may subscribe to the event stream. The answer is `.done`, `.eventsWithoutOutput` or
    /// `.refused`.
    case followEvents
    /// Asks whether the ACLs allow the client to send a request of this size. The answer is `.done` or `.refused`. The
    /// server asks this before it parses a large request from a user who is restricted by ACLs.
    case checkSize(bytes: Int)
    /// Asks for the outcomes of the fencing operations since this node joined. The answer is `.fencingHistory`.
    case fencingHistory
    /// Asks for the elements that `xpath` selects, or the whole CIB if it is `nil`. The answer is `.elements`.
    case queryCIB(xpath: String?)
    /// Asks for the whole CIB, extended with the fence devices and fencing levels that were added with
    /// `registerFencing`. The answer is `.elements`.
    case fencingConfiguration
    /// Like `fencingConfiguration`, but only the `primitive` elements of the fence devices, with their templates applied.
    case fenceDevices
    /// Registers a fence device (`primitive`) or a fencing level (`fencing-level`) on all members, without adding it to
    /// the CIB. To unregister one, send it without its `type` or `devices` attribute. Only root and `hacluster` may do
    /// this.
    case registerFencing(XMLElement)
    /// Waits until the CIB's version differs from `after`, and then returns the whole CIB. The answer is `.document`.
    case awaitCIB(after: CIBVersion)
    /// Applies a list of edits to the CIB. If one edit fails, none is applied. If `expectedVersion` is set, the CIB
    /// must be at that version.
    ///
    /// The answer is `.changed`. For a configuration change, it is sent only after the members have written the change
    /// to disk.
    case changeCIB([CIBOperation], expectedVersion: CIBVersion?)
    /// Clears the recorded failures of a resource on a node, so that the resource is probed and scheduled again. A
    /// `nil` resource means all resources; a `nil` node means all nodes.
    case cleanup(resource: String?, node: String?)
    /// Clears the whole operation history of a resource on a node, not only its failures, so that the resource is
    /// probed again. A `nil` resource means all resources; a `nil` node means all nodes.
    case refresh(resource: String?, node: String?)
    /// Makes the cluster recover a resource as if it had failed on the node.
    case reportFailure(resource: String, node: String)
    /// Makes a service that runs on the node reread its own configuration. The answer is sent when that has finished.
    case reloadService(resource: String, node: String)
    /// Runs a task on a member. The answer is `.text`.
    case runTask(NodeTask, node: String)
    /// Sets or deletes a node attribute. The answer is sent once every member has received the change. A dampened
    /// attribute reaches the CIB later, and a private one never does. A permanent one is answered like `changeCIB`.
    case setAttribute(NodeAttributeChange)
    /// Asks for all transient attributes, including private and dampened ones. The answer is `.elements`, with a
    /// `node_state` for each node.
    case attributes
    /// Stores the value of a secret resource parameter on every member, outside the CIB. A `nil` value deletes the
    /// secret. Only root and `hacluster` may do this.
    case setSecret(resource: String, parameter: String, value: String?)
    /// Copies this node's secret resource parameters to the members whose copies are older.
    case shareSecrets
    /// Changes corosync.conf or the cluster key on all members, or on none if one of them cannot make the change. Only
    /// root and `hacluster` may do this.
    case changeFiles(ClusterFileChange)
    /// Fences a node. `isFencingTest` marks a fencing test, and `timeout` overrides `stonith-timeout`. `delay` is added to
    /// the fence device's own delay; if it is `nil`, there is no delay at all.
    case fence(
        node: String, action: FencingAction, isFencingTest: Bool = false, timeout: Duration? = nil,
        delay: Duration? = .zero)
    /// Checks that a fence device works, without fencing anything. The first value is the device's ID. The node named
    /// `from` asks the device for the power status of the node `target`. If the check fails, the answer is `.refused`
    /// with the reason.
    case checkDevice(String, target: String, from: String)
    /// Clears the fencing history of one node, or of all nodes if `node` is `nil`, on every member.
    case forgetFencing(node: String?)
    /// Records the administrator's confirmation that a node is down, so that it counts as fenced.
    case confirmFenced(node: String)
    /// Shuts this node down cleanly.
    case shutDown
    /// Shuts this node down cleanly, but lets the other members that are shutting down finish first. The exit of this
    /// daemon then tells a client that all of them have stopped.
    case shutDownLast
}

/// Sets a node attribute, or deletes it if `value` is `nil`.
package struct NodeAttributeChange: Sendable, Equatable {
    package enum Lifetime: String, Sendable {
        /// A permanent attribute, stored in the `nodes` section of the configuration.
        case forever
        /// A transient attribute, stored in the status section until the node leaves.
        case reboot
    }

    /// Whether a change sets the attribute's value, its dampening delay or both.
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
    /// The dampening delay of a transient attribute: how long the value must stay unchanged before it is written to the
    /// CIB. A request that sets only the value (`part` is `.value`) does not change the delay of an existing attribute.
    package var delay: Duration?
    /// Whether the transient attribute is private, which keeps it out of the CIB. Used only when the attribute is
    /// created.
    package var isPrivate = false
    /// The ID of the CIB attribute set in which a new transient attribute is stored, or `nil` for the default set.
    package var set: String?
    /// Whether this is a utilization attribute. Those are always written to the CIB at once.
    package var isUtilization = false
    /// Whether to accept the change even if the cluster does not know the node. All members then keep the attribute,
    /// and it applies once the node joins.
    package var allowsUnknownNode = false

    package init(node: String, name: String, value: String?, lifetime: Lifetime) {
        self.node = node
        self.name = name
        self.value = value
        self.lifetime = lifetime
    }
}

extension ClientRequest {
    /// Returns the request with its node names in their canonical spelling.
    ///
    /// - Parameter spelling: Maps a node name as the client typed it to the name that the cluster uses.
    package func spellingNodeNames(as spelling: (NodeName) -> String) -> ClientRequest {
        func spelled(_ name: String) -> String { spelling(NodeName(name)) }
        switch self {
        case .cleanup(let resource, let node): return .cleanup(resource: resource, node: node.map(spelled))
        case .refresh(let resource, let node): return .refresh(resource: resource, node: node.map(spelled))
        case .reloadService(let resource, let node): return .reloadService(resource: resource, node: spelled(node))
        case .runTask(let task, let node): return .runTask(task, node: spelled(node))
        case .reportFailure(let resource, let node): return .reportFailure(resource: resource, node: spelled(node))
        case .setAttribute(var change):
            change.node = spelled(change.node)
            return .setAttribute(change)
        case .fence(let node, let action, let isFencingTest, let timeout, let delay):
            return .fence(
                node: spelled(node), action: action, isFencingTest: isFencingTest, timeout: timeout, delay: delay)
        case .checkDevice(let device, let target, let member):
            return .checkDevice(device, target: spelled(target), from: spelled(member))
        case .forgetFencing(let node): return .forgetFencing(node: node.map(spelled))
        case .confirmFenced(let node): return .confirmFenced(node: spelled(node))
        default: return self
        }
    }
}
