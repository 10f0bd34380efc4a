internal import Basics
package import JSONText

/// The faults of the network, and what is needed to predict the effect of another failure.
package struct NetworkCondition: Sendable, Equatable {
    /// Pairs of nodes that cannot reach each other, either directly or through a relay.
    package struct Separation: Sendable, Equatable, CustomStringConvertible {
        package let pairs: [[String]]
        fileprivate let reportingNodes: [String]
        fileprivate let resourceCounts: [String: Int]

        /// A clause such as `n1 cannot reach n2 or n3, and n2 cannot reach n3`.
        package var description: String {
            let stars = Star.covering(pairs, isDirected: false)
            let clauses = stars.prefix(3).map { star in
                "\(enumeration(star.nodes, "and")) cannot reach "
                    + (star.nodes == star.peers ? "each other" : enumeration(star.peers, "or"))
            }
            return (clauses + (stars.count > 3 ? ["other nodes lose contact too"] : [])).joined(separator: ", and ")
        }

        /// Returns the partitions that the transport would divide `members` into, the preferred one first.
        package func partitions(of members: [String]) -> [[String]] {
            // Only the order of the IDs matters.
            let names = reportingNodes.filter(members.contains) + members.filter { !reportingNodes.contains($0) }
            let nodes = names.enumerated().map { NamedNode(id: NodeID(UInt32($0 + 1)), name: $1) }
            let broken = Set(pairs.map(Set.init))
            var matrix = LinkMatrix()
            for node in nodes {
                let paths = nodes.filter { $0 != node && !broken.contains([node.name, $0.name]) }
                    .map { PathReading(peer: $0.id, links: [LinkReading(number: 0, state: .up)]) }
                matrix.reports[node.id] = LinkReport(paths: paths, resourceCount: resourceCounts[node.name] ?? 0)
            }
            return matrix.partitions(among: nodes.map(\.id)).map { group in
                members.filter(Set(nodes.filter { group.contains($0.id) }.map(\.name)).contains)
            }
        }
    }

    /// The most serious faults come first.
    package var faults: [NetworkFault]
    /// The running nodes that report their links, in ascending order of their IDs. Only they can relay, or be reached
    /// through a relay.
    package var reportingNodes: [String]
    /// The numbers of the configured links.
    package var links: [Int]
    /// For each reporting node that has any, the number of resources that would have to move if it left.
    package var resourceCounts: [String: Int]

    package init(
        faults: [NetworkFault] = [], reportingNodes: [String], links: [Int], resourceCounts: [String: Int] = [:]
    ) {
        self.resourceCounts = resourceCounts
        self.faults = faults
        self.reportingNodes = reportingNodes
        self.links = links
    }

    /// Describes all that `separation` depends on.
    package var topology: String {
        let outages = faults.filter(\.isOutage).map { "\($0.nodes) \($0.peers) \($0.links)" }
        return (reportingNodes.map { "\($0)=\(resourceCounts[$0] ?? 0)" } + links.map { "\($0)" } + outages).joined(
            separator: " ")
    }

    /// Returns the members that would lose contact with each other if some nodes stopped or a link failed everywhere,
    /// or `nil` if there are none.
    package func separation(of members: [String], without stopped: [String] = [], link: Int? = nil) -> Separation? {
        var broken: [Set<String>: Set<Int>] = [:]
        for fault in faults where fault.isOutage {
            for node in fault.nodes {
                for peer in fault.peers { broken[[node, peer], default: []].formUnion(fault.links) }
            }
        }
        func isConnected(_ one: String, _ other: String, through relays: [String], on links: [Int]) -> Bool {
            func isDirect(_ one: String, _ other: String) -> Bool {
                !(broken[[one, other]] ?? []).isSuperset(of: links)
            }
            return isDirect(one, other)
                || relays.contains(one) && relays.contains(other)
                    && relays.contains { $0 != one && $0 != other && isDirect(one, $0) && isDirect($0, other) }
        }
        let staying = members.filter { !stopped.contains($0) }
        // A node that has just left still counts as running for a moment, so only members are relied on.
        let (relays, remainingLinks) = (reportingNodes.filter(staying.contains), links.filter { $0 != link })
        let presentRelays = relays + reportingNodes.filter(stopped.contains)
        let pairs = staying.enumerated().flatMap { index, one in
            staying[(index + 1)...].filter { other in
                !isConnected(one, other, through: relays, on: remainingLinks)
                    && (link != nil || isConnected(one, other, through: presentRelays, on: links))
            }.map { [one, $0] }
        }
        if pairs.isEmpty { return nil }
        return Separation(pairs: pairs, reportingNodes: reportingNodes, resourceCounts: resourceCounts)
    }

    /// Explains why the other members need the nodes in `stopped` to reach each other, or returns `nil` if they do not.
    /// The text has no final period.
    package func dependence(of members: [String], on stopped: [String]) -> String? {
        separation(of: members, without: stopped).map { separation in
            stopped.count == 1
                ? "\(stopped[0]) is an essential relay: without it, \(separation)"
                : "\(enumeration(stopped, "and")) include an essential relay: without them, \(separation)"
        }
    }

    /// Removes what is known about the paths of the nodes that a user may not see.
    package mutating func hideNodes(where isHidden: (String) -> Bool) {
        for index in faults.indices {
            faults[index].nodes.removeAll(where: isHidden)
            faults[index].peers.removeAll(where: isHidden)
        }
        faults.removeAll { $0.nodes.isEmpty || $0.peers.isEmpty || Set($0.nodes + $0.peers).count < 2 }
        resourceCounts = resourceCounts.filter { !isHidden($0.key) }
    }

    package var json: JSON {
        .object([
            "faults": .array(faults.map(\.json)), "reporting": JSON(reportingNodes), "links": JSON(links),
            "resource_counts": JSON(reportingNodes.map { resourceCounts[$0] ?? 0 }),
        ])
    }

    package init(_ json: JSON) {
        let counts = zip(json.strings("reporting"), json.numbers("resource_counts")).filter { $1 > 0 }
        self.init(
            faults: (json["faults"]?.array ?? []).compactMap(NetworkFault.init),
            reportingNodes: json.strings("reporting"), links: json.numbers("links"),
            resourceCounts: Dictionary(counts, uniquingKeysWith: max))
    }
}

