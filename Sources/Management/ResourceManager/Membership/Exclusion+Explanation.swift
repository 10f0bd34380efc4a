import Basics
import Replication

extension Exclusion {
    /// Returns what to do when a member has been excluded from the cluster. If the member is another node, an error is
    /// logged. If it is this node, the daemon exits.
    func effect(in cluster: ClusterView) -> ComponentEffect {
        let text = explanation(in: cluster)
        guard member == cluster.settings.member else { return .log(.error, text) }
        switch cause {
        case .silent, .unreadable: return .exit(.failed(text))
        case .incompatible, .cannotRead: return .exit(.incompatible(text))
        }
    }

    /// Explains why a node was excluded from the cluster and what to do about it, for the logs and the status output.
    func explanation(in cluster: ClusterView) -> String {
        let (node, timeout) = (cluster.name(of: member.node), cluster.settings.replication.memberTimeout)
        let advice = "For details, run on \(node): journalctl -u lockstepd"
        switch cause {
        case .silent:
            return "\(node) is treated as failed: it is reachable, but its resource manager did not respond for "
                + "\(timeout.timeText) (member_timeout). \(advice)"
        case .unreadable:
            return "\(node) is treated as failed: it sent a message that the other nodes could not read. \(advice)"
        case .cannotRead:
            return
                "\(node) cannot join the cluster: it could not read a message from another node. Install the same Lockstep "
                + "release on \(node) as on the other nodes."
        case .incompatible(let greeting, let others):
            let release = greeting.release.isEmpty ? "its Lockstep release" : "Lockstep \(greeting.release)"
            let remedy =
                greeting.versions.upperBound < others.lowerBound
                ? "Upgrade Lockstep on \(node)."
                : "Install an earlier release on \(node), and upgrade all nodes to that release first."
            return
                "\(node) cannot join the cluster: \(release) on \(node) supports protocol \(Self.text(greeting.versions)), "
                + "but the other nodes need \(Self.text(others)). \(remedy)"
        }
    }

    private static func text(_ versions: ClosedRange<ProtocolVersion>) -> String {
        versions.count == 1
            ? "version \(versions.lowerBound)" : "versions \(versions.lowerBound) to \(versions.upperBound)"
    }
}
