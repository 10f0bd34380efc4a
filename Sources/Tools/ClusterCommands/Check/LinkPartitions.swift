internal import ClusterConfiguration
internal import ClusterSession
internal import ClusterTypes
internal import CorosyncClient

extension Session {
    /// Returns one failure scenario for each link in corosync.conf, or none if the file is unreadable or there is only
    /// one member.
    func lostLinks(among members: [String], _ settings: ClusterSettings?) -> [FailoverPrediction.Loss] {
        guard let settings, members.count > 1 else { return [] }
        return settings.links.map { .link($0.number, parts: parts(without: $0.number, among: members, settings)) }
    }

    /// Returns the partitions that would form if a link failed now, given that other links may already be down.
    ///
    /// Each node that this node could no longer reach is assumed to be in a partition of its own.
    private func parts(without link: Int, among members: [String], _ settings: ClusterSettings) -> [[String]] {
        let client = try? CfgClient(at: servicePlace)
        let ownID = (try? client?.localNode()).map { NodeID($0) }
        let own = ownID.flatMap { settings.node($0)?.name } ?? members.first ?? ""
        var together = [own]
        var alone: [String] = []
        for member in members where member != own {
            let node = settings.node(named: member)
            let others = (node?.addresses.map(\.link) ?? []).filter { $0 != link }
            let states = node.flatMap { try? client?.status(of: $0.id.rawValue) }?.links
            let isHeard = others.contains { number in
                states.map { number < $0.count && $0[number].isConnected } ?? true
            }
            if isHeard { together.append(member) } else { alone.append(member) }
        }
        return [together.sorted()] + alone.map { [$0] }
    }
}
