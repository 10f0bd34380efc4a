import Agents
import Basics
import XMLTree

typealias ResourceIndex = Index<Resource>

/// A resource agent, identified by `class`, `provider` and `type`.
struct Agent: Sendable, Hashable {
    var standard: String
    var provider: String?
    var type: String

    var isFencing: Bool { standard.lowercased() == "stonith" }
    /// Whether the agent is the connection to a remote or guest node.
    var isRemoteConnection: Bool {
        standard.lowercased() == "ocf" && provider?.lowercased() == "pacemaker" && type.lowercased() == "remote"
    }
    var isVirtualIP: Bool { standard.lowercased() == "ocf" && provider == "lockstep" && type == "VirtualIP" }
    var known: KnownAgent {
        KnownAgent(AgentStandard(rawValue: standard.lowercased()).map { AgentReference($0, provider: provider, type) })
    }
    var hasProvider: Bool { standard.lowercased() == "ocf" }
    var mayBeUnique: Bool { hasProvider || isFencing }
    var mayBePromotable: Bool { hasProvider }
}

/// The values of `multiple-active`.
enum MultipleActivePolicy: Sendable { case stopStart, stopOnly, block, stopUnexpected }

/// The configuration of one operation, from its `op` element.
struct OperationDefinition: Sendable {
    var name: String
    /// The interval in milliseconds, or 0 for a non-recurring operation.
    var interval: UInt32
    var isDisabled: Bool
    var element: XMLElement
}

/// The configuration and recorded state of a resource of any type, or of one clone instance.
struct Resource: Sendable {
    /// The type of a resource, with the settings specific to that type.
    enum Variant: Sendable {
        case primitive
        case group(GroupTraits)
        case clone(CloneTraits)
        case bundle(BundleTraits)
    }

    struct Flags: OptionSet, Sendable {
        let rawValue: UInt32
        static let maintenance = Flags(rawValue: 1 << 0)
        static let ignoreFailure = Flags(rawValue: 1 << 1)
        /// The resource is an orphan, which has history but is no longer configured.
        static let removed = Flags(rawValue: 1 << 2)
        static let removedLaunched = Flags(rawValue: 1 << 3)
        static let critical = Flags(rawValue: 1 << 4)
        static let notify = Flags(rawValue: 1 << 5)
        /// The resource is globally unique. This is not set for the interchangeable instances of an anonymous clone.
        static let unique = Flags(rawValue: 1 << 6)
        static let promotable = Flags(rawValue: 1 << 7)
        static let migratable = Flags(rawValue: 1 << 8)
        static let fenceDevice = Flags(rawValue: 1 << 9)
        static let remoteConnection = Flags(rawValue: 1 << 10)
        static let needsQuorum = Flags(rawValue: 1 << 11)
        static let needsFencing = Flags(rawValue: 1 << 12)
        static let needsUnfencing = Flags(rawValue: 1 << 13)
        static let remoteNestingAllowed = Flags(rawValue: 1 << 14)
        static let replicaContainer = Flags(rawValue: 1 << 15)
        /// The scheduler created the resource implicitly, as for a guest node's connection. It is not shown in the
        /// status.
        static let internalResource = Flags(rawValue: 1 << 16)
        /// The resource's parameters depend on rules, so they may differ between nodes.
        static let ruleBasedParameters = Flags(rawValue: 1 << 17)
        /// The instance counts as unpromoted so that it is stopped, but no demotion has succeeded.
        static let undemoted = Flags(rawValue: 1 << 18)
    }

    /// The resource ID, such as `web`, or `web:1` for an instance.
    let id: String
    /// The `id` in the configuration.
    let configurationID: String
    /// The name in the status. It has an instance number only in a globally unique clone.
    var displayName: String { flags.contains(.unique) ? id : configurationID }
    /// The ID of the resource's `lrm_resource` entry in the status section if it differs from `id`, such as `web` for
    /// the anonymous clone instance `web:1`.
    var historyID: String?
    var variant: Variant
    let parent: ResourceIndex?
    /// The top-level group or clone that contains the resource, or the resource itself if there is none. Bundles do not
    /// count: for a resource in a bundle, this is the bundle's implicit clone.
    let root: ResourceIndex
    var children: [ResourceIndex] = []
    let agent: Agent?
    /// The resource's XML with its template applied.
    let element: XMLElement
    var operations: [OperationDefinition] = []
    var meta: [String: String] = [:]
    var utilization: [String: Int] = [:]
    var flags: Flags = []

    var stickiness = Score.zero
    var banAfterFailures = Score.infinity
    var remoteReconnect: UInt32 = 0
    var multipleActive = MultipleActivePolicy.stopStart

    var activeNodes: [NodeIndex] = []
    /// The nodes on which the resource's state is known from a probe or other history.
    var probedNodes = NodeSet()
    /// The nodes on which its state comes from `UnverifiedHistory`.
    var unverifiedNodes = NodeSet()
    var pendingAction: String?
    var pendingNode: NodeIndex?
    var danglingMigrationSources: [NodeIndex] = []
    /// The resource that this one runs inside, such as a guest's virtual machine or a bundle's container.
    var launcher: ResourceIndex?
    var launched: [ResourceIndex] = []

    /// Whether it is gone from the configuration, unlike an instance that merely exceeds `clone-max`.
    var isDeleted: Bool { flags.contains(.removed) && parent == nil }
    var isPrimitive: Bool { if case .primitive = variant { true } else { false } }
    var isGroup: Bool { if case .group = variant { true } else { false } }
    var isClone: Bool { if case .clone = variant { true } else { false } }
    var isBundle: Bool { if case .bundle = variant { true } else { false } }
    /// A number for the resource's type: 0 for a primitive, 1 for a group, 2 for a clone and 3 for a bundle. The
    /// colocations of higher-ranked types are applied first.
    var variantRank: Int {
        switch variant {
        case .primitive: 0
        case .group: 1
        case .clone: 2
        case .bundle: 3
        }
    }
    var isUniqueClone: Bool { isClone && flags.contains(.unique) }
    var isAnonymousClone: Bool { isClone && !flags.contains(.unique) }
}

/// Whether a group's members are ordered and colocated. The deprecated meta-attributes `ordered` and `collocated` can
/// turn these off.
struct GroupTraits: Sendable {
    var isOrdered = true
    var isColocated = true
}

struct CloneTraits: Sendable {
    var maximum = 1
    var maximumPerNode = 1
    var promotedMaximum = 0
    var promotedMaximumPerNode = 0
    var isOrdered = false
    /// The number of instances created so far.
    var total = 0
    var childID = ""
    var childElement = XMLElement("primitive")
}

struct BundleTraits: Sendable {
    var replicasPerHost = 1
    var count = 1
    var image = ""
    /// The implicit clone of the primitive that runs inside the containers, or `nil` if the bundle has no primitive.
    var child: ResourceIndex?
    var replicas: [BundleReplica] = []
    var attributeTarget: String?
}

/// One container of a bundle with its associated resources.
struct BundleReplica: Sendable {
    var offset: Int
    var container = ResourceIndex(0)
    var ip: ResourceIndex?
    /// The remote connection into the container.
    var remote: ResourceIndex?
    /// The bundle node that represents the container.
    var node: NodeIndex?
    var child: ResourceIndex?
    var address: String?
}
