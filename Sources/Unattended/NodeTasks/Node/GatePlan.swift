internal import APIMessages
internal import Agents
internal import Basics
internal import CIBReading
internal import NodeSupport
internal import ResourceHost
internal import XMLTree

/// Decides which units of this node have a gate: those of the resources, what they consist of, and what triggers them.
///
/// - Source: docs/reference/systemd-resources.md, "The gate".
struct GatePlan {
    private struct Resource {
        let primitive: ConfiguredPrimitive
        let unit: String
    }

    /// By unit.
    private(set) var gates: [String: UnitGate] = [:]
    /// The gated units that systemd cannot find, so that it no longer tells what belongs to them.
    private(set) var missingUnits: Set<String> = []
    /// The gated units that the cluster manages here, so that the boot must not ask for them.
    private(set) var managedUnits: [String] = []
    /// The units of the init scripts and agents that the cluster runs itself. They can have no gate, but the boot must not start them.
    private(set) var managedScripts: [String] = []
    /// The gated sockets, paths and timers of the managed units that are stopped here, by unit.
    private(set) var idleTriggers: [String: [String]] = [:]
    private(set) var findings: [NodeFinding] = []

    private let node: NodeView
    private let resources: [Resource]
    private let resourceUnits: Set<String>

    /// - Parameter present: The units that have a gate now.
    init(_ node: NodeView, _ primitives: [ConfiguredPrimitive], agents: InstalledAgents, present: Set<String>) {
        self.node = node
        resources = primitives.compactMap { each in
            AgentReference(of: each.element).flatMap {
                $0.isWellFormed && agents.isUnit($0) ? Resource(primitive: each, unit: $0.unitName) : nil
            }
        }
        resourceUnits = Set(resources.map(\.unit))
        let running = resources.filter { node.active.contains($0.primitive.id) }
        node.units.read(running: running.prefix(200).map(\.unit), version: node.version)
        let wanted = resources.filter { UnitGate.isWanted(for: $0.primitive, unit: $0.unit) }
        node.units.read(wanted.map(\.unit))

        let isInMaintenance = node.reader.isInMaintenance(node: node.name)
        for resource in wanted where gates[resource.unit] == nil {
            let (primitive, unit) = (resource.primitive, resource.unit)
            let isManaged = primitive.isManaged && !isInMaintenance
            // Until the cluster has taken charge of a unit on this node, nothing else would start it.
            let isInCharge = isManaged && node.instances[primitive.id] != nil && !node.units.isSpecial(unit)
            guard UnitGate.choice(in: primitive.meta) == true || isInCharge || present.contains(unit) else { continue }
            addGate(for: resource, present: present)
            if node.units[unit]?["LoadState"] != "loaded" { missingUnits.insert(unit) }
            // The resource may name an alias, which goes away when the unit is disabled.
            let name = node.units[unit]?["Id"] ?? unit
            if name != unit, !resourceUnits.contains(name) {
                gates[name] = gates[unit]
                gates[name]?.unit = name
            }
            guard isManaged else { continue }
            managedUnits.append(name)
            guard isInCharge, !node.active.contains(primitive.id) else { continue }
            idleTriggers[unit] = node.units.names(in: ["TriggeredBy"], of: unit).filter {
                gates[$0]?.openers == [unit]
            }
        }
        for each in primitives where each.isManaged && !isInMaintenance && node.instances[each.id] != nil {
            guard let agent = AgentReference(of: each.element), agent.isWellFormed else { continue }
            if agent.standard == .ocf {
                guard !agent.competingUnits.isEmpty, UnitGate.choice(in: each.meta) != false,
                    PackagedService.isMeant(by: node.parameters(of: each), of: agent)
                else { continue }
                let units = agent.competingUnits.map { AgentReference(.systemd, $0).unitName }
                managedScripts += units.filter { !resourceUnits.contains($0) }
            } else if [.lsb, .service].contains(agent.standard), !agents.isUnit(agent),
                UnitGate.isWanted(for: each, unit: agent.unitName)
            {
                managedScripts.append(agent.unitName)
            }
        }
        addParts()
        admitEarlierGroupMembers(among: primitives)
    }

