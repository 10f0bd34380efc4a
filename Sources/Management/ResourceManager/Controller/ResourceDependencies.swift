import CIB
import ClusterTypes
import Scheduler
import XMLTree

/// Which resources can influence each other: the connected components of the configuration under membership in groups,
/// clones and bundles, colocation, ordering, tickets and tags.
///
/// While an action of an earlier transition still runs, only resources of its component have to wait for it; everything
/// else is recovered at once.
struct ResourceDependencies: Sendable {
    /// The component of each resource.
    private var componentOf: [String: Int] = [:]
    private var parents: [Int] = []
    /// What the names of a bundle's containers and addresses begin with, which the configuration does not name: `web-`.
    private var bundlePrefixes: [(text: String, bundle: String)] = []

    init() {}

    /// The sections of a configuration that it is made from.
    static let sections = ["resources", "tags", "constraints"]

    init(configuration: XMLElement) {
        for resource in configuration.child("resources")?.children ?? [] { addTree(resource, parent: nil) }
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

    /// The component of a resource. An instance (`web:0`) belongs to that of its primitive, a container to that of its bundle, and
    /// what the configuration does not know any more is one of its own.
    func component(of resource: String) -> Int {
        if let index = componentOf[resource] { return parents[index] }
        if let index = componentOf[baseName(resource)] { return parents[index] }
        if let prefix = bundlePrefixes.first(where: { resource.hasPrefix($0.text) }),
            let index = componentOf[prefix.bundle]
        {
            return parents[index]
        }
        // Below all numbers of known components. Two resources with one number only wait for each other.
        return -1 - Int(FNV1a(resource.utf8).value >> 2)
    }

    /// Whether the configuration has the resource.
    func knows(_ resource: String) -> Bool { component(of: resource) >= 0 }

    private mutating func addTree(_ resource: XMLElement, parent: String?) {
        guard ["primitive", "group", "clone", "master", "bundle"].contains(resource.name), let id = resource.id else {
            return
        }
        join([id] + [parent].compactMap { $0 })
        if resource.name == "bundle" { bundlePrefixes.append((id + "-", id)) }
        // The connection to a guest is a resource that only its machine names.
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
