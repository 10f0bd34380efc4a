internal import ClusterTypes

extension PathReading {
    var hasGoodLink: Bool { links.contains { $0.state == .up } }
}

extension LinkMatrix {
    /// Returns the nodes that could relay from `node` to `peer`: first those whose links are good, and then by ID.
    ///
    /// - Parameter neighbors: the nodes that `node` reaches directly and that can relay, and whether that link is good.
    func relays(to peer: NodeID, among neighbors: [(node: NodeID, isGood: Bool)]) -> [NodeID] {
        neighbors.compactMap { neighbor -> (rank: Int, node: NodeID)? in
            guard let onward = path(from: neighbor.node, to: peer), onward.isDirect, onward.peerCanRelay else {
                return nil
            }
            return (neighbor.isGood && onward.hasGoodLink ? 0 : 1, neighbor.node)
        }.sorted { $0 < $1 }.map(\.node)
    }

    /// Returns the nodes that should not be in a ring with `node`, in ascending order.
    ///
    /// All members of a ring must reach each other, directly or through a relay. If that is not possible, every node
    /// divides the cluster into the same groups. The first group keeps as many members of a quorate ring as it can, and
    /// is otherwise as large as possible. If that leaves a choice, the worst connected node is left out, then the one
    /// with the fewest resources, and then the one with the highest ID.
    ///
    /// - Parameter nodes: all nodes that report their links, including `node`. One whose report is missing is assumed to
    ///   agree with the others. With more than 128, no node is avoided.
    func avoided(by node: NodeID, among nodes: [NodeID]) -> [NodeID] {
        guard (3...UInt128.bitWidth).contains(nodes.count) else { return [] }
        let degrees = neighbors(of: nodes).map(\.nonzeroBitCount)
        func rank(_ index: Int) -> (Int, Int, Int, NodeID) {
            let report = reports[nodes[index]]
            return (report?.isQuorate == true ? 0 : 1, -degrees[index], -(report?.resourceCount ?? 0), nodes[index])
        }
        if degrees.allSatisfy({ $0 == nodes.count - 1 }) { return [] }
        let ranked = nodes.indices.sorted { rank($0) < rank($1) }.map { nodes[$0] }
        let quorate = Self.set(ranked.indices.filter { reports[ranked[$0]]?.isQuorate == true })
        let (edges, own) = (neighbors(of: ranked), Self.set(ranked.indices.filter { ranked[$0] == node }))
        var remaining = Self.set(ranked.indices)
        while remaining != 0 {
            let group = Self.bestGroup(among: remaining, edges: edges, quorate: quorate)
            if group & own != 0 { return ranked.indices.filter { group >> $0 & 1 == 0 }.map { ranked[$0] }.sorted() }
            remaining &= ~group
        }
        return []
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
