internal import ClusterConfiguration
internal import ClusterTypes
internal import VoteSimulation

/// What the members of one part of a cluster may do when they no longer hear the others.
package struct Votes: Equatable {
    /// Whether they may act for the cluster.
    package var isQuorate = true
    /// Whether they have more than half of all votes, so that no others can be quorate.
    var isMajority = true
}

extension ClusterSettings {
    /// The votes of some nodes that lose all other members at once, by the rules of corosync.conf.
    ///
    /// - Parameter rivals: the other parts that go on; with a quorum device, only one part has its votes.
    package func votes(of part: [String], among members: [String], against rivals: [[String]] = []) -> Votes {
        var simulation = VoteSimulation(self)
        for node in nodes where !members.contains(node.name) { _ = try? simulation.stop(node.id) }
        for node in nodes where members.contains(node.name) && !part.contains(node.name) {
            try? simulation.move(node.id, to: 1)
        }
        simulation.formRings()
        let own = nodes.filter { part.contains($0.name) }
        var count = own.reduce(0) { $0 + $1.votes }
        if let device = quorum.device, let first = own.first {
            let others = rivals.map { rival in nodes.filter { rival.contains($0.name) }.map(\.id) }
            let castsVote = device.chooses(own.map(\.id), among: others)
            try? simulation.setDevice(castsVote: castsVote, on: first.id)
            if castsVote { count += deviceVotes }
        }
        return Votes(
            isQuorate: simulation.states.contains { $0.partition == 0 && $0.isQuorate },
            isMajority: 2 * count > expectedVotes && (!quorum.isTwoNode || count >= expectedVotes))
    }
}

extension QuorumDeviceSettings {
    /// Whether the device gives its votes to this part: to the one with the most nodes, or where several are as large, to the one
    /// with the node that the tie breaker names.
    ///
    /// - Source: corosync-qdevice(8), `ffsplit` and `lms`.
    fileprivate func chooses(_ part: [NodeID], among rivals: [[NodeID]]) -> Bool {
        let largest = rivals.map(\.count).max() ?? 0
        guard part.count == largest else { return part.count > largest }
        let equals = ([part] + rivals.filter { $0.count == largest }).joined()
        return switch tieBreaker {
        case .none, .lowestNode: part.min() == equals.min()
        case .highestNode: part.max() == equals.max()
        case .listed(let nodes): part.contains { nodes.contains($0) }
        }
    }
}
