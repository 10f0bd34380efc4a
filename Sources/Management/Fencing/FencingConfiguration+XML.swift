internal import ClusterTypes
package import XMLTree

extension FencingConfiguration {
    /// Reads the `stonith` primitives, `fencing-topology` and `nodes` from the CIB's `configuration` section.
    ///
    /// Devices disabled with `target-role=Stopped` are omitted, as are levels without a target or devices. Attribute
    /// sets with rules are ignored, because fencing must not depend on the time of day.
    ///
    /// - Parameter bans: Returns, for each of the given devices, the nodes that must not use it.
    package init(configuration: XMLElement, bans: ([String]) -> [String: [String]] = { _ in [:] }) {
        self.init()
        let templates = configuration.child("resources")?.children("template") ?? []
        configuration.child("resources")?.forEachDescendant { element in
            guard element.name == "primitive", let device = Self.device(element, templates) else { return }
            devices.append(device)
        }
        let bans = bans(devices.map(\.id))
        for index in devices.indices { devices[index].bannedNodes = bans[devices[index].id] ?? [] }
        levels = (configuration.child("fencing-topology")?.children("fencing-level") ?? []).compactMap(
            TopologyLevel.init)
        nodes = (configuration.child("nodes")?.children("node") ?? []).compactMap { element in
            element["uname"].map { name in
                Node(
                    name: name, number: element.id.flatMap { UInt32($0) },
                    attributes: element.pairs(in: "instance_attributes"))
            }
        }
    }

    private static func device(_ primitive: XMLElement, _ templates: [XMLElement]) -> FencingDevice? {
        let template = primitive["template"].flatMap { name in templates.first { $0.id == name } }
        guard let id = primitive.id, (primitive["class"] ?? template?["class"]) == "stonith",
            let agent = primitive["type"] ?? template?["type"]
        else { return nil }
        let sources = [primitive] + (template.map { [$0] } ?? [])
        let meta = sources.flatMap { $0.pairs(in: "meta_attributes") }
        // The first value wins, so a resource's own setting overrides its template's.
        if meta.first(where: { $0.name == "target-role" })?.value.lowercased() == "stopped" { return nil }
        var parameters: [XMLElement.Attribute] = []
        for pair in sources.flatMap({ $0.pairs(in: "instance_attributes") })
        where !parameters.contains(where: { $0.name == pair.name }) {
            parameters.append(pair)
        }
        var device = FencingDevice(id: id, agent: agent, parameters: parameters)
        device.unfences = meta.first { $0.name == "provides" }?.value.lowercased() == "unfencing"
        return device
    }
}

extension TopologyLevel {
    fileprivate init?(_ element: XMLElement) {
        guard let index = element["index"].flatMap({ Int($0) }), (1...9).contains(index) else { return nil }
        let devices = (element["devices"] ?? "").split { $0 == "," || $0.isWhitespace }.map(String.init)
        if devices.isEmpty { return nil }
        let target: Target
        if let name = element["target"] {
            target = .node(NodeName(name))
        } else if let pattern = element["target-pattern"] {
            target = .pattern(pattern)
        } else if let name = element["target-attribute"] {
            target = .attribute(name: name, value: element["target-value"] ?? "")
        } else {
            return nil
        }
        self.init(index: index, target: target, devices: devices)
    }
}

extension XMLElement {
    /// Returns the name/value pairs of all sets of the given kind that have no rule.
    fileprivate func pairs(in sets: String) -> [XMLElement.Attribute] {
        children(sets).filter { $0.child("rule") == nil }.flatMap { set in
            set.children("nvpair").compactMap { pair in
                guard let name = pair["name"], let value = pair["value"] else { return nil }
                return Attribute(name, value)
            }
        }
    }
}
