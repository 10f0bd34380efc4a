import Basics

// Lookups of the instances and replicas of clones and bundles.

extension ClusterState {
    func cloneTraits(_ index: ResourceIndex) -> CloneTraits {
        guard case .clone(let traits) = resources[index].variant else { return CloneTraits() }
        return traits
    }

    /// Returns the resource with the given ID within a clone instance: the instance itself or, for a cloned group, one
    /// of its members.
    func member(of instance: ResourceIndex, named id: String) -> ResourceIndex? {
        if resources[instance].configurationID == id || resources[instance].id == id { return instance }
        for child in resources[instance].children {
            if let found = member(of: child, named: id) { return found }
        }
        return nil
    }

    func bundleTraits(_ index: ResourceIndex) -> BundleTraits {
        guard case .bundle(let traits) = resources[index].variant else { return BundleTraits() }
        return traits
    }

    /// Returns the instance of the bundled resource that runs on the bundle node `node`, or `nil` if there is none.
    func bundleReplica(of bundle: ResourceIndex, on node: NodeIndex) -> ResourceIndex? {
        bundleTraits(bundle).replicas.first { $0.node == node }?.child
    }

    func bundleContainers(_ index: ResourceIndex) -> [ResourceIndex] {
        bundleTraits(index).replicas.map(\.container)
    }

    func resourceInContainer(_ index: ResourceIndex) -> ResourceIndex? {
        let bundle = outermost(of: index)
        guard resources[bundle].isBundle else { return nil }
        return bundleTraits(bundle).replicas.first { $0.container == index }?.child
    }

    /// Returns the resource whose role a colocation checks: the resource itself or, for a bundle's container, the
    /// resource inside it.
    func resourceForRole(_ index: ResourceIndex) -> ResourceIndex {
        guard resources[index].flags.contains(.replicaContainer) else { return index }
        return resourceInContainer(index) ?? index
    }
}
