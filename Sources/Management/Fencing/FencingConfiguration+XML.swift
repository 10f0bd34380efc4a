internal import Basics
package import CIBReading
internal import XMLTree

extension FencingConfiguration {
    /// Reads the `stonith` primitives, `fencing-topology` and `nodes`.
    ///
    /// Devices whose `target-role` is `Stopped` are omitted, as are levels without a target or devices.
    package init(_ reader: ConfigurationReader) {
        self.init()
        nodes = reader.nodes.compactMap { element in
            let attributes = reader.values(of: element, in: "instance_attributes").sorted { $0.key < $1.key }
            return element["uname"].map { name in
                Node(
                    name: name, number: element.id.flatMap { UInt32($0) }, attributes: attributes.map { .init($0, $1) })
            }
        }
        devices = reader.primitives { $0["class"] == "stonith" }.compactMap { primitive in
            guard !primitive.isDisabled, let agent = primitive.element["type"] else { return nil }
            var device = FencingDevice(
                id: primitive.id, agent: agent, parameters: reader.parameters(of: primitive),
                bannedNodes: reader.bannedNodes(of: primitive))
            device.unfences = primitive.meta["provides"]?.lowercased() == "unfencing"
            device.automaticDelay = primitive.meta[FencingRace.automaticDelayAttribute]
            device.hasIndependentPower = primitive.meta["independent-power"].flatMap { Bool(flagText: $0) }
            for node in nodes where reader.usesRules(primitive) {
                device.parametersByNode[node.name] = reader.parameters(of: primitive, on: node.name)
            }
            return device
        }
        levels = (reader.configuration.child("fencing-topology")?.children("fencing-level") ?? []).compactMap(
            TopologyLevel.init)
        priorityDelay = reader.option("priority-fencing-delay").flatMap { Duration(intervalText: $0) } ?? .zero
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
