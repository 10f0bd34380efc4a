internal import CIB
package import ToolSupport
package import XMLTree

extension ConfigurationDraft {
    /// What to do when a statement defines an object that already exists.
    package enum ExistingObjectPolicy: Sendable {
        /// Fail with an error.
        case refuse
        /// Replace the object. Unchanged child elements keep their IDs.
        case replace
    }

    /// Adds the object that a statement defines.
    ///
    /// - Throws: `.exists` if the ID is in use, `.noSuchObject` if a member does not exist, or `.configuration` if a
    ///   member is not allowed.
    package mutating func add(_ statement: ConfigurationStatement, _ collision: ExistingObjectPolicy = .refuse)
        throws(CommandFailure)
    {
        var index = ObjectIndex(self)
        try add(statement, collision, using: &index)
    }

    /// Adds one of many statements. `index` must describe this draft, and still does afterwards, unless this throws.
    package mutating func add(
        _ statement: ConfigurationStatement, _ collision: ExistingObjectPolicy, using index: inout ObjectIndex
    ) throws(CommandFailure) {
        switch statement.kind {
        case .object(let section): return try addObject(statement, to: section, collision, &index)
        case .operation(let resource):
            _ = try require(resource, index)
            return index.edit(resource, in: .resources, of: &configuration) {
                $0.withChild("operations") { $0.children.append(statement.element) }
            }
        case .options(let section): try mergeOptions(statement.element, into: section)
        case .fencingTopology:
            guard collision == .replace || configuration.child("fencing-topology")?.children.isEmpty ?? true else {
                throw CommandFailure(
                    .exists, "a fencing topology already exists",
                    advice:
                        "Change it with \"configure edit fencing_topology\", or remove it with \"configure delete fencing_topology\"."
                )
            }
            setTopology(statement.element)
        }
        index = ObjectIndex(self)
    }

    private mutating func addObject(
        _ statement: ConfigurationStatement, to section: CIBSection, _ collision: ExistingObjectPolicy,
        _ index: inout ObjectIndex
    ) throws(CommandFailure) {
        var element = section == .accessRules ? try adapted(statement.element) : statement.element
        let id = try requireID(&element)
        let name = element.objectName ?? id
        let old = index.find(name, in: section, of: configuration)?.element
        if old == nil || collision == .refuse {
            // The cluster creates node entries itself, so a node statement always edits the existing entry.
            let isTaken = old != nil || element.uniqueID.map(index.identifiers.isUsed) == true
            guard element.name == "node" || !isTaken else {
                throw CommandFailure(
                    .exists, "an object with the ID \"\(id)\" already exists",
                    advice: "Choose another ID, or change the object with: configure edit \(id)"
                ).inCrmsh(
                    "Cannot create \(element.name) with ID '\(id)': Found existing \(old?.name ?? "object") with same ID."
                )
            }
        }
        resolveReferences(in: &element, index)
        if !isLegacySchema(base.root) { convertOperationRequires(of: &element) }
        if let old, element.name == "node", collision == .refuse {
            merge(element, intoNode: old)
            return index = ObjectIndex(self)
        }
        // `load replace` has already erased the old object, so look it up in the base configuration.
        if let former = old ?? (collision == .replace ? index.original(name, in: section) : nil) {
            element.adoptIdentifiers(from: former)
        }
        let place = try moveMembers(statement.members, into: &element, replacing: old, &index)
        let members = element.children.filter(isResource).compactMap(\.id)
        if element.commentLines != statement.element.commentLines { element.comments = statement.element.comments }
        guard let old else {
            index.insert(element, at: place, in: section, of: &configuration)
            guard members.contains(where: index.constrained.contains) else { return }
            for member in members { _ = redirectConstraints(on: member, to: id) }
            return index = ObjectIndex(self)
        }
        // The members that a group or clone loses move to the top level.
        for member in old.children.filter(isResource).compactMap(\.id) where !members.contains(member) {
            guard let taken = index.take(resource: member, from: &configuration) else { continue }
            index.insert(taken.element, in: .resources, of: &configuration)
        }
        index.edit(name, in: section, of: &configuration) { $0.become(element) }
    }

    /// Converts the operation attribute `requires` (as in `op start requires=nothing`) to an operation parameter, as
    /// crmsh does. Older guides use it, but the schema no longer allows it.
    private mutating func convertOperationRequires(of resource: inout XMLElement) {
        guard let place = resource.children.firstIndex(where: { $0.name == "operations" }) else { return }
        for (index, operation) in resource.children[place].children.enumerated() {
            guard let value = operation["requires"] else { continue }
            notes.append(
                "\(resource.id ?? resource.name): requires=\(value) on an operation has had no effect since "
                    + "Pacemaker 2; set it on the resource instead: meta requires=\(value)")
            resource.children[place].children[index]["requires"] = nil
            resource.children[place].children[index].withChild("instance_attributes") {
                $0.children.append(XMLElement("nvpair", ["name": "requires", "value": value]))
            }
        }
    }

