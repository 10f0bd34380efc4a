internal import CommandLineSupport
package import XMLTree

/// The resource groups in a configuration, used to shorten lists of resources in messages.
package struct ResourceGroups {
    /// The members of each group that has more than one.
    private var members: [String: [String]] = [:]

    package init() {}

    package init(in cib: XMLElement) {
        cib.child("configuration")?.child("resources")?.forEachDescendant { element in
            let primitives = element.name == "group" ? element.children("primitive").compactMap(\.id) : []
            if primitives.count > 1, let id = element.id { members[id] = primitives }
        }
    }

    /// Returns the resource names, with each complete group replaced by the group's name.
    package func names(_ resources: [String]) -> [String] {
        var names = resources
        for (group, members) in members.sorted(by: { $0.key < $1.key }) where Set(members).isSubset(of: names) {
            let place = names.firstIndex { members.contains($0) } ?? 0
            names.removeAll { members.contains($0) }
            names.insert(group, at: min(place, names.count))
        }
        return names
    }

    package func isMember(_ resource: String, of name: String) -> Bool { members[name]?.contains(resource) ?? false }

    /// Returns the shortened names as a phrase, abbreviating lists of more than six.
    package func sentence(_ resources: [String]) -> String {
        var names = names(resources)
        if names.count > 6 { names[5...] = ["\(names.count - 5) others"] }
        return list(names, last: "and")
    }
}
