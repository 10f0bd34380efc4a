internal import Agents
import CIBReading
import ClusterTypes
package import Scheduler

extension [ResourceCondition] {
    /// The IDs of the primitives and bundles in these resources that are meant to run, but work on no node.
    ///
    /// A clone works if one instance does. A resource is not meant to run if it is disabled or unmanaged, or comes
    /// after a disabled member of its group.
    package var downIDs: [String] {
        let wanted = flatMap(\.wantedServices)
        var known = Set(wanted.filter(\.isWorking).map(\.configuredID))
        return wanted.map(\.configuredID).filter { known.insert($0).inserted }
    }
}

extension ResourceCondition {
    /// Whether `target-role` is `Stopped`. `isDisabled` is also true for `Unpromoted`.
    package var isToldToStop: Bool { targetRole.flatMap { TextValue.role($0) } == .stopped }

    /// Whether this is a promotable clone that runs, and is meant to have a promoted instance, but has none.
    package var lacksPromotedInstance: Bool {
        guard case .clone = kind, isPromotable, isManaged, !isDisabled else { return false }
        let working = instances.filter(\.isWorking)
        return !working.isEmpty && !working.contains { $0.role == .promoted || $0.isDisabled }
    }

    package var isFenceDevice: Bool {
        if case .primitive(let agent) = kind { agent.standard == "stonith" } else { false }
    }

    fileprivate var wantedServices: [ResourceCondition] {
        guard !isToldToStop, !isOrphaned, !isImplied else { return [] }
        switch kind {
        case .primitive, .bundle: return isManaged ? [self] : []
        case .group: return members.prefix { !$0.isToldToStop }.flatMap(\.wantedServices)
        case .clone: return members.flatMap(\.wantedServices)
        }
    }

    fileprivate var isWorking: Bool {
        if case .bundle(let bundle) = kind { return bundle.replicas.contains { ($0.child ?? $0.container).isWorking } }
        return places.contains(where: \.isOnline) && (!hasFailed || ignoresFailure) && pending != "start"
    }
}

extension ClusterStatus {
    /// The IDs of the services that are down: resources that are meant to run but work on no node, and promotable
    /// clones without a promoted instance. Fence devices are not services.
    package var downServices: [String] {
        guard !summary.options.stopsAllResources else { return [] }
        let devices = Set(instances.filter(\.isFenceDevice).map(\.configuredID))
        return resources.flatMap { $0.lacksPromotedInstance ? [$0.configuredID] : [$0].downIDs }
            .filter { !devices.contains($0) }
    }
}