    /// Merges a node statement into the existing node entry.
    private mutating func merge(_ node: XMLElement, intoNode old: XMLElement) {
        var identifiers = IDGenerator(configuration)
        var news = node
        identifiers.fill(&news, prefix: "")
        var node = old
        for attribute in news.attributes where attribute.name != "id" { node[attribute.name] = attribute.value }
        for set in news.children {
            let index = node.children.firstIndex {
                $0.name == set.name && $0["id-ref"] == nil && $0.child("rule") == nil
            }
            if let index, set.child("rule") == nil, set["id-ref"] == nil {
                for pair in set.children { mergePart(pair, into: &node.children[index], &identifiers) }
            } else {
                node.children.append(set)
            }
        }
        let merged = node
        configuration.withChild("nodes") { nodes in
            if let index = nodes.childIndex("node", id: old.id) { nodes.children[index] = merged }
        }
    }

    /// Fixes up each `id-ref` that names a whole object instead of one of its parts. For example, `params $id-ref=vip`
    /// is changed to refer to the first `instance_attributes` set of `vip`.
    private func resolveReferences(in element: inout XMLElement, _ objects: ObjectIndex) {
        if let reference = element["id-ref"],
            let owner = configuration.children.compactMap({ CIBSection(rawValue: $0.name) }).compactMap({
                objects.find(reference, in: $0, of: configuration)
            }).first?.element
        {
            var parts: [String] = []
            owner.forEachDescendant { if $0.name == element.name, let id = $0.id { parts.append(id) } }
            element["id-ref"] = parts.first ?? reference
        }
        for index in element.children.indices { resolveReferences(in: &element.children[index], objects) }
    }

    /// Converts an ACL element to the form that the configuration's schema requires.
    private func adapted(_ rule: XMLElement) throws(CommandFailure) -> XMLElement {
        let isFormer =
            if case .version(let version) = DeclaredSchema(base.root) { version.major < 2 } else { false }
        if isFormer { return rule.withLegacyPermissions }
        guard rule.name == "acl_user" else { return rule }
        throw CommandFailure(
            .configuration,
            "user \(rule.id ?? ""): schema \(base.schemaName ?? "") does not support the acl_user element",
            advice: "Define a role, then assign it with: acl_target \(rule.id ?? "") ROLE")
    }

    /// Returns the element's ID. A node gets the ID that the cluster has recorded for its name.
    private func requireID(_ element: inout XMLElement) throws(CommandFailure) -> String {
        if element.name == "node", let name = element["uname"], let present = try? requireNode(name) {
            element["id"] = present.id
        }
        guard let id = element.id else { throw CommandFailure(.dataError, "<\(element.name)> has no id") }
        return id
    }

    private func require(_ id: String, _ index: ObjectIndex) throws(CommandFailure) -> (
        element: XMLElement, container: XMLElement?
    ) {
        if let found = index.find(id, in: .resources, of: configuration) { return found }
        return (try requireResource(id), nil)
    }

    /// Moves the resources named in `members` into `element`, which is a new group, clone or bundle.
    ///
    /// - Returns: The lowest index that any of them had in the `resources` section, or `nil` if none was a top-level
    ///   resource.
    private mutating func moveMembers(
        _ members: [String], into element: inout XMLElement, replacing old: XMLElement?, _ index: inout ObjectIndex
    ) throws(CommandFailure) -> Int? {
        var place: Int?
        for id in members {
            let (member, holder) = try require(id, index)
            try requireAllowedMember(member, of: holder, in: element, replacing: old)
            guard let taken = index.take(resource: id, from: &configuration) else { continue }
            if let position = taken.position { place = min(place ?? position, position) }
            element.children.append(taken.element)
        }
        return place
    }

    private func requireAllowedMember(
        _ member: XMLElement, of holder: XMLElement?, in element: XMLElement, replacing old: XMLElement?
    ) throws(CommandFailure) {
        let id = member.id ?? ""
        let isAllowed =
            member.name == "primitive" || (member.name == "group" && ["clone", "master"].contains(element.name))
        guard isAllowed else {
            let expected = ["clone", "master"].contains(element.name) ? "a primitive or a group" : "a primitive"
            throw CommandFailure(
                .configuration,
                "\(element.name) \(element.id ?? ""): \"\(id)\" is a \(member.name), expected \(expected)")
        }
        if let holder, holder.id != old?.id {
            throw CommandFailure(
                .configuration,
                "\(element.name) \(element.id ?? ""): \"\(id)\" is already in \(holder.name) \"\(holder.id ?? "")\"")
        }
    }

    /// Returns the group, clone or bundle that directly contains a resource.
    package func container(of id: String) -> XMLElement? {
        var found: XMLElement?
        configuration.child("resources")?.forEachDescendant { element in
            if isResource(element), element.children.contains(where: { isResource($0) && $0.id == id }) {
                found = element
            }
        }
        return found
    }

    private mutating func setTopology(_ topology: XMLElement) {
        // Levels without a target apply to every node.
        let isForAll = topology.children.first?["target"] == "@@"
        var levels = isForAll ? [] : topology.children
        for name in isForAll ? nodeNames : [] {
            for var level in topology.children {
                level["target"] = name
                levels.append(level)
            }
        }
        configuration.withChild("fencing-topology") { $0.children = [] }
        var identifiers = IDGenerator(configuration)
        for index in levels.indices { identifiers.fill(&levels[index], prefix: "fencing") }
        let finished = levels
        configuration.withChild("fencing-topology") { $0.children = finished }
    }
}
