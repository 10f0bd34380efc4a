internal import AISServices

/// The cluster configuration that carries out an amf.conf.
package struct AMFConversion {
    /// The start of every ID in the configuration.
    package static let prefix = "amf-"

    /// The settings that are accepted with a warning, by the reason why they have no effect.
    private static let ignored: KeyValuePairs<String, [String]> = [
        "the cluster name comes from corosync.conf": ["saAmfClusterClmCluster"],
        "resources start as soon as the cluster has quorum": ["saAmfClusterStartupTimeout"],
        "the blocks are counted instead": ["saAmfSUNumComponents", "saAmfSINumCSIs"],
        "types need not be declared, and attribute names are not checked": ["safCSType"],
        "failed components are always restarted": ["saAmfNodeAutoRepair", "saAmfSGAutoRepair"],
        "a node is fenced if a component cannot be stopped, and only then": [
            "saAmfNodeRebootOnTerminationFailure", "saAmfNodeRebootOnInstantiationFailure",
        ],
        "the components of all service units are started": ["saAmfSGNumPrefInserviceSUs", "saAmfSGNumPrefAssignedSUs"],
        "service instances never move back automatically": ["saAmfSGAutoAdjustProb"],
        "the service instances of a unit always fail over together": ["saAmfSUFailover"],
        "external and proxied components are not supported": ["saAmfSUIsExternal", "saAmfCompProxyCsi"],
        "service units are ranked by their order in the file": ["safRankedSu"],
        "components are stopped by their terminate callback": [
            "saAmfCompTerminateCmd", "saAmfCompTerminateCmdArgv", "saAmfCompTerminateTimeout",
        ],
        "the cluster option start-failure-is-fatal decides whether a start is retried": [
            "saAmfCompNumMaxInstantiateWithoutDelay", "saAmfCompNumMaxInstantiateWithDelay",
            "saAmfCompDelayBetweenInstantiateAttempts",
        ],
        "the quiescing state is never assigned": ["saAmfCompQuiescingCompleteTimeout"],
        "saAmfCompCleanupCmd is not set": ["saAmfCompCleanupCmdArgv"],
    ]

    /// The resources and constraints, in crmsh syntax.
    package private(set) var text = ""
    /// The IDs of the resources and constraints.
    package private(set) var ids: Set<String> = []
    /// The cluster nodes that host service units.
    package private(set) var nodes: Set<String> = []
    /// The settings that are not carried out, in the order of their lines.
    package private(set) var warnings: [AMFProblem] = []
    /// The resource that assigns each CSI.
    private var owners: [AISName: String] = [:]

    /// Converts the text of an amf.conf, and throws the first error in it.
    package init(_ source: String) throws(AMFProblem) {
        let file = try Entry.parse(source)
        let clusters = try file.objects("safAmfCluster")
        guard clusters.count == 1 else { throw clusters[1].problem("is a second cluster; only one is allowed") }
        var hosts: [String: AMFNode] = [:]
        for block in try clusters[0].objects("safAmfNode") { hosts[block.value] = try AMFNode(block) }
        for application in try clusters[0].objects("safApp") {
            let groups = try application.objects("safSg")
            var instances: [ServiceInstance] = []
            for block in try application.objects("safSi", isRequired: false) {
                instances.append(try ServiceInstance(block, in: application, groups: groups.map(\.value)))
            }
            for block in groups {
                let protected = instances.filter { $0.group == block.value }
                try add(ServiceGroup(block, in: application, instances: protected, nodes: hosts))
            }
        }
        try report(file.unread)
        warnings.sort { $0.line < $1.line }
    }

    /// Returns whether an existing `AMFWorkload` resource has a CSI that now belongs to another resource.
    ///
    /// - Parameter csis: The value of its `csis` parameter.
    package func takesOver(csis: String, from resource: String) -> Bool {
        let old = try? Workload(resource: resource, ["unit": "any", "csis": csis])
        return old?.csis.contains { owners[$0.name] ?? resource != resource } ?? false
    }

    private mutating func add(_ group: ServiceGroup) throws(AMFProblem) {
        for statement in group.statements {
            guard ids.insert(statement.id).inserted else {
                throw group.entry.problem(
                    "needs the ID \(statement.id), which is taken; rename the group or a component")
            }
            text += statement.text + "\n"
        }
        for workload in group.workloads.map({ $0[0] }) {
            for csi in workload.csis { owners[csi.name] = workload.resource }
        }
        nodes.formUnion(group.units.map(\.node))
        warnings += group.warnings
    }

    private mutating func report(_ unread: [Entry]) throws(AMFProblem) {
        var reported = Set<String>()
        for entry in unread {
            if entry.key == "safDepend" {
                throw entry.problem("is not supported; add an order constraint between the resources instead")
            }
            guard let reason = Self.ignored.first(where: { $0.value.contains(entry.key) })?.key else {
                throw entry.problem("is unknown, or is not allowed in this block")
            }
            guard reported.insert(entry.key).inserted else { continue }
            warnings.append(AMFProblem(line: entry.line, message: "\(entry.key) has no effect: \(reason)"))
        }
    }
}
