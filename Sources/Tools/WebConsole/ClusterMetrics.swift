internal import Agents
internal import ClusterCommands
internal import ClusterTypes
internal import JSONText
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// The cluster in figures, by the names and labels of ha_cluster_exporter: its dashboards and alerts go on working. What it does not
/// have begins with `lockstep_`.
///
/// - Source: ha_cluster_exporter 1.4, doc/metrics.md and the expressions of its dashboards.
struct ClusterMetrics {
    let status: ClusterStatus
    /// As `lockstep messaging --output-as=json` has it; `null` when nobody answers for it.
    let messaging: JSON
    let outages: [Outage]
    /// Those of the configuration.
    let constraints: [XMLElement]

    var text: String {
        var metrics = MetricsText()
        addNodes(&metrics)
        addResources(&metrics)
        addMessaging(&metrics)
        addRecoveries(&metrics)
        metrics.finish()
        return metrics.text
    }

    // MARK: Nodes and resources

    private func addNodes(_ metrics: inout MetricsText) {
        let nodes = "ha_cluster_pacemaker_nodes"
        metrics.begin(nodes, .gauge, "Whether a node is in a status")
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
        metrics.begin(attributes, .gauge, "The attributes of nodes; the value is always 1")
        for node in status.nodes {
            for attribute in node.attributes {
                metrics.add(attributes, ["node": node.name, "name": attribute.name, "value": attribute.value], true)
            }
        }
        metrics.begin("ha_cluster_pacemaker_stonith_enabled", .gauge, "Whether nodes may be fenced")
        metrics.add("ha_cluster_pacemaker_stonith_enabled", status.summary.options.isFencingEnabled)
        metrics.begin(
            "ha_cluster_pacemaker_maintenance_mode_enabled", .gauge, "Whether the whole cluster is in maintenance")
        metrics.add("ha_cluster_pacemaker_maintenance_mode_enabled", status.summary.options.isInMaintenance)
        if let lastChange {
            metrics.begin(
                "ha_cluster_pacemaker_config_last_change", .gauge,
                "When the configuration was changed last, in seconds since 1970")
            metrics.add("ha_cluster_pacemaker_config_last_change", lastChange)
        }
    }

    private func addResources(_ metrics: inout MetricsText) {
        metrics.begin("ha_cluster_pacemaker_resources", .gauge, "Whether a resource is in a status")
        var known: Set<String> = []
        for resource in status.resources { add(resource, group: "", clone: "", &known, &metrics) }
        let histories = status.histories.flatMap { node in node.resources.map { (node.node, $0) } }
        // The name ends as a part of a histogram does, so nothing is said of its kind.
        metrics.begin("ha_cluster_pacemaker_fail_count", .unknown, "How often a resource failed on a node")
        for (node, resource) in histories {
            metrics.add(
                "ha_cluster_pacemaker_fail_count", ["node": node, "resource": resource.name],
                Self.value(resource.failCount))
        }
        metrics.begin(
            "ha_cluster_pacemaker_migration_threshold", .gauge, "After how many failures a resource leaves a node")
        for (node, resource) in histories {
            metrics.add(
                "ha_cluster_pacemaker_migration_threshold", ["node": node, "resource": resource.name],
                Self.value(resource.threshold))
        }
        metrics.begin("ha_cluster_pacemaker_location_constraints", .gauge, "The scores of location constraints")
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
            // Instances of a clone that run nowhere differ in nothing.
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

    /// When the configuration was written, in seconds since 1970: `Thu Dec 24 00:27:06 2026`, in UTC.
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
        metrics.begin("ha_cluster_corosync_quorum_votes", .gauge, "Votes: how many there are, and how many are needed")
        for (type, key) in [
            ("expected_votes", "expected_votes"), ("highest_expected", "expected_votes"), ("quorum", "quorum"),
            ("total_votes", "total_votes"),
        ] { metrics.add("ha_cluster_corosync_quorum_votes", ["type": type], figure(quorum[key])) }
        metrics.begin("ha_cluster_corosync_member_votes", .gauge, "The votes of each member")
        for node in nodes where node["votes"] != nil {
            let id = "\(node["id"]?.integer ?? 0)"
            metrics.add(
                "ha_cluster_corosync_member_votes",
                ["node_id": id, "node": node["name"]?.string ?? id, "local": "\(node["local"]?.bool ?? false)"],
                figure(node["votes"]))
        }
        let links = Dictionary(grouping: nodes.flatMap { $0["links"]?.array ?? [] }) { $0["number"]?.integer ?? 0 }
        let healthy = links.mapValues { $0.allSatisfy { $0["connected"]?.bool == true } }
        metrics.begin("ha_cluster_corosync_ring_errors", .gauge, "The number of links that fail")
        metrics.add("ha_cluster_corosync_ring_errors", Double(healthy.values.count { !$0 }))
        metrics.begin("ha_cluster_corosync_rings", .gauge, "Whether a link of this node reaches all others")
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
            "lockstep_recovery_seconds", .histogram, "How long nobody ran a service, each time until it ran again")
        for (resource, outages) in over {
            metrics.add("lockstep_recovery_seconds", ("resource", resource), outages.map(\.seconds), limits: limits)
        }
        let spans = Dictionary(grouping: outages.flatMap(\.spans), by: \.milestone.phase).sorted { $0.key < $1.key }
        metrics.begin("lockstep_recovery_phase_seconds", .histogram, "What recoveries were spent on")
        for (phase, spans) in spans {
            metrics.add("lockstep_recovery_phase_seconds", ("phase", phase), spans.map(\.seconds), limits: limits)
        }
    }
}

extension Outage.Milestone {
    /// What was done until then.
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
