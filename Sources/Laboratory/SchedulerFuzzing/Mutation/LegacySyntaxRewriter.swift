internal import Basics
package import XMLTree

/// Rewrites a CIB in the syntax of older schema versions, as found in clusters that are being migrated.
///
/// Whether each construct is rewritten is decided at random. The result therefore mixes old and new syntax, like a real
/// CIB after years of editing.
package struct LegacySyntaxRewriter {
    private var random: SeededGenerator
    private var pairNumber = 0
    /// The IDs of constraints whose `lifetime` has expired.
    private var expired: Set<String> = []

    package init(seed: UInt64) { random = SeededGenerator(seed: seed &* 0xC2B2_AE3D &+ 11) }

    private static let versions = ["1.2", "2.0", "2.10", "3.0", "3.2", "3.7", "3.10"]

    /// The names of cluster options in pacemaker-2 and earlier schemas, keyed by their current names.
    private static let optionsBefore3 = [
        "stonith-enabled": "stonith_enabled", "symmetric-cluster": "symmetric_cluster",
        "no-quorum-policy": "no_quorum_policy", "startup-fencing": "startup_fencing",
        "stonith-action": "stonith_action", "stop-orphan-resources": "stop_orphan_resources",
        "stop-orphan-actions": "stop_orphan_actions",
    ]

    /// Rewrites a configuration in legacy syntax, and adds a few constructs that only legacy schemas support.
    ///
    /// - Returns: the CIB in legacy syntax, and an equivalent CIB in current syntax.
    package mutating func rewrite(_ cib: XMLElement) -> (former: XMLElement, present: XMLElement) {
        var (former, present) = (cib, cib)
        let version = versionName()
        former["validate-with"] = "pacemaker-" + version
        guard let index = cib.childIndex("configuration") else { return (former, present) }
        let isBefore3 = !version.hasPrefix("3")
        rewrite(&former.children[index], isBefore3: isBefore3)
        if isBefore3, cib.children[index].child("rsc_defaults") == nil, random.chance(0.5) {
            addDefaults(&former.children[index], &present.children[index])
        }
        present.children[index].withChild("constraints") { constraints in
            constraints.children.removeAll { $0.id.map(expired.contains) ?? false }
        }
        return (former, present)
    }

    private mutating func versionName() -> String { Self.versions[random.below(Self.versions.count)] }

    private mutating func rewrite(_ element: inout XMLElement, isBefore3: Bool) {
        switch element.name {
        case "cluster_property_set" where isBefore3: renameOptions(&element)
        case "node" where isBefore3 && element["type"] == nil: element["type"] = "normal"
        case "clone": makeMaster(&element)
        case "rsc_location": addLifetime(&element)
        case "rsc_colocation", "rsc_order", "resource_set", "expression", "rsc_ticket": useFormerRoles(&element)
        case "meta_attributes", "instance_attributes": repeatPair(&element)
        default: break
        }
        for index in element.children.indices { rewrite(&element.children[index], isBefore3: isBefore3) }
    }

    private mutating func renameOptions(_ set: inout XMLElement) {
        for index in set.children.indices {
            if let name = set.children[index]["name"], let former = Self.optionsBefore3[name], random.chance(0.5) {
                set.children[index]["name"] = former
            }
        }
    }

    /// Turns a promotable clone into a legacy `master` element.
    private mutating func makeMaster(_ clone: inout XMLElement) {
        guard let set = clone.childIndex("meta_attributes"), random.chance(0.6),
            let flag = clone.children[set].children.firstIndex(where: { $0["name"] == "promotable" }),
            clone.children[set].children[flag]["value"] == "true"
        else { return }
        clone.name = "master"
        clone.children[set].children.remove(at: flag)
        for index in clone.children[set].children.indices {
            switch clone.children[set].children[index]["name"] {
            case "promoted-max": clone.children[set].children[index]["name"] = "master-max"
            case "promoted-node-max": clone.children[set].children[index]["name"] = "master-node-max"
            default: break
            }
        }
        if clone.children[set].children.isEmpty { clone.children.remove(at: set) }
    }

    private mutating func useFormerRoles(_ element: inout XMLElement) {
        guard random.chance(0.7) else { return }
        for index in element.attributes.indices where element.attributes[index].name.hasSuffix("role") {
            switch element.attributes[index].value {
            case "Promoted": element.attributes[index].value = "Master"
            case "Unpromoted": element.attributes[index].value = "Slave"
            default: break
            }
        }
    }

    /// Adds a legacy `lifetime` element, which limits the time during which a location constraint applies.
    private mutating func addLifetime(_ location: inout XMLElement) {
        guard location["node"] != nil, location.children.isEmpty, random.chance(0.2), let id = location.id else {
            return
        }
        let isOver = random.chance(0.3)
        if isOver { expired.insert(id) }
        let expression = XMLElement(
            "date_expression",
            ["id": id + "-life-date", "operation": "lt", "end": isOver ? "2020-01-01" : "2046-01-01"])
        location.children = [
            XMLElement(
                "lifetime", children: [XMLElement("rule", ["id": id + "-life", "score": "0"], children: [expression])])
        ]
    }

    /// Adds a second `nvpair` with an existing name to an attribute set. The first of the two values is the one that
    /// applies.
    private mutating func repeatPair(_ set: inout XMLElement) {
        guard random.chance(0.1), var pair = set.children.last(where: { $0.name == "nvpair" }), let id = pair.id,
            // Guest nodes are an exception: the last `remote-node` value is used.
            pair["name"] != "remote-node"
        else { return }
        pairNumber += 1
        pair["id"] = "\(id)-again-\(pairNumber)"
        pair["value"] = random.chance(0.5) ? "1" : "true"
        set.children.append(pair)
    }

    /// Sets the default resource stickiness in both versions of the CIB. The legacy version (`former`) gets the old
    /// cluster option, and the current version (`present`) gets an entry in `rsc_defaults`.
    private mutating func addDefaults(_ former: inout XMLElement, _ present: inout XMLElement) {
        let value = ["0", "1", "100", "INFINITY"][random.below(4)]
        func pair(_ name: String) -> XMLElement {
            XMLElement("nvpair", ["id": "former-stickiness", "name": name, "value": value])
        }
        var hasOptions = false
        former.withChild("crm_config") {
            guard let index = $0.childIndex("cluster_property_set") else { return }
            $0.children[index].children.append(pair("default-resource-stickiness"))
            hasOptions = true
        }
        guard hasOptions else { return }
        present.children.append(
            XMLElement(
                "rsc_defaults",
                children: [XMLElement("meta_attributes", ["id": "defaults"], children: [pair("resource-stickiness")])]))
    }
}
