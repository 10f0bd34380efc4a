package import Basics

/// Follows the link matrix, and tells faults of the network from nodes that are off, starting, stopping or paused.
package struct NetworkDiagnosis: Sendable {
    /// How long a fault must last to be reported. The rows of the matrix are not measured at the same moment, so they
    /// contradict each other briefly when a node starts or resumes.
    private static let confirmationTime: Duration = .seconds(2)

    /// One link between two nodes.
    private struct Place: Hashable, Comparable {
        var (low, high): (NodeID, NodeID)
        var link: UInt8

        static func < (left: Place, right: Place) -> Bool {
            (left.low, left.high, left.link) < (right.low, right.high, right.link)
        }
    }

    private struct Finding {
        var fault: NetworkFault
        var since: Instant
    }

    private var matrix = LinkMatrix()
    /// The nodes that are running, or were until a moment ago. The rows of other nodes are out of date.
    private var present: Set<NodeID> = []
    private var findings: [Place: Finding] = [:]
    /// `findings`, combined into as few faults as possible.
    private var groups: [Finding] = []
    private var healthy: NetworkCondition?

    package init() {}

    /// Evaluates a new matrix.
    ///
    /// - Parameter local: The node whose matrix this is.
    package mutating func update(_ matrix: LinkMatrix, on local: NodeID, now: Instant, name: (NodeID) -> String) {
        self.matrix = matrix
        present = matrix.nodes(reachedFrom: local) { $0.showsLife || !$0.isSteady }
        let running = matrix.nodes(reachedFrom: local) { $0.showsLife && $0.isSettled }
        var suspects: Set<Place> = []
        for node in present {
            for path in matrix.reports[node]?.paths ?? [] where present.contains(path.peer) {
                for link in path.links where link.state != .up || link.dropsLargePackets || path.isSlow(link) {
                    suspects.insert(Place(low: min(node, path.peer), high: max(node, path.peer), link: link.number))
                }
            }
        }
        var current: [Place: Finding] = [:]
        for place in suspects {
            let link = LinkEnds(place.link, between: place.low, and: place.high, in: matrix)
            let (known, areRunning) = (findings[place], running.isSuperset(of: [place.low, place.high]))
            // A short pause of either node unsettles the path, but does not end an outage.
            let lasting = known?.fault.isOutage == true && link.isDown ? known?.fault : nil
            let fault = (areRunning ? link.outage(name) : nil) ?? lasting ?? link.degradation(name)
            current[place] = fault.map { Finding(fault: $0, since: known?.since ?? now) }
        }
        findings = current
        groups = Self.combine(current.sorted { $0.key < $1.key }.map(\.value))
        let counts = matrix.reports.filter { present.contains($0.key) && $0.value.resourceCount > 0 }
            .map { (name($0.key), $0.value.resourceCount) }
        healthy = matrix.reports[local].map { own in
            NetworkCondition(
                reportingNodes: present.filter { matrix.reports[$0] != nil }.sorted().map(name),
                links: Set(own.paths.flatMap(\.links).map { Int($0.number) }).sorted(),
                resourceCounts: Dictionary(counts, uniquingKeysWith: max))
        }
    }

    /// Returns the confirmed faults, or `nil` if the transport has no link matrix.
    package func condition(at now: Instant) -> NetworkCondition? {
        var condition = healthy
        condition?.faults = groups.filter { now - $0.since >= Self.confirmationTime }.map(\.fault)
        return condition
    }

    /// Returns the current rows of the matrix.
    package func map(name: (NodeID) -> String) -> NetworkMap {
        let rows = matrix.reports.filter { present.contains($0.key) }.sorted { $0.key < $1.key }
        let ids = Set(rows.flatMap { [$0.key] + $0.value.paths.map(\.peer) }).sorted()
        return NetworkMap(
            nodes: ids.map { .init(name: name($0), isRunning: present.contains($0)) },
            paths: rows.flatMap { node, report in
                report.paths.map {
                    .init(from: name(node), to: name($0.peer), relay: $0.relay.map(name), links: $0.links)
                }
            })
    }

    /// Combines the links that are down between the same two nodes, and then the pairs of nodes with the same fault.
    private static func combine(_ findings: [Finding]) -> [Finding] {
        let pairs = findings.grouped { finding -> NetworkFault in
            var fault = finding.fault
            if fault.isOutage { fault.links = [] }
            return fault
        }.map { same in
            var first = same[0]
            (first.fault.links, first.since) = (same.flatMap(\.fault.links), same.map(\.since).min() ?? first.since)
            return first
        }
        let groups = pairs.grouped { finding -> NetworkFault in
            var fault = finding.fault
            (fault.nodes, fault.peers, fault.relays, fault.value) = ([], [], [], 0)
            return fault
        }.flatMap { alike in
            let ends = alike.map { $0.fault.nodes + $0.fault.peers }
            return Star.covering(ends, isDirected: alike[0].fault.kind == .oneWay).map { star in
                let (nodes, peers) = (Set(star.nodes), Set(star.peers))
                let covered = zip(alike, ends).filter { _, pair in
                    nodes.contains(pair[0]) && peers.contains(pair[1])
                        || nodes.contains(pair[1]) && peers.contains(pair[0])
                }.map(\.0)
                var (fault, values) = (alike[0].fault, covered.map(\.fault.value))
                values.sort()
                (fault.nodes, fault.peers) = (star.nodes, star.peers)
                fault.relays = Set(covered.flatMap(\.fault.relays)).sorted()
                fault.value = (fault.kind == .smallMTU ? values.first : values.last) ?? 0
                return Finding(fault: fault, since: covered.map(\.since).min() ?? alike[0].since)
            }
        }
        return NetworkFault.Route.allCases.flatMap { route in groups.filter { $0.fault.route == route } }
    }
}

extension Array {
    /// Returns the elements that have the same key, in the order in which the keys first occur.
    fileprivate func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        Dictionary(grouping: indices) { key(self[$0]) }.values.sorted { $0[0] < $1[0] }.map { $0.map { self[$0] } }
    }
}

extension LinkMatrix {
    /// Returns `start`, and the nodes to which a chain of acceptable paths leads from there. Nodes that have failed
    /// together vouch for each other in their last reports, but no running node does.
    fileprivate func nodes(reachedFrom start: NodeID, over isAcceptable: (PathReading) -> Bool) -> Set<NodeID> {
        var (found, open): (Set<NodeID>, [NodeID]) = ([start], [start])
        while let node = open.popLast() {
            for path in reports[node]?.paths ?? [] where !found.contains(path.peer) && isAcceptable(path) {
                found.insert(path.peer)
                open.append(path.peer)
            }
        }
        return found
    }
}
