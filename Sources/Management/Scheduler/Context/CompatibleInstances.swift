import Basics
import CIBReading

// Matches up the instances of clones and bundles that are colocated or ordered with each other.

extension SchedulerContext {
    func instances(of index: ResourceIndex) -> [ResourceIndex] {
        state.resources[index].isBundle ? state.bundleContainers(index) : children(of: index)
    }

    /// Returns the instance of the clone or bundle `collective` that is on the same node as the resource `index`. If
    /// that resource has no node, its allowed nodes are tried, best first. Returns `nil` if no instance matches.
    func compatibleInstance(
        of collective: ResourceIndex, for index: ResourceIndex, role: Role, current: Bool, attribute: String? = nil
    ) -> ResourceIndex? {
        if let node = location(of: index, current ? .current : .assigned) {
            return instance(of: collective, on: node, role, current, attribute)
        }
        for node in sortedNodes(placement[row: index], active: nil) {
            if let found = instance(of: collective, on: node, role, current, attribute) { return found }
        }
        return nil
    }

    fileprivate func instance(
        of collective: ResourceIndex, on node: NodeIndex, _ role: Role, _ current: Bool, _ attribute: String?
    ) -> ResourceIndex? {
        for instance in instances(of: collective) where matches(instance, node, role, current, attribute) {
            return instance
        }
        return nil
    }

    func matches(_ instance: ResourceIndex, _ node: NodeIndex, _ role: Role, _ current: Bool, _ attribute: String?)
        -> Bool
    {
        guard let own = location(of: instance, current ? .current : .assigned) else { return false }
        if attribute == nil, own != node { return false }
        if role != .unknown, role != self.role(of: instance, current: current) { return false }
        if anyHas(.blocked, in: instance) { return false }
        guard let attribute else { return true }
        return isSameLocation(
            colocationAttributeValue(own, attribute, instance), colocationAttributeValue(node, attribute, instance))
    }
}

extension DecidingPhase {
    mutating func sortByNumber(instancesOf index: ResourceIndex) {
        let numbered = children(of: index).map { (instance: $0, number: instanceNumber($0)) }
        if zip(numbered, numbered.dropFirst()).allSatisfy({ $0.number <= $1.number }) { return }
        placement.sort(index, as: numbered.mergeSorted { $0.number - $1.number }.map(\.instance))
    }
}

extension SchedulerContext {
    func instanceNumber(_ index: ResourceIndex) -> Int {
        let id = state.resources[index].id
        let separator = id.lastIndex(of: ":") ?? id.lastIndex(of: "-")
        guard let separator else { return 0 }
        return Int(clamping: TextValue.leadingInteger(String(id[id.index(after: separator)...])) ?? 0)
    }
}
