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
        defer { closeGaps() }
        try add(statement, collision, using: &index)
    }

    /// Adds one of many statements. `index` must describe this draft, and still does afterwards, unless this throws.
    /// Call `closeGaps` after the last one.
    package mutating func add(
        _ statement: ConfigurationStatement, _ collision: ExistingObjectPolicy, using index: inout ObjectIndex
    ) throws(CommandFailure) {
        notes += statement.warnings
        switch statement.kind {
        case .object(let section): try addObject(statement, to: section, collision, &index)
        case .operation(let resource):
            _ = try require(resource, index)
            index.append(operation: statement.element, to: resource, of: &configuration)
        case .options(let section): try mergeOptions(statement.element, into: section, &index)
        case .fencingTopology:
            guard collision == .replace || configuration.child("fencing-topology")?.children.isEmpty ?? true else {
                throw CommandFailure(
                    .exists, "a fencing topology already exists",
                    advice:
                        "Change it with \"configure edit fencing_topology\", or remove it with \"configure delete fencing_topology\"."
                )
            }
            try setTopology(statement.element, &index.identifiers)
        }
    }

    private mutating func addObject(
        _ statement: ConfigurationStatement, to section: CIBSection, _ collision: ExistingObjectPolicy,
        _ index: inout ObjectIndex
    ) throws(CommandFailure) {
        var element = section == .accessRules ? try adapted(statement.element) : statement.element
        let id = try requireID(&element, &index)
        let name = element.objectName ?? id
        let old = index.find(name, in: section, of: configuration)?.element
        if old == nil || collision == .refuse {
            // The cluster creates node entries itself, so a node statement always edits the existing entry.
            let isTaken = old != nil || element.uniqueID.map(index.identifiers.isUsed) == true
            guard element.name == "node" || !isTaken else {
                throw CommandFailure(
                    .exists, "an object with the ID \"\(excerpt(id))\" already exists",
                    advice: "Choose another ID, or change the object with: configure edit \(excerpt(id))"
                ).inCrmsh(
                    "Cannot create \(element.name) with ID '\(excerpt(id))': Found existing \(old?.name ?? "object") with same ID."
                )
            }
        }
        resolveReferences(in: &element, index)
        if !isLegacySchema(base.root) { convertOperationRequires(of: &element) }
        if let old, element.name == "node", collision == .refuse {
            merge(element, intoNode: old)
            return index.update(self)
        }
        // `load replace` has already erased the old object, so look it up in the base configuration.
        if let former = old ?? (collision == .replace ? index.original(name, in: section) : nil) {
            element.comments = []
            element.adoptIdentifiers(from: former)
        }
        // crmsh shows the members of a container both inside its XML and as statements of their own.
        for id in statement.embeddedResources where collision == .replace {
            if let taken = index.take(resource: id, from: &configuration) { index.identifiers.release(taken.element) }
        }
        let place = try moveMembers(statement.members, into: &element, replacing: old, &index)
        let members = element.children.filter(isResource).compactMap(\.id)
        if element.commentLines != statement.element.commentLines { element.comments = statement.element.comments }
        guard let old else {
            index.insert(element, inGap: place, in: section, of: &configuration)
            guard members.contains(where: index.constrained.contains) else { return }
            for member in members where index.constrained.contains(member) {
                _ = redirectConstraints(on: member, to: id)
            }
            return index.update(self)
        }
        // The members that a group or clone loses move to the top level.
        let staying = Set(members)
        for member in old.children.filter(isResource).compactMap(\.id) where !staying.contains(member) {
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
                var values = SetIndex(node.children[index])
                values.merge(set, into: &node.children[index], &identifiers)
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
    private func requireID(_ element: inout XMLElement, _ index: inout ObjectIndex) throws(CommandFailure) -> String {
        if element.name == "node", let name = element["uname"], let id = index.nodeID(of: name, in: self) {
            element["id"] = id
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
            try requireAllowedMember(id, in: element, replacing: old, index)
            guard let taken = index.take(resource: id, from: &configuration) else { continue }
            if let position = taken.position { place = min(place ?? position, position) }
            element.children.append(taken.element)
        }
        return place
    }

    private func requireAllowedMember(
        _ id: String, in element: XMLElement, replacing old: XMLElement?, _ index: ObjectIndex
    ) throws(CommandFailure) {
        let (member, holder) = try require(id, index)
        let subject = { "\(element.name) \(excerpt(element.id ?? "")): \"\(excerpt(id))\"" }
        let isAllowed =
            member.name == "primitive" || (member.name == "group" && ["clone", "master"].contains(element.name))
        guard isAllowed else {
            let expected = ["clone", "master"].contains(element.name) ? "a primitive or a group" : "a primitive"
            throw CommandFailure(
                .configuration,
                "\(subject()) is a \(member.name), expected \(expected)")
        }
        if let holder, holder.id != old?.id {
            throw CommandFailure(
                .configuration,
                "\(subject()) is already in \(holder.name) \"\(excerpt(holder.id ?? ""))\"")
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

    private mutating func setTopology(_ topology: XMLElement, _ identifiers: inout IDGenerator) throws(CommandFailure) {
        let nodes = topology.hasLevelsForAllNodes ? nodeNames : []
        guard nodes.count * topology.children.count <= SyntaxLimits.fencingLevels else {
            throw CommandFailure(
                .dataError, "the nodes get more fencing levels than the limit of \(SyntaxLimits.fencingLevels)")
        }
        var new = XMLElement(topology.name, children: topology.fencingLevels(forNodes: nodes))
        // `load replace` has already erased the old levels.
        if let former = configuration.child(new.name) ?? base.configuration.child(new.name) {
            new.adoptIdentifiers(from: former)
        }
        if let old = configuration.child(new.name) { identifiers.release(old) }
        identifiers.fill(&new, prefix: "fencing")
        configuration.withChild(new.name) { $0.children = new.children }
    }
}
