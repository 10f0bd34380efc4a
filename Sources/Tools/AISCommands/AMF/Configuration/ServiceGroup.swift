internal import AISServices
internal import Basics

/// A `safSi` block.
struct ServiceInstance {
    struct CSI {
        let entry: Entry
        let name: String
        let type: String
        var attributes: [Workload.Attribute] = []
    }

    let entry: Entry
    /// The name of the service group that protects the instance.
    let group: String
    /// A lower rank means a higher priority.
    let rank: Int
    private(set) var csis: [CSI] = []

    init(_ entry: Entry, in application: Entry, groups: [String]) throws(AMFProblem) {
        let key = "saAmfSIProtectedbySG"
        let setting = groups.count > 1 ? try entry.required(key) : try entry.setting(key)
        if let setting, !groups.contains(setting.value) {
            throw setting.problem("does not name a safSg in this application")
        }
        (self.entry, group) = (entry, setting?.value ?? groups[0])
        rank = try entry.number("saAmfSIRank").flatMap { $0 == 0 ? nil : $0 } ?? .max
        _ = try entry.choice("saAmfSIPrefActiveAssignments", ["1": true])
        _ = try entry.choice("saAmfSIPrefStandbyAssignments", ["1": true])
        for block in try entry.objects("safCsi") {
            let name = distinguishedName([block, entry, application])
            guard name.utf8.count <= 255 else { throw block.problem("has a distinguished name of more than 255 bytes") }
            var csi = CSI(entry: block, name: name, type: try block.required("saAmfCSTypeName").value)
            for attribute in try block.all("safCSIAttr", areBlocks: true) {
                csi.attributes += attribute.items.map { Workload.Attribute(name: attribute.value, value: $0) }
            }
            for list in try block.all("saAmfCsiDependencies", areBlocks: true) {
                for dependency in try list.all("saAmfCSIDependency", areBlocks: false)
                where !csis.contains(where: { $0.entry.value == dependency.value }) {
                    throw dependency.problem(
                        "must name an earlier safCsi of this safSi, because CSIs are assigned in order")
                }
            }
            csis.append(csi)
        }
    }
}

/// A `safSg` block, with its service instances divided into workloads. Each workload is active on a unit of its own.
struct ServiceGroup {
    let entry: Entry
    /// The prefix of the group's resource IDs.
    let id: String
    private(set) var units: [ServiceUnit] = []
    /// For each workload, its form on each of `units`.
    private(set) var workloads: [[Workload]] = []
    /// How many units may be assigned the same workload.
    private(set) var copies = 0
    private(set) var warnings: [AMFProblem] = []

    init(_ entry: Entry, in application: Entry, instances: [ServiceInstance], nodes: [String: AMFNode])
        throws(AMFProblem)
    {
        (self.entry, id) = (entry, "\(AMFConversion.prefix)\(application.value)-\(entry.value)")
        for block in try entry.objects("safSu") { try add(ServiceUnit(block, in: [entry, application], nodes: nodes)) }
        _ = try entry.required("saAmfSGRedundancyModel")
        let isPair = try entry.choice("saAmfSGRedundancyModel", ["2n": true, "nplusm": false]) == true
        let active = try entry.number("saAmfSGNumPrefActiveSUs", atLeast: 1) ?? 1
        let standby = try entry.number("saAmfSGNumPrefStandbySUs") ?? 1
        if isPair, (active, standby) != (1, 1) {
            throw entry.problem("is 2n, so it must have one active and one standby unit")
        }
        let count = min(active, units.count, instances.count)
        copies = count > 1 ? units.count : min(units.count, 1 + standby)
        let ranked = instances.sorted { ($0.rank, $0.entry.line) < ($1.rank, $1.entry.line) }
        let shares = (0..<count).map { first in stride(from: first, to: ranked.count, by: count).map { ranked[$0] } }
        if let limit = try entry.number("saAmfSGMaxActiveSIsperSUs"), let most = shares.first?.count, most > limit {
            throw entry.problem(
                "needs \(most) active service instances on one unit, but saAmfSGMaxActiveSIsperSUs is \(limit)")
        }
        if let limit = try entry.number("saAmfSGMaxStandbySIsperSUs"), copies > 1, ranked.count > limit {
            warn(
                "exceeds saAmfSGMaxStandbySIsperSUs: each standby unit is assigned all \(ranked.count) service instances"
            )
        }
        if count > 1, units.count > count + standby {
            warn("exceeds saAmfSGNumPrefStandbySUs: all \(units.count - count) units that are not active are standby")
        }
        if count == 0 { warn("has no service instances, so its components are never assigned any work") }
        for (index, share) in shares.enumerated() {
            // A workload prefers its own unit, then the standby units, then the units of the other workloads.
            let order = [index] + (count..<units.count) + (0..<count).filter { $0 != index }
            var forms: [Workload] = []
            for (position, unit) in units.enumerated() {
                let rank = UInt32(clamping: 1 + order.prefix { $0 != position }.count)
                forms.append(try workload(count == 1 ? id : "\(id)-\(index + 1)", of: share, on: unit, rank: rank))
            }
            workloads.append(forms)
        }
        checkCapacity()
    }

