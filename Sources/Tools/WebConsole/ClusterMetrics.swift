internal import ClusterCommands
internal import ClusterTypes
internal import JSONText
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// The cluster's Prometheus metrics. They use the names and labels of ha_cluster_exporter, so that its dashboards and
/// alerts keep working. Additional metrics have the prefix `lockstep_`.
///
/// - Source: ha_cluster_exporter 1.4, doc/metrics.md and the expressions of its dashboards.
struct ClusterMetrics {
    let status: ClusterStatus
    /// The output of `lockstep messaging --output-as=json`, or `null` if it is unavailable.
    let messaging: JSON
    let outages: [Outage]
    /// The constraints in the CIB.
    let constraints: [XMLElement]
    /// The nodes that cannot rely on the witness, or `nil` if there is no witness.
    var witnessProblems: Set<String>?

    var text: String {
        var metrics = MetricsText()
        addNodes(&metrics)
        addResources(&metrics)
        addMessaging(&metrics)
        addRecoveries(&metrics)
        if let witnessProblems {
            metrics.begin(
                "lockstep_witness_healthy", .gauge, "Whether the node can rely on the witness and its watchdog")
            for node in status.nodes where node.kind == .member && node.isOnline {
                metrics.add("lockstep_witness_healthy", ["node": node.name], !witnessProblems.contains(node.name))
            }
        }
        metrics.finish()
        return metrics.text
    }

    // MARK: Nodes and resources

    private func addNodes(_ metrics: inout MetricsText) {
        let nodes = "ha_cluster_pacemaker_nodes"
        metrics.begin(nodes, .gauge, "Whether the node has the given status")
        for node in status.nodes {
            let states: KeyValuePairs = [
                "online": node.isOnline, "standby": node.isStandby, "standby_onfail": node.isStandbyAfterFailure,
                "maintenance": node.isInMaintenance, "pending": node.isPending, "unclean": node.isUnclean,
                "shutdown": node.isShuttingDown, "expected_up": node.isExpectedUp, "dc": node.isController,
            ]
            for (state, isSo) in states {
                metrics.add(
                    nodes, ["node": node.name, "status": state, "type": node.kind == .member ? "member" : "remote"],
                    isSo)
            }
        }
        let attributes = "ha_cluster_pacemaker_node_attributes"
        metrics.begin(attributes, .gauge, "Node attributes; the value is always 1")
        for node in status.nodes {
            for attribute in node.attributes {
                metrics.add(attributes, ["node": node.name, "name": attribute.name, "value": attribute.value], true)
            }
        }
        metrics.begin("ha_cluster_pacemaker_stonith_enabled", .gauge, "Whether fencing is enabled")
        metrics.add("ha_cluster_pacemaker_stonith_enabled", status.summary.options.isFencingEnabled)
        metrics.begin(
            "ha_cluster_pacemaker_maintenance_mode_enabled", .gauge, "Whether the cluster is in maintenance mode")
        metrics.add("ha_cluster_pacemaker_maintenance_mode_enabled", status.summary.options.isInMaintenance)
        if let lastChange {
            metrics.begin(
                "ha_cluster_pacemaker_config_last_change", .gauge,
                "Time of the last configuration change, in seconds since 1970")
            metrics.add("ha_cluster_pacemaker_config_last_change", lastChange)
        }
    }

    private func addResources(_ metrics: inout MetricsText) {
        metrics.begin("ha_cluster_pacemaker_resources", .gauge, "Whether the resource has the given status")
        var known: Set<String> = []
        for resource in status.resources { add(resource, group: "", clone: "", &known, &metrics) }
        let histories = status.histories.flatMap { node in node.resources.map { (node.node, $0) } }
        // The suffix `_count` is reserved for histograms, so this metric declares no type.
        metrics.begin("ha_cluster_pacemaker_fail_count", .unknown, "Fail count of the resource on the node")
        for (node, resource) in histories {
            metrics.add(
                "ha_cluster_pacemaker_fail_count", ["node": node, "resource": resource.name],
                Self.value(resource.failCount))
        }
        metrics.begin(
            "ha_cluster_pacemaker_migration_threshold", .gauge,
            "Number of failures after which the resource leaves the node")
        for (node, resource) in histories {
            metrics.add(
                "ha_cluster_pacemaker_migration_threshold", ["node": node, "resource": resource.name],
                Self.value(resource.threshold))
        }
        metrics.begin("ha_cluster_pacemaker_location_constraints", .gauge, "Score of the location constraint")
        for constraint in constraints where constraint.name == "rsc_location" {
            guard let id = constraint.id, let resource = constraint["rsc"], let node = constraint["node"],
                let score = TextValue.score(constraint["score"]).map(Self.value)
            else { continue }
            metrics.add(
                "ha_cluster_pacemaker_location_constraints",
                [
                    "constraint": id, "node": node, "resource": resource,
                    "role": (constraint["role"] ?? "started").lowercased(),
                ], score)
        }
    }

