package import CIB
package import ClusterTypes
package import Fencing
package import XMLTree

/// Who sent a request through the local API.
package struct ClientIdentity: Sendable, Equatable {
    /// The peer's user name, or its numeric id where it has none.
    package var user: String
    /// The program that asked, as it calls itself (`crm_resource`, `lockstep`); empty when unknown.
    package var client: String
    /// Whom access rules see, where they are in force; `nil` for those who may do everything.
    package var subject: AccessSubject?
    /// Whether the groups of the subject have been looked up; that is done only where access rules want to know.
    package var hasGroups = false

    package init(user: String, client: String = "", subject: AccessSubject? = nil) {
        self.user = user
        self.client = client
        self.subject = subject
    }
}

/// What a client of this node may ask.
package enum ClientRequest: Sendable, Equatable {
    case status
    /// Whether the client may read the cluster's timeline; the answer is `.done` or `.refused`.
    case followEvents
    /// Whether the client may send a request of that many bytes; the answer is `.done` or `.refused`. For a client with a subject
    /// it is asked before the request is parsed.
    case checkSize(bytes: Int)
    /// Which nodes were fenced, or could not be, since this node came.
    case fencingHistory
    /// The whole CIB when `xpath` is nil, else the elements that it selects: the answer is `.elements`.
    case queryCIB(xpath: String?)
    /// The whole CIB, in whose configuration also stands what was registered for fencing: the answer is `.elements`.
    case fencingConfiguration
    /// Has all members know a fence device (`primitive`) or a level of them (`fencing-level`) that the configuration does not have, or
    /// forget it when it names no agent or no devices. For root alone, and `hacluster`.
    case registerFencing(XMLElement)
    /// The whole CIB as soon as it is another one than that at this version: the answer is `.document`.
    case awaitCIB(after: CIBVersion)
    /// Makes all edits or none. `expectedVersion`: only when the document is at this version. The answer is `.changed`
    /// once the change is stable on every member.
    case changeCIB([CIBOperation], expectedVersion: CIBVersion?)
    /// Forgets the recorded failures of a resource (all resources when `nil`) on a node (all when `nil`), so that it is
    /// probed and scheduled afresh.
    case cleanup(resource: String?, node: String?)
    /// As `cleanup`, and forgets successful history too: everything about the resource is probed again.
    case refresh(resource: String?, node: String?)
    /// Has the cluster recover a resource as if it had failed on the node.
    case reportFailure(resource: String, node: String)
    /// Done when every member knows it; the document tells of it then, later or never, as the change says.
    case setAttribute(NodeAttributeChange)
    /// The attributes that nodes have until they leave, private ones and those with a delay included: the answer is
    /// `.elements`, a `node_state` for each node.
    case attributes
    /// Has every member keep the value of a parameter beside the document, or with `nil` forget it. For root alone, and `hacluster`.
    case setSecret(resource: String, parameter: String, value: String?)
    /// Has the other members take over this node's secrets, where theirs are older.
    case shareSecrets
    /// Has every member change its files in the same way, or none. For root alone, and `hacluster`.
    case changeFiles(ClusterFileChange)
    /// `timeout`: in the place of `stonith-timeout`. `delay`: added to the device's own; `nil` switches all delays off.
    case fence(
        node: String, action: FencingAction, isTrial: Bool = false, timeout: Duration? = nil, delay: Duration? = .zero)
    /// Has a member ask a fence device how a node stands; refused with what is wrong.
    case checkDevice(String, target: String, from: String)
    /// Has every member forget the fencings of a node, or of all.
    case forgetFencing(node: String?)
    /// The operator vouches that the node is down.
    case confirmFenced(node: String)
    /// Stops this node cleanly.
    case shutDown
}

/// Sets, or with `value` nil removes, an attribute of a node.
package struct NodeAttributeChange: Sendable, Equatable {
    package enum Lifetime: String, Sendable {
        /// Kept in `nodes` of the configuration.
        case forever
        /// Kept in `transient_attributes` of the status, until the node leaves.
        case reboot
    }

    /// What of an attribute changes.
    package enum Part: String, Sendable {
        case value, delay, both
        /// Nothing: the document tells now of values that wait for their delay.
        case refresh
    }

    package var node: String
    package var name: String
    package var value: String?
    package var lifetime: Lifetime
    package var part = Part.value
    /// How long nobody may have changed the attribute before the document tells of it. A change of the value alone sets it only for
    /// a new attribute. Like the next two it is for attributes that last until the node leaves.
    package var delay: Duration?
    /// Whether a new attribute stays out of the document for ever.
    package var isPrivate = false
    /// The id of the set that holds a new attribute in the document; `nil` for the usual one.
    package var set: String?
    /// Whether it says how much the node can bear, for the placement of resources. The document tells of that at once.
    package var isUtilization = false
    /// Whether the node may be one that nobody knows yet: all remember the attribute then, and the node has it once it comes.
    package var mayBeForStranger = false

    package init(node: String, name: String, value: String?, lifetime: Lifetime) {
        self.node = node
        self.name = name
        self.value = value
        self.lifetime = lifetime
    }
}

extension ClientRequest {
    /// The same request with its node names as the cluster spells them.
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
