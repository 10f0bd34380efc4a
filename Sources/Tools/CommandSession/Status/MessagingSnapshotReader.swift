internal import CorosyncConf
internal import CorosyncIPC
package import CorosyncServices

/// Collects a `MessagingSnapshot` from a running lockstepd or corosync through the Corosync client APIs.
package struct MessagingSnapshotReader {
    private let place: ServiceSocketLocation
    private var map: [String: MapValue] = [:]
    private var statistics: [String: MapValue] = [:]

    /// Creates a reader for the messaging layer of the node with this root directory (`nil` for the system paths).
    package init(root: String?) {
        place = root.map { ServiceSocketLocation.directory(NodeDirectory(root: $0).run) } ?? .machine
    }

    package mutating func snapshot() throws(ServiceError) -> MessagingSnapshot {
        let administration = try CfgClient(at: place)
        let localNode = try administration.localNode()
        let mapEntries = try entries(.configuration)
        let statisticsEntries = try entries(.statistics)
        map = Dictionary(mapEntries, uniquingKeysWith: { first, _ in first })
        statistics = Dictionary(statisticsEntries, uniquingKeysWith: { first, _ in first })
        let quorum = try QuorumClient(at: place)
        let votes = map["quorum.provider"] == nil ? nil : try? VoteQuorumClient(at: place)
        let notice = try notice(quorum)
        let cipher = map["totem.crypto_cipher"]?.text ?? "none"
        return MessagingSnapshot(
            clusterName: map["totem.cluster_name"]?.text ?? "", transport: map["totem.transport"]?.text ?? "knet",
            localNode: localNode, isEncrypted: cipher != "none" || map["totem.secauth"]?.text == "on",
            ring: .init(id: ringID(votes, notice), members: notice.members),
            quorum: quorumState(votes, localNode, notice),
            nodes: nodes(administration, votes, localNode, notice.members), groups: try groups(),
            map: mapEntries.map { MessagingSnapshot.Entry($0.0, Self.shown($0.1)) },
            statistics: statisticsEntries.map { MessagingSnapshot.Entry($0.0, Self.shown($0.1)) })
    }

    private func entries(_ chosen: CmapClient.Map) throws(ServiceError) -> [(String, MapValue)] {
        let client = try CmapClient(chosen, at: place)
        var entries: [(String, MapValue)] = []
        // Skip keys that are deleted during the iteration.
        for entry in try client.entries(withPrefix: "") {
            if let value = try? client.get(entry.key) { entries.append((entry.key, value)) }
        }
        return entries
    }

    private static func shown(_ value: MapValue) -> MessagingSnapshot.Value {
        value.integer.map { .integer($0) } ?? .text(value.rendered)
    }

    private func notice(_ quorum: QuorumClient) throws(ServiceError) -> QuorumClient.Notice {
        try quorum.startTracking(follows: false)
        guard let notice = try quorum.nextNotice(milliseconds: 5000) else { throw .timeout }
        return notice
    }

    private func ringID(_ votes: VoteQuorumClient?, _ notice: QuorumClient.Notice) -> String {
        let sequence = String(notice.ring, radix: 16)
        guard let votes, (try? votes.startTracking(follows: false)) != nil else { return sequence }
        for _ in 0..<3 {
            if let node = try? votes.nextRepresentative(milliseconds: 1000) {
                return String(node, radix: 16) + "." + sequence
            }
        }
        return sequence
    }

    private func quorumState(
        _ votes: VoteQuorumClient?, _ localNode: UInt32, _ notice: QuorumClient.Notice
    ) -> MessagingSnapshot.Quorum {
        let names: [(VoteQuorumFlags, String)] = [
            (.twoNode, "2Node"), (.waitForAll, "WaitForAll"), (.lastManStanding, "LastManStanding"),
            (.autoTieBreaker, "AutoTieBreaker"), (.allowDownscale, "AllowDownscale"), (.deviceRegistered, "Qdevice"),
        ]
        let information = try? votes?.information(of: localNode)
        return .init(
            provider: map["quorum.provider"]?.text ?? "none", isQuorate: notice.isQuorate,
            expectedVotes: information?.expectedVotes ?? 0, totalVotes: information?.totalVotes ?? 0,
            quorum: information?.quorum ?? 0,
            flags: names.filter { information?.flags.contains($0.0) == true }.map(\.1))
    }

    private func nodes(
        _ administration: CfgClient, _ votes: VoteQuorumClient?, _ localNode: UInt32, _ members: [UInt32]
    ) -> [MessagingSnapshot.Node] {
        var names: [UInt32: String] = [:]
        var identifiers = Set(members)
        for (key, value) in map where key.hasPrefix("nodelist.node.") && key.hasSuffix(".nodeid") {
            guard let number = value.integer, let id = UInt32(exactly: number) else { continue }
            identifiers.insert(id)
            names[id] = map[key.dropLast("nodeid".count) + "name"]?.text
        }
        return identifiers.sorted().map { id in
            let status = try? administration.status(of: id)
            let links = (status?.links ?? []).enumerated().filter { $0.element.isEnabled }
            return .init(
                id: id, name: names[id], isLocal: id == localNode, isMember: members.contains(id),
                isReachable: id == localNode || status?.isReachable == true,
                votes: members.contains(id) ? try? votes?.information(of: id).votes : nil,
                joinCount: map["runtime.members.\(id).join_count"]?.integer,
                links: id == localNode ? [] : links.map { link(id, $0.offset, $0.element) })
        }
    }

    private func link(
        _ node: UInt32, _ number: Int, _ link: CfgClient.NodeStatus.Link
    ) -> MessagingSnapshot.Link {
        func figure(_ name: String) -> Int64? { statistics["stats.knet.node\(node).link\(number).\(name)"]?.integer }
        let errors = ["tx_data_errors", "tx_ping_errors", "tx_pong_errors", "tx_pmtu_errors"].compactMap(figure)
        return .init(
            number: number, source: link.source, destination: link.destination, isConnected: link.isConnected,
            mtu: link.mtu, latency: figure("latency_ave"), downCount: figure("down_count"),
            sentBytes: figure("tx_data_bytes"), receivedBytes: figure("rx_data_bytes"),
            errorCount: errors.isEmpty ? nil : errors.reduce(0, &+))
    }

    private func groups() throws(ServiceError) -> [MessagingSnapshot.Group] {
        var groups: [MessagingSnapshot.Group] = []
        for member in try CPGClient(at: place).members() {
            let name = String(decoding: member.group, as: UTF8.self)
            if groups.last?.name != name { groups.append(.init(name: name, members: [])) }
            groups[groups.count - 1].members.append(.init(node: member.node, process: member.process))
        }
        return groups
    }
}
