internal import APIMessages
internal import Agents
internal import Applications
internal import Basics
internal import CIBReading
internal import CommandSession
internal import NodeTasks
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Returns warnings about systemd resources whose unit is missing or starts at boot on any node, or that have no
/// monitor. Resources that the cluster does not manage are left out.
func unitWarnings(_ present: ClusterSnapshot, _ activity: NodeStatus, programName: String) -> [String] {
    var seen: Set<String> = []
    return present.status.instances.flatMap { resource -> [String] in
        guard case .primitive(let agent) = resource.kind, ["systemd", "service"].contains(agent.standard),
            resource.isManaged, !resource.isOrphaned, seen.insert(resource.configuredID).inserted
        else { return [] }
        let (id, unit) = (resource.configuredID, AgentReference(.systemd, agent.type ?? "").unitName)
        func nodes(with kind: NodeFinding.Kind) -> String? {
            let names = activity.findings(kind).filter { $0.subject == id }.map(\.node).filter {
                kind != .unitMissing || !isBanned(resource, from: $0, in: present.input.cib)
            }
            return names.isEmpty ? nil : list(names, last: "and")
        }
        let missing = nodes(with: .unitMissing).map {
            "\(id) cannot run on \($0), where the unit \(unit) is missing, masked or invalid. Check the name, or "
                + "install the unit. To see its state, run there: systemctl status \(unit)"
        }
        // A unit that is about to get its gate is disabled then.
        let isGated = present.catalog.primitive(id).map { UnitGate.isWanted(for: $0, unit: unit) } == true
        let enabled = nodes(with: .unitEnabled).map {
            "\(unit) is enabled at boot on \($0), so a reboot starts \(id) outside the cluster's control. On \($0), "
                + "run: systemctl disable \(unit)"
        }
        let generated = nodes(with: .unitGeneratedForBoot).map {
            "\(unit) starts at boot on \($0), outside the cluster's control. Change the file that it is generated "
                + "from, or disable its init script. To find the file, run there: systemctl cat \(unit)"
        }
        let unmonitored =
            resource.isDisabled || agent.standard == "service" && !isUnderSystemd
            ? nil : missingMonitorWarning(of: id, [resource.definition], programName: programName)
        return ([missing] + (isGated ? [] : [enabled, generated]) + [unmonitored]).compactMap(\.self)
    }
}

/// Whether a location constraint without rules keeps a resource off a node.
private func isBanned(_ resource: ResourceCondition, from node: String, in cib: XMLElement) -> Bool {
    let names = [resource.configuredID] + resource.owners
    let locations = cib.child("configuration")?.child("constraints")?.children("rsc_location") ?? []
    return locations.contains {
        names.contains($0["rsc"] ?? "") && $0["node"] == node && Score(parsing: $0["score"]) == .minusInfinity
    }
}