/// The pairs of each of `nodes` with each of `peers`, which one sentence can name.
struct Star {
    var nodes: [String]
    var peers: [String]

    /// Groups distinct pairs of nodes into few stars.
    ///
    /// - Parameter isDirected: Whether the first node of a pair must end up in `nodes`.
    static func covering(_ pairs: [[String]], isDirected: Bool) -> [Star] {
        var seen: Set<String> = []
        let names = pairs.joined().filter { seen.insert($0).inserted }
        if !isDirected, names.count > 2, pairs.count == names.count * (names.count - 1) / 2 {
            return [Star(nodes: names, peers: names)]
        }
        var (rest, stars) = (pairs, [Star]())
        while true {
            let counts = Dictionary(rest.joined().map { ($0, 1) }, uniquingKeysWith: +)
            guard let most = counts.values.max(), let center = names.first(where: { counts[$0] == most }) else {
                return stars
            }
            let sources = rest.filter { $0[1] == center }.map { $0[0] }
            let targets = rest.filter { $0[0] == center }.map { $0[1] }
            rest.removeAll { $0.contains(center) }
            if isDirected, !sources.isEmpty { stars.append(Star(nodes: sources, peers: [center])) }
            let peers = isDirected ? targets : sources + targets
            if let same = stars.firstIndex(where: { $0.peers == peers }) {
                stars[same].nodes.append(center)
            } else if !peers.isEmpty {
                stars.append(Star(nodes: [center], peers: peers))
            }
        }
    }
}