    private func add(
        _ resource: ResourceCondition, group: String, clone: String, _ known: inout Set<String>,
        _ metrics: inout MetricsText
    ) {
        guard case .primitive(let agent) = resource.kind else {
            var (group, clone) = (group, clone)
            switch resource.kind {
            case .group: group = resource.name
            case .clone: clone = resource.name
            case .primitive, .bundle: break
            }
            for part in resource.parts { add(part, group: group, clone: clone, &known, &metrics) }
            return
        }
        let states: KeyValuePairs = [
            "active": resource.isPartlyActive, "orphaned": resource.isOrphaned, "blocked": resource.isBlocked,
            "failed": resource.hasFailed, "failure_ignored": resource.ignoresFailure,
        ]
        for place in resource.places.isEmpty ? [""] : resource.places.map(\.node) {
            let role = "\(resource.role)".lowercased()
            // Stopped instances of a clone would produce duplicate samples.
            guard known.insert("\(resource.name) \(place) \(role)").inserted else { continue }
            for (state, isSo) in states {
                metrics.add(
                    "ha_cluster_pacemaker_resources",
                    [
                        "agent": agent.shortName, "clone": clone, "group": group, "managed": "\(resource.isManaged)",
                        "node": place, "resource": resource.name, "role": role, "status": state,
                    ], isSo)
            }
        }
    }

    /// The time of the last configuration change in seconds since 1970, parsed from a UTC time such as `Thu Dec 24
    /// 00:27:06 2026`.
    private var lastChange: Double? {
        let words = (status.summary.lastChange.time ?? "").split(separator: " ")
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        guard words.count >= 5, let month = months.firstIndex(of: String(words[1])) else { return nil }
        let number = (month < 9 ? "0" : "") + String(month + 1)
        let day = (words[2].count < 2 ? "0" : "") + words[2]
        return CivilTime("\(words[4])-\(number)-\(day) \(words[3])Z").map { Double($0.epoch) }
    }

    private static func value(_ score: Score) -> Double {
        score.isInfinite ? .infinity : score.isMinusInfinite ? -.infinity : Double(score.value)
    }

    // MARK: Messaging

    private func addMessaging(_ metrics: inout MetricsText) {
        metrics.begin("ha_cluster_corosync_quorate", .gauge, "Whether this node's partition is quorate")
        metrics.add("ha_cluster_corosync_quorate", messaging["quorum"]?["quorate"]?.bool ?? status.summary.isQuorate)
        guard let quorum = messaging["quorum"], let nodes = messaging["nodes"]?.array else { return }
        func figure(_ json: JSON?) -> Double { Double(json?.integer ?? 0) }
        metrics.begin(
            "ha_cluster_corosync_quorum_votes", .gauge, "Expected votes, total votes and votes needed for quorum")
        for (type, key) in [
            ("expected_votes", "expected_votes"), ("highest_expected", "expected_votes"), ("quorum", "quorum"),
            ("total_votes", "total_votes"),
        ] { metrics.add("ha_cluster_corosync_quorum_votes", ["type": type], figure(quorum[key])) }
        metrics.begin("ha_cluster_corosync_member_votes", .gauge, "Number of votes of the member")
        for node in nodes where node["votes"] != nil {
            let id = "\(node["id"]?.integer ?? 0)"
            metrics.add(
                "ha_cluster_corosync_member_votes",
                ["node_id": id, "node": node["name"]?.string ?? id, "local": "\(node["local"]?.bool ?? false)"],
                figure(node["votes"]))
        }
        let links = Dictionary(grouping: nodes.flatMap { $0["links"]?.array ?? [] }) { $0["number"]?.integer ?? 0 }
        let healthy = links.mapValues { $0.allSatisfy { $0["connected"]?.bool == true } }
        metrics.begin("ha_cluster_corosync_ring_errors", .gauge, "Number of faulty links")
        metrics.add("ha_cluster_corosync_ring_errors", Double(healthy.values.count { !$0 }))
        metrics.begin("ha_cluster_corosync_rings", .gauge, "Whether the link connects this node to all other nodes")
        for (number, isHealthy) in healthy.sorted(by: { $0.key < $1.key }) {
            metrics.add(
                "ha_cluster_corosync_rings",
                [
                    "ring_id": messaging["ring"]?["id"]?.string ?? "", "node_id": "\(messaging["node"]?.integer ?? 0)",
                    "number": "\(number)", "address": links[number]?.first?["source"]?.string ?? "",
                ], isHealthy)
        }
    }

    // MARK: Recoveries

    private func addRecoveries(_ metrics: inout MetricsText) {
        let limits = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800]
        let over = Dictionary(grouping: outages.filter(\.isOver), by: \.resource).sorted { $0.key < $1.key }
        metrics.begin(
            "lockstep_recovery_seconds", .histogram, "Duration of each outage of the resource")
        for (resource, outages) in over {
            metrics.add("lockstep_recovery_seconds", ("resource", resource), outages.map(\.seconds), limits: limits)
        }
        let spans = Dictionary(grouping: outages.flatMap(\.spans), by: \.milestone.phase).sorted { $0.key < $1.key }
        metrics.begin("lockstep_recovery_phase_seconds", .histogram, "Time spent in each phase of a recovery")
        for (phase, spans) in spans {
            metrics.add("lockstep_recovery_phase_seconds", ("phase", phase), spans.map(\.seconds), limits: limits)
        }
    }
}

extension Outage.Milestone {
    /// The name of the recovery phase that ends at this milestone.
    fileprivate var phase: String {
        switch self {
        case .noticed: "notice"
        case .quorate: "quorum"
        case .fenced: "fence"
        case .stopped: "stop"
        case .startBegan: "decide"
        case .runs: "start"
        }
    }
}
