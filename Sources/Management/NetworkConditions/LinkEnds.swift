internal import Basics

/// What the nodes at both ends of one link report about it.
struct LinkEnds {
    /// A link is flapping if it has failed this many times and is still avoided.
    private static let flappingThreshold = 2

    private struct End {
        var node: NodeID
        var path: PathReading
        var link: LinkReading
    }

    private let number: UInt8
    private let nodes: [NodeID]
    /// A node that sends no report has no entry.
    private let ends: [End]

    init(_ number: UInt8, between one: NodeID, and other: NodeID, in matrix: LinkMatrix) {
        self.number = number
        nodes = [one, other]
        ends = [(one, other), (other, one)].compactMap { node, peer in
            guard let path = matrix.path(from: node, to: peer),
                let link = path.links.first(where: { $0.number == number })
            else { return nil }
            return End(node: node, path: path, link: link)
        }
    }

    var isDown: Bool { ends.contains { $0.link.state == .down } }

    /// Returns the fault if the link has been down for a while. It is one only if both nodes are running.
    func outage(_ name: (NodeID) -> String) -> NetworkFault? {
        let down = ends.filter { $0.link.state == .down && ($0.path.isSteady || $0.path.isSettled && !$0.link.isLossy) }
        guard !down.isEmpty else { return nil }
        let receivers = ends.filter { $0.link.state == .down && $0.link.hearsPeer }
        var fault = fault(receivers.count == 1 ? .oneWay : .down, seenBy: down, name)
        if fault.kind == .oneWay, receivers[0].node != nodes[0] { swap(&fault.nodes, &fault.peers) }
        return fault
    }

    /// Returns the fault if the link works badly. Such a link often seems to be down for a moment.
    func degradation(_ name: (NodeID) -> String) -> NetworkFault? {
        func fault(_ kind: NetworkFault.Kind, _ value: Int?, interfaceMTU: Int = 0) -> NetworkFault {
            var fault = self.fault(kind, seenBy: ends, name)
            (fault.value, fault.interfaceMTU) = (value ?? 0, interfaceMTU)
            return fault
        }
        let links = ends.map(\.link)
        if links.contains(where: \.isLossy) { return fault(.lossy, links.map { Int($0.lossPercent) }.max()) }
        if let failures = links.filter({ $0.state != .up }).map({ Int($0.recentFailures) }).max(),
            failures >= Self.flappingThreshold
        {
            return fault(.flapping, failures)
        }
        if let narrowest = links.filter(\.dropsLargePackets).min(by: { $0.mtu < $1.mtu }) {
            return fault(.smallMTU, narrowest.mtu, interfaceMTU: narrowest.interfaceMTU)
        }
        let delays = ends.filter { $0.path.isSlow($0.link) }.map { Int(clamping: $0.link.roundTrip.milliseconds) }
        return delays.isEmpty ? nil : fault(.slow, delays.max())
    }

    private func fault(_ kind: NetworkFault.Kind, seenBy ends: [End], _ name: (NodeID) -> String) -> NetworkFault {
        var fault = NetworkFault(
            kind, nodes: [name(nodes[0])], peers: [name(nodes[1])], links: [Int(number)], route: .sameLink)
        let relays = Set(ends.compactMap(\.path.relay))
        let inUse = Set(ends.flatMap(\.path.links).filter(\.isInUse).map { Int($0.number) })
        if !relays.isEmpty {
            (fault.route, fault.relays) = (.relay, relays.sorted().map(name))
        } else if !inUse.isEmpty, !inUse.contains(Int(number)) {
            (fault.route, fault.otherLinks) = (.otherLink, inUse.sorted())
        } else if fault.isOutage, !ends.contains(where: \.path.works) {
            fault.route = .unreachable
        }
        return fault
    }
}

extension PathReading {
    /// Whether the peer answers, or at least sends packets that arrive.
    var showsLife: Bool { works || links.contains(where: \.hearsPeer) }

    /// Whether the path is steady, or has a lossy link that works, which keeps it from becoming steady.
    var isSettled: Bool { isSteady || links.contains { $0.isLossy && $0.state != .down } }

    /// Whether a link is avoided for its delay. A slow link that only backs up a faster one may be intended.
    func isSlow(_ link: LinkReading) -> Bool {
        link.state == .up && !link.isInUse
            && links.contains {
                $0.isInUse && $0.number > link.number && link.roundTrip > $0.roundTrip * 4 + .milliseconds(50)
            }
    }
}
