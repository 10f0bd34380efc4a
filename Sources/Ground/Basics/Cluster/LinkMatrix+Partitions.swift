extension LinkMatrix {
    /// Divides nodes into the groups that should form rings. The transport follows this rule, and predictions use it.
    ///
    /// All members of a ring must reach each other, directly or through a relay. If that is not possible, every node
    /// divides the cluster into the same groups. The first group keeps as many members of a quorate ring as it can, and
    /// is otherwise as large as possible. If that leaves a choice, the worst connected node is left out, then the one
    /// with the fewest resources, and then the one with the highest ID.
    ///
    /// - Parameter nodes: all nodes that report their links. One whose report is missing is assumed to agree with the
    ///   others. More than 128 are not divided.
    /// - Returns: the groups, each in ascending order.
    package func partitions(among nodes: [NodeID]) -> [[NodeID]] {
        guard nodes.count <= UInt128.bitWidth else { return [nodes.sorted()] }
        let degrees = neighbors(of: nodes).map(\.nonzeroBitCount)
        func rank(_ index: Int) -> (Int, Int, Int, NodeID) {
            let report = reports[nodes[index]]
            return (report?.isQuorate == true ? 0 : 1, -degrees[index], -(report?.resourceCount ?? 0), nodes[index])
        }
        if degrees.allSatisfy({ $0 == nodes.count - 1 }) { return [nodes.sorted()] }
        let ranked = nodes.indices.sorted { rank($0) < rank($1) }.map { nodes[$0] }
        let quorate = Self.set(ranked.indices.filter { reports[ranked[$0]]?.isQuorate == true })
        let edges = neighbors(of: ranked)
        var (remaining, groups) = (Self.set(ranked.indices), [[NodeID]]())
        while remaining != 0 {
            let group = Self.bestGroup(among: remaining, edges: edges, quorate: quorate)
            groups.append(ranked.indices.filter { group >> $0 & 1 == 1 }.map { ranked[$0] }.sorted())
            remaining &= ~group
        }
        return groups
    }

    // A set of nodes is a bit mask of their indices.

    private static func set(_ indices: some Sequence<Int>) -> UInt128 { indices.reduce(0) { $0 | 1 << $1 } }

    /// Returns, for each node, the set of nodes that it can exchange packets with.
    private func neighbors(of nodes: [NodeID]) -> [UInt128] {
        let indices = Dictionary(zip(nodes, nodes.indices)) { first, _ in first }
        let claims = nodes.map { node in
            reports[node].map { Self.set($0.paths.lazy.filter(\.works).compactMap { indices[$0.peer] }) } ?? .max
        }
        return nodes.indices.map { one in
            Self.set(nodes.indices.lazy.filter { $0 != one && claims[one] >> $0 & claims[$0] >> one & 1 == 1 })
        }
    }

    /// Grows a group from each node by adding the best ranked node that reaches all its members, and returns the best
    /// group. Finding the largest one for certain could take exponential time.
    private static func bestGroup(among nodes: UInt128, edges: [UInt128], quorate: UInt128) -> UInt128 {
        func score(_ group: UInt128) -> (Int, Int) { ((group & quorate).nonzeroBitCount, group.nonzeroBitCount) }
        var best: UInt128 = 0
        for seed in edges.indices where nodes >> seed & 1 == 1 {
            var (group, open) = (UInt128(1) << seed, nodes & edges[seed])
            while open != 0 {
                group |= 1 << open.trailingZeroBitCount
                open &= edges[open.trailingZeroBitCount]
            }
            if score(group) > score(best) { best = group }
        }
        return best
    }
}
