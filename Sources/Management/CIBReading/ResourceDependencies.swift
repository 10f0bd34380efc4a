internal import Agents
internal import Basics
package import XMLTree

/// Divides the resources into independent sets. Two resources are in the same set if a group, clone, bundle,
/// colocation, ordering, ticket or tag links them, directly or indirectly. The code calls such a set a component, as in
/// "connected component" of a graph.
///
/// An unexpected result outdates the plan only for the resources in the same set.
package struct ResourceDependencies: Sendable {
    /// Each resource's index into `parents`, which is a union-find forest.
    private var componentOf: [String: Int] = [:]
    private var parents: [Int] = []
    /// The resources that are defined. A tag or a constraint may name others.
    private var defined: Set<String> = []
    /// The name prefix (such as `web-`) of each bundle's implicit container and IP address resources.
    private var bundlePrefixes: [(text: String, bundle: String)] = []

    package init() {}

    /// The configuration sections from which the dependencies between resources are read.
    package static let sections = ["resources", "tags", "constraints"]

    package init(configuration: XMLElement) {
        for resource in configuration.child("resources")?.children ?? [] { addTree(resource, parent: nil) }
        defined = Set(componentOf.keys)
        for tag in configuration.child("tags")?.children ?? [] {
            join(tag.children.compactMap(\.id) + [tag.id].compactMap { $0 })
        }
        for constraint in configuration.child("constraints")?.children ?? [] where constraint.name != "rsc_location" {
            var ends = ["rsc", "with-rsc", "first", "then"].compactMap { constraint[$0] }
            constraint.forEachDescendant { if $0.name == "resource_ref", let id = $0.id { ends.append(id) } }
            join(ends)
        }
        for index in parents.indices { parents[index] = root(of: index) }
    }

    /// Returns a number that identifies the set of resources linked to `resource` by groups, constraints and the like
    /// (its connected component). Two resources can affect each other only if they have the same number.
    ///
    /// A clone instance (`web:0`) has the number of its primitive, and a container has the number of its bundle. An
    /// orphaned resource has a number of its own.
    package func component(of resource: String) -> Int {
        if let index = componentOf[resource] { return parents[index] }
        if let index = componentOf[baseName(resource)] { return parents[index] }
        if let prefix = bundlePrefixes.first(where: { resource.hasPrefix($0.text) }),
            let index = componentOf[prefix.bundle]
        {
            return parents[index]
        }
        // Orphans get negative numbers. A hash collision only makes two orphans wait for each other.
        return -1 - Int(FNV1a(resource.utf8).value >> 2)
    }

    /// Returns whether the resource is in the configuration.
    package func knows(_ resource: String) -> Bool {
        defined.contains(resource) || defined.contains(baseName(resource))
            || bundlePrefixes.contains { resource.hasPrefix($0.text) }
    }

    private mutating func addTree(_ resource: XMLElement, parent: String?) {
        guard ["primitive", "group", "clone", "master", "bundle"].contains(resource.name), let id = resource.id else {
            return
        }
        join([id] + [parent].compactMap { $0 })
        if resource.name == "bundle" { bundlePrefixes.append((id + "-", id)) }
        // A guest node's connection is an implicit resource, named only by this meta-attribute.
        for pair in resource.children("meta_attributes").flatMap(\.children) where pair["name"] == "remote-node" {
            if let guest = pair["value"] { join([id, guest]) }
        }
        for child in resource.children { addTree(child, parent: id) }
    }

    private mutating func join(_ resources: [String]) {
        guard let first = resources.first else { return }
        let target = root(of: index(of: first))
        for resource in resources.dropFirst() { parents[root(of: index(of: resource))] = target }
    }

    private mutating func index(of resource: String) -> Int {
        if let known = componentOf[resource] { return known }
        componentOf[resource] = parents.count
        parents.append(parents.count)
        return parents.count - 1
    }

    private mutating func root(of index: Int) -> Int {
        var index = index
        while parents[index] != index {
            parents[index] = parents[parents[index]]
            index = parents[index]
        }
        return index
    }
}
