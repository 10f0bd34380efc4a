internal import Basics
package import CIB
internal import CIBReading
package import ToolSupport
package import XMLTree

extension ConfigurationDraft {
    /// Merges options into their set, updating existing names and adding new ones.
    package mutating func mergeOptions(_ element: XMLElement, into section: CIBSection) throws(CommandFailure) {
        var index = ObjectIndex(self)
        try mergeOptions(element, into: section, &index)
    }

    mutating func mergeOptions(
        _ element: XMLElement, into section: CIBSection, _ index: inout ObjectIndex
    ) throws(CommandFailure) {
        if element.name == section.rawValue {
            for set in element.children { try mergeOptions(set, into: section, &index) }
            return
        }
        if let reference = element["id-ref"] {
            let isPresent = configuration.child(section.rawValue)?.children.contains { $0["id-ref"] == reference }
            if isPresent != true { index.insert(element, in: section, of: &configuration) }
            return
        }
        var element = element
        if element.name == "cluster_property_set", !element.children.isEmpty {
            element = try convertLegacyOptions(outOf: element, &index)
            if element.children.isEmpty { return }
        }
        let id = element.id ?? defaultSetID(section, element, index)
        let position =
            index.position(of: id, in: section)
            ?? index.insert(XMLElement(element.name, ["id": id]), in: section, of: &configuration)
        // `load replace` and `edit` have emptied the set, and its values are to keep their IDs.
        if let former = index.original(id, in: section),
            configuration.child(section.rawValue)?.children[position].children.isEmpty == true
        {
            let comments = element.comments
            element.adoptIdentifiers(from: former)
            element.comments = comments
        }
        notes += configuration.withChild(section.rawValue) { parent in
            parent.edit(at: [position]) { set in
                var values = index.optionSets[section]?.removeValue(forKey: position) ?? SetIndex(set)
                defer { index.optionSets[section, default: [:]][position] = values }
                let changes = set.updateOptionAliases(of: element, in: section, values)
                for attribute in element.attributes where attribute.name != "id" {
                    set[attribute.name] = attribute.value
                }
                values.merge(element, into: &set, &index.identifiers)
                return changes
            }
        }
    }

    /// Returns the ID of the set to use when none is specified: the conventional one, or the first existing set without
    /// a rule.
    private func defaultSetID(_ section: CIBSection, _ element: XMLElement, _ index: ObjectIndex) -> String {
        let usual =
            switch section {
            case .resourceDefaults: "rsc-options"
            case .operationDefaults: "op-options"
            default: "cib-bootstrap-options"
            }
        if index.position(of: usual, in: section) != nil { return usual }
        // A rule is the first child of its set.
        return configuration.child(section.rawValue)?.children.first {
            $0.name == element.name && $0.id != nil && $0.children.first?.name != "rule"
        }?.id ?? usual
    }

    /// Removes options from every set in a section, or only from `setID`.
    ///
    /// - Throws: `.noSuchObject` if an option is not set.
    package mutating func removeOptions(
        _ names: [String], from section: CIBSection, setID: String? = nil, pairID: String? = nil
    ) throws(CommandFailure) {
        for name in names {
            var isFound = false
            configuration.withChild(section.rawValue) { section in
                for index in section.children.indices where setID == nil || section.children[index].id == setID {
                    let before = section.children[index].children.count
                    section.children[index].children.removeAll {
                        $0.name == "nvpair" && $0["name"] == name && (pairID == nil || $0.id == pairID)
                    }
                    isFound = isFound || section.children[index].children.count < before
                }
            }
            if !isFound { throw .noSuchObject("option \"\(name)\" is not set") }
        }
    }

    /// Removes `fencing-enabled` under all its names.
    ///
    /// - Returns: the name that was in effect; `nil` if it was not set.
    package mutating func resetFencingEnabled() -> String? {
        let names = OptionTable.cluster["fencing-enabled"]?.names ?? []
        return names.filter { (try? removeOptions([$0], from: .clusterOptions)) != nil }.first
    }

    /// Returns the effective value of a cluster option under any of its names, or `nil` if it is not set.
    package func clusterOption(_ name: String) -> String? { ConfigurationReader(configuration).option(name) }