    private mutating func addGate(for resource: Resource, present: Set<String>) {
        let (id, unit) = (resource.primitive.id, resource.unit)
        // The sockets, paths and timers that start a unit follow it, unless they are resources themselves.
        let triggers = node.units.names(in: ["TriggeredBy"], of: unit).filter {
            !resourceUnits.contains($0) && (present.contains($0) || node.units[$0]?["UnitFileState"] == "enabled")
        }
        // The daemon checks the mounts too, so a name that systemd would misread can be left out.
        let mounts = resource.primitive.requiredMounts.filter {
            $0.hasPrefix("/") && !$0.utf8.contains(where: "%\\\n\r".utf8.contains)
        }
        let dependencies = triggers.map { "Wants=\($0)" } + mounts.compactMap(MountOrder.unit).map { "After=\($0)" }
        gates[unit] = UnitGate(unit: unit, resource: id, openers: [unit], mounts: mounts, dependencies: dependencies)
        for trigger in triggers {
            gates[trigger] = UnitGate(unit: trigger, resource: id, openers: [unit], dependencies: ["PartOf=\(unit)"])
        }
    }

    /// A refused start still starts what the unit wants, so each part needs a gate of its own.
    private mutating func addParts() {
        var level = gates.values.filter(\.isMain).sorted { $0.unit < $1.unit }.map { (unit: $0.unit, whole: $0) }
        while !level.isEmpty {
            var next: [(unit: String, whole: UnitGate)] = []
            // The instances of a socket that accepts connections come and go with them.
            for (unit, whole) in level where node.units[unit]?["Accept"] != "yes" {
                for part in node.units.parts(of: unit) where !resourceUnits.contains(part) {
                    guard gates[part]?.openers.contains(whole.unit) != true else { continue }
                    // Otherwise systemd would stop it at a shutdown without waiting for the cluster.
                    let order = ["Before=\(DropIn.handoverUnit)"]
                    let first = UnitGate(
                        unit: part, resource: whole.resource, openers: [], mounts: whole.mounts, dependencies: order)
                    gates[part, default: first].openers.append(whole.unit)
                    next.append((part, whole))
                }
            }
            node.units.read(next.map(\.unit))
            level = next
        }
    }

    /// A resource's unit may start that of another resource before the cluster does. In a group, that is safe, because the
    /// later members have stopped on the old node before the earlier ones. Anywhere else, the gate refuses it.
    private mutating func admitEarlierGroupMembers(among primitives: [ConfiguredPrimitive]) {
        lazy var prerequisites = Prerequisites(node, primitives)
        let positions = Dictionary(resources.enumerated().map { ($1.unit, $0) }) { first, _ in first }
        for (position, starter) in resources.enumerated() where gates[starter.unit] != nil {
            for unit in node.units.names(in: ["Wants", "Requires", "BindsTo", "Triggers"], of: starter.unit) {
                guard let index = positions[unit], index != position, gates[unit] != nil,
                    case let started = resources[index].primitive, UnitGate.choice(in: started.meta) == nil
                else { continue }
                if let group = started.ancestors.first?.id, group == starter.primitive.ancestors.first?.id {
                    guard position < index else { continue }
                    for gate in gates.values where gate.openers.first == unit {
                        gates[gate.unit]?.openers.append(starter.unit)
                    }
                } else if node.units.names(in: ["Requires", "BindsTo"], of: starter.unit).contains(unit),
                    !prerequisites.predecessors(of: starter.primitive).contains(where: { $0.id == started.id })
                {
                    let detail =
                        "its unit requires \(unit), which only the cluster may start, and no constraint starts that "
                        + "first. Put \(started.id) and \(starter.primitive.id) into one group"
                    findings.append(NodeFinding(subject: starter.primitive.id, kind: .obstacle, detail: detail))
                }
            }
        }
    }
}
