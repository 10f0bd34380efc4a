internal import Basics

extension SettingsReader {
    mutating func readNodes(_ nodelist: ConfigurationSection, _ totem: TotemSettings) -> [ConfiguredNode] {
        var reader = SectionReader(nodelist, file: file)
        problems += reader.finish(subsections: ["node"])
        let sections = nodelist.sections(named: "node")
        if sections.isEmpty {
            report(.error, nodelist.line, "section 'nodelist' must contain at least one 'node { … }'")
        }
        if sections.count > ConfiguredNode.countLimit {
            report(
                .error, nodelist.line,
                "a cluster can have at most \(ConfiguredNode.countLimit) nodes, not \(sections.count)"
            )
            return []
        }
        return sections.compactMap { readNode($0, totem) }.sorted { $0.id < $1.id }
    }

    private mutating func readNode(_ section: ConfigurationSection, _ totem: TotemSettings) -> ConfiguredNode? {
        var reader = SectionReader(section, file: file)
        var addresses: [ConfiguredNode.LinkAddress] = []
        for link in 0..<LinkSettings.countLimit {
            guard let address = reader.text("ring\(link)_addr") else { continue }
            if address.isEmpty || address.contains(where: \.isWhitespace) {
                reader.report(
                    .error, at: reader.line(of: "ring\(link)_addr"),
                    "ring\(link)_addr must be an address or a host name, not '\(address)'")
            } else {
                addresses.append(.init(link: link, address: address))
            }
        }
        let hasID = reader.text("nodeid") != nil
        var id = reader.integer("nodeid", in: 1...Int(UInt32.max)).flatMap { UInt32(exactly: $0) }.map { NodeID($0) }
        if !hasID, totem.transport != .knet, let address = addresses.first?.address {
            id = derivedID(address, hasHighBit: !totem.clearsHighBit)
        }
        let name = reader.text("name")
        let votes = reader.integer("quorum_votes", in: 0...1000) ?? 1
        if !hasID, id == nil {
            reader.report(.error, at: section.line, "this node is missing 'nodeid: NUMBER'")
        }
        if addresses.isEmpty {
            reader.report(.error, at: section.line, "this node is missing 'ring0_addr: ADDRESS'")
        }
        problems += reader.finish()
        guard let id, let first = addresses.first else { return nil }
        var node = ConfiguredNode(
            id: id, name: name ?? first.address, addresses: addresses, votes: votes, line: section.line)
        node.isNamed = name != nil || !NetworkAddress.isNumeric(first.address)
        return node
    }

    /// Checks that node IDs, names and addresses are unique, and that all nodes have the same links.
    mutating func checkNodes(_ settings: ClusterSettings) {
        var ids: [NodeID: Int] = [:]
        var names: [NodeName: Int] = [:]
        var endpoints: [String: Int] = [:]
        for node in settings.nodes.sorted(by: { $0.line < $1.line }) {
            if let earlier = ids.updateValue(node.line, forKey: node.id) {
                report(.error, node.line, "nodeid \(node.id) is already used by the node at line \(earlier)")
            }
            if let earlier = names.updateValue(node.line, forKey: NodeName(node.name)) {
                report(.error, node.line, "the name '\(node.name)' is already used by the node at line \(earlier)")
            }
            for address in node.addresses {
                let port = settings.links.first { $0.number == address.link }?.port ?? 0
                if let earlier = endpoints.updateValue(node.line, forKey: "\(address.address)|\(port)") {
                    report(
                        .error, node.line,
                        "ring\(address.link)_addr \(address.address) is already used with the same port "
                            + "by the node at line \(earlier)")
                }
            }
        }
        guard let first = settings.nodes.min(by: { $0.line < $1.line }) else { return }
        for node in settings.nodes where node.addresses.map(\.link) != first.addresses.map(\.link) {
            report(
                .error, node.line,
                "node '\(node.name)' must have addresses on the same links as '\(first.name)': "
                    + first.addresses.map { "ring\($0.link)_addr" }.joined(separator: ", "))
        }
    }
}
