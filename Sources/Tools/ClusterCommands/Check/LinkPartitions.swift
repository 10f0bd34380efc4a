internal import ClusterConfiguration
internal import ClusterSession
internal import ClusterTypes
internal import CorosyncClient
internal import CorosyncIPC

extension Session {
    /// The loss of each link of corosync.conf; none where that cannot be read, or a node is alone.
    func lostLinks(among members: [String], _ settings: ClusterSettings?) -> [Survival.Loss] {
        guard let settings, members.count > 1 else { return [] }
        return settings.links.map { .link($0.number, parts: parts(without: $0.number, among: members, settings)) }
    }

    /// Who still hears whom when a link fails, as things stand now: other links may be down already.
    ///
    /// What this node cannot hear then is taken for alone.
    private func parts(without link: Int, among members: [String], _ settings: ClusterSettings) -> [[String]] {
        let client = try? AdministrationClient(at: servicePlace)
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
