package import Basics
internal import XMLTree

extension CIBDocument {
    /// Returns the edits that make the CIB's `nodes` section match the given node IDs and names.
    ///
    /// - An entry with the right name but the wrong ID, as in a CIB from another cluster, gets the right ID. It keeps
    ///   its node attributes, because administrators set those by node name.
    /// - An entry with the right ID but a name that no node uses gets the right name.
    package func corrections(of nodes: [NamedNode]) -> [CIBOperation] {
        let entries = section(.nodes)?.children("node") ?? []
        var unclaimed = Array(entries.indices)
        func claim(_ isMeant: (XMLElement) -> Bool) -> XMLElement? {
            guard let position = unclaimed.firstIndex(where: { isMeant(entries[$0]) }) else { return nil }
            return entries[unclaimed.remove(at: position)]
        }
        // Match by name first, so that an ID match cannot take another node's entry.
        let named = nodes.map { node in claim { NodeName(node.name).matches($0["uname"]) } }
        var (deletions, others): ([CIBOperation], [CIBOperation]) = ([], [])
        for (node, entry) in zip(nodes, named) {
            let id = node.id.description
            guard let entry = entry ?? claim({ $0.id == id }) else {
                others.append(.create(XMLElement("node", ["id": id, "uname": node.name]), in: .section(.nodes)))
                continue
            }
            if entry.id == id {
                guard entry["uname"] != node.name else { continue }
                others.append(.modify(XMLElement("node", ["id": id, "uname": node.name]), in: .section(.nodes)))
            } else {
                deletions.append(Self.deletion(of: entry))
                var moved = entry
                moved["id"] = id
                moved["uname"] = node.name
                others.append(.create(moved, in: .section(.nodes)))
            }
        }
        for entry in unclaimed.map({ entries[$0] })
        where nodes.contains(where: { $0.id.description == entry.id || NodeName($0.name).matches(entry["uname"]) }) {
            deletions.append(Self.deletion(of: entry))
        }
        return deletions + others
    }

    private static func deletion(of entry: XMLElement) -> CIBOperation {
        .delete(XMLElement("node", ["id": entry.id, "uname": entry["uname"]]), in: .section(.nodes))
    }
}
