import Basics

/// The nodes that get the instances of a clone or bundle with the meta-attribute `spread-over`.
///
/// A failure domain is a value of the node attribute that `spread-over` names. Each instance goes to a domain that has
/// the fewest so far, and scores decide only among those. Spreading never reduces the number of instances.
struct Spread {
    /// A node that could run an instance.
    struct Offer {
        var node: NodeIndex
        /// The node's failure domain. A node without one gets an instance only if all others are full.
        var domain: String?
        /// An instance's score on the node, including stickiness if one is running there.
        var score: Score
        /// The number of instances that the node may have.
        var room = 0
        var running = 0
        /// The number of running instances that must stay.
        var pinned = 0
    }

    let attribute: String
    private let offers: [Offer]
    private var shares: [NodeIndex: Int] = [:]

    /// Chooses the nodes for `total` instances. Among equal offers, the earlier one wins.
    init(attribute: String, offers: [Offer], total: Int) {
        self.attribute = attribute
        self.offers = offers
        var counts: [String: Int] = [:]
        var left = total
        func add(_ offer: Offer) {
            shares[offer.node, default: 0] += 1
            if let domain = offer.domain { counts[domain, default: 0] += 1 }
            left -= 1
        }
        func rank(_ offer: Offer) -> (Int, Int, Int, Int) {
            let share = shares[offer.node] ?? 0
            let crowding = offer.domain.map { counts[$0] ?? 0 } ?? .max
            return (crowding, -Int(offer.score.value), share < offer.running ? 0 : 1, share)
        }
        for offer in offers {
            for _ in 0..<offer.pinned { add(offer) }
        }
        while left > 0, let best = offers.filter({ shares[$0.node] ?? 0 < $0.room }).min(by: { rank($0) < rank($1) }) {
            add(best)
        }
    }

    /// The number of instances that a node gets.
    func share(of node: NodeIndex) -> Int { shares[node] ?? 0 }

    /// Returns why a node gets no further instance, or `nil` if it could not run one anyway.
    func cause(on node: NodeIndex) -> ScoreCause? {
        guard let own = offers.first(where: { $0.node == node }) else { return nil }
        let holders = offers.filter { $0.domain != nil && $0.domain == own.domain && share(of: $0.node) > 0 }
        return .spread(attribute: attribute, domain: own.domain, holders: holders.map(\.node.int))
    }
}

extension Placer {
    /// Chooses the nodes for the instances, or returns `nil` if `spread-over` is not set or no node has the attribute.
    func spread(of collective: ResourceIndex, _ instances: [ResourceIndex], total: Int, perNode: Int) -> Spread? {
        guard let attribute = state.resources[collective].meta["spread-over"] else { return nil }
        func domain(_ node: NodeIndex) -> String? { state.nodes[node].attributes[attribute]?.lowercased() }
        let nodes = sortedNodes(placement[row: collective], active: nil)
        guard nodes.contains(where: { domain($0) != nil }) else { return nil }

        // An instance's final scores exist only once it is assigned, so each is assigned in a copy that is then dropped.
        var trial = self
        trial.shared.ledger = nil
        var offers = nodes.map { Spread.Offer(node: $0, domain: domain($0), score: .minusInfinity) }
        let replicas = state.resources[collective].isBundle ? state.bundleTraits(collective).replicas : []
        for instance in instances {
            let members = children(of: instance).isEmpty ? [instance] : children(of: instance)
            let isUnmanaged = members.contains { !placement[$0].isManaged }
            let bundled = replicas.first { $0.container == instance }?.child
            let mustStay = (members + (bundled.map { [$0] } ?? [])).contains {
                placement[$0].currentRole == .promoted || state.resources[$0].stickiness.isInfinite
            }
            let scores = trial.possibleScores(of: instance, leader: members[0], perNode: perNode)
            for position in offers.indices {
                let (node, score) = (offers[position].node, scores[offers[position].node.int])
                offers[position].score = max(offers[position].score, score)
                if score >= .zero { offers[position].room = perNode }
                guard node == currentNode(of: instance), isUnmanaged || score >= .zero else { continue }
                offers[position].running += 1
                // An instance in an unknown domain may be well placed, so it is not moved.
                if isUnmanaged || mustStay || domain(node) == nil { offers[position].pinned += 1 }
            }
        }
        return Spread(attribute: attribute, offers: offers.filter { $0.room + $0.pinned > 0 }, total: total)
    }

    /// Returns an instance's scores by node index, after colocations and capacity. `leader` is its first primitive.
    private mutating func possibleScores(of instance: ResourceIndex, leader: ResourceIndex, perNode: Int) -> [Score] {
        var scores = [Score](repeating: .minusInfinity, count: state.nodes.count)
        let usable = state.nodeOrder.filter { canRun(instance, on: $0, perNode: perNode) }
        guard let any = usable.first, !placement[instance].flags.contains(.assigning) else { return scores }
        _ = assign(instance, prefer: any, stopIfFailed: false)
        for node in usable where placement[leader, node].isCandidate {
            scores[node.int] = placement[leader, node].score
        }
        unassign(instance)
        return scores
    }

    /// Bans an instance from the nodes that have their share, unless that would leave it nowhere to run.
    mutating func confine(_ instance: ResourceIndex, to spread: Spread, of collective: ResourceIndex, perNode: Int) {
        let usable = state.nodeOrder.filter { canRun(instance, on: $0, perNode: perNode) }
        let full = usable.filter { Int(placement[collective, $0].count) >= spread.share(of: $0) }
        guard !full.isEmpty else { return }
        var trial = self
        trial.shared.ledger = nil
        let scores = trial.possibleScores(
            of: instance, leader: children(of: instance).first ?? instance, perNode: perNode)
        guard usable.contains(where: { !full.contains($0) && scores[$0.int] >= .zero }) else { return }
        for node in full {
            guard let cause = spread.cause(on: node) else { continue }
            for part in [instance] + children(of: instance) where placement[part, node].isCandidate {
                shared.ledger?.record(part, node, .minusInfinity, cause)
                placement[part, node].score = .minusInfinity
            }
        }
    }
}
