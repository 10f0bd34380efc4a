package import Agents
package import Basics

/// The current state of a cluster, as unpacked by the scheduler before it makes any decisions.
///
/// This is the input to every status display; formatting is left to the caller.
package struct ClusterStatus: Sendable, Equatable {
    package var summary: Summary
    /// The nodes sorted by name, with numbers compared by value (n2 before n10).
    package var nodes: [NodeCondition]
    /// The top-level resources, highest priority first. Orphaned resources (those no longer configured) come last, and
    /// are included only while active.
    package var resources: [ResourceCondition] { index.resources }
    private let index: ConditionIndex
    /// The failed operations to show in the status. Probes that could not run the agent, for example because it is not
    /// installed, are left out.
    package var failures: [FailedAction]
    /// The resources that may be running where they are not shown, and cannot be stopped there now.
    package var heldBack: [HeldBackResource] = []

    // The following properties are set only with `SchedulerOptions.reportsDetails`.

    /// The operation history of each online node, in the order of the status section.
    package var histories: [NodeHistory] = []
    /// The tickets sorted by name, including those that appear only in constraints.
    package var tickets: [Ticket] = []
    /// The location constraints with a negative score, in reverse configuration order.
    package var bans: [Ban] = []
    /// The IDs that each tag refers to.
    package var tags: [String: [String]] = [:]
    /// The agent of each resource, keyed by resource ID. A resource that has a different ID in the status section is
    /// listed under both IDs.
    package var agents: [String: AgentName] = [:]

    package struct Summary: Sendable, Equatable {
        /// The `cluster-infrastructure` property, or `unknown` if it is not set.
        package var stack = "unknown"
        /// The DC's version, or `nil` if it is not recorded.
        package var version: String?
        package var isQuorate = false
        /// The time, user, client and node of the last configuration change, where recorded.
        package var lastChange = Change()
        package var instanceCount = 0
        package var disabledCount = 0
        package var blockedCount = 0
        package var options = Options()
    }

    package struct Change: Sendable, Equatable {
        package var time: String?
        package var user: String?
        package var client: String?
        package var node: String?
    }

    /// The cluster options that affect how the status is interpreted.
    package struct Options: Sendable, Equatable {
        package var isFencingEnabled = true
        /// Whether a fence device or watchdog self-fencing is configured.
        package var hasFencing = false
        /// Whether a lost node is assumed to have been reset by its watchdog after a timeout.
        package var countsOnWatchdogs = false
        package var isSymmetric = true
        /// The `no-quorum-policy`: `stop`, `freeze`, `ignore`, `demote` or `suicide`.
        package var quorumPolicy = "stop"
        package var isInMaintenance = false
        package var stopsAllResources = false
        /// The fencing timeout in milliseconds. `priorityFencingDelay` is also in milliseconds.
        package var fencingTimeout: UInt32 = 60_000
        package var priorityFencingDelay: UInt32 = 0
        /// Whether a single failed start bans a resource from a node.
        package var startFailureIsFatal = true
    }

    init(summary: Summary, nodes: [NodeCondition], resources: [ResourceCondition], failures: [FailedAction]) {
        self.summary = summary
        self.nodes = nodes
        self.failures = failures
        index = ConditionIndex(resources)
    }

    /// The node that is the DC, or `nil` if there is none.
    package var controller: NodeCondition? { nodes.first(where: \.isController) }

    /// All primitives, with each clone instance listed separately.
    package var instances: [ResourceCondition] { resources.flatMap(\.instances) }

    /// Returns the resources whose ID, display name or configuration ID is `name`. The ID of a cloned resource matches
    /// each of its instances.
    package func resources(named name: String) -> [ResourceCondition] { index.resources(named: name) }
}

/// Gives the answers of `ResourceCondition.find` for all resources, without searching them.
private struct ConditionIndex: Sendable, Equatable {
    let resources: [ResourceCondition]
    /// The resources and all their parts.
    private var all: [ResourceCondition] = []
    private var positions: [String: [Int]] = [:]

    init(_ resources: [ResourceCondition]) {
        self.resources = resources
        for resource in resources { add(resource, except: []) }
    }

    /// - Parameter taken: The names that refer to an ancestor, and so not to its parts.
    private mutating func add(_ resource: ResourceCondition, except taken: [String]) {
        var names = taken
        for name in [resource.id, resource.name, resource.configuredID] where !names.contains(name) {
            positions[name, default: []].append(all.count)
            names.append(name)
        }
        all.append(resource)
        for part in resource.parts { add(part, except: names) }
    }

    func resources(named name: String) -> [ResourceCondition] { positions[name]?.map { all[$0] } ?? [] }

    static func == (left: Self, right: Self) -> Bool { left.resources == right.resources }
}

/// The configured standard, provider and type of a resource agent.
package struct AgentName: Sendable, Equatable {
    package var standard: String?
    package var provider: String?
    package var type: String?
}

/// A failed operation.
package struct FailedAction: Sendable, Equatable {
    package var node: String
    /// The operation key, such as `web_monitor_10000`, or the history entry's ID if no key was recorded.
    package var key: String
    package var hasKey: Bool
    /// The parsed operation key.
    package var name: OperationName
    package var code: ResultCode
    /// The execution status, or `nil` if the recorded number is invalid.
    package var status: ExecutionStatus?
    package var call: String?
    package var exitReason: String?
    /// The time at which the result was first seen, in seconds since the epoch.
    package var changed: Int64?
    /// How long the operation was queued, in milliseconds. `duration` is how long it ran, also in milliseconds.
    package var queued: String?
    package var duration: String?
    /// The recorded operation name, which may differ from the one in the key.
    package var operation: String?
    package var interval: String?
}

/// A node's operation history.
package struct NodeHistory: Sendable, Equatable {
    package var node: String
    package var resources: [ResourceHistory]
}

package struct ResourceHistory: Sendable, Equatable {
    /// The ID of the resource's `lrm_resource` entry in the status section.
    package var recordedName: String
    package var name: String
    /// The resource IDs that select this history when the status is filtered by resource. They include the IDs of the
    /// resource and its ancestors.
    package var names: Set<String>
    package var threshold: Score
    package var failCount: Score
    /// The time of the last failure in seconds since the epoch, or 0 if unknown.
    package var lastFailure: Int64
    /// The operations, oldest first, excluding notifications and probes that found the resource stopped.
    package var operations: [Operation]

    package struct Operation: Sendable, Equatable {
        package var call: String?
        /// The action name, or `probe` for a non-recurring monitor.
        package var task: String
        /// The interval in milliseconds, or `nil` for a non-recurring operation.
        package var interval: String?
        package var code: ResultCode
        package var changed: Int64?
        package var queued: String?
        package var duration: String?
    }
}

/// A location constraint with a negative score for a node.
package struct Ban: Sendable, Equatable {
    /// The ID of the constraint or its rule.
    package var id: String
    package var resource: String
    /// The IDs of the resource and its ancestors. Filtering the status by any of them shows this ban.
    package var names: Set<String>
    package var node: String
    package var score: Score
    package var isForPromotedOnly: Bool
}
