import AISServices
import Basics

/// What this node has been told about the cluster by its configuration, messaging layer and resource manager.
struct ClusterKnowledge: Sendable {
    var nodes: NodeList
    /// The members of the AIS process group, including any that were excluded from the view.
    var group: [GroupMember] = []
    var fencing: FencingState?
    let hasResourceManager: Bool

    var isQuorate: Bool { nodes.quorum?.isQuorate == true }

    /// Returns this member's standing in a view.
    ///
    /// - Parameter configurations: The configurations that may be in effect.
    func standing(among members: [GroupMember], configurations: [Configuration]) -> AISMessage.Standing {
        guard let quorum = nodes.quorum, quorum.isQuorate else { return AISMessage.Standing(isQuorate: false) }
        let present = Set(members.map(\.node))
        let assumed = FencingState(
            ring: quorum.ring, isQuorate: true, isFencingEnabled: false, members: present, down: [])
        guard let fencing = hasResourceManager ? fencing : assumed, fencing.ring == quorum.ring else {
            return AISMessage.Standing(isQuorate: true)
        }
        guard fencing.isQuorate, fencing.members.isSuperset(of: present) else {
            return AISMessage.Standing(isQuorate: fencing.isQuorate)
        }
        // A node that is in the ring but has not been using the services holds nothing. It runs Corosync or an older
        // release, or has only just started.
        let involved = configurations.flatMap { $0.members.map(\.node) + $0.unreachable } + group.map(\.node)
        let uninvolved = Set(quorum.members).subtracting(involved)
        // Removing a node from corosync.conf does not stop it, so it counts for as long as the CIB has it.
        let unreachable = fencing.recorded.intersection(involved).union(nodes.configured.map(\.id)).sorted().filter {
            !present.contains($0) && !fencing.down.contains($0) && !uninvolved.contains($0)
        }
        return AISMessage.Standing(
            isQuorate: true, isCurrent: true, isFencingEnabled: fencing.isFencingEnabled, unreachable: unreachable)
    }

    /// Explains why the services are unavailable or grant no locks. Returns `nil` if they work normally.
    func explanation(of availability: Availability, in configuration: Configuration) -> String? {
        switch availability {
        case .available where configuration.mayGrant: nil
        case .available where configuration.unreachable.isEmpty: "commands that lost their locks are still stopping"
        case .available:
            "no locks are granted, because \(hasResourceManager ? "fencing" : "the resource manager") is disabled and "
                + "\(subject(configuration.unreachable)) may still be running" + advice(configuration.unreachable)
        case .changing: "the cluster membership is changing"
        case .noQuorum: "this partition has no quorum"
        case .awaitingFencing(let absent): "waiting for \(subject(absent)) to be fenced" + advice(absent)
        }
    }

    private func subject(_ absent: [NodeID]) -> String {
        (absent.count == 1 ? "node " : "nodes ") + absent.map(nodes.name).joined(separator: ", ")
    }

    private func advice(_ absent: [NodeID]) -> String {
        let online = absent.filter { nodes.quorum?.members.contains($0) == true }
        guard online.isEmpty else {
            return ". The AIS services are not running on \(subject(online)), perhaps because of a downgrade: "
                + "upgrade or stop Lockstep there"
        }
        let condition = ". If you have confirmed that \(absent.count == 1 ? "it is" : "they are") powered off, "
        guard hasResourceManager else {
            return condition + "remove \(subject(absent)) from corosync.conf and reload it"
        }
        return condition + "run: " + absent.map { "crm node clearstate \(nodes.name(of: $0))" }.joined(separator: "; ")
    }
}
