internal import CIB
package import ToolSupport
internal import XMLTree

extension ConfigurationDraft {
    /// Moves a primitive into a group, at the end or next to another member.
    package mutating func addMember(
        _ id: String, toGroup group: String, _ place: (isAfter: Bool, member: String)?
    ) throws(CommandFailure) {
        let holder = try requireResource(group, ofKind: "group")
        let member = try requireResource(id)
        guard member.name == "primitive", container(of: id) == nil else {
            throw CommandFailure(
                .configuration,
                "cannot add \"\(id)\" to group \(group): it must be a primitive that is not already in a group or clone"
            )
        }
        var index = holder.children.endIndex
        if let place {
            guard let neighbor = holder.children.firstIndex(where: { $0.id == place.member }) else {
                throw .noSuchObject("group \(group) has no member \"\(place.member)\"")
            }
            index = place.isAfter ? neighbor + 1 : neighbor
        }
        let position = index
        configuration.withChild("resources") { resources in
            guard let taken = resources.removeResource(id) else { return }
            _ = resources.editResource(group) { $0.children.insert(taken, at: position) }
        }
    }

    /// Removes a member from a group, making it a top-level resource.
    package mutating func removeMember(_ id: String, fromGroup group: String) throws(CommandFailure) {
        let holder = try requireResource(group, ofKind: "group")
        guard holder.children.contains(where: { $0.id == id }) else {
            throw .noSuchObject("group \(group) has no member \"\(id)\"")
        }
        guard holder.children("primitive").count > 1 else {
            throw CommandFailure(
                .configuration, "\"\(id)\" is the last member of group \(group)", advice: "Delete the group instead.")
        }
        configuration.withChild("resources") { resources in
            if let taken = resources.removeResource(id) { resources.children.append(taken) }
        }
    }

    /// Removes everything but the nodes.
    package mutating func erase() {
        configuration.children.removeAll { !["crm_config", "nodes", "resources", "constraints"].contains($0.name) }
        for index in configuration.children.indices where configuration.children[index].name != "nodes" {
            configuration.children[index].children = []
        }
    }

    /// Sorts the objects back into the order that they have in `base`. New objects go last.
    ///
    /// The order matters because the scheduler uses it to break ties when placing resources.
    package mutating func restoreOrder() {
        for index in configuration.children.indices {
            let before = base.configuration.child(configuration.children[index].name)?.children ?? []
            let places = Dictionary(before.enumerated().map { ($1.id, $0) }) { first, _ in first }
            let ordered = configuration.children[index].children.enumerated().sorted {
                (places[$0.element.id] ?? .max, $0.offset) < (places[$1.element.id] ?? .max, $1.offset)
            }
            configuration.children[index].children = ordered.map(\.element)
        }
    }
}
