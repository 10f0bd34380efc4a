package import CIB
internal import ClusterTypes
package import CommandLineSupport
package import XMLTree

extension ConfigurationDraft {
    /// Merges options into their set: a name that is there gets the new value, others are added.
    package mutating func mergeOptions(_ element: XMLElement, into section: CIBSection) throws(CommandFailure) {
        if element.name == section.rawValue {
            for set in element.children { try mergeOptions(set, into: section) }
            return
        }
        var element = element
        if element.name == "cluster_property_set" {
            element = try convertLegacyOptions(outOf: element)
            if element.children.isEmpty { return }
        }
        let id = element.id ?? defaultSetID(section, element)
        updateOtherNames(of: element, inSet: id, of: section)
        // Ids are made outside the set, so that a set of this id that is there keeps its own.
        var identifiers = IDGenerator(configuration)
        configuration.withChild(section.rawValue) { section in
            section.withChild(element.name, id: id) { set in
                for attribute in element.attributes where attribute.name != "id" {
                    set[attribute.name] = attribute.value
                }
                for child in element.children { mergePart(child, into: &set, &identifiers) }
                let known = set.commentLines
                for comment in element.comments where !known.contains(comment) { set.append(.comment(comment)) }
            }
        }
    }

    /// Where an option is already set under another of its names, gives that one the new value too: it may be the one that counts.
    private mutating func updateOtherNames(of given: XMLElement, inSet id: String, of section: CIBSection) {
        let table = section == .clusterOptions ? OptionTable.cluster : .resourceMeta
        guard let place = configuration.child(section.rawValue)?.childIndex(given.name, id: id) else { return }
        let names = given.children.compactMap { $0["name"] }
        var changed: [String] = []
        configuration.withChild(section.rawValue) { section in
            for (index, pair) in section.children[place].children.enumerated() {
                guard let name = pair["name"], !names.contains(name), let option = table[name],
                    let new = given.children.first(where: { option.names.contains($0["name"] ?? "") }),
                    new["value"] != pair["value"]
                else { continue }
                section.children[place].children[index]["value"] = new["value"]
                changed.append(
                    "\(name) is an alias of \(new["name"] ?? ""), so it was also set to \(new["value"] ?? "")")
            }
        }
        notes += changed
    }

    /// The set that options without a named one belong to: the usual one, or the first that is there.
    private func defaultSetID(_ section: CIBSection, _ element: XMLElement) -> String {
        let usual =
            switch section {
            case .resourceDefaults: "rsc-options"
            case .operationDefaults: "op-options"
            default: "cib-bootstrap-options"
            }
        let sets = configuration.child(section.rawValue)?.children(element.name) ?? []
        if sets.contains(where: { $0.id == usual }) { return usual }
        return sets.first { $0.child("rule") == nil }?.id ?? usual
    }

    /// Removes options from every set of a section, or from one.
    ///
    /// - Throws: `.noSuchObject` for a name that no set has.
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

    /// The value of a cluster option, under whichever of its names counts; `nil` when it is not set.
    package func clusterOption(_ name: String) -> String? {
        let pairs = configuration.child("crm_config")?.children("cluster_property_set").flatMap(\.children) ?? []
        return (OptionTable.cluster[name]?.names ?? [name]).lazy.compactMap { name in
            pairs.first { $0["name"] == name }?["value"]
        }.first
    }

    /// Sets, or with `nil` removes, a value in a set (`meta_attributes`, …) of a resource.
    ///
    /// - Parameters:
    ///   - setID: the only set that is meant; `nil`: all where the value is there, and for a new one the usual set.
    ///   - pairID: the id of the only entry that is meant, and of a new one; `nil` for any.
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

    /// The same for a node: `instance_attributes` or `utilization`.
    ///
    /// - Parameters:
    ///   - setID: the only set that is meant; `nil` for any, and for a new attribute the usual one.
    ///   - pairID: the id of the only attribute that is meant, and of a new one; `nil` for any.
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
            // The incumbents name these sets after the word "nodes".
            let suffix = setName == "instance_attributes" ? "" : "-\(setName)"
            let usual = "nodes-\(id ?? "")\(suffix)"
            // Something new has its place in the usual set, whatever other sets there are.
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

/// Sets one option in a set, or adds a rule or a reference to it.
func mergePart(_ child: XMLElement, into set: inout XMLElement, _ identifiers: inout IDGenerator) {
    if child.name == "nvpair", let name = child["name"],
        let index = set.children.firstIndex(where: { $0.name == "nvpair" && $0["name"] == name })
    {
        set.children[index]["value"] = child["value"]
        return
    }
    var child = child
    identifiers.fill(&child, prefix: set.id ?? "")
    // A rule comes before the values it decides about.
    if child.name == "rule" {
        set.children.insert(child, at: set.children.firstIndex { $0.name != "rule" } ?? set.children.count)
    } else {
        set.children.append(child)
    }
}

extension XMLElement {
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
        // A set that is empty now stays: who may write the value alone may not remove it, and the incumbents leave it too.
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
