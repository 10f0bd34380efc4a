internal import Basics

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

    /// Returns the nodes that should not be in a ring with `node`, in ascending order. See `partitions(among:)`.
    func avoided(by node: NodeID, among nodes: [NodeID]) -> [NodeID] {
        guard nodes.count > 2 else { return [] }
        return partitions(among: nodes).filter { !$0.contains(node) }.joined().sorted()
    }
}