    /// Sets a value in one of a resource's attribute sets (`meta_attributes`, …), or removes it if `value` is `nil`.
    ///
    /// - Parameters:
    ///   - setID: The set to change. If `nil`, every set that has the value is changed, and a new value goes in the
    ///     default set.
    ///   - pairID: The ID of the nvpair to change or create, or `nil` for any.
    package mutating func setValue(
        _ name: String, _ value: String?, in setName: String, ofResource id: String, setID: String? = nil,
        pairID: String? = nil
    ) throws(CommandFailure) {
        _ = try requireResource(id)
        var identifiers = IDGenerator(configuration)
        configuration.withChild("resources") { resources in
            _ = resources.editResource(id) { resource in
                if let setID, value != nil, !resource.children.contains(where: { $0.id == setID }) {
                    resource.children.append(XMLElement(setName, ["id": setID]))
                }
                resource.setValue(name, value, in: setName, &identifiers, wanted: setID, pairID: pairID)
            }
        }
    }

    /// Sets or removes a value in a node's `instance_attributes` or `utilization`.
    ///
    /// - Parameters:
    ///   - setID: The set to change. If `nil`, any set matches, and a new value goes in the default set.
    ///   - pairID: The ID of the nvpair to change or create, or `nil` for any.
    package mutating func setValue(
        _ name: String, _ value: String?, in setName: String, ofNode node: String, setID: String? = nil,
        pairID: String? = nil
    ) throws(CommandFailure) {
        let entry = try requireNode(node)
        let id = entry.id
        var identifiers = IDGenerator(configuration)
        configuration.withChild("nodes") { nodes in
            if value != nil, nodes.childIndex("node", id: id) == nil { nodes.children.append(entry) }
            guard let index = nodes.childIndex("node", id: id) else { return }
            // Pacemaker prefixes these set IDs with "nodes".
            let suffix = setName == "instance_attributes" ? "" : "-\(setName)"
            let usual = "nodes-\(id ?? "")\(suffix)"
            // A new attribute always goes in the default set, even if other sets exist.
            let isNew = value != nil && !nodes.children[index].values(in: setName).contains { $0.name == name }
            let holder = setID ?? (isNew ? usual : nil)
            if let holder, value != nil, !nodes.children[index].children.contains(where: { $0.id == holder }) {
                nodes.children[index].children.append(XMLElement(setName, ["id": holder]))
            }
            nodes.children[index].setValue(
                name, value, in: setName, &identifiers, setID: usual, wanted: holder, pairID: pairID)
        }
    }
}

extension XMLElement {
    /// Keeps option aliases consistent. If an option in `given` is already in this set under another of its names, that
    /// entry gets the new value too, because it could otherwise take precedence.
    ///
    /// - Returns: A note for each entry that has changed.
    fileprivate mutating func updateOptionAliases(
        of given: XMLElement, in section: CIBSection, _ values: SetIndex
    ) -> [String] {
        let table = section == .clusterOptions ? OptionTable.cluster : .resourceMeta
        let names = Set(given.children.compactMap { $0["name"] })
        var notes: [String] = []
        for new in given.children {
            guard let name = new["name"], let option = table[name] else { continue }
            for alias in option.names where !names.contains(alias) {
                guard let position = values.position(of: alias), children[position]["value"] != new["value"] else {
                    continue
                }
                children[position]["value"] = new["value"]
                notes.append("\(alias) is an alias of \(name), so it was also set to \(new["value"] ?? "")")
            }
        }
        return notes
    }

    fileprivate mutating func setValue(
        _ name: String, _ value: String?, in setName: String, _ identifiers: inout IDGenerator,
        setID: String? = nil, wanted: String? = nil, pairID: String? = nil
    ) {
        var isDone = false
        for index in children.indices
        where children[index].name == setName && (wanted == nil || children[index].id == wanted) {
            let pair = children[index].children.firstIndex {
                $0.name == "nvpair" && $0["name"] == name && (pairID == nil || $0.id == pairID)
            }
            guard let pair else { continue }
            isDone = true
            if let value {
                children[index].children[pair]["value"] = value
            } else {
                children[index].children.remove(at: pair)
            }
        }
        // Keep an empty set, as Pacemaker does. A user with write access to only the value could not remove it.
        guard !isDone, let value else { return }
        if !children.contains(where: { $0.name == setName && $0["id-ref"] == nil && $0.child("rule") == nil }) {
            var set = XMLElement(setName, setID.map { ["id": $0] } ?? [:])
            identifiers.fill(&set, prefix: id ?? "")
            children.append(set)
        }
        guard
            let index = children.firstIndex(where: {
                $0.name == setName && $0["id-ref"] == nil && $0.child("rule") == nil
                    && (wanted == nil || $0.id == wanted)
            })
        else { return }
        var pair = XMLElement("nvpair", ["id": pairID, "name": name, "value": value])
        identifiers.fill(&pair, prefix: children[index].id ?? "")
        children[index].children.append(pair)
    }
}
