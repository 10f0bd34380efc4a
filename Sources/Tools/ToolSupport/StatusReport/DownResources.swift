internal import Agents
import Basics
import CIBReading
package import Scheduler

extension [ResourceCondition] {
    /// The IDs of the primitives and bundles in these resources that are meant to run, but work on no node.
    ///
    /// A clone works if one instance does. A resource is not meant to run if it is disabled or unmanaged, or comes
    /// after a disabled member of its group. Commands use this to check their own outcome, also in a simulated CIB.
    /// The cluster's outages are in `NodeStatus.outages`.
    package var downIDs: [String] {
        let wanted = flatMap(\.wantedServices)
        var known = Set(wanted.filter(\.isWorking).map(\.configuredID))
        return wanted.map(\.configuredID).filter { known.insert($0).inserted }
    }
}

extension ResourceCondition {
    /// Whether `target-role` is `Stopped`. `isDisabled` is also true for `Unpromoted`.
    package var isToldToStop: Bool { targetRole.flatMap { TextValue.role($0) } == .stopped }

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
