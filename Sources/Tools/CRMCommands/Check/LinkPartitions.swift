internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import CorosyncIPC
internal import NetworkConditions

/// Returns one failure scenario for each link in corosync.conf. The result is empty if the cluster has only one
/// member, or if `settings` is `nil` because the file could not be read.
func lostLinks(among members: [String], _ settings: ClusterSettings?, _ network: NetworkCondition?, _ session: Session)
    -> [FailoverPrediction.Loss]
{
    guard let settings, members.count > 1 else { return [] }
    return settings.links.map { link in
        .link(
            link.number,
            parts: network?.partitions(of: members, withoutLink: link.number)
                ?? settings.parts(without: link.number, among: members, at: session.socketLocation))
    }
}

extension ClusterSettings {
    /// Returns the partitions that would form if `link` failed now, based only on the links of the local node.
    ///
    /// If the local node would lose contact with several nodes, each of them is assumed to end up alone in its own
    /// partition.
    fileprivate func parts(without link: Int, among members: [String], at socketLocation: ServiceSocketLocation)
        -> [[String]]
    {
        let client = try? CfgClient(at: socketLocation)
        let ownID = (try? client?.localNode()).map { NodeID($0) }
        let own = ownID.flatMap { node($0)?.name } ?? members.first ?? ""
        var together = [own]
        var alone: [String] = []
        for member in members where member != own {
            let node = self.node(named: member)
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

extension NetworkCondition {
    /// Returns the partitions that would form if a link failed, or `nil` if a member does not report its links.
    fileprivate func partitions(of members: [String], withoutLink link: Int) -> [[String]]? {
        guard members.allSatisfy(reportingNodes.contains) else { return nil }
        return separation(of: members, link: link)?.partitions(of: members) ?? [members]
    }
}