    private mutating func warn(_ predicate: String) { warnings.append(entry.problem(predicate)) }

    /// Adds a unit. The units must be alike and on different nodes, because their components are instances of clones.
    private mutating func add(_ unit: ServiceUnit) throws(AMFProblem) {
        if let other = units.first(where: { $0.node == unit.node }) {
            throw unit.entry.problem(
                "is on the same node as safSu=\(other.entry.value); each unit of a service group needs its own node")
        }
        if let first = units.first, first.components.map(\.entry.value) != unit.components.map(\.entry.value) {
            throw unit.entry.problem("must have the same components, in the same order, as safSu=\(first.entry.value)")
        }
        units.append(unit)
    }

    /// Gives each CSI to the least loaded component that supports its type.
    private func workload(
        _ resource: String, of instances: [ServiceInstance], on unit: ServiceUnit, rank: UInt32
    ) throws(AMFProblem) -> Workload {
        var workload = Workload(resource: resource, unit: AISName(unit.name), rank: rank, csis: [])
        var load: [AISName: Int] = [:]
        for csi in instances.flatMap(\.csis) {
            let candidates = unit.components.filter { $0.types.contains(csi.type) }.map(\.parameters.definition.name)
            guard let name = candidates.min(by: { load[$0, default: 0] < load[$1, default: 0] }) else {
                throw csi.entry.problem(
                    "has the type \(csi.type), which no component of \(unit.name) has in saAmfCompCsTypes")
            }
            load[name, default: 0] += 1
            workload.csis.append(Workload.CSI(name: AISName(csi.name), component: name, attributes: csi.attributes))
        }
        guard workload.csis.count <= ComponentLimits.csis,
            ByteWriter.bytes(workload.write).count < ComponentLimits.requestSize
        else {
            throw entry.problem(
                "has more than \(ComponentLimits.csis) CSIs or \(ComponentLimits.requestSize) bytes of them for one unit"
            )
        }
        return workload
    }

    /// OpenAIS ignores these limits, and its own example exceeds them, so they only cause a warning.
    private mutating func checkCapacity() {
        for (index, unit) in units.enumerated() {
            for component in unit.components {
                let (name, capacity) = (component.parameters.definition.name, component.capacity)
                let loads = workloads.map { $0[index].csis.count { $0.component == name } }
                let (active, standby) = (loads.max() ?? 0, capacity.standby == 0 || copies < 2 ? 0 : loads.reduce(0, +))
                guard active > capacity.active || standby > capacity.standby else { continue }
                warnings.append(
                    component.entry.problem(
                        "will be assigned up to \(active) active or \(standby) standby CSIs, which exceeds its "
                            + "saAmfCompCapability, saAmfCompNumMaxActiveCsi or saAmfCompNumMaxStandbyCsi"))
            }
        }
    }
}
